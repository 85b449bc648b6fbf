import { nativeSuite } from '../../../base/crypto/native.ts'
import { EtalonError } from '../../../base/errors.ts'
import type { VerifiedReceipt } from '../../../client/index.ts'
import { anchoredRootStateKey, type FleetBatch, fleetBatchOf, fleetLeaf } from '../../records/index.ts'
import { hashesIn } from '../archive/tree.ts'
import { GROUP_SIZE } from '../inbox.ts'
import type { Network } from '../network.ts'
import { checksumsOf } from '../store/checksums.ts'
import { KEYS } from '../store/keys.ts'
import { type Accepted, type Batch, numbersIn, pagesOf } from '../store/rows.ts'
import { type Change, need, type Store } from '../store/store.ts'
import { type AnchoringEvents, anchoredBy } from './anchored.ts'

const PAGES_AT_ONCE = 32

/** Queues records for batches. They are stored in pages, and a batch consists of whole pages. */
export function addPages(
  change: Change,
  records: readonly Accepted[],
  batchSize: number,
  hashes: readonly Uint8Array[] = records.map((it) => fleetLeaf(nativeSuite.sha256, it)),
): void {
  const pageSize = Math.min(batchSize, 2 * GROUP_SIZE)
  for (let at = 0; at < records.length; at += pageSize) {
    const entries = records.slice(at, at + pageSize)
    const page = change.counts.pages.next++
    const leaves = Buffer.concat(hashes.slice(at, at + pageSize)).toString('base64')
    const checksums = checksumsOf(entries).toString('base64')
    change.put(KEYS.page(page), entries)
    change.put(KEYS.leaves(page), { count: entries.length, writtenMs: Date.now(), leaves, checksums })
    for (const [index, { id }] of entries.entries()) change.put(KEYS.record(id), [page, index])
  }
  change.counts.paged += records.length
}

/** The Merkle tree of a batch. */
export interface PagedTree extends FleetBatch {
  /** Maps each page number to the tree position of the page's first record. */
  readonly starts: ReadonlyMap<number, number>
}

export async function treeOf(store: Store, span: Pick<Batch, 'firstPage' | 'lastPage'>): Promise<PagedTree> {
  const leaves: Uint8Array[] = []
  const starts = new Map<number, number>()
  for (const page of await store.needAll(pagesOf(span).map(KEYS.leaves))) {
    starts.set(span.firstPage + starts.size, leaves.length)
    leaves.push(...hashesIn(Buffer.from(page.leaves, 'base64')))
  }
  return { ...fleetBatchOf(nativeSuite.sha256, leaves), starts }
}

export interface BatchOptions {
  /** Maximum number of records in a batch. */
  readonly batchSize: number
  /** How long a batch that is not full waits for more records, in ms. */
  readonly waitMs: number
}

/**
 * Anchors pages of records with `pki.anchorRecords`, one batch at a time. A batch's content is stored before it is
 * sent, and never changes. The contract never anchors the same root twice for one organization, so after any failure
 * the gateway can simply resubmit the batch.
 */
export class Batches {
  readonly #options: BatchOptions
  readonly #store: Store
  readonly #network: Network
  readonly #events: AnchoringEvents

  constructor(options: BatchOptions, store: Store, network: Network, events: AnchoringEvents) {
    this.#options = options
    this.#store = store
    this.#network = network
    this.#events = events
  }

  /**
   * Anchors the next batch, if one is due.
   * @param flushBelowPage pages below this number are anchored without waiting for a full batch
   * @returns whether a batch was anchored
   */
  async anchor(flushBelowPage: number): Promise<boolean> {
    if (this.#store.counts.paged === 0) return false
    const earlier = await this.#store.get(KEYS.sealed)
    const batch = earlier ?? (await this.#seal(flushBelowPage))
    if (batch === undefined) return false
    // An earlier attempt may have anchored the batch, and failed before it stored the receipt.
    const known = earlier === undefined ? undefined : await this.#receiptOf(earlier)
    const receipt = known ?? (await this.#submit(batch))
    await this.#store.update((change) => {
      const { counts } = change
      change.delete(KEYS.sealed)
      change.put(KEYS.batch(batch.lastPage), { ...batch, ...anchoredBy(receipt) })
      change.put(KEYS.done(counts.done.next), { doneMs: Date.now(), batch })
      counts.done.next += 1
      counts.pages.first = batch.lastPage + 1
      counts.paged -= batch.count
    })
    this.#events.anchored(batch.count)
    return true
  }

  /** Anchors a batch's root again, after a network recovery has discarded its block. */
  async anchorAgain({ firstPage, lastPage, count, root }: Batch): Promise<void> {
    const batch = { firstPage, lastPage, count, root, organization: this.#network.organization }
    const anchored = anchoredBy(await this.#submit(batch))
    await this.#store.update((change) => change.put(KEYS.batch(lastPage), { ...batch, ...anchored }))
    this.#events.anchored(count)
  }

  /**
   * Chooses the pages of the next batch and stores that choice. Returns `undefined` if the batch should wait for more
   * records.
   */
  async #seal(flushBelowPage: number): Promise<Batch | undefined> {
    const store = this.#store
    const { batchSize, waitMs } = this.#options
    const { paged, pages } = store.counts
    const { writtenMs } = await store.read((rows) => need(rows, KEYS.leaves(pages.first)))
    const mayWait = pages.first >= flushBelowPage && Math.abs(Date.now() - writtenMs) < waitMs
    if (paged < batchSize && mayWait) return undefined
    let lastPage = pages.first - 1
    // Add pages as long as they fit. The first page is always included, even if it exceeds the batch size.
    let count = 0
    while (count < batchSize && lastPage + 1 < pages.next) {
      const numbers = numbersIn({ first: lastPage + 1, next: Math.min(lastPage + 1 + PAGES_AT_ONCE, pages.next) })
      for (const page of await store.needAll(numbers.map(KEYS.leaves))) {
        if (count === 0 || count + page.count <= batchSize) lastPage += 1
        count += page.count
      }
    }
    const span = { firstPage: pages.first, lastPage }
    const batch = { ...span, ...(await treeOf(store, span)).statement, organization: this.#network.organization }
    await store.update((change) => change.put(KEYS.sealed, batch))
    return batch
  }

  async #submit(batch: Batch): Promise<VerifiedReceipt> {
    const { client, organization } = this.#network
    const receipt = await client.submit('pki', 'anchorRecords', { root: batch.root, count: batch.count })
    if (receipt.status === 'done') return receipt
    const isKnown = receipt.code === 'pki/already-anchored'
    const first = isKnown ? await this.#receiptOf({ ...batch, organization }, receipt.height) : undefined
    if (first === undefined) throw EtalonError.reported(receipt.code, receipt.detail)
    return first
  }

  /** Returns the receipt of the transaction that anchored a batch, or `undefined` if none is found. */
  async #receiptOf({ organization, root }: Batch, minHeight = 0): Promise<VerifiedReceipt | undefined> {
    const { client } = this.#network
    const { value } = await client.state(anchoredRootStateKey(organization, root), { minHeight })
    if (value === undefined) return undefined
    const { transaction, height } = value as { readonly transaction: string; readonly height: number }
    return await client.receipt(transaction, { minHeight: height })
  }
}
