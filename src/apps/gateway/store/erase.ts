import { toHex } from '../../../base/bytes.ts'
import { EtalonError } from '../../../base/errors.ts'
import { isProblem } from '../../../metrology/formats/frozen/problem.ts'
import type { Period } from '../../bills/index.ts'
import { chainTimeOf } from '../../bills/index.ts'
import {
  type ArchivedRecord,
  covers,
  type Erased,
  type Erasure,
  hasContent,
  hasPlausibleTime,
  isTrimmed,
  isWithin,
  type Run,
  type Selection,
  signedOf,
} from '../archive/archive-store.ts'
import { leafOf } from '../archive/close.ts'
import { asidePages, takeAside } from '../aside.ts'
import { idName, isNamedBy, namesIn } from '../directory/names.ts'
import { dismiss, FindingTracker } from '../findings.ts'
import { unpack } from '../unpack.ts'
import { unclosedOf } from './anchored.ts'
import { Inspector } from './inspect.ts'
import { isBinary, KEYS, type Key, RANGES, runOfKey, within } from './keys.ts'
import { type Accepted, type Delivery, type Finding, isPlace, isSingle, streamName } from './rows.ts'
import { encodeRun, isListed, readRun, summariesOf } from './runs.ts'
import { type Change, need, type Rows, type Store } from './store.ts'

/**
 * Erases records from the store. The first write records the erasure as in progress, so that an interrupted erasure is
 * completed at the next start.
 */

/**
 * Maximum number of separate erased periods per instrument.
 * @limit periods. Beyond the limit: `gateway/invalid-request`. Erase a period that spans several of them.
 */
const ERASED_PERIODS_MAX = 4_096
const ROWS_AT_ONCE = 256

/** Returns whether a record is covered by an earlier erasure, and so must not be stored again. */
export function isErased(rows: Rows, accepted: Accepted): boolean {
  if (!rows.counts.hasErased) return false
  const periods = rows.get(KEYS.erasures(accepted.instrument))
  if (periods === undefined) return false
  if (accepted.timeMs > 0 && periods.some((it) => isWithin(it, accepted.timeMs))) return true
  return rows.get(KEYS.erasedRecord(accepted)) !== undefined
}

export async function erase(store: Store, selection: Selection): Promise<Erasure> {
  await store.update((change) => {
    const key = KEYS.erasures(selection.instrument)
    let { fromMs, toMs } = selection
    const apart: Period[] = []
    for (const it of change.get(key) ?? []) {
      if (it.toMs < selection.fromMs || it.fromMs > selection.toMs) {
        apart.push(it)
      } else {
        fromMs = Math.min(fromMs, it.fromMs)
        toMs = Math.max(toMs, it.toMs)
      }
    }
    if (apart.length >= ERASED_PERIODS_MAX) {
      throw new EtalonError('gateway/invalid-request', `${apart.length} separate periods of this instrument are erased`)
    }
    const periods = [...apart, { fromMs, toMs }].sort((a, b) => a.fromMs - b.fromMs)
    change.put(key, periods)
    change.counts.erasing = selection
    change.counts.hasErased = true
  })
  const erasure = await finishErasure(store)
  await purgeErased(store)
  return erasure
}

/**
 * Counts the records that an erasure removes. It also counts the records without a plausible time that stay although
 * their counters lie between removed ones.
 */
class Tally {
  readonly #erased = new Set<string>()
  /** The lowest and the highest erased counter of each key and stream. */
  readonly #spans = new Map<string, readonly [number, number]>()
  /** The kept records that have no plausible time. Maps each id to the record's stream name and counter. */
  readonly #staying = new Map<string, readonly [string, number]>()

  note({ id, key, stream, counter }: ArchivedRecord, isErased: boolean): void {
    if (isErased) this.#erased.add(id)
    if (counter === null) return
    const name = streamName({ key, stream })
    const [low, high] = this.#spans.get(name) ?? [counter, counter]
    if (isErased) this.#spans.set(name, [Math.min(low, counter), Math.max(high, counter)])
    else this.#staying.set(id, [name, counter])
  }

  get counts(): Pick<Erasure, 'records' | 'outside'> {
    const among = [...this.#staying.values()].filter(([name, counter]) => {
      const [low = counter, high = counter] = this.#spans.get(name) ?? []
      return counter > low && counter < high
    })
    return { records: this.#erased.size, outside: among.length }
  }
}

