import type { Table } from '../../../tables/index.ts'
import { badTable, isBlank, possibleNumbers, type Row, TABLE_LINES_MAX } from '../../../tables/index.ts'
import { unitIn } from './units.ts'
import { END, START, says } from './words.ts'

/** Reads tables that have one row per day and one column per interval. */

const CLOCK = String.raw`\d\d?:\d\d(?::00)?(?: ?[ap]m)?`
const SLOT = new RegExp(String.raw`^(\D{0,40}?)(${CLOCK}(?: ?(?:[-–]|to|bis) ?${CLOCK})?|\d{1,3})(\D{0,40})$`, 'i')

interface Slot {
  readonly index: number
  /** The time in the column title: a time of day, a time range, or an interval number. */
  readonly time: string
  /** The rest of the title, such as a unit. */
  readonly words: string
}

export function slotsOf(titles: readonly string[]): Slot[] {
  return titles.flatMap((title, index) => {
    const [, before, time, after] = SLOT.exec(title) ?? []
    return time === undefined || before === 'column ' ? [] : [{ index, time, words: `${before} ${after}`.trim() }]
  })
}

export function isDayHeader({ cells }: Row): boolean {
  const slots = slotsOf(cells)
  const first = Number(slots[0]?.time)
  return (
    slots.length >= 23 && slots.every(({ time }, i) => time.includes(':') || (first <= 1 && Number(time) === first + i))
  )
}

/** Reshapes the table to one row per non-empty interval cell. Cells are empty in the hour that a clock change skips. */
export function withRowPerInterval(table: Table): Table {
  const slots = slotsOf(table.header)
  const words = [...new Set(slots.map((it) => it.words))].join(' ')
  if (slots.length * table.rows.length > TABLE_LINES_MAX)
    throw badTable(`the table has more than ${TABLE_LINES_MAX} values`, 'Split the file.')
  // The other columns, such as the date, are copied into each new row. The total of the day is left out.
  const kept = table.header.flatMap((title, i) => {
    const isSum = /total|sum|gesamt/i.test(title) || unitIn(title) !== undefined
    const isNumeric = table.rows.some(({ cells }) => possibleNumbers(cells[i] ?? '').length > 0)
    if (isNumeric && title === `column ${i + 1}`)
      throw badTable('a row is longer than the header', 'Give every column a title.', table.headerLine)
    return slots.some(({ index }) => index === i) || (isSum && isNumeric) ? [] : [i]
  })
  const endsAtMidnight = /^0?0:00|^12:00 ?am/i.test(slots.at(-1)?.time ?? '')
  const dropped = [...table.dropped]
  const rows: Row[] = []
  // Any columns beyond a multiple of 24 are for the hour that repeats when clocks go back, so they are empty on most
  // days.
  const usualCount = slots.length - (slots.length % 24)
  for (const { line, cells } of table.rows) {
    const filled = slots.filter(({ index }) => !isBlank(cells[index] ?? ''))
    if (filled.length < usualCount) dropped.push({ line, reason: 'empty cells' })
    for (const slot of filled) {
      const time = endsAtMidnight && slot === slots.at(-1) ? '24:00' : slot.time
      rows.push({ line, cells: [...kept.map((i) => cells[i] ?? ''), time, cells[slot.index] ?? ''] })
    }
  }
  if (rows.length === 0) throw badTable('the table has no values', 'Export the file again.')
  const edge = says(END, words) ? 'end of ' : says(START, words) ? 'start of ' : ''
  const titles = [`${edge}${slots.length <= 25 ? 'hour' : 'interval'}`, `value ${words}`.trim()]
  return { ...table, header: [...kept.map((i) => table.header[i] ?? ''), ...titles], rows, dropped }
}
