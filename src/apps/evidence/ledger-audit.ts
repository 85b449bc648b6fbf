import { toHex } from '../../base/bytes.ts'
import { nativeSuite } from '../../base/crypto/native.ts'
import type { CryptoSuite } from '../../base/crypto/suite.ts'
import { EtalonError } from '../../base/errors.ts'
import { DeploymentHistory } from '../../contracts/governance/model.ts'
import { type ContractsInForce, type Runtime, StateUnreadable } from '../../contracts/index.ts'
import {
  batchStatement,
  clientSignature,
  finalityProblem,
  foreignVouching,
  isRecovery,
  isSignedBy,
  isValidSignature,
  NO_PLACE,
  openBody,
  type RecoveryChecks,
  recoveryProblem,
  selectTransactions,
  takeInOrder,
  transactionTree,
} from '../../protocol/chain/index.ts'
import { decodeReceipt } from '../../protocol/codec/block.ts'
import { networkIdOf } from '../../protocol/codec/genesis.ts'
import type { CarriedBatch } from '../../protocol/codec/transaction.ts'
import type { StateReader } from '../../protocol/ports.ts'
import type {
  BlockHeader,
  BlockRecord,
  Digest,
  FinalityCertificate,
  Genesis,
  Height,
  LanePlace,
  ProposalBounds,
  ReplicaId,
  TimeMs,
  Transaction,
  ViewId,
  ViewLink,
} from '../../protocol/types/index.ts'
import { type FirstStage, ViewSchedule } from '../../replica/index.ts'
import { Replay, type SelectedBlock } from './replay.ts'

const { sha256 } = nativeSuite

/**
 * Runs the ledger checks that need the network's keys and rules: it verifies certificates and their signatures, and
 * block bodies. Blocks must be passed in ascending order.
 */
export class LedgerAudit {
  readonly networkId: Uint8Array
  /** Number of blocks checked so far that have their own certificate. */
  certified = 0
  /**
   * Set once a header names contracts that the runtime lacks. From that block on, the checks that need the contracts
   * are skipped.
   */
  lacksContracts = false
  /**
   * The height at which a header's contract hash did not match, although the runtime has every version that the state
   * lists. `undefined` if `lacksContracts` is false or has another cause.
   */
  otherContractsAt: Height | undefined
  readonly #genesis: Genesis
  readonly #genesisHash: Digest
  readonly #views: ViewSchedule
  readonly #runtime: Runtime
  readonly #replay: Replay | undefined
  readonly #suite: CryptoSuite
  /**
   * Maps each executed transaction that has not expired yet to its expiry time. These transactions must not be executed
   * again.
   */
  readonly #seen = new Map<Digest, TimeMs>()
  /** Position of the last batch of each lane. */
  readonly #heads = new Map<ReplicaId, LanePlace>()
  #state: StateReader = { get: () => undefined }
  #deployments = new DeploymentHistory(this.#state)
  #timeMs: TimeMs
  /** For a pruned chain: the time until which transactions from the missing blocks may still be valid. */
  #blindUntilMs: TimeMs | undefined
  /** Height of the last block that was checked. */
  #height: Height = 0

  /**
   * @param genesisHash the hash of the header at height 0, as derived from the genesis document
   * @param runtime computes the costs of transactions
   * @param replays whether to re-execute all blocks
   * @param suite verifies signatures
   */
  constructor(
    genesis: Genesis,
    genesisHash: Digest,
    runtime: Runtime,
    replays = false,
    suite: CryptoSuite = nativeSuite,
  ) {
    this.networkId = networkIdOf(sha256, genesis)
    this.#genesis = genesis
    this.#genesisHash = genesisHash
    this.#views = new ViewSchedule(sha256, genesis)
    this.#runtime = runtime
    this.#replay = replays ? new Replay(runtime) : undefined
    this.#suite = suite
    this.#timeMs = genesis.createdMs
  }

  /** Number of results from measuring programs that the replay has encountered so far. */
  get attestedResults(): number {
    return this.#replay?.attestedResults ?? 0
  }

  /** Loads the newest state, which records the view and the contracts for every height. Headers must match these. */
  useState(state: StateReader): void {
    this.#state = state
    this.#deployments = new DeploymentHistory(state)
    this.#views.load(state, 1)
  }

