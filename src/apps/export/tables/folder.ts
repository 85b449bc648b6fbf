import { existsSync, mkdirSync, readdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { EtalonError } from '../../../base/errors.ts'
import type { ProvenBlockDocument } from '../../../protocol/codec/proven-block.ts'
import type { Height } from '../../../protocol/types/index.ts'
import { lock } from './lock.ts'
import { cannotContinue, emptyManifest, type FileFormat, type Manifest, readManifest } from './manifest.ts'
import { PART_NAME, Parts, UNFINISHED, writeWhole } from './parts.ts'
import { type Row, rowsOf } from './rows.ts'
import { LATER_TABLES, SCHEMA_VERSION, TABLE_NAMES, TABLES, type TableName, tablesAfter } from './schema.ts'
import { duckdbViews } from './views.ts'

const MANIFEST = 'tables.json'
const LOCK = 'export.lock'

/** Buffered rows are written as one part once their estimated size reaches this many bytes. */
const PART_BYTES = 48 * 1024 * 1024
/** The estimated memory overhead of a cell, in addition to its characters. */
const CELL_BYTES = 16
/** Buffered rows are written after this long even if there are few, so that an interrupted run loses little work. */
const PART_MS = 60_000

const PREVIOUS_HASH = TABLES.blocks.columns.findIndex(({ name }) => name === 'previous_hash')

export interface FolderOptions {
  /** The id of the network, in hexadecimal. */
  readonly network: string
  readonly fileFormat: FileFormat
  /** The height to start from, if the folder has no blocks yet. */
  readonly from: Height
}

/**
 * An export folder, with one subfolder per table. Rows are written in parts, each covering a range of blocks. A part's
 * files are synced before the manifest includes its blocks, so after a crash the manifest determines which files are
 * valid.
 */
export class TableFolder {
  readonly #path: string
  readonly #parts: Parts
  readonly #unlock: () => void
  #manifest: Manifest
  #waiting: Readonly<Record<TableName, readonly Row[]>>[] = []
  #waitingBytes = 0
  #hash: string
  #writtenMs = Date.now()

  /**
   * @throws EtalonError `cli/exists`, `export/busy`, `export/other-network`, `export/cannot-continue`, `release/newer`
   */
  constructor(path: string, options: FolderOptions) {
    this.#path = path
    this.#parts = new Parts(path, options.fileFormat)
    mkdirSync(path, { recursive: true })
    const names = readdirSync(path).filter((name) => ![LOCK, MANIFEST + UNFINISHED, 'lost+found'].includes(name))
    if (names.length > 0 && !names.includes(MANIFEST)) {
      const remedy = 'Choose a new or empty folder, or one that `etalon export --format` wrote.'
      throw new EtalonError('cli/exists', `${path} is not empty, and has no ${MANIFEST}`, { remedy })
    }
    this.#unlock = lock(join(path, LOCK))
    try {
      this.#manifest = continued(path, options) ?? emptyManifest(options.network, options.fileFormat, options.from)
      this.#hash = this.#manifest.hash
      this.#commit(withNewTables(path, this.#parts, this.#manifest))
      for (const name of TABLE_NAMES) this.#tidy(name)
      writeWhole(join(path, 'duckdb.sql'), duckdbViews(options.fileFormat))
    } catch (error) {
      this.#unlock()
      throw error
    }
  }

  /** The manifest as last written. It does not include buffered blocks. */
  get manifest(): Manifest {
    return this.#manifest
  }

  /** Backfills the tables that were added or revised after an earlier release wrote this folder. Call this before `add`. */
  async fill(onProgress: (height: Height) => void): Promise<void> {
    const { fillingFrom, to } = this.#manifest
    if (fillingFrom === undefined) return
    const parts = this.#parts
    const starts = parts.heights('events').filter((it) => it >= fillingFrom)
    for (const [index, from] of starts.entries()) {
      if (Date.now() - this.#writtenMs >= PART_MS) this.#commit({ ...this.#manifest, fillingFrom: from })
      onProgress(from)
      await parts.fill(from, (starts[index + 1] ?? to + 1) - 1)
    }
    // Recount the rows and files on disk, because an interrupted run may have written some of them.
    const tables = { ...this.#manifest.tables }
    for (const name of LATER_TABLES) {
      const heights = parts.heights(name)
      let rows = 0
      for (const from of heights) rows += (await parts.read(name, from)).length
      tables[name] = { rows, files: heights.length }
    }
    this.#commit({ ...this.#manifest, fillingFrom: undefined, tables })
  }

  /**
   * Buffers the next verified block, and writes a part if one is due.
   * @throws EtalonError `export/cannot-continue` if the block does not follow the previous one
   */
  add(block: ProvenBlockDocument): void {
    const rows = rowsOf(block)
    if (this.#hash !== '' && rows.blocks[0]?.[PREVIOUS_HASH] !== this.#hash) {
      throw cannotContinue(`block ${block.height} does not follow the last block in ${this.#path}`)
    }
    this.#hash = block.hash
    this.#waiting.push(rows)
    for (const name of TABLE_NAMES) for (const row of rows[name]) this.#waitingBytes += bytesOf(row)
    if (this.#waitingBytes >= PART_BYTES || Date.now() - this.#writtenMs >= PART_MS) this.write()
  }

  /** Writes the buffered blocks as one part. If this throws, only `close` may be called afterwards. */
  write(): void {
    const blocks = this.#waiting
    this.#waiting = []
    this.#waitingBytes = 0
    if (blocks.length === 0) return
    const { to } = this.#manifest
    const tables = { ...this.#manifest.tables }
    for (const name of TABLE_NAMES) {
      const rows = blocks.flatMap((block) => block[name])
      // Write an empty part only if the table has no file yet, because readers need one file to learn its columns.
      if (rows.length === 0 && tables[name].files > 0) continue
      this.#parts.write(name, to + 1, rows)
      tables[name] = { rows: tables[name].rows + rows.length, files: tables[name].files + 1 }
    }
    this.#commit({ ...this.#manifest, to: to + blocks.length, hash: this.#hash, tables })
  }

  /** Writes the remaining blocks and releases the lock. */
  close(): void {
    try {
      this.write()
    } finally {
      this.#unlock()
    }
  }

  #commit(manifest: Manifest): void {
    writeWhole(join(this.#path, MANIFEST), `${JSON.stringify(manifest, undefined, 2)}\n`)
    this.#manifest = manifest
    this.#writtenMs = Date.now()
  }

  /** Deletes a table's leftover files from an interrupted run, and checks that none of its files is missing. */
  #tidy(table: TableName): void {
    const { from, to, fillingFrom, tables } = this.#manifest
    const folder = join(this.#path, table)
    mkdirSync(folder, { recursive: true })
    const parts = readdirSync(folder).filter((name) => PART_NAME.test(name))
    const counts = (name: string): boolean =>
      !name.endsWith(UNFINISHED) && Number.parseInt(name, 10) >= from && Number.parseInt(name, 10) <= to
    const { length } = parts.filter(counts)
    const { files } = tables[table]
    const mayHaveMore = fillingFrom !== undefined && LATER_TABLES.includes(table)
    if (length < files || (length > files && !mayHaveMore))
      throw cannotContinue(`${folder} has ${length} of its ${files} files`)
    for (const name of parts) if (!counts(name)) rmSync(join(folder, name))
  }
}

/** Returns the manifest of an earlier run, or `undefined` if no run has written a block yet. */
function continued(folder: string, { network, fileFormat }: FolderOptions): Manifest | undefined {
  const path = join(folder, MANIFEST)
  const manifest = existsSync(path) ? readManifest(path) : undefined
  if (manifest === undefined || manifest.to < manifest.from) return undefined
  if (manifest.network !== network) {
    throw new EtalonError('export/other-network', `${folder} holds network ${manifest.network}, not ${network}`)
  }
  if (manifest.fileFormat !== fileFormat)
    throw cannotContinue(`${folder} holds ${manifest.fileFormat}, not ${fileFormat}`)
  return manifest
}

/**
 * Adds the tables that are missing from an earlier release's folder, each with an empty part. This is safe to repeat
 * after a crash.
 */
function withNewTables(folder: string, parts: Parts, manifest: Manifest): Manifest {
  if (manifest.schemaVersion === SCHEMA_VERSION) return manifest
  const tables = { ...manifest.tables }
  for (const name of tablesAfter(manifest.schemaVersion)) {
    mkdirSync(join(folder, name), { recursive: true })
    parts.write(name, manifest.from, [])
    tables[name] = { rows: 0, files: 1 }
  }
  return { ...manifest, schemaVersion: SCHEMA_VERSION, fillingFrom: manifest.from, tables }
}

const bytesOf = (row: Row): number =>
  row.reduce<number>((sum, cell) => sum + CELL_BYTES + (typeof cell === 'string' ? cell.length : 0), 0)
