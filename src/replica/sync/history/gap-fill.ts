import type { BlockRequest } from '../../../protocol/codec/download.ts'
import type { WholeBlock } from '../../../protocol/codec/snapshot.ts'
import type { Ledger } from '../../../protocol/ports.ts'
import {
  countHeights,
  difference,
  type Height,
  type HeightRange,
  type HeightRanges,
  heightsFrom,
  type SealedHeader,
} from '../../../protocol/types/index.ts'
import type { ReplicaContext } from '../../context.ts'
import type { Ingress } from '../../peering/index.ts'
import { type Anchor, BlockDescent } from '../transfer/block-descent.ts'

/**
 * Verifies and writes the blocks for one gap in the ledger, from a single untrusted source (rule H2).
 *
 * Invariant: blocks are accepted in descending height order, and only if they are proven final and agree with the
 * stored headers.
 */
export class GapFill {
  readonly #ledger: Ledger
  readonly #lowest: Height
  readonly #descent: BlockDescent
  /** Blocks that are verified but not written yet, in descending height order. */
  #verified: WholeBlock[] = []

  /**
   * @param gap missing heights that the source claims to have
   * @param offered all heights that it claims to have
   */
  constructor(
    context: ReplicaContext,
    { ledger, ingress }: { readonly ledger: Ledger; readonly ingress: Ingress },
    gap: HeightRange,
    offered: HeightRanges,
  ) {
    this.#ledger = ledger
    this.#lowest = gap.from
    // Start just below the nearest stored certificate, rather than at the top of the gap. Replicas keep certificates
    // for different heights, and an earlier source may have withheld some. Starting lower could leave too many blocks
    // between this source's first certificate and the stored one.
    const certified = ledger.finality(gap.to + 1)?.certificate.cid ?? gap.to + 1
    const first = Math.min(certified - 1, offered.find(({ to }) => to >= gap.to)?.to ?? gap.to)
    this.#descent = new BlockDescent(context, ingress, first, anchorAt(ledger, first))
  }

  /** Height of the block that must come next. */
  get next(): Height {
    return this.#descent.next
  }

  get isDone(): boolean {
    return this.next < this.#lowest
  }

  request(blocksMax: number): BlockRequest {
    return this.#descent.request(this.#lowest, blocksMax)
  }

  /**
   * Verifies an encoded block, or a part of one. Must not be called again after a failure.
   * @returns `fork` if the block is proven final, but contradicts a header in the ledger
   */
  take(bytes: Uint8Array): 'taken' | 'invalid' | 'fork' {
    const block = this.#descent.take(bytes)
    if (block === undefined) return 'invalid'
    if (block === 'part') return 'taken'
    if (this.#contradicts(block.record.sealed)) return 'fork'
    this.#verified.push(block)
    return 'taken'
  }

  #contradicts({ hash, header: { height, previous } }: SealedHeader): boolean {
    const [own, below] = [this.#ledger.header(height), this.#ledger.header(height - 1)]
    return (own !== undefined && own.hash !== hash) || (below !== undefined && below.hash !== previous)
  }

  /** Writes the blocks verified so far. @returns how many of them are new */
  async write(): Promise<number> {
    const blocks = this.#verified
    this.#verified = []
    const to = blocks[0]?.record.sealed.header.height
    if (to === undefined) return 0
    const added = difference(heightsFrom(to - blocks.length + 1, to), this.#ledger.held())
    await this.#ledger.fill(blocks)
    return countHeights(added)
  }
}

/**
 * Returns the block hash at `height` and the height of the certificate that covers it, if the stored headers prove
 * them.
 */
function anchorAt(ledger: Ledger, height: Height): Anchor | undefined {
  const own = ledger.header(height)
  const above = ledger.header(height + 1)
  const hash = own?.hash ?? above?.header.previous
  const finality = ledger.finality(own === undefined ? height + 1 : height)
  return hash === undefined || finality === undefined ? undefined : { hash, certified: finality.certificate.cid }
}
