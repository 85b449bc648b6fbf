import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { errorMessage } from '../../../base/thrown.ts'
import { OWNER_ONLY } from '../../../platform/private-files.ts'
import { replaceFile } from '../../../platform/replace-file.ts'
import type { Height } from '../../../protocol/types/index.ts'
import { csvFile, readCsv } from './csv.ts'
import { cannotContinue, type FileFormat } from './manifest.ts'
import { parquetFile, readParquet } from './parquet.ts'
import { type Row, rowsOfStored, type StoredEvent } from './rows.ts'
import { LATER_EVENTS, LATER_TABLES, REVISED_TABLES, TABLES, type TableName } from './schema.ts'

export const UNFINISHED = '.unfinished'

/** A part's file name is the first height that it covers, padded to this many digits. */
const HEIGHT_DIGITS = 12
export const PART_NAME = /^\d{12,}\.(parquet|csv)(\.unfinished)?$/

export const writeWhole = (path: string, content: string | Uint8Array): void =>
  replaceFile(path, content, OWNER_ONLY, UNFINISHED)

/** Reads and writes the part files, which hold the rows of an export folder's tables. */
export class Parts {
  readonly #folder: string
  readonly #format: FileFormat

  constructor(folder: string, format: FileFormat) {
    this.#folder = folder
    this.#format = format
  }

  #pathOf(table: TableName, from: Height): string {
    return join(this.#folder, table, `${String(from).padStart(HEIGHT_DIGITS, '0')}.${this.#format}`)
  }

  /** Returns the heights at which the parts of a table begin, in ascending order. */
  heights(table: TableName): readonly Height[] {
    const names = readdirSync(join(this.#folder, table)).filter((name) => PART_NAME.test(name))
    return names.map((name) => Number.parseInt(name, 10)).sort((a, b) => a - b)
  }

  write(table: TableName, from: Height, rows: readonly Row[]): void {
    writeWhole(this.#pathOf(table, from), this.#encode(table, rows))
  }

  #encode(table: TableName, rows: readonly Row[]): Uint8Array {
    return (this.#format === 'csv' ? csvFile : parquetFile)(TABLES[table], rows)
  }

  /**
   * Returns a part's rows, or an empty list if the part does not exist.
   * @throws EtalonError `export/cannot-continue`
   */
  async read<T>(table: TableName, from: Height): Promise<readonly T[]> {
    const path = this.#pathOf(table, from)
    if (!existsSync(path)) return []
    try {
      return (await (this.#format === 'csv' ? readCsv : readParquet)(readFileSync(path))) as readonly T[]
    } catch (error) {
      throw cannotContinue(`cannot read ${path}: ${errorMessage(error)}`)
    }
  }

  /** Backfills the `LATER_TABLES` from the part of `events` that covers the blocks `from` to `to`. This is idempotent. */
  async fill(from: Height, to: Height): Promise<void> {
    const events = await this.storedEvents(from, LATER_EVENTS)
    for (const table of LATER_TABLES) {
      const rows = rowsOfStored(table, events)
      if (REVISED_TABLES.includes(table)) this.#replace(table, from, to, rows)
      else await this.#addIfMissing(table, from, rows)
    }
  }

  async #addIfMissing(table: TableName, from: Height, rows: readonly Row[]): Promise<void> {
    if (rows[0] === undefined) return
    // The new part is named after the height of its first row. That way, the only existing part that it can replace
    // is an empty one that starts at the same block.
    const first = Number(rows[0][0])
    const stored = [...(await this.read(table, from)), ...(await this.read(table, first))]
    if (stored.length === 0) this.write(table, first, rows)
  }

  /**
   * Puts the rows of the blocks `from` to `to` into one part. An earlier backfill may have left another part in that
   * range. It is emptied rather than deleted, so that after a crash no file that the manifest counts is missing.
   */
  #replace(table: TableName, from: Height, to: Height, rows: readonly Row[]): void {
    if (rows.length > 0 || existsSync(this.#pathOf(table, from))) this.#writeIfChanged(table, from, rows)
    for (const height of this.heights(table)) if (height > from && height <= to) this.#writeIfChanged(table, height, [])
  }

  #writeIfChanged(table: TableName, from: Height, rows: readonly Row[]): void {
    const path = this.#pathOf(table, from)
    if (!existsSync(path) || !readFileSync(path).equals(this.#encode(table, rows))) this.write(table, from, rows)
  }

  /** Returns the events of one part that have one of these names. */
  async storedEvents(from: Height, names: readonly string[]): Promise<readonly StoredEvent[]> {
    const events = (await this.read<StoredEvent>('events', from)).filter(({ name }) => names.includes(name))
    if (events.length === 0) return []
    const placeOf = (it: StoredEvent): string => `${it.height} ${it.transaction_index}`
    const transactions = await this.read<StoredEvent>('transactions', from)
    const results = new Map(transactions.map((it) => [placeOf(it), it.result]))
    return events.map((it) => ({ ...it, result: results.get(placeOf(it)) ?? null }))
  }
}
