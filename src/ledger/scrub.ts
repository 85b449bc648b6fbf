import { equalBytes } from '../base/bytes.js'
import { stateKeyHash, stateValueHash } from '../base/crypto/sparse-merkle.js'
import type { CryptoSuite } from '../base/crypto/suite.js'
import { EtalonError } from '../base/errors.js'
import type { WholeBlock } from '../protocol/codec/snapshot.js'
import type { Damage } from '../protocol/ports.js'
import { type Height, hasHeight } from '../protocol/types/index.js'
import { BlockStore, missing } from './block-store.js'
import { checkBlock, isCovered } from './check-block.js'
import { corrupt } from './corrupt.js'
import { freeze, type RowReader } from './database.js'
import { Extent } from './extent.js'
import { filledProblem } from './fill-index.js'
import { describeKey, keyText, stateHashKey, stateKey } from './keyspaces.js'
import { PageJournal } from './page-journal.js'
import type { RecoveredHeights } from './recoveries.js'
import { openRow, readRow } from './rows.js'
import { StateTree } from './state-tree.js'
import type { Databases } from './storage.js'
import type { TransactionIndex } from './transaction-index.js'

/** Bytes of rows after which a step ends early. */
const STEP_BYTES_MAX = 2 * 1024 * 1024

/** Parts of the ledger that change while it is scrubbed. */
interface LiveParts {
  readonly recovered: () => RecoveredHeights
  readonly index: () => TransactionIndex
  /** Contents are read without a snapshot, and may be pruned during a step. */
  readonly extent: () => Extent
  /** Returns the journal of pages as of a tip: the acknowledged one, or the one that is being written. */
  readonly journal: (tip: Height | undefined) => PageJournal
}

/**
 * Reads the whole ledger continuously, a few rows at a time, to find bit rot while peers still hold the data for a
 * repair. Each step reads one consistent state of the ledger.
 */
export class Scrubber {
  readonly #databases: Databases
  readonly #sha256: CryptoSuite['sha256']
  readonly #live: LiveParts
  /** Key of the last checked row. */
  #last: Buffer | undefined

  constructor(databases: Databases, sha256: CryptoSuite['sha256'], live: LiveParts) {
    this.#databases = databases
    this.#sha256 = sha256
    this.#live = live
  }

  async step(rowsMax: number) {
    const snapshot = freeze(this.#databases.main)
    try {
      const check = new ScrubCheck(this.#databases, this.#sha256, snapshot, this.#live)
      const from = this.#last === undefined ? {} : { gt: this.#last }
      let rows = 0
      let bytes = 0
      let last: Buffer | undefined
      for await (const [key, value] of snapshot.iterator({ ...from, limit: rowsMax })) {
        check.row(key, value)
        last = key
        rows += 1
        bytes += value.length
        if (bytes + check.bodyBytes > STEP_BYTES_MAX) break
      }
      this.#last = last
      return { rows, wrapped: last === undefined, damage: check.damage, unindexed: check.unindexed }
    } finally {
      await snapshot.close()
    }
  }
}

/** Checks of single rows, each against the data that it must agree with. */
class ScrubCheck {
  readonly damage: Damage[] = []
  /** Size of the bodies that were checked with their headers. */
  bodyBytes = 0
  /** Intact filled blocks whose index rows must be written again. */
  readonly unindexed = new Map<Height, WholeBlock>()
  readonly #liveExtent: () => Extent
  /** The extent as of this step. */
  #extent: Extent
  readonly #sha256: CryptoSuite['sha256']
  readonly #snapshot: RowReader
  readonly #blocks: BlockStore
  readonly #recovered: RecoveredHeights
  readonly #index: () => TransactionIndex
  #journal = PageJournal.EMPTY
  #tree: StateTree | undefined

  constructor(
    databases: Databases,
    sha256: CryptoSuite['sha256'],
    snapshot: RowReader,
    { recovered, index, extent, journal }: LiveParts,
  ) {
    this.#recovered = recovered()
    this.#index = index
    this.#liveExtent = extent
    this.#extent = extent()
    this.#sha256 = sha256
    this.#snapshot = snapshot
    this.#blocks = new BlockStore(databases, sha256, () => snapshot)
    this.#attempt(undefined, () => {
      this.#journal = journal(this.#blocks.tip()?.height)
      this.#extent = Extent.read(snapshot)
    })
  }

