import { setImmediate } from 'node:timers/promises'
import { equalBytes, toHex } from '../../base/bytes.ts'
import { EMPTY_HASH, stateKeyHash } from '../../base/crypto/sparse-merkle.ts'
import type { CryptoSuite } from '../../base/crypto/suite.ts'
import { isDamage } from '../../base/damage.ts'
import { EtalonError } from '../../base/errors.ts'
import type { StateChange, StateReader } from '../../protocol/ports.ts'
import {
  type BlockRecord,
  type FinalityCertificate,
  type Height,
  type HeightRanges,
  hasHeight,
  nextHeight,
  type SealedHeader,
  type ViewLink,
} from '../../protocol/types/index.ts'
import { BlockStore } from '../blocks/block-store.ts'
import { Extent } from '../blocks/extent.ts'
import { parentHashOf } from '../blocks/placeholder.ts'
import { type RecoveredHeights, readRecoveries } from '../blocks/recoveries.ts'
import { asDamage, corrupt } from '../corrupt.ts'
import { describeKey, KEY_SPACES, keyText, spaceRange, stateHashKey, stateKey, treeKey } from '../keyspaces.ts'
import { readFormat } from '../ledger-format.ts'
import type { Database } from '../level/database.ts'
import { openRow, readRow } from '../level/rows.ts'
import { type Databases, type LedgerLocation, reading, storageOf } from '../level/storage.ts'
import { interruptedAdoption } from '../snapshots/adopt-snapshot.ts'
import { PageJournal } from '../state/page-journal.ts'
import { StateTree } from '../state/state-tree.ts'
import { lossText } from '../tables/table-loss.ts'
import { filledLocation, filledProblem } from '../transactions/fill-index.ts'
import { countEntries } from '../transactions/index-page.ts'
import { TransactionIndex } from '../transactions/transaction-index.ts'
import { type BlockCheck, checkBlock, endsView, type Problem } from './check-block.ts'
import { Coverage } from './coverage.ts'

/**
 * Maximum number of problems that ledger verification lists.
 *
 * For a badly damaged ledger, the first ones are enough.
 * @bound problems. Beyond the limit: Further ones are left out of the list.
 */
export const PROBLEMS_MAX = 1000

/** Number of state rows that are added to the rebuilt tree at once. */
const STATE_ROWS_PER_STEP = 4096
const BLOCKS_PER_STEP = 64

export interface VerifyProgress {
  readonly phase: 'rows' | 'blocks' | 'state'
  readonly done: number
  /** The amount of work in this phase. Present only in the `blocks` phase. */
  readonly total?: number
}

export interface VerifyOptions {
  /** Throws `ledger/format` or `release/old-protocol` for a ledger of another format, instead of reporting problems. */
  readonly refuseOtherFormat?: boolean
  readonly suite: Pick<CryptoSuite, 'sha256'>
  /**
   * Receives the state before the blocks are checked, because the caller's block checks need it. The state itself is
   * verified as well.
   */
  readonly onState?: (state: StateReader) => void
  /** Verifies the links to views started by a recovery, and returns any problem. Called after `onState`. */
  readonly checkRecoveries?: (links: readonly ViewLink[]) => string | undefined
  /**
   * Verifies a block's certificate, using the view in effect at the block's height. Returns the problem, if there is
   * one.
   */
  readonly checkCertificate?: (certificate: FinalityCertificate, sealed: SealedHeader) => string | undefined
  /**
   * Checks that the header's value digest and transaction root match the block's body. Returns the problem, if there is
   * one.
   */
  readonly checkBody?: (
    record: BlockRecord,
    receipts: readonly Uint8Array[],
  ) => string | undefined | Promise<string | undefined>
  readonly onProgress?: (progress: VerifyProgress) => void
}

