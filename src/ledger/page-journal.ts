import type { Height } from '../protocol/types/index.js'
import { putRow } from './block-store.js'
import type { RowReader, WriteBatch } from './database.js'
import { heightKey, treeKey } from './keyspaces.js'
import { malformed, readRow } from './rows.js'
import { isUpperPage, PAGE_SLOTS, StatePage } from './state-page.js'

/** Pages by path. `undefined` stands for a page that was removed. */
export type Pages = ReadonlyMap<string, StatePage | undefined>

type Entry = readonly [path: string, page: StatePage | undefined]
/** Upper pages by `placeOf`. Each run copies them, which takes far longer for a map. */
type Entries = readonly (Entry | undefined)[]

/** Returns a number of its own for each upper page. */
const placeOf = (path: string): number => Number.parseInt(`1${path}`, 16)

const NO_ENTRIES: Entries = new Array(placeOf('fff') + 1).fill(undefined)

function withEntries(entries: Entries, changed: Iterable<Entry>): Entries {
  const copy = entries.slice()
  for (const entry of changed) copy[placeOf(entry[0])] = entry
  return copy
}

export interface JournalSizes {
  /** A run with fewer upper pages writes them whole, unless a journal has begun. */
  readonly pagesMin: number
  /** Size from which the journal is folded into the pages, bytes. Opening reads all of it. */
  readonly bytesMax: number
}

const SIZES: JournalSizes = { pagesMin: 32, bytesMax: 4 * 1024 * 1024 }
/** What a row counts at least, which bounds their number. */
const ROW_BYTES_MIN = 2_048

/** An entry begins with the length of its path (u8), the path as a number (u16), and the bitmap of changed slots (u16). */
const ENTRY_HEAD_BYTES = 5
const ALL_SLOTS = 2 ** PAGE_SLOTS - 1

/**
 * Nearly every run of a large state changes the same upper pages of the tree, each in one slot or a few. So a run writes
 * only those slots, as one row of a journal. The pages themselves stay in memory, and are written when the journal is full
 * or the ledger closes. A journal is immutable: it belongs to one tip.
 */
export class PageJournal {
  readonly #entries: Entries
  readonly #rows: number
  readonly #bytes: number

  private constructor(entries: Entries, rows: number, bytes: number) {
    this.#entries = entries
    this.#rows = rows
    this.#bytes = bytes
  }

  static readonly EMPTY = new PageJournal(NO_ENTRIES, 0, 0)

  /** The upper pages that differ from their rows. */
  pages(): Pages {
    return new Map(this.#entries.filter((entry) => entry !== undefined))
  }

  /** @throws EtalonError `ledger/corrupt` if a row is damaged. A missing one shows when the tree checks its hashes */
  static read(reader: RowReader): PageJournal {
    const pages = new Map<string, StatePage | undefined>()
    const current = (path: string): StatePage =>
      (pages.has(path) ? pages.get(path) : storedPage(reader, path)) ?? StatePage.EMPTY
    for (let rows = 0, bytes = 0; ; rows++) {
      const key = rowKey(rows)
      const row = readRow(reader, key)
      if (row === undefined) return new PageJournal(withEntries(NO_ENTRIES, pages), rows, bytes)
      bytes += Math.max(row.length, ROW_BYTES_MIN)
      for (let at = 0; at < row.length; ) {
        const slots = StatePage.decodeFirst(row.subarray(at + ENTRY_HEAD_BYTES))
        if (slots === undefined) throw malformed(key)
        const length = row.readUInt8(at)
        const path =
          length === 0
            ? ''
            : row
                .readUInt16BE(at + 1)
                .toString(16)
                .padStart(length, '0')
        const page = current(path).with(row.readUInt16BE(at + 3), slots.slots())
        pages.set(path, page.isEmpty() ? undefined : page)
        at += ENTRY_HEAD_BYTES + slots.encode().length
      }
    }
  }

  get isEmpty(): boolean {
    return this.#rows === 0
  }

  /** Returns the encoding of a page. @param reader the rows that this journal belongs to */
  load(reader: RowReader, path: string): Uint8Array | undefined {
    const entry = isUpperPage(path) ? this.#entries[placeOf(path)] : undefined
    return entry === undefined ? readRow(reader, treeKey(path)) : entry[1]?.encode()
  }

  /**
   * Adds the changed pages of a run to a batch, and returns the journal as of its write.
   * @param before returns a page as of the tip, if it is at hand
   */
  next(
    batch: WriteBatch,
    changed: Pages,
    before: (path: string) => StatePage | undefined,
    { pagesMin, bytesMax }: JournalSizes = SIZES,
  ): PageJournal {
    const all = [...changed]
    const upper = all.filter(([path]) => isUpperPage(path))
    if (this.isEmpty && upper.length < pagesMin) {
      putPages(batch, changed)
      return this
    }
    putPages(
      batch,
      all.filter(([path]) => !isUpperPage(path)),
    )
    if (upper.length === 0) return this
    const entries = withEntries(this.#entries, upper)
    if (this.#bytes >= bytesMax) return new PageJournal(entries, this.#rows, this.#bytes).fold(batch)
    const row = encodeRow(upper, before)
    putRow(batch, rowKey(this.#rows), row)
    return new PageJournal(entries, this.#rows + 1, this.#bytes + Math.max(row.length, ROW_BYTES_MIN))
  }

  /** Adds the pages to a batch in place of the journal, and returns the empty one. */
  fold(batch: WriteBatch): PageJournal {
    putPages(batch, this.pages())
    for (let row = 0; row < this.#rows; row++) batch.del(rowKey(row))
    return PageJournal.EMPTY
  }
}

const rowKey = (number: Height): Buffer => heightKey('journal', number)

export function putPages(batch: WriteBatch, pages: Iterable<Entry>): void {
  for (const [path, page] of pages) {
    if (page === undefined) batch.del(treeKey(path))
    else putRow(batch, treeKey(path), page.encode())
  }
}

function storedPage(reader: RowReader, path: string): StatePage | undefined {
  const row = readRow(reader, treeKey(path))
  const page = row && StatePage.decode(row)
  if (row !== undefined && page === undefined) throw malformed(treeKey(path))
  return page
}

/** After its head, an entry has the encoding of a page that holds only the changed slots. */
function encodeRow(pages: readonly Entry[], before: (path: string) => StatePage | undefined): Buffer {
  const entries = pages.map(([path, page = StatePage.EMPTY]) => {
    const changed = before(path)?.differences(page) ?? ALL_SLOTS
    return { path, page, changed }
  })
  const length = entries.reduce((sum, { page, changed }) => sum + ENTRY_HEAD_BYTES + page.partLength(changed), 0)
  const row = Buffer.allocUnsafe(length)
  let at = 0
  for (const { path, page, changed } of entries) {
    at = row.writeUInt8(path.length, at)
    at = row.writeUInt16BE(path === '' ? 0 : Number.parseInt(path, 16), at)
    at = page.writePart(changed, row, row.writeUInt16BE(changed, at))
  }
  return row
}
