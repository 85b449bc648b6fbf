import {
  closeSync,
  existsSync,
  fsyncSync,
  ftruncateSync,
  mkdirSync,
  openSync,
  readdirSync,
  readFileSync,
  statSync,
  writeFileSync,
} from 'node:fs'
import { join } from 'node:path'
import { usage } from '../../../base/errors.ts'
import { csvLine } from '../../../metrology/formats/spreadsheet.ts'
import { replaceFile } from '../../../platform/replace-file.ts'
import type { BillRow, BillTable } from '../readers/lists/bills.ts'
import type { BillResult, CheckedBill } from './check.ts'

/** The output folder of a billing run: the series files, the two result tables, and the run's progress. */

export const RESULTS_FILE = 'results.csv'
export const MISMATCHES_FILE = 'mismatches.csv'
const PROGRESS_FILE = 'progress.json'
const TITLES = ['check result', 'check signed energy', 'check explanation', 'check findings', 'check files']

interface Progress {
  /** A fingerprint of the input table and the options, which identifies the run. */
  readonly run: string
  /** The last line of the input table that has been checked. */
  line: number
  readonly counts: Record<BillResult, number>
  /** Sizes of the two result tables at the last checkpoint, in bytes. */
  sizes: readonly number[]
}

export class BillFolder {
  readonly #path: string
  readonly #table: BillTable
  readonly #progress: Progress
  /** File descriptors of the two result tables: all rows, and the rows whose result is not `matches`. */
  readonly #descriptors: readonly number[]

  /**
   * Starts a run, or resumes an identical earlier run from its last checkpoint.
   * @throws EtalonError `cli/usage`
   */
  constructor(path: string, table: BillTable, run: string) {
    this.#path = path
    this.#table = table
    this.#progress = progressIn(path, run)
    this.#descriptors = [RESULTS_FILE, MISMATCHES_FILE].map((name, index) => {
      const descriptor = openSync(join(path, name), 'a', 0o600)
      const size = this.#progress.sizes[index] ?? 0
      if (statSync(join(path, name)).size < size) throw usage(`${join(path, name)} was changed`, ANOTHER_FOLDER)
      ftruncateSync(descriptor, size)
      // The byte order mark makes Excel read the file as UTF-8.
      if (size === 0) writeFileSync(descriptor, `\uFEFF${this.#line(TITLES, table.titles)}`)
      return descriptor
    })
  }

  get line(): number {
    return this.#progress.line
  }

  get counts(): Readonly<Record<BillResult, number>> {
    return this.#progress.counts
  }

  add({ line, name, cells }: BillRow, { result, signedKWh, sentence, findings, series }: CheckedBill): void {
    const files = [...series].map(([instrument, text], index) => {
      const file = `${[line, name, ...(index === 0 ? [] : [instrument])].map(fileName).join('_')}.json`
      writeFileSync(join(this.#path, file), text, { mode: 0o600, flush: true })
      return file
    })
    const row = this.#line(
      [result, signedKWh && `${signedKWh} kWh`, sentence, findings.join(' '), files.join(' ')],
      cells,
    )
    for (const descriptor of this.#descriptors.slice(0, result === 'matches' ? 1 : 2)) writeFileSync(descriptor, row)
    this.#progress.line = line
    this.#progress.counts[result] += 1
  }

  checkpoint(): void {
    for (const descriptor of this.#descriptors) fsyncSync(descriptor)
    this.#progress.sizes = [RESULTS_FILE, MISMATCHES_FILE].map((name) => statSync(join(this.#path, name)).size)
    replaceFile(join(this.#path, PROGRESS_FILE), JSON.stringify(this.#progress))
  }

  close(): void {
    for (const descriptor of this.#descriptors) closeSync(descriptor)
  }

  /**
   * Formats a CSV line. Result columns from an earlier run are dropped, so that a corrected mismatch table can be used
   * as input again.
   */
  #line(own: readonly string[], cells: readonly string[]): string {
    const { titles, separator } = this.#table
    return csvLine([...own, ...cells.filter((_, i) => !TITLES.includes(titles[i] ?? ''))], separator)
  }
}

const ANOTHER_FOLDER = 'Choose a new folder with --out.'

const fileName = (part: string | number): string => `${part}`.replaceAll(/[^\w.-]/g, '-').slice(0, 96)

function progressIn(path: string, run: string): Progress {
  const file = join(path, PROGRESS_FILE)
  mkdirSync(path, { recursive: true })
  if (existsSync(file)) {
    const text = readFileSync(file, 'utf8')
    if (text.startsWith(`{"run":"${run}"`)) return JSON.parse(text) as Progress
    throw usage(`${path} contains a run with a different table, network or options`, ANOTHER_FOLDER)
  }
  if (readdirSync(path).some((name) => !name.startsWith(PROGRESS_FILE)))
    throw usage(`${path} is not empty`, ANOTHER_FOLDER)
  const counts = { matches: 0, differs: 0, undecided: 0, invalid: 0, unchecked: 0 }
  const progress = { run, line: 0, counts, sizes: [] }
  replaceFile(file, JSON.stringify(progress))
  return progress
}
