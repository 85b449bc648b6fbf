import { resolve } from 'node:path'
import { fileURLToPath, pathToFileURL } from 'node:url'
import type { FleetOrder } from '../src/apps/benchmark/fleet.ts'
import { Latencies } from '../src/apps/benchmark/latencies.ts'
import { USUAL_CLIENTS } from '../src/apps/benchmark/load.ts'
import { marksOf } from '../src/apps/benchmark/marks.ts'
import { INTERVAL_MS, type LoadResult } from '../src/apps/benchmark/measurement.ts'
import { type Observed, round, runOf, type Settings } from '../src/apps/benchmark/results.ts'
import { observe } from '../src/apps/benchmark/run.ts'
import type { Variation } from '../src/apps/benchmark/running.ts'
import { membersOf } from '../src/apps/benchmark/workloads.ts'
import { compiledFile } from '../src/base/compiled-file.ts'
import type { LocalCluster } from '../src/node/cluster/local-cluster.ts'
import type { DevelopmentOptions } from '../src/node/config/network-files.ts'
import { REFUEL_PARTIES } from './refuels.ts'
import type { Totals } from './totals.ts'
import { type Watched, watcher } from './watcher.ts'

export interface ClusterBenchOptions {
  readonly auth: 'signed' | 'vouched'
  readonly workload: 'append' | 'order' | 'refuel' | 'fleet'
  readonly clients: number
  /** Bytes of random base64 in a transaction. */
  readonly payload: number
  readonly replicas: number
  readonly seconds: number
  /** Longest warm-up. It ends earlier once the CPU time of a transaction has stopped falling. */
  readonly warmUpSecondsMax: number
  readonly delayMs: number
  readonly window: number
  readonly sync: boolean
  readonly workers: number | undefined
  /** Number of cores that the replicas may use together; all by default. */
  readonly cores: number | undefined
  readonly killLeaderAtSeconds: number | undefined
  /**
   * Byzantine strategy of the leader of the first regency. Clients use the other replicas, and the start is included in
   * the measurement.
   */
  readonly attack?: string
  readonly fleet?: Omit<FleetOrder, 'file'>
  readonly rate?: number | undefined
  /** Folder of the network, which is kept for later runs. A temporary one by default. */
  readonly keep?: string | undefined
  /** Folder of the built checkout whose replicas run. The clients are always those of this one. */
  readonly checkout?: string | undefined
}

export interface ClusterBenchResult {
  /** Verified receipts per second. */
  readonly tps: number
  /** Time from the submission to the verified receipt. */
  readonly p50Ms: number
  readonly p99Ms: number
  readonly meanMs: number
  /** User and system time of all threads, and then that of the main thread. */
  readonly cpuMicrosPerTxReplica: number
  readonly mainMicrosPerTxReplica: number
  readonly cpuMicrosPerTxClient: number
  readonly cpuMicrosPerBlockReplica: number
  readonly verifyMicros: number
  /** Syncs of all replicas. A run of the ledger counts once. */
  readonly fsyncs: number
  /** Includes log and compaction. */
  readonly writtenBytesPerTxReplica?: number
  /** How often a peer had used up its processor time. */
  readonly throttled?: number
  /** Peak memory of the largest replica. */
  readonly rssMiBMax: number
  /** Memory of the largest replica at the end of each minute. */
  readonly rssMiBEachMinute: readonly number[]
  /** The same without mapped files, which the system can release at any time. */
  readonly privateMiBEachMinute: readonly number[]
  readonly finalizedTransactions: number
  /** Replicas with different block hashes at the end. Above 0, the run has failed. */
  readonly divergent: number
  /** With `--kill-leader-at`: the longest time without a final transaction. */
  readonly gapMs?: number
  /** Reasons to distrust the figures. Results of older versions lack them. */
  readonly marks?: readonly { readonly letter: string; readonly text: string }[]
  readonly [detail: string]: unknown
}

/** Leader of the first regency. */
const ATTACKER = 1
const OWN_CHECKOUT = fileURLToPath(compiledFile('..'))
const AGENT = fileURLToPath(compiledFile('bench/agent.js'))

/** Runs the options with the runner of `etalon bench run`, and adds the figures that only local processes can give. */
export async function benchCluster(
  options: ClusterBenchOptions,
  say: (text: string) => void,
): Promise<ClusterBenchResult> {
  const attacker = options.attack === undefined ? undefined : ATTACKER
  const placeOf = (role: string) => [{ agent: [AGENT, role, JSON.stringify(options), `${attacker}`] }]
  const placement = { replicas: placeOf('replicas'), load: placeOf('load'), ssh: [], remoteEtalon: '' }
  const { hooks, watched } = watcher(options, say)
  // Each client of the workload `refuel` is a registered vehicle, so the warm-up cannot add any.
  const warmUpClients = options.workload === 'refuel' ? options.clients : Math.max(options.clients, USUAL_CLIENTS)
  const variation: Variation = { ...hooks, attacker, warmUpClients, found: (network) => found(options, network) }
  say(`starting ${options.replicas} replicas`)
  const observed = await observe(settingsOf(options), placement, new AbortController().signal, variation)
  return resultOf(options, observed, watched)
}

