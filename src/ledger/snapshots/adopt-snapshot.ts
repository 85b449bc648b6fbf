import { toHex } from '../../base/bytes.ts'
import { stateKeyHash } from '../../base/crypto/sparse-merkle.ts'
import type { CryptoSuite } from '../../base/crypto/suite.ts'
import {
  decodeChunk,
  decodeManifest,
  decodeWholeBlock,
  encodeManifest,
  type SnapshotManifest,
  type WholeBlock,
} from '../../protocol/codec/snapshot.ts'
import type { Height } from '../../protocol/types/index.ts'
import { BlockStore, putRow, transactionsOf } from '../blocks/block-store.ts'
import { Extent } from '../blocks/extent.ts'
import { corrupt } from '../corrupt.ts'
import {
  chunkKey,
  heightKey,
  heightRange,
  metaKey,
  readHeight,
  spaceRange,
  stateHashKey,
  stateKey,
  writeHeight,
} from '../keyspaces.ts'
import { putFormat } from '../ledger-format.ts'
import { clearSynced, type Database, SYNCED } from '../level/database.ts'
import { readRow } from '../level/rows.ts'
import type { Databases } from '../level/storage.ts'
import { putPages } from '../state/page-journal.ts'
import { type IndexSizes, TransactionIndex } from '../transactions/transaction-index.ts'
import { chunkName, clearFetched } from './fetched-snapshot.ts'
import { foldChunks, openChunk } from './snapshot-tree.ts'

type Sha256 = CryptoSuite['sha256']

/** A snapshot whose parts were all fetched and verified. */
export interface Adoption {
  readonly manifest: SnapshotManifest
  /** First height of the blocks in the snapshot. */
  readonly first: Height
}

/**
 * Replaces the state with a fetched snapshot's, and adds the snapshot's blocks above the ledger's own (rule H1). It
 * first writes an `install` marker. After a crash, the marker and the fetched data are still there, so the next startup
 * can finish the job.
 */
export async function adoptSnapshot(
  databases: Databases,
  sha256: Sha256,
  plan: Adoption,
  sizes?: IndexSizes,
): Promise<void> {
  const database = databases.main
  const batch = database.batch()
  putRow(batch, metaKey('install'), encodePlan(plan))
  Extent.read(database).put(batch, database, true)
  await batch.write(SYNCED)
  await finishAdoption(databases, sha256, plan, sizes)
}

/** Performs an adoption whose marker is already on disk. Every step is idempotent. */
export async function finishAdoption(
  databases: Databases,
  sha256: Sha256,
  { manifest, first: fetchedFrom }: Adoption,
  sizes?: IndexSizes,
): Promise<void> {
  const database = databases.main
  const blocks = new BlockStore(databases, sha256)
  const { height: last } = manifest.sealed.header
  // Without a `history` row, this adoption was started by release 0.6.0 or older. Those releases delete the old chain,
  // and may already have deleted a part of it.
  const keepsChain = readRow(database, metaKey('history')) !== undefined
  if (!keepsChain) await clearChain(database, last)
  const tip = keepsChain ? (blocks.tip()?.height ?? 0) : 0
  const first = Math.max(fetchedFrom, tip + 1)
  const extent = (keepsChain ? Extent.read(database) : Extent.WHOLE).withSnapshot(tip, first, last)
  await replaceState(database, sha256, manifest)
  const index = new TransactionIndex(tip, { reader: () => database, blocks, paged: () => extent.paged }, sizes)
  for (let height = first; height <= last; height++) {
    await addBlock(database, blocks, index, readFetched(database, sha256, height))
  }
  await switchTo(database, blocks, manifest, extent)
  await clearFetched(database)
}

/** Returns an adoption that a crash interrupted, or `undefined`. */
export function interruptedAdoption(database: Database, sha256: Sha256): Adoption | undefined {
  const row = readRow(database, metaKey('install'))
  if (row === undefined) return undefined
  const manifest = row.length < 8 ? undefined : decodeManifest(sha256, row.subarray(8))
  if (manifest === undefined) throw corrupt('the meta row "install" is malformed.')
  return { manifest, first: readHeight(row, 0) }
}

function encodePlan({ manifest, first }: Adoption): Buffer {
  const height = Buffer.allocUnsafe(8)
  writeHeight(height, first, 0)
  return Buffer.concat([height, encodeManifest(manifest)])
}

async function replaceState(database: Database, sha256: Sha256, manifest: SnapshotManifest): Promise<void> {
  for (const space of ['state', 'stateHash', 'tree', 'journal'] as const) await clearSynced(database, spaceRange(space))
  const folded = foldChunks(sha256, manifest.chunks)
  if (folded === undefined || toHex(folded.root) !== manifest.sealed.header.stateRoot) {
    throw corrupt('the chunks of the fetched snapshot do not match its state root.')
  }
  for (const root of manifest.chunks) {
    const row = readRow(database, chunkKey(chunkName(root)))
    const chunk = row && decodeChunk(row)
    const opened = chunk && openChunk(sha256, root, chunk)
    if (chunk === undefined || opened === undefined) throw corrupt(`chunk ${root.path} of the snapshot is lost.`)
    const batch = database.batch()
    for (const { key, value } of chunk.rows) {
      putRow(batch, stateKey(key), value)
      putRow(batch, stateHashKey(stateKeyHash(sha256, key)), Buffer.from(key))
    }
    putPages(batch, opened.pages)
    await batch.write(SYNCED)
  }
  const batch = database.batch()
  putPages(batch, folded.pages)
  putFormat(batch, database, { hasJournal: false })
  await batch.write(SYNCED)
}

async function clearChain(database: Database, last: Height): Promise<void> {
  for (const space of ['header', 'certificate'] as const) await clearSynced(database, heightRange(space, 1, last + 1))
  await clearSynced(database, spaceRange('index'))
  const batch = database.batch()
  batch.del(metaKey('index'))
  await batch.write(SYNCED)
}

async function addBlock(
  database: Database,
  blocks: BlockStore,
  index: TransactionIndex,
  { record, receipts }: WholeBlock,
): Promise<void> {
  const { sealed } = record
  // Skip a block that an interrupted attempt has already written and indexed.
  if (sealed.header.height <= index.end) return
  await blocks.contents.write([{ ...record, receipts }])
  const batch = database.batch()
  blocks.putBlockRows(batch, record)
  const written = index.stage(batch, [{ sealed, transactions: transactionsOf(receipts) }])
  await batch.write(SYNCED)
  written()
}

function readFetched(database: Database, sha256: Sha256, height: Height): WholeBlock {
  const row = readRow(database, heightKey('fetched', height))
  const block = row && decodeWholeBlock(sha256, row)
  if (block === undefined) throw corrupt(`block ${height} of the snapshot is lost.`)
  return block
}

/** Commits the adoption: moves the tip to the snapshot and removes the marker, in one atomic write. */
async function switchTo(
  database: Database,
  blocks: BlockStore,
  manifest: SnapshotManifest,
  extent: Extent,
): Promise<void> {
  const batch = database.batch()
  blocks.putTip(batch, manifest.sealed)
  blocks.putCertificate(batch, manifest.finality)
  extent.put(batch, database)
  putRow(batch, metaKey('views'), manifest.views)
  batch.del(metaKey('install'))
  await batch.write(SYNCED)
}
