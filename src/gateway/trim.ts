import type { TimeMs } from '../types/index.js'
import { asidePages, takeAside } from './aside.js'
import { type Accepted, type Batch, KEYS, type Single } from './store/rows.js'
import { type Change, need, type Store } from './store/store.js'

/**
 * Removes the oldest records that were anchored or set aside before a time. Waiting records always stay.
 * @returns whether it removed any
 */
export async function trim(store: Store, beforeMs: TimeMs): Promise<boolean> {
  const anchored = await trimAnchored(store, beforeMs)
  const { value: page = [] } = await asidePages(store).next()
  const old = page.filter(({ asideMs }) => asideMs < beforeMs).map(({ number }) => number)
  if (old.length > 0) await takeAside(store, old, 'discard')
  return anchored || old.length > 0
}

async function trimAnchored(store: Store, beforeMs: TimeMs): Promise<boolean> {
  const key = KEYS.done(store.counts.done.first)
  const done = store.get(key)
  if (done === undefined || done.doneMs >= beforeMs) return false
  await store.update((change) => {
    if ('batch' in done) forgetBatch(change, done.batch)
    else for (const id of done.ids) forget(change, need(change, KEYS.record(id)) as Single)
    change.delete(key)
    change.counts.done.first += 1
    change.counts.isTrimmed = true
  })
  return true
}

function forgetBatch(change: Change, { firstPage, lastPage }: Batch): void {
  for (let page = firstPage; page <= lastPage; page++) {
    for (const accepted of need(change, KEYS.page(page))) forget(change, accepted)
    change.delete(KEYS.page(page))
    change.delete(KEYS.leaves(page))
  }
  change.delete(KEYS.batch(lastPage))
}

/** Keeps only what refuses the record if it arrives again: the highest counter, or else its id. */
function forget(change: Change, accepted: Accepted): void {
  const { id, counter } = accepted
  if (counter === null) {
    change.put(KEYS.record(id), 'trimmed')
    return
  }
  change.delete(KEYS.record(id))
  change.put(KEYS.floor(accepted), Math.max(counter, change.get(KEYS.floor(accepted)) ?? 0))
}
