import { createHash } from 'node:crypto'
import type { Network } from '../../src/apps/timestamp/collect.ts'
import { nativeSuite } from '../../src/base/crypto/native.ts'
import type { EtalonError } from '../../src/base/errors.ts'
import { sealHeader } from '../../src/protocol/codec/block.ts'
import { type ProvenBlockDocument, provenBlockDocument } from '../../src/protocol/codec/proven-block.ts'
import { certificateOf, type ViewLinkDocument } from '../../src/protocol/codec/view-links.ts'
import type { Digest, Height, ViewId } from '../../src/protocol/types/index.ts'

const CONSTANT = createHash('sha256').digest()
const DIGEST = CONSTANT.toString('hex') as Digest
/** A block builds on its predecessor if that is among the last ones that were read. */
const HASHES_MAX = 4_096

/** Makes blocks when they are read. Their roots and signatures are noise, which compresses as badly as real ones. */
export class SyntheticNetwork implements Network {
  oldest = 1
  finalized = 0
  doubt: EtalonError | undefined
  readonly hashes = new Map<Height, Digest>()
  readonly #bases: Height[] = []

  range(): ReturnType<Network['range']> {
    const { oldest, finalized, doubt } = this
    return Promise.resolve({ oldest, finalized, ...(doubt && { doubt }) })
  }

  async *blocks(from: Height, to: Height): AsyncGenerator<ProvenBlockDocument> {
    for (let height = from; height <= to; height++) yield await Promise.resolve(this.#block(height))
  }

  links(after: ViewId, to: ViewId): readonly ViewLinkDocument[] {
    const recovery = { reason: 'lost disks', timeMs: 0, signatures: [] }
    return this.#bases
      .map((base, i) => ({ ...this.#block(base).proof, view: i + 1, replicas: [], recovery }))
      .slice(after, to)
  }

  /** Replaces the blocks above a height. */
  recover(base: Height): void {
    this.#bases.push(base)
  }

  #block(height: Height): ProvenBlockDocument {
    const view = this.#bases.findLastIndex((base) => base < height) + 1
    const noise = createHash('shake256', { outputLength: 320 }).update(`${view} ${height}`).digest()
    const root = (i: number): Digest => noise.toString('hex', 192 + 32 * i, 224 + 32 * i) as Digest
    const sealed = sealHeader(nativeSuite.sha256, {
      height,
      previous: this.hashes.get(height - 1) ?? DIGEST,
      value: root(0),
      transactionRoot: root(1),
      receiptRoot: root(2),
      stateRoot: root(3),
      timeMs: Date.UTC(2026, 0) + height * 1_000 + noise.readUInt8(0),
      view: DIGEST,
      contracts: DIGEST,
      transactions: noise.readUInt8(1),
    })
    this.hashes.set(height, sealed.hash).delete(height - HASHES_MAX)
    const signatures = [0, 1, 2].map((i) => ({ replica: i, signature: noise.subarray(64 * i, 64 * i + 64) }))
    const certificate = certificateOf(sealed, { view, regency: 0, signatures })
    return provenBlockDocument(CONSTANT, { sealed, finality: { headers: [], certificate }, receipts: [] })
  }
}
