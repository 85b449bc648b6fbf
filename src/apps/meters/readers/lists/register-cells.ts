import { DAY_MS } from '../../../../base/units.ts'
import { Place } from '../../../../contracts/pki/model.ts'
import { plainTitle, possibleNumbers } from '../../../tables/index.ts'
import { BadRow, bad, type Cells } from './cells.ts'
import { conversionOf } from './damage.ts'
import type { Field, TimeField } from './fields.ts'
import type { ListFile } from './list-file.ts'
import { type Span, startOfDay } from './times.ts'

/** Reads the values in an authority's lists. The functions that take `Cells` throw `BadRow`. */

const wordOf = (cell: string): string => plainTitle(cell).replaceAll(' ', '')

const PASSED = /^(?:p|pass(?:ed)?|approved|accepted|verified|ok|bestanden|geeicht|io|inordnung|aprovad[oa]|conforme)$/
const FAILED =
  /^(?:f|fail(?:ed|ure)?|rejected|condemned|not(?:passed|approved|ok)|nok|nicht(?:bestanden|inordnung)|nio|durchgefallen|zurue?ckgewiesen|re(?:provad|jeitad)[oa]|interditad[oa]|nao(?:aprovad[oa]|conforme))$/

/** Returns whether a cell says that an instrument passed, or `undefined` if it says neither. */
export function resultOf(cell: string): boolean | undefined {
  const word = wordOf(cell)
  return PASSED.test(word) || (FAILED.test(word) ? false : undefined)
}

export function passedIn(cells: Cells): boolean {
  const text = cells.required('result')
  const passed = resultOf(text)
  if (passed === undefined) throw bad('result', text, 'is neither a pass nor a failure; write pass or fail')
  return passed
}

/** Reads yes or no. An empty cell is no. Microsoft Access writes -1 for yes. */
export function flagIn(cells: Cells, field: Field): boolean {
  const text = cells.text(field) ?? 'no'
  if (/^(?:-?1(?:[.,]0)?|t|true|y|yes|x|j|ja|wahr|s|sim|verdadeiro)$/i.test(text)) return true
  if (/^(?:0(?:[.,]0)?|-|null|f|false|n|no|nein|falsch|n[aã]o|falso)$/i.test(text)) return false
  throw bad(field, text, 'is neither yes nor no')
}

/** Returns an event's position within its day. A reinspection follows the first inspection. */
export function orderIn(cells: Cells): number {
  const text = cells.text('order')
  if (text !== undefined && !/^\d{1,4}(?:[.,]0+)?$/.test(text))
    throw bad('order', text, 'is not a number from 0 to 9999')
  const count = text ?? /^\d$/.exec(cells.text('reinspection') ?? '')?.[0]
  if (count !== undefined) return Number.parseInt(count, 10)
  const isAfterRepair = /re(?:inspe|test)|afterrepair|nach(?:pruf|instandsetzung)|aposreparo/
  return Number(flagIn(cells, 'reinspection') || isAfterRepair.test(wordOf(cells.text('service') ?? '')))
}

/** Reads an error in percent, and returns it in parts per million. */
export function errorPpmIn(cells: Cells): number | undefined {
  const text = cells.text('error')
  if (text === undefined) return undefined
  // No instrument is off by thousands of percent, so the mark in 1.234 is a decimal one.
  const [percent] = possibleNumbers(text.replace(/^[−–]/, '-').replace(/\s*%$/, ''))
  if (percent === undefined || Math.abs(percent) > 1_000) throw bad('error', text, 'is not a percentage, such as -0.7')
  return Math.round(percent * 10_000) || 0
}

/** Returns the instrument's id as the list has it. A serial number that serves as the id gets hyphens for its gaps. */
export function idIn(cells: Cells, { columns }: ListFile, isNew: boolean): string {
  if (isIdSerial(columns)) return idOfSerial(cells.required('serial'))
  if (cells.text('instrument') === undefined && columns.has('serial'))
    throw new BadRow(
      'instrument is empty; to identify such rows by their serial numbers, use --column instrument=TITLE',
    )
  return isNew ? cells.newId() : cells.required('instrument')
}

export const isIdSerial = (columns: ListFile['columns']): boolean =>
  columns.has('serial') && columns.get('serial') === columns.get('instrument')
export const idOfSerial = (serial: string): string => serial.replace(/[ /]+/g, '-')

