import { unlessDamaged } from '../../base/damage.ts'
import type { WholeBlock } from '../../protocol/codec/snapshot.ts'
import type { NewBlock } from '../../protocol/ports.ts'
import {
  type Digest,
  type Finality,
  type FinalityCertificate,
  type Height,
  hasHeight,
  LIMITS,
  type SealedHeader,
} from '../../protocol/types/index.ts'
import type { DamageMarks } from '../damage/marks.ts'
import type { HeightSpace } from '../keyspaces.ts'
import { type BlockStore, missing } from './block-store.ts'
import type { Extent } from './extent.ts'
import { Recent } from './recent.ts'

/** Maximum number of headers, and of certificates, kept in memory. */
const RECENT_BLOCKS_MAX = 512

/**
 * Reads the ledger's blocks, and caches recent headers and certificates.
 *
 * Invariants:
 * - Only blocks in the extent, up to the last completed write, are visible.
 * - A read that hits damage marks its block (rule H5).
 */
export class WrittenChain {
  readonly #blocks: BlockStore
  readonly #marks: DamageMarks
  readonly #headers = new Recent<SealedHeader>(RECENT_BLOCKS_MAX)
  readonly #certificates = new Recent<FinalityCertificate>(RECENT_BLOCKS_MAX)
  #tip: SealedHeader
  /**
   * The heights that readers may access. Pruning shrinks it before deleting, and backfill grows it after writing, so
   * readers never look for a missing row.
   */
  extent: Extent

  constructor(blocks: BlockStore, marks: DamageMarks, tip: SealedHeader, extent: Extent) {
    this.#marks = marks
    this.#blocks = blocks
    this.#tip = tip
    this.extent = extent
    this.#headers.set(tip.header.height, tip)
  }

  get tip(): SealedHeader {
    return this.#tip
  }

  /** Makes a run visible to readers, once its write has completed. */
  advance(run: readonly NewBlock[]): void {
    for (const { sealed, certificate } of run) {
      this.#headers.set(sealed.header.height, sealed)
      if (certificate !== undefined) this.#certificates.set(certificate.cid, certificate)
      this.#tip = sealed
    }
  }

  header(height: Height): SealedHeader | undefined {
    if (!this.has(height) || (height > 0 && !hasHeight(this.extent.headers, height))) return undefined
    return this.#headers.get(height) ?? this.#required('header', height, () => this.#blocks.header(height))
  }

  #required<T>(space: HeightSpace, height: Height, read: () => T | undefined): T {
    return this.#marks.readingBlock(height, () => {
      const value = read()
      if (value === undefined) throw missing(space, height)
      return value
    })
  }

  receipts(height: Height): readonly Uint8Array[] | undefined {
    if (!this.has(height)) return undefined
    if (height === 0) return []
    if (!hasHeight(this.extent.blocks, height)) return undefined
    return this.#required('content', height, () => this.#blocks.receipts(height))
  }

  certificate(height: Height): FinalityCertificate | undefined {
    if (!this.has(height)) return undefined
    return this.#certificates.get(height) ?? this.#marks.readingBlock(height, () => this.#blocks.certificate(height))
  }

  finality(height: Height): Finality | undefined {
    if (height < 1 || this.header(height) === undefined) return undefined
    return this.#required('certificate', height, () => this.#finality(height))
  }

  #finality(height: Height): Finality | undefined {
    const headers: SealedHeader[] = []
    for (;;) {
      const certificate = this.certificate(height + headers.length)
      if (certificate !== undefined) return { headers, certificate }
      const above = headers.length < LIMITS.windowMax ? this.header(height + headers.length + 1) : undefined
      if (above === undefined) return undefined
      headers.push(above)
    }
  }

  whole(height: Height): WholeBlock | undefined {
    const sealed = this.header(height)
    if (sealed === undefined || !hasHeight(this.extent.blocks, height)) return undefined
    const { body, receipts } = this.#required('content', height, () => this.#blocks.contents.get(height))
    const certificate = unlessDamaged(() => this.certificate(height))
    return { record: { sealed, body, ...(certificate === undefined ? {} : { certificate }) }, receipts }
  }

  /**
   * Returns whether a height is at or below the tip. Rows of a write in progress may already exist, but stay hidden
   * until it completes.
   */
  has(height: Height): boolean {
    return height >= 0 && height <= this.#tip.header.height
  }

  expectedHash(height: Height): Digest | undefined {
    if (!this.has(height)) return undefined
    if (height === this.#tip.header.height) return this.#tip.hash
    return (
      unlessDamaged(() => this.header(height + 1)?.header.previous) ??
      unlessDamaged(() => this.certificate(height)?.header) ??
      unlessDamaged(() => this.header(height)?.hash)
    )
  }
}
