import { compareUtf8, toHex } from '../../base/bytes.js'
import { networkIdOf } from '../../protocol/codec/genesis.js'
import type { StateChange, StateReader } from '../../protocol/ports.js'
import type { ContractVersion, Digest, Genesis, Height, Receipt, Transaction } from '../../protocol/types/index.js'
import { checkArguments } from './arguments.js'
import { BlockState, readText } from './block-state.js'
import { type BlockContext, Refusal } from './call.js'
import { authorized, examine, invalidArguments, type Prepared, unfit, unknown } from './call-checks.js'
import { Callers, type RuntimeRefusal } from './callers.js'
import { canonicalBytes, NotCanonical } from './canonical.js'
import type { Caller, Contract, Json, Method, RefusalEntry } from './contract.js'
import { describeContracts, RUNTIME_REFUSALS, refusalMeanings } from './describe.js'
import { addedState, genesisEntries } from './initial-state.js'
import type { Answer, Block, ContractsInForce, Description, Execution, Runtime, RuntimeOptions } from './interface.js'
import { AgreedFault, ContractMistake } from './mistakes.js'
import type { QueryReader } from './query-context.js'
import { doneReceipt, refusedReceipt } from './receipts.js'
import { type CodeHashes, type Entry, type Registered, Registry, versionOf } from './registry.js'
import { runCall } from './run-call.js'
import { runQuery } from './run-query.js'
import { explain, shown } from './schema.js'
import { Settings } from './settings.js'
import { StateGrowth } from './state-growth.js'
import { Supervisor } from './supervisor.js'
import type { ReadText, SystemContracts } from './system-contracts.js'
import { aheadOf, type TransactionAhead } from './task.js'
import { TextSink } from './text.js'
import { Versions } from './versions.js'

/** Options that the release itself provides. */
export interface EngineOptions extends RuntimeOptions {
  readonly system: SystemContracts
  readonly codeHashes: CodeHashes
  readonly builtIn: readonly Contract[]
  /** Versions with which contracts start, by name. */
  readonly initial: Genesis['contracts']
}

/**
 * @throws AssertionFailed if the definition of a contract breaks a rule of contract.ts, EtalonError
 *   `runtime/contract-missing` if the genesis names a version that is not among the contracts
 */
export function createEngine(options: EngineOptions): Runtime {
  return new ContractRuntime(options)
}

/** The contracts in force at one height. */
interface ContractSet {
  readonly contracts: readonly Registered[]
  readonly byName: ReadonlyMap<string, Registered>
  readonly hash: Digest
}

/** Cached between consecutive blocks. */
interface Executing {
  readonly reader: StateReader
  readonly callers: Callers
  height: number
  state: BlockState
}

/** What `admit` has read from the state before one height. */
interface Admission {
  readonly reader: StateReader
  readonly height: Height
  readonly contracts: Map<string, Registered | undefined>
  readonly callers: Callers
}

/** Result of the checks of a transaction that do not need the state, for one version of the contract. */
interface Judged {
  readonly by: Registered | undefined
  readonly prepared: Prepared
}

/** What the transactions of one block share. */
interface Running {
  readonly block: BlockContext
  readonly set: ContractSet
  readonly callers: Callers
  readonly growth: StateGrowth
}

/** Message and type of any other error are left out, because they differ between versions of V8. */
const faultOf = (error: unknown): Refusal =>
  new Refusal(
    'runtime/contract-fault',
    `${error instanceof AgreedFault ? error.message : 'the contract failed'}; nothing was changed`,
  )

