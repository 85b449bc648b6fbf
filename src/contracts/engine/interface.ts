import type { CryptoSuite } from '../../base/crypto/suite.ts'
import type { StateChange, StateReader } from '../../protocol/ports.ts'
import type {
  ContractVersion,
  Digest,
  Genesis,
  Height,
  Receipt,
  TimeMs,
  Transaction,
} from '../../protocol/types/index.ts'
import type { RefusalInfo } from './callers.ts'
import type { Caller, Contract, Json, RefusalEntry } from './contract.ts'
import type { ContractDescription, RefusalMeaning } from './describe.ts'
import type { QueryReader } from './query-context.ts'
import type { TransactionAhead } from './task.ts'

/** The runtime's interface, which runtime.ts implements. */

/** Height and time of the block to execute. */
export interface Block {
  readonly height: Height
  readonly timeMs: TimeMs
}

/** Result of executing a block. */
export interface Execution {
  /** One receipt per transaction, in the same order. */
  readonly receipts: Receipt[]
  /** The state changes, sorted by the UTF-8 bytes of their keys. Each key occurs once. */
  readonly changes: StateChange[]
  /** Hash of the contract set that executed the block, as recorded in the header. */
  readonly contractSet: Digest
  /** Reports how many bytes each transaction added to the state. @internal */
  readonly stateGrowth?: { settle(added: ReadonlySet<string>): readonly (number | undefined)[] }
}

/** A query's answer: a value or a refusal. If present, `remedy` is more specific than the code's default remedy. */
export type Answer =
  | { readonly ok: true; readonly value: Json }
  | { readonly ok: false; readonly code: string; readonly detail: string; readonly remedy?: string }

/** An error that a handler threw, as opposed to a refusal. It indicates a bug in the contract. */
export interface Fault {
  readonly contract: string
  readonly method: string
  readonly error: unknown
  /** The id of the transaction that failed. Absent for a query or a `genesis` function. */
  readonly transaction?: Digest
}

/** A likely mistake in a trusted module's method or query. */
export interface Warning {
  readonly contract: string
  /** Empty if the warning is about the whole contract. */
  readonly method: string
  /** What is wrong, and what the author can do. */
  readonly problem: string
}

/** Options for {@link createRuntime}. */
export interface RuntimeOptions {
  readonly contracts: readonly Contract[]
  readonly suite: CryptoSuite
  readonly genesis: Genesis
  /** Called for every `runtime/contract-fault`, to log and count it. Must not throw. */
  readonly onFault?: (fault: Fault) => void
  /** Receives warnings about likely mistakes, at most once for each method or query. Must not throw. */
  readonly onWarning?: (warning: Warning) => void
  /**
   * Runs each call to a trusted module several times to check that it is deterministic. A call whose outcome depends on
   * a clock, random numbers or state outside the ledger fails with `runtime/contract-fault`. Built-in and deployed
   * contracts are not checked.
   */
  readonly checkContracts?: boolean
  /** Called when a trusted module's query starts, with a promise that settles when it ends. @internal */
  readonly onQuery?: (contract: string, query: string, ended: Promise<unknown>) => void
  /** Called with the fuel that a call has used in the sandbox. @internal */
  readonly onFuel?: ((fuel: number) => void) | undefined
  /** Schedules queries to deployed code, and may refuse them. @internal */
  readonly queryTurns?: { run(query: () => Promise<Answer>, contract: string): Promise<Answer> }
  /**
   * Called for each call to a trusted module. The returned callback is notified whenever the contract's code starts or
   * stops running. @internal
   */
  readonly watch?: ((contract: string, method: string) => (isRunning: boolean) => void) | undefined
}

/** One version of a log of commands. */
export type LogVersion = Pick<Contract, 'name' | 'version' | 'checkpointEvery' | 'methods'>

/** Description of all the contracts in a runtime. */
export interface Description {
  readonly contracts: readonly ContractDescription[]
  /** The runtime's own refusals, which can occur with any contract. */
  readonly refusals: readonly RefusalMeaning[]
}

/** The contracts in force at a given height. */
export interface ContractsInForce {
  /** Hash of the contract set, as recorded in the block header. */
  readonly hash: Digest
  readonly versions: readonly ContractVersion[]
  /** Returns how many of the block's cost units a transaction uses. */
  costOf(transaction: Transaction): number
}

