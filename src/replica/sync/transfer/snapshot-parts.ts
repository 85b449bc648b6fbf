import type { BlockRequest } from '../../../protocol/codec/download.ts'
import {
  type ChunkRoot,
  decodeChunk,
  decodeWholeBlock,
  encodeWholeBlock,
  isOversized,
  type SnapshotManifest,
} from '../../../protocol/codec/snapshot.ts'
import type { BlockRecord, Height } from '../../../protocol/types/index.ts'
import type { Dependencies } from '../dependencies.ts'
import type { Verdict } from '../fetch-job.ts'
import { BlockDescent } from './block-descent.ts'
import { inSnapshotWindow } from './snapshot-window.ts'

export interface SnapshotPartsModules extends Pick<Dependencies, 'context' | 'counters' | 'ledger'> {
  readonly peering: Pick<Dependencies['peering'], 'ingress'>
}

export const byPath = (roots: readonly ChunkRoot[]): Map<string, ChunkRoot> =>
  new Map(roots.map((root) => [root.path, root]))

/**
 * Verifies and stages a snapshot's chunks, and the recent blocks that accompany it, whether they come from peers or
 * from a file. The blocks' receipts are needed to detect duplicate transactions.
 *
 * Invariant: the accepted blocks form a gapless hash chain down from the snapshot's header.
 */
export class SnapshotParts {
  readonly manifest: SnapshotManifest
  /** Chunks that have not arrived, by path. */
  readonly missing: Map<string, ChunkRoot>
  readonly #modules: SnapshotPartsModules
  readonly #descent: BlockDescent
  /** Number of blocks received so far that are older than the deduplication window. */
  #below = 0
  #done = false

  /** @param manifest a verified manifest */
  constructor(modules: SnapshotPartsModules, manifest: SnapshotManifest, missing: readonly ChunkRoot[]) {
    const { hash, header } = manifest.sealed
    this.manifest = manifest
    this.missing = byPath(missing)
    this.#modules = modules
    // The certificate of the snapshot's own block comes with the manifest.
    this.#descent = new BlockDescent(modules.context, modules.peering.ingress, header.height, {
      hash,
      certified: header.height,
    })
    this.#resume()
  }

  /** Height of the lowest block, or `undefined` until all chunks and blocks have arrived. */
  get first(): Height | undefined {
    return this.#done && this.missing.size === 0 ? this.#descent.next + 1 : undefined
  }

  /** Returns the next heights to fetch, or `undefined` if the blocks are complete. */
  nextBlocks(blocksMax?: number): BlockRequest | undefined {
    return this.#done ? undefined : this.#descent.request(1, blocksMax)
  }

  /** Skips the blocks that an earlier transfer has already verified and staged. */
  #resume(): void {
    while (!this.#done) {
      const bytes = this.#modules.ledger.staging.block(this.#descent.next)
      const block = bytes && decodeWholeBlock(this.#modules.context.sha256, bytes)
      if (block === undefined || !this.#descent.resume(block.record)) return
      this.#count(block.record)
    }
  }

  /** @param expected the chunks that may occur, by path. Each is removed as it arrives, so a duplicate is invalid */
  async takeChunks(chunks: readonly Uint8Array[], expected: Map<string, ChunkRoot>): Promise<Verdict> {
    const { counters, ledger, peering } = this.#modules
    for (const bytes of chunks) {
      const chunk = decodeChunk(bytes)
      const root = chunk && expected.get(chunk.path)
      const isWanted = chunk !== undefined && root !== undefined && !isOversized(chunk)
      if (!isWanted || !(await ledger.staging.putChunk(root, chunk))) {
        peering.ingress.reject('bad-chunk')
        return 'invalid'
      }
      expected.delete(root.path)
      this.missing.delete(root.path)
      counters.add('snapshot.chunks')
      counters.add('snapshot.bytes', bytes.length)
    }
    return chunks.length === 0 ? 'useless' : 'useful'
  }

  async takeBlocks(blocks: readonly Uint8Array[]): Promise<Verdict> {
    for (const bytes of blocks) {
      if (this.#done) break
      const block = this.#descent.take(bytes)
      if (block === undefined) return 'invalid'
      if (block === 'part') continue
      await this.#modules.ledger.staging.putBlock(block.record.sealed.header.height, encodeWholeBlock(block))
      this.#count(block.record)
    }
    return blocks.length === 0 ? 'useless' : 'useful'
  }

  #count({ sealed: { header } }: BlockRecord): void {
    const { dedupWindowMs } = this.#modules.context.genesis.parameters
    if (header.timeMs < this.manifest.sealed.header.timeMs - dedupWindowMs) this.#below += 1
    this.#done = header.height === 1 || !inSnapshotWindow(this.#modules.context, this.#below)
  }
}
