import { usage } from '../../../../base/errors.ts'
import { Name } from '../../../../contracts/engine/argument-types.ts'
import type { Schema } from '../../../../contracts/engine/type.ts'
import { Approval, Instrument, InstrumentType, Reason, Seals, Serial } from '../../../../contracts/pki/model.ts'
import { isProblem } from '../../../../metrology/formats/frozen/problem.ts'
import { type CurveKey, KEY_CURVES, type KeyCurve } from '../../../../metrology/formats/frozen/public-key.ts'
import { isBlank, quoted, type Row, widthOf } from '../../../tables/index.ts'
import { type Zone, zoneNamed } from '../zones.ts'
import { conversionOf, hiddenDamage, INVISIBLE, lostValue } from './damage.ts'
import type { Field, TimeField } from './fields.ts'
import type { Defaults, ListFile } from './list-file.ts'
import { readListKey } from './list-key.ts'
import { OptionUse, type Setting } from './option-use.ts'
import { lastDayOf, readListSpan, type Span } from './times.ts'

/** Thrown for a row that cannot be read. It has no stack trace, because a list can have a million bad rows. */
export class BadRow {
  readonly reason: string

  constructor(reason: string) {
    this.reason = reason
  }
}

/** The fields in which `-` or `N/A` means that there is no value. In other fields, it could be a real name or text. */
const MAY_BE_BLANK: readonly Field[] = [
  'serial',
  'approval',
  'seal',
  'possession',
  'record',
  'valid-until',
  'make',
  'model',
  'place',
  'pump',
  'holder',
  'last-valid-day',
  'valid-for',
  'deadline',
  'error',
  'certificate',
  'member',
  'verify-within',
  'status',
]
/** The fields of words, whose accents macOS may have written as separate characters. */
const WORDED: readonly Field[] = ['type', 'kind', 'make', 'model', 'approval', 'certificate']
/** The fields that end a validity, and may therefore state only a year or a month. */
const LAST_DAYS: readonly Field[] = ['last-valid-day', 'until']
/**
 * The fields whose values may be new to the network. They are checked for spreadsheet damage here, because the network
 * has nothing to compare them with and would accept a damaged value.
 */
const NEW_NAMES: readonly string[] = ['instrument', 'serial', 'seal']

const ID = 'an id has letters, digits and . _ : -, and begins with a letter or digit'
const TEXT = 'backslashes and control characters are not allowed'
const ORGANIZATION = 'use the id of the organization, which is in lower case'
const rule = (schema: Schema | undefined, words: string) => ({ form: new RegExp(schema?.pattern ?? ''), words })
/** The characters that the contract allows in each field. */
const RULES: Readonly<Partial<Record<Field, ReturnType<typeof rule>>>> = {
  instrument: rule(Instrument, ID),
  successor: rule(Instrument, ID),
  operator: rule(Name, ORGANIZATION),
  to: rule(Name, ORGANIZATION),
  approval: rule(Approval, 'an approval has letters, digits and . _ : / -'),
  seal: rule(Seals.items, 'a seal has letters, digits, spaces and . _ : / -'),
  type: rule(InstrumentType, TEXT),
  serial: rule(Serial, `quotes, ${TEXT}`),
  reason: rule(Reason, TEXT),
}
/**
 * Matches values that look auto-converted by a spreadsheet, but that could also be a real number printed on an
 * instrument.
 */
const MAY_BE_PRINTED = /^\d+(?:\.\d{3})*$/
const EVSE_ID = /^[A-Z]{2}\*?[A-Z\d]{3}\*?E[A-Z\d*]+$/i

interface CellOptions {
  readonly defaults: Defaults
  readonly zone: Zone | undefined
  readonly verbatim: readonly string[]
  readonly use: OptionUse
  /** The highest index of a column that a field reads. */
  readonly lastColumn: number
}

/**
 * Returns a function that wraps a row in `Cells`. The returned function throws `BadRow` for a malformed row.
 * @param use learns which options the rows use
 * @throws EtalonError `cli/usage`
 */
