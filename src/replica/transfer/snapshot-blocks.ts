import { decodeWholeBlock, encodeWholeBlock } from '../../protocol/codec/snapshot.js'
import type { Ledger } from '../../protocol/ports.js'
import { type BlockRecord, type Digest, type Height, LIMITS, type SealedHeader } from '../../protocol/types/index.js'
import type { ReplicaContext } from '../context.js'
import type { Ingress } from '../intake/ingress.js'
import { BlockAssembler } from './block-parts.js'
import { inSnapshotWindow } from './snapshot-window.js'

/**
 * The blocks that come with a snapshot. They hold the receipts of recently executed transactions. They are fetched from
 * the snapshot's height down, because each header names the hash of the one below.
 */
export class SnapshotBlocks {
  readonly #context: ReplicaContext
  readonly #ledger: Ledger
  readonly #ingress: Ingress
  readonly #snapshot: SealedHeader
  readonly #assembler: BlockAssembler
  #next: Height
  #expected: Digest
  /** Lowest height so far with its own certificate. That of the snapshot comes with its manifest. */
  #certified: Height
  /** Number of blocks below the dedup window. */
  #below = 0
  #done = false

  constructor(
    context: ReplicaContext,
    { ledger, ingress }: { readonly ledger: Ledger; readonly ingress: Ingress },
    snapshot: SealedHeader,
  ) {
    this.#context = context
    this.#ledger = ledger
    this.#ingress = ingress
    this.#assembler = new BlockAssembler(context, ingress)
    this.#snapshot = snapshot
    this.#next = snapshot.header.height
    this.#expected = snapshot.hash
    this.#certified = snapshot.header.height
    this.#resume()
  }

  /** First height, once all blocks are here. */
  get first(): Height | undefined {
    return this.#done ? this.#next + 1 : undefined
  }

  /** Returns the next heights to fetch, or nothing if the blocks are complete. */
  next(): { readonly fromHeight: Height; readonly toHeight: Height } | undefined {
    if (this.#done) return undefined
    return (
      this.#assembler.wanted ?? {
        fromHeight: Math.max(1, this.#next - LIMITS.fetchBlocksMax + 1),
        toHeight: this.#next,
      }
    )
  }

  /** Skips blocks that an earlier transfer stored after checking them. */
  #resume(): void {
    while (!this.#done) {
      const bytes = this.#ledger.staging.block(this.#next)
      const block = bytes && decodeWholeBlock(this.#context.sha256, bytes)
      if (block === undefined || block.record.sealed.hash !== this.#expected || !this.#isCovered(block.record)) return
      this.#pass(block.record)
    }
  }

  /** @returns `none` if the answer was empty, `bad` if a block was invalid */
  async take(blocks: readonly Uint8Array[]): Promise<'taken' | 'none' | 'bad'> {
    if (blocks.length === 0) return 'none'
    for (const bytes of blocks) {
      if (this.#done) return 'taken'
      const block = this.#assembler.take(bytes, (it) =>
        this.#isCovered(it) ? this.#expected : this.#ingress.reject('bad-snapshot'),
      )
      if (block === undefined) return 'bad'
      if (block === 'part') continue
      await this.#ledger.staging.putBlock(this.#next, encodeWholeBlock(block))
      this.#pass(block.record)
    }
    return 'taken'
  }

  /** Returns whether the block can be proven final later. Without certificates, nobody could verify the ledger. */
  #isCovered({ certificate }: BlockRecord): boolean {
    if (certificate !== undefined || this.#next === this.#snapshot.header.height) return true
    const { views } = this.#context
    const endsView = views.at(this.#next) !== views.at(this.#next + 1)
    return !endsView && this.#certified - this.#next <= LIMITS.windowMax
  }

  #pass({ sealed, certificate }: BlockRecord): void {
    const { timeMs, previous } = sealed.header
    if (certificate !== undefined) this.#certified = this.#next
    const { dedupWindowMs } = this.#context.genesis.parameters
    if (timeMs < this.#snapshot.header.timeMs - dedupWindowMs) this.#below += 1
    this.#next -= 1
    this.#expected = previous
    this.#done = this.#next === 0 || !inSnapshotWindow(this.#context, this.#below)
  }
}
