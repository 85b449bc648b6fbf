import { fork } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { processUsage } from '../../src/apps/benchmark/process-usage.js'
import { LocalCluster } from '../../src/node/local-cluster.js'
import type { ClusterObserver } from '../../src/node/local-observers.js'
import { median, rounded, verifyMicros } from '../figures.js'
import { clientOf } from '../programs/network.js'
import { BenchError } from '../report/bench-error.js'

/** How far observers lag, and what they cost the voters. bench/README.md describes the methods. */

const RATE = 500
const TICK_MS = 10
const GREEDY = 10
const WITHHOLDER = 3
const PAIRS = 10
const ENTRY = { category: 'bench', subject: 'observers', payload: 'x'.repeat(256) }

/** Submits signed log entries at a fixed rate, to the first three voters. */
async function startLoad(cluster: LocalCluster) {
  const clients = cluster
    .running()
    .slice(0, WITHHOLDER)
    .map(({ organization, url }) => clientOf(cluster, organization, [url]))
  const senders = await Promise.all(clients.map(async (client) => ({ client, channel: await client.channel() })))
  const startMs = performance.now()
  let [sent, final] = [0, 0]
  const send = async ({ client, channel }: (typeof senders)[number]): Promise<void> => {
    const { kind } = await channel.submit(await client.encode('logbook', 'append', ENTRY))
    if (kind === 'final') final += 1
  }
  const timer = setInterval(() => {
    const due = ((performance.now() - startMs) / 1_000) * RATE
    for (; sent < due; sent++) void send(senders[sent % senders.length] as (typeof senders)[number])
  }, TICK_MS)
  return {
    final: (): number => final,
    stop(): void {
      clearInterval(timer)
      for (const { channel } of senders) channel.close()
    },
  }
}

type Load = Awaited<ReturnType<typeof startLoad>>

/** Measures from a block's time, which is when the leader proposed it, until the observer has executed it. */
async function lag({ configPath }: ClusterObserver, load: Load, seconds: number): Promise<object> {
  const [fromMs, before] = [Date.now(), load.final()]
  await setTimeout(seconds * 1_000)
  const [toMs, tps] = [Date.now(), Math.round((load.final() - before) / seconds)]
  for (const endMs = toMs + 60_000; Date.now() < endMs; await setTimeout(500)) {
    const rows = readFileSync(`${configPath}.times`, 'utf8').trim().split('\n')
    const times = rows.map((row) => row.split(' ').map(Number) as [number, number])
    if (!times.some(([blockMs]) => blockMs >= toMs)) continue
    const lags = times.flatMap(([blockMs, atMs]) => (blockMs >= fromMs && blockMs < toMs ? atMs - blockMs : []))
    lags.sort((a, b) => a - b)
    return { tps, blocks: lags.length, p50Ms: median(lags), p99Ms: lags[Math.floor(lags.length * 0.99)] }
  }
  throw new BenchError('the observer fell behind by more than a minute')
}

/** Returns the CPU time that each voter uses in a period, as a share of that period. */
async function shares(cluster: LocalCluster, seconds: number, of: 'cpuMicros' | 'mainMicros'): Promise<number[]> {
  const read = (): number[] => cluster.running().map(({ pid }) => processUsage(pid)[of])
  const [before, startMs] = [read(), performance.now()]
  await setTimeout(seconds * 1_000)
  const micros = (performance.now() - startMs) * 1_000
  return read().map((now, i) => (now - (before[i] ?? 0)) / micros)
}

const sum = (values: readonly number[]): number => values.reduce((a, b) => a + b, 0)

async function metric(url: string, name: string): Promise<number> {
  const text = await (await fetch(`${url}/metrics`)).text()
  return Number(new RegExp(`^${name}(?:\\{.*\\})? (.+)$`, 'm').exec(text)?.[1] ?? 0)
}

