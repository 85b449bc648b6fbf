import { CHARACTER_WIDTH, COLOURS, NOTE_ROW, NOTE_ROWS, svgOf, text } from './plot.js'

export interface Bar {
  readonly name: string
  /** 1 is the length of the group's reference. */
  readonly share: number
  readonly caption: string
}

export interface BarChart {
  readonly title: string
  readonly groups: readonly { readonly name: string; readonly bars: readonly Bar[] }[]
  readonly notes: readonly string[]
}

const [LEFT, BAR_X, FULL_LENGTH, ROW] = [16, 112, 200, 18]
/** A longer bar is cut off. Its caption has the value. */
const SHARE_MAX = 1.25
const CAPTION_X = BAR_X + SHARE_MAX * FULL_LENGTH + 8

/** Draws groups of horizontal bars as an SVG image that needs nothing else. */
export function drawBars({ title, groups, notes }: BarChart): string {
  const parts = [text(LEFT, 22, title, 'font-weight="bold"')]
  let y = 26
  for (const [index, { name, bars }] of groups.entries()) {
    y += 1.5 * ROW
    parts.push(text(LEFT, y, name, 'font-weight="bold"'))
    parts.push(`<path d="M${BAR_X + FULL_LENGTH} ${y + 4}v${bars.length * ROW}" stroke="#999"/>`)
    for (const { name, share, caption } of bars) {
      y += ROW
      const length = Math.round(Math.min(share, SHARE_MAX) * FULL_LENGTH)
      parts.push(
        text(BAR_X - 8, y, name, 'text-anchor="end"'),
        `<rect x="${BAR_X}" y="${y - 11}" width="${length}" height="13" fill="${COLOURS[index % COLOURS.length]}"/>`,
        text(CAPTION_X, y, caption),
      )
    }
  }
  const rows = notes.flatMap((note) => note.match(NOTE_ROWS) ?? [])
  parts.push(...rows.map((row, i) => text(LEFT, y + 28 + i * NOTE_ROW, row, 'font-size="11" fill="#555"')))
  const longest = Math.max(...groups.flatMap(({ bars }) => bars.map(({ caption }) => caption.length)))
  return svgOf(Math.ceil(CAPTION_X + 0.9 * CHARACTER_WIDTH * longest), y + 28 + rows.length * NOTE_ROW, parts)
}
