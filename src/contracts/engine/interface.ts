import type { CryptoSuite } from '../../base/crypto/suite.js'
import type { StateChange, StateReader } from '../../protocol/ports.js'
import type {
  ContractVersion,
  Digest,
  Genesis,
  Height,
  Receipt,
  TimeMs,
  Transaction,
} from '../../protocol/types/index.js'
import type { RefusalInfo } from './callers.js'
import type { Caller, Contract, Json, RefusalEntry } from './contract.js'
import type { ContractDescription, RefusalMeaning } from './describe.js'
import type { QueryReader } from './query-context.js'
import type { TransactionAhead } from './task.js'

/** The interface of the runtime. runtime.ts implements it. */

/** Height and time of the block to execute. */
export interface Block {
  readonly height: Height
  readonly timeMs: TimeMs
}

/** Result of executing a block. */
export interface Execution {
  /** One receipt per transaction, in the same order. */
  readonly receipts: Receipt[]
  /** Ascending by the UTF-8 bytes of the key, without duplicates. */
  readonly changes: StateChange[]
  /** Hash of the contract set that executed the block. The header contains it. */
  readonly contractSet: Digest
  /** Bytes by which each transaction has grown the state. @internal */
  readonly stateGrowth?: { settle(added: ReadonlySet<string>): readonly (number | undefined)[] }
}

/** Answer to a query: a value, or the refusal. A `remedy` is more specific than that of the code. */
export type Answer =
  | { readonly ok: true; readonly value: Json }
  | { readonly ok: false; readonly code: string; readonly detail: string; readonly remedy?: string }

/** A handler that threw an error that is not a refusal, which is a bug of its contract. */
export interface Fault {
  readonly contract: string
  readonly method: string
  readonly error: unknown
  /** Absent for a query. */
  readonly transaction?: Digest
}

/** A likely mistake in a method or query of a contract that is not built in. */
export interface Warning {
  readonly contract: string
  readonly method: string
  /** What is wrong, and what the author can do. */
  readonly problem: string
}

/** Options of {@link createRuntime}. */
export interface RuntimeOptions {
  readonly contracts: readonly Contract[]
  readonly suite: CryptoSuite
  readonly genesis: Genesis
  /** Called for every `runtime/contract-fault`, to log and count it. Must not throw. */
  readonly onFault?: (fault: Fault) => void
  /** Called at most once for each method or query. Must not throw. */
  readonly onWarning?: (warning: Warning) => void
  /**
   * Runs each call of a contract that is not built in several times. A call whose outcome depends on a clock, on random
   * numbers or on state outside the ledger becomes a `runtime/contract-fault`.
   */
  readonly checkContracts?: boolean
  /** Called when a query of a contract that is not built in begins, with the promise of its end. @internal */
  readonly onQuery?: (contract: string, query: string, ended: Promise<unknown>) => void
  /** Called with the fuel that a call has used in the sandbox. @internal */
  readonly onFuel?: ((fuel: number) => void) | undefined
  /** Decides when a query of deployed code runs, or refuses it. @internal */
  readonly queryTurns?: { run(query: () => Promise<Answer>, contract: string): Promise<Answer> }
  /** Called for each call of a contract that is not built in. The result is told whether its code runs. @internal */
  readonly watch?: ((contract: string, method: string) => (isRunning: boolean) => void) | undefined
}

/** Description of all contracts of a runtime. */
export interface Description {
  readonly contracts: readonly ContractDescription[]
  /** Refusals by the runtime, possible for every method. */
  readonly refusals: readonly RefusalMeaning[]
}

/** The contracts that execute the block of one height. */
export interface ContractsInForce {
  /** Hash of the set. The header of the block contains it. */
  readonly hash: Digest
  readonly versions: readonly ContractVersion[]
  /** Returns the cost units that a transaction takes of the block. */
  costOf(transaction: Transaction): number
}

/** Executes contracts. Deterministic: equal transactions on an equal state produce equal receipts and changes. */
export interface Runtime {
  /** Hash of the initial contract set of a network. */
  readonly contractSetHash: Digest
  /** Every version of every contract that it can execute. */
  readonly versions: readonly ContractVersion[]
  /** Those of `versions` that have a `genesis`, but would start without its state if votes added them. */
  readonly withoutInitialState?: readonly ContractVersion[]
  /**
   * Returns the contracts of a height.
   * @param state the one before that height, or the one after it
   * @throws EtalonError `runtime/contract-missing`
   */
  inForce(height: Height, state: StateReader): ContractsInForce
  /**
   * Executes the transactions of a block in order. Each one sees the changes of the previous ones.
   * @throws StateUnreadable if the reader fails, EtalonError `runtime/contract-missing` if this release is too old. The
   *   replica must stop in both cases
   */
  execute(block: Block, transactions: readonly Transaction[], state: StateReader): Execution
  /**
   * Like `execute`, but yields after every transaction. The caller may run other work in between, but no other
   * execution.
   */
  execution(block: Block, transactions: readonly Transaction[], state: StateReader): Generator<void, Execution>
  /**
   * Returns the first stage of those transactions whose methods have one. Execution gives the same results without it.
   * @param height of the block that may contain them
   */
  ahead(transactions: readonly Transaction[], state: StateReader, height: Height): readonly TransactionAhead[]
  /**
   * Returns the cost units of a transaction in the initial versions, whether it succeeds or not. They bound a proposal,
   * because they are the same on all replicas at any time.
   */
  costOf(transaction: Transaction): number
  /** Returns the highest cost of a transaction in any version that this runtime has. */
  highestCostOf(transaction: Transaction): number
  /** Returns the cost of a transaction that runs code from the ledger, by the newest decisions in a state. Otherwise 0. */
  codeCostOf?(transaction: Transaction, state: StateReader): number
  /**
   * Returns the refusal that execution would produce without calling the handler, or `undefined`. The answer is
   * advisory, because the state may change before execution.
   * @param height of the block that may contain the transaction
   */
  admit(transaction: Transaction, state: StateReader, height: Height): RefusalInfo | undefined
  /** Returns who calls with a transaction, or `undefined` if the state does not identify anyone. @internal */
  callerOf?(transaction: Transaction, state: StateReader, height: Height): Caller | undefined
  /** Returns the settings of a contract, or `undefined` if its version at that height has none. @internal */
  settingsOf?(contract: string, state: StateReader, height: Height): Json | undefined
  /**
   * Answers a query from the state of one height, if the reader can pin it. Rejects only if the reader fails or this release lacks the contract.
   * @param args parsed JSON
   * @param height of the state that the reader returns
   */
  query(contract: string, query: string, args: unknown, reader: QueryReader, height: Height): Promise<Answer>
  /** Returns the state at height 0, in ascending order of keys. */
  genesisState(): StateChange[]
  /** Describes every contract: the given version of it, else the newest. */
  describe(versions?: readonly ContractVersion[]): Description
  /** Returns the meaning and the remedy of a refusal, or `undefined` for an unknown code. */
  explain(code: string): RefusalEntry | undefined
}