const REFERENCE = new RegExp(Place.pattern ?? '')

/** Returns whether a cell looks like an opaque reference, and not like an address or a name such as Miller. */
export const isReference = (cell: string): boolean => REFERENCE.test(cell) && !/^[A-Z][A-Za-z.-]{2,}$/.test(cell)

/** @param isVouched whether the user has named the column or typed the value, which may then be a single word */
export function referenceIn(cells: Cells, field: Field, isVouched: boolean): string | undefined {
  const text = cells.freeText(field)
  if (text === undefined) return undefined
  const damage = /^\d+(?:\.\d{3})*$/.test(text) && isVouched ? undefined : conversionOf(text, true)
  if (damage !== undefined) throw bad(field, text, damage)
  if (!REFERENCE.test(text))
    throw bad(
      field,
      text,
      'is not a reference, which has only letters, digits and . _ : / -; names and addresses are never sent',
    )
  if (isVouched || isReference(text)) return text
  throw bad(field, text, `looks like a name; if it is a reference, name its column with --column ${field}=TITLE`)
}

/** Like `Cells.span`, but a local midnight stands for its whole day, because databases export dates that way. */
export function dayIn(cells: Cells, field: TimeField): Span | undefined {
  const span = cells.span(field)
  const isMidnight = /[T ](?:00?:00(?::00(?:\.0+)?)?|12:00(?::00)? ?AM)$/i.test(cells.text(field) ?? '')
  if (span === undefined || !isMidnight) return span
  return { ...span, lastMs: dayAfter(cells, span.firstMs, { months: 0, days: 1 }) - 1, isDay: true }
}

/** Returns the first moment after the last day in a cell. */
export function endIn(cells: Cells, field: TimeField): number | undefined {
  const span = dayIn(cells, field)
  return span && span.lastMs + Number(span.isDay)
}

export interface Period {
  readonly months: number
  readonly days: number
}

const UNITS = [
  [/^(?:y|years?|jahre?|anos?)$/, { months: 12, days: 0 }],
  [/^(?:mo|months?|monate?|mes(?:es)?)$/, { months: 1, days: 0 }],
  [/^(?:w|weeks?|wochen?|semanas?)$/, { months: 0, days: 7 }],
  [/^(?:d|days?|tage?|dias?)$/, { months: 0, days: 1 }],
] as const

/** Reads a period such as `2y`, `18mo` or `30 days`. */
export function periodOf(text: string): Period | undefined {
  const [, count, word = ''] = /^([1-9]\d{0,2}) ?(\p{L}+)$/u.exec(text) ?? []
  const [, unit] = UNITS.find(([words]) => words.test(wordOf(word))) ?? []
  return unit && { months: unit.months * Number(count), days: unit.days * Number(count) }
}

export const NO_PERIOD = 'is not a period, such as 2y, 18mo or 30d'

/** Returns the start of the day that lies a period after the day of `timeMs`. */
export function dayAfter({ zone = () => 0 }: Cells, timeMs: number, period: Period, toYearEnd = false): number {
  const from = new Date(timeMs + zone(timeMs))
  const [year, month] = [from.getUTCFullYear(), from.getUTCMonth() + period.months]
  // One month from 31 January ends with February.
  const day = Math.min(Date.UTC(year, month, from.getUTCDate()), Date.UTC(year, month + 1, 1)) + period.days * DAY_MS
  return startOfDay(toYearEnd ? Date.UTC(new Date(day).getUTCFullYear() + 1, 0, 1) : day, zone)
}

/** Returns the end of a validity that begins at `sinceMs`, from its last day or else its period. */
export function validityIn(cells: Cells, sinceMs: number, toYearEnd = false): number | 'unlimited' {
  const [endMs, text] = [endIn(cells, 'last-valid-day'), cells.text('valid-for')]
  if (endMs !== undefined) {
    if (endMs > sinceMs) return endMs
    throw bad('last-valid-day', cells.required('last-valid-day'), 'is before the period begins')
  }
  if (text === undefined) throw new BadRow('last-valid-day is empty; give it, or a period with --valid-for')
  if (text === 'unlimited') return text
  const period = periodOf(text)
  if (period === undefined) throw bad('valid-for', text, NO_PERIOD)
  return dayAfter(cells, sinceMs, period, toYearEnd)
}
