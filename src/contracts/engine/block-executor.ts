import type { StateReader } from '../../protocol/ports.ts'
import type { ContractVersion, Digest, Height, Receipt, Transaction } from '../../protocol/types/index.ts'
import type { Admissions } from './admissions.ts'
import { BlockState } from './block-state.ts'
import { type BlockContext, Refusal } from './call.ts'
import { authorized } from './call-checks.ts'
import { Callers } from './callers.ts'
import { NotCanonical } from './canonical.ts'
import type { Json, Method } from './contract.ts'
import { addedState } from './initial-state.ts'
import type { Block, Execution, RuntimeOptions } from './interface.ts'
import { AgreedFault, ContractMistake } from './mistakes.ts'
import { doneReceipt, refusedReceipt } from './receipts.ts'
import { type Entry, type Registered, type Registry, versionOf } from './registry.ts'
import { runCall } from './run-call.ts'
import { explain, shown } from './schema.ts'
import type { Settings } from './settings.ts'
import { StateGrowth } from './state-growth.ts'
import type { Supervisor } from './supervisor.ts'
import type { ReadText, SystemContracts } from './system-contracts.ts'
import { TextSink } from './text.ts'
import type { Versions } from './versions.ts'

/** The contracts in force at one height. */
interface ContractSet {
  readonly contracts: readonly Registered[]
  readonly byName: ReadonlyMap<string, Registered>
  readonly hash: Digest
}

/** What the executor keeps from one block to the next, so that the caller cache can be reused. */
interface Executing {
  readonly reader: StateReader
  readonly callers: Callers
  height: number
  state: BlockState
}

/** Context shared by all transactions in a block. */
interface Running {
  readonly block: BlockContext
  readonly set: ContractSet
  readonly callers: Callers
  readonly growth: StateGrowth
}

interface Parts {
  readonly registry: Registry
  readonly versions: Versions
  readonly settings: Settings
  readonly supervisor: Supervisor
  readonly admissions: Admissions
  readonly network: Digest
}

type Options = RuntimeOptions & { readonly system: SystemContracts }

/**
 * Converts a contract's error to a refusal. Only an `AgreedFault` keeps its message, because other errors' messages and
 * types differ between V8 versions.
 */
export const faultOf = (error: unknown): Refusal =>
  new Refusal(
    'runtime/contract-fault',
    `${error instanceof AgreedFault ? error.message : 'the contract failed'}; nothing was changed`,
  )

/** Executes blocks, each with the contracts that are in force at its height. */
export class BlockExecutor {
  readonly withoutInitialState: ContractVersion[] = []
  readonly #options: Options
  readonly #parts: Parts
  /**
   * The initial state of each version that can be added by vote and sets `genesisWhenAdded`. It is computed up front,
   * so that a faulty `genesis` is detected at startup.
   */
  readonly #addedStates = new Map<Registered, ReturnType<typeof addedState>>()
  /**
   * Buffer for the encoded results and events. All blocks share it, because a small block fills only a fraction of one
   * of its chunks.
   */
  readonly #sink = new TextSink()
  /** The caller cache, as of the last executed block. */
  #executing: Executing | undefined
  /** The most recently used contract set. */
  #set: ContractSet

