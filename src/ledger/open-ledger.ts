import { assert } from '../base/assert.ts'
import { EMPTY_HASH } from '../base/crypto/sparse-merkle.ts'
import type { CryptoSuite } from '../base/crypto/suite.ts'
import { isDamage, unlessDamaged } from '../base/damage.ts'
import { EtalonError } from '../base/errors.ts'
import { isCertificateOf } from '../protocol/chain/index.ts'
import type { Logger, StateChange, StateReader } from '../protocol/ports.ts'
import type { Digest, Height, SealedHeader } from '../protocol/types/index.ts'
import { BlockStore, missing, putRow, type Tip } from './blocks/block-store.ts'
import { Extent } from './blocks/extent.ts'
import { isPlaceholder, parentHashOf } from './blocks/placeholder.ts'
import { openCopy } from './copy/linked-copy.ts'
import { corrupt } from './corrupt.ts'
import type { DamageMarks } from './damage/marks.ts'
import { metaKey, stateKey } from './keyspaces.ts'
import { LevelLedger } from './ledger.ts'
import { formatRow, readFormat, refuseOlderFolder } from './ledger-format.ts'
import { type Database, SYNCED } from './level/database.ts'
import { lockLedger } from './level/open-database.ts'
import { readRow } from './level/rows.ts'
import { type Databases, type LedgerLocation, reading, type Storage, storageOf } from './level/storage.ts'
import type { StoreLock } from './level/store-lock.ts'
import { finishAdoption, interruptedAdoption } from './snapshots/adopt-snapshot.ts'
import { type JournalSizes, PageJournal, putPages } from './state/page-journal.ts'
import { StateTree } from './state/state-tree.ts'
import { putValues } from './state/state-values.ts'
import type { IndexSizes } from './transactions/transaction-index.ts'
import { checkBlock, problemError } from './verify/check-block.ts'

/** Number of recent blocks that are checked whenever the ledger is opened. */
export const TAIL_BLOCKS = 32

export interface LedgerGenesis {
  /** The header at height 0. Its state root must equal `stateRootOf` applied to `changes`. */
  readonly sealed: SealedHeader
  readonly changes: readonly StateChange[]
}

export type LedgerOptions = LedgerLocation & {
  /** Hash of the genesis document. */
  readonly networkId: Digest
  /** `stored` accepts the block 0 of an existing ledger, so that no contracts are needed. */
  readonly genesis: LedgerGenesis | 'stored'
  /**
   * Allows opening a ledger whose genesis block has a different contract set, so that the caller can report the
   * difference.
   */
  readonly anyContracts?: boolean
  /**
   * Returns whether the contracts behind `genesis` are those of the newest block. If so, `genesis` replaces a
   * placeholder for block 0.
   */
  readonly fitsTip?: (tip: SealedHeader, state: StateReader) => boolean
  readonly suite: Pick<CryptoSuite, 'sha256'>
  readonly logger?: Logger
  /** Cache size for the state tree's pages, in bytes. Default: 48 MiB. */
  readonly treeCacheBytesMax?: number
  /**
   * Overrides the default size limits of the transaction index (`indexSizes`) and the page journal (`journalSizes`).
   * For tests.
   */
  readonly indexSizes?: IndexSizes
  readonly journalSizes?: JournalSizes | undefined
  /** `false` disables durability, for measurements only: a crash of the machine may lose blocks. */
  readonly sync?: boolean
}

/**
 * Locks a ledger's folder, for a caller that changes files before it calls `openLedger`. A refusal changes nothing.
 * @throws EtalonError `ledger/locked`, `ledger/unavailable`, `ledger/format`, `release/old-protocol`
 */
export async function claimLedger(path: string): Promise<StoreLock> {
  await refuseOlderFolder(path)
  return await lockLedger(path)
}

/**
 * Opens a ledger, or creates it with its genesis, and checks its newest blocks.
 * @throws EtalonError `ledger/locked`, `ledger/unavailable`, `ledger/format`, `ledger/other-network`,
 *   `ledger/other-genesis`, `ledger/corrupt`, `ledger/write-failed`, `release/old-protocol`
 */
export async function openLedger(options: LedgerOptions): Promise<LevelLedger> {
  const location = 'path' in options ? { ...options, lock: options.lock ?? (await claimLedger(options.path)) } : options
  const storage = storageOf(location, options.logger)
  let databases: Databases | undefined
  try {
    const opened = await reading(() => storage.open(readFormat))
    databases = opened
    return await reading(() => openIn(opened, storage, options))
  } catch (error) {
    await databases?.close()
    throw asPassing(error)
  }
}

/**
 * Reports an I/O error of LevelDB at startup as `ledger/unavailable`, so that the operator is not told to replace the
 * ledger. Missing and truncated tables have been dealt with by then, so the error may well pass.
 */
