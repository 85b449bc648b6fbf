import type { ComponentChildren } from 'preact'
import { Scroll } from './scroll.tsx'

const WIDTH = 960
const HEIGHT = 340
const LEFT = 104
const BOTTOM = 44
const MARGIN = 24
const TICKS = 5

export interface Axis {
  readonly label: string
  /** Value at the left or lower end. It may be the larger one. */
  readonly from: number
  readonly to: number
  readonly ticks?: readonly number[]
  readonly format: (value: number) => string
}

/** Maps a value to its position in the chart. */
type Scale = (value: number) => number

export const scale =
  ({ from, to }: Pick<Axis, 'from' | 'to'>, start: number, end: number): Scale =>
  (value) =>
    start + ((value - from) / (to - from || 1)) * (end - start)

/** Returns about five round tick values within a range. */
export function roundTicks(from: number, to: number): readonly number[] {
  const [low, high] = [Math.min(from, to), Math.max(from, to)]
  const rough = (high - low) / TICKS || 1
  const unit = 10 ** Math.floor(Math.log10(rough))
  const step = ([1, 2, 5, 10].find((factor) => factor * unit >= rough) ?? 10) * unit
  const first = Math.ceil(low / step)
  return Array.from({ length: Math.floor(high / step) - first + 1 }, (_, i) => (first + i) * step)
}

/** A chart with two axes. The table next to it contains the same numbers for users who cannot see it. */
export function Plot(properties: {
  readonly label: string
  readonly x: Axis
  readonly y: Axis
  readonly children: (x: Scale, y: Scale) => ComponentChildren
}) {
  const { label, x, y, children } = properties
  const toX = scale(x, LEFT, WIDTH - MARGIN)
  const toY = scale(y, HEIGHT - BOTTOM, MARGIN)
  return (
    <Scroll label={label}>
      <svg class="plot" viewBox={`0 0 ${WIDTH} ${HEIGHT}`} role="img" aria-label={label}>
        {(y.ticks ?? roundTicks(y.from, y.to)).map((value) => (
          <g key={value}>
            <line class="grid" x1={LEFT} x2={WIDTH - MARGIN} y1={toY(value)} y2={toY(value)} />
            <text x={LEFT - 8} y={toY(value) + 4} text-anchor="end">
              {y.format(value)}
            </text>
          </g>
        ))}
        {(x.ticks ?? roundTicks(x.from, x.to)).map((value) => (
          <text key={value} x={toX(value)} y={HEIGHT - BOTTOM + 18} text-anchor="middle">
            {x.format(value)}
          </text>
        ))}
        <text x={(LEFT + WIDTH) / 2} y={HEIGHT - 6} text-anchor="middle">
          {x.label}
        </text>
        <text transform={`translate(14 ${(HEIGHT - BOTTOM) / 2}) rotate(-90)`} text-anchor="middle">
          {y.label}
        </text>
        {children(toX, toY)}
      </svg>
    </Scroll>
  )
}