  row(key: Buffer, value: Buffer): void {
    const { space, height } = describeKey(key)
    switch (space) {
      case undefined:
      // These rows are checked with the header of their block.
      case 'content':
      case 'fillIndex':
      // These rows are verified again when they are used.
      case 'chunk':
      case 'fetched':
        return
      case 'index':
        this.#indexed(this.#index().rowProblem(key))
        return
      case 'header':
        this.#attempt(height, () => {
          openRow(key, value)
          this.#block(height ?? 0)
        })
        return
      case 'state':
        this.#attempt(undefined, () => this.#state(keyText(key), openRow(key, value)))
        return
      case 'stateHash':
        this.#attempt(undefined, () => this.#stateHash(openRow(key, value).toString('utf8')))
        return
      default:
        this.#attempt(height, () => openRow(key, value))
    }
  }

  #attempt(height: Height | undefined, check: () => void): void {
    try {
      check()
    } catch (error) {
      if (!(error instanceof EtalonError)) throw error
      this.damage.push({ detail: error.message, ...(height === undefined ? {} : { height }) })
    }
  }

  /** A header must match the hash in the header above, and the other rows of its block must match the header. */
  #block(height: Height): void {
    const pruned = height > 0 && ![this.#extent, this.#liveExtent()].every(({ blocks }) => hasHeight(blocks, height))
    const { problems, record, sealed, transactions } = checkBlock(this.#blocks, this.#sha256, height, undefined, pruned)
    this.bodyBytes += record?.body.length ?? 0
    const tip = this.#blocks.tip()
    if (sealed !== undefined && tip !== undefined) {
      const above = height === tip.height ? undefined : this.#blocks.header(height + 1)
      const expected = height === tip.height ? tip.hash : above?.header.previous
      // Below a gap, no header follows.
      if (expected === undefined && hasHeight(this.#extent.headers, height + 1)) throw missing('header', height + 1)
      if (expected !== undefined && sealed.hash !== expected)
        throw corrupt(`the header at height ${height} is not the one that the next names.`)
    }
    if (height > 0 && tip !== undefined && !isCovered(this.#blocks, height, tip.height, this.#recovered)) {
      throw corrupt(`no certificate covers height ${height}.`)
    }
    const [problem] = problems
    if (problem !== undefined) throw corrupt(`${problem.code}, ${problem.detail}.`)
    this.#indexed(this.#index().blockProblem(height, transactions))
    if (record === undefined || !hasHeight(this.#extent.filled, height)) return
    const unindexed = filledProblem(this.#snapshot, height, transactions)
    this.#indexed(unindexed)
    if (unindexed !== undefined) this.unindexed.set(height, { record, receipts: this.#blocks.receipts(height) ?? [] })
  }

  #indexed(detail: string | undefined): void {
    if (detail !== undefined) this.damage.push({ detail, isIndex: true })
  }

  #state(key: string, value: Uint8Array): void {
    const keyHash = stateKeyHash(this.#sha256, key)
    const { leaf } = this.#stateTree().path(keyHash)
    const fits =
      leaf !== undefined &&
      equalBytes(leaf.subarray(0, 32), keyHash) &&
      equalBytes(leaf.subarray(32), stateValueHash(this.#sha256, value))
    if (!fits) throw corrupt(`the state row "${key}" is not what the state tree has for it.`)
    const indexed = readRow(this.#snapshot, stateHashKey(keyHash))
    if (indexed?.toString('utf8') !== key) throw corrupt(`the state row "${key}" is not found by its hash.`)
  }

  #stateHash(key: string): void {
    if (readRow(this.#snapshot, stateKey(key)) === undefined) {
      throw corrupt(`the state row "${key}" is missing.`)
    }
  }

  /** The tree as of this step. Every page on the path of a row is verified against its hash. */
  #stateTree(): StateTree {
    if (this.#tree !== undefined) return this.#tree
    const tip = this.#blocks.tip()
    const sealed = tip && this.#blocks.header(tip.height)
    if (sealed === undefined) throw missing('header', tip?.height ?? 0)
    this.#tree = new StateTree({
      sha256: this.#sha256,
      root: Buffer.from(sealed.header.stateRoot, 'hex'),
      load: (path) => this.#journal.load(this.#snapshot, path),
    })
    return this.#tree
  }
}
