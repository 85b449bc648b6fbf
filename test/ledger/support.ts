import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Level } from 'level'
import { MemoryLevel } from 'memory-level'
import { expect } from 'vitest'
import { toHex, utf8 } from '../../src/base/bytes.ts'
import { MerkleTree } from '../../src/base/crypto/merkle.ts'
import { nativeSuite } from '../../src/base/crypto/native.ts'
import { type Database, type LedgerOptions, type LevelLedger, openLedger } from '../../src/ledger/index.ts'
import { stateRootOf } from '../../src/ledger/state/state-tree.ts'
import { encodeReceipt, sealHeader } from '../../src/protocol/codec/block.ts'
import {
  type ChunkRoot,
  encodeWholeBlock,
  type SnapshotManifest,
  type StateChunk,
} from '../../src/protocol/codec/snapshot.ts'
import type { Ledger, NewBlock, StateChange } from '../../src/protocol/ports.ts'
import type { BlockHeader, Digest, FinalityCertificate, Height, SealedHeader } from '../../src/protocol/types/index.ts'

export const suite = nativeSuite
export const { sha256 } = nativeSuite
export const NETWORK: Digest = '11'.repeat(32)
export const digestOf = (text: string): Digest => toHex(sha256(utf8(text)))

export const memoryDatabase = (): Database =>
  new MemoryLevel<Buffer, Buffer>({ keyEncoding: 'buffer', valueEncoding: 'buffer' })

/** The database of a folder, opened without a ledger in order to damage it. */
export const rawDatabase = (path: string): Database =>
  new Level<Buffer, Buffer>(path, { keyEncoding: 'buffer', valueEncoding: 'buffer' })

export async function inFolder<T>(use: (folder: string) => Promise<T>): Promise<T> {
  const folder = await mkdtemp(join(tmpdir(), 'etalon-ledger-'))
  try {
    return await use(folder)
  } finally {
    await rm(folder, { recursive: true, force: true })
  }
}

const EMPTY_HEADER: BlockHeader = {
  height: 0,
  previous: '00'.repeat(32),
  value: '00'.repeat(32),
  transactionRoot: digestOf('no transactions'),
  receiptRoot: toHex(new MerkleTree(sha256, []).root),
  stateRoot: '00'.repeat(32),
  timeMs: 1_700_000_000_000,
  view: digestOf('view'),
  contracts: digestOf('contracts'),
  transactions: 0,
}

export const genesisChanges: readonly StateChange[] = [{ key: 'network/name', value: utf8('test') }]

export function genesisOf(changes: readonly StateChange[] = genesisChanges) {
  return { sealed: sealHeader(sha256, { ...EMPTY_HEADER, stateRoot: stateRootOf(sha256, changes) }), changes }
}

/** So small that a few blocks fill a run of the transaction index, and a few runs are merged. */
const SMALL_INDEX = { transactionsMax: 8, blocksMax: 4, pageBits: 1, mergeBits: 1 }

/** So small that runs of a few keys begin, fill and fold a journal of pages. */
const SMALL_JOURNAL = { pagesMin: 3, bytesMax: 8_192 }

export const openWith = (location: { path: string } | { database: Database }, more: Partial<LedgerOptions> = {}) =>
  openLedger({
    networkId: NETWORK,
    genesis: genesisOf(),
    suite,
    indexSizes: SMALL_INDEX,
    journalSizes: SMALL_JOURNAL,
    ...more,
    ...location,
  })

/** A certificate that matches a header. Its signatures are invalid. */
export function certificateOf({ header, hash }: SealedHeader): FinalityCertificate {
  const signatures = [1, 2, 3].map((replica) => ({ replica, signature: new Uint8Array(64).fill(replica) }))
  return { kind: 'accept', view: 0, cid: header.height, regency: 1, digest: header.value, header: hash, signatures }
}

export interface BlockContent {
  readonly transactions?: number
  readonly changes?: readonly StateChange[]
  /** `false` omits the certificate. */
  readonly certified?: boolean
  /** Hash of the view at the next height. */
  readonly view?: Digest
}