class ContractRuntime implements Runtime {
  readonly #options: EngineOptions
  readonly #registry: Registry
  readonly #settings: Settings
  readonly #supervisor: Supervisor
  /** The state with which each version starts if votes add its contract. A fault in it must show at the start. */
  readonly #addedStates = new Map<Registered, ReturnType<typeof addedState>>()
  /** Filled by `ahead`. To keep the arguments that `admit` has parsed would cost more than to parse them again. */
  readonly #judged = new WeakMap<Transaction, Judged>()
  /** Shared by all blocks, because a small block fills only a little of a chunk. */
  readonly #sink = new TextSink()
  #admission: Admission | undefined
  /** Callers as of the last executed block. */
  #executing: Executing | undefined
  readonly #versions: Versions
  readonly #network: Digest
  /** Newest contract set. */
  #set: ContractSet
  readonly contractSetHash: Digest
  readonly versions: readonly ContractVersion[]
  readonly withoutInitialState: ContractVersion[] = []

  constructor(options: EngineOptions) {
    const { governance } = options.system
    this.#options = options
    const supervisor = new Supervisor(options, options.builtIn)
    this.#supervisor = supervisor
    this.#registry = new Registry(options.contracts, options.suite, options.codeHashes, (contract, name) =>
      supervisor.runnerOf(contract, name),
    )
    supervisor.warnOfAsyncMethods()
    this.#settings = new Settings(governance, options.suite)
    this.#versions = new Versions(options.system, this.#registry, options.initial)
    this.versions = this.#registry.names.flatMap((name) => this.#registry.versions(name).map(versionOf))
    this.#network = toHex(networkIdOf(options.suite.sha256, options.genesis))
    this.#set = this.#setOf(this.#versions.all(0, () => undefined))
    this.contractSetHash = this.#set.hash
    const addable = this.#registry.names.filter((name) => this.#versions.needsVotes(name))
    for (const registered of addable.flatMap((name) => this.#registry.versions(name))) {
      const { genesis, genesisWhenAdded } = registered.contract
      if (genesisWhenAdded === true) this.#addedStates.set(registered, addedState(registered, options.genesis))
      else if (genesis !== undefined) this.withoutInitialState.push(versionOf(registered))
    }
  }

  execute(block: Block, transactions: readonly Transaction[], reader: StateReader): Execution {
    const steps = this.execution(block, transactions, reader)
    for (;;) {
      const step = steps.next()
      if (step.done === true) return step.value
    }
  }