export interface LedgerReport {
  /** Height of the newest block. */
  readonly blocks: number
  /** First height from which every block is held. The block before it was pruned or never received. */
  readonly oldest: number
  /** Older blocks that are held below a gap. Absent if there are none. */
  readonly older?: HeightRanges
  readonly transactions: number
  readonly stateKeys: number
  /** The first `PROBLEMS_MAX` problems; empty if the ledger is intact. */
  readonly problems: readonly Problem[]
  /** All blocks with a damaged or missing row. Absent if there are none. */
  readonly damaged?: HeightRanges
  /** LevelDB's damaged files, as paths inside the ledger. Absent if there are none. */
  readonly damagedFiles?: readonly string[]
}

/**
 * Reads a whole ledger and checks everything that needs no peer: every checksum, the chain from genesis to the tip,
 * receipts and indexes, and the state by rebuilding its tree. Reports damage instead of throwing.
 * @param location a given database stays open; a path is opened and closed
 * @throws EtalonError `ledger/locked` or `ledger/unavailable` if there is nothing to read, `ledger/corrupt` if LevelDB
 *   cannot read its files
 */
export async function verifyLedger(location: LedgerLocation, options: VerifyOptions): Promise<LedgerReport> {
  // A copy continues from before a hole in its log, so that the report covers the blocks that are left.
  const isCopy = 'path' in location && location.copyOf !== undefined
  const databases = await storageOf(isCopy ? { ...location, canRefetch: true } : location).open()
  try {
    if (options.refuseOtherFormat === true) await reading(async () => refuseOtherFormat(databases.main))
    return await reading(() => new Verification(databases, options).run())
  } finally {
    if ('path' in location) await databases.close()
  }
}

/** Throws if the ledger has an unsupported format. A damaged format row is left for the verification to report. */
function refuseOtherFormat(database: Database): void {
  try {
    readFormat(database)
  } catch (error) {
    if (!(error instanceof EtalonError && error.code === 'ledger/corrupt')) throw error
  }
}

interface ChainReport {
  /** Height of the newest block. */
  readonly blocks: number
  readonly transactions: number
  /** Number of transactions in the runs of the index. */
  readonly indexed: number
  /** Number of transactions in backfilled blocks. */
  readonly filled: number
  readonly tip: SealedHeader | undefined
}

/**
 * One run of `verifyLedger`, which collects problems instead of stopping at the first.
 *
 * Invariants: it writes no rows, and lists at most `PROBLEMS_MAX` problems, without duplicates.
 */
class Verification {
  readonly #database: Database
  readonly #replaced: Databases['replaced']
  readonly #options: VerifyOptions
  readonly #blocks: BlockStore
  readonly #coverage = new Coverage()
  readonly #problems: Problem[] = []
  #recovered: RecoveredHeights = new Map()
  #index: TransactionIndex | undefined
  #extent = Extent.WHOLE
  readonly #damaged: { from: Height; to: Height }[] = []

  constructor(databases: Databases, options: VerifyOptions) {
    this.#database = databases.main
    const { hole, replaced } = databases
    this.#replaced =
      hole === undefined ? replaced : [...replaced, { name: hole.log, why: hole.why, heights: [], losesState: true }]
    this.#options = options
    this.#blocks = new BlockStore(databases, options.suite.sha256)
  }

