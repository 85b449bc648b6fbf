import type { BlockRequest } from '../../protocol/codec/download.js'
import { decodeWholeBlock, encodeWholeBlock } from '../../protocol/codec/snapshot.js'
import type { Ledger } from '../../protocol/ports.js'
import type { BlockRecord, Height, SealedHeader } from '../../protocol/types/index.js'
import type { ReplicaContext } from '../context.js'
import type { Ingress } from '../intake/ingress.js'
import { BlockDescent } from './block-descent.js'
import type { Verdict } from './fetch-job.js'
import { inSnapshotWindow } from './snapshot-window.js'

/**
 * Verifies and stages the recent blocks that accompany a snapshot. Their receipts are needed to detect duplicate
 * transactions.
 *
 * Invariant: the accepted blocks form a gapless hash chain down from the snapshot's header.
 */
export class SnapshotBlocks {
  readonly #context: ReplicaContext
  readonly #ledger: Ledger
  readonly #snapshot: SealedHeader
  readonly #descent: BlockDescent
  /** Number of blocks received so far that are older than the deduplication window. */
  #below = 0
  #done = false

  constructor(
    context: ReplicaContext,
    { ledger, ingress }: { readonly ledger: Ledger; readonly ingress: Ingress },
    snapshot: SealedHeader,
  ) {
    const { height } = snapshot.header
    this.#context = context
    this.#ledger = ledger
    this.#snapshot = snapshot
    // The certificate of the snapshot's own block comes with the manifest.
    this.#descent = new BlockDescent(context, ingress, height, { hash: snapshot.hash, certified: height })
    this.#resume()
  }

  /** Height of the lowest block, or `undefined` until all blocks have arrived. */
  get first(): Height | undefined {
    return this.#done ? this.#descent.next + 1 : undefined
  }

  /** Returns the next heights to fetch, or `undefined` if the blocks are complete. */
  next(blocksMax?: number): BlockRequest | undefined {
    return this.#done ? undefined : this.#descent.request(1, blocksMax)
  }

  /** Skips the blocks that an earlier transfer has already verified and staged. */
  #resume(): void {
    while (!this.#done) {
      const bytes = this.#ledger.staging.block(this.#descent.next)
      const block = bytes && decodeWholeBlock(this.#context.sha256, bytes)
      if (block === undefined || !this.#descent.resume(block.record)) return
      this.#count(block.record)
    }
  }

  /** Verifies and stages the blocks of a peer's reply. */
  async take(blocks: readonly Uint8Array[]): Promise<Verdict> {
    if (blocks.length === 0) return 'useless'
    for (const bytes of blocks) {
      if (this.#done) return 'useful'
      const block = this.#descent.take(bytes)
      if (block === undefined) return 'invalid'
      if (block === 'part') continue
      await this.#ledger.staging.putBlock(block.record.sealed.header.height, encodeWholeBlock(block))
      this.#count(block.record)
    }
    return 'useful'
  }

  #count({ sealed: { header } }: BlockRecord): void {
    const { dedupWindowMs } = this.#context.genesis.parameters
    if (header.timeMs < this.#snapshot.header.timeMs - dedupWindowMs) this.#below += 1
    this.#done = header.height === 1 || !inSnapshotWindow(this.#context, this.#below)
  }
}
