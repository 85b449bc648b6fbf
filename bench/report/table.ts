import { change, type FigureName, type Spread, spread } from './figures.ts'
import type { Series } from './series.ts'

/** The figures of a table, with their titles. */
export const COLUMNS: readonly (readonly [FigureName, string])[] = [
  ['replica', 'CPU per transaction and replica, v'],
  ['block', 'CPU per block and replica, v'],
  ['client', 'CPU per transaction of a client, v'],
  ['written', 'written per transaction and replica, bytes'],
  ['tps', 'transactions per second'],
  ['p50Ms', 'median latency, ms'],
  ['p99Ms', '99th percentile, ms'],
  ['rssMiB', 'peak memory, MiB'],
  ['verifyMicros', 'v, µs'],
]

/** Two significant digits for small numbers, none after the point for large ones. */
export function numberText(value: number): string {
  if (value >= 100) return Math.round(value).toLocaleString('en')
  return value >= 10 ? value.toFixed(1) : value.toFixed(2)
}

const spreadText = (of: Spread | undefined): string => {
  if (of === undefined) return '–'
  const { median, min, max } = of
  return min === max ? numberText(median) : `${numberText(median)} (${numberText(min)}–${numberText(max)})`
}

const row = (cells: readonly string[]): string => `| ${cells.join(' | ')} |`

const markdown = (titles: readonly string[], rows: readonly (readonly string[])[]): string =>
  [row(titles), row(titles.map(() => '---')), ...rows.map(row)].join('\n')

/** A figure of two versions: medians, with the lowest and highest values. */
export interface ComparedFigure {
  readonly before: number
  readonly after: number
  /** Median of the ratios of paired runs. */
  readonly ratio: number
  readonly spread: { readonly before: readonly [number, number]; readonly after: readonly [number, number] }
}

/** Returns every figure that both series have. */
export function comparedFigures(before: Series, after: Series): Readonly<Record<string, ComparedFigure>> {
  const entries = COLUMNS.flatMap(([name]) => {
    const [then, now] = [spread(before.figures, name), spread(after.figures, name)]
    const ratio = change(before.figures, after.figures, name)
    if (then === undefined || now === undefined || ratio === undefined) return []
    const ranges = { before: [then.min, then.max], after: [now.min, now.max] } as const
    return [[name, { before: then.median, after: now.median, ratio: ratio.median, spread: ranges }] as const]
  })
  return Object.fromEntries(entries)
}

/** Markdown table of two series: one figure per row, with the change from the first to the second. */
export function comparison(before: Series, after: Series): string {
  const rows = COLUMNS.map(([name, title]) => [
    title,
    spreadText(spread(before.figures, name)),
    spreadText(spread(after.figures, name)),
    spreadText(change(before.figures, after.figures, name)),
  ])
  return markdown(
    ['', before.checkout, after.checkout, 'ratio'],
    [...rows, ['marks', marksText(before), marksText(after), '']],
  )
}

/** Returns the marks of any run of a series in words. */
const marksText = ({ results }: Series): string =>
  [...new Set(results.flatMap(({ marks = [] }) => marks.map(({ text }) => text)))].join('; ')

/** Markdown table of many series: one per row. */
export function overview(series: readonly Series[]): string {
  const rows = series.map((one) => [
    one.scenario.name,
    ...COLUMNS.map(([name]) => spreadText(spread(one.figures, name))),
    marksText(one),
  ])
  return markdown(['', ...COLUMNS.map(([, title]) => title), 'marks'], rows)
}
