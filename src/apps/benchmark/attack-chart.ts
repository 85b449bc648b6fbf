import { median } from '../../base/median.js'
import type { Bar, BarChart } from './bars.js'
import { CONTROL } from './behaviours.js'
import { marksOf } from './marks.js'
import type { Figures, Run } from './results.js'
import { commonLabelOf, groupsOf, labelOf, varyingIn } from './sweep-plots.js'

const medianOf = (runs: readonly Run[], valueIn: (figures: Figures) => number | null | undefined): number =>
  median(runs.map(({ figures }) => valueIn(figures) ?? 0))

const throughputOf = (runs: readonly Run[]): number => medianOf(runs, (it) => it.tpsAfter10s ?? it.tps)
const whole = (value: number): string => Math.round(value).toLocaleString('en')

/** One bar for each behaviour, with the median of its repetitions. */
function barsOf(runs: readonly Run[]): readonly Bar[] {
  const behaviours = groupsOf(runs, ({ byzantine }) => `${byzantine}`)
  const control = behaviours.find(([name]) => name === CONTROL)?.[1]
  const reference = control ? throughputOf(control) : Math.max(...behaviours.map(([, own]) => throughputOf(own)))
  return behaviours.map(([name, own]) => {
    const share = throughputOf(own) / Math.max(reference, 1)
    const letters = marksOf(own.map(({ figures }) => figures)).map(({ letter }) => letter)
    const parts = [
      `${whole(throughputOf(own))}/s${control ? ` (${whole(100 * share)} %)` : ''}`,
      `median ${whole(medianOf(own, (it) => it.p50Ms))} ms`,
      `gap ${(medianOf(own, (it) => it.gapMs) / 1_000).toFixed(1)} s`,
      `CPU ${whole(medianOf(own, (it) => it.faultyCorePercent))} %`,
      ...(letters.length === 0 ? [] : [letters.join('')]),
    ]
    return { name, share, caption: parts.join(', ') }
  })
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
    bars: barsOf(own),
  }))
  const notes = [
    'Throughput counts from 10 s after the attack began, if the run was longer. The gap is the longest time without a receipt.',
    'CPU is what the faulty replicas used together, in percent of a core.',
    `All runs: ${commonLabelOf(runs)}.`,
    ...marksOf(runs.map(({ figures }) => figures)).map(({ letter, text }) => `${letter}: ${text}`),
  ]
  return [{ title: 'Throughput with f Byzantine replicas', groups, notes }]
}