/** Stages and returns the next block above the given one or above the tip. */
export function nextBlock(ledger: Ledger, content: BlockContent = {}, below?: NewBlock): NewBlock {
  const { header, hash } = below?.sealed ?? ledger.tip()
  const height = header.height + 1
  const { transactions: count = 3, changes = [{ key: `height/${height}`, value: utf8(`${height}`) }] } = content
  const transactions = Array.from({ length: count }, (_, i) => digestOf(`transaction ${height} ${i}`))
  const receipts = transactions.map((transaction) =>
    encodeReceipt({ transaction, status: 'done', code: '', detail: '', result: utf8('{}'), events: [] }),
  )
  const staged = ledger.stage(changes, below?.staged)
  const sealed = sealHeader(sha256, {
    ...EMPTY_HEADER,
    height,
    previous: hash,
    value: digestOf(`value ${height}`),
    receiptRoot: toHex(MerkleTree.ofData(sha256, receipts).root),
    stateRoot: staged.root,
    timeMs: header.timeMs + 1,
    view: content.view ?? header.view,
    transactions: count,
  })
  const certificate = content.certified === false ? {} : { certificate: certificateOf(sealed) }
  return { sealed, body: utf8(`body ${height}`), ...certificate, transactions, receipts, staged }
}

/** Consecutive blocks above the tip. The last one has its own certificate. */
export function nextRun(ledger: Ledger, contents: readonly BlockContent[]): NewBlock[] {
  const run: NewBlock[] = []
  for (const [i, content] of contents.entries()) {
    const certified = content.certified ?? i === contents.length - 1
    run.push(nextBlock(ledger, { ...content, certified }, run.at(-1)))
  }
  return run
}

/** Blocks that are written one by one, each with its certificate. */
export async function appendBlocks(ledger: Ledger, count: number, content: BlockContent = {}): Promise<NewBlock[]> {
  const blocks: NewBlock[] = []
  for (let i = 0; i < count; i++) {
    const block = nextBlock(ledger, content)
    await ledger.append([block])
    blocks.push(block)
  }
  return blocks
}

/** A write as requested from the database. */
export interface AskedWrite {
  readonly by: 'put' | 'del' | 'clear' | 'batch' | 'chained batch'
  readonly sync: boolean
}

/**
 * A database that calls `before` ahead of each write. The write fails with the error that `before` throws.
 * @param after called when a batch is written, before its writer learns of it
 */
export function watched(database: Database, before: (write: AskedWrite) => void, after = () => {}): Database {
  const asked = async (by: AskedWrite['by'], options: unknown) =>
    before({ by, sync: (options as { sync?: boolean } | undefined)?.sync === true })
  return new Proxy(database, {
    get(target, property) {
      const value: unknown = Reflect.get(target, property)
      if (typeof value !== 'function') return value
      const call = value.bind(target) as (...args: unknown[]) => unknown
      const isWrite = property === 'put' || property === 'del' || property === 'clear'
      if (isWrite) return (...args: unknown[]) => asked(property, args.at(-1)).then(() => call(...args))
      if (property !== 'batch') return call
      return (...args: unknown[]) => {
        if (args.length > 0) return asked('batch', args[1]).then(() => call(...args))
        const batch = call() as { write: (options?: unknown) => Promise<void> }
        const write = batch.write.bind(batch)
        batch.write = (options) =>
          asked('chained batch', options)
            .then(() => write(options))
            .then(after)
        return batch
      }
    },
  })
}

export async function manifestOf(ledger: LevelLedger): Promise<{ manifest: SnapshotManifest; chunks: StateChunk[] }> {
  const snapshot = ledger.snapshot()
  const roots = (await snapshot.chunks()) ?? expect.fail('too many chunks')
  const chunks: StateChunk[] = []
  for (const { path } of roots) chunks.push((await snapshot.chunk(path)) ?? expect.fail(`no chunk ${path}`))
  await snapshot.close()
  const { sealed } = snapshot
  return { manifest: { sealed, finality: certificateOf(sealed), chunks: roots, views: new Uint8Array() }, chunks }
}

/** Stages all parts of a snapshot in another ledger. */
export async function fetch(from: LevelLedger, to: LevelLedger, first: Height): Promise<SnapshotManifest> {
  const { manifest, chunks } = await manifestOf(from)
  for (const [i, chunk] of chunks.entries()) {
    expect(await to.staging.putChunk(manifest.chunks[i] as ChunkRoot, chunk)).toBe(true)
  }
  for (let height = first; height <= manifest.sealed.header.height; height++) {
    await to.staging.putBlock(height, encodeWholeBlock(from.whole(height) ?? expect.fail()))
  }
  return manifest
}
