import { assert } from '../../base/assert.ts'
import { nativeSuite } from '../../base/crypto/native.ts'
import { loadKernel } from '../../base/crypto/native-sha256.ts'
import type { CoreTimings } from '../../consensus/index.ts'
import type { Contract } from '../../contracts/engine/contract.ts'
import { createRuntime, type Runtime } from '../../contracts/index.ts'
import { refuseFormat2 } from '../../protocol/codec/format-2.ts'
import type { KeyRing, Logger, Transport } from '../../protocol/ports.ts'
import {
  contextOf,
  type DEFAULT_PROPOSALS,
  type LaneOptions,
  type PeerBudgetOptions,
  type ReplicaContext,
} from '../../replica/index.ts'
import type { CreateAttester } from '../api/index.ts'
import { QueryScheduler } from '../api/index.ts'
import {
  checkFoundingKeys,
  sandboxProblem,
  sandboxProblemText,
  selfTest,
  slowCurvesText,
  warnOfDeployment,
} from '../checkup/index.ts'
import type { LiveOptions, NodeConfig } from '../config/index.ts'
import { DEFAULTS, loadContracts } from '../config/index.ts'
import { replicaInfo, withWritableKeys } from '../identity/index.ts'
import type { NodeOptions } from '../interface.ts'
import { type ReplicaKeys, readReplicaKeys } from '../keys/index.ts'
import { divideOpenFiles, type OpenFiles } from '../machine/index.ts'
import { ContractWatchdog, CounterMap, contractReports, createTracing, shieldLogger } from '../monitoring/index.ts'

/** Node options with extra overrides for tests and benchmarks. */
export interface TunedOptions extends NodeOptions {
  readonly logger: Logger
  readonly timings?: Partial<CoreTimings>
  readonly lane?: Partial<LaneOptions>
  readonly proposals?: Partial<typeof DEFAULT_PROPOSALS>
  readonly budgets?: Partial<PeerBudgetOptions>
  /** Pass this in to be able to reload options later. By default, it is created from the config. */
  readonly live?: LiveOptions
  /** Called when the ledger has a damaged table that a restart would repair. */
  readonly onDamagedTable?: () => void
  /** Without it, the replica attests nothing. */
  readonly createAttester?: CreateAttester
  /** Wraps the transport of the replica. */
  readonly wrapTransport?: (transport: Transport, context: ReplicaContext, keys: KeyRing) => Transport
}

/** What the first step of startup provides to all others. */
export interface Setup {
  readonly config: NodeConfig
  readonly options: TunedOptions
  readonly counters: CounterMap
  /** Why this machine cannot run deployed code, or `undefined` if it can. */
  readonly noSandbox: string | undefined
  readonly openFiles: OpenFiles
  /** The key file as it was before this start. */
  readonly keyFile: ReplicaKeys
  readonly context: ReplicaContext
  readonly trace: Awaited<ReturnType<typeof createTracing>>
  readonly contracts: readonly Contract[]
  readonly watchdog: ContractWatchdog
  readonly queryScheduler: QueryScheduler
  readonly runtime: Runtime
}

/** A module that must be closed if a later step of startup fails. */
export interface Closable {
  close(): Promise<unknown>
}

/** Checks the machine, reads the keys and loads the contracts. Opens neither the data folder nor a port. */
export async function prepare(given: NodeConfig, tuned: TunedOptions): Promise<Setup> {
  const counters = new CounterMap()
  const options: TunedOptions = { ...tuned, logger: shieldLogger(tuned.logger, counters) }
  refuseFormat2(given.genesisDocument)
  const noSandbox = testMachine(options.logger)
  checkFoundingKeys(given, options.logger)
  const config = withWritableKeys(given)
  warnOfDeployment(given, options.logger)
  const { genesisDocument: genesis } = config
  const openFiles = divideOpenFiles()
  const keyFile = readReplicaKeys(config.keys)
  const info = replicaInfo(genesis, config, { ...keyFile, started: true })
  const context = contextOf(genesis, info, nativeSuite)
  const trace = await createTracing(config, info, options.logger)
  const { contracts = await loadContracts(config.contracts) } = options
  for (const needed of ['identity', 'governance']) {
    assert(
      contracts.some(({ name }) => name === needed),
      `expected the contract ${needed}, which every replica needs`,
    )
  }
  const watchdog = new ContractWatchdog(info.id)
  const queryScheduler = new QueryScheduler(counters)
  const runtime = createRuntime({
    contracts,
    suite: nativeSuite,
    genesis,
    checkContracts: config.checkContracts ?? DEFAULTS.checkContracts,
    queryTurns: queryScheduler,
    watch: (contract, method) => watchdog.watch(contract, method),
    ...contractReports(options.logger, counters),
  })
  return {
    config,
    options,
    counters,
    noSandbox,
    openFiles,
    keyFile,
    context,
    trace,
    contracts,
    watchdog,
    queryScheduler,
    runtime,
  }
}

/** Runs the self-tests, and logs what is slow or missing. Returns why the sandbox does not work, if it does not. */
function testMachine(logger: Logger): string | undefined {
  const slowCurves = selfTest()
  if (slowCurves.length > 0) logger.warn({}, slowCurvesText(slowCurves))
  const { problem: noKernel } = loadKernel()
  if (noKernel !== undefined)
    logger.info({ problem: noKernel }, 'the SHA-256 kernel is unavailable, so hashing takes more CPU time')
  const noSandbox = sandboxProblem()
  if (noSandbox !== undefined) logger.warn({}, sandboxProblemText(noSandbox))
  return noSandbox
}
