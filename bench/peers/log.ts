import { type ChildProcess, spawn } from 'node:child_process'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { Latencies } from '../../src/apps/benchmark/latencies.ts'
import { sumOf } from '../../src/apps/benchmark/results.ts'
import { compiledFile } from '../../src/base/compiled-file.ts'
import { V8_FLAGS } from '../../src/cli/v8-flags.ts'
import { LocalCluster } from '../../src/node/cluster/local-cluster.ts'
import type { NodeConfigFile } from '../../src/node/config/config.ts'
import { BenchError } from '../report/bench-error.ts'
import { cpuMicrosOf, stopNodes } from './processes.ts'
import { type Load, NODES, type Row, type RunFigures, type Sites } from './rows.ts'

export interface LogRun extends Load, Pick<Row, 'isTuned'> {}

export interface HostOrder extends Pick<Load, 'callers' | 'content' | 'payload'> {
  readonly id: number
  readonly configPath: string
}

/** What a host has counted since it was last asked. */
export interface HostTotals {
  /** Commands whose callers have received the reply. */
  readonly commands: number
  readonly fullCollections: number
  readonly latencies: string
}

const beside = (name: string): string => fileURLToPath(compiledFile(`bench/peers/${name}`))

/** Founds a network with a log, and returns the paths of its replicas' configs. */
async function found(sites: Sites, folder: string): Promise<readonly string[]> {
  const cluster = await LocalCluster.prepare({ folder, replicas: NODES, modules: [beside('./log-contract.js')] })
  await cluster.stop()
  const moved = (id: number, addresses: readonly string[] = []) =>
    addresses.map((address) => address.replace('127.0.0.1', sites.addressOf(id)))
  return cluster.genesis.replicas.map(({ id, organization }) => {
    const path = join(folder, organization, 'config.json')
    const config = JSON.parse(readFileSync(path, 'utf8')) as NodeConfigFile
    const peers = Object.entries(config.peers ?? {}).map(([peer, addresses]) => [peer, moved(Number(peer), addresses)])
    writeFileSync(
      path,
      JSON.stringify({ ...config, listen: moved(id, config.listen), peers: Object.fromEntries(peers) }),
    )
    return path
  })
}

export function nextMessage<T>(host: ChildProcess): Promise<T> {
  return new Promise((resolve, reject) => {
    const fail = (): void => reject(new BenchError('a program with an embedded replica stopped'))
    if (!host.connected) fail()
    host.once('disconnect', fail).once('message', (message) => {
      host.off('disconnect', fail)
      resolve(message as T)
    })
  })
}

function advance<T>(hosts: readonly ChildProcess[]): Promise<T[]> {
  for (const host of hosts) if (host.connected) host.send('next')
  return Promise.all(hosts.map(nextMessage<T>))
}

/** A single sender is replica 0, which does not lead. */
function callersAt({ callers, oneSender }: Load, id: number): number {
  if (!oneSender) return callers / NODES
  return id === 0 ? callers : 0
}

/** Measures a log of commands on four new programs that embed a replica. @param folder an empty folder */
export async function runLog(run: LogRun, sites: Sites, folder: string): Promise<RunFigures> {
  const hosts = (await found(sites, folder)).map((configPath, id) => {
    const order: HostOrder = { id, configPath, callers: callersAt(run, id), content: run.content, payload: run.payload }
    const flags = run.isTuned ? V8_FLAGS : []
    const [program, ...args] = sites.commandAt(id, [
      process.execPath,
      ...flags,
      beside('./log-host.js'),
      JSON.stringify(order),
    ])
    const env = { ...process.env, MALLOC_ARENA_MAX: run.isTuned ? '1' : undefined }
    return spawn(program, args, { stdio: ['ignore', 2, 2, 'ipc'], detached: true, env })
  })
  try {
    await Promise.all(hosts.map(nextMessage))
    await advance(hosts)
    await sleep(run.warmUpSeconds * 1_000)
    return await measure(hosts, run.seconds)
  } finally {
    await stopNodes(hosts)
  }
}

async function measure(hosts: readonly ChildProcess[], seconds: number): Promise<RunFigures> {
  const pids = hosts.flatMap(({ pid }) => pid ?? [])
  const sample = async () => ({
    atMs: performance.now(),
    micros: cpuMicrosOf(pids),
    totals: await advance<HostTotals>(hosts),
  })
  const before = await sample()
  await sleep(seconds * 1_000)
  const { atMs, micros, totals } = await sample()
  const commands = sumOf(totals.map((it) => it.commands))
  if (commands === 0) throw new BenchError('no command was applied')
  const { p50, p99 } = Latencies.of(totals.map((it) => it.latencies)).percentiles
  return {
    perSecond: (1_000 * commands) / (atMs - before.atMs),
    p50Ms: p50,
    p99Ms: p99,
    cpuMicros: (micros - before.micros) / commands / NODES,
    fullCollections: (100_000 * sumOf(totals.map((it) => it.fullCollections))) / commands / NODES,
  }
}
