import { fork } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync, writeFileSync } from 'node:fs'
import { type AddressInfo, createServer } from 'node:net'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import type { RunningReplica } from '../../src/apps/benchmark/network.ts'
import { runOf, type Settings, sumOf } from '../../src/apps/benchmark/results.ts'
import { observe } from '../../src/apps/benchmark/run.ts'
import { type Variation, wait } from '../../src/apps/benchmark/running.ts'
import { compiledFile } from '../../src/base/compiled-file.ts'
import { foundWith } from '../cluster.ts'
import { type LinkLoad, type LinkOrder, linkFiguresOf, sendersOf, type Traffic } from './figures.ts'
import { addressOf, BRIDGE_ADDRESS, buildNetwork, inNamespaceOf, wireBytesOf } from './namespaces.ts'

/** One run on shaped links. This is the first process of its namespaces, and sends its figures to its parent. */

const order = JSON.parse(process.argv[2] as string) as LinkOrder
const { other, logs } = order
const ids = Array.from({ length: order.replicas }, (_, id) => id)
const samples: Traffic[] = []
let greedyBytes = 0

async function startGreedyFlows(): Promise<void> {
  const sink = createServer((socket) =>
    socket.on('data', ({ length }) => {
      greedyBytes += length
    }),
  )
  await once(sink.listen(0, BRIDGE_ADDRESS), 'listening')
  const target = JSON.stringify({ host: BRIDGE_ADDRESS, port: (sink.address() as AddressInfo).port })
  for (const id of ids) {
    // Without its competitor, a replica would look too good.
    fork(compiledFile('bench/links/greedy.js'), [target], inNamespaceOf(id)).on('exit', () => process.exit(1))
    await once(sink, 'connection')
  }
}

async function sampleTraffic(replicas: readonly RunningReplica[]): Promise<void> {
  const counters = await Promise.all(replicas.map(({ host, url }) => host.call('counters', url)))
  samples.push({
    seconds: performance.now() / 1_000,
    transactions: Math.max(...counters.map(({ transactions }) => transactions)),
    messages: sumOf(counters.map(({ bytesSent }) => bytesSent)),
    greedy: greedyBytes,
    wire: sumOf(ids.map(wireBytesOf)),
  })
}

function save(name: string, text: string): void {
  if (logs === undefined) return
  mkdirSync(logs, { recursive: true })
  writeFileSync(join(logs, name), text)
}

async function saveState({ id, url }: RunningReplica): Promise<void> {
  save(`status-${id}.json`, await (await fetch(`${url}/v1/status`)).text())
  save(`metrics-${id}.txt`, await (await fetch(`${url}/metrics`)).text())
}

const variation: Variation = {
  logLevel: 'info',
  ...(other && { found: (network) => foundWith(other.root, network) }),
  keep: (all) => {
    for (const [id, log] of Object.entries(all)) save(`replica-${id}.log`, log)
  },
  watch: async (moment, living) => {
    if (moment === 'started' && order.greedy) await startGreedyFlows()
    // The runner's own warm-up would drain the links before the measurement, and hide its leader changes.
    if (moment === 'begin') await wait(order.warmUp * 1_000)
    if (moment === 'begin' || moment === 'end') await sampleTraffic(living())
    if (moment === 'half' && logs !== undefined) await Promise.all(living().map(saveState))
  },
}

const settings: Settings = {
  ...{ replicas: order.replicas, rate: null, clients: sendersOf(order) * order.callers, forMs: order.seconds * 1_000 },
  ...{ workload: 'log', auth: 'vouched', payloadBytes: order.payload, meters: null, batch: null, window: 8 },
  ...{ delayMs: 0, dead: 0, killLeaderAtMs: null, warmUpMs: 0, repetition: 1 },
  ...(order.oneSender && { oneSender: true }),
}

process.on('disconnect', () => process.exit(1))
buildNetwork(order)
const agent = [fileURLToPath(compiledFile('bench/links/agent.js')), JSON.stringify(order)]
const replicas = ids.map((id) => ({ agent, address: addressOf(id) }))
const placement = { replicas, load: [{ agent }], ssh: [], remoteEtalon: '' }
const observed = await observe(settings, placement, new AbortController().signal, variation)
const load = observed.loads[0] as LinkLoad
const figures = linkFiguresOf(order, runOf(settings, observed, {}).figures, load, samples as [Traffic, Traffic])
process.send?.(figures, () => process.exit())
