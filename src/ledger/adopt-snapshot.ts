import { toHex } from '../base/bytes.js'
import { stateKeyHash } from '../base/crypto/sparse-merkle.js'
import type { CryptoSuite } from '../base/crypto/suite.js'
import {
  decodeChunk,
  decodeManifest,
  decodeWholeBlock,
  encodeManifest,
  type SnapshotManifest,
  type WholeBlock,
} from '../protocol/codec/snapshot.js'
import type { Height } from '../protocol/types/index.js'
import { BlockStore, putRow, transactionsOf } from './block-store.js'
import { corrupt } from './corrupt.js'
import type { Database } from './database.js'
import { chunkName, clearFetched } from './fetched-snapshot.js'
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
} from './keyspaces.js'
import { putFormat } from './ledger-format.js'
import { putPages } from './page-journal.js'
import { readRow } from './rows.js'
import { foldChunks, openChunk } from './snapshot-tree.js'
import { clearSynced, type Databases, SYNCED } from './storage.js'
import { type IndexSizes, TransactionIndex } from './transaction-index.js'

type Sha256 = CryptoSuite['sha256']

/** A snapshot whose parts were all fetched and verified. */
export interface Adoption {
  readonly manifest: SnapshotManifest
  /** First height of the blocks in the snapshot. */
  readonly first: Height
}

/**
 * Replaces the state and the chain with those of a fetched snapshot. A marker exists while this runs. After a crash the
 * marker and all fetched data are still there, and the next opening repeats the adoption from the start. The
 * contents of the old chain remain, because it may still be read. The caller removes those below the first block.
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
  await batch.write(SYNCED)
  await replaceState(database, sha256, plan)
  await replaceBlocks(databases, sha256, plan, sizes)
  await switchTo(databases, sha256, plan)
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

async function replaceState(database: Database, sha256: Sha256, { manifest }: Adoption): Promise<void> {
  for (const space of ['state', 'stateHash', 'tree', 'journal'] as const) await clearSynced(database, spaceRange(space))
  const folded = foldChunks(sha256, manifest.chunks)
  if (folded === undefined || toHex(folded.root) !== manifest.sealed.header.stateRoot) {
    throw corrupt('the chunks of the fetched snapshot do not make up its state root.')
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
  putFormat(batch, database, false)
  await batch.write(SYNCED)
}

async function replaceBlocks(databases: Databases, sha256: Sha256, plan: Adoption, sizes?: IndexSizes): Promise<void> {
  const database = databases.main
  const { first, manifest } = plan
  const { height: last } = manifest.sealed.header
  for (const space of ['header', 'certificate'] as const) await clearSynced(database, heightRange(space, 1, last + 1))
  await clearSynced(database, spaceRange('index'))
  const cleared = database.batch()
  cleared.del(metaKey('index'))
  await cleared.write(SYNCED)
  const blocks = new BlockStore(databases, sha256)
  const index = new TransactionIndex(first - 1, { reader: () => database, blocks, oldest: () => first }, sizes)
  for (let height = first; height <= last; height++) {
    const { record, receipts } = readFetched(database, sha256, height)
    await blocks.contents.write([{ ...record, receipts }])
    const batch = database.batch()
    blocks.putBlockRows(batch, record)
    const written = index.stage(batch, [{ sealed: record.sealed, transactions: transactionsOf(receipts) }])
    await batch.write(SYNCED)
    written()
  }
}

function readFetched(database: Database, sha256: Sha256, height: Height): WholeBlock {
  const row = readRow(database, heightKey('fetched', height))
  const block = row && decodeWholeBlock(sha256, row)
  if (block === undefined) throw corrupt(`block ${height} of the snapshot is lost.`)
  return block
}

/** This write makes the snapshot the content of the ledger. */
async function switchTo(databases: Databases, sha256: Sha256, { manifest, first }: Adoption): Promise<void> {
  const blocks = new BlockStore(databases, sha256)
  const batch = databases.main.batch()
  blocks.putTip(batch, manifest.sealed)
  blocks.putCertificate(batch, manifest.finality)
  blocks.putOldest(batch, { block: first, header: first })
  blocks.putExecutedFrom(batch, manifest.sealed.header.height + 1, first)
  putRow(batch, metaKey('views'), manifest.views)
  batch.del(metaKey('install'))
  await batch.write(SYNCED)
}
