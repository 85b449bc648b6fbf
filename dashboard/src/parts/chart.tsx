import { useEffect, useRef, useState } from 'preact/hooks'
import { DAY_MS } from '../../../src/base/units.ts'
import { currentClock, formatClock, formatDate, formatTime, formatValue } from '../format.ts'
import { roundTicks, scale } from './plot.tsx'

const HEIGHTS = { rate: 160, readings: 240 }
/** The width of a time label on the axis, in pixels. */
const LABEL_WIDTH = 84
const DIGIT_WIDTH = 8
const TOP = 10
const BOTTOM = 40
const STEP_SECONDS = [1, 5, 15, 30, 60, 300, 900, 1_800, 3_600, 10_800, 21_600, 43_200]

/** Returns at most about `count` round times within a range. */
function timeTicks(fromMs: number, toMs: number, count: number): number[] {
  const roughMs = (toMs - fromMs) / count
  const stepMs =
    STEP_SECONDS.map((it) => it * 1_000).find((it) => it >= roughMs) ?? DAY_MS * Math.ceil(roughMs / DAY_MS)
  const behindMs = currentClock() === 'utc' ? 0 : new Date(fromMs).getTimezoneOffset() * 60_000
  const firstMs = Math.ceil((fromMs - behindMs) / stepMs) * stepMs + behindMs
  return Array.from({ length: Math.floor((toMs - firstMs) / stepMs) + 1 }, (_, i) => firstMs + i * stepMs)
}

/**
 * Returns the lines of each label on a time axis. The first tick of each day also shows the date. If all ticks fall on
 * midnight, only the dates are shown.
 */
function timeLabels(timesMs: readonly number[]): string[][] {
  const dates = timesMs.map(formatDate)
  if (timesMs.every((ms) => formatClock(ms) === '00:00:00')) return dates.map((date) => [date])
  return timesMs.map((ms, at) => [formatClock(ms), dates[at] === dates[at - 1] ? '' : (dates[at] ?? '')])
}

interface Content {
  readonly kind: keyof typeof HEIGHTS
  readonly timesMs: readonly number[]
  readonly values: readonly number[]
  /** For each value, whether to draw it as a red ring apart from the line. */
  readonly doubtful?: readonly boolean[]
}

/**
 * Values over time, oldest first. A rate is an area above zero, and readings are points on a line.
 * @param label what the chart shows, for readers who cannot see it
 */
export function Chart({ label, ...content }: Content & { readonly label: string }) {
  const place = useRef<HTMLDivElement>(null)
  const [width, setWidth] = useState(0)
  useEffect(() => {
    const target = place.current as HTMLDivElement
    const observer = new ResizeObserver(() => setWidth(target.clientWidth))
    observer.observe(target)
    return () => observer.disconnect()
  }, [])
  return (
    <div ref={place} role="img" aria-label={label}>
      <svg class="plot chart" height={HEIGHTS[content.kind]} aria-hidden="true">
        {width > 0 && content.values.length > 0 && <Drawing {...content} width={width} />}
      </svg>
    </div>
  )
}

/** Returns a range that contains the values, widened by `margin` if they are all equal. */
function rangeOf(values: readonly number[], margin: number): { from: number; to: number } {
  const [from, to] = [Math.min(...values), Math.max(...values)]
  return from < to ? { from, to } : { from: from - margin, to: to + margin }
}

function Drawing({ kind, timesMs, values, doubtful, width }: Content & { readonly width: number }) {
  const [times, range] = [rangeOf(timesMs, 60_000), rangeOf(kind === 'rate' ? [0, 1, ...values] : values, 1)]
  const levels = roundTicks(range.from, range.to)
  const left = DIGIT_WIDTH * (2 + Math.max(3, ...levels.map((it) => formatValue(it).length)))
  // The labels at both ends reach beyond the plot.
  const right = width - LABEL_WIDTH / 2
  const bottom = HEIGHTS[kind] - BOTTOM
  const [x, y] = [scale(times, left, right), scale(range, bottom, TOP)]
  const ticks = timeTicks(times.from, times.to, Math.max(1, (right - left) / (1.25 * LABEL_WIDTH)))
  const labels = timeLabels(ticks)
  const points = values.map((value, at) => ({ value, ms: timesMs[at] as number, isDoubtful: doubtful?.[at] }))
  const line = points.flatMap(({ value, ms, isDoubtful }) => (isDoubtful ? [] : [x(ms), y(value)])).join()
  return (
    <>
      {levels.map((value) => (
        <g key={value}>
          <line class="grid" x1={left} x2={right} y1={y(value)} y2={y(value)} />
          <text x={left - 8} y={y(value) + 4} text-anchor="end">
            {formatValue(value)}
          </text>
        </g>
      ))}
      {ticks.map((ms, at) => (
        <g key={ms} text-anchor="middle">
          <line class="grid" x1={x(ms)} x2={x(ms)} y1={TOP} y2={bottom} />
          {labels[at]?.map((text, row) => (
            <text key={row} x={x(ms)} y={bottom + 18 + 16 * row}>
              {text}
            </text>
          ))}
        </g>
      ))}
      {kind === 'rate' && <polygon points={`${left},${bottom},${line},${right},${bottom}`} />}
      <polyline points={line} />
      {kind === 'readings' &&
        points.map(({ value, ms, isDoubtful }, at) => (
          <circle key={at} class={isDoubtful ? 'doubtful' : 'point'} cx={x(ms)} cy={y(value)} r={isDoubtful ? 4 : 2.5}>
            <title>{`${formatTime(ms)}: ${formatValue(value)}`}</title>
          </circle>
        ))}
    </>
  )
}
