import { randomInt, randomUUID } from 'node:crypto'
import { join } from 'node:path'
import { nativeSuite } from '../../base/crypto/native.ts'
import { DEFAULT_TIMINGS } from '../../consensus/index.ts'
import { createRuntime } from '../../contracts/index.ts'
import { peerIdOf } from '../../p2p/keys.ts'
import {
  DEFAULT_LANE,
  DEFAULT_PROPOSALS,
  Replica,
  type ReplicaEvent,
  type ReplicaOptions,
  type SnapshotOptions,
} from '../../replica/index.ts'
import type { NodeConfig } from '../config/index.ts'
import { verifyWorkersDefault } from '../config/index.ts'
import { LedgerTip } from '../embedded/index.ts'
import { VoterForwarder } from '../forwarding/index.ts'
import { FileKeyRing } from '../keys/index.ts'
import { diskOf, systemClock } from '../machine/index.ts'
import { BlockClock, LedgerGrowth } from '../monitoring/index.ts'
import { CHECKPOINTS_FOLDER, CheckpointStore, LogRegistry } from '../services/index.ts'
import { openDivergenceStore } from '../storage/index.ts'
import { inlineVerifier, WorkerPool } from '../workers/index.ts'
import type { Claim } from './claim-identity.ts'
import type { Storage } from './open-storage.ts'
import type { PeerNetwork } from './peer-network.ts'
import type { Closable, Setup } from './setup.ts'

/** A replica that has not started yet, with the modules that the node also uses. */
export interface Assembly {
  readonly replica: Replica
  readonly keyRing: FileKeyRing
  readonly forwarder: VoterForwarder
  readonly blocks: BlockClock
  readonly growth: LedgerGrowth
  readonly tip: LedgerTip
  readonly logs: LogRegistry
  readonly checkpoints: CheckpointStore
}

/** The results of the earlier steps of startup. */
export interface Adapters extends Storage, Claim, PeerNetwork {}

/** Creates the replica, which then takes the place of the modules in `opened`. */
export async function assembleReplica(setup: Setup, adapters: Adapters, opened: Closable[]): Promise<Assembly> {
  const { config, context, contracts, counters, options, runtime, trace } = setup
  const { book, ledger, search, wal } = adapters
  const { verifyWorkers = verifyWorkersDefault(), contracts: paths = [] } = config
  // Workers cannot load contracts that were passed in as objects, because those only exist in this thread.
  const loaded = options.contracts === undefined ? { modules: paths, contracts } : undefined
  const workers = verifyWorkers === 0 ? undefined : new WorkerPool(verifyWorkers, loaded, options.logger)
  const verifier = workers ?? inlineVerifier(nativeSuite)
  opened.push(verifier)
  const growth = new LedgerGrowth(config.data, options.logger)
  const keyRing = new FileKeyRing(config.keys, { ...setup.keyFile, started: true }, () =>
    options.logger.warn({ file: config.keys }, 'the key file changed and needs a new backup'),
  )
  const { forwardTo = [] } = config.observer ?? {}
  const forwarder = new VoterForwarder(forwardTo, context, { ...options, clock: systemClock, counters })
  const logs = new LogRegistry({ clock: systemClock, ledger, logger: options.logger, runtime })
  const modules = {
    logs,
    clock: systemClock,
    keys: keyRing,
    verifier,
    workers,
    forwarder,
    checkpoints: { open: (root: string): ReturnType<CheckpointStore['open']> => checkpoints.open(root) },
    disk: diskOf(config.data),
    transport: options.wrapTransport?.(book.transport, context, keyRing) ?? book.transport,
    search,
    wal,
    ledger,
    runtime,
    suite: nativeSuite,
    logger: options.logger,
    counters,
  }
  const blocks = new BlockClock()
  const observe = (event: ReplicaEvent): void => {
    const now = performance.now()
    const written = blocks.observe(event, now)
    trace?.(event, now, written)
    growth.observe(event, now)
    logs.observe(event)
    tip.observe(event)
    if (event.kind === 'table-damaged') options.onDamagedTable?.()
  }
  const replica = new Replica(context, modules, {
    ...(await replicaOptions(setup, adapters)),
    today: growth.today,
    observe,
  })
  const tip = new LedgerTip(replica, ledger)
  const checkpoints: CheckpointStore = new CheckpointStore(
    {
      path: join(config.data, CHECKPOINTS_FOLDER),
      organization: context.organization,
      diskFreeBytesMin: config.diskFreeBytesMin,
    },
    { ...modules, replica },
  )
  // From here on, `replica.stop` closes the modules opened so far.
  opened.splice(0, opened.length, { close: () => replica.stop().finally(() => growth.saved()) }, checkpoints)
  return { replica, keyRing, forwarder, blocks, growth, logs, tip, checkpoints }
}

async function replicaOptions(
  { config, contracts, noSandbox, options }: Setup,
  { firstStart, privateKey, start, votesLost }: Adapters,
): Promise<ReplicaOptions> {
  return {
    abstains: votesLost,
    firstStart,
    peerId: peerIdOf(privateKey),
    observer: config.observer,
    divergence: await openDivergenceStore(config.data, options.logger, () =>
      createRuntime({ contracts, suite: nativeSuite, genesis: config.genesisDocument }),
    ),
    sandboxProblem: noSandbox,
    start,
    // Identifies this process. It is random, so that two processes with the same key get different numbers.
    instance: randomInt(1, 2 ** 47),
    probeSecret: randomUUID(),
    timings: { ...DEFAULT_TIMINGS, ...options.timings },
    lane: { ...DEFAULT_LANE, ...options.lane },
    ...DEFAULT_PROPOSALS,
    ...options.proposals,
    snapshots: snapshotOptions(config),
    ...(config.diskFreeBytesMin === undefined ? {} : { diskFreeBytesMin: config.diskFreeBytesMin }),
    ...(options.abandonedHeader === undefined ? {} : { abandonedHeader: options.abandonedHeader }),
    ...(options.budgets === undefined ? {} : { budgets: options.budgets }),
    ...(options.onHalt === undefined ? {} : { onHalt: options.onHalt }),
  }
}

function snapshotOptions({ retainBlocks, pruneWaitMs, snapshotEveryBlocks }: NodeConfig): SnapshotOptions {
  return {
    ...(retainBlocks === undefined ? {} : { retainBlocks }),
    ...(pruneWaitMs === undefined ? {} : { pruneWaitMs }),
    ...(snapshotEveryBlocks === undefined ? {} : { everyBlocks: snapshotEveryBlocks }),
  }
}
