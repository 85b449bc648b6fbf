import { DAY_MS } from '../../../../base/units.ts'
import { Place } from '../../../../contracts/pki/model.ts'
import { plainTitle, possibleNumbers } from '../../../tables/index.ts'
import { BadRow, bad, type Cells } from './cells.ts'
import { conversionOf } from './damage.ts'
import type { Field, TimeField } from './fields.ts'
import type { ListFile } from './list-file.ts'
import { remembering } from './remembering.ts'
import { type Span, startOfDay } from './times.ts'
import { kindIn } from './visit-kinds.ts'

/** Reads the values in an authority's lists. The functions that take `Cells` throw `BadRow`. */

const wordOf = remembering((cell) => plainTitle(cell).replaceAll(' ', ''))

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

/** Returns whether a cell says yes or no, or `undefined` if it says neither. Microsoft Access writes -1 for yes. */
export function flagOf(cell: string): boolean | undefined {
  if (/^(?:-?1(?:[.,]0)?|t|true|y|yes|x|j|ja|wahr|s|sim|verdadeiro)$/i.test(cell)) return true
  return /^(?:0(?:[.,]0)?|-|null|f|false|n|no|nein|falsch|n[aã]o|falso)$/i.test(cell) ? false : undefined
}

/** Reads yes or no. An empty cell is no. */
export function flagIn(cells: Cells, field: Field): boolean {
  const text = cells.text(field) ?? 'no'
  const flag = flagOf(text)
  if (flag === undefined) throw bad(field, text, 'is neither yes nor no')
  return flag
}

const IS_AFTER_REPAIR = /re(?:inspe|test)|afterrepair|nach(?:pruf|instandsetzung)|aposreparo/

/** Returns an event's position within its day. A reinspection follows the first inspection. */
export function orderIn(cells: Cells): number {
  const text = cells.text('order')
  if (text !== undefined && !/^\d{1,4}(?:[.,]0+)?$/.test(text))
    throw bad('order', text, 'is not a number from 0 to 9999')
  const count = text ?? /^\d$/.exec(cells.text('reinspection') ?? '')?.[0]
  if (count !== undefined) return Number.parseInt(count, 10)
  if (flagIn(cells, 'reinspection') || kindIn(cells) === 'after-repair') return 1
  // The reinspection after a complaint is of the kind `complaint`.
  const service = cells.text('service')
  return Number(service !== undefined && IS_AFTER_REPAIR.test(wordOf(service)))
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
  if (!isNew && hasSerialAsId(cells)) return idOfSerial(cells.freeText('instrument') ?? '')
  if (columns.has('serial') && cells.text('instrument') === undefined)
    throw new BadRow(
      'instrument is empty; to identify such rows by their serial numbers, use --column instrument=TITLE',
    )
  return isNew ? cells.newId() : cells.required('instrument')
}

/** Returns whether the id has spaces or slashes, which only a serial number can. */
export const hasSerialAsId = (cells: Cells): boolean =>
  /[ /]/.test(cells.freeText('instrument') ?? '') && cells.has('instrument')

export const isIdSerial = (columns: ListFile['columns']): boolean =>
  columns.has('serial') && columns.get('serial') === columns.get('instrument')
export const idOfSerial = (serial: string): string => serial.replace(/[ /]+/g, '-')

const REFERENCE = new RegExp(Place.pattern ?? '')

/** Returns whether a cell looks like an opaque reference, and not like an address or a name such as Miller. */
export const isReference = (cell: string): boolean => REFERENCE.test(cell) && !/^[A-Z][A-Za-z.-]{2,}$/.test(cell)

/**
 * @param isVouched whether the user has named the column or typed the value, which may then be a single word
 * @param spell converts the cell to the ledger's spelling
 */
export function referenceIn(
  cells: Cells,
  field: Field,
  isVouched: boolean,
  spell = (cell: string): string => cell,
): string | undefined {
  const cell = cells.freeText(field)
  const text = cell && spell(cell)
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
  return { ...span, lastMs: deadlineAfter(cells, span.firstMs, { months: 0, days: 0 }) - 1, isDay: true }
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
  const [, count, name] = /^([1-9]\d{0,2}) ?(\p{L}+)$/u.exec(text) ?? []
  if (name === undefined) return undefined
  const word = wordOf(name)
  const [, unit] = UNITS.find(([words]) => words.test(word)) ?? []
  return unit && { months: unit.months * Number(count), days: unit.days * Number(count) }
}

export const NO_PERIOD = 'is not a period, such as 2y, 18mo or 30d'

/** Returns the local day that lies a period after the day of `timeMs`, and whether its month is too short to have it. */
function anniversaryOf({ zone = () => 0 }: Cells, timeMs: number, { months, days }: Period) {
  const from = new Date(timeMs + zone(timeMs))
  const [year, month] = [from.getUTCFullYear(), from.getUTCMonth() + months]
  const [dayMs, monthEndMs] = [Date.UTC(year, month, from.getUTCDate()), Date.UTC(year, month + 1, 0)]
  return { dayMs: Math.min(dayMs, monthEndMs) + days * DAY_MS, isMissing: dayMs > monthEndMs }
}

/** Returns the first moment after a local day. */
const endOfDay = ({ zone = () => 0 }: Cells, dayMs: number): number => startOfDay(dayMs + DAY_MS, zone)

/** Returns the end of a deadline, which starts on the day after `timeMs`. One month after 31 January ends with February. */
export const deadlineAfter = (cells: Cells, timeMs: number, period: Period): number =>
  endOfDay(cells, anniversaryOf(cells, timeMs, period).dayMs)

const UNLIMITED =
  /^(?:unlimited|indefinite(?:ly)?|permanent|perpetual|never|noexpir(?:y|ation)|openended|unbefristet|unbegrenzt|(?:prazo)?indeterminad[oa]|ilimitad[oa]|permanente|semprazo)$/

/**
 * Returns the end of a validity that begins at `sinceMs`, from its last day or else its period. Returns `undefined` if
 * the row has neither.
 */
export function validityIn(cells: Cells, sinceMs: number, toYearEnd = false): number | 'unlimited' | undefined {
  const lastDay = cells.text('last-valid-day')
  const text = lastDay ?? cells.text('valid-for')
  if (text === undefined) return undefined
  if (!/\d/.test(text) && UNLIMITED.test(wordOf(text))) return 'unlimited'
  const period = periodOf(text)
  if (period === undefined) {
    if (lastDay === undefined) throw bad('valid-for', text, NO_PERIOD)
    const endMs = endIn(cells, 'last-valid-day') ?? 0
    if (endMs > sinceMs) return endMs
    throw bad('last-valid-day', text, 'is before the period begins')
  }
  // A validity includes its first day, so it ends the day before the anniversary, or with a month that lacks that day.
  const { dayMs, isMissing } = anniversaryOf(cells, sinceMs, period)
  const lastDayMs = isMissing ? dayMs : dayMs - DAY_MS
  if (!toYearEnd) return endOfDay(cells, lastDayMs)
  cells.uses('toYearEnd')
  return endOfDay(cells, Date.UTC(new Date(lastDayMs).getUTCFullYear(), 11, 31))
}
