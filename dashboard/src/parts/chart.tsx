import { useEffect, useRef } from 'preact/hooks'
import UPlot from 'uplot'
import { currentClock, formatClock, formatDate, formatValue } from '../format.js'

const HEIGHTS = { rate: 160, readings: 240 }
/** The width of a time label on the axis, in pixels. */
const LABEL_WIDTH = 84
const DIGIT_WIDTH = 8

/**
 * Returns the labels for a time axis. The first tick of each day also shows the date. If all ticks fall on midnight,
 * only the dates are shown.
 */
function timeLabels(seconds: readonly number[]): string[] {
  const dates = seconds.map((second) => formatDate(second * 1_000))
  if (seconds.every((second) => formatClock(second * 1_000) === '00:00:00')) return dates
  return seconds.map((second, at) => `${formatClock(second * 1_000)}\n${dates[at] === dates[at - 1] ? '' : dates[at]}`)
}

/** Values over time, oldest first. A rate is an area above zero, and readings are points on a line. */
export function Chart(properties: {
  readonly kind: keyof typeof HEIGHTS
  /** What the chart shows, for readers who cannot see it. */
  readonly label: string
  readonly timesMs: readonly number[]
  readonly values: readonly number[]
  /** For each value, whether to draw it as a red ring apart from the line. */
  readonly doubtful?: readonly boolean[]
}) {
  const { kind, label, timesMs, values, doubtful } = properties
  const height = HEIGHTS[kind]
  const place = useRef<HTMLDivElement>(null)
  const plot = useRef<UPlot>()

  useEffect(() => {
    const target = place.current as HTMLDivElement
    const style = getComputedStyle(target)
    const colour = (name: string) => style.getPropertyValue(name)
    const axis = { stroke: colour('--soft'), grid: { stroke: colour('--line'), width: 1 }, ticks: { show: false } }
    const made = new UPlot(
      {
        width: target.clientWidth,
        height,
        // The labels at both ends reach beyond the plot.
        padding: [null, LABEL_WIDTH / 2, null, null],
        legend: { show: false },
        cursor: { y: false },
        ...(currentClock() === 'utc' ? { tzDate: (second) => UPlot.tzDate(new Date(second * 1_000), 'Etc/UTC') } : {}),
        axes: [
          { ...axis, size: 44, space: 1.25 * LABEL_WIDTH, values: (_, seconds) => timeLabels(seconds) },
          {
            ...axis,
            values: (_, ticks) => ticks.map(formatValue),
            size: (_, labels) => DIGIT_WIDTH * (2 + Math.max(3, ...(labels ?? []).map(({ length }) => length))),
          },
        ],
        scales: kind === 'rate' ? { y: { range: (_, _min, max) => [0, Math.max(1, max)] } } : {},
        series: [
          {},
          kind === 'rate'
            ? { stroke: colour('--accent'), fill: colour('--accent-pale'), points: { show: false } }
            : { stroke: colour('--accent'), spanGaps: true, points: { show: true, fill: colour('--accent') } },
          {
            stroke: colour('--bad'),
            paths: () => null,
            points: { show: true, size: 9, width: 2, fill: colour('--card') },
          },
        ],
      },
      [[], [], []],
      target,
    )
    plot.current = made
    const observer = new ResizeObserver(() => made.setSize({ width: target.clientWidth, height }))
    observer.observe(target)
    return () => {
      observer.disconnect()
      made.destroy()
    }
  }, [kind])

  useEffect(() => {
    const only = (isDoubtful: boolean) => values.map((it, at) => ((doubtful?.[at] ?? false) === isDoubtful ? it : null))
    plot.current?.setData([timesMs.map((ms) => ms / 1_000), only(false), only(true)])
  }, [timesMs, values, doubtful])

  return <div ref={place} class="chart" role="img" aria-label={label} />
}
