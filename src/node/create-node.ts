import { randomInt, randomUUID } from 'node:crypto'
import { chmodSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { assert } from '../base/assert.js'
import { toHex } from '../base/bytes.js'
import { nativeSuite } from '../base/crypto/native.js'
import { loadKernel } from '../base/crypto/native-sha256.js'
import { type CoreTimings, DEFAULT_TIMINGS } from '../consensus/index.js'
import { createRuntime, type Runtime } from '../contracts/index.js'
import { type LogFile, type LogFileSystem, nodeLogFileSystem, openWriteAheadLog } from '../ledger/index.js'
import { decodeTransportKey, peerIdOf } from '../p2p/keys.js'
import { createLibp2pTransport } from '../p2p/libp2p-transport.js'
import { Prober } from '../p2p/view-stream.js'
import { createPrivateFolder } from '../platform/private-files.js'
import { refuseFormat2 } from '../protocol/codec/format-2.js'
import type { KeyRing, Ledger, Logger, Transport } from '../protocol/ports.js'
import type { ReplicaInfo } from '../protocol/types/index.js'
import {
  contextOf,
  DEFAULT_LANE,
  DEFAULT_PROPOSALS,
  GuardedClock,
  type LaneOptions,
  type PeerBudgetOptions,
  Replica,
  type ReplicaContext,
  type SnapshotOptions,
} from '../replica/index.js'
import { TRANSPORT_PREFIX } from './api/counter-families.js'
import { createApi } from './api/index.js'
import type { Whereabouts } from './api/modules.js'
import { TrustedProxies } from './api/proxies.js'
import { viewsAnswer } from './api/views.js'
import { AttestationService } from './attestation/service.js'
import { warnOfDeployment } from './checkup/deployment-checkup.js'
import { sandboxProblem, sandboxProblemText } from './checkup/sandbox-test.js'
import { selfTest, slowCurvesText } from './checkup/self-test.js'
import { unknownPeersText } from './checkup/unknown-peers.js'
import type { NodeConfig } from './config/config.js'
import { attestationOptions, DEFAULTS, verifyWorkersDefault } from './config/config-defaults.js'
import { loadContracts } from './config/contract-modules.js'
import { LiveOptions } from './config/live-options.js'
import { LedgerTip } from './embedded/ledger-tip.js'
import { nodeReplica } from './embedded/node-replica.js'
import { programServices } from './embedded/services.js'
import { VoterForwarder } from './forwarder.js'
import type { Node, NodeOptions, NodeReplica } from './interface.js'
import { AddressBook } from './joining/address-book.js'
import { VoterSearch } from './joining/voter-search.js'
import { checkFoundingKeys } from './keys/founding-keys.js'
import { FileKeyRing } from './keys/key-ring.js'
import { readReplicaKeys } from './keys/keystore.js'
import { withWritableKeys } from './keys/writable-keys.js'
import { diskOf } from './machine/disk.js'
import { divideOpenFiles } from './machine/open-files.js'
import { systemClock } from './machine/system-clock.js'
import { BlockClock } from './monitoring/block-times.js'
import { contractReports } from './monitoring/contract-reports.js'
import { ContractWatchdog } from './monitoring/contract-watchdog.js'
import { CounterMap } from './monitoring/counters.js'
import { LedgerGrowth } from './monitoring/ledger-growth.js'
import { LinkCertificates } from './monitoring/link-certificates.js'
import { shieldLogger } from './monitoring/logger.js'
import { droppedLines } from './monitoring/standard-streams.js'
import { createTracing } from './monitoring/tracing.js'
import { QueryScheduler } from './query-scheduler.js'
import { checkIdentity, loadViews } from './startup/identity.js'
import { replicaInfo } from './startup/replica-info.js'
import { beginRun } from './startup/run-note.js'
import { refuseSecondProcess } from './startup/second-process.js'
import { areVotesLost, countStart, countStop, isFirstStart } from './startup/starts.js'
import { openConfiguredLedger } from './storage/configured-ledger.js'
import { openDivergenceStore } from './storage/divergence-store.js'
import { reserveBytesOf } from './storage/log-reserve-size.js'
import { addedVersions, noteContracts } from './storage/missing-contracts.js'
import { inlineVerifier } from './workers/inline-verifier.js'
import { WorkerPool } from './workers/worker-pool.js'

/** A node with the parts that its API, tests and benchmarks use. */
export interface NodeParts extends Node {
  readonly replica: NodeReplica & Replica
  readonly context: ReplicaContext
  readonly ledger: Ledger
  readonly runtime: Runtime
  readonly transport: Transport
  readonly counters: CounterMap
}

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
  /** Wraps the transport of the replica. */
  readonly wrapTransport?: (transport: Transport, context: ReplicaContext, keys: KeyRing) => Transport
}

const VOTES_LOST =
  "the data folder lacks this key's latest votes: it is new, or a copy. The replica abstains until they no longer matter"

/**
 * Implements `createNode`. This is the only place that assembles a replica from the real adapters. If startup fails,
 * the adapters that are already open are closed.
 * @throws EtalonError, AssertionFailed
 */
