type Point = readonly [x: number, y: number]
type Range = readonly [low: number, high: number]

/** A line of a plot. */
export interface Line {
  readonly name: string
  readonly points: readonly Point[]
  /** A second, dashed line in the same colour. */
  readonly dashed?: readonly Point[]
  /** Additional dotted segments in the same colour. */
  readonly dotted?: readonly (readonly Point[])[]
  /** The range of the values that each point summarizes, drawn as error bars. */
  readonly ranges?: readonly { readonly x: Range; readonly y: Range }[]
  /**
   * Warning letters to print beside each point, explained in the notes. If the line is drawn with dots, a point with
   * letters gets a ring instead.
   */
  readonly letters?: readonly string[]
}

export interface Plot {
  readonly title: string
  readonly x: string
  readonly y: string
  /** Logarithmic y axis. All values must be above 0. */
  readonly logY?: boolean
  readonly lines: readonly Line[]
  /** The x values at which an unlabelled vertical line is drawn. */
  readonly marks?: readonly number[]
  /** Vertical lines with a label. */
  readonly events?: readonly { readonly x: number; readonly text: string }[]
  /** Paragraphs below the plot. */
  readonly notes?: readonly string[]
}

/** The edges of the plot area. The legend is to its right. */
const [LEFT, RIGHT, TOP, BOTTOM] = [64, 480, 40, 312]
const LEGEND_X = RIGHT + 24
const LEGEND_ROW = 18
/** Upper bound on the width of a character in the legend, in pixels. */
export const CHARACTER_WIDTH = 7.5
export const COLOURS = [
  '#1f6f8b',
  '#d1495b',
  '#edae49',
  '#66a182',
  '#6a4c93',
  '#555555',
  '#e377c2',
  '#17becf',
  '#8c564b',
  '#a0a800',
]
const TICKS = 6
export const NOTE_ROW = 14
/** Splits a note into rows that fit below the plot, preferably after a comma. */
export const NOTE_ROWS = /\S.{0,84}(?:,(?=\s)|$)|\S.{0,84}(?=\s)|\S{85}/g
/** A line with more points than this is drawn without dots. */
const DOTS_MAX = 24
/** The labels of successive events are staggered over this many rows. */
const EVENT_ROWS = 4

const escaped = (text: string): string =>
  text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;').replaceAll('"', '&quot;')

/** Returns round values from 0 to at least `max`. */
function linearTicks(max: number): readonly number[] {
  const rough = Math.max(max, Number.EPSILON) / TICKS
  const power = 10 ** Math.floor(Math.log10(rough))
  const step = ([1, 2, 5, 10].find((factor) => factor * power >= rough) ?? 10) * power
  return Array.from({ length: Math.ceil(max / step) + 1 }, (_, i) => Number((i * step).toPrecision(12)))
}

/** Returns the powers of ten that span the values. */
function logTicks(values: readonly number[]): readonly number[] {
  const from = Math.floor(Math.log10(Math.min(...values)))
  const to = Math.max(from + 1, Math.ceil(Math.log10(Math.max(...values))))
  return Array.from({ length: to - from + 1 }, (_, i) => 10 ** (from + i))
}

/** Returns a function that maps a value on an axis to a pixel position between `from` and `to`. */
function scale(ticks: readonly number[], from: number, to: number, isLog = false): (value: number) => number {
  const at = (value: number): number => (isLog ? Math.log10(value) : value)
  const [first, last] = [at(ticks[0] ?? 0), at(ticks.at(-1) ?? 1)]
  return (value) => Number((from + ((at(value) - first) / (last - first)) * (to - from)).toFixed(1))
}

export const text = (x: number, y: number, content: string, rest = ''): string =>
  `<text x="${x}" y="${y}" ${rest}>${escaped(content)}</text>`

