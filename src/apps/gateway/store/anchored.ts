import { HOUR_MS } from '../../../base/units.ts'
import { type ArchivedRecord, hasPlausibleTime, plausibleTimeOf } from '../archive/archive-store.ts'
import { damagedAmong, refuseDamaged } from './damage.ts'
import { Inspector } from './inspect.ts'
import { KEYS, RANGES } from './keys.ts'
import {
  type Accepted,
  type Anchored,
  type AnchoredGroup,
  type Batch,
  isPlace,
  isSingle,
  pagesOf,
  type RecordRow,
  type Single,
} from './rows.ts'
import { type Change, need, type Rows, type Store } from './store.ts'

/** Finds and deletes records that are stored in pages or in their own rows. Erased records are simply absent. */

/**
 * Number of record rows read at once. The row of an individually anchored record is large, because it includes the
 * receipt.
 */
const INDEX_ROWS = 256
const PAGES_AT_ONCE = 4

export const singlesIn = (rows: Rows, ids: readonly string[]): readonly Single[] =>
  ids.map((id) => rows.get(KEYS.record(id))).filter(isSingle)

/** Returns the keys that `anchorsOf` reads. */
export const anchorKeys = (done: AnchoredGroup): readonly string[] =>
  'batch' in done ? [KEYS.batch(done.batch.lastPage)] : done.ids.map(KEYS.record)

export function anchorsOf(rows: Rows, done: AnchoredGroup): readonly Anchored[] {
  if ('batch' in done) return [need(rows, KEYS.batch(done.batch.lastPage))]
  return singlesIn(rows, done.ids).flatMap(({ anchored }) => anchored ?? [])
}

/** Yields the records of an anchored group, page by page. The group must not be part of a closing yet. */
export async function* recordsIn(
  store: Store,
  done: AnchoredGroup,
): AsyncGenerator<readonly (Accepted & ArchivedRecord)[]> {
  if (!('batch' in done)) {
    yield await store.read((rows) => singlesIn(rows, done.ids))
    return
  }
  const { firstPage, lastPage } = done.batch
  for (let first = firstPage; first <= lastPage; first += PAGES_AT_ONCE) {
    const numbers = pagesOf({ firstPage: first, lastPage: Math.min(first + PAGES_AT_ONCE - 1, lastPage) })
    const pages = await store.needAll(numbers.map(KEYS.page))
    for (const [offset, records] of pages.entries()) {
      // The records were just parsed and are not shared, so it is safe to add `place` to them without copying.
      const page = first + offset
      yield records.flatMap((it, index) => (it === null ? [] : Object.assign(it, { place: [page, index] as const })))
    }
  }
}

/** Returns the keys of the rows that hold the records of an anchored group. */
export const recordKeys = (done: AnchoredGroup): readonly string[] =>
  'batch' in done ? pagesOf(done.batch).map(KEYS.page) : done.ids.map(KEYS.record)

/**
 * Yields an instrument's records that are stored in a page or in their own row.
 * @param altered whether an altered record is refused with `gateway/damaged`, or yielded as it is
 */
export async function* unclosedOf(
  store: Store,
  instrument: string,
  altered: 'refuse' | 'yield',
): AsyncGenerator<Single & ArchivedRecord> {
  let page: LoadedPage | undefined
  for await (const keys of store.keys(RANGES.records(`${instrument}~`), INDEX_ROWS)) {
    const damaged = altered === 'refuse' ? await damagedAmong(store, keys) : []
    if (damaged.length > 0) await refuseDamaged(store, damaged)
    for (const row of await store.read((rows) => keys.map((key) => rows.get(key) as RecordRow | undefined), keys)) {
      if (isSingle(row)) yield row
      if (!isPlace(row)) continue
      const [number, index] = row
      if (page?.number !== number) page = await loadPage(store, number)
      const accepted = page.records?.[index]
      // A page that is gone has been closed or trimmed meanwhile. An erasure must not skip one that cannot be decoded.
      const isChecked = page.exists && (altered === 'refuse' || page.records === undefined)
      if (isChecked && !page.inspector.isIntactInPage(accepted, number, index)) {
        await refuseDamaged(store, [KEYS.page(number)])
      }
      // Check the instrument, because a repair may have reused the page number since the row was read.
      if (accepted?.instrument === instrument) yield { ...accepted, place: row }
    }
  }
}

interface LoadedPage {
  readonly number: number
  readonly exists: boolean
  readonly records: readonly (Accepted | null)[] | undefined
  /** It has read the page's hashes. */
  readonly inspector: Inspector
}

function loadPage(store: Store, number: number): Promise<LoadedPage> {
  const load = (rows: Rows): LoadedPage => {
    const inspector = new Inspector(rows)
    inspector.hashes(number)
    return { number, exists: rows.stored(KEYS.page(number)) !== undefined, records: inspector.page(number), inspector }
  }
  return store.read(load, [KEYS.page(number), KEYS.leaves(number)])
}

export function trimBatch(change: Change, { firstPage, lastPage }: Batch): void {
  for (let page = firstPage; page <= lastPage; page++) {
    for (const accepted of change.get(KEYS.page(page)) ?? []) if (accepted !== null) trimRecord(change, accepted)
    change.delete(KEYS.page(page))
    change.delete(KEYS.leaves(page))
  }
  change.delete(KEYS.batch(lastPage))
}

/**
 * Returns whether a repeat of this record can be recognized by its counter and time after `--keep` has trimmed it. If
 * not, trimming keeps the record's id instead.
 */
export const isTrimmedByCounter = (accepted: Accepted): accepted is Accepted & { readonly counter: number } =>
  accepted.counter !== null && hasPlausibleTime(accepted)

/** Deletes a record, and keeps only what is needed to refuse it if it arrives again. */
export function trimRecord(change: Change, accepted: Accepted): void {
  const { counts } = change
  // Earlier releases did not store the times of the records they trimmed. Those records arrived before this one, so
  // this record's arrival time gives an upper bound on their times.
  if (counts.trimmedUntilMs === null && counts.isTrimmed) counts.hasUntimedFloors = true
  counts.trimmedUntilMs ??= counts.isTrimmed ? accepted.receivedMs + HOUR_MS : 0
  counts.isTrimmed = true
  counts.trimmedUntilMs = Math.max(counts.trimmedUntilMs, plausibleTimeOf(accepted))
  if (isTrimmedByCounter(accepted)) {
    change.delete(KEYS.record(accepted.id))
    change.put(KEYS.floor(accepted), Math.max(accepted.counter, change.get(KEYS.floor(accepted)) ?? 0))
  } else {
    change.put(KEYS.record(accepted.id), 'trimmed')
  }
}

/**
 * If a record may be a repeat of one that `--keep` has trimmed, returns the highest trimmed counter of its stream.
 * Otherwise returns `undefined`.
 *
 * Counters can jump or restart, so a record that is newer than all trimmed ones counts as new regardless of its
 * counter. A trimmed record without a plausible time is recognized by its id instead.
 */
export function trimmedCounterFor(rows: Rows, accepted: Accepted): number | undefined {
  const { isTrimmed, trimmedUntilMs, hasUntimedFloors } = rows.counts
  if (!isTrimmed || accepted.counter === null) return undefined
  if (trimmedUntilMs !== null) {
    const isNew = hasPlausibleTime(accepted) ? accepted.timeMs > trimmedUntilMs : hasUntimedFloors !== true
    if (isNew) return undefined
  }
  const floor = rows.get(KEYS.floor(accepted))
  return floor !== undefined && accepted.counter <= floor ? floor : undefined
}
