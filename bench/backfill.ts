import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { randomText } from '../src/apps/benchmark/workloads.ts'
import { prune, withLedger } from '../src/apps/operations/stopped-ledger.ts'
import { LocalCluster } from '../src/node/cluster/local-cluster.ts'
import { readConfig } from '../src/node/config/config.ts'
import type { ReplicaStatus } from '../src/replica/index.ts'
import { median, rounded, verifyMicros } from './figures.ts'
import { fastClient } from './native-client.ts'
import { BenchError } from './report/bench-error.ts'

/** How fast a full replica fills a gap, and what that costs the voter that serves it. bench/README.md describes the method. */

const SERVER = 0
const FILLER = 3
const HISTORY_RATE = 1_000
const MEASURED_RATE = 100
const TICK_MS = 10
const SETTLE_MS = 5_000
const BASELINE_MS = 15_000
const BACKFILL_MS_MAX = 600_000
const DEDUP_WINDOW_MS = 10_000
const nextEntry = (): object => ({ category: 'bench', subject: 'backfill', payload: randomText(256) })

const urlOf = (cluster: LocalCluster, replica: number): string =>
  cluster.running().find(({ id }) => id === replica)?.url ?? ''

const statusOf = async (url: string): Promise<ReplicaStatus> =>
  (await (await fetch(`${url}/v1/status`)).json()) as ReplicaStatus

/** Submits entries to the serving voter at a fixed rate while a task runs. @returns the sorted latencies, ms */
async function latenciesDuring(cluster: LocalCluster, rate: number, task: () => Promise<unknown>): Promise<number[]> {
  const client = fastClient(cluster, cluster.genesis.replicas[SERVER]?.organization ?? '', urlOf(cluster, SERVER))
  const channel = await client.channel()
  const latencies: number[] = []
  const sent: Promise<void>[] = []
  const send = async (): Promise<void> => {
    const transaction = await client.encode('logbook', 'append', nextEntry())
    const sentMs = performance.now()
    const { kind } = await channel.submit(transaction)
    if (kind === 'final') latencies.push(performance.now() - sentMs)
  }
  const startMs = performance.now()
  const timer = setInterval(() => {
    while (sent.length < ((performance.now() - startMs) / 1_000) * rate) sent.push(send())
  }, TICK_MS)
  try {
    await task().finally(() => clearInterval(timer))
    await Promise.all(sent)
  } finally {
    channel.close()
  }
  return latencies.sort((a, b) => a - b)
}

const percentiles = (sorted: readonly number[]): { readonly p50Ms: number; readonly p99Ms: number } => ({
  p50Ms: rounded(median(sorted)),
  p99Ms: rounded(sorted[Math.floor(sorted.length * 0.99)] ?? 0),
})

/** Restarts a voter without its old blocks. @returns what it has lost */
async function restartPruned(cluster: LocalCluster, folder: string, replica: number, wantsThemBack: boolean) {
  await cluster.stopReplica(replica)
  const config = readConfig(join(folder, cluster.genesis.replicas[replica]?.organization ?? '', 'config.json'))
  const lost = await withLedger(config, async (ledger) => {
    const blocks = (await prune(ledger, cluster.genesis, 1)) - 1
    if (wantsThemBack) await ledger.setFloor(1)
    let transactions = 0
    for (let height = 1; height <= blocks; height++) transactions += ledger.header(height)?.header.transactions ?? 0
    return { blocks, transactions }
  })
  await cluster.startReplica(replica)
  return lost
}

async function untilFilled(url: string): Promise<void> {
  for (const endMs = Date.now() + BACKFILL_MS_MAX; (await statusOf(url)).oldest > 1; await setTimeout(250)) {
    if (Date.now() > endMs) throw new BenchError('the backfill did not finish')
  }
}

async function pair(cluster: LocalCluster, folder: string): Promise<object> {
  await restartPruned(cluster, folder, FILLER, false)
  const without = await latenciesDuring(cluster, MEASURED_RATE, () => setTimeout(BASELINE_MS))
  const { blocks, transactions } = await restartPruned(cluster, folder, FILLER, true)
  const url = urlOf(cluster, FILLER)
  let seconds = 0
  const during = await latenciesDuring(cluster, MEASURED_RATE, async () => {
    const startMs = performance.now()
    await untilFilled(url)
    seconds = (performance.now() - startMs) / 1_000
  })
  const metrics = await (await fetch(`${url}/metrics`)).text()
  const bytes = Number(/^etalon_history_total\{kind="bytes-fetched"\} (.+)$/m.exec(metrics)?.[1])
  return {
    blocks,
    transactions,
    seconds: rounded(seconds),
    blocksPerSecond: rounded(blocks / seconds),
    transactionsPerSecond: Math.round(transactions / seconds),
    megabytesPerSecond: rounded(bytes / 1e6 / seconds),
    without: percentiles(without),
    during: percentiles(during),
  }
}

export async function benchBackfill(seconds: number, pairs: number, say: (text: string) => void): Promise<object> {
  const folder = mkdtempSync(join(tmpdir(), 'etalon-bench-backfill-'))
  const cluster = await LocalCluster.prepare({ folder, replicas: 4, parameters: { dedupWindowMs: DEDUP_WINDOW_MS } })
  try {
    await cluster.start()
    await latenciesDuring(cluster, HISTORY_RATE, () => setTimeout(seconds * 1_000))
    for (const replica of [1, 2]) await restartPruned(cluster, folder, replica, false)
    await latenciesDuring(cluster, MEASURED_RATE, () => setTimeout(SETTLE_MS))
    const runs: object[] = []
    while (runs.length < pairs) {
      runs.push(await pair(cluster, folder))
      say(JSON.stringify(runs.at(-1)))
    }
    return { node: process.versions.node, verifyMicros: rounded(verifyMicros()), runs }
  } finally {
    await cluster.stop('SIGKILL')
    rmSync(folder, { recursive: true, force: true })
  }
}
