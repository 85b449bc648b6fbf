import { CHARACTER_WIDTH, COLOURS, NOTE_ROW, NOTE_ROWS, svgOf, text } from './plot.ts'

export interface Bar {
  /** The bar's length as a fraction of the column's width, from 0 to 1. */
  readonly share: number
  readonly caption: string
}

interface Row {
  readonly name: string
  /** One bar per column. */
  readonly bars: readonly Bar[]
}

export interface BarChart {
  readonly title: string
  readonly columns: readonly string[]
  readonly groups: readonly { readonly name: string; readonly rows: readonly Row[] }[]
  readonly notes: readonly string[]
}

const [MARGIN, GAP, FULL_LENGTH, ROW] = [16, 8, 100, 18]

const widthOf = (texts: readonly string[]): number =>
  Math.ceil(CHARACTER_WIDTH * Math.max(...texts.map(({ length }) => length)))

/** Returns the left edge of each column, followed by the right edge of the last. */
function edgesOf({ columns, groups }: BarChart): readonly number[] {
  const rows = groups.flatMap((group) => group.rows)
  let x = MARGIN + widthOf(rows.map(({ name }) => name)) + GAP
  const edges = [x]
  for (const [column, heading] of columns.entries()) {
    const captions = rows.map(({ bars }) => bars[column]?.caption ?? '')
    x += Math.max(widthOf([heading]), FULL_LENGTH + GAP + widthOf(captions)) + MARGIN
    edges.push(x)
  }
  return edges
}

function drawBar({ share, caption }: Bar, x: number, y: number, colour: string): readonly string[] {
  const rectangle = (width: number, fill: string): string =>
    `<rect x="${x}" y="${y - 11}" width="${width}" height="13" fill="${fill}"/>`
  return [
    rectangle(FULL_LENGTH, '#eee'),
    rectangle(Math.round(share * FULL_LENGTH), colour),
    text(x + FULL_LENGTH + GAP, y, caption),
  ]
}

/** Draws a table of horizontal bars as a self-contained SVG image. */
export function drawBars(chart: BarChart): string {
  const { title, columns, groups, notes } = chart
  const edges = edgesOf(chart)
  let y = 46
  const parts = [
    text(MARGIN, 22, title, 'font-weight="bold"'),
    ...columns.map((heading, i) => text(edges[i] as number, y, heading)),
  ]
  for (const group of groups) {
    y += ROW
    parts.push(text(MARGIN, y, group.name, 'font-weight="bold"'))
    for (const { name, bars } of group.rows) {
      y += ROW
      parts.push(
        text(MARGIN, y, name),
        ...bars.flatMap((bar, i) => drawBar(bar, edges[i] as number, y, COLOURS[i % COLOURS.length] as string)),
      )
    }
    y += GAP
  }
  y += ROW
  const lines = notes.flatMap((note) => note.match(NOTE_ROWS) ?? [])
  parts.push(...lines.map((line, i) => text(MARGIN, y + i * NOTE_ROW, line, 'font-size="11" fill="#555"')))
  return svgOf(Math.max(...edges, 2 * MARGIN + widthOf([title])), y + lines.length * NOTE_ROW, parts)
}