/** Draws a line plot as a self-contained SVG image. */
export function drawPlot({ title, x, y, logY = false, lines, marks = [], events = [], notes = [] }: Plot): string {
  const points = lines.flatMap((line) => [
    ...line.points,
    ...(line.dashed ?? []),
    ...(line.dotted ?? []).flat(),
    ...barsOf(line).flat(),
  ])
  const rows = notes.flatMap((note) => note.match(NOTE_ROWS) ?? [])
  const highest = (axis: 0 | 1): number => points.reduce((max, point) => Math.max(max, point[axis]), 0) || 1
  const xTicks = linearTicks(highest(0))
  const yTicks = logY ? logTicks(points.map(([, value]) => value)) : linearTicks(highest(1))
  const atX = scale(xTicks, LEFT, RIGHT)
  const atY = scale(yTicks, BOTTOM, TOP, logY)
  const label = (value: number): string => value.toLocaleString('en', { maximumSignificantDigits: 3 })
  const parts = [
    text(LEFT, 22, title, 'font-weight="bold"'),
    ...yTicks.flatMap((value) => [
      `<path d="M${LEFT} ${atY(value)}H${RIGHT}" stroke="#ddd"/>`,
      text(LEFT - 8, atY(value) + 4, label(value), 'text-anchor="end"'),
    ]),
    ...xTicks.map((value) => text(atX(value), BOTTOM + 18, label(value), 'text-anchor="middle"')),
    ...[...marks, ...events.map((it) => it.x)].map(
      (value) => `<path d="M${atX(value)} ${TOP}V${BOTTOM}" stroke="#222" stroke-dasharray="2 3"/>`,
    ),
    ...events.map((it, i) => text(atX(it.x) + 3, TOP + 10 + (i % EVENT_ROWS) * NOTE_ROW, it.text, 'font-size="11"')),
    text((LEFT + RIGHT) / 2, BOTTOM + 38, x, 'text-anchor="middle"'),
    text(0, 0, y, `text-anchor="middle" transform="translate(14 ${(TOP + BOTTOM) / 2}) rotate(-90)"`),
    ...rows.map((row, i) => text(LEFT, BOTTOM + 60 + i * NOTE_ROW, row, 'font-size="11" fill="#555"')),
    ...lines.flatMap((line, index) => drawLine(line, index, ([a, b]) => [atX(a), atY(b)])),
  ]
  const width = Math.ceil(LEGEND_X + 30 + CHARACTER_WIDTH * Math.max(8, ...lines.map(({ name }) => name.length)))
  const height = Math.max(
    BOTTOM + 48 + (rows.length === 0 ? 0 : 8 + rows.length * NOTE_ROW),
    TOP + LEGEND_ROW * lines.length,
  )
  return svgOf(width, height, parts)
}

export function svgOf(width: number, height: number, parts: readonly string[]): string {
  const size = `width="${width}" height="${height}" viewBox="0 0 ${width} ${height}"`
  const style = 'font-family="sans-serif" font-size="12" fill="#222"'
  const background = `<rect width="${width}" height="${height}" fill="#fff"/>`
  return `<svg xmlns="http://www.w3.org/2000/svg" ${size} ${style}>\n${[background, ...parts].join('\n')}\n</svg>\n`
}

/** Returns the endpoints of the range bars through a line's points. */
function barsOf({ points, ranges = [] }: Line): readonly (readonly Point[])[] {
  return ranges.flatMap((range, i) => {
    const [x, y] = points[i] as Point
    const across = range.x.map((end): Point => [end, y])
    const upright = range.y.map((end): Point => [x, end])
    return [...(range.x[0] < range.x[1] ? [across] : []), ...(range.y[0] < range.y[1] ? [upright] : [])]
  })
}

function drawLine(line: Line, index: number, place: (point: Point) => Point): readonly string[] {
  const { name, points, dashed, dotted = [], letters = [] } = line
  const colour = COLOURS[index % COLOURS.length] as string
  const stroke = `stroke="${colour}" stroke-width="2"`
  const through = (all: readonly Point[], style: string): string =>
    `<polyline points="${all.map((point) => place(point).join()).join(' ')}" fill="none" ${style}/>`
  const dots = points.length > DOTS_MAX ? [] : points.map(place)
  const legendY = TOP + 6 + index * LEGEND_ROW
  return [
    through(points, stroke),
    ...(dashed === undefined ? [] : [through(dashed, `stroke="${colour}" stroke-dasharray="4 3"`)]),
    ...dotted.map((piece) => through(piece, `${stroke} stroke-dasharray="1 3" stroke-linecap="round"`)),
    ...barsOf(line).map((ends) => through(ends, `stroke="${colour}"`)),
    ...points
      .map(place)
      .flatMap(([x, y], i) => (letters[i] ? text(x + 5, y + 13, letters[i], `fill="${colour}"`) : [])),
    ...dots.map(([x, y], i) => `<circle cx="${x}" cy="${y}" r="3" fill="${letters[i] ? '#fff' : colour}" ${stroke}/>`),
    `<path d="M${LEGEND_X} ${legendY}h14" ${stroke}/>`,
    text(LEGEND_X + 20, legendY + 4, name),
  ]
}