  *execution(block: Block, transactions: readonly Transaction[], reader: StateReader): Generator<void, Execution> {
    this.#admission = undefined
    const state = new BlockState(reader)
    const set = this.#setAt(block.height, (key) => state.text(key))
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
      if (this.#versions.isAddedAt(name, height, (key) => state.text(key))) state.commit(changes)
    }
    for (const registered of this.#options.system.deployed.addedAt(height, (key) => state.text(key))) {
      try {
        state.commit(addedState(registered, this.#options.genesis))
      } catch (error) {
        // A stranger's code must not stop the block, so the contract starts empty.
        if (!(error instanceof AgreedFault || error instanceof ContractMistake || error instanceof NotCanonical))
          throw error
        this.#options.onFault?.({ contract: registered.contract.name, method: 'genesis', error })
      }
    }
  }

  ahead(transactions: readonly Transaction[], reader: StateReader, height: Height): readonly TransactionAhead[] {
    const found: TransactionAhead[] = []
    for (const transaction of transactions) {
      if (!this.#registry.hasAhead(transaction.contract, transaction.method)) continue
      let by: Registered | undefined
      try {
        by = this.#contractFor(transaction.contract, this.#admissionAt(reader, height))
      } catch {
        // Execution reports a missing contract or a damaged state, once it gets there.
        break
      }
      const prepared = this.#prepare(transaction, by)
      this.#judged.set(transaction, { by, prepared })
      const ahead = 'code' in prepared ? undefined : aheadOf(transaction, prepared)
      if (ahead !== undefined) found.push(ahead)
    }
    return found
  }

  inForce(height: Height, reader: StateReader): ContractsInForce {
    const { hash, contracts, byName } = this.#setAt(height, (key) => readText(reader, key))
    return {
      hash,
      versions: contracts.map(versionOf),
      costOf: (transaction) => this.#versions.costUnder(byName.get(transaction.contract), transaction),
    }
  }

  costOf(transaction: Transaction): number {
    return this.#versions.initialCost(transaction)
  }

  highestCostOf(transaction: Transaction): number {
    return this.#versions.highestCost(transaction)
  }

  codeCostOf(transaction: Transaction, reader: StateReader): number {
    try {
      return this.#versions.codeCost(transaction, (key) => readText(reader, key))
    } catch {
      // Execution reports a damaged state, once it gets there.
      return 0
    }
  }

  #contextOf({ height, timeMs }: Block, state: BlockState, { byName }: ContractSet): BlockContext {
    const { suite, genesis } = this.#options
    const parameterProblem = (contract: string, values: Json): string | undefined => {
      const schema = byName.get(contract)?.contract.settings?.schema
      return schema === undefined ? `${shown(contract)} has no settings` : explain(schema, values)
    }
    const { parameters } = genesis
    const network = this.#network
    const warn = (entry: Entry<Method>, problem: string): void => this.#supervisor.warn(entry, problem)
    const isInstalled = (contract: string): boolean =>
      byName.has(contract) && byName.get(contract)?.engine === undefined
    const functions = { parameterProblem, warn, isInstalled, onFuel: this.#options.onFuel }
    return { height, timeMs, suite, parameters, state, settings: this.#settings, network, ...functions }
  }

  /**
   * Returns the contracts of a height. Versions are approved in advance, so a block cannot change its own contracts.
   */
  #setAt(height: Height, read: ReadText): ContractSet {
    const contracts = this.#versions.all(height, read)
    const known = this.#set.contracts
    if (contracts.length !== known.length || contracts.some((it, i) => it !== known[i]))
      this.#set = this.#setOf(contracts)
    return this.#set
  }

  #setOf(contracts: readonly Registered[]): ContractSet {
    const byName = new Map(contracts.map((registered) => [registered.contract.name, registered]))
    return { contracts, byName, hash: this.#registry.hash(this.#options.suite, contracts) }
  }

  /** Reuses the cached callers if the block follows the last one on the same state. */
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

  admit(transaction: Transaction, reader: StateReader, height: Height): RuntimeRefusal | undefined {
    const by = this.#contractFor(transaction.contract, this.#admissionAt(reader, height))
    const prepared = this.#prepare(transaction, by)
    if ('code' in prepared) return prepared
    const problem = prepared.entry.earlyProblem?.(prepared.args, transaction.args.length)
    if (problem !== undefined) return invalidArguments(problem)
    const { definition } = prepared.entry
    let caller = authorized(definition, this.#admissionAt(reader, height).callers.of(transaction))
    if ('code' in caller) {
      // The cache may be outdated, so a refusal is checked again without it.
      this.#admission = undefined
      caller = authorized(definition, this.#admissionAt(reader, height).callers.of(transaction))
    }
    return 'code' in caller ? caller : undefined
  }

  callerOf(transaction: Transaction, reader: StateReader, height: Height): Caller | undefined {
    const caller = this.#admissionAt(reader, height).callers.of(transaction)
    return 'code' in caller ? undefined : caller
  }

  settingsOf(contract: string, reader: StateReader, height: Height): Json | undefined {
    const read: ReadText = (key) => readText(reader, key)
    try {
      const registered = this.#versions.inForce(contract, height, read)
      return registered && this.#settings.inForce(registered, read).values
    } catch {
      // Execution reports a missing contract or a damaged state, once it gets there.
      return undefined
    }
  }

  #admissionAt(reader: StateReader, height: Height): Admission {
    const known = this.#admission
    if (known?.reader === reader && known.height === height) return known
    const state = new BlockState(reader)
    const callers = new Callers(this.#options.system.identity, (key) => state.text(key))
    this.#admission = { reader, height, contracts: new Map(), callers }
    return this.#admission
  }

  #contractFor(name: string, { reader, height, contracts }: Admission): Registered | undefined {
    if (contracts.has(name)) return contracts.get(name)
    const registered = this.#versions.inForce(name, height, (key) => readText(reader, key))
    // Names that do not exist are not kept, because clients choose them.
    if (registered !== undefined) contracts.set(name, registered)
    return registered
  }

  /** Reuses the result of `ahead` if the same version of the contract produced it. */
  #prepare(transaction: Transaction, by: Registered | undefined): Prepared {
    const judged = this.#judged.get(transaction)
    return judged !== undefined && judged.by === by ? judged.prepared : examine(transaction, by)
  }

  #run(transaction: Transaction, position: number, { block, set, callers, growth }: Running): Receipt {
    const prepared = this.#prepare(transaction, set.byName.get(transaction.contract))
    if ('code' in prepared) return refusedReceipt(transaction, prepared)
    const { entry } = prepared
    const caller = authorized(entry.definition, callers.of(transaction))
    if ('code' in caller) return refusedReceipt(transaction, caller)
    const outcome = this.#supervisor.call(prepared, (it) => runCall(block, it, transaction.id, caller))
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

  async query(contract: string, name: string, args: unknown, reader: QueryReader, height: Height): Promise<Answer> {
    const registered = this.#versions.answering(contract, height, (key) => readText(reader, key))
    if (registered === undefined) return { ok: false, ...unknown('contract', contract) }
    const entry = registered.queries.get(name)
    if (entry === undefined) return { ok: false, ...unknown('query', `${contract}/${name}`) }
    const checked = checkArguments(args)
    if ('problem' in checked) return { ok: false, ...invalidArguments(checked.problem) }
    if (!entry.fits(args)) return { ok: false, ...unfit(entry, args) }
    // The time is read in the same tick as the pin, so both belong to one block.
    const timeMs = reader.tip?.().header.timeMs
    const environment = { ...this.#options, settings: this.#settings, network: this.#network, height, timeMs }
    const pinned = reader.pin?.()
    const answer = async (): Promise<Answer> => {
      const outcome = await this.#supervisor.query(entry, () => runQuery(entry, args, pinned ?? reader, environment))
      if ('ok' in outcome) return outcome
      this.#options.onFault?.({ contract, method: name, error: outcome.error })
      const { error, ...advice } = outcome
      return { ok: false, ...faultOf(error), ...advice }
    }
    try {
      const turns = registered.engine === undefined ? undefined : this.#options.queryTurns
      return await (turns?.run(answer, contract) ?? answer())
    } finally {
      pinned?.release()
    }
  }

  genesisState(): StateChange[] {
    return this.#versions
      .all(0, () => undefined)
      .flatMap((registered) => genesisEntries(registered, this.#options.genesis))
      .map(([key, value]) => ({ key, value: canonicalBytes(value) }))
      .sort((a, b) => compareUtf8(a.key, b.key))
  }

  describe(versions: readonly ContractVersion[] = []): Description {
    const contracts = this.#registry.names.flatMap((name) => {
      const given = versions.find((it) => it.name === name)
      const registered =
        given === undefined ? this.#registry.versions(name).at(-1) : this.#registry.get(name, given.version)
      return registered?.contract ?? []
    })
    const deployed = [...this.#options.system.deployed.known()]
      .filter(({ code }) => versions.some((it) => it.code === code))
      .flatMap(({ contract, code, engine = 0 }) =>
        describeContracts([contract]).map((it) => ({ ...it, deployed: { code, engine } })),
      )
    const installed = contracts.filter(({ name }) => !deployed.some((it) => it.name === name))
    return { contracts: [...describeContracts(installed), ...deployed], refusals: refusalMeanings(RUNTIME_REFUSALS) }
  }

  explain(code: string): RefusalEntry | undefined {
    const deployed = [...this.#options.system.deployed.known()].findLast((it) =>
      Object.hasOwn(it.contract.refusals, code),
    )
    return this.#registry.explain(code) ?? deployed?.contract.refusals[code]
  }
}
