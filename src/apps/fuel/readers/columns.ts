import { usage } from '../../../base/errors.ts'
import { unmarked } from '../../../metrology/formats/spreadsheet.ts'
import {
  badTable,
  columnNamed,
  isBlank,
  isRowNumberTitle,
  isSpreadsheetError,
  plainTitle,
  type Row,
  titleList,
} from '../../tables/index.ts'

/** Finds the columns of a fuel statement or a station register by their titles. */

/** The accepted titles for each column role, separated by commas, in order of preference. A role may have none. */
export type Titles<Role extends string> = Readonly<Partial<Record<Role, string>>>

/**
 * Fallback patterns for some roles: regular expressions that are matched against a title with its spaces removed. A
 * unit may follow the match.
 */
export type Forms<Role extends string> = Readonly<Partial<Record<Role, string>>>

const UNIT = '(?:(?:in)?(?:l|lt|ltr|lit(?:er|re|ro)s?|gal|gallons|km|mi|miles|pct|percent|utc|local))?'

/** Strips case, accents and punctuation from a string, so that two spellings of a name compare equal. */
export const plainText = (text: string): string =>
  plainTitle(text.toLowerCase())
    .replace(/[^\p{L}\p{N}]+/gu, ' ')
    .trim()

/** Normalizes a title for comparison, ignoring spaces and any unit in brackets. */
const keyOf = (title: string): string => plainText(title.replace(/[([].*[)\]]/, '')).replaceAll(' ', '')

export class Columns<Role extends string> {
  readonly header: Row
  readonly #indexes = new Map<Role, number>()

  /**
   * Takes the row with the most known titles as the header.
   * @param named `--column` options such as `vehicle=Unit No`. An empty title leaves the role unmapped.
   * @param forms fallback patterns for the roles and columns that `titles` does not match
   * @throws EtalonError `cli/bad-table`, `cli/usage`
   */
  constructor(head: readonly Row[], titles: Titles<Role>, named: readonly string[], forms?: Forms<Role>) {
    const chosen = chosenTitles(titles, named)
    const roles = Object.keys(titles) as Role[]
    const titlesOf = (role: Role): string[] => (titles[role] ? titles[role].split(',') : [])
    const known = new Set([...roles.flatMap(titlesOf), ...chosen.values()].map(keyOf))
    const patterns = roles.flatMap((role) =>
      forms?.[role] ? { role, form: new RegExp(`^(?:${forms[role]})${UNIT}$`) } : [],
    )
    const isKnown = (key: string): boolean => known.has(key) || patterns.some(({ form }) => form.test(key))
    // Unless `--column` is used, skip cells that start with a number. Most cells are numbers or dates, and normalizing
    // them would dominate the time for a small file.
    const mayBeTitle = (cell: string): boolean => cell !== '' && (chosen.size > 0 || !/^-?\d/.test(cell))
    const scores = head.map(({ cells }) => cells.filter((cell) => mayBeTitle(cell) && isKnown(keyOf(cell))).length)
    const header = head[scores.indexOf(Math.max(...scores))]
    if (header === undefined) throw badTable('the file is empty', 'Use a table with a header and rows.')
    this.header = header
    for (const [role, title] of chosen) if (title !== '') this.#indexes.set(role, columnNamed(header.cells, title))
    const taken = new Set(this.#indexes.values())
    const keys = header.cells.map((cell, i) => (taken.has(i) || isRowNumberTitle(cell) ? '' : keyOf(cell)))
    for (const role of roles.filter((it) => !chosen.has(it))) {
      const found = titlesOf(role).map((title) => keys.indexOf(keyOf(title)))
      const index = found.find((it) => it >= 0)
      if (index !== undefined) this.#indexes.set(role, index)
    }
    for (const { role, form } of patterns.filter((it) => !chosen.has(it.role) && !this.has(it.role))) {
      const used = [...this.#indexes.values()]
      const index = keys.findIndex((key, i) => form.test(key) && !used.includes(i))
      if (index >= 0) this.#indexes.set(role, index)
    }
  }

  /**
   * Maps a role to the first unused column whose title passes a test, unless the role has a column already. Unlike the
   * titles given to the constructor, this cannot change the header or the other roles' columns.
   */
  claim(role: Role, isTitle: (title: string) => boolean): void {
    const used = new Set(this.#indexes.values())
    const index = this.header.cells.findIndex((title, i) => !used.has(i) && isTitle(title))
    if (index >= 0 && !this.has(role)) this.#indexes.set(role, index)
  }

  has(role: Role): boolean {
    return this.#indexes.has(role)
  }

  indexOf(role: Role): number {
    return this.#indexes.get(role) ?? -1
  }

  title(role: Role): string {
    return this.header.cells[this.indexOf(role)] ?? ''
  }

  /** The title of each mapped column, keyed by role. */
  get used(): Record<string, string> {
    return Object.fromEntries([...this.#indexes.keys()].map((role) => [role, this.title(role)]))
  }

  /** Returns the text of a cell. It is empty if the column or the value is missing. */
  cell({ cells }: Row, role: Role): string {
    const index = this.#indexes.get(role)
    const text = index === undefined ? '' : unmarked(cells[index] ?? '')
    if (isBlank(text) || isSpreadsheetError(text)) return ''
    // Strip the `.0` that programs add when they treat a column of ids as numbers, as in `1001.0`.
    return /^\d+\.0$/.test(text) ? text.slice(0, -2) : text
  }

  /** @throws EtalonError `cli/bad-table` unless the table has a column for one of the roles */
  need(...roles: readonly [Role, ...Role[]]): void {
    if (roles.some((role) => this.has(role))) return
    const remedy = `Map it with --column ${roles[0]}=TITLE. The file's columns are: ${titleList(this.header.cells)}.`
    throw badTable(`no column for ${roles.join(' or ')} was found`, remedy, this.header.line)
  }
}

function chosenTitles<Role extends string>(titles: Titles<Role>, named: readonly string[]): Map<Role, string> {
  const pairs = named.map((option): [Role, string] => {
    const [, role = '', title = ''] = /^([^=]*)=(.*)$/s.exec(option) ?? []
    if (Object.hasOwn(titles, role)) return [role as Role, title]
    throw usage(`invalid --column "${option}"`, `Write NAME=TITLE, with one of: ${Object.keys(titles).join(', ')}.`)
  })
  return new Map(pairs)
}
