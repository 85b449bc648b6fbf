import { toHex } from '../../base/bytes.ts'
import type { CryptoSuite } from '../../base/crypto/suite.ts'
import { type ChunkRoot, encodeChunk, type StateChunk } from '../../protocol/codec/snapshot.ts'
import type { SnapshotStaging } from '../../protocol/ports.ts'
import type { Height } from '../../protocol/types/index.ts'
import { putRow } from '../blocks/block-store.ts'
import { chunkKey, heightKey, keyText, spaceRange } from '../keyspaces.ts'
import { clearSynced, type Database, SYNCED } from '../level/database.ts'
import { readRow } from '../level/rows.ts'
import { foldChunks, openChunk } from './snapshot-tree.ts'

/** Runs a write under the ledger's write lock. If it fails, the ledger refuses all further writes. */
type Write = (task: () => Promise<void>) => Promise<void>

export const chunkName = ({ path, slot }: ChunkRoot): string => `${path}:${toHex(slot)}`

/**
 * Stages the parts of a snapshot as they are fetched, so that a transfer survives a restart. Chunks are
 * content-addressed, so any snapshot with the same subtree can reuse them.
 *
 * Invariants: a chunk is stored only if it matches its root, and staged rows do not affect the ledger until they are
 * adopted.
 */
export class FetchedSnapshot implements SnapshotStaging {
  readonly #database: Database
  readonly #sha256: CryptoSuite['sha256']
  readonly #write: Write

  constructor(database: Database, sha256: CryptoSuite['sha256'], write: Write) {
    this.#write = write
    this.#database = database
    this.#sha256 = sha256
  }

  rootOf(chunks: readonly ChunkRoot[]): string | undefined {
    const folded = foldChunks(this.#sha256, chunks)
    return folded && toHex(folded.root)
  }

  async missing(chunks: readonly ChunkRoot[]): Promise<readonly ChunkRoot[]> {
    const wanted = new Map(chunks.map((root) => [chunkName(root), root]))
    await this.#write(async () => {
      const stale = this.#database.batch()
      for await (const key of this.#database.keys(spaceRange('chunk'))) {
        const name = keyText(key)
        if (wanted.has(name)) wanted.delete(name)
        else stale.del(key)
      }
      await stale.write(SYNCED)
    })
    return [...wanted.values()]
  }

  async putChunk(root: ChunkRoot, chunk: StateChunk): Promise<boolean> {
    if (openChunk(this.#sha256, root, chunk) === undefined) return false
    await this.#put(chunkKey(chunkName(root)), encodeChunk(chunk))
    return true
  }

  async putBlock(height: Height, bytes: Uint8Array): Promise<void> {
    await this.#put(heightKey('fetched', height), bytes)
  }

  async #put(key: Buffer, payload: Uint8Array): Promise<void> {
    const batch = this.#database.batch()
    putRow(batch, key, payload)
    await this.#write(() => batch.write(SYNCED))
  }

  block(height: Height): Uint8Array | undefined {
    return readRow(this.#database, heightKey('fetched', height))
  }

  async clear(): Promise<void> {
    await this.#write(() => clearFetched(this.#database))
  }
}

export async function clearFetched(database: Database): Promise<void> {
  await clearSynced(database, spaceRange('chunk'))
  await clearSynced(database, spaceRange('fetched'))
}
