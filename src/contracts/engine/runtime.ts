import { compareUtf8, toHex } from '../../base/bytes.ts'
import { networkIdOf } from '../../protocol/codec/genesis.ts'
import type { StateChange, StateReader } from '../../protocol/ports.ts'
import type { ContractVersion, Digest, Genesis, Height, Transaction } from '../../protocol/types/index.ts'
import { Admissions } from './admissions.ts'
import { checkArguments } from './arguments.ts'
import { BlockExecutor, faultOf } from './block-executor.ts'
import { readText } from './block-state.ts'
import { invalidArguments, unfit, unknown } from './call-checks.ts'
import { canonicalBytes } from './canonical.ts'
import type { Contract, Json, RefusalEntry } from './contract.ts'
import { describeContracts, RUNTIME_REFUSALS, refusalMeanings } from './describe.ts'
import { genesisEntries } from './initial-state.ts'
import type {
  Answer,
  Block,
  ContractsInForce,
  Description,
  Execution,
  LogVersion,
  Runtime,
  RuntimeOptions,
} from './interface.ts'
import { isLog } from './is-log.ts'
import type { QueryReader } from './query-context.ts'
import { type CodeHashes, Registry, versionOf } from './registry.ts'
import { runQuery } from './run-query.ts'
import { Settings } from './settings.ts'
import { Supervisor } from './supervisor.ts'
import type { ReadText, SystemContracts } from './system-contracts.ts'
import { Versions } from './versions.ts'

/** The runtime options, plus the parts that the release itself supplies. */
export interface EngineOptions extends RuntimeOptions {
  readonly system: SystemContracts
  readonly codeHashes: CodeHashes
  readonly builtIn: readonly Contract[]
  /** The initial version of each contract, keyed by name. */
  readonly initial: Genesis['contracts']
}

/**
 * @throws AssertionFailed if a contract definition violates a rule in contract.ts
 * @throws EtalonError `runtime/contract-missing` if the genesis lists a version that is not in `contracts`
 */
export function createEngine(options: EngineOptions): Runtime {
  return new ContractRuntime(options)
}

class ContractRuntime implements Runtime {
  readonly #options: EngineOptions
  readonly #registry: Registry
  readonly #settings: Settings
  readonly #supervisor: Supervisor
  readonly #versions: Versions
  readonly #admissions: Admissions
  readonly #executor: BlockExecutor
  readonly #network: Digest
  readonly contractSetHash: Digest
  readonly versions: readonly ContractVersion[]
  readonly logs: readonly LogVersion[]
  readonly withoutInitialState: readonly ContractVersion[]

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
    this.logs = options.contracts.filter(isLog)
    this.#network = toHex(networkIdOf(options.suite.sha256, options.genesis))
    this.#admissions = new Admissions(options.system.identity, this.#registry, this.#versions, options.suite)
    const parts = { registry: this.#registry, versions: this.#versions, settings: this.#settings, supervisor }
    this.#executor = new BlockExecutor(options, { ...parts, admissions: this.#admissions, network: this.#network })
    this.contractSetHash = this.#executor.setAt(0, () => undefined).hash
    this.withoutInitialState = this.#executor.withoutInitialState
  }

  execute(block: Block, transactions: readonly Transaction[], reader: StateReader): Execution {
    const steps = this.execution(block, transactions, reader)
    for (;;) {
      const step = steps.next()
      if (step.done === true) return step.value
    }
  }

  readonly execution: Runtime['execution'] = (...args) => this.#executor.execution(...args)
  readonly ahead: Runtime['ahead'] = (...args) => this.#admissions.ahead(...args)
  readonly admit: Runtime['admit'] = (...args) => this.#admissions.admit(...args)
  readonly callerOf: Admissions['callerOf'] = (...args) => this.#admissions.callerOf(...args)

  inForce(height: Height, reader: StateReader): ContractsInForce {
    const { hash, contracts, byName } = this.#executor.setAt(height, (key) => readText(reader, key))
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
      // Damaged state is reported later, when execution reaches it.
      return 0
    }
  }

  settingsOf(contract: string, reader: StateReader, height: Height): Json | undefined {
    const read: ReadText = (key) => readText(reader, key)
    try {
      const registered = this.#versions.inForce(contract, height, read)
      return registered && this.#settings.inForce(registered, read).values
    } catch {
      // A missing contract or damaged state is reported later, when execution reaches it.
      return undefined
    }
  }

  async query(
    contract: string,
    name: string,
    args: unknown,
    reader: QueryReader,
    height: Height,
    isCancelled = (): boolean => false,
  ): Promise<Answer> {
    const registered = this.#versions.answering(contract, height, (key) => readText(reader, key))
    if (registered === undefined) return { ok: false, ...unknown('contract', contract) }
    const entry = registered.queries.get(name)
    if (entry === undefined) return { ok: false, ...unknown('query', `${contract}/${name}`) }
    const checked = checkArguments(args)
    if ('problem' in checked) return { ok: false, ...invalidArguments(checked.problem) }
    if (!entry.fits(args)) return { ok: false, ...unfit(entry, args) }
    // Read the block time in the same tick in which the state is pinned below, so that both belong to the same block.
    const timeMs = reader.tip?.().header.timeMs
    const warn = (problem: string): void => this.#supervisor.warn(entry, problem)
    const environment = {
      ...this.#options,
      settings: this.#settings,
      network: this.#network,
      height,
      timeMs,
      isCancelled,
      warn,
    }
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
