import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, expect, it, onTestFinished } from 'vitest'
import { marksOf } from '../../../src/apps/benchmark/marks.ts'
import { ResultFolder } from '../../../src/apps/benchmark/result-folder.ts'
import { runOf } from '../../../src/apps/benchmark/results.ts'
import { canFinish, combinationsOf } from '../../../src/apps/benchmark/sweep.ts'
import { plotsOf } from '../../../src/apps/benchmark/sweep-plots.ts'
import { CALM, histogram, load, SETTINGS } from './observed.ts'

function run(settings, ...loads) {
  const usages = [{ cpuMicros: 40_000, verifyMicros: 50, rssMiB: 100 }]
  return runOf({ ...SETTINGS, ...settings }, { loads, usages, blocks: 10, divergent: 0, ...CALM }, {})
}

describe('the figures of a run', () => {
  it('come from the merged histograms of all generators', () => {
    const { figures, timeline } = run({}, load(98, 2), load(2, 50, { refused: 3 }))
    expect(figures).toMatchObject({ tps: 100, p50Ms: 2, p90Ms: 2, p99Ms: 50, done: 100, refused: 3 })
    expect(figures).toMatchObject({ txPerBlock: 10, cpuMicrosPerTxReplica: 100, generatorLimited: false })
    expect(timeline).toEqual([100, 0])
  })

  it("include the observers' p99 lag, unless the lag is unknown for more than 1 % of the samples", () => {
    const lagOf = (observerLags) => {
      const usages = [{ cpuMicros: 1, verifyMicros: 1, rssMiB: 1 }]
      const observed = { loads: [load(100, 2)], usages, blocks: 1, divergent: 0, ...CALM, observerLags }
      return runOf(SETTINGS, observed, {}).figures.observerLagP99Ms
    }
    const lags = Array.from({ length: 99 }, (_, i) => 99 - i)
    expect([[], [...lags, 500], [null, ...lags], [null, null, ...lags]].map(lagOf)).toEqual([undefined, 99, 99, null])
  })

  it('flag the load generator as the bottleneck if it is busy 95 % of the time, or if its own lag accounts for most of a high latency', () => {
    const isLimited = (ms, more) => run({}, load(10, 5), load(100, ms, more)).figures.generatorLimited
    expect(isLimited(20, { busy: 0.95 })).toBe(true)
    expect(isLimited(100, { lags: histogram(80, 100) })).toBe(true)
    expect(isLimited(1_000, { lags: histogram(80, 100) })).toBe(false)
    expect(isLimited(6, { lags: histogram(5, 100) })).toBe(false)
  })

  it('flag replicas as not warmed up if they have used little CPU time, even if the cost per transaction is steady', () => {
    const level = [70, 80, 90, 100].map((seconds, finalized) => ({ cpuMicros: seconds * 1e6, finalized }))
    const figuresOf = (settings) => {
      const usages = [{ cpuMicros: 1, verifyMicros: 1, rssMiB: 1 }]
      const observed = { loads: [load(100, 2)], usages, blocks: 1, divergent: 0, ...CALM, costs: level }
      return runOf({ ...SETTINGS, ...settings }, observed, {}).figures
    }
    const lettersOf = (settings) => marksOf([figuresOf(settings)]).map(({ letter }) => letter)
    expect([{ replicas: 4 }, { replicas: 16 }, { replicas: 5, dead: 1 }].map(lettersOf)).toEqual([[], ['w'], []])
  })

  it('are flagged in the plots if the ledgers were in memory, or if the CPU cost per transaction was still falling', () => {
    const falling = [100, 190, 270, 320].map((seconds, finalized) => ({ cpuMicros: seconds * 1e6, finalized }))
    const lettersOf = (settings, more, inMemory = false) => {
      const usages = [{ cpuMicros: 1, verifyMicros: 1, rssMiB: 1, inMemory }]
      const observed = { loads: [load(100, 2)], usages, blocks: 1, divergent: 0, ...CALM, ...more }
      return plotsOf([runOf({ ...SETTINGS, ...settings }, observed, {})]).map(([, { lines }]) =>
        lines[0].letters.join(''),
      )
    }
    expect(lettersOf({}, {})).toEqual(['', ''])
    expect(lettersOf({}, { costs: falling }, true)).toEqual(['cm', 'cm'])
    expect(lettersOf({ killLeaderAtMs: 0 }, { costs: falling })).toEqual([''])
    expect(lettersOf({ slowLeaderAtMs: 0 }, { warmUp: { ms: 1, costs: falling } })).toEqual(['c'])
  })

  it('report no latency if every transaction was refused', () => {
    const refused = run({}, load(0, 0, { refused: 100, lags: histogram(30, 100) }))
    expect(refused.figures.generatorLimited).toBe(false)
    expect(refused.figures).toMatchObject({ tps: 0, p50Ms: null, p99Ms: null, cpuMicrosPerTxReplica: null })
    expect(plotsOf([refused]).map(([file]) => file)).toEqual(['replicas.svg'])
  })
})

