import { parseTime } from '../../base/time-text.js'
import { isProblem } from '../../formats/frozen/problem.js'
import { type CurveKey, KEY_CURVES, type KeyCurve } from '../../formats/frozen/public-key.js'
import { readDate } from '../table/dates.js'
import { isBlank } from '../table/numbers.js'
import { quoted, type Row } from '../table/records.js'
import { widthOf } from '../table/table.js'
import { instantsOf, type Zone } from '../table/zones.js'
import type { Field, ListFile } from './list-file.js'
import { readListKey } from './list-key.js'

/** Why a row cannot be read. It has no stack, because a list can have a million of them. */
export class BadRow {
  readonly reason: string

  constructor(reason: string) {
    this.reason = reason
  }
}

/** Values of the options, for the rows whose cell is empty. Times are ISO 8601. */
export type Defaults = Readonly<Partial<Record<Field, string | undefined>>>

/** Fields in which `-` or `N/A` means that there is no value. Elsewhere it could be a name or a text. */
const MAY_BE_BLANK: readonly Field[] = ['serial', 'approval', 'seal', 'possession', 'record', 'valid-until']
const ROUNDED = /^\d(?:[.,]\d+)?E\+\d+$/i

/** The values of one row. Every method throws `BadRow`. */
export class Cells {
  readonly #list: ListFile
  readonly #cells: readonly string[]
  readonly #defaults: Defaults
  readonly #zone: Zone | undefined

  constructor(list: ListFile, row: Row, defaults: Defaults, zone: Zone | undefined) {
    const { length } = list.titles
    const width = widthOf(row)
    if (width > length)
      throw new BadRow(`the row has ${width} cells and the header ${length}; quote cells that contain the separator`)
    // The cells of such a row may be cut or shifted.
    if (Math.max(...list.columns.values()) >= row.cells.length) {
      throw new BadRow(`the row is incomplete: it has ${row.cells.length} of ${length} cells`)
    }
    this.#list = list
    this.#cells = row.cells
    this.#defaults = defaults
    this.#zone = zone
  }

  text(field: Field): string | undefined {
    const cell = this.#cells[this.#list.columns.get(field) ?? -1] ?? ''
    if (ROUNDED.test(cell))
      throw bad(field, cell, 'is a number that a spreadsheet has rounded; format the column as text')
    return cell === '' || (MAY_BE_BLANK.includes(field) && isBlank(cell)) ? this.#defaults[field] : cell
  }

  required(field: Field): string {
    const text = this.text(field)
    if (text === undefined) throw new BadRow(`${field} is empty`)
    return text
  }

  /** Returns the values of a cell that can have several. */
  several(field: Field): readonly string[] | undefined {
    return this.text(field)
      ?.split(/[,;|\n]/)
      .map((it) => it.trim())
      .filter((it) => it !== '')
  }

  keyNumber(): number | undefined {
    const text = this.text('key-number')
    if (text === undefined || /^\d{1,2}$/.test(text)) return text === undefined ? undefined : Number(text)
    throw bad('key-number', text, 'is not the number of a key')
  }

  key(): CurveKey | undefined {
    const text = this.text('public-key')
    if (text === undefined) return undefined
    const name = this.text('curve')
    const curve = name === undefined ? undefined : curveNamed(name)
    if (name !== undefined && curve === undefined) throw bad('curve', name, `is none of ${KEY_CURVES.join(', ')}`)
    const key = readListKey(text, curve)
    if (isProblem(key)) throw new BadRow(`public-key: ${key.problem}`)
    return key
  }

  requiredTime(field: Field): number {
    const time = this.time(field)
    if (time === undefined) throw new BadRow(`${field} is empty`)
    return time
  }

  /** Returns a time in ms since 1970. A date without a time is the start of that day. */
  time(field: Field): number | undefined {
    const text = this.text(field)
    if (text === undefined) return undefined
    // Shorter numbers are the days of a spreadsheet, or seconds.
    const exact = /^\d{12,15}$/.test(text) ? Number(text) : parseTime(text)
    if (exact !== undefined) return exact
    const [dayFirst, monthFirst] = [readDate(text, 'dmy'), readDate(text, 'mdy')]
    const moment = dayFirst ?? monthFirst
    if (moment === undefined) throw bad(field, text, `is not a time; ${ISO}`)
    if (moment.ms !== (monthFirst ?? moment).ms) throw bad(field, text, `can have the day or the month first; ${ISO}`)
    if (/T.*[Z+-]/.test(moment.iso)) return moment.ms
    if (this.#zone === undefined) throw bad(field, text, `has no time zone; use --zone, or ${ISO}`)
    const [instant, other] = instantsOf(moment.ms, this.#zone, false)
    if (instant !== undefined && other === undefined) return instant
    throw bad(field, text, `is in an hour that the clocks skip or repeat; ${ISO}`)
  }
}

const ISO = 'write it like 2026-03-01T12:00:00Z'

const bad = (field: Field, cell: string, why: string): BadRow => new BadRow(`${field} ${quoted(cell)} ${why}`)

/** Names of curves in lower case and without hyphens, with those of OpenSSL and SEC 2. */
const CURVE_NAMES = new Map<string, KeyCurve>([
  ...KEY_CURVES.map((curve) => [curve.toLowerCase(), curve] as const),
  ['secp256r1', 'p256'],
  ['prime256v1', 'p256'],
  ['secp384r1', 'p384'],
  ['secp521r1', 'p521'],
  ['prime192v1', 'secp192r1'],
])

const curveNamed = (name: string): KeyCurve | undefined => CURVE_NAMES.get(name.toLowerCase().replace('-', ''))