  /**
   * Loads and verifies the ledger's recoveries (rule T3). Call it after `useState`.
   * @returns the first problem, or `undefined` if there is none
   */
  recoveriesProblem(links: readonly ViewLink[]): string | undefined {
    this.#views.load(this.#state, 1, links)
    for (const link of links.filter(isRecovery)) {
      const old = this.#views.byId(link.view.id - 1)
      const problem = old === undefined ? undefined : recoveryProblem(link, old, this.#recoveryChecks(link.view.id))
      if (problem !== undefined) return `the recovery that begins view ${link.view.id}: ${problem}`
    }
    return undefined
  }

  #recoveryChecks(view: ViewId): RecoveryChecks {
    return {
      networkId: this.networkId,
      suite: this.#suite,
      isKnownKey: (key) => this.#views.isKnownKey(key, view),
      certificateProblem: (certificate) => this.#problemOf(certificate),
    }
  }

  /** Returns the problem with a certificate or its signatures, or `undefined` if it is valid. */
  certificateProblem(certificate: FinalityCertificate): string | undefined {
    this.certified += 1
    return this.#problemOf(certificate)
  }

  #problemOf(certificate: FinalityCertificate): string | undefined {
    const members = this.#views.at(certificate.cid)
    const problem = finalityProblem(certificate, members, { networkId: this.networkId, suite: this.#suite })
    return problem && `the certificate: ${problem}`
  }

  /** Checks that a block's header and receipts are consistent with its body. Returns the problem, or `undefined`. */
  bodyProblem(record: BlockRecord, receipts: readonly Uint8Array[]): string | undefined {
    const block = this.#selected(record, receipts)
    return typeof block === 'object' ? this.#replay?.problem(block) : block
  }

  /** Like `bodyProblem`, but uses workers to re-execute the transactions. */
  async bodyProblemInStages(
    record: BlockRecord,
    receipts: readonly Uint8Array[],
    firstStage: FirstStage,
  ): Promise<string | undefined> {
    const block = this.#selected(record, receipts)
    return typeof block === 'object' ? await this.#replay?.problemInStages(block, firstStage) : block
  }

  /**
   * Checks a body. Returns a string if there is a problem. Otherwise returns the block to replay, or `undefined` if the
   * block cannot be replayed.
   */
  #selected(record: BlockRecord, receipts: readonly Uint8Array[]): SelectedBlock | string | undefined {
    const { header } = record.sealed
    const inUse = this.#contractsOf(header)
    if (inUse !== undefined && header.height === 1 && header.previous !== this.#genesisHash) {
      return `the chain begins with block ${header.previous}, but the genesis yields ${this.#genesisHash}`
    }
    this.#begin(record)
    if (header.view !== this.#views.namedBy(header.height)) return 'the header names another view'
    const opened = this.#open(record)
    if ('problem' in opened) return opened.problem
    const timeMs = Math.max(this.#timeMs, opened.timestampMs)
    this.#timeMs = timeMs
    if (header.timeMs !== timeMs) return `the time is ${header.timeMs}, not ${timeMs}`
    // Without the methods' costs, the audit cannot tell which transactions did not fit into the block.
    const blind = inUse === undefined || (this.#blindUntilMs !== undefined && timeMs <= this.#blindUntilMs)
    const candidates = blind ? receipted(opened.transactions, receipts) : opened.transactions
    const inForce = this.#views.at(header.height)
    const transactions = this.#select(candidates, timeMs, inForce.bounds, inUse ?? { costOf: () => 0 })
    const root = toHex(transactionTree(sha256, transactions).root)
    if (root !== header.transactionRoot) return `the transactions have root ${root}, not ${header.transactionRoot}`
    const differs = transactions.findIndex(({ id }, i) => receiptOf(receipts[i]) !== id)
    if (differs >= 0) return `receipt ${differs} does not belong to transaction ${transactions[differs]?.id}`
    if (inUse === undefined || this.#blindUntilMs !== undefined) return undefined
    return { header, transactions, receipts, inForce }
  }

  #contractsOf({ height, contracts }: BlockHeader): ContractsInForce | undefined {
    if (this.lacksContracts) return undefined
    try {
      const inForce = this.#runtime.inForce(height, this.#deployments.at(height))
      if (inForce.hash === contracts) return inForce
      this.otherContractsAt = height
    } catch (error) {
      if (!hidesContracts(error)) throw error
    }
    this.lacksContracts = true
    return undefined
  }

  /**
   * Starts checking a block, and handles any gap before it in a pruned chain. After a gap, the first block's time
   * cannot be checked. Until one deduplication window has passed, the audit also cannot tell which transactions were
   * duplicates.
   */
  #begin({ sealed }: BlockRecord): void {
    const { height, timeMs } = sealed.header
    if (height > this.#height + 1) {
      this.#heads.clear()
      this.#timeMs = timeMs
      this.#blindUntilMs = timeMs + this.#genesis.parameters.dedupWindowMs
    }
    this.#height = height
  }

  #open(record: BlockRecord) {
    const opened = openBody({ networkId: this.networkId, sha256 }, record)
    if ('problem' in opened) return opened
    const { value, batches } = opened
    for (const [i, batch] of batches.entries()) {
      const problem = this.#batchProblem(record.sealed.header.height, batch)
      if (problem !== undefined) return { problem: `batch ${i}: ${problem}` }
    }
    // In a pruned chain, the lanes' last batches before the first available block are unknown.
    const headOf = () => (this.#blindUntilMs === undefined ? NO_PLACE : undefined)
    const taken = takeInOrder(
      batches.map(({ batch }) => batch),
      this.#heads,
      headOf,
    )
    return { timestampMs: value.timestampMs, transactions: taken.flatMap(({ transactions }) => transactions) }
  }

  /**
   * Checks the signature of the replica that made the batch, and the clients' signatures on the transactions that this
   * replica does not vouch for.
   */
  #batchProblem(height: Height, { batch, view, signature }: CarriedBatch): string | undefined {
    const { members } = this.#views.at(height)
    const statement = batchStatement(this.networkId, view, batch.digest)
    if (!isSignedBy(this.#suite, members, batch.lane, statement, signature))
      return `not signed by replica ${batch.lane}`
    const wrong =
      foreignVouching(batch, members.get(batch.lane)?.info.organization) ??
      batch.transactions.find((transaction) => {
        const job = clientSignature(transaction)
        return job !== undefined && !isValidSignature(this.#suite, job)
      })
    return wrong && `transaction ${wrong.id} has no valid signature`
  }

  /** Returns the transactions that execution selects, and remembers them until they expire. */
  #select(
    candidates: readonly Transaction[],
    timeMs: TimeMs,
    { costMax }: ProposalBounds,
    { costOf }: Pick<ContractsInForce, 'costOf'>,
  ): readonly Transaction[] {
    for (const [id, validUntilMs] of this.#seen) if (validUntilMs < timeMs) this.#seen.delete(id)
    const { transactions } = selectTransactions(candidates, {
      timeMs,
      dedupWindowMs: this.#genesis.parameters.dedupWindowMs,
      costMax,
      costOf,
      isExecuted: (id) => this.#seen.has(id),
    })
    for (const { id, validUntilMs } of transactions) this.#seen.set(id, validUntilMs)
    return transactions
  }
}

/**
 * Returns whether an error means that the contracts cannot be determined: either the runtime lacks a version, or the
 * state is damaged, which the state checks report.
 */
const hidesContracts = (error: unknown): boolean =>
  error instanceof StateUnreadable ||
  (error instanceof EtalonError && (error.code === 'runtime/contract-missing' || error.code === 'ledger/corrupt'))

/**
 * Returns the transactions with a receipt. The others were skipped, perhaps as duplicates of transactions in a pruned
 * block.
 */
function receipted(transactions: readonly Transaction[], receipts: readonly Uint8Array[]): readonly Transaction[] {
  const ids = new Set(receipts.map(receiptOf))
  return transactions.filter(({ id }) => ids.has(id))
}

const receiptOf = (bytes: Uint8Array | undefined): Digest | undefined => bytes && decodeReceipt(bytes)?.transaction