function asPassing(error: unknown): unknown {
  const ioError = isDamage(error) ? /IO error: .*/s.exec(error.message)?.[0] : undefined
  if (ioError === undefined) return error
  return new EtalonError('ledger/unavailable', `The ledger cannot be read: ${ioError}`, { cause: error })
}

/**
 * Opens a stopped replica's ledger for reading, through a linked copy that leaves the original unchanged. The stored
 * genesis block is not checked, so no contracts are needed, but the caller must verify what it reads.
 * @param mayEndEarly whether the copy may end before a hole in its log
 * @throws EtalonError as `openLedger`
 */
export async function openLedgerCopy(
  options: Pick<LedgerOptions, 'networkId' | 'suite'> & { readonly path: string },
  mayEndEarly = false,
): Promise<LevelLedger> {
  const databases = await openCopy(options.path, { canRefetch: mayEndEarly })
  try {
    return await reading(async () => {
      const storage = storageOf({ database: databases.main })
      return await openIn(databases, storage, { ...options, genesis: 'stored' })
    })
  } catch (error) {
    await databases.close()
    throw error
  }
}

async function openIn(databases: Databases, storage: Storage, options: LedgerOptions): Promise<LevelLedger> {
  const { networkId, genesis, suite, logger, treeCacheBytesMax, indexSizes, journalSizes } = options
  const { sha256 } = suite
  const database = databases.main
  const format = readFormat(database)
  const marked = await storage.network()
  if (format === undefined) {
    if (marked !== undefined && databases.mayBeReverted !== true)
      throw corrupt('its folder holds the ledger of a network, but LevelDB finds no data in it.')
    if (genesis === 'stored') throw missing('header', 0)
    await writing(createGenesis(databases, genesis, options))
  } else {
    for (const found of [format.networkId, marked ?? networkId])
      if (found !== networkId) throw otherNetwork(found, networkId)
  }
  if (marked === undefined) await storage.markCreated(networkId)

  const interrupted = interruptedAdoption(database, sha256)
  if (interrupted !== undefined) {
    logger?.warn({ height: interrupted.manifest.sealed.header.height }, 'finishing the adoption of a snapshot')
    await writing(finishAdoption(databases, sha256, interrupted, indexSizes))
  }
  const blocks = new BlockStore(databases, sha256)
  if (isPlaceholder(blocks.header(0))) await writing(replacePlaceholder(databases, blocks, options))
  const first = blocks.header(0)
  if (first === undefined) throw missing('header', 0)
  const expected = genesis === 'stored' ? first : genesis.sealed
  const isExcused = options.anyContracts === true && first.header.contracts !== expected.header.contracts
  if (first.hash !== expected.hash && !isExcused) {
    throw new EtalonError(
      'ledger/other-genesis',
      `Block 0 of the ledger has hash ${first.hash}, but this node computes ${expected.hash} from the genesis.`,
    )
  }
  const extent = Extent.read(database)
  const tip = checkTail(blocks, databases.marks, sha256, await storedTip(blocks), extent.oldest)
  await checkCertified(blocks, tip)
  const journal = PageJournal.read(database)
  checkStateRoot(database, journal, sha256, tip)
  // Delete any pruned contents that a crash left behind.
  await writing(blocks.contents.clearBelow(extent.lowest))
  for (const { name, why } of databases.replaced) logger?.warn({ table: name, problem: why }, 'damaged table replaced')
  const { height } = tip.header
  if (databases.hole !== undefined) {
    const { log, why } = databases.hole
    const detail = `the log ${log} is damaged, so the ledger continues from block ${height}: ${why}`
    databases.marks.markBlock(height + 1, detail)
  }
  logger?.info({ height, hash: tip.hash }, format ? 'ledger opened' : 'ledger created')
  const cache = treeCacheBytesMax === undefined ? {} : { treeCacheBytesMax }
  const sync = options.sync ?? true
  return new LevelLedger({ tip, extent, sync, indexSizes, journal, journalSizes, ...cache }, { databases, sha256 })
}

/**
 * Reports an I/O error during a write as `ledger/write-failed` rather than as damage, so that the operator is not told
 * to replace the ledger.
 */
async function writing(write: Promise<void>): Promise<void> {
  try {
    await write
  } catch (cause) {
    if (!(cause instanceof Error && cause.message.startsWith('IO error: '))) throw cause
    throw new EtalonError('ledger/write-failed', `The ledger could not be written: ${String(cause)}.`, { cause })
  }
}

export const otherNetwork = (found: Digest, networkId: Digest): EtalonError =>
  new EtalonError(
    'ledger/other-network',
    `The data folder belongs to network ${found}, but this node belongs to ${networkId}.`,
    {
      remedy: "Use this network's data folder, an empty one, or the other network's genesis file.",
    },
  )

