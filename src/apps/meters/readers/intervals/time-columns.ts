import { DAY_MS } from '../../../../base/units.ts'
import {
  badTable,
  columnNamed,
  type DateOrder,
  dateOrdersOf,
  plainTitle,
  quoted,
  type Row,
  readClock,
  readDate,
  readDateInAnyOrder,
  type Table,
} from '../../../tables/index.ts'
import { offsetIn } from '../zones.ts'
import { numberedColumn, numberedTimes } from './numbered-intervals.ts'
import type { ParsedOptions } from './options.ts'
import { decodedTime, isCodedTime, isUnixTime } from './time-codes.ts'
import type { Edge, TimedRow, WrittenTime } from './timeline.ts'
import { unitIn } from './units.ts'
import { END, START, says, TIME } from './words.ts'

/**
 * Reads the timestamps in interval data: from one column, from date and time columns, or from start and end columns.
 */

export interface RowTimes {
  readonly rows: readonly TimedRow[]
  /** Indexes of the columns that were read. */
  readonly columns: readonly number[]
  /** Whether each row's `time` marks the start or the end of its interval, if the table shows this. */
  readonly edge: Edge | undefined
  /** Whether the times are Unix times. Unix times carry no UTC offset, so the given time zone is applied. */
  readonly isUnix: boolean
}

/** Number of rows that are sampled to classify a column. */
const SAMPLE_ROWS = 8

const RANGE = /^(.*\d:\d\d(?: ?[ap]m)?)( ?[-–] ?| (?:bis|to|às|a) )(.*\d:\d\d.*)$/i

interface Column {
  readonly index: number
  readonly kind: 'moment' | 'date' | 'clock'
  readonly edge: Edge | undefined
  /** Whether the column's cells give both the start and the end, as in `00:00 - 00:15`. */
  readonly isRange: boolean
  /**
   * Whether the column's cells differ from each other. A column with a constant time more likely holds the time of the
   * export.
   */
  readonly varies: boolean
  /** Whether the column's times are written as plain numbers, such as Unix times. */
  readonly isCoded: boolean
  /** The UTC offset stated in the column's title, in ms. */
  readonly offset: number | undefined
}

/** Returns whether a cell holds a date, a time of day, both, or a time range. */
export const isTime = (cell: string): boolean => /\d\D+\d/.test(cell) && kindOf(partOf(cell, 1)) !== undefined

export const isAnyTime = (cell: string): boolean => isTime(cell) || isCodedTime(cell)

function kindOf(cell: string): Column['kind'] | undefined {
  const date = readDateInAnyOrder(cell)
  if (date !== undefined) return date.iso.includes('T') ? 'moment' : 'date'
  return cell.includes(':') && readClock(cell) !== undefined ? 'clock' : undefined
}

const rangeOf = (cell: string) => (cell.length > 128 ? null : RANGE.exec(cell))
const partOf = (cell: string, part: 1 | 3): string => rangeOf(cell)?.[part] ?? cell

/**
 * Returns whether a cell holds a time range. `00:00-00:15` is a range, whereas `00:00-03:00` is a time with a UTC
 * offset.
 */
function isRange(cell: string): boolean {
  const [, from = '', dash, to = ''] = rangeOf(cell) ?? []
  if (dash !== '-') return dash !== undefined
  const [start, end] = [from, to].map((it) => readDateInAnyOrder(it)?.ms ?? readClock(it))
  const length = ((((end ?? 0) - (start ?? 0)) % DAY_MS) + DAY_MS) % DAY_MS
  return !/\dT\d/.test(from) && length > 0 && length <= 3_600_000
}

const offsetOfTitle = (title: string): number | undefined =>
  offsetIn(/(?<![a-z])(?:UTC|GMT)(?: ?[+-][\d:]+)?(?![a-z])/i.exec(title.replace('−', '-'))?.[0] ?? '')

function columnsOf(table: Table): Column[] {
  const { header, rows } = table
  const sample = rows.slice(0, SAMPLE_ROWS)
  const found = header.flatMap((title, index) => {
    const written = sample.map((row) => row.cells[index] ?? '')
    // A meter number or a reading can look like a numeric timestamp. So a column is decoded only if its title suggests
    // a time, or if it is the first column and its values vary. A column with a unit in its title is never decoded.
    const isCoded =
      written.some(isCodedTime) &&
      (says(TIME, title) || (index === 0 && new Set(written).size > 2)) &&
      unitIn(title) === undefined
    const cells = isCoded ? written.map(decodedTime) : written
    const hasRanges = cells.filter(isRange).length * 2 > cells.length
    const starts = hasRanges ? cells.map((cell) => partOf(cell, 1)) : cells
    const kinds = starts.map(kindOf)
    const kind = (['moment', 'date', 'clock'] as const).find((it) => kinds.includes(it))
    // A spreadsheet may have turned a few numbers into dates, so at least half of the filled cells must be times.
    if (
      kind === undefined ||
      kinds.filter((it) => it !== undefined).length * 2 < cells.filter((it) => it !== '').length
    )
      return []
    const plain = plainTitle(title)
    const edge = hasRanges || START.test(plain) ? 'start' : END.test(plain) ? 'end' : undefined
    const offset = offsetOfTitle(title)
    const isMidnight = starts.every((cell) => /[T ]0?0:00(?::00)?$/.test(cell))
    return [
      {
        index,
        kind,
        edge,
        isRange: hasRanges,
        varies: rows.some((row) => row.cells[index] !== written[0]),
        isCoded,
        offset,
        isMidnight,
      } as const,
    ]
  })
  // If the time of day has its own column, treat a column of midnights as plain dates, because spreadsheets append
  // 00:00 to dates.
  const hasClock = found.some(({ kind }) => kind === 'clock') || numberedColumn(table) >= 0
  return found.map((it) => (hasClock && it.kind === 'moment' && it.isMidnight ? { ...it, kind: 'date' } : it))
}