export async function startNode(given: NodeConfig, tuned: TunedOptions): Promise<NodeParts> {
  const counters = new CounterMap()
  const options: TunedOptions = { ...tuned, logger: shieldLogger(tuned.logger, counters) }
  refuseFormat2(given.genesisDocument)
  const slowCurves = selfTest()
  if (slowCurves.length > 0) options.logger.warn({}, slowCurvesText(slowCurves))
  const { problem: noKernel } = loadKernel()
  if (noKernel !== undefined)
    options.logger.info({ problem: noKernel }, 'the SHA-256 kernel is unavailable, so hashing takes more CPU time')
  const noSandbox = sandboxProblem()
  if (noSandbox !== undefined) options.logger.warn({}, sandboxProblemText(noSandbox))
  checkFoundingKeys(given, options.logger)
  const config = withWritableKeys(given)
  warnOfDeployment(given, options.logger)
  const { genesisDocument: genesis } = config
  const openFiles = divideOpenFiles()
  const keyFile = readReplicaKeys(config.keys)
  const keys = { ...keyFile, started: true }
  const info = replicaInfo(genesis, config, keys)
  const context = contextOf(genesis, info, nativeSuite)
  const trace = await createTracing(config, info, options.logger)
  const blocks = new BlockClock()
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
  createDataFolder(config.data)
  const run = await beginRun(config.data, options.logger)
  const opened: { close(): Promise<unknown> }[] = []
  try {
    const votesLost = areVotesLost(config, keyFile)
    if (votesLost && config.observer === undefined) options.logger.warn({ data: config.data }, VOTES_LOST)
    const ledger = await openConfiguredLedger(config, {
      runtime,
      logger: options.logger,
      openFilesMax: openFiles.ledger,
    })
    opened.push(ledger)
    if (run.followsCrash) options.logger.warn({}, 'this replica was not shut down cleanly')
    noteContracts(config.data, addedVersions(runtime))
    const fileSystem = config.sync === false ? unsynced(nodeLogFileSystem) : nodeLogFileSystem
    const wal = await openWriteAheadLog({
      path: join(config.data, 'wal'),
      fileSystem,
      logger: options.logger,
      reserveBytes: reserveBytesOf(genesis),
    })
    opened.push(wal)
    const privateKey = await decodeTransportKey(keys.transportSeed)
    loadViews(context.views, ledger)
    checkIdentity(config, context.views, peerIdOf(privateKey))
    await refuseSecondProcess(config, context, { logger: options.logger, privateKey })
    const firstStart = isFirstStart(config, keyFile)
    const start = countStart(config, keyFile, votesLost)
    const { logger, live = new LiveOptions(config) } = options
    const { security = DEFAULTS.security } = config
    const prober = { privateKey, networkId: toHex(context.networkId), security, logger }
    const whereabouts = (): Whereabouts => search.whereabouts()
    const views = (after: number): string => JSON.stringify(viewsAnswer({ context, ledger, whereabouts }, after))
    const proxies = new TrustedProxies(config.api.trustedProxies)
    const transport = createLibp2pTransport({
      ...prober,
      self: info.id,
      listen: config.listen,
      peers: [],
      views,
      // Drop hints as soon as the regular address works, or they could bypass a link that `isolate` cuts right after.
      onRoute: (): void => book.review(),
      clientOf: (request) => proxies.clientOf(request),
    })
    const book = new AddressBook(transport, config, new GuardedClock(systemClock, () => ledger.tip().header.timeMs))
    const createProber = (): Prober => new Prober(prober)
    const searching = { book, clock: systemClock, counters, createProber, ledger, live, logger, transport }
    const search = new VoterSearch(context, searching)
    const { verifyWorkers = verifyWorkersDefault(), contracts: modules = [] } = config
    // Workers cannot load contracts that were passed in as objects, because those only exist in this thread.
    const loaded = options.contracts === undefined ? { modules, contracts } : undefined
    const workers = verifyWorkers === 0 ? undefined : new WorkerPool(verifyWorkers, loaded, options.logger)
    const verifier = workers ?? inlineVerifier(nativeSuite)
    opened.push(verifier)
    const growth = new LedgerGrowth(config.data, options.logger)
    const keyRing = new FileKeyRing(config.keys, keys, () =>
      options.logger.warn({ file: config.keys }, 'the key file changed and needs a new backup'),
    )
    const { forwardTo = [] } = config.observer ?? {}
    const forwarder = new VoterForwarder(forwardTo, context, { ...options, clock: systemClock, counters })
    const replica: Replica = new Replica(
      context,
      {
        clock: systemClock,
        keys: keyRing,
        verifier,
        workers,
        forwarder,
        disk: diskOf(config.data),
        transport: options.wrapTransport?.(book.transport, context, keyRing) ?? book.transport,
        search,
        wal,
        ledger,
        runtime,
        suite: nativeSuite,
        logger: options.logger,
        counters,
      },
      {
        abstains: votesLost,
        firstStart,
        peerId: peerIdOf(privateKey),
        observer: config.observer,
        divergence: await openDivergenceStore(config.data, options.logger, () =>
          createRuntime({ contracts, suite: nativeSuite, genesis }),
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
        today: growth.today,
        ...(config.diskFreeBytesMin === undefined ? {} : { diskFreeBytesMin: config.diskFreeBytesMin }),
        ...(options.abandonedHeader === undefined ? {} : { abandonedHeader: options.abandonedHeader }),
        ...(options.budgets === undefined ? {} : { budgets: options.budgets }),
        ...(options.onHalt === undefined ? {} : { onHalt: options.onHalt }),
        observe(event) {
          const now = performance.now()
          const written = blocks.observe(event, now)
          trace?.(event, now, written)
          growth.observe(event, now)
          tip.observe(event)
          if (event.kind === 'table-damaged') options.onDamagedTable?.()
        },
      },
    )
    const tip = new LedgerTip(replica, ledger)
    // From here on, `replica.stop` closes the modules opened so far.
    opened.splice(0, opened.length, { close: () => replica.stop().finally(() => growth.saved()) })
    await replica.start()
    search.start(replica)
    const certificates = new LinkCertificates(info.id, searching)
    certificates.start()
    opened.push({ close: () => search.stop() }, { close: async () => certificates.stop() })
    warnOfUnknownPeers(config, context.views.peers(), options.logger)
    const attester = new AttestationService(attestationOptions(config.attestation), context, {
      counters,
      keys: keyRing,
      ledger,
      logger: options.logger,
    })
    const parts = { replica, context, ledger, runtime, attester, added: () => growth.sums() }
    const api = await createApi(
      { ...config.api, tls: live.tls, connectionsMax: openFiles.api },
      {
        ...parts,
        logger: options.logger,
        counters: () => allCounters(counters, transport),
        authenticate: (token) => live.authenticate(token),
        quotaOf: (client) => live.quotaOf(client),
        whereabouts,
        linkCertificates: () => certificates.list(),
        keyFileChangedMs: () => keyRing.changedMs,
        onWritten: (listener) => blocks.onWritten(listener),
      },
    )
    run.serves(api.url)
    live.onReload(() => forwarder.use(live.forwardTo))
    forwarder.watch(() => replica.isObserver())
    const close = async (): Promise<void> => {
      queryScheduler.close()
      attester.close()
      certificates.stop()
      await Promise.all([search.stop(), api.close()]).finally(() => replica.stop().finally(() => watchdog.close()))
      forwarder.close()
      await growth.saved()
      countStop(config)
      run.end()
    }
    // Only close once. By the time of a second call, another node may be using the data folder.
    let stopping: Promise<void> | undefined
    const stop = (): Promise<void> => {
      stopping ??= close()
      return stopping
    }
    const services = programServices({ context, ledger, replica, runtime, tip })
    const embedded = nodeReplica({ ...parts, reads: config.api.reads })
    return { ...services, replica: embedded, context, ledger, runtime, transport, counters, url: api.url, stop }
  } catch (error) {
    for (const module of opened.reverse()) await module.close().catch(() => undefined)
    await watchdog.close()
    if (!run.followsCrash) run.end()
    throw error
  }
}

/**
 * Creates the data folder, or restricts an existing one, so that only its owner has access. The modes of the files in
 * it are not enough, because they depend on the umask, which an embedding application controls.
 */
function createDataFolder(path: string): void {
  createPrivateFolder(path)
  try {
    if ((statSync(path).mode & 0o077) !== 0) chmodSync(path, 0o700)
  } catch {
    // Ignore the failure. A mounted folder may belong to another user, and only its owner can change its mode.
  }
}

function snapshotOptions({ retainBlocks, pruneWaitMs, snapshotEveryBlocks }: NodeConfig): SnapshotOptions {
  return {
    ...(retainBlocks === undefined ? {} : { retainBlocks }),
    ...(pruneWaitMs === undefined ? {} : { pruneWaitMs }),
    ...(snapshotEveryBlocks === undefined ? {} : { everyBlocks: snapshotEveryBlocks }),
  }
}

/**
 * Warns about unknown replica ids in `peers`, because a typo would otherwise go unnoticed. It is not an error, because
 * the replica may join later.
 */
function warnOfUnknownPeers(config: NodeConfig, known: readonly ReplicaInfo[], logger: Logger): void {
  const text = unknownPeersText(config, known)
  if (text !== undefined) logger.warn({}, text)
}

function* allCounters(counters: CounterMap, transport: Transport): Iterable<readonly [string, number]> {
  counters.add('log-lines-dropped', droppedLines() - counters.get('log-lines-dropped'))
  yield* counters.entries()
  for (const [name, count] of Object.entries(transport.counters())) yield [TRANSPORT_PREFIX + name, count]
}

/** Wraps a file system to skip `datasync`. For benchmarks only: a machine crash loses data. */
function unsynced(fileSystem: LogFileSystem): LogFileSystem {
  const withoutSync = async (file: Promise<LogFile>): Promise<LogFile> => ({
    ...(await file),
    datasync: async () => undefined,
  })
  return {
    ...fileSystem,
    open: (path) => withoutSync(fileSystem.open(path)),
    create: (path) => withoutSync(fileSystem.create(path)),
  }
}
