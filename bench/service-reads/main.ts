import { type ChildProcess, spawn, spawnSync } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { fileURLToPath } from 'node:url'
import { compiledFile } from '../../src/base/compiled-file.ts'
import { V8_FLAGS } from '../../src/cli/v8-flags.ts'
import { LocalCluster } from '../../src/node/cluster/local-cluster.ts'
import { PYTHON } from '../distance/sdks.ts'
import { nextMessage } from '../peers/log.ts'
import { cpuMicrosOf, stopNodes } from '../peers/processes.ts'
import { BenchError } from '../report/bench-error.ts'
import { type Call, counterProblem } from './history.ts'
import type { HostOrder } from './host.ts'
import type { ReaderOrder, ReaderResult } from './reader.ts'

export interface ServiceReadsOptions {
  readonly callers: number
  readonly seconds: number
  readonly warmUp: number
  readonly repeat: number
  readonly writes: number
}

type Sdk = keyof typeof READERS

interface Figures {
  readonly perSecond: number
  readonly p50Ms: number
  readonly p99Ms: number
  /** CPU time per read, of one replica and of the client. */
  readonly replicaMicros: number
  readonly clientMicros: number
}

export interface ServiceReadsResult {
  readonly quiet: readonly ({ readonly sdk: Sdk; readonly method: ReaderOrder['method'] } & Figures)[]
  /** Beside the writes, with one lying service. `replicaMicros` includes the writes. */
  readonly busy: readonly ({ readonly sdk: Sdk; readonly writesPerSecond: number } & Figures)[]
  readonly checkedCalls: number
  /** Why the history is not linearizable, if it is not. */
  readonly problem: string | undefined
}

const REPLICAS = 4
const pathOf = (name: string): string => fileURLToPath(compiledFile(name))
const READERS = {
  typescript: [process.execPath, pathOf('bench/service-reads/reader.js')],
  python: [PYTHON, pathOf('../bench/service-reads/reader.py')],
} as const

/** Compares `query` with `invoke` on four programs that embed a replica, and checks the reads beside many writes. */
export async function benchServiceReads(
  options: ServiceReadsOptions,
  say: (text: string) => void,
): Promise<ServiceReadsResult> {
  const sdks: Sdk[] = ['typescript']
  if (spawnSync(PYTHON, [READERS.python[1]]).status === 0) sdks.push('python')
  else say(`${PYTHON} lacks the client's dependencies; install them, or set PYTHON`)
  const folder = mkdtempSync(join(tmpdir(), 'etalon-bench-'))
  const modules = [pathOf('bench/peers/log-contract.js')]
  const cluster = await LocalCluster.prepare({ folder, replicas: REPLICAS, modules })
  await cluster.stop()
  const hosts = cluster.genesis.replicas.map(({ id }) =>
    spawn(process.execPath, [...V8_FLAGS, pathOf('bench/service-reads/host.js'), cluster.configFile(id)], {
      stdio: ['ignore', 2, 2, 'ipc'],
    }),
  )
  try {
    const urls = await Promise.all(hosts.map(nextMessage<string>))
    const files = { genesis: join(folder, 'genesis.json'), key: cluster.adminKeyFile('nmi') }
    const load = { ...files, urls, callers: options.callers, seconds: options.seconds, warmUpSeconds: options.warmUp }
    return await measureAll(hosts, sdks, load, options)
  } finally {
    await stopNodes(hosts)
    rmSync(folder, { recursive: true })
  }
}

async function measureAll(
  hosts: readonly ChildProcess[],
  sdks: readonly Sdk[],
  load: Omit<ReaderOrder, 'method'>,
  { repeat, writes }: ServiceReadsOptions,
): Promise<ServiceReadsResult> {
  const quiet: ServiceReadsResult['quiet'][number][] = []
  for (let run = 0; run < repeat; run++) {
    for (const sdk of sdks) {
      for (const method of ['query', 'invoke'] as const)
        quiet.push({ sdk, method, ...(await read(sdk, { ...load, method }, hosts)).figures })
    }
  }
  const busy: ServiceReadsResult['busy'][number][] = []
  let increments: readonly Call[] = []
  let reads: readonly Call[] = []
  for (const sdk of sdks) {
    await tell(hosts, (id) => ({ lies: id === 0, incrementsPerSecond: id === 0 ? 0 : writes / (REPLICAS - 1) }))
    const { calls, figures } = await read(sdk, { ...load, method: 'query' }, hosts)
    const written = await tell(hosts, () => ({ lies: false, incrementsPerSecond: 0 }))
    busy.push({ sdk, writesPerSecond: perSecond(written), ...figures })
    increments = increments.concat(written)
    reads = reads.concat(calls)
  }
  return { quiet, busy, checkedCalls: increments.length + reads.length, problem: counterProblem(increments, reads) }
}

/** Gives each host its next order. @returns the increments under the previous ones */
async function tell(hosts: readonly ChildProcess[], orderOf: (id: number) => HostOrder): Promise<Call[]> {
  for (const [id, host] of hosts.entries()) host.send(orderOf(id))
  return (await Promise.all(hosts.map(nextMessage<Call[]>))).flat()
}

function perSecond(calls: readonly Call[]): number {
  const startUs = calls.reduce((least, [callUs]) => Math.min(least, callUs), Number.POSITIVE_INFINITY)
  const endUs = calls.reduce((most, [, returnUs]) => Math.max(most, returnUs), 0)
  return Math.round((1e6 * calls.length) / (endUs - startUs))
}

async function read(
  sdk: Sdk,
  order: ReaderOrder,
  hosts: readonly ChildProcess[],
): Promise<{ readonly calls: readonly Call[]; readonly figures: Figures }> {
  const [program, script] = READERS[sdk]
  const pids = hosts.flatMap(({ pid }) => pid ?? [])
  const reader = spawn(program, [script, JSON.stringify(order)], { stdio: ['ignore', 'pipe', 'inherit'] })
  const marks: { readonly line: string; readonly micros: number }[] = []
  for await (const line of createInterface(reader.stdout)) marks.push({ line, micros: cpuMicrosOf(pids) })
  const [warm, done] = marks
  if (warm === undefined || done === undefined) throw new BenchError(`a ${order.method} failed in ${sdk}`)
  const { calls, cpuMicros } = JSON.parse(done.line) as ReaderResult
  const latenciesUs = calls.map(([callUs, returnUs]) => returnUs - callUs).sort((a, b) => a - b)
  const percentileMs = (share: number): number => (latenciesUs[Math.floor(share * calls.length)] ?? 0) / 1_000
  const figures = {
    perSecond: perSecond(calls),
    p50Ms: percentileMs(0.5),
    p99Ms: percentileMs(0.99),
    replicaMicros: Math.round((done.micros - warm.micros) / calls.length / REPLICAS),
    clientMicros: Math.round(cpuMicros / calls.length),
  }
  return { calls, figures }
}
