import { crc32 } from 'node:zlib'
import { type ArchivedRecord, hasContent, isTrimmed, type Run } from '../archive/archive-store.ts'
import { isIntactAnchor, matchesSingle, PageHashes, unlessMalformed } from './checksums.ts'
import { KEYS, type Key, runOfKey } from './keys.ts'
import { type Accepted, type Anchored, isPlace, isSingle, type RecordRow } from './rows.ts'
import { indexEntryOf, readRun } from './runs.ts'
import type { Rows } from './store.ts'

/** Number of records that the description of a damaged row names. */
const NAMED_MAX = 8
const UNREADABLE = 'it cannot be decoded'

/** Checks rows against their hashes. It caches what it reads, so use one for each task of the store. */
export class Inspector {
  readonly #rows: Rows
  readonly #hashes = new Map<number, PageHashes | undefined>()
  readonly #pages = new Map<number, readonly (Accepted | null)[] | undefined>()

  constructor(rows: Rows) {
    this.#rows = rows
  }

  /** Drops the cached rows of a page that has been rewritten. */
  forget(page: number): void {
    this.#hashes.delete(page)
    this.#pages.delete(page)
  }

  hashes(page: number): PageHashes | undefined {
    return this.#hashes.getOrInsertComputed(page, () =>
      unlessMalformed(() => {
        const row = this.#rows.get(KEYS.leaves(page))
        return row && new PageHashes(row)
      }),
    )
  }

  /** Returns a page without checking its records, or `undefined` if it is missing or cannot be decoded. */
  page(page: number): readonly (Accepted | null)[] | undefined {
    return this.#pages.getOrInsertComputed(page, () => unlessMalformed(() => this.#rows.get(KEYS.page(page))))
  }

  isIntactInPage(it: Accepted | null | undefined, page: number, index: number): boolean {
    return it === null || (it !== undefined && this.hashes(page)?.matches(it, index) === true)
  }

  isIntactInRun(it: ArchivedRecord, sequence: number): boolean {
    const { books, done, recoveries } = this.#rows.counts
    // `--keep` deletes the hashes of a closing's records separately from its runs.
    const mayLackHash = (): boolean =>
      isTrimmed(books, sequence) ||
      done.first >= (this.#rows.get(KEYS.closedDone(sequence)) ?? Number.POSITIVE_INFINITY)
    if (it.place !== undefined) {
      const [page, index] = unlessMalformed(() => [...(it.place ?? [])]) ?? []
      return this.hashes(page ?? -1)?.matches(it, index ?? -1) ?? mayLackHash()
    }
    const row = unlessMalformed(() => this.#rows.get(KEYS.record(it.id)))
    // A network recovery can also remove a single's row while its run stays.
    return isSingle(row) ? matchesSingle(it, row) : mayLackHash() || recoveries.length > 0
  }

  /** Returns a run and its altered records. The run is `undefined` if it is missing or cannot be decoded. */
  run(key: Key<Uint8Array>): { readonly run: Run | undefined; readonly altered: readonly ArchivedRecord[] } {
    const at = runOfKey(key)
    const run = unlessMalformed(() => readRun(this.#rows, at.instrument, at))
    // This shortcut saves reading a row for each record. An erasure or an earlier release leaves a run without it.
    const isUnchanged = run === undefined || indexEntryOf(this.#rows, at)?.[6] === crc32(this.#rows.get(key) ?? '')
    const records = isUnchanged ? [] : run.entries.filter(hasContent)
    return { run, altered: records.filter((it) => !this.isIntactInRun(it, at.sequence)) }
  }

  /** Describes the damage in a page, a run, a batch or a record's row. Returns `undefined` if it is intact or absent. */
  damageIn(key: string): string | undefined {
    const kind = key.slice(0, key.indexOf('/'))
    if (this.#rows.stored(key) === undefined) return undefined
    if (kind === 'run') {
      const { run, altered } = this.run(key)
      if (indexEntryOf(this.#rows, runOfKey(key)) === undefined) return undefined
      return run === undefined ? UNREADABLE : describe(altered)
    }
    if (kind === 'page') {
      const number = Number(key.slice(kind.length + 1))
      const page = this.page(number)
      if (!Array.isArray(page)) return UNREADABLE
      return describe(page.filter((it, index) => !this.isIntactInPage(it, number, index)))
    }
    const row = unlessMalformed(() => this.#rows.get(key))
    if (row === undefined) return UNREADABLE
    if (kind === 'batch') return isIntactAnchor(row as Anchored) ? undefined : 'its receipt is altered'
    if (!isSingle(row)) return isPointer(row as RecordRow) ? undefined : UNREADABLE
    if (!matchesSingle(row, row)) return describe([row])
    return row.anchored === undefined || isIntactAnchor(row.anchored) ? undefined : 'its receipt is altered'
  }
}

const isPointer = (row: RecordRow): boolean => row === 'trimmed' || isPlace(row) || 'sequence' in Object(row)

function describe(altered: readonly Accepted[]): string | undefined {
  if (altered.length === 0) return undefined
  const names = altered.slice(0, NAMED_MAX).map(({ instrument, counter }) => `counter ${counter} of ${instrument}`)
  const more = altered.length > NAMED_MAX ? ` and ${altered.length - NAMED_MAX} more` : ''
  return `it has altered records: ${names.join(', ')}${more}`
}