  constructor(options: Options, parts: Parts) {
    this.#options = options
    this.#parts = parts
    this.#set = this.#setOf(this.#parts.versions.all(0, () => undefined))
    const addable = this.#parts.registry.names.filter((name) => this.#parts.versions.needsVotes(name))
    for (const registered of addable.flatMap((name) => this.#parts.registry.versions(name))) {
      const { genesis, genesisWhenAdded } = registered.contract
      if (genesisWhenAdded === true) this.#addedStates.set(registered, addedState(registered, options.genesis))
      else if (genesis !== undefined) this.withoutInitialState.push(versionOf(registered))
    }
  }

  *execution(block: Block, transactions: readonly Transaction[], reader: StateReader): Generator<void, Execution> {
    this.#parts.admissions.forget()
    const state = new BlockState(reader)
    const set = this.setAt(block.height, (key) => state.text(key))
    this.#startAddedContracts(block.height, state, set)
    const growth = new StateGrowth(state, transactions.length)
    const callers = this.#callersFor(block, reader, state)
    const running = { block: this.#contextOf(block, state, set), set, callers, growth }
    const receipts: Receipt[] = []
    for (const transaction of transactions) {
      receipts.push(this.#run(transaction, receipts.length, running))
      yield
    }
    return { receipts, changes: state.changes(), contractSet: set.hash, stateGrowth: growth }
  }

  #startAddedContracts(height: Height, state: BlockState, { byName }: ContractSet): void {
    for (const [registered, changes] of this.#addedStates) {
      const { name } = registered.contract
      if (byName.get(name) !== registered) continue
      if (this.#parts.versions.isAddedAt(name, height, (key) => state.text(key))) state.commit(changes)
    }
    for (const registered of this.#options.system.deployed.addedAt(height, (key) => state.text(key))) {
      try {
        state.commit(addedState(registered, this.#options.genesis))
      } catch (error) {
        // Untrusted code must not be able to stop the block, so the contract starts with an empty state.
        if (!(error instanceof AgreedFault || error instanceof ContractMistake || error instanceof NotCanonical))
          throw error
        this.#options.onFault?.({ contract: registered.contract.name, method: 'genesis', error })
      }
    }
  }

  #contextOf({ height, timeMs }: Block, state: BlockState, { byName }: ContractSet): BlockContext {
    const { suite, genesis } = this.#options
    const parameterProblem = (contract: string, values: Json): string | undefined => {
      const schema = byName.get(contract)?.contract.settings?.schema
      return schema === undefined ? `${shown(contract)} has no settings` : explain(schema, values)
    }
    const { parameters } = genesis
    const { network, settings, supervisor } = this.#parts
    const warn = (entry: Entry<Method>, problem: string): void => supervisor.warn(entry, problem)
    const isInstalled = (contract: string): boolean =>
      byName.has(contract) && byName.get(contract)?.engine === undefined
    const functions = { parameterProblem, warn, isInstalled, onFuel: this.#options.onFuel }
    return { height, timeMs, suite, parameters, state, settings, network, ...functions }
  }

  /**
   * Returns the contracts in effect at a height. Versions are approved in advance, so a block cannot change the
   * contracts that execute it.
   */
  setAt(height: Height, read: ReadText): ContractSet {
    const contracts = this.#parts.versions.all(height, read)
    const known = this.#set.contracts
    if (contracts.length !== known.length || contracts.some((it, i) => it !== known[i]))
      this.#set = this.#setOf(contracts)
    return this.#set
  }

  #setOf(contracts: readonly Registered[]): ContractSet {
    const byName = new Map(contracts.map((registered) => [registered.contract.name, registered]))
    return { contracts, byName, hash: this.#parts.registry.hash(this.#options.suite, contracts) }
  }

  /** Returns the caller cache, reusing it if this block directly follows the last executed one on the same reader. */
  #callersFor({ height }: Block, reader: StateReader, state: BlockState): Callers {
    const known = this.#executing
    if (known?.reader === reader && known.height === height - 1) {
      known.height = height
      known.state = state
      return known.callers
    }
    const callers = new Callers(this.#options.system.identity, (key) => executing.state.text(key))
    const executing: Executing = { reader, height, state, callers }
    this.#executing = executing
    return callers
  }

  #run(transaction: Transaction, position: number, { block, set, callers, growth }: Running): Receipt {
    const prepared = this.#parts.admissions.prepare(transaction, set.byName.get(transaction.contract))
    if ('code' in prepared) return refusedReceipt(transaction, prepared)
    const { entry } = prepared
    const caller = authorized(entry.definition, callers.of(transaction))
    if ('code' in caller) return refusedReceipt(transaction, caller)
    const outcome = this.#parts.supervisor.call(prepared, (it) => runCall(block, it, transaction.id, caller))
    growth.note(position, outcome.kind === 'done' ? outcome.call.changes : undefined)
    if (outcome.kind === 'refused') return refusedReceipt(transaction, outcome.refusal)
    if (outcome.kind === 'fault') return this.#faultReceipt(transaction, outcome.error)
    const { result, call } = outcome
    if (call.changes !== undefined) {
      block.state.commit(call.changes)
      const { contract: identity } = this.#options.system.identity
      if (transaction.contract === identity || entry.contract.writes?.includes(identity) === true) callers.forget()
    }
    return doneReceipt(transaction, result, call, this.#sink)
  }

  #faultReceipt(transaction: Transaction, error: unknown): Receipt {
    const { contract, method, id } = transaction
    this.#options.onFault?.({ contract, method, error, transaction: id })
    return refusedReceipt(transaction, faultOf(error))
  }
}
