import { expect, it } from 'vitest'
import type { ClusterBenchResult } from '../../bench/cluster.ts'
import { change, figuresOf, spreadOf } from '../../bench/report/figures.ts'
import type { Series } from '../../bench/report/series.ts'
import { comparison, numberText, overview } from '../../bench/report/table.ts'
import { drawPlot } from '../../src/apps/benchmark/plot.ts'

const RESULT = {
  cpuMicrosPerTxReplica: 100,
  cpuMicrosPerTxClient: 50,
  verifyMicros: 50,
  transactionsPerBlock: 10,
  tps: 1_000,
  p50Ms: 5,
  p99Ms: 9,
  rssMiBMax: 120,
  rssMiBEachMinute: [],
} as unknown as ClusterBenchResult

it('the benchmark report expresses CPU time in units of one signature verification, as measured in the same run', () => {
  expect(figuresOf(RESULT)).toMatchObject({ replica: 2, client: 1, block: 20, tps: 1_000 })
  const { transactionsPerBlock: _, ...older } = RESULT
  expect(figuresOf(older as ClusterBenchResult)).not.toHaveProperty('block')
})

it('the benchmark report takes the median of both an even and an odd number of runs', () => {
  expect(spreadOf([3, 1, 2])).toEqual({ median: 2, min: 1, max: 3 })
  expect(spreadOf([4, 1, 2, 3])).toEqual({ median: 2.5, min: 1, max: 4 })
})

it("the benchmark report computes the ratio within each before/after pair of runs, so that changes in the machine's speed cancel out", () => {
  const run = (replica: number) => ({ ...figuresOf(RESULT), replica })
  // The machine became ten times slower after the first pair.
  expect(change([run(1), run(10)], [run(2), run(20)], 'replica')).toEqual({ median: 2, min: 2, max: 2 })
  expect(change([], [run(2)], 'replica')).toBeUndefined()
})

it('the benchmark report compares two versions in a table that includes their ratio', () => {
  const scenario = { name: 'one', auth: 'vouched', clients: 1, replicas: 4, delayMs: 0 } as const
  const series = (checkout: string, cpuMicrosPerTxReplica: number): Series => {
    const results = [{ ...RESULT, cpuMicrosPerTxReplica }]
    return { scenario, checkout, results, figures: results.map(figuresOf) }
  }
  const table = comparison(series('abc', 100), series('def', 50))
  expect(table).toContain('|  | abc | def | ratio |')
  expect(table).toContain('| CPU per transaction and replica, v | 2.00 | 1.00 | 0.50 |')
})

it("the benchmark report shows a warning only once per table row, even if several of the row's runs have it", () => {
  const scenario = { name: 'one', auth: 'vouched', clients: 1, replicas: 4, delayMs: 0 } as const
  const marked = { ...RESULT, marks: [{ letter: 'c', text: 'the cost was still falling' }] }
  const results = [RESULT, marked, marked]
  const series = { scenario, checkout: 'abc', results, figures: results.map(figuresOf) }
  expect(overview([series])).toMatch(/\| marks \|\n.*\n.*\| 50\.0 \| the cost was still falling \|$/)
  expect(comparison({ ...series, results: [RESULT] }, series)).toContain('| marks |  | the cost was still falling |')
})

it('the benchmark report prints fewer decimal places for larger numbers', () => {
  expect([0.123, 12.34, 1_234.5].map(numberText)).toEqual(['0.12', '12.3', '1,235'])
})

it('a plot with a logarithmic axis draws its lowest and highest points within the plot area', () => {
  const points = [
    [1, 0.5],
    [900, 40],
  ] as const
  const svg = drawPlot({ title: 'a < b', x: 'x', y: 'y', logY: true, lines: [{ name: 'one', points }] })
  expect(svg).toContain('a &lt; b')
  const places = [...svg.matchAll(/<circle cx="([^"]+)" cy="([^"]+)"/g)].map(([, x, y]) => [Number(x), Number(y)])
  expect(places).toHaveLength(2)
  for (const [x, y] of places) {
    expect(x).toBeGreaterThanOrEqual(64)
    expect(x).toBeLessThanOrEqual(480)
    expect(y).toBeGreaterThanOrEqual(40)
    expect(y).toBeLessThanOrEqual(312)
  }
})
