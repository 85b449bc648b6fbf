import { CHARACTER_WIDTH, COLOURS, svgOf, text } from '../../src/apps/benchmark/plot.ts'
import { rounded } from '../figures.ts'
import { type Spread, spreadOf } from '../report/figures.ts'
import type { RunFigures } from './rows.ts'

export interface SystemResult {
  readonly name: string
  readonly runs: readonly RunFigures[]
  readonly figures: Partial<Record<keyof RunFigures, Spread>>
  /** Its rate divided by SmartBFT's in the same pair of runs. Absent for SmartBFT itself. */
  readonly ratio?: Spread
}

export interface RowResult {
  readonly title: string
  readonly systems: readonly SystemResult[]
}

function roundedSpread(values: readonly number[]): Spread {
  const { median, min, max } = spreadOf(values)
  return { median: rounded(median), min: rounded(min), max: rounded(max) }
}

/** @param runsBySystem equally many runs of each system, including `smartbft` */
export function summarize(title: string, runsBySystem: Readonly<Record<string, readonly RunFigures[]>>): RowResult {
  const { smartbft = [] } = runsBySystem
  const systems = Object.entries(runsBySystem).map(([name, runs]): SystemResult => {
    const names = Object.keys(runs[0] ?? {}) as (keyof RunFigures)[]
    const figures = Object.fromEntries(names.map((it) => [it, roundedSpread(runs.flatMap((run) => run[it] ?? []))]))
    const ratios = runs.map(({ perSecond }, pair) => perSecond / (smartbft[pair]?.perSecond ?? Number.NaN))
    return { name, runs, figures, ...(runs !== smartbft && { ratio: roundedSpread(ratios) }) }
  })
  return { title, systems }
}

const withRange = ({ median, min, max }: Spread, digits: number): string =>
  `${median.toFixed(digits)} (${min.toFixed(digits)} to ${max.toFixed(digits)})`

/** Formats a system's figures as one line. */
export function lineOf({ name, figures, ratio }: SystemResult): string {
  const { perSecond, p50Ms, p99Ms, cpuMicros, fullCollections, limitPercent } = figures
  const parts = [
    perSecond && `${withRange(perSecond, 0)} per second`,
    ratio && `ratio ${withRange(ratio, 2)}`,
    p50Ms && p99Ms && `p50 ${p50Ms.median} ms, p99 ${p99Ms.median} ms`,
    cpuMicros && `${cpuMicros.median} µs of CPU time`,
    fullCollections && `${fullCollections.median} full collections per 100,000`,
    limitPercent && `${limitPercent.median} % of the limit`,
  ]
  return `${name}: ${parts.filter(Boolean).join(', ')}`
}

const CHART = { top: 56, row: 28, bar: 18, width: 360, margin: 16, valueWidth: 130 } as const

/** Draws the ratios as horizontal bars, with their ranges. */
export function drawRatios(rows: readonly RowResult[]): string {
  const bars = rows.flatMap(({ title, systems }) =>
    systems.flatMap(({ name, ratio }) => (ratio === undefined ? [] : { label: `${title} (${name})`, name, ratio })),
  )
  const left = CHART.margin + CHARACTER_WIDTH * Math.max(...bars.map(({ label }) => label.length))
  const highest = Math.max(1, ...bars.map(({ ratio }) => ratio.max))
  const at = (ratio: number): number => Math.round(left + (CHART.width * ratio) / highest)
  const bottom = CHART.top + bars.length * CHART.row
  const parts = bars.flatMap(({ label, name, ratio }, i) => {
    const y = CHART.top + (i + 0.5) * CHART.row
    return [
      text(left - 8, y + 4, label, 'text-anchor="end"'),
      `<path d="M${at(0)} ${y}H${at(ratio.median)}" stroke="${COLOURS[name === 'log' ? 0 : 2]}" stroke-width="${CHART.bar}"/>`,
      `<path d="M${at(ratio.min)} ${y - 4}v8m0-4H${at(ratio.max)}m0-4v8" stroke="#222" fill="none"/>`,
      text(at(highest) + 12, y + 4, withRange(ratio, 2)),
    ]
  })
  return svgOf(at(highest) + CHART.valueWidth + CHART.margin, bottom + CHART.margin, [
    text(CHART.margin, 22, "etalon's rate as a multiple of SmartBFT's: median and range", 'font-weight="bold"'),
    ...parts,
    `<path d="M${at(1)} ${CHART.top}V${bottom}" stroke="#222" stroke-dasharray="2 3"/>`,
    text(at(1), CHART.top - 6, 'SmartBFT', 'text-anchor="middle"'),
  ])
}
