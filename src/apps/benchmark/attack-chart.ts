import { median } from '../../base/median.ts'
import type { Bar, BarChart } from './bars.ts'
import { marksOf } from './marks.ts'
import { type Figures, type Run, round, servedPercentOf } from './results.ts'
import { commonLabelOf, groupsOf, labelOf, varyingIn } from './sweep-plots.ts'

/** The service that clients received over a whole attack, in a real or a simulated network. */
export interface AttackOutcome extends Pick<Figures, 'tps' | 'p50Ms' | 'p99Ms' | 'gapMs'> {
  readonly name: string
  /**
   * The percentage of the offered load that got a receipt. It is `null` for a closed loop, or if no transaction was
   * offered. The chart then shows the throughput instead.
   */
  readonly servedPercent: number | null
  /** The letters of the warning marks that apply (see marks.ts). */
  readonly letters?: string
}

interface AttackGroup {
  readonly name: string
  readonly outcomes: readonly AttackOutcome[]
}

const formatted = (value: number): string => round(value).toLocaleString('en')

/**
 * Charts the share of transactions served, the latency and the longest stall for each attack. All groups use the same
 * scales.
 */
export function attackChart(title: string, groups: readonly AttackGroup[], notes: readonly string[]): BarChart {
  const all = groups.flatMap(({ outcomes }) => outcomes)
  const barOf = (outcome: AttackOutcome, figure: 'tps' | 'p50Ms' | 'p99Ms' | 'gapMs', unit: string): Bar => {
    const value = outcome[figure]
    if (value === null) return { share: 0, caption: '-' }
    return { share: value / Math.max(1, ...all.map((it) => it[figure] ?? 0)), caption: `${formatted(value)}${unit}` }
  }
  const barsOf = (outcome: AttackOutcome): readonly Bar[] => {
    const { servedPercent, letters } = outcome
    const served =
      servedPercent === null
        ? barOf(outcome, 'tps', '/s')
        : { share: servedPercent / 100, caption: `${formatted(servedPercent)} %` }
    const stall = barOf(outcome, 'gapMs', letters ? ` ms (${letters})` : ' ms')
    return [served, barOf(outcome, 'p50Ms', ' ms'), barOf(outcome, 'p99Ms', ' ms'), stall]
  }
  return {
    title,
    columns: ['served', 'median latency', '99th percentile', 'longest stall'],
    groups: groups.map(({ name, outcomes }) => ({
      name,
      rows: outcomes.map((it) => ({ name: it.name, bars: barsOf(it) })),
    })),
    notes,
  }
}

/** Returns the median of each figure over the repetitions that have it. */
function outcomeOf(name: string, repetitions: readonly Run[]): AttackOutcome {
  const medianOf = (valueIn: (run: Run) => number | null): number | null => {
    const values = repetitions.flatMap((run) => valueIn(run) ?? [])
    return values.length === 0 ? null : median(values)
  }
  const figures = repetitions.map((run) => run.figures)
  return {
    name,
    servedPercent: medianOf(servedPercentOf),
    tps: median(figures.map(({ tps }) => tps)),
    p50Ms: medianOf((run) => run.figures.p50Ms),
    p99Ms: medianOf((run) => run.figures.p99Ms),
    gapMs: median(figures.map(({ gapMs }) => gapMs)),
    letters: marksOf(figures)
      .map(({ letter }) => letter)
      .join(''),
  }
}

/** Returns the chart of the runs with `--byzantine`, if there are any. */
export function attackChartOf(all: readonly Run[]): readonly BarChart[] {
  const runs = all.filter(({ settings }) => settings.byzantine !== undefined)
  if (runs.length === 0) return []
  const varying = varyingIn(runs.map(({ settings }) => settings))
  const names = [...new Set(['replicas', ...varying] as const)].filter(
    (it) => it !== 'byzantine' && it !== 'repetition',
  )
  const groups = groupsOf(runs, (settings) => labelOf(settings, names)).map(([name, own]) => ({
    name,
    outcomes: groupsOf(own, ({ byzantine }) => `${byzantine}`).map((it) => outcomeOf(...it)),
  }))
  const repetitions = Math.max(...runs.map(({ settings }) => settings.repetition))
  const notes = [
    'Figures cover the whole attack. A stall is a time without any receipt.',
    'Served: the share of the offered load that got a receipt, or the rate of a closed loop.',
    ...(repetitions > 1 ? [`Each figure is the median of up to ${repetitions} runs.`] : []),
    `All runs: ${commonLabelOf(runs)}.`,
    ...marksOf(runs.map(({ figures }) => figures)).map(({ letter, text }) => `${letter}: ${text}`),
  ]
  return [attackChart('Service with f Byzantine replicas', groups, notes)]
}
