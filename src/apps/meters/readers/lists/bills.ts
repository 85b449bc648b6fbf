import { DAY_MS } from '../../../../base/units.ts'
import { isProblem, type Problem } from '../../../../metrology/formats/frozen/problem.ts'
import { cleanAmount } from '../../../bills/index.ts'
import type { Dropped, PartOptions, Row } from '../../../tables/index.ts'
import { type DateOrder, type DecimalMark, dateOrdersOf, possibleDecimals, readDate } from '../../../tables/index.ts'
import type { Zone } from '../zones.ts'
import { type Amount, amountBetween, amountOf, atPlaces, placesInNote, unitIn, withoutUnit } from './amounts.ts'
import { openBillList } from './bill-columns.ts'
import { type ConnectedMeter, type MeterAt, readConnectors } from './connectors.ts'
import { lostValue } from './damage.ts'
import type { Field } from './fields.ts'
import type { ListFile } from './list-file.ts'
import { expandedDate, readListTime } from './times.ts'

/** Reads an operator's table of bills. Each bill has a meter, a period and the billed energy. */

export interface Bill {
  readonly instrument: string
  readonly fromMs: number
  readonly toMs: number
  /** The amount with its unit, in the format that `parseBilled` accepts. */
  readonly billed: string
  /**
   * The amount in kWh, padded to the number of decimal places in its list. Set only if the cell has fewer decimal
   * places than that.
   */
  readonly padded?: string
  readonly register: string | undefined
  readonly serial: string | undefined
  readonly user: string | undefined
  readonly outlet: string | undefined
  /** Whether both the start and the end are dates without a time of day. */
  readonly isOfDays: boolean
}

export interface BillRow extends Row {
  /** The row's name in messages: the bill number, or else the meter, station or connector. */
  readonly name: string
  readonly bill: Bill | Problem
}

export interface BillTable extends Pick<ListFile, 'titles' | 'separator'> {
  readonly count: number
  rows(): AsyncGenerator<BillRow>
  /** For each meter that has several bills, those bills keyed by line number. */
  readonly shared: ReadonlyMap<string, ReadonlyMap<number, Bill>>
}

export interface BillTableOptions extends PartOptions {
  readonly columns: readonly string[] | undefined
  readonly zone: Zone | undefined
  /** Whether an end date is exclusive: the first day after the period instead of its last day. */
  readonly isEndExcluded: boolean
  /** Set if each row is one charging session, which may start and end within the same minute. */
  readonly isOfCharges?: true | undefined
  readonly order?: DateOrder | undefined
  /** Path of the list that maps each connector to its meter. */
  readonly meters?: string | undefined
}

/** How the table writes dates and numbers. A field is `undefined` if the cells leave it ambiguous. */
interface Notation {
  readonly order: DateOrder | undefined
  readonly mark: DecimalMark | undefined
  /** The largest number of decimal places among the amounts, in kWh. */
  readonly places: number
}

/** Matches a card id. OCPP.Core exports a card's name instead of its id if the card has a name. */
const CARD_ID = /^[\da-f]{8,}$/i

/**
 * Opens a table of bills, and scans it to count the rows, detect its notation and find meters with several bills.
 * @throws EtalonError as `openList`
 */
export async function openBills(
  path: string,
  options: BillTableOptions,
  onDropped: (dropped: Dropped) => void,
): Promise<BillTable> {
  const meterAt = options.meters === undefined ? undefined : await readConnectors(options.meters)
  const list = await openBillList(path, options.columns ?? [], meterAt !== undefined, options)
  const orders = new Set<DateOrder>(options.order === undefined ? ['dmy', 'mdy'] : [options.order])
  const marks = new Set<DecimalMark>(['.', ','])
  const meters = new Set<string>()
  const shared = new Map<string, Map<number, Bill>>()
  let count = 0
  for await (const row of list.rows(onDropped)) {
    count += 1
    const meter = meterOf(list, row, meterAt)
    if (!isProblem(meter) && meters.has(meter.instrument)) shared.set(meter.instrument, new Map())
    if (!isProblem(meter)) meters.add(meter.instrument)
    for (const date of [cellOf(list, row, 'from'), cellOf(list, row, 'end')])
      keepPossible(orders, (it) => readDate(date, it) !== undefined)
    const number = withoutUnit(cellOf(list, row, list.columns.has('billed') ? 'billed' : 'stop-value'))
    keepPossible(marks, (it) => possibleDecimals(number, it).length > 0)
  }
  const mark = onlyOne(marks)
  const notation = { order: onlyOne(orders), mark, places: await finestPlaces(list, mark, options) }
  const billIn = (row: Row): Bill | Problem => billOf(list, row, meterOf(list, row, meterAt), notation, options)
  for await (const row of shared.size > 0 ? list.rows() : []) {
    const bill = billIn(row)
    if (!isProblem(bill)) shared.get(bill.instrument)?.set(row.line, bill)
  }
  return {
    titles: list.titles,
    separator: list.separator,
    count,
    shared,
    async *rows() {
      for await (const row of list.rows()) {
        const name = (['bill', 'instrument', 'station', 'connector'] as const)
          .map((it) => cellOf(list, row, it))
          .find(Boolean)
        yield { ...row, name: name ?? '', bill: billIn(row) }
      }
    },
  }
}