/**
 * Executes contracts deterministically: the same transactions on the same state produce the same receipts and changes.
 */
export interface Runtime {
  /** Hash of the network's initial contract set. */
  readonly contractSetHash: Digest
  /** Every installed contract version that this runtime can execute. Deployed contracts are not included. */
  readonly versions: readonly ContractVersion[]
  /** The installed versions of logs. */
  readonly logs: readonly LogVersion[]
  /**
   * The entries of `versions` that define a `genesis` function, but would start with an empty state if they were added
   * by vote.
   */
  readonly withoutInitialState?: readonly ContractVersion[]
  /**
   * Returns the contracts in force at a height.
   * @param state the state just before or just after that height
   * @throws EtalonError `runtime/contract-missing`
   */
  inForce(height: Height, state: StateReader): ContractsInForce
  /**
   * Executes a block's transactions in order. Each one sees the changes made by earlier ones.
   * @throws StateUnreadable if the reader fails, EtalonError `runtime/contract-missing` if this release is too old. The
   *   replica must stop in both cases
   */
  execute(block: Block, transactions: readonly Transaction[], state: StateReader): Execution
  /**
   * Like `execute`, but yields after every transaction. The caller may do other work in between, but must not run
   * another execution.
   */
  execution(block: Block, transactions: readonly Transaction[], state: StateReader): Generator<void, Execution>
  /**
   * Returns the work that can be done ahead of time, for transactions whose methods support it. Skipping it does not
   * change the results of execution.
   * @param height height of the block that may contain them
   */
  ahead(transactions: readonly Transaction[], state: StateReader, height: Height): readonly TransactionAhead[]
  /**
   * Returns a transaction's cost under the initial contract versions, whether or not it succeeds. The limit on block
   * proposals uses this cost, because it is the same on all replicas at all times.
   */
  costOf(transaction: Transaction): number
  /** Returns a transaction's highest cost under any installed version of its contract, or 1 if none has its method. */
  highestCostOf(transaction: Transaction): number
  /**
   * Returns the cost of a transaction that runs deployed code, based on the most recently approved deployments in
   * `state`. Returns 0 for other transactions, and if the state cannot be read.
   */
  codeCostOf?(transaction: Transaction, state: StateReader): number
  /**
   * Runs the checks that execution performs before it calls the handler. Returns the refusal, or `undefined` if they
   * pass. The answer is advisory, because the state may change before execution.
   * @param height height of the block that may contain the transaction
   */
  admit(transaction: Transaction, state: StateReader, height: Height): RefusalInfo | undefined
  /**
   * Returns a transaction's caller, or `undefined` if the sender is unknown or refused, for example because its key is
   * retired. Checks neither the method's roles nor the member's limits. @internal
   */
  callerOf?(transaction: Transaction, state: StateReader, height: Height): Caller | undefined
  /**
   * Returns a contract's settings at a height. Returns `undefined` if it has none, if the contract is not available at
   * that height, or if the state cannot be read. @internal
   */
  settingsOf?(contract: string, state: StateReader, height: Height): Json | undefined
  /**
   * Answers a query. If the reader supports `pin`, all reads see the state at a single height. The promise rejects only
   * if the state cannot be read, this machine cannot run the sandbox, or this release lacks the contract.
   * @param args parsed JSON
   * @param height height of the state that the reader returns
   * @param isCancelled checked before each page. Once it is true, the query ends with `client/cancelled`
   */
  query(
    contract: string,
    query: string,
    args: unknown,
    reader: QueryReader,
    height: Height,
    isCancelled?: () => boolean,
  ): Promise<Answer>
  /** Returns the state at height 0, sorted by key. */
  genesisState(): StateChange[]
  /**
   * Describes every installed contract, using the version in `versions` if there is one, and otherwise the newest.
   * Deployed contracts are included only if they are in `versions`.
   */
  describe(versions?: readonly ContractVersion[]): Description
  /** Returns a refusal's meaning and remedy, or `undefined` for an unknown code. */
  explain(code: string): RefusalEntry | undefined
}
