import { rowsOf } from '../../../ledger/level/log-records.ts'
import type { Period } from '../../bills/index.ts'
import { hasContent, type Selection } from '../archive/archive-store.ts'
import { buildClosing } from '../archive/close.ts'
import { deliveryOf, enqueue, GROUP_SIZE } from '../inbox.ts'
import { unpack } from '../unpack.ts'
import { singlesIn } from './anchored.ts'
import type { Counts } from './counts.ts'
import { concerns, schedulePurge } from './erase.ts'
import { isBinary, KEYS, RANGES, runOfKey } from './keys.ts'
import { RowArchive } from './row-archive.ts'
import { type Accepted, type Aside, type Delivery, isSingle, type Mode, QUEUES } from './rows.ts'
import { decodeRun } from './runs.ts'
import { Change, type Store } from './store.ts'

/**
 * Takes in what the intact writes behind a hole in the log contain (ADR 24). They are never replayed, because each
 * builds on the lost one. Their records become deliveries again, and their erasures and holds are repeated.
 *
 * Invariant: every step can be repeated, because the sorter drops duplicates.
 */

export interface Salvaged {
  readonly deliveries: number
  readonly erasures: number
  /** Number of closings that were made behind the hole, and that the store lacks. */
  readonly lostClosings: number
}

/** The content of the writes behind a hole. */
class LaterWrites {
  /** The last value of each row that is complete in itself. */
  readonly rows = new Map<string, string>()
  readonly accepted = new Map<string, Delivery>()
  readonly unsorted: Delivery[] = []

  constructor(writes: readonly Buffer[]) {
    for (const write of writes) {
      for (const { key, value } of rowsOf(write)) if (value !== undefined) this.#add(key.toString(), value)
    }
  }

  #add(key: string, value: Buffer): void {
    const [kind = ''] = key.split('/', 1)
    if (kind === 'run')
      for (const it of decodeRun(runOfKey(key).instrument, value).filter(hasContent)) this.#keep(it, it.place)
    if (isBinary(key)) return
    const row: unknown = JSON.parse(value.toString())
    if (kind === 'page') for (const it of row as readonly (Accepted | null)[]) this.#keep(it, key)
    else if (kind === 'record' && isSingle(row)) this.#keep(row, undefined)
    else if (kind === 'aside') this.unsorted.push((row as Aside).delivery)
    else if (QUEUES.some((it) => it === kind)) this.unsorted.push(...(row as readonly Delivery[]))
    else if (['counts', 'holds', 'instrument', 'erased', 'erased-record'].includes(kind))
      this.rows.set(key, value.toString())
    // The first write of an erasure may be in the hole, but each of its later ones names it.
    const erasing = kind === 'counts' ? (row as Counts).erasing : null
    if (erasing) this.rows.set(`erasing/${JSON.stringify(erasing)}`, JSON.stringify(erasing))
  }

  #keep(it: Accepted | null, place: unknown): void {
    if (it !== null) this.accepted.set(it.id, { ...deliveryOf(it), again: place === undefined ? 'single' : 'batch' })
  }

  /** Returns the rows of a kind, each with the rest of its key. */
  ofKind<T>(kind: string): readonly (readonly [name: string, value: T])[] {
    const own = [...this.rows].filter(([key]) => key.startsWith(`${kind}/`))
    return own.map(([key, value]) => [key.slice(kind.length + 1), JSON.parse(value)])
  }
}

/** @param mode how the gateway anchors new records */
export async function salvage(store: Store, folder: string, writes: readonly Buffer[], mode: Mode): Promise<Salvaged> {
  const later = new LaterWrites(writes)
  const view = new Change((key) => later.rows.get(key) ?? store.engine.getSync?.(key), store.counts)
  const archive = new RowArchive(store, folder)
  const { books } = view.get(KEYS.counts) ?? store.counts
  await archive.finishInterrupted()
  const pending = await archive.pendingClosing()
  // The same records give the same closing, so this one matches the ledger's.
  if (pending !== undefined) await buildClosing(archive, pending, new AbortController().signal)
  await store.update((change) => restoreNotes(change, later, books))
  const erasures = erasuresIn(later)
  for (const selection of erasures) await archive.erase(selection)
  await expectReplays(store, mode)
  const again = mode === 'single' ? mode : undefined
  const unsorted = later.unsorted.map((it) => ({ ...it, ticket: undefined, again: it.again ?? again }))
  // Accepted records come first, so that they keep their mode.
  const deliveries = [...later.accepted.values(), ...unsorted].flatMap((delivery) => {
    const isErased = (it: Delivery): boolean => erasures.some((selection) => concerns(view, it, selection))
    if (!isErased(delivery)) return [delivery]
    return unpack(delivery).flatMap(({ delivery: piece }) => (isErased(piece) ? [] : [piece]))
  })
  await store.update((change) => {
    enqueue(change, 'retries', deliveries)
    // A purge also empties the kept logs.
    if (erasures.length > 0) schedulePurge(change)
  })
  return {
    deliveries: deliveries.length,
    erasures: erasures.length,
    lostClosings: Math.max(0, books.closed - store.counts.books.closed),
  }
}

/** Restores the holds, the tombstones of erased records, and the archive's id. */
function restoreNotes(change: Change, later: LaterWrites, books: Counts['books']): void {
  const { counts } = change
  for (const [name] of later.ofKind('erased-record')) change.put(`erased-record/${name}`, true)
  const holds = later.rows.get(KEYS.holds)
  if (holds !== undefined) {
    change.put(KEYS.holds, JSON.parse(holds))
    // As after the release of a hold, `--keep` must process the expired closings again.
    const { expired, dropped, trimmed = 0 } = counts.books
    counts.books = { ...counts.books, expired: dropped, trimmed: Math.max(trimmed, expired) }
  }
  // An archive that was opened behind the hole is this store's, unless it follows closings that were lost.
  if (books.id !== counts.books.id && books.before === counts.books.closed) {
    counts.books = { ...counts.books, id: books.id, replaces: books.replaces, before: books.before }
  }
}

/** Returns the erased periods of all instruments for which an erasure ran behind the hole. */
function erasuresIn(later: LaterWrites): readonly Selection[] {
  const periods = later.ofKind<readonly Period[]>('erased')
  const running = later.ofKind<Selection>('erasing').map(([, selection]) => selection)
  return [...periods.flatMap(([instrument, own]) => own.map((it) => ({ instrument, ...it }))), ...running]
}

/**
 * Marks the records that wait for their own transaction, because they may have been anchored behind the hole. The
 * contract then refuses their counter, and they go into a batch instead of being set aside.
 */
async function expectReplays(store: Store, mode: Mode): Promise<void> {
  for await (const keys of store.keys(RANGES.waitingSingles, GROUP_SIZE)) {
    await store.update((change) => {
      const ids = keys.flatMap((key) => change.get(key) ?? [])
      for (const it of singlesIn(change, ids)) change.put(KEYS.record(it.id), { ...it, isAgain: true })
    })
  }
  if (mode === 'batch') return
  for (const queue of QUEUES) {
    for await (const keys of store.keys(RANGES.queued(queue, store.counts[queue]), 4)) {
      await store.update((change) => {
        for (const key of keys) {
          change.put(
            key,
            (change.get(key) ?? []).map((it) => ({ ...it, again: it.again ?? mode })),
          )
        }
      })
    }
  }
}
