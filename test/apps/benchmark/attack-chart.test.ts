import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, expect, it, onTestFinished } from 'vitest'
import { attackChartOf } from '../../../src/apps/benchmark/attack-chart.ts'
import { ResultFolder } from '../../../src/apps/benchmark/result-folder.ts'
import { type Run, runOf, servedPercentOf } from '../../../src/apps/benchmark/results.ts'
import { remarksOn, summaryOf } from '../../../src/cli/commands/bench/remarks.ts'
import { CALM, load, SETTINGS } from './observed.ts'
import { rowsOf } from './support.ts'

function run(settings, generator): Run {
  const usages = [{ cpuMicros: 1, verifyMicros: 1, rssMiB: 1, faultActions: 1, faultyMicros: 1 }]
  const observed = { loads: [generator], usages, blocks: 1, divergent: 0, ...CALM }
  return runOf({ ...SETTINGS, byzantine: 'silent', ...settings }, observed, {})
}

const barsOf = (...runs: Run[]) => attackChartOf(runs)[0].groups[0].rows.map(({ bars }) => bars)

/** Nothing for 10 s, and then a backlog that drains faster than the offered rate. */
const timeline = [...Array(40).fill(0), ...Array(20).fill(75)]
const STALLED = run({}, load(1_500, 8, { timeline, refused: 1_000, unanswered: 500, gapMs: 10_000 }))

describe('the attack chart', () => {
  it('averages over the whole run, so that a burst after a stall does not inflate the throughput', () => {
    const [control, stalled] = barsOf(run({ byzantine: 'none' }, load(3_000, 2, { gapMs: 100 })), STALLED)
    expect(control.map(({ share }) => share)).toEqual([1, 0.25, 0.25, 0.01])
    expect(stalled.map(({ share }) => share)).toEqual([0.5, 1, 1, 1])
  })

  it('gives the same numbers as the terminal and the CSV file', () => {
    const folder = mkdtempSync(join(tmpdir(), 'etalon-results-'))
    onTestFinished(() => rmSync(folder, { recursive: true }))
    new ResultFolder(folder, { replicas: [{}], load: [{}], ssh: [], remoteEtalon: '' }).add(STALLED)
    const texts = readFileSync(join(folder, 'byzantine.svg'), 'utf8').match(/(?<=>)[^<]+(?=<\/text>)/g)
    expect(texts.join('|')).toContain('silent|50 %|8 ms|8 ms|10,000 ms (r)')
    expect(rowsOf(folder)).toMatchObject([{ servedPercent: '50', p50Ms: '8', p99Ms: '8', gapMs: '10000' }])
    expect([summaryOf(STALLED.figures), ...remarksOn(STALLED)].join('; ')).toContain(
      'median 8 ms, 99 % within 8 ms; 50 % served; longest stall 10000 ms',
    )
  })

  it('shows the median throughput for a closed-loop run, where every transaction is eventually served', () => {
    const closed = (byzantine: string, count: number) => run({ rate: null, clients: 9, byzantine }, load(count, 2))
    const [, attacked] = barsOf(closed('none', 400), ...[10, 300, 100].map((count) => closed('flood', count)))
    expect(attacked[0]).toEqual({ share: 0.25, caption: '100/s' })
  })

  it('rounds the share of served transactions down to 99.9 % if one of 10,000 transactions was refused', () => {
    expect(servedPercentOf(run({}, load(9_999, 2, { refused: 1 })))).toBe(99.9)
  })

  it('shows no latency if every transaction was refused', () => {
    const [bars] = barsOf(run({}, load(0, 0, { refused: 9 })))
    expect(bars.map(({ caption }) => caption)).toEqual(['0 %', '-', '-', '7 ms (r)'])
  })

  it('is omitted if no run has an attack', () => {
    expect(attackChartOf([run({ byzantine: undefined }, load(1, 2))])).toEqual([])
  })
})