describe('a sweep', () => {
  it('runs every combination once before it starts the repetitions', () => {
    const single = Object.fromEntries(Object.entries(SETTINGS).map(([name, value]) => [name, [value]]))
    const all = combinationsOf({ ...single, replicas: [4, 7], rate: [1, 2], repetition: [1, 2] } as never)
    const names = all.map(({ replicas, rate, repetition }) => `${replicas}/${rate}/${repetition}`)
    expect(names.join(' ')).toBe('4/1/1 4/2/1 7/1/1 7/2/1 4/1/2 4/2/2 7/1/2 7/2/2')
  })

  it('counts a killed leader as a dead replica when deciding whether a run can finish', () => {
    expect(canFinish({ ...SETTINGS, dead: 1 })).toBe(true)
    expect(canFinish({ ...SETTINGS, dead: 1, killLeaderAtMs: 0 })).toBe(false)
    expect(canFinish({ ...SETTINGS, replicas: 7, dead: 1, killLeaderAtMs: 0 })).toBe(true)
  })

  it('plots the median of the repetitions, sorted by load, and marks points with refused transactions', () => {
    const plots = Object.fromEntries(
      plotsOf([
        run({ rate: 900 }, load(500, 40, { refused: 400 })),
        ...[1, 9, 2].map((ms, i) => run({ repetition: i + 1 }, load(100, ms))),
        run({ replicas: 7 }, load(99, 4)),
      ]),
    )
    const [four, seven] = plots['latency.svg'].lines
    expect([four.name, `${four.points.join(' ')}`, four.letters]).toEqual(['4 replicas', '100,2 500,40', ['', 'r']])
    expect(seven.name).toBe('7 replicas')
    expect(plots['replicas.svg'].lines.map(({ points }) => points.join(' '))).toEqual(['4,500 7,99'])
    expect(four.ranges[0]).toEqual({ x: [100, 100], y: [1, 9] })
    expect(plots['latency.svg'].notes).toEqual([
      'All runs: order, vouched, 256 B, window 8, delay 0 ms, 0 dead, for 1 s, warm-up 0 s.',
      'A point is the median of up to 3 runs, and its bars span all of them.',
      'r: over 1 % refused or unanswered',
    ])
  })
})

describe('a folder of results', () => {
  const HERE = { replicas: [{}], load: [{}], ssh: ['ssh'], remoteEtalon: 'etalon' }

  function temporary(): string {
    const folder = mkdtempSync(join(tmpdir(), 'etalon-results-'))
    onTestFinished(() => rmSync(folder, { recursive: true }))
    return folder
  }

  it('finds a stored run by its settings, but not with a different duration, and refuses to mix results from different hosts', () => {
    const path = temporary()
    new ResultFolder(path, HERE).add(run({}, load(100, 2)))
    expect(new ResultFolder(path, HERE).find(SETTINGS)?.figures.tps).toBe(100)
    expect(new ResultFolder(path, HERE).find({ ...SETTINGS, forMs: 2_000 })).toBeUndefined()
    expect(() => new ResultFolder(path, { ...HERE, replicas: [{ destination: 'a' }] })).toThrow('other hosts')
  })

  it.each([
    ['results.csv', 'a,b\n', 'already has'],
    ['results.json', '{"cut', 'not a result file from etalon bench run'],
    ['results.json', 'null', 'not a result file from etalon bench run'],
    ['results.json', '{"format":"etalon-benchmark-2"}', 'newer release'],
  ])('does not overwrite an existing %s that contains %s', (name, text, cause) => {
    const file = join(temporary(), name)
    writeFileSync(file, text)
    expect(() => new ResultFolder(join(file, '..'), HERE)).toThrow(cause)
    expect(readFileSync(file, 'utf8')).toBe(text)
  })
})
