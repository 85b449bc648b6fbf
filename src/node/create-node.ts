import { join } from 'node:path'
import type { Runtime } from '../contracts/index.ts'
import { claimLedger } from '../ledger/index.ts'
import type { Ledger, Logger, Transport } from '../protocol/ports.ts'
import type { ReplicaInfo } from '../protocol/types/index.ts'
import type { Replica, ReplicaContext } from '../replica/index.ts'
import type { Attester } from './api/index.ts'
import { createApi } from './api/index.ts'
import { unknownPeersText } from './checkup/index.ts'
import type { NodeConfig } from './config/index.ts'
import { attestationOptions } from './config/index.ts'
import { countStop } from './identity/index.ts'
import type { Node, NodeReplica } from './interface.ts'
import { systemClock } from './machine/index.ts'
import type { CounterMap } from './monitoring/index.ts'
import { droppedLines } from './monitoring/index.ts'
import { ServiceQueries, ServiceReplies } from './services/index.ts'
import {
  type Adapters,
  type Assembly,
  assembleReplica,
  type Closable,
  claimIdentity,
  createDataFolder,
  createPeerNetwork,
  nodeReplica,
  openStorage,
  type PeerNetwork,
  prepare,
  programServices,
  type Setup,
  type TunedOptions,
} from './startup/index.ts'
import { beginRun, type Run } from './storage/index.ts'

export type { TunedOptions }

/** A node with the parts that its API, tests and benchmarks use. */
export interface NodeParts extends Node {
  readonly replica: NodeReplica & Replica
  readonly context: ReplicaContext
  readonly ledger: Ledger
  readonly runtime: Runtime
  readonly transport: Transport
  readonly counters: CounterMap
}

/**
 * Implements `createNode`. This is the only path that assembles a replica from the real adapters. If startup fails,
 * the adapters that are already open are closed.
 * @throws EtalonError, AssertionFailed
 */
export async function startNode(given: NodeConfig, tuned: TunedOptions): Promise<NodeParts> {
  const setup = await prepare(given, tuned)
  const { config, context, options } = setup
  const opened: Closable[] = []
  let run: Run | undefined
  try {
    createDataFolder(config.data)
    const lock = await claimLedger(join(config.data, 'ledger'))
    opened.push({ close: async () => lock.release() })
    run = await beginRun(config.data, options.logger)
    const storage = await openStorage(setup, lock, run, opened)
    const claim = await claimIdentity(setup, storage)
    const adapters = { ...storage, ...claim, ...createPeerNetwork(setup, storage.ledger, claim.privateKey) }
    const assembly = await assembleReplica(setup, adapters, opened)
    await startReplica(assembly.replica, adapters, opened)
    warnOfUnknownPeers(config, context.views.peers(), options.logger)
    return await serve({ ...setup, ...adapters, ...assembly }, run)
  } catch (error) {
    for (const module of opened.reverse()) await module.close().catch(() => undefined)
    await setup.watchdog.close()
    if (run?.followsCrash === false) run.end()
    throw error
  }
}

async function startReplica(
  replica: Replica,
  { search, certificates }: PeerNetwork,
  opened: Closable[],
): Promise<void> {
  await replica.start()
  search.start(replica)
  certificates.start()
  opened.push({ close: () => search.stop() }, { close: async () => certificates.stop() })
}

type Running = Setup & Adapters & Assembly

/** Opens the API of a running replica, and returns the node. */
async function serve(running: Running, run: Run): Promise<NodeParts> {
  const { config, context, counters, openFiles, options, runtime } = running
  const { blocks, certificates, forwarder, growth, keyRing, ledger, live, replica, tip, transport, whereabouts } =
    running
  const attester = options.createAttester?.(attestationOptions(config.attestation), context, {
    counters,
    keys: keyRing,
    ledger,
    logger: options.logger,
  })
  const replies = new ServiceReplies(() => replica.timeMs)
  const queries = new ServiceQueries({ clock: systemClock, counters, ledger, logger: options.logger, runtime })
  const logsStatus = () => running.logs.status(replica)
  const reloaded = { reads: () => live.reads, configProblem: () => live.problem }
  const parts = { ...reloaded, replica, context, ledger, runtime, attester, logsStatus, added: () => growth.sums() }
  const api = await createApi(
    { ...config.api, tls: live.tls, connectionsMax: openFiles.api },
    {
      ...parts,
      logger: options.logger,
      counters: () => allCounters(counters, transport),
      authenticate: (token) => live.authenticate(token),
      onReload: (listener) => live.onReload(listener),
      quotaOf: (client) => live.quotaOf(client),
      askVoters: (path, timeoutMs) => forwarder.ask(path, timeoutMs),
      queries,
      replies,
      whereabouts,
      linkCertificates: () => certificates.list(),
      keyFileChangedMs: () => keyRing.changedMs,
      onWritten: (listener) => blocks.onWritten(listener),
    },
  )
  run.serves(api.url)
  live.onReload(() => forwarder.use(live.forwardTo))
  forwarder.watch(() => replica.isObserver())
  // Only close once. By the time of a second call, another node may be using the data folder.
  let stopping: Promise<void> | undefined
  const stop = (): Promise<void> => {
    stopping ??= shutDown(running, { api, attester }, run)
    return stopping
  }
  const services = programServices({
    context,
    ledger,
    replica,
    runtime,
    tip,
    clock: systemClock,
    logger: options.logger,
    checkpoints: running.checkpoints,
    queries,
    replies,
    logs: running.logs,
  })
  const embedded = nodeReplica(parts)
  return { ...services, replica: embedded, context, ledger, runtime, transport, counters, url: api.url, stop }
}

interface Services {
  readonly api: Closable
  readonly attester: Attester | undefined
}

async function shutDown(running: Running, { api, attester }: Services, run: Run): Promise<void> {
  const { certificates, config, forwarder, growth, queryScheduler, replica, search, watchdog } = running
  queryScheduler.close()
  attester?.close()
  certificates.stop()
  // Stopping fails on a full disk, and no timer or thread may outlive the node then.
  await Promise.all([search.stop(), api.close(), running.checkpoints.close()])
    .finally(() => replica.stop())
    .finally(() => forwarder.close())
    .finally(() => watchdog.close())
  await growth.saved()
  countStop(config)
  run.end()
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
  yield* Object.entries(transport.counters())
}
