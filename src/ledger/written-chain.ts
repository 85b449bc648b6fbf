import type { WholeBlock } from '../protocol/codec/snapshot.js'
import type { NewBlock } from '../protocol/ports.js'
import {
  type Digest,
  type Finality,
  type FinalityCertificate,
  type Height,
  hasHeight,
  LIMITS,
  type SealedHeader,
} from '../protocol/types/index.js'
import { type BlockStore, missing } from './block-store.js'
import type { Extent } from './extent.js'
import { Recent } from './recent.js'

/** Maximum number of headers, and of certificates, kept in memory. */
const RECENT_BLOCKS_MAX = 512

/** Reads the blocks that a ledger shows: those in its extent, up to the newest acknowledged one. */
export class WrittenChain {
  readonly #blocks: BlockStore
  readonly #headers = new Recent<SealedHeader>(RECENT_BLOCKS_MAX)
  readonly #certificates = new Recent<FinalityCertificate>(RECENT_BLOCKS_MAX)
  #tip: SealedHeader
  /** Pruning changes it before its write, and filling afterwards, so readers never look for a missing row. */
  extent: Extent

  constructor(blocks: BlockStore, tip: SealedHeader, extent: Extent) {
    this.#blocks = blocks
    this.#tip = tip
    this.extent = extent
    this.#headers.set(tip.header.height, tip)
  }

  get tip(): SealedHeader {
    return this.#tip
  }

  /** Shows a run whose write has been acknowledged. */
  advance(run: readonly NewBlock[]): void {
    for (const { sealed, certificate } of run) {
      this.#headers.set(sealed.header.height, sealed)
      if (certificate !== undefined) this.#certificates.set(certificate.cid, certificate)
      this.#tip = sealed
    }
  }

  header(height: Height): SealedHeader | undefined {
    if (!this.has(height) || (height > 0 && !hasHeight(this.extent.headers, height))) return undefined
    const recent = this.#headers.get(height)
    if (recent !== undefined) return recent
    const sealed = this.#blocks.header(height)
    if (sealed === undefined) throw missing('header', height)
    return sealed
  }

  receipts(height: Height): readonly Uint8Array[] | undefined {
    if (!this.has(height)) return undefined
    if (height === 0) return []
    if (!hasHeight(this.extent.blocks, height)) return undefined
    const receipts = this.#blocks.receipts(height)
    if (receipts === undefined) throw missing('content', height)
    return receipts
  }

  certificate(height: Height): FinalityCertificate | undefined {
    if (!this.has(height)) return undefined
    return this.#certificates.get(height) ?? this.#blocks.certificate(height)
  }

  finality(height: Height): Finality | undefined {
    if (height < 1 || this.header(height) === undefined) return undefined
    const headers: SealedHeader[] = []
    for (;;) {
      const certificate = this.certificate(height + headers.length)
      if (certificate !== undefined) return { headers, certificate }
      const above = headers.length < LIMITS.windowMax ? this.header(height + headers.length + 1) : undefined
      if (above === undefined) throw missing('certificate', height)
      headers.push(above)
    }
  }

  whole(height: Height): WholeBlock | undefined {
    const sealed = this.header(height)
    if (sealed === undefined || !hasHeight(this.extent.blocks, height)) return undefined
    const content = this.#blocks.contents.get(height)
    if (content === undefined) throw missing('content', height)
    const { body, receipts } = content
    const certificate = this.certificate(height)
    return { record: { sealed, body, ...(certificate === undefined ? {} : { certificate }) }, receipts }
  }

  /** Rows of a block that is being written may exist already. They are hidden until the write is acknowledged. */
  has(height: Height): boolean {
    return height >= 0 && height <= this.#tip.header.height
  }

  expectedHash(height: Height): Digest | undefined {
    if (!this.has(height)) return undefined
    if (height === this.#tip.header.height) return this.#tip.hash
    if (hasHeight(this.extent.headers, height + 1)) return this.#blocks.header(height + 1)?.header.previous
    // No header follows the last one below a gap, but it has its own certificate.
    return this.#blocks.certificate(height)?.header
  }
}