/**
 * Returns the time column, and the column with each interval's end if the table gives both starts and ends. A column of
 * time ranges serves as both. If the user has `named` a column, no separate end column is used.
 */
function choose(table: Table, all: readonly Column[], named: string | undefined): [Column, Column | undefined] {
  const timed = all.filter(({ kind }) => kind !== 'date')
  if (named !== undefined) {
    const index = columnNamed(table.header, named)
    const column = timed.find((it) => it.index === index)
    if (column === undefined) throw badTable(`the column ${quoted(named)} has no times`, OTHER_COLUMN)
    return [column, column.isRange ? column : undefined]
  }
  const usable = prefer(timed, ({ varies }) => varies)
  const only = (edges: readonly (Edge | undefined)[]): Column | undefined => {
    const fitting = prefer(usable, ({ isCoded }) => !isCoded).filter(({ edge }) => edges.includes(edge))
    const best = prefer(
      prefer(fitting, ({ edge }) => edge !== undefined),
      ({ offset }) => offset !== undefined,
    )
    if (best.length <= 1) return best[0]
    const titles = best.map(({ index }) => quoted(table.header[index] ?? '')).slice(0, 10)
    throw badTable(`several columns may be the time: ${titles.join(', ')}`, OTHER_COLUMN, table.headerLine || undefined)
  }
  const [start, end] = [only(['start', undefined]), only(['end'])]
  if (start !== undefined) return [start, start.isRange ? start : end]
  if (end !== undefined) return [end, undefined]
  throw noTimes(table)
}

function noTimes(table: Table): Error {
  const [row] = table.rows
  const number = row?.cells.find((it, i) => /^[3-5]\d{4}(?:[.,]\d+)?$/.test(it) && says(TIME, table.header[i] ?? ''))
  if (number !== undefined)
    return badTable(
      `the time ${number} is a spreadsheet serial date`,
      'Format the column as a date with a time.',
      row?.line,
    )
  const remedy = 'Export intervals of 5, 15, 30 or 60 minutes with times such as 2026-03-01 00:15.'
  return badTable('no column has a time of day', remedy, table.rows[0]?.line)
}

const OTHER_COLUMN = 'Choose the column with --time-column.'

/** Returns the items that pass a test, or all items if none passes. */
export function prefer<T>(items: readonly T[], isBetter: (item: T) => boolean): readonly T[] {
  return items.some(isBetter) ? items.filter(isBetter) : items
}

/**
 * Returns the indexes of all columns that have dates or times, followed by the index of the column of interval numbers,
 * which is -1 if there is none.
 * @throws EtalonError `cli/bad-table`
 */
export function timeColumnsOf(table: Table): number[] {
  const all = columnsOf(table)
  const numbered = numberedColumn(table)
  if (numbered < 0 && all.every(({ kind }) => kind === 'date')) throw noTimes(table)
  return [...all.map(({ index }) => index), numbered]
}

const cellOf = ({ cells }: Row, { index, isCoded }: Column): string =>
  isCoded ? decodedTime(cells[index] ?? '') : (cells[index] ?? '')

function numberedRowTimes(table: Table, date: Column, index: number, { order, zone }: ParsedOptions): RowTimes {
  const texts = table.rows.map((row) => cellOf(row, date))
  const dateOrder = order ?? orderOf(table.rows, texts)
  const offset = date.offset ?? offsetOfTitle(table.header[index] ?? '')
  const days = table.rows.map(({ line }, i) => readWrittenTime(texts[i] ?? '', dateOrder, offset, line))
  const { times, edge } = numberedTimes(table, index, days, zone)
  const rows = table.rows.map((row, i) => ({ ...row, time: times[i] as WrittenTime, end: undefined }))
  return { rows, columns: [date.index, index], edge, isUnix: false }
}

