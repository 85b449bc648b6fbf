import { closeSync, openSync, rmSync, writeFileSync } from 'node:fs'
import { csvLine } from '../../../metrology/formats/spreadsheet.ts'
import { OWNER_ONLY } from '../../../platform/private-files.ts'
import type { Row } from '../../tables/index.ts'
import type { ListFile } from '../readers/lists/list-file.ts'
import type { Refusal } from './action.ts'

/** The titles of the columns that a report adds in front of the list's own columns. */
export const REPORT_TITLES = ['refused line', 'refused code', 'refused because']

/** Writes a list's refused rows to a file that the same command accepts as input. */
export class Report {
  readonly #path: string
  readonly #list: ListFile
  readonly #descriptor: number
  #isEmpty = true

  /** Creates the file at once, so that a wrong path stops the command before it sends anything. */
  constructor(path: string, list: ListFile) {
    this.#path = path
    this.#list = list
    this.#descriptor = openSync(path, 'wx', OWNER_ONLY)
    // The byte order mark makes Excel read the file as UTF-8.
    writeFileSync(this.#descriptor, `\uFEFF${this.#line(REPORT_TITLES, list.titles)}`)
  }

  add(rows: readonly (readonly [Row, Refusal])[]): void {
    if (rows.length === 0) return
    this.#isEmpty = false
    const lines = rows.map(([{ line, cells }, { code, reason }]) => this.#line([`${line}`, code, reason], cells))
    writeFileSync(this.#descriptor, lines.join(''))
  }

  /** Closes the report and returns its path. If it has no rows, it is deleted and the result is `undefined`. */
  close(): string | undefined {
    closeSync(this.#descriptor)
    if (!this.#isEmpty) return this.#path
    rmSync(this.#path, { force: true })
    return undefined
  }

  /** Formats a CSV line, dropping the report columns if the input was itself a report. */
  #line(own: readonly string[], cells: readonly string[]): string {
    const { titles, separator } = this.#list
    return csvLine([...own, ...cells.filter((_, i) => !REPORT_TITLES.includes(titles[i] ?? ''))], separator)
  }
}
