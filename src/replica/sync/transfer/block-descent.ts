import type { BlockRequest } from '../../../protocol/codec/download.ts'
import type { WholeBlock } from '../../../protocol/codec/snapshot.ts'
import { type BlockRecord, type Digest, type Height, LIMITS } from '../../../protocol/types/index.ts'
import type { ReplicaContext } from '../../context.ts'
import type { Ingress } from '../../peering/index.ts'
import { BlockAssembler } from './block-parts.ts'

/** What is already proven about the next block to verify: its hash, and where the certificate that covers it is. */
export interface Anchor {
  readonly hash: Digest
  /** Lowest height with a known certificate, at or above that block. */
  readonly certified: Height
}

/**
 * Verifies blocks without executing them. It works from the highest block down, because each header contains its
 * parent's hash. Certificates and batch signatures are not covered by that hash chain, so they are verified separately.
 *
 * Invariant: every returned block is linked by hashes to a verified certificate in the same view, at most
 * `LIMITS.windowMax` heights above it.
 */
export class BlockDescent {
  readonly #context: ReplicaContext
  readonly #ingress: Ingress
  readonly #assembler: BlockAssembler
  #next: Height
  #anchor: Anchor | undefined

  /**
   * @param anchor what is proven about block `first`. Without an anchor, blocks are skipped until one has its own valid
   * certificate
   */
  constructor(context: ReplicaContext, ingress: Ingress, first: Height, anchor: Anchor | undefined) {
    this.#context = context
    this.#ingress = ingress
    this.#assembler = new BlockAssembler(context, ingress)
    this.#next = first
    this.#anchor = anchor
  }

  /** Height of the block that must come next. */
  get next(): Height {
    return this.#next
  }

  /**
   * Returns the next request for a peer: the remaining parts of an incomplete block, or else the next blocks, down to
   * `lowest` at most.
   */
  request(lowest: Height, blocksMax: number = LIMITS.fetchBlocksMax): BlockRequest {
    return this.#assembler.wanted ?? { fromHeight: Math.max(lowest, this.#next - blocksMax + 1), toHeight: this.#next }
  }

  /**
   * Verifies an encoded block, or a part of one.
   * @returns the block once it is complete, or `undefined` if the bytes are invalid or unexpected. Returns `part` if
   * more must follow, or if the block was skipped because no certificate covers it
   */
  take(bytes: Uint8Array): WholeBlock | 'part' | undefined {
    let isSkipped = false
    const block = this.#assembler.take(bytes, (record) => {
      isSkipped = this.#anchor === undefined && record.certificate === undefined
      if (isSkipped) return undefined
      return this.#fits(record) ? record.sealed.hash : this.#ingress.reject('bad-snapshot')
    })
    if (isSkipped) this.#next -= 1
    if (typeof block !== 'object') return isSkipped ? 'part' : block
    // Check again, because the expected height may have changed since this block's first part arrived.
    return this.resume(block.record) ? block : this.#ingress.reject('bad-snapshot')
  }

  /** Advances past a block that was verified earlier. @returns false if it is not the expected next block */
  resume(record: BlockRecord): boolean {
    const isNext = this.#fits(record)
    if (isNext) this.#pass(record)
    return isNext
  }

  /**
   * Returns whether a block is the expected next one, and has a certificate of its own or close enough above it. A
   * source that withheld certificates would leave the ledger unverifiable.
   */
  #fits({ sealed, certificate }: BlockRecord): boolean {
    const height = this.#next
    if (this.#anchor === undefined) return sealed.header.height === height && certificate !== undefined
    const { hash, certified } = this.#anchor
    if (sealed.hash !== hash) return false
    if (certificate !== undefined || certified === height) return true
    const { views } = this.#context
    const endsView = views.at(height) !== views.at(height + 1)
    return !endsView && certified - height <= LIMITS.windowMax
  }

  #pass({ sealed, certificate }: BlockRecord): void {
    const certified = certificate === undefined && this.#anchor !== undefined ? this.#anchor.certified : this.#next
    this.#anchor = { hash: sealed.header.previous, certified }
    this.#next -= 1
  }
}
