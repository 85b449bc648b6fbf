import { fork } from 'node:child_process'
import { mkdirSync, mkdtempSync, openSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { pathToFileURL } from 'node:url'
import type { FleetOrder } from '../src/apps/benchmark/fleet.js'
import { Latencies } from '../src/apps/benchmark/latencies.js'
import { USUAL_CLIENTS } from '../src/apps/benchmark/load.js'
import { INTERVAL_MS } from '../src/apps/benchmark/measurement.js'
import { processUsage } from '../src/apps/benchmark/process-usage.js'
import { FLEET_MAKER, membersOf, ORDERING_CONTRACT } from '../src/apps/benchmark/workloads.js'
import { compare } from '../src/apps/operations/compare-replicas.js'
import { developmentOrganization } from '../src/node/config/network-files.js'
import { type ClusterReplica, LocalCluster } from '../src/node/local-cluster.js'
import { floodCost } from './flood-cost.js'
import { isFlood } from './flood-names.js'
import type { LoadMessage, LoadOrder, ProbedResult } from './load-process.js'
import { restrictToCores } from './process-family.js'
import { REFUEL_PARTIES } from './refuels.js'
import { cpuOf, NOTHING, Tally, type Totals } from './totals.js'
import { WarmUp } from './warm-up.js'

export interface ClusterBenchOptions {
  readonly auth: 'signed' | 'vouched'
  readonly workload: LoadOrder['workload']
  readonly clients: number
  readonly payload: number
  readonly randomPayload: boolean
  readonly replicas: number
  readonly seconds: number
  /** Longest warm-up. It ends earlier once a transaction costs the same CPU time from one interval to the next. */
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
  /** User and system time of all threads, and then that of the main thread. */
  readonly cpuMicrosPerTxReplica: number
  readonly mainMicrosPerTxReplica: number
  readonly cpuMicrosPerTxClient: number
  readonly cpuMicrosPerBlockReplica: number
  readonly verifyMicros: number
  /** Syncs of all replicas. A run of the ledger counts once. */
  readonly fsyncs: number
  /** Includes log and compaction. Use `--random-payload`, because the usual payload compresses to almost nothing. */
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
  readonly [detail: string]: unknown
}

/** Leader of the first regency. */
const ATTACKER = 1
const LOG_TAIL_CHARACTERS = 4_000
const MINUTE_MS = 60_000

const round = (value: number, digits = 1): number => Number(value.toFixed(digits))

/** Benchmarks real replica processes under the load of one process with closed-loop clients. */
export async function benchCluster(
  options: ClusterBenchOptions,
  say: (text: string) => void,
): Promise<ClusterBenchResult> {
  const folder = options.keep ?? mkdtempSync(join(tmpdir(), 'etalon-bench-'))
  mkdirSync(folder, { recursive: true })
  const log = join(folder, 'replicas.log')
  const cluster = await (await clusterOf(options.checkout)).prepare({
    folder,
    replicas: options.replicas,
    ...(options.fleet && { organizations: 4 }),
    members: membersOf(keysOf(options)),
    parameters: { window: options.window, ...(options.fleet && { endorsements: 0 }) },
    ...(options.delayMs > 0 ? { linkDelayMs: options.delayMs } : {}),
    program: (id) =>
      options.attack === undefined || options.attack === 'none' || id !== ATTACKER
        ? undefined
        : { path: new URL('./byzantine-node.js', import.meta.url), args: [options.attack] },
    logTo: openSync(log, 'a'),
    config: {
      logLevel: 'warn',
      sync: options.sync,
      ...(options.workload === 'order' && { contracts: [ORDERING_CONTRACT] }),
      ...(options.workers === undefined ? {} : { verifyWorkers: options.workers }),
    },
  })
  try {
    say(`starting ${options.replicas} replicas`)
    const replicas = await cluster.start()
    if (options.cores !== undefined) for (const { pid } of replicas) restrictToCores(pid, options.cores)
    return await measure(cluster, replicas, options, say)
  } catch (error) {
    say('the replicas said last:')
    for (const line of readFileSync(log, 'utf8').slice(-LOG_TAIL_CHARACTERS).split('\n')) say(line)
    throw error
  } finally {
    await cluster.stop()
    if (options.keep === undefined) rmSync(folder, { recursive: true, force: true })
  }
}

async function clusterOf(checkout: string | undefined): Promise<typeof LocalCluster> {
  if (checkout === undefined) return LocalCluster
  const url = pathToFileURL(resolve(checkout, 'dist/src/node/local-cluster.js'))
  return ((await import(url.href)) as { LocalCluster: typeof LocalCluster }).LocalCluster
}

/** Returns the organization and the number of each signing client. */
function keysOf({ attack, auth, workload, clients, replicas }: ClusterBenchOptions): (readonly [string, number])[] {
  const keys: (readonly [string, number])[] = workload === 'fleet' ? [[FLEET_MAKER, 0]] : []
  if (auth === 'vouched') return keys
  const used = Array.from({ length: replicas }, (_, id) => id).filter((id) => attack === undefined || id !== ATTACKER)
  const needed = workload === 'refuel' ? clients : Math.max(clients, USUAL_CLIENTS)
  for (let index = 0; index < needed; index++) {
    // A refuel needs a signature of the organization that enrolled the vehicle and one of the owner of the dispenser.
    const own =
      workload === 'refuel'
        ? Object.values(REFUEL_PARTIES)
        : [developmentOrganization(used[index % used.length] ?? 0).id]
    for (const id of own) keys.push([id, index])
  }
  return keys
}

async function measure(
  cluster: LocalCluster,
  replicas: readonly ClusterReplica[],
  options: ClusterBenchOptions,
  say: (text: string) => void,
): Promise<ClusterBenchResult> {
  const correct = () => cluster.running().filter(({ id }) => options.attack === undefined || id !== ATTACKER)
  const pids = correct().map(({ pid }) => pid)
  const flood = isFlood(options.attack) ? await floodCost(pids, options.seconds) : undefined
  const tally = new Tally()
  const order: LoadOrder = {
    genesis: join(cluster.folder, 'genesis.json'),
    replicas: correct().map(({ organization, url }) => ({ organization, url, token: cluster.token(organization) })),
    auth: options.auth,
    workload: options.workload,
    fleet: options.fleet && { ...options.fleet, file: join(cluster.folder, 'fleet.json') },
    rate: options.rate,
    clients: options.clients,
    payloadBytes: options.payload,
    randomPayload: options.randomPayload,
    measureMs: options.seconds * 1_000,
    // The latency in the first moments of an attack is part of the result.
    atOnce: options.attack !== undefined,
  }
  say(`${options.clients} clients, ${options.auth}, ${describe(options)}, for ${options.seconds} s`)
  const before = { ...NOTHING }
  const after = { ...NOTHING }
  let rssMiB = 0
  const rssMiBEachMinute: number[] = []
  const privateMiBEachMinute: number[] = []
  const largest = (name: 'rssMiB' | 'privateMiB' | 'rssPeakMiB'): number =>
    round(Math.max(...correct().map(({ pid }) => processUsage(pid)[name])))
  let leaderAtHalfTime: number | undefined
  let minutes: NodeJS.Timeout | undefined
  const warmUp = new WarmUp(options.warmUpSecondsMax, () => cpuOf(replicas))
  const preparation: Record<string, { readonly cpuMicrosPerTxReplica: number; readonly verifyMicros: number }> = {}
  let stepBegan = 0
  const result = await runLoad(order, {
    preparing: ({ name, count }) => {
      say(`preparing: ${name} of ${count} meters`)
      stepBegan = cpuOf(replicas)
    },
    prepared: ({ name, count, verifyMicros }) => {
      const cpuMicrosPerTxReplica = round((cpuOf(replicas) - stepBegan) / count / options.replicas)
      preparation[name] = { cpuMicrosPerTxReplica, verifyMicros: round(verifyMicros) }
    },
    isWarm: (finalized) => warmUp.isOver(finalized),
    begin: async () => {
      minutes = setInterval(() => {
        rssMiBEachMinute.push(largest('rssMiB'))
        privateMiBEachMinute.push(largest('privateMiB'))
      }, MINUTE_MS).unref()
      Object.assign(before, await tally.read(correct()))
    },
    half: async () => {
      if (options.attack !== undefined) leaderAtHalfTime = await leaderOf(cluster)
    },
    end: async () => {
      clearInterval(minutes)
      Object.assign(after, await tally.read(correct()))
      rssMiB = largest('rssPeakMiB')
    },
    ...(options.killLeaderAtSeconds === undefined
      ? {}
      : {
          at: {
            seconds: options.killLeaderAtSeconds,
            run: () => killLeader(cluster, say, () => tally.read(correct())),
          },
        }),
  })
  const { divergent } = await compare(correct())
  const { finalized, timeline } = result
  const latenciesMs = Latencies.of([result.latencies]).percentiles
  const secondHalf = timeline.slice(timeline.length / 2)
  const tpsSecondHalf = (secondHalf.reduce((sum, it) => sum + it, 0) * 1_000) / (secondHalf.length * INTERVAL_MS)
  const blocks = Math.max(1, after.blocks - before.blocks)
  const perBlock = (name: keyof Totals): number => round((after[name] - before[name]) / blocks)
  return {
    tps: round(finalized / result.seconds),
    p50Ms: round(latenciesMs.p50),
    p99Ms: round(latenciesMs.p99),
    cpuMicrosPerTxReplica: round((after.cpu - before.cpu) / finalized / pids.length),
    mainMicrosPerTxReplica: round((after.main - before.main) / finalized / pids.length),
    cpuMicrosPerTxClient: round(result.cpuMicros / finalized),
    cpuMicrosPerBlockReplica: round((after.cpu - before.cpu) / blocks / pids.length),
    verifyMicros: round(result.verifyMicros),
    fsyncs: after.fsyncs - before.fsyncs,
    rssMiBMax: rssMiB,
    rssMiBEachMinute,
    privateMiBEachMinute,
    writtenBytesPerTxReplica: round((after.written - before.written) / finalized / pids.length),
    finalizedTransactions: finalized,
    divergent,
    ...(options.killLeaderAtSeconds === undefined ? {} : { gapMs: round(result.gapMs) }),
    ...(options.attack === undefined ? {} : { leaderAtHalfTime, tpsSecondHalf: round(tpsSecondHalf) }),
    ...(flood && { flood }),
    throttled: after.throttled - before.throttled,
    ...preparation,
    warmUp: { seconds: round(warmUp.seconds), steady: warmUp.isSteady },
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
    maxMs: round(latenciesMs.max),
    ...options,
    node: process.versions.node,
  }
}

function describe({ workload, payload, fleet }: ClusterBenchOptions): string {
  if (fleet !== undefined) return `${fleet.format} readings of ${fleet.meters} meters on ${fleet.curve}`
  return workload === 'refuel' ? 'refuels' : `payload ${payload} B`
}

interface LoadHooks {
  readonly preparing: (step: Extract<LoadMessage, { kind: 'preparing' }>) => void
  readonly prepared: (step: Extract<LoadMessage, { kind: 'prepared' }>) => void
  /** Called every second with the number of finalized transactions. `true` starts the measurement. */
  readonly isWarm: (finalized: number) => boolean
  readonly begin: () => Promise<unknown>
  readonly half: () => Promise<unknown>
  readonly end: () => Promise<unknown>
  readonly at?: { readonly seconds: number; readonly run: () => Promise<void> }
}

function runLoad(order: LoadOrder, hooks: LoadHooks): Promise<ProbedResult> {
  const child = fork(new URL('./load-process.js', import.meta.url), ['load'], { stdio: ['ignore', 2, 2, 'ipc'] })
  return new Promise((resolve, reject) => {
    let ended: Promise<unknown> = Promise.resolve()
    child.on('message', (message: LoadMessage) => {
      if (message.kind === 'preparing') hooks.preparing(message)
      if (message.kind === 'prepared') hooks.prepared(message)
      if (message.kind === 'progress' && hooks.isWarm(message.finalized)) child.send('measure')
      if (message.kind === 'begin') {
        ended = hooks.begin()
        if (hooks.at !== undefined) setTimeout(() => void hooks.at?.run(), hooks.at.seconds * 1_000)
      }
      if (message.kind === 'half') ended = ended.then(hooks.half)
      if (message.kind === 'end') ended = ended.then(hooks.end)
      if (message.kind === 'result') ended.then(() => resolve(message.result), reject)
    })
    child.on('exit', (code) => {
      if (code !== 0) reject(new Error(`the clients ended with status ${code}`))
    })
    child.send(order)
  })
}

async function leaderOf(cluster: LocalCluster): Promise<number | undefined> {
  const [first] = cluster.running()
  if (first === undefined) return undefined
  const { leader } = (await (await fetch(`${first.url}/v1/status`)).json()) as { leader: number }
  return leader
}

async function killLeader(
  cluster: LocalCluster,
  say: (text: string) => void,
  before: () => Promise<unknown>,
): Promise<void> {
  const leader = await leaderOf(cluster)
  if (leader === undefined) return
  await before()
  say(`kill -9 of the leader, replica ${leader}`)
  await cluster.stopReplica(leader, 'SIGKILL')
}