/** Deletes the rows for the erasure in progress. Their data may remain in the files until the next purge. */
export async function finishErasure(store: Store): Promise<Erasure> {
  const selection = store.counts.erasing
  if (selection === null) return { records: 0, onLedger: 0, aside: 0, outside: 0 }
  const { instrument } = selection
  const tally = new Tally()
  const count = (it: ArchivedRecord, isCovered: boolean): void => {
    if (isCovered || !hasPlausibleTime(it)) tally.note(it, isCovered)
  }
  let onLedger = 0
  for await (const it of unclosedOf(store, instrument, 'yield')) {
    const isCovered = covers(selection, it)
    count(it, isCovered)
    if (!isCovered) continue
    await store.update((change) => eraseUnclosed(change, it, selection))
    if ((it.sent ?? it.anchored) !== undefined) onLedger += 1
  }
  // Read every run, because an earlier release did not include arrival times in the run index.
  for (const summary of await store.read((rows) => summariesOf(rows, instrument))) {
    const run = await store.read((rows) => readRun(rows, instrument, summary))
    const records = run?.entries.filter(hasContent) ?? []
    const due = new Set(records.filter((it) => covers(selection, it)))
    for (const it of records) count(it, due.has(it))
    if (run !== undefined && due.size > 0) await store.update((change) => eraseInRun(change, run, due, selection))
  }
  await eraseUnlisted(store, instrument)
  const aside = await eraseAside(store, selection)
  await eraseNotes(store, selection)
  await store.update((change) => {
    const prefixes = [
      KEYS.record(`${instrument}~`),
      KEYS.noted(`${instrument}~`),
      KEYS.seen(instrument),
      `${RANGES.waitingSingles.gt}${instrument} `,
    ]
    schedulePurge(change, [RANGES.pages.gt, ...prefixes])
    change.counts.erasing = null
  })
  return { ...tally.counts, onLedger, aside }
}

const withoutContent = (it: ArchivedRecord | Erased): Erased => ({ timeMs: it.timeMs, leaf: toHex(leafOf(it)) })

/** Returns a function that reduces an entry of a run to its hash. */
export function eraserOf(rows: Rows, key: Key<Uint8Array>): (it: ArchivedRecord | Erased) => Erased {
  const inspector = new Inspector(rows)
  const altered = new Set(inspector.run(key).altered.map(({ id }) => id))
  return (it) => {
    // The leaf of an altered record would break the chain for good, so take the stored one.
    const place = hasContent(it) && altered.has(it.id) ? it.place : undefined
    const leaf = place && inspector.hashes(place[0])?.leaf(place[1])
    return leaf === undefined ? withoutContent(it) : { timeMs: it.timeMs, leaf: toHex(leaf) }
  }
}

function eraseInRun(change: Change, run: Run, due: ReadonlySet<ArchivedRecord>, selection: Selection): void {
  for (const it of due) deleteId(change, it, selection)
  const key = KEYS.run(run.sequence, run.instrument, run.part)
  const erased = eraserOf(change, key)
  const entries = run.entries.map((it) => (hasContent(it) && due.has(it) ? erased(it) : it))
  change.put(key, encodeRun(entries))
  schedulePurge(change, [key])
}

/**
 * Deletes an instrument's runs that are no longer in the index. `--keep` removes a run from the index before deleting
 * the run's row, and a database dump can delay that deletion.
 */
async function eraseUnlisted(store: Store, instrument: string): Promise<void> {
  const { dropped, closed } = store.counts.books
  if (!store.counts.isTrimmed) return
  for (let sequence = dropped + 1; sequence <= closed; sequence++) {
    for await (const keys of store.keys(RANGES.runs(sequence, instrument), ROWS_AT_ONCE)) {
      const unlisted = await store.read((rows) => keys.filter((key) => !isListed(rows, runOfKey(key))))
      if (unlisted.length === 0) continue
      await store.update((change) => {
        for (const key of unlisted) change.delete(key)
        schedulePurge(change, unlisted)
      })
    }
  }
}

/** Schedules a purge of the files. @param starts key prefixes whose old values must be removed from the files */
export function schedulePurge(change: Change, starts: readonly string[] = []): void {
  if (starts.length > 0) change.put(KEYS.unpurged, [...new Set([...(change.get(KEYS.unpurged) ?? []), ...starts])])
  change.counts.isPurgeDue = true
  change.counts.purgesAsked += 1
}