export function cellsReader(
  list: ListFile,
  defaults: Defaults,
  { zone: name, verbatim = [] }: { readonly zone?: string; readonly verbatim?: readonly string[] },
  use = new OptionUse({}, {}),
): (row: Row) => Cells {
  const zone = name === undefined ? undefined : zoneNamed(name)
  if (name !== undefined && zone === undefined) {
    throw usage(`unknown time zone "${name}"`, 'Write it like Europe/Berlin, UTC or +01:00.')
  }
  const other = verbatim.find((it) => !NEW_NAMES.includes(it))
  if (other !== undefined) throw usage(`invalid --verbatim "${other}"`, `Use one of: ${NEW_NAMES.join(', ')}.`)
  const usedZone: Zone | undefined =
    zone &&
    ((ms) => {
      use.add('zone')
      return zone(ms)
    })
  const options = { defaults, zone: usedZone, verbatim, use, lastColumn: Math.max(...list.columns.values()) }
  return (row) => new Cells(list, row, options)
}

/** The values of one row. Its methods throw `BadRow` if a value is invalid, or is required but missing. */
export class Cells {
  readonly #list: ListFile
  readonly #cells: readonly string[]
  readonly #options: CellOptions

  constructor(list: ListFile, row: Row, options: CellOptions) {
    const { length } = list.titles
    const width = widthOf(row)
    if (width > length)
      throw new BadRow(`the row has ${width} cells and the header ${length}; quote cells that contain the separator`)
    // A row that ends before one of the columns to be read has been truncated, so its other cells may be incomplete or
    // shifted too.
    if (options.lastColumn >= row.cells.length) {
      throw new BadRow(`the row is incomplete: it has ${row.cells.length} of ${length} cells`)
    }
    this.#list = list
    this.#cells = row.cells
    this.#options = options
  }

  get zone(): Zone | undefined {
    return this.#options.zone
  }

  /** Notes that an option has an effect on this row. */
  uses(option: Setting): void {
    this.#options.use.add(option)
  }

  /** Returns whether the row itself has a value for a field, as opposed to an option. */
  has(field: Field): boolean {
    const cell = this.#own(field)
    return cell !== '' && !isBlank(cell)
  }

  text(field: Field): string | undefined {
    const text = this.#cell(field)
    return text && this.#checked(field, text)
  }

  /**
   * Returns the id for a new instrument. Unlike the id of an already registered instrument, it is rejected if a
   * spreadsheet appears to have converted it.
   */
  newId(): string {
    const id = this.required('instrument')
    this.#refuseConverted('instrument', id)
    return id
  }

  /** Returns a cell as free text, to which the field's usual rule for characters does not apply. */
  freeText(field: Field): string | undefined {
    const text = this.#cell(field)?.replace(/\s+/g, ' ')
    const damage = text && hiddenDamage(text)
    if (damage) throw bad(field, text, damage)
    return text
  }

  /** Returns the serial number with which the row confirms its instrument. One that a spreadsheet has lost cannot. */
  confirmingSerial(): string | undefined {
    const cell = this.#own('serial')
    return this.has('serial') && lostValue(cell) === undefined ? cell : undefined
  }

  #own(field: Field): string {
    const column = this.#list.columns.get(field)
    return column === undefined ? '' : (this.#cells[column] ?? '')
  }