/** @throws EtalonError `cli/bad-table`, `cli/usage` */
export function readRowTimes(table: Table, options: ParsedOptions): RowTimes {
  const { order, timeColumn: named, zone } = options
  const all = columnsOf(table)
  const dates = all.filter(({ kind }) => kind === 'date')
  const numbered = numberedColumn(table)
  const isNumbered =
    named === undefined
      ? all.every((it) => it.kind === 'date' || !it.varies)
      : columnNamed(table.header, named) === numbered
  if (isNumbered && numbered >= 0)
    return numberedRowTimes(table, dateColumn(table, dates, { index: numbered, edge: undefined }), numbered, options)
  const [main, end] = choose(table, all, named)
  const isUnix = main.isCoded && isUnixTime(table.rows[0]?.cells[main.index] ?? '')
  const date = main.kind === 'clock' ? dateColumn(table, dates, main) : undefined
  const endDate = end?.kind === 'clock' ? dates.find(({ edge }) => edge === 'end') : undefined
  const textOf = (row: Row, column: Column, part: 1 | 3, day: Column | undefined): string => {
    const cell = cellOf(row, column)
    const own = column.isRange ? partOf(cell, part) : cell
    return day === undefined ? own : `${cellOf(row, day).replace(/[T ]0?0:00(?::00)?$/, '')} ${own}`
  }
  const texts = table.rows.map((row) => textOf(row, main, 1, date))
  const dateOrder = order ?? orderOf(table.rows, texts)
  const rows = table.rows.map((row, i) => {
    const read = readWrittenTime(texts[i] ?? '', dateOrder, main.offset ?? date?.offset, row.line)
    const time =
      isUnix && zone !== undefined ? { ...read, local: read.local + zone(read.local), offset: zone(read.local) } : read
    if (end === undefined) return { line: row.line, cells: row.cells, time, end }
    const text = textOf(row, end, 3, endDate)
    return {
      line: row.line,
      cells: row.cells,
      time,
      end: clockAfter(time, text) ?? readWrittenTime(text, dateOrder, end.offset ?? time.offset, row.line),
    }
  })
  const columns = [...new Set([date, main, endDate, end])].flatMap((it) => it?.index ?? [])
  const edge =
    main.edge ??
    (texts.some((it) => /[T ]24:00/.test(it)) && !texts.some((it) => /[T ]0?0:00/.test(it)) ? 'end' : undefined)
  return { rows, columns, edge: end === undefined ? edge : 'start', isUnix }
}

function dateColumn(table: Table, dates: readonly Column[], clock: Pick<Column, 'index' | 'edge'>): Column {
  const fitting = prefer(dates, ({ edge }) => edge === clock.edge)
  const date = fitting.findLast(({ index }) => index < clock.index) ?? fitting[0]
  if (date !== undefined) return date
  throw badTable('no column has a date', 'Give each row a date such as 2026-03-01.', table.rows[0]?.line)
}

function orderOf(rows: readonly Row[], texts: readonly string[]): DateOrder {
  const [order, other] = dateOrdersOf(texts)
  if (order !== undefined && other === undefined) return order
  // Prefer the order that gives consecutive days. Read in the wrong order, they would be a month apart.
  const daily = [order, other].filter((it) => {
    const days = [...new Set(texts.flatMap((text) => (it && readDate(text, it)?.iso.slice(0, 10)) ?? []))].sort()
    return days.length > 1 && Date.parse(days.at(-1) ?? '') - Date.parse(days[0] ?? '') < days.length * DAY_MS
  })
  if (daily.length === 1 && daily[0] !== undefined) return daily[0]
  const at = texts.findIndex((text) => readDate(text, 'dmy')?.ms !== readDate(text, 'mdy')?.ms)
  const why =
    order === undefined
      ? 'some dates have the day first, and others the month'
      : `${quoted(texts[at] ?? '')} can be read with the day or the month first`
  throw badTable(why, 'Use --dates dmy or --dates mdy.', rows[at]?.line)
}

function readWrittenTime(text: string, order: DateOrder, titled: number | undefined, line: number): WrittenTime {
  const moment = readDate(text, order)
  if (moment === undefined) {
    const missing = text.trim() === '' ? 'time' : kindOf(text.trim()) === 'clock' ? 'date' : undefined
    if (missing !== undefined) throw badTable(`the row has no ${missing}`, `Give each row its ${missing}.`, line)
    const remedy = 'Correct the row, or check --dates. Name a time zone with --zone, and not by an abbreviation.'
    throw badTable(`${quoted(text)} is not a date with a time`, remedy, line)
  }
  const stated = offsetIn(/T.*?(Z|[+-]\d\d:\d\d)$/.exec(moment.iso)?.[1] ?? '')
  return { text, local: moment.ms + (stated ?? 0), offset: stated ?? titled }
}

/** Parses an end time without a date, placing it on the day that brings it closest to the start. */
function clockAfter(start: WrittenTime, text: string): WrittenTime | undefined {
  if (kindOf(text) !== 'clock') return undefined
  const { local, offset } = readWrittenTime(`1970-01-01 ${text}`, 'dmy', start.offset, 0)
  return { text, local: local + Math.round((start.local - local) / DAY_MS) * DAY_MS, offset }
}