/** Removes erased values, and the deliveries that have passed through the inbox, from the files. */
export async function purgeErased(store: Store): Promise<void> {
  const { purgesAsked, books } = store.counts
  const starts = await store.read((rows) => {
    // Skip the runs that `--keep` has deleted since, because PostgreSQL cannot vacuum a dropped table.
    const isDropped = (key: string): boolean =>
      isBinary(key) && isTrimmed(books, runOfKey(key).sequence) && !isListed(rows, runOfKey(key))
    return (rows.get(KEYS.unpurged) ?? []).filter((key) => !isDropped(key))
  })
  await store.engine.purge([...RANGES.deliveries, ...starts.map((prefix) => within(prefix))])
  await store.update((change) => {
    change.counts.isPurgeDue = change.counts.purgesAsked > purgesAsked
    if (!change.counts.isPurgeDue) change.delete(KEYS.unpurged)
  })
}

/**
 * Deletes the row stored under a record's id, because the id includes a hash from which the content could be guessed.
 * If the erased period is not enough to recognize the record, it stores a tombstone so that the record is rejected if
 * it arrives again. For a record without a counter, that tombstone still contains the id.
 */
function deleteId(change: Change, archived: ArchivedRecord, selection: Selection): void {
  change.delete(KEYS.record(archived.id))
  if (archived.timeMs === 0 || !isWithin(selection, archived.timeMs)) change.put(KEYS.erasedRecord(archived), true)
}

function eraseUnclosed(change: Change, archived: ArchivedRecord, selection: Selection): void {
  // The record may have been anchored or set aside since it was found.
  const row = change.get(KEYS.record(archived.id))
  if (isPlace(row)) {
    const [page, index] = row
    change.put(KEYS.page(page), need(change, KEYS.page(page)).with(index, null))
  } else if (isSingle(row) && row.anchored === undefined) {
    change.delete(KEYS.waitingSingle(row, signedOf(row)?.timeMs ?? 0))
    change.counts.singles -= 1
  }
  deleteId(change, archived, selection)
}

async function eraseAside(store: Store, selection: Selection): Promise<number> {
  let count = 0
  for await (const page of asidePages(store)) {
    const numbers = await store.read((rows) =>
      page.filter(({ delivery }) => concerns(rows, delivery, selection)).map(({ number }) => number),
    )
    if (numbers.length > 0) count += (await takeAside(store, numbers, 'discard')).length
  }
  return count
}

/**
 * Returns whether a delivery contains a record of the selected instrument and period. An unreadable delivery matches if
 * it arrived in the period, and either was sent for that instrument or quotes its id or serial number.
 */
export function concerns(rows: Rows, delivery: Delivery, selection: Selection): boolean {
  const { instrument } = selection
  const registered = rows.get(KEYS.instrument(instrument))
  return unpack(delivery).some(({ delivery: own, read }) => {
    const { receivedMs } = own
    if (!isProblem(read)) {
      const timed = { instrument, record: read.record, timeMs: chainTimeOf(read.signed), receivedMs }
      if (!covers(selection, timed)) return false
      const stated = [...namesIn(own, read)]
      return registered === undefined ? stated.includes(idName(instrument)) : isNamedBy(registered, stated)
    }
    if (!isWithin(selection, receivedMs)) return false
    const names = [instrument, registered?.serial ?? instrument]
    return own.instrument === instrument || names.some((name) => own.text.includes(`"${name}"`))
  })
}

/** Deletes the erased period's findings, last register values, and the ids remembered for refused records. */
async function eraseNotes(store: Store, selection: Selection): Promise<void> {
  const { instrument } = selection
  const isOfPeriod = (it: Finding | undefined): boolean =>
    it !== undefined &&
    (isWithin(selection, it.timeMs) || (!hasPlausibleTime(it) && isWithin(selection, it.receivedMs)))
  for await (const keys of store.keys(RANGES.findings(instrument), ROWS_AT_ONCE)) {
    await store.update((change) => {
      for (const key of keys) if (isOfPeriod(change.get(key))) dismiss(change, key)
    })
  }
  for await (const keys of store.keys(RANGES.noted(instrument), ROWS_AT_ONCE)) {
    await store.update((change) => {
      for (const key of keys) if (isWithin(selection, change.get(key) ?? -1)) change.delete(key)
    })
  }
  await store.update((change) => new FindingTracker(change).forgetValues(selection))
}