  #cell(field: Field): string | undefined {
    const cell = this.#own(field)
    if (cell === '') return this.#default(field)
    // A spreadsheet writes a small error with an exponent, and loses nothing that way.
    const lost = field === 'error' && /\dE[+-]\d+$/i.test(cell) ? undefined : lostValue(cell)
    if (lost !== undefined) throw bad(field, cell, lost)
    if (MAY_BE_BLANK.includes(field) && isBlank(cell)) return this.#default(field)
    if (field === 'reason') return cell.normalize().replaceAll('\u00a0', ' ')
    return WORDED.includes(field) ? cell.normalize() : cell
  }

  #default(field: Field): string | undefined {
    const value = this.#options.defaults[field]
    if (value !== undefined) this.#options.use.add(field)
    return value
  }

  #checked(field: Field, text: string): string {
    const rule = RULES[field]
    if (rule === undefined) return text
    const damage = field === 'reason' ? undefined : (lostValue(text) ?? hiddenDamage(text))
    if (damage !== undefined) throw bad(field, text, damage)
    const fits = rule.form.test(text)
    if (NEW_NAMES.includes(field) && (field !== 'instrument' || !fits)) this.#refuseConverted(field, text)
    if (fits) return text
    const wrong = [...text].find((it) => !rule.form.test(`a${it}`)) ?? text.charAt(0)
    const evse = rule.words === ID && EVSE_ID.test(text) ? `; write this EVSE id as ${text.replaceAll('*', '')}` : ''
    throw bad(field, text, `has the character ${quoted(wrong)}; ${rule.words}${evse}`)
  }

  #refuseConverted(field: Field, text: string): void {
    const why = conversionOf(text, this.#list.keepsDigits.has(field))
    if (why === undefined) return
    if (this.#options.verbatim.includes(field)) {
      this.uses('verbatim')
      return
    }
    const option = `; only if every such value is printed that way on its instrument, use --verbatim ${field}`
    throw bad(field, text, MAY_BE_PRINTED.test(text) ? why + option : why)
  }

  required(field: Field): string {
    const text = this.text(field)
    if (text === undefined) throw new BadRow(`${field} is empty`)
    return text
  }

  /** Splits a cell that can hold several values. */
  several(field: Field): readonly string[] | undefined {
    const text = this.#cell(field)
    // The comma in `4711,0` or `4,711` is part of a number, but the one in `101,102` separates two values.
    if (field === 'seal' && text !== undefined && /^\d\d?,|,0+$/.test(text)) this.#refuseConverted(field, text)
    return text
      ?.split(/[,;|\n]/)
      .map((it) => it.trim())
      .filter((it) => it !== '')
      .map((it) => this.#checked(field, it))
  }

  /** Returns the title and the text of each cell that no field reads, apart from what etalon wrote about the past. */
  unread(): readonly (readonly [string, string])[] {
    const read = new Set([...this.#list.columns.values(), ...this.#list.origin.past])
    return this.#list.titles.flatMap((title, i) => (read.has(i) ? [] : [[title, this.#cells[i] ?? ''] as const]))
  }

  keyNumber(): number | undefined {
    const text = this.text('key-number')
    if (text === undefined) return undefined
    if (/^\d{1,2}$/.test(text)) return Number(text)
    throw bad('key-number', text, 'is not a key number')
  }

  key(): CurveKey | undefined {
    const text = this.text('public-key')
    if (text === undefined) return undefined
    const name = this.text('curve')
    const curve = name === undefined ? undefined : curveNamed(name)
    if (name !== undefined && curve === undefined) throw bad('curve', name, `is not one of ${KEY_CURVES.join(', ')}`)
    const key = readListKey(text, curve)
    if (isProblem(key)) throw new BadRow(`public-key: ${hiddenDamage(text.replace(/\s/g, '')) ?? key.problem}`)
    return key
  }

  requiredTime(field: TimeField): number {
    return this.requiredSpan(field).firstMs
  }

  /** Returns a time in ms since 1970. A date without a time is the start of that day. */
  time(field: TimeField): number | undefined {
    return this.span(field)?.firstMs
  }

  /** Returns the first moment after a period. A date without a time is the period's last day. */
  end(field: TimeField): number | undefined {
    const span = this.span(field)
    return span && (span.isDay ? span.lastMs + 1 : span.lastMs)
  }

  requiredSpan(field: TimeField): Span {
    const span = this.span(field)
    if (span === undefined) throw new BadRow(`${field} is empty`)
    return span
  }

  /** Returns the first and last millisecond of a date without a time, or else the exact time as both. */
  span(field: TimeField): Span | undefined {
    const text = this.text(field)
    if (text === undefined) return undefined
    if (text[4] !== '-') this.uses('dates')
    const day = LAST_DAYS.includes(field) ? lastDayOf(text) : undefined
    const span = readListSpan(day ?? text, this.#options.zone, this.#list.dates.get(field))
    if (isProblem(span)) throw bad(field, text, hiddenDamage(text) ?? span.problem)
    return span
  }
}

export const bad = (field: Field, cell: string, why: string): BadRow =>
  new BadRow(`${field} ${quoted(cell).replace(INVISIBLE, '?')} ${why}`)

/** Accepted curve names, in lower case and without hyphens, including the OpenSSL and SEC 2 names. */
const CURVE_NAMES = new Map<string, KeyCurve>([
  ...KEY_CURVES.map((curve) => [curve.toLowerCase(), curve] as const),
  ['secp256r1', 'p256'],
  ['prime256v1', 'p256'],
  ['secp384r1', 'p384'],
  ['secp521r1', 'p521'],
  ['prime192v1', 'secp192r1'],
])

const curveNamed = (name: string): KeyCurve | undefined => CURVE_NAMES.get(name.toLowerCase().replace('-', ''))
