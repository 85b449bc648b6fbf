import { DAY_MS, HOUR_MS } from '../../../base/units.ts'
import type { SeriesVerdict } from '../series/verdict.ts'
import type { Wording } from './wording.ts'

/** Draws the energy in a series as a bar chart, by day, month or year. */

export interface EnergyChart {
  readonly title: string
  /** SVG markup in `currentColor`. It contains no text from the verified file, only numbers, dates and the title. */
  readonly svg: string
  /** A note on how to read the bars, if they could be misleading. */
  readonly note: string | undefined
  /** The values of the bars that are not empty, rounded to Wh. */
  readonly rows: readonly (readonly [label: string, energy: string])[]
}

interface Unit {
  readonly title: 'byDay' | 'byMonth' | 'byYear'
  readonly indexOf: (local: Date) => number
  readonly label: (index: number, wording: Wording) => string
}

interface Bar {
  readonly label: string
  readonly kWh: number
}

const YEARS: Unit = { title: 'byYear', indexOf: (local) => local.getUTCFullYear(), label: (index) => String(index) }
const UNITS: readonly Unit[] = [
  {
    title: 'byDay',
    indexOf: (local) => Math.floor(local.getTime() / DAY_MS),
    label: (index, wording) => wording.day(new Date(index * DAY_MS)),
  },
  {
    title: 'byMonth',
    indexOf: (local) => local.getUTCFullYear() * 12 + local.getUTCMonth(),
    label: (index, wording) => wording.month(new Date(Date.UTC(Math.floor(index / 12), index % 12))),
  },
]

/**
 * Maximum number of bars in a chart by day or by month. It lets a calendar quarter be shown by day, and still fits on a
 * phone.
 */
const MOST_BARS = 92

/** Returns `undefined` if the series has no energy to show, or if the verdict is for a single charging session. */
export function energyChart(
  { fromMs, toMs, energy, findings, ofSession }: SeriesVerdict,
  wording: Wording,
): EnergyChart | undefined {
  if (energy === null || energy.steps.length === 0 || ofSession) return undefined
  const { basis, steps, first } = energy
  const indexIn = (unit: Unit, timeMs: number): number =>
    unit.indexOf(wording.localDate(Math.max(fromMs, Math.min(timeMs, toMs - 1))))
  const unit = UNITS.find((it) => indexIn(it, toMs) - indexIn(it, fromMs) < MOST_BARS) ?? YEARS
  const sums = new Map<number, number>()
  for (const [timeMs, kWh] of steps) {
    // A reading at midnight belongs to the previous day.
    const index = indexIn(unit, basis === 'register' ? timeMs - 1 : timeMs)
    sums.set(index, (sums.get(index) ?? 0) + Number(kWh))
  }
  const [low, high] =
    unit === YEARS ? [Math.min(...sums.keys()), Math.max(...sums.keys())] : [indexIn(unit, fromMs), indexIn(unit, toMs)]
  const bars = Array.from({ length: high - low + 1 }, (_, i) => ({
    label: unit.label(low + i, wording),
    kWh: sums.get(low + i) ?? 0,
  }))
  const isSparse =
    findings.some(({ code }) => code === 'counter-gap') ||
    steps.some(([timeMs], i) => timeMs - (steps[i - 1]?.[0] ?? first?.timeMs ?? timeMs) > DAY_MS + HOUR_MS)
  const sparseNote = isSparse ? wording.text('countsWithNext') : undefined
  const title = wording.text(unit.title)
  return {
    title,
    svg: svgOf(title, bars, wording),
    note: basis === 'transactions' ? wording.text('countsAtEnd') : sparseNote,
    rows: bars.filter(({ kWh }) => kWh > 0).map(({ label, kWh }) => [label, wording.kWh(`${Number(kWh.toFixed(3))}`)]),
  }
}

const [WIDTH, HEIGHT, TOP, BOTTOM] = [320, 170, 24, 148]

function svgOf(title: string, bars: readonly Bar[], wording: Wording): string {
  const most = Math.max(...bars.map(({ kWh }) => kWh)) || 1
  const power = 10 ** Math.floor(Math.log10(most))
  const top = ([1, 1.5, 2, 3, 4, 6, 8].find((it) => it * power >= most) ?? 10) * power
  const ticks = [0, top / 2, top].map((kWh) => ({ kWh, label: wording.number(`${Number(kWh.toPrecision(2))}`) }))
  const left = 8 + 7 * Math.max(...ticks.map(({ label }) => label.length))
  const step = (WIDTH - left) / bars.length
  const width = Math.min(step * 0.75, 40)
  const y = (kWh: number): number => BOTTOM - (kWh / top) * (BOTTOM - TOP)
  const text = (x: number, at: number, anchor: string, content = ''): string =>
    `<text x="${x}" y="${at}" text-anchor="${anchor}">${content}</text>`
  const grid = ticks.map(
    ({ kWh, label }) =>
      `<path d="M${left} ${y(kWh)}H${WIDTH}" stroke="currentColor" opacity=".25"/>${text(left - 6, y(kWh) + 4, 'end', label)}`,
  )
  const rectangles = bars.map(({ kWh }, i) => {
    const box = [left + (i + 0.5) * step - width / 2, y(kWh), width, BOTTOM - y(kWh)].map((it) => it.toFixed(2))
    return kWh > 0 ? `<rect x="${box[0]}" y="${box[1]}" width="${box[2]}" height="${box[3]}"/>` : ''
  })
  const labels =
    bars.length === 1
      ? text((left + WIDTH) / 2, HEIGHT - 4, 'middle', bars[0]?.label)
      : text(left, HEIGHT - 4, 'start', bars[0]?.label) + text(WIDTH, HEIGHT - 4, 'end', bars.at(-1)?.label)
  const content = [text(0, 11, 'start', 'kWh'), ...grid, ...rectangles, labels].join('')
  return `<svg viewBox="0 0 ${WIDTH} ${HEIGHT}" role="img" aria-label="${title}" fill="currentColor" font-size="12">${content}</svg>`
}
