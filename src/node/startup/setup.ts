import { assert } from '../../base/assert.js'
import { nativeSuite } from '../../base/crypto/native.js'
import { loadKernel } from '../../base/crypto/native-sha256.js'
import type { CoreTimings } from '../../consensus/index.js'
import type { Contract } from '../../contracts/engine/contract.js'
import { createRuntime, type Runtime } from '../../contracts/index.js'
import { refuseFormat2 } from '../../protocol/codec/format-2.js'
import type { KeyRing, Logger, Transport } from '../../protocol/ports.js'
import {
  contextOf,
  type DEFAULT_PROPOSALS,
  type LaneOptions,
  type PeerBudgetOptions,
  type ReplicaContext,
} from '../../replica/index.js'
import type { CreateAttester } from '../api/attester.js'
import { warnOfDeployment } from '../checkup/deployment-checkup.js'
import { sandboxProblem, sandboxProblemText } from '../checkup/sandbox-test.js'
import { selfTest, slowCurvesText } from '../checkup/self-test.js'
import type { NodeConfig } from '../config/config.js'
import { DEFAULTS } from '../config/config-defaults.js'
import { loadContracts } from '../config/contract-modules.js'
import type { LiveOptions } from '../config/live-options.js'
import type { NodeOptions } from '../interface.js'
import { checkFoundingKeys } from '../keys/founding-keys.js'
import { type ReplicaKeys, readReplicaKeys } from '../keys/keystore.js'
import { withWritableKeys } from '../keys/writable-keys.js'
import { divideOpenFiles, type OpenFiles } from '../machine/open-files.js'
import { contractReports } from '../monitoring/contract-reports.js'
import { ContractWatchdog } from '../monitoring/contract-watchdog.js'
import { CounterMap } from '../monitoring/counters.js'
import { shieldLogger } from '../monitoring/logger.js'
import { createTracing } from '../monitoring/tracing.js'
import { QueryScheduler } from '../query-scheduler.js'
import { replicaInfo } from './replica-info.js'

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