const cellOf = ({ columns }: ListFile, { cells }: Row, field: Field): string => cells[columns.get(field) ?? -1] ?? ''

function meterOf(list: ListFile, row: Row, meterAt: MeterAt | undefined): ConnectedMeter | Problem {
  if (meterAt !== undefined) return meterAt(cellOf(list, row, 'station'), cellOf(list, row, 'connector'))
  const instrument = cellOf(list, row, 'instrument')
  const damage = instrument === '' ? 'is empty' : lostValue(instrument)
  return damage === undefined ? { instrument } : { problem: `the meter ${damage}` }
}

function billOf(
  list: ListFile,
  row: Row,
  meter: ConnectedMeter | Problem,
  notation: Notation,
  options: BillTableOptions,
): Bill | Problem {
  if (isProblem(meter)) return meter
  const cell = (field: Field): string => cellOf(list, row, field)
  const fromMs = timeOf(cell('from'), false, notation, options.zone)
  if (typeof fromMs !== 'number') return { problem: `the begin ${fromMs.problem}` }
  if (options.isOfCharges && cell('end') === '') return { problem: 'the session has not ended' }
  const toMs = timeOf(cell('end'), !options.isEndExcluded, notation, options.zone)
  if (typeof toMs !== 'number') return { problem: `the end ${toMs.problem}` }
  if (fromMs > toMs || (fromMs === toMs && !options.isOfCharges)) return { problem: 'the period ends before it begins' }
  const amount = energyOf(list, row, notation.mark)
  if (isProblem(amount)) return amount
  return {
    instrument: meter.instrument,
    fromMs,
    toMs,
    ...atPlaces(amount, notation.places),
    register: cell('register') || undefined,
    serial: cell('serial') || undefined,
    user: cell('user') || CARD_ID.exec(cell('tag'))?.[0],
    outlet: cell('outlet') || meter.outlet,
    // Besides 10:45, recognize a time of day written as 10.45, as part of 202603011045, or as part of a Unix time in
    // milliseconds.
    isOfDays: ![cell('from'), cell('end')].some((it) => /\d:\d|\d{8}\D?\d{4}|\d\d \d\d?\.\d\d/.test(it)),
  }
}

/**
 * Returns the energy in the `billed` column. Without that column, returns the stop value minus the start value. Those
 * default to Wh, as in OCPP.
 */
function energyOf(list: ListFile, row: Row, mark: DecimalMark | undefined): Amount | Problem {
  const read = (field: Field, what: string, usualUnit: string): Amount | Problem => {
    const amount = amountOf(
      cellOf(list, row, field),
      unitIn(list.titles[list.columns.get(field) ?? -1] ?? '') ?? usualUnit,
      mark,
    )
    return isProblem(amount) ? { problem: `the ${what} ${amount.problem}` } : amount
  }
  if (list.columns.has('billed')) return read('billed', 'billed energy', 'kWh')
  const [start, stop] = [read('start-value', 'start value', 'Wh'), read('stop-value', 'stop value', 'Wh')]
  if (isProblem(start)) return start
  return isProblem(stop) ? stop : amountBetween(start, stop)
}

async function finestPlaces(
  list: ListFile,
  mark: DecimalMark | undefined,
  { isOfCharges }: BillTableOptions,
): Promise<number> {
  const usualMark = list.separator === ';' ? ',' : '.'
  let places = 0
  for await (const row of list.rows()) {
    const amount = energyOf(list, row, mark)
    if (isProblem(amount) || amount.kWh === undefined) continue
    // In a household's bill, 1.048 kWh may be German notation for 1048 kWh. Treat such an ambiguous mark as decimal
    // only if it is the file's usual decimal mark: a comma if columns are separated by semicolons, and otherwise a
    // point. In a list of charging sessions in kWh it is always decimal, because no session is that large.
    const isDecimal = (amount.doubtfulMark ?? usualMark) === usualMark || (isOfCharges && amount.billed.endsWith('kWh'))
    places = Math.max(places, isDecimal ? cleanAmount(amount.kWh).places : 0, placesInNote(row.cells.join()))
  }
  return places
}

/**
 * Removes the notations in which a cell cannot be read. If the cell fits no notation at all, the cell is damaged, and
 * the set is left unchanged.
 */
function keepPossible<T>(notations: Set<T>, canRead: (notation: T) => boolean): void {
  const impossible = [...notations].filter((it) => !canRead(it))
  if (impossible.length < notations.size) for (const it of impossible) notations.delete(it)
}

const onlyOne = <T>(set: ReadonlySet<T>): T | undefined => (set.size === 1 ? [...set][0] : undefined)

/** @param includesDay whether a date without a time stands for the end of its day */
function timeOf(cell: string, includesDay: boolean, { order }: Notation, zone: Zone | undefined): number | Problem {
  const text = expandedDate(cell) ?? cell
  if (/^\d\d-\d\d-\d\d(?!\d)/.test(text)) return readListTime(cell, zone)
  if (order === undefined && dateOrdersOf([text]).length > 1)
    return { problem: 'can have the day or the month first; add --dates dmy or --dates mdy' }
  const moment = readDate(text, order ?? 'dmy')
  if (moment === undefined) return readListTime(cell, zone)
  const isWholeDay = includesDay && !moment.iso.includes('T')
  return readListTime(isWholeDay ? new Date(moment.ms + DAY_MS).toISOString().slice(0, 10) : moment.iso, zone)
}
