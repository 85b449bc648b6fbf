import { isBlank, readingsOf } from '../table/numbers.js'
import { badTable, type Row, TABLE_LINES_MAX } from '../table/records.js'
import type { Table } from '../table/table.js'
import { unitIn } from './units.js'
import { END, START, says } from './words.js'

/** Tables with one row for each day, and one column for each of its intervals. */

const CLOCK = String.raw`\d\d?:\d\d(?::00)?(?: ?[ap]m)?`
const SLOT = new RegExp(String.raw`^(\D{0,40}?)(${CLOCK}(?: ?(?:[-–]|to|bis) ?${CLOCK})?|\d{1,3})(\D{0,40})$`, 'i')

interface Slot {
  readonly index: number
  /** A time of day, a range of two, or the number of the interval. */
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

/** Returns the table with a row for each filled cell. Cells are empty in the hour that clocks skip. */
export function withRowPerInterval(table: Table): Table {
  const slots = slotsOf(table.header)
  const words = [...new Set(slots.map((it) => it.words))].join(' ')
  if (slots.length * table.rows.length > TABLE_LINES_MAX)
    throw badTable(`the table has more than ${TABLE_LINES_MAX} values`, 'Split the file.')
  // A sum of the day is no interval.
  const kept = table.header.flatMap((title, i) => {
    const isSum = /total|sum|gesamt/i.test(title) || unitIn(title) !== undefined
    const isNumeric = table.rows.some(({ cells }) => readingsOf(cells[i] ?? '').length > 0)
    if (isNumeric && title === `column ${i + 1}`)
      throw badTable('a row is longer than the header', 'Give every column a title.', table.headerLine)
    return slots.some(({ index }) => index === i) || (isSum && isNumeric) ? [] : [i]
  })
  const isEnd = /^0?0:00|^12:00 ?am/i.test(slots.at(-1)?.time ?? '')
  const dropped = [...table.dropped]
  const rows = table.rows.flatMap(({ line, cells }) => {
    const own = slots.filter(({ index }) => !isBlank(cells[index] ?? ''))
    if (own.length < slots.length - (slots.length % 24)) dropped.push({ line, reason: 'empty cells' })
    return own.map((slot) => {
      const time = isEnd && slot === slots.at(-1) ? '24:00' : slot.time
      return { line, cells: [...kept.map((i) => cells[i] ?? ''), time, cells[slot.index] ?? ''] }
    })
  })
  if (rows.length === 0) throw badTable('the table has no values', 'Export the file again.')
  const edge = says(END, words) ? 'end of ' : says(START, words) ? 'start of ' : ''
  const titles = [`${edge}${slots.length <= 25 ? 'hour' : 'interval'}`, `value ${words}`.trim()]
  return { ...table, header: [...kept.map((i) => table.header[i] ?? ''), ...titles], rows, dropped }
}