async function createGenesis(
  databases: Databases,
  genesis: LedgerGenesis,
  { networkId, suite }: LedgerOptions,
): Promise<void> {
  const { sealed, changes } = genesis
  const staged = new StateTree({ sha256: suite.sha256, root: EMPTY_HASH, load: () => undefined }).stage(changes)
  assert(sealed.header.height === 0, 'the genesis header has height 0')
  assert(sealed.header.stateRoot === staged.root, 'the genesis header has the state root of its changes')
  const batch = databases.main.batch()
  putRow(batch, metaKey('format'), formatRow(networkId))
  const blocks = new BlockStore(databases, suite.sha256)
  blocks.putHeader(batch, sealed)
  blocks.putTip(batch, sealed)
  putValues(batch, staged)
  putPages(batch, staged.pages)
  await batch.write(SYNCED)
}

/** Stores the real block 0, unless the ledger shows that it is another one. */
async function replacePlaceholder(databases: Databases, blocks: BlockStore, options: LedgerOptions): Promise<void> {
  const { genesis, fitsTip } = options
  if (genesis === 'stored' || fitsTip === undefined) return
  const { height } = await storedTip(blocks)
  if (height === 0) return await createGenesis(databases, genesis, options)
  const tip = blocks.header(height)
  if (tip === undefined) throw missing('header', height)
  const named = unlessDamaged(() => blocks.header(1))?.header.previous ?? genesis.sealed.hash
  if (named !== genesis.sealed.hash || !fitsTip(tip, { get: (key) => readRow(databases.main, stateKey(key)) })) return
  const batch = databases.main.batch()
  blocks.putHeader(batch, genesis.sealed)
  await batch.write(SYNCED)
}

async function storedTip(blocks: BlockStore): Promise<Tip> {
  const tip = blocks.tip()
  if (tip === undefined) throw corrupt('the meta row "tip" is missing.')
  // Cross-check the tip against the headers, because LevelDB may return an older version of a damaged row.
  const last = await blocks.lastHeight('header')
  if (last !== tip.height) throw corrupt(`the newest header is at height ${last}, but the tip is at ${tip.height}.`)
  return tip
}

/**
 * Verifies the newest blocks, and returns the tip's header. If the row with a block's body and receipts is missing or
 * unreadable, the block is only marked for repair. Any other problem prevents startup.
 */
function checkTail(
  blocks: BlockStore,
  marks: DamageMarks,
  sha256: CryptoSuite['sha256'],
  tip: Tip,
  oldest: Height,
): SealedHeader {
  let sealed: SealedHeader | undefined
  const lowest = oldest > 1 ? oldest : 0
  for (let height = Math.max(lowest, tip.height - TAIL_BLOCKS + 1); height <= tip.height; height++) {
    const check = checkBlock(blocks, sha256, height, parentHashOf(sealed))
    const [problem] = check.problems
    if (problem !== undefined) {
      const error = problemError(problem)
      const isOfContent =
        problem.code === 'ledger/corrupt' &&
        checkBlock(blocks, sha256, height, parentHashOf(sealed), true).problems.length === 0
      if (!isOfContent) throw error
      marks.markBlock(height, error.message)
    }
    sealed = check.sealed
  }
  if (sealed === undefined) throw missing('header', tip.height)
  if (sealed.hash !== tip.hash) throw corrupt(`the header at height ${tip.height} is not the tip ${tip.hash}.`)
  return sealed
}

/**
 * Checks that the tip has its own certificate, unless it is the genesis, and that no higher one exists. Every run of
 * blocks that is appended to the ledger ends with a certified block.
 */
async function checkCertified(blocks: BlockStore, tip: SealedHeader): Promise<void> {
  const { height } = tip.header
  const newest = await blocks.lastHeight('certificate')
  if (newest !== undefined && newest > height) {
    throw corrupt(`height ${newest} has a certificate, but the newest block is at height ${height}.`)
  }
  if (height === 0) return
  const certificate = blocks.certificate(height)
  if (certificate === undefined) throw missing('certificate', height)
  if (!isCertificateOf(certificate, tip)) throw corrupt(`the certificate at height ${height} is for another header.`)
}

/** Checks that the stored tree matches the tip's state root, by reading one path. Loading a page verifies its hash. */
function checkStateRoot(
  database: Database,
  journal: PageJournal,
  sha256: CryptoSuite['sha256'],
  tip: SealedHeader,
): void {
  const root = Buffer.from(tip.header.stateRoot, 'hex')
  new StateTree({ sha256, root, load: (path) => journal.load(database, path) }).path(EMPTY_HASH)
}