/** Compares periods in which the observer runs with periods in which its process is paused. */
async function addedCost(cluster: LocalCluster, { id }: ClusterObserver, seconds: number): Promise<object> {
  const charged = async (): Promise<number> =>
    sum(await Promise.all(cluster.running().map(({ url }) => metric(url, 'etalon_non_voter_seconds_total'))))
  const [ratios, chargedRatios] = [[] as number[], [] as number[]]
  const periodSeconds = Math.min(4, seconds / 4)
  for (let pair = 0; pair < PAIRS; pair++) {
    const chargedBefore = await charged()
    const withIt = await shares(cluster, periodSeconds, 'cpuMicros')
    const chargedShare = ((await charged()) - chargedBefore) / periodSeconds
    cluster.signal(id, 'SIGSTOP')
    const without = await shares(cluster, periodSeconds, 'cpuMicros')
    cluster.signal(id, 'SIGCONT')
    await setTimeout(periodSeconds * 1_000)
    const oneVoter = sum(without) / without.length
    ratios.push((sum(withIt) - sum(without)) / oneVoter)
    chargedRatios.push(chargedShare / oneVoter)
  }
  return { ofOneVoter: rounded(median(ratios)), pairs: ratios.map(rounded), charged: rounded(median(chargedRatios)) }
}

/** Runs work while ten observers request as much as they can. */
async function besideGreedy<T>(cluster: LocalCluster, kind: string, work: () => Promise<T>): Promise<T> {
  const url = cluster.running()[0]?.url ?? ''
  const configs = cluster.observers.slice(1).map(({ configPath }) => configPath)
  const height = await metric(url, 'etalon_finalized_height')
  const child = fork(new URL('greedy.js', import.meta.url), [kind, String(height), ...configs])
  try {
    for (const endMs = Date.now() + 60_000; (await metric(url, 'etalon_connected_observers')) <= GREEDY; ) {
      if (Date.now() > endMs) throw new BenchError('the greedy observers did not connect')
      await setTimeout(100)
    }
    return await work()
  } finally {
    child.kill()
    await once(child, 'exit')
    // Frames that were dropped with a connection may get its peer banned for a few seconds.
    await setTimeout(6_000)
  }
}

export async function benchObservers(seconds: number, say: (text: string) => void): Promise<object> {
  const folder = mkdtempSync(join(tmpdir(), 'etalon-bench-observers-'))
  const roles = new Map<number, string>()
  const program = (id: number) =>
    roles.has(id) ? { path: new URL('replica.js', import.meta.url), args: [roles.get(id) ?? ''] } : undefined
  const cluster = await LocalCluster.prepare({ folder, replicas: 4, observers: 1 + GREEDY, program })
  const observer = cluster.observers[0] as ClusterObserver
  const result: Record<string, unknown> = {
    node: process.versions.node,
    verifyMicros: rounded(verifyMicros()),
    seconds,
  }
  const note = (name: string, value: unknown): void => {
    result[name] = value
    say(`${name}: ${JSON.stringify(value)}`)
  }
  let load: Load | undefined
  try {
    await cluster.start()
    await cluster.admitObservers()
    roles.set(observer.id, 'timed')
    await cluster.startReplica(observer.id)
    const running = await startLoad(cluster)
    load = running
    await setTimeout(seconds * 1_000)
    note('lag', await lag(observer, running, seconds))
    note('addedCost', await addedCost(cluster, observer, seconds))
    note('lagBesideGreedy', await besideGreedy(cluster, 'all', () => lag(observer, running, seconds)))
    await cluster.stopReplica(WITHHOLDER)
    roles.set(WITHHOLDER, 'withholding')
    await cluster.startReplica(WITHHOLDER)
    await setTimeout(seconds * 1_000)
    note('lagBesideWithholder', await lag(observer, running, seconds))
    running.stop()
    await cluster.stopReplica(WITHHOLDER)
    for (const kind of ['blocks', 'snapshots', 'pings', 'all']) {
      const used = await besideGreedy(cluster, kind, () => shares(cluster, seconds / 2, 'mainMicros'))
      note(`greedyMainThread.${kind}`, rounded(Math.max(...used)))
    }
    return result
  } finally {
    load?.stop()
    await cluster.stop('SIGKILL')
    rmSync(folder, { recursive: true, force: true })
  }
}