  async run(): Promise<LedgerReport> {
    for (const loss of this.#replaced) this.#report({ code: 'ledger/corrupt', detail: corrupt(lossText(loss)).message })
    this.#attempt(() => {
      if (readFormat(this.#database) === undefined) throw corrupt('there is no ledger.')
    })
    const rows = await this.#checksums()
    this.#extent = this.#attempt(() => Extent.read(this.#database)) ?? Extent.WHOLE
    this.#attempt(() => {
      const interrupted = interruptedAdoption(this.#database, this.#options.suite.sha256)
      if (interrupted !== undefined) throw corrupt('a snapshot is only partly installed; the next start completes it.')
    })
    this.#attempt(() => this.#options.onState?.({ get: (key) => readRow(this.#database, stateKey(key)) }))
    this.#recoveries()
    const last = (await this.#blocks.lastHeight('header')) ?? 0
    const modules = { reader: () => this.#database, blocks: this.#blocks, paged: () => this.#extent.paged }
    this.#index = this.#attempt(() => new TransactionIndex(last, modules))
    const { blocks, transactions, indexed, filled, tip } = await this.#chain(last)
    if (this.#index !== undefined) await this.#indexPages(this.#index, indexed)
    await this.#fillIndex(filled)
    const stateKeys = await this.#state(tip)
    const hashes = rows.get('stateHash') ?? 0
    if (hashes !== stateKeys) {
      const detail = `the index of key hashes has ${hashes} entries, but the state has ${stateKeys} keys`
      this.#report({ code: 'ledger/wrong-state', detail })
    }
    const { oldest } = this.#extent
    const older = this.#extent.blocks.slice(0, -1)
    return {
      blocks,
      oldest,
      ...(older.length > 0 && { older }),
      transactions,
      stateKeys,
      problems: this.#problems,
      ...(this.#damaged.length > 0 && { damaged: this.#damaged }),
      ...(this.#replaced.length > 0 && { damagedFiles: this.#replaced.map(({ name }) => name) }),
    }
  }

  /**
   * Loads and checks the recovery links. They are needed because the blocks after a recovery belong to a different view
   * than the one that the preceding header refers to.
   */
  #recoveries(): void {
    const { suite, checkRecoveries } = this.#options
    const { links = [], heights = new Map() } = this.#attempt(() => readRecoveries(this.#database, suite.sha256)) ?? {}
    this.#recovered = heights
    const detail = checkRecoveries?.(links)
    if (detail !== undefined) this.#report({ code: 'ledger/wrong-certificate', detail })
  }

  #report(problem: Problem): void {
    const known = this.#problems.some(({ height, detail }) => height === problem.height && detail === problem.detail)
    if (!known && this.#problems.length < PROBLEMS_MAX) this.#problems.push(problem)
  }

  /** Runs a check and reports the damage that it finds. */
  #attempt<T>(action: () => T, height?: Height): T | undefined {
    try {
      return action()
    } catch (error) {
      if (!(error instanceof EtalonError)) throw error
      this.#report({ code: 'ledger/corrupt', ...(height === undefined ? {} : { height }), detail: error.message })
      return undefined
    }
  }

  /**
   * Yields the main database's rows in a range. If LevelDB cannot read a row, it reports the damage and stops. The
   * content database is not scanned here, because its rows are checked with their blocks.
   */
  async *#rows(range: { readonly gte?: Buffer; readonly lt?: Buffer } = {}): AsyncGenerator<[Buffer, Buffer]> {
    try {
      yield* this.#database.iterator(range)
    } catch (cause) {
      const error = asDamage(cause)
      if (!isDamage(error)) throw error
      this.#report({ code: 'ledger/corrupt', detail: error.message })
    }
  }

  /** Verifies the checksum of every row in the main database. @returns number of rows by key space */
  async #checksums(): Promise<ReadonlyMap<string, number>> {
    const counts = new Map<string, number>()
    let done = 0
    for await (const [key, value] of this.#rows()) {
      const { space, text, height } = describeKey(key)
      if (space === undefined) this.#report({ code: 'ledger/corrupt', detail: text })
      else counts.set(space, (counts.get(space) ?? 0) + 1)
      this.#attempt(() => openRow(key, value), height)
      done += 1
      if (done % STATE_ROWS_PER_STEP === 0) this.#options.onProgress?.({ phase: 'rows', done })
    }
    return new Map(KEY_SPACES.map((space) => [space, counts.get(space) ?? 0]))
  }

  async #chain(last: Height): Promise<ChainReport> {
    const named = this.#attempt(() => {
      const tip = this.#blocks.tip()
      if (tip === undefined) throw corrupt('the meta row "tip" is missing.')
      return tip
    })
    if (named !== undefined && named.height !== last) {
      const detail = `the newest header is at height ${last}, but the tip is at ${named.height}`
      this.#report({ code: 'ledger/corrupt', detail })
    }
    const { blocks, headers, paged } = this.#extent
    let [transactions, indexed, filled] = [0, 0, 0]
    let sealed: SealedHeader | undefined
    for (let height = 0; height <= last; height++) {
      if (height > 0 && !hasHeight(headers, height)) {
        // There is a gap in the headers here, so the next header can be verified only by its certificate, not by its
        // parent.
        this.#uncovered(this.#coverage.end())
        height = nextHeight(headers, height)
        sealed = undefined
      }
      const pruned = height > 0 && !hasHeight(blocks, height)
      const check = this.#block(height, sealed, pruned)
      if (check.record !== undefined) await this.#judge(check.record)
      sealed = check.sealed
      const count = pruned ? 0 : (sealed?.header.transactions ?? 0)
      transactions += count
      if (!hasHeight(paged, height)) filled += count
      else if (height <= (this.#index?.end ?? 0)) indexed += count
      if (height % BLOCKS_PER_STEP === 0) {
        this.#options.onProgress?.({ phase: 'blocks', done: height, total: last })
        await setImmediate()
      }
    }
    this.#uncovered(this.#coverage.end())
    if (sealed === undefined || (named !== undefined && named.hash !== sealed.hash)) {
      this.#report({ code: 'ledger/corrupt', height: last, detail: 'the newest header is not the tip' })
    }
    return { blocks: last, transactions, indexed, filled, tip: sealed }
  }

  #block(height: Height, below: SealedHeader | undefined, pruned: boolean): BlockCheck {
    const check = checkBlock(this.#blocks, this.#options.suite.sha256, height, parentHashOf(below), pruned)
    const { sealed, certificate, transactions, problems } = check
    for (const problem of problems) this.#report(problem)
    if (height > 0 && problems.some(({ code }) => code === 'ledger/corrupt')) this.#noteDamaged(height)
    const unindexed = hasHeight(this.#extent.filled, height)
      ? filledProblem(this.#database, height, transactions)
      : this.#index?.blockProblem(height, transactions)
    if (unindexed !== undefined) this.#report({ code: 'ledger/wrong-index', height, detail: unindexed })
    const certified = certificate !== undefined && sealed !== undefined && this.#holds(certificate, sealed)
    if (height > 0)
      this.#uncovered(this.#coverage.next(height, { certified, endsView: endsView(below, sealed, this.#recovered) }))
    return check
  }

  /**
   * Counts the index's pages and entries to detect superfluous ones. The per-block checks only detect missing entries.
   * @param transactions number of transactions in the index's runs
   */
  async #indexPages(index: TransactionIndex, transactions: number): Promise<void> {
    const { lt: end } = index.prunedRange()
    let pages = 0
    let entries = 0
    for await (const [key, value] of this.#rows({ ...spaceRange('index'), gte: end })) {
      const page = index.pageOf(key) && this.#attempt(() => openRow(key, value))
      pages += 1
      entries += page === undefined ? 0 : countEntries(page, this.#extent.paged)
    }
    if (pages === index.size && entries === transactions) return
    const detail = `the index has ${pages} pages of ${index.size}, with ${entries} entries for ${transactions} transactions`
    this.#report({ code: 'ledger/wrong-index', detail })
  }

  /** Counts the index rows of backfilled blocks, to detect superfluous ones. */
  async #fillIndex(transactions: number): Promise<void> {
    let rows = 0
    for await (const [key, value] of this.#rows(spaceRange('fillIndex'))) {
      const location = this.#attempt(() => filledLocation(key, openRow(key, value)))
      if (location !== undefined && hasHeight(this.#extent.blocks, location.height)) rows += 1
    }
    if (rows === transactions) return
    const detail = `the index has ${rows} rows for ${transactions} transactions in filled blocks`
    this.#report({ code: 'ledger/wrong-index', detail })
  }

  #noteDamaged(height: Height): void {
    const last = this.#damaged.at(-1)
    if (last?.to === height - 1) last.to = height
    else this.#damaged.push({ from: height, to: height })
  }

  #uncovered(heights: readonly Height[]): void {
    for (const height of heights) {
      this.#report({ code: 'ledger/wrong-certificate', height, detail: 'no certificate covers it' })
    }
  }

  /** Delegates certificate verification to the caller, which knows the views and their keys. */
  #holds(certificate: FinalityCertificate, sealed: SealedHeader): boolean {
    const detail = this.#options.checkCertificate?.(certificate, sealed)
    if (detail !== undefined) {
      this.#report({ code: 'ledger/wrong-certificate', height: sealed.header.height, detail })
    }
    return detail === undefined
  }

  /** Delegates the check of a block's body to the caller, which can interpret transactions. */
  async #judge(record: BlockRecord): Promise<void> {
    const { checkBody } = this.#options
    if (checkBody === undefined) return
    const { height } = record.sealed.header
    const receipts = this.#attempt(() => this.#blocks.receipts(height), height) ?? []
    const detail = await checkBody(record, receipts)
    if (detail !== undefined) this.#report({ code: 'ledger/wrong-body', height, detail })
  }

  /**
   * Rebuilds the tree of all state rows. A state has exactly one set of pages, so the stored pages must equal the new
   * ones byte for byte.
   * @returns number of state keys
   */
  async #state(tip: SealedHeader | undefined): Promise<number> {
    const pages = new Map<string, Uint8Array>()
    const tree = new StateTree({
      sha256: this.#options.suite.sha256,
      root: EMPTY_HASH,
      load: (path) => pages.get(path),
    })
    let stateKeys = 0
    const add = (changes: readonly StateChange[]) => {
      const staged = tree.stage(changes)
      for (const [path, page] of staged.pages) {
        if (page === undefined) pages.delete(path)
        else pages.set(path, page.encode())
      }
      tree.commit(staged)
      stateKeys += changes.length
      this.#options.onProgress?.({ phase: 'state', done: stateKeys })
    }
    let changes: StateChange[] = []
    for await (const [key, value] of this.#rows(spaceRange('state'))) {
      const payload = this.#attempt(() => openRow(key, value))
      const text = keyText(key)
      if (payload === undefined || !stateKey(text).equals(key)) continue
      this.#checkHashRow(text)
      changes.push({ key: text, value: payload })
      if (changes.length < STATE_ROWS_PER_STEP) continue
      add(changes)
      changes = []
    }
    add(changes)
    const root = toHex(tree.root())
    if (tip !== undefined && root !== tip.header.stateRoot) {
      const detail = `the state rows have root ${root}, but the tip has ${tip.header.stateRoot}`
      this.#report({ code: 'ledger/wrong-state', height: tip.header.height, detail })
    }
    await this.#comparePages(pages)
    return stateKeys
  }

  #checkHashRow(key: string): void {
    const row = stateHashKey(stateKeyHash(this.#options.suite.sha256, key))
    const named = this.#attempt(() => readRow(this.#database, row))
    if (named === undefined || named.toString('utf8') === key) return
    this.#report({
      code: 'ledger/wrong-state',
      detail: `the ${describeKey(row).text} points to a key other than "${key}"`,
    })
  }

  async #comparePages(pages: ReadonlyMap<string, Uint8Array>): Promise<void> {
    let matched = 0
    const compare = (path: string, stored: Uint8Array): void => {
      const page = pages.get(path)
      if (page !== undefined && equalBytes(stored, page)) matched += 1
      else {
        const detail = `the ${describeKey(treeKey(path)).text} does not match the state rows`
        this.#report({ code: 'ledger/wrong-state', detail })
      }
    }
    const journal = this.#attempt(() => PageJournal.read(this.#database)) ?? PageJournal.EMPTY
    const journaled = journal.pages()
    for (const [path, page] of journaled) if (page !== undefined) compare(path, page.encode())
    for await (const [key, value] of this.#rows(spaceRange('tree'))) {
      const payload = this.#attempt(() => openRow(key, value))
      if (payload !== undefined && !journaled.has(keyText(key))) compare(keyText(key), payload)
    }
    if (matched !== pages.size) {
      const detail = `${pages.size - matched} of ${pages.size} pages of the state tree are missing or differ`
      this.#report({ code: 'ledger/wrong-state', detail })
    }
  }
}
