import { toHex } from '../../base/bytes.js'
import { EtalonError } from '../../base/errors.js'
import { readCorrectedRecord } from '../../client/corrected-record.js'
import { chainTimeOf } from '../../client/series/chain.js'
import type { Period } from '../../client/series/findings.js'
import { isProblem } from '../../formats/frozen/problem.js'
import {
  type Erasure,
  isKept,
  isWithin,
  type Kept,
  overlaps,
  type Selection,
  timeOf,
} from '../archive/archive-store.js'
import { leafOf } from '../archive/close.js'
import { asidePages, takeAside } from '../aside.js'
import { idsOf, namesIn } from '../directory/names.js'
import { unpack } from '../unpack.js'
import { dismiss, Watch } from '../watch.js'
import { unclosedOf } from './anchored.js'
import { type Accepted, type Delivery, isPlace, isSingle, KEYS, RANGES, type Range } from './rows.js'
import { encodeRun, readRun, summariesOf } from './runs.js'
import { type Change, need, type Rows, type Store } from './store.js'

/** Erases records from the store. The first write notes the task, so the next start completes an interrupted one. */

/**
 * Separate periods that are erased of one instrument.
 * @limit periods: `gateway/invalid-request`. Erase a period that spans several of them.
 */
const ERASED_PERIODS_MAX = 4_096
const ROWS_AT_ONCE = 256

/** Returns whether a record must not be stored again. */
export function isErased(rows: Rows, accepted: Accepted): boolean {
  if (!rows.counts.hasErased) return false
  if (accepted.timeMs === 0) return rows.get(KEYS.erasedRecord(accepted)) !== undefined
  return rows.get(KEYS.erasures(accepted.instrument))?.some((it) => isWithin(it, accepted.timeMs)) === true
}

export async function erase(store: Store, selection: Selection): Promise<Erasure> {
  await store.update((change) => {
    const key = KEYS.erasures(selection.instrument)
    let { fromMs, toMs } = selection
    const apart: Period[] = []
    for (const it of change.get(key) ?? []) {
      if (it.toMs < selection.fromMs || it.fromMs > selection.toMs) apart.push(it)
      else [fromMs, toMs] = [Math.min(fromMs, it.fromMs), Math.max(toMs, it.toMs)]
    }
    if (apart.length >= ERASED_PERIODS_MAX) {
      throw new EtalonError('gateway/invalid-request', `${apart.length} separate periods of this instrument are erased`)
    }
    change.put(
      key,
      [...apart, { fromMs, toMs }].sort((a, b) => a.fromMs - b.fromMs),
    )
    Object.assign(change.counts, { erasing: selection, hasErased: true })
  })
  return await finishErasure(store)
}

export async function finishErasure(store: Store): Promise<Erasure> {
  const selection = store.counts.erasing
  if (selection === null) return { records: 0, onLedger: 0, aside: 0 }
  const { instrument } = selection
  const ids = new Set<string>()
  let onLedger = 0
  for await (const it of unclosedOf(store, instrument)) {
    if (!isWithin(selection, timeOf(it))) continue
    await store.update((change) => eraseUnclosed(change, it))
    ids.add(it.id)
    if ((it.sent ?? it.anchored) !== undefined) onLedger += 1
  }
  const summaries = (await store.read((rows) => summariesOf(rows, instrument))).filter((it) => overlaps(selection, it))
  for (const summary of summaries) {
    await store.update((change) => {
      const run = readRun(change, instrument, summary)
      if (run === undefined) return
      const entries = run.entries.map((it) => {
        if (!isKept(it) || !isWithin(selection, timeOf(it))) return it
        ids.add(it.id)
        deleteId(change, it)
        return { timeMs: it.timeMs, leaf: toHex(leafOf(it)) }
      })
      change.put(KEYS.run(run.sequence, instrument, run.part), encodeRun(entries))
    })
  }
  const aside = await eraseAside(store, selection)
  await eraseNotes(store, selection)
  const own = (key: string): Range<unknown> => ({ gt: key, lt: `${key}\u007f` })
  await store.engine.purge([
    ...RANGES.deliveries,
    RANGES.pages,
    ...[KEYS.record(`${instrument}~`), KEYS.noted(`${instrument}~`), KEYS.seen(instrument), `turn/${instrument} `].map(
      own,
    ),
    ...summaries.map(({ sequence, part }) => own(KEYS.run(sequence, instrument, part))),
  ])
  await store.update(({ counts }) => {
    counts.erasing = null
  })
  return { records: ids.size, onLedger, aside }
}

/** Removes the deliveries that have passed through the inbox from the files. */
export async function purgeDeliveries(store: Store): Promise<void> {
  const { purgesAsked } = store.counts
  await store.engine.purge(RANGES.deliveries)
  await store.update(({ counts }) => {
    counts.isPurgeDue = counts.purgesAsked > purgesAsked
  })
}

/** An id has a hash of the content, which can be guessed. */
function deleteId(change: Change, kept: Kept): void {
  change.delete(KEYS.record(kept.id))
  if (kept.timeMs === 0) change.put(KEYS.erasedRecord(kept), true)
}

function eraseUnclosed(change: Change, kept: Kept): void {
  // The record may have been anchored or set aside since it was found.
  const row = change.get(KEYS.record(kept.id))
  if (isPlace(row)) {
    const [page, index] = row
    change.put(KEYS.page(page), need(change, KEYS.page(page)).with(index, null))
  } else if (isSingle(row) && row.anchored === undefined) {
    const signed = readCorrectedRecord('p256', { ...row.record, instrument: row.instrument })
    change.delete(KEYS.turn(row, (isProblem(signed) ? undefined : signed.timeMs) ?? 0))
    change.counts.singles -= 1
  }
  deleteId(change, kept)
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

/** What cannot be read concerns an instrument if it has its id or its serial number, and counts at the time of its arrival. */
function concerns(rows: Rows, delivery: Delivery, selection: Selection): boolean {
  const { instrument } = selection
  return unpack(delivery).some(({ delivery: own, read }) => {
    if (!isWithin(selection, (isProblem(read) ? 0 : chainTimeOf(read.signed)) || own.receivedMs)) return false
    if (!isProblem(read)) return [...namesIn(own, read)].some((name) => idsOf(rows, name).includes(instrument))
    const names = [instrument, rows.get(KEYS.instrument(instrument))?.serial ?? instrument]
    return own.instrument === instrument || names.some((name) => own.text.includes(`"${name}"`))
  })
}

/** Deletes the findings of the period, the last values, and the ids of records that were refused. */
async function eraseNotes(store: Store, selection: Selection): Promise<void> {
  const { instrument } = selection
  for await (const keys of store.keys(RANGES.findings(instrument), ROWS_AT_ONCE)) {
    await store.update((change) => {
      for (const key of keys) if (isWithin(selection, change.get(key)?.timeMs ?? -1)) dismiss(change, key)
    })
  }
  for await (const keys of store.keys(RANGES.noted(instrument), ROWS_AT_ONCE)) {
    await store.update((change) => {
      for (const key of keys) if (isWithin(selection, change.get(key) ?? -1)) change.delete(key)
    })
  }
  await store.update((change) => new Watch(change).forgetValues(selection))
}
