import { isSameJson } from '../../../protocol/codec/same-json.ts'
import type { Batches } from '../anchoring/batches.ts'
import { timeOf } from '../archive/archive-store.ts'
import type { Follower } from '../directory/follower.ts'
import { deliveryOf, enqueue } from '../inbox.ts'
import type { CommonModules } from '../metrics.ts'
import { singlesIn } from '../store/anchored.ts'
import { KEYS } from '../store/keys.ts'
import { type Accepted, type AnchoredGroup, type Batch, type Mode, pagesOf } from '../store/rows.ts'
import { type Change, need } from '../store/store.ts'
import type { Recoveries } from './recoveries.ts'

/**
 * Repairs the store after a network recovery. Records in lost blocks become deliveries again, so that they are judged
 * against the recovered network's instruments. A batch that is already part of a closing is anchored again unchanged.
 *
 * Each step is idempotent, and the recoveries are marked as handled only at the end, so an interrupted repair simply
 * starts over.
 */
export class Repair {
  readonly #modules: CommonModules
  readonly #recoveries: Recoveries
  readonly #follower: Follower
  readonly #batches: Batches

  constructor(modules: CommonModules, recoveries: Recoveries, follower: Follower, batches: Batches) {
    this.#modules = modules
    this.#recoveries = recoveries
    this.#follower = follower
    this.#batches = batches
  }

  get isDue(): boolean {
    return !isSameJson(this.#recoveries.proven, this.#modules.store.counts.recoveries)
  }

  /** Rejects when the signal aborts. */
  async run(signal: AbortSignal): Promise<void> {
    const { store, logger, health, totals } = this.#modules
    const { proven } = this.#recoveries
    logger.info(
      { view: proven.at(-1)?.view, base: proven.at(-1)?.height },
      'started checking the records against network recoveries',
    )
    await this.#follower.startOver()
    let lost = 0
    for (let number = store.counts.done.first; number < store.counts.done.next; number++) {
      const records = await this.#repairGroup(number)
      lost += records
      totals.leftBehind += records
      signal.throwIfAborted()
    }
    for (;;) {
      const hasRequeued = await store.update(requeueWaitingPage)
      if (!hasRequeued) break
      signal.throwIfAborted()
    }
    // Catch up without checking for missing records. The blocks made during the repair re-anchor old batches, and
    // `missingIn` would wrongly report those as missing.
    await this.#follower.catchUp()
    const { trimmedHeight, recoveries: repaired } = store.counts
    const isBeyondRepair = proven.some(
      (it) => it.height < trimmedHeight && !repaired.some((old) => isSameJson(it, old)),
    )
    if (lost > 0 || isBeyondRepair) {
      const deleted = isBeyondRepair
        ? '; other records from those blocks were deleted by --keep and cannot be anchored again'
        : ''
      const text = `a recovery to view ${proven.at(-1)?.view} left ${lost} records behind, which are anchored again`
      health.warn('left-behind', text + deleted)
    }
    await store.update(({ counts }) => {
      counts.recoveries = proven
      counts.trimmedHeight = Math.min(trimmedHeight, proven.at(-1)?.height ?? trimmedHeight)
    })
  }

  /**
   * Repairs a group of anchored records if a recovery discarded its block: requeues the records, or anchors their batch
   * again if it is part of a closing.
   * @returns the number of affected records
   */
  async #repairGroup(number: number): Promise<number> {
    const { store, logger } = this.#modules
    const key = KEYS.done(number)
    // Yield to the event loop, so that the gateway can serve requests between groups.
    await new Promise(setImmediate)
    const done = await store.read((rows) => need(rows, key))
    const isClosed = number < store.counts.closedDone
    const keeping = (ids: readonly string[]): AnchoredGroup => ({ doneMs: done.doneMs, ids })
    if ('batch' in done) {
      const batch = await store.read((rows) => need(rows, KEYS.batch(done.batch.lastPage)))
      if (!this.#recoveries.isLeftBehind(batch)) return 0
      if (isClosed) {
        await this.#batches.anchorAgain(batch)
      } else {
        await store.update((change) => {
          requeueBatch(change, batch)
          change.put(key, keeping([]))
        }, pagesOf(batch).map(KEYS.page))
      }
      logger.warn({ records: batch.count, root: batch.root, height: batch.height }, 'found a batch in a lost block')
      return batch.count
    }
    const lost = (await store.read((rows) => singlesIn(rows, done.ids)))
      .filter(({ anchored }) => anchored !== undefined && this.#recoveries.isLeftBehind(anchored))
      .map((it) => (isClosed ? { ...it, isClosed } : it))
    const ids = lost.map(({ id }) => id)
    if (ids.length === 0) return 0
    await store.update((change) => {
      requeueRecords(change, lost, 'single')
      change.put(key, keeping(done.ids.filter((id) => !ids.includes(id))))
    })
    logger.warn({ records: ids.length, ids: ids.join(' ') }, 'found records in a lost block')
    return ids.length
  }
}

function requeueRecords(change: Change, records: readonly Accepted[], again: Mode): void {
  for (const it of records) {
    change.delete(KEYS.record(it.id))
    if (it.counter !== null) change.put(KEYS.noted(it.id), timeOf(it))
  }
  const deliveries = records.map((accepted) => ({ ...deliveryOf(accepted), again }))
  enqueue(change, 'retries', deliveries)
}

/**
 * Deletes a page, and queues its records again. @returns the number of records in the page, including erased records
 */
function requeuePage(change: Change, page: number): number {
  const records = need(change, KEYS.page(page))
  const remaining = records.filter((it) => it !== null)
  requeueRecords(change, remaining, 'batch')
  change.delete(KEYS.page(page))
  change.delete(KEYS.leaves(page))
  return records.length
}

function requeueBatch(change: Change, { firstPage, lastPage }: Batch): void {
  for (let page = firstPage; page <= lastPage; page++) requeuePage(change, page)
  change.delete(KEYS.batch(lastPage))
}

/**
 * Requeues the records of the last page that is waiting for a batch, so that they are judged again: their keys may have
 * been approved in a discarded block. Pages in a sealed batch are left alone, since that batch may already be anchored.
 * @returns whether there was such a page
 */
function requeueWaitingPage(change: Change): boolean {
  const { counts } = change
  const firstOpen = (change.get(KEYS.sealed)?.lastPage ?? counts.pages.first - 1) + 1
  if (counts.pages.next === firstOpen) return false
  counts.pages.next -= 1
  const records = requeuePage(change, counts.pages.next)
  counts.paged -= records
  return true
}