/** The agent of this folder chooses the workload and its payload from the options. */
function settingsOf(options: ClusterBenchOptions): Settings {
  const { replicas, rate, clients, auth, window, delayMs, seconds, killLeaderAtSeconds: killAt = seconds } = options
  return {
    ...{ replicas, auth, window, delayMs, rate: rate ?? null, clients },
    ...{ workload: 'module', payloadBytes: null, meters: null, batch: null, dead: 0, repetition: 1 },
    killLeaderAtMs: killAt < seconds ? killAt * 1_000 : null,
    forMs: seconds * 1_000,
    warmUpMs: options.attack === undefined ? options.warmUpSecondsMax * 1_000 : 0,
    untilSteady: true,
  }
}

/** The version that runs the replicas writes their files, unless a kept folder has them already. */
async function found(options: ClusterBenchOptions, network: DevelopmentOptions): Promise<string> {
  const { checkout = OWN_CHECKOUT, keep: folder = network.folder, workload, auth, clients } = options
  // A refuel needs a signature of the organization that enrolled the vehicle and one of the owner of the dispenser.
  const keysOf = (id: string) => Array.from({ length: clients }, (_, client) => [id, client] as const)
  const signers = workload === 'refuel' &&
    auth === 'signed' && { members: membersOf(Object.values(REFUEL_PARTIES).flatMap(keysOf)) }
  return await foundWith(checkout, { ...network, folder, ...signers })
}

/** Writes a network's files with the code of a built checkout, and returns their folder. */
export async function foundWith(checkout: string, network: DevelopmentOptions): Promise<string> {
  const module = pathToFileURL(resolve(checkout, 'dist/src/index.js'))
  const version = (await import(module.href)) as { LocalCluster: typeof LocalCluster }
  await version.LocalCluster.prepare(network)
  return network.folder
}

function resultOf(options: ClusterBenchOptions, observed: Observed, watched: Watched): ClusterBenchResult {
  const { before, after, memory, details } = watched
  const { figures } = runOf(settingsOf(options), observed, {})
  const { ms, isSteady = false } = observed.warmUp
  const costFalling =
    options.attack === undefined && (figures.costFalling === true || (!isSteady && figures.cold !== true))
  const correct = options.replicas - (options.attack === undefined ? 0 : 1)
  const result = observed.loads[0] as LoadResult
  const { finalized, timeline } = result
  const secondHalf = timeline.slice(timeline.length / 2)
  const tpsSecondHalf = (secondHalf.reduce((sum, it) => sum + it, 0) * 1_000) / (secondHalf.length * INTERVAL_MS)
  const blocks = Math.max(1, after.blocks - before.blocks)
  const perBlock = (name: keyof Totals): number => round((after[name] - before[name]) / blocks)
  return {
    tps: figures.tps,
    p50Ms: figures.p50Ms ?? 0,
    p99Ms: figures.p99Ms ?? 0,
    meanMs: round(Latencies.of([result.latencies]).mean),
    cpuMicrosPerTxReplica: round((after.cpu - before.cpu) / finalized / correct),
    mainMicrosPerTxReplica: round((after.main - before.main) / finalized / correct),
    cpuMicrosPerTxClient: round(result.cpuMicros / finalized),
    cpuMicrosPerBlockReplica: round((after.cpu - before.cpu) / blocks / correct),
    verifyMicros: figures.verifyMicros,
    fsyncs: after.fsyncs - before.fsyncs,
    ...memory,
    writtenBytesPerTxReplica: round((after.written - before.written) / finalized / correct),
    finalizedTransactions: finalized,
    divergent: figures.divergent,
    marks: marksOf([{ ...figures, costFalling }]).map(({ letter, text }) => ({ letter, text })),
    ...(options.killLeaderAtSeconds === undefined ? {} : { gapMs: round(result.gapMs) }),
    ...(options.attack === undefined ? {} : { tpsSecondHalf: round(tpsSecondHalf) }),
    throttled: after.throttled - before.throttled,
    ...details,
    warmUp: { seconds: round(ms / 1_000), steady: isSteady },
    mainThreadShare: round((after.main - before.main) / (after.cpu - before.cpu), 2),
    refused: result.refused,
    unanswered: result.unanswered,
    retries: result.retries,
    acceptedP99Ms: round(Latencies.of([result.accepted]).percentiles.p99),
    transactionsPerBlock: round(finalized / blocks),
    // Totals of all replicas. Under load, several blocks share votes and syncs.
    perBlock: {
      frames: perBlock('frames'),
      bytes: perBlock('bytes'),
      signaturesMade: perBlock('made'),
      signaturesChecked: perBlock('checked'),
      logSyncs: perBlock('logSyncs'),
      ledgerSyncs: perBlock('ledgerSyncs'),
    },
    maxMs: figures.maxMs ?? 0,
    ...options,
    node: process.versions.node,
  }
}
