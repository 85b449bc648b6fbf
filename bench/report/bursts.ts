import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { describeMachine, type Machine } from '../../src/apps/benchmark/agent.ts'
import { type CostSample, isCold } from '../../src/apps/benchmark/cost.ts'
import { Host } from '../../src/apps/benchmark/host.ts'
import { startNetwork } from '../../src/apps/benchmark/network.ts'
import { round, type Settings } from '../../src/apps/benchmark/results.ts'
import { prepareLoad } from '../../src/apps/benchmark/run.ts'
import { type Running, sampleCost, wait } from '../../src/apps/benchmark/running.ts'
import { compiledFile } from '../../src/base/compiled-file.ts'
import { median } from '../../src/base/median.ts'
import { foundWith } from '../cluster.ts'
import { BenchError } from './bench-error.ts'
import { type Checkout, otherCheckout, ownCheckout } from './checkout.ts'
import { PAYLOAD_BYTES } from './scenarios.ts'

/** Two versions each keep a warm network on loopback, and take turns in bursts so short that both see the same machine. */

export interface BurstOptions {
  readonly clients: readonly number[]
  readonly pairs: number
  /** Measured time of a burst. */
  readonly seconds: number
  /** Longest warm-up of each network, in seconds. */
  readonly warmUp: number
  /** This checkout's replicas connect by WebSocket. */
  readonly websocket?: boolean
}

/** Transactions per second, and CPU time per transaction and replica. */
type Burst = Readonly<Record<'tps' | 'cpuMicros', number>>
type Pair = readonly [before: Burst, after: Burst]
/** Medians of each version, and the median and quartiles of the ratios within pairs. */
type Change = Readonly<Record<'before' | 'after' | 'ratio' | 'low' | 'high', number>>

interface LoadComparison extends Readonly<Record<keyof Burst, Change>> {
  readonly clients: number
  readonly pairs: readonly Pair[]
}

interface BurstResult {
  readonly versions: readonly string[]
  readonly machine: Machine
  readonly options: BurstOptions
  /** The warm-up ran out before the replicas were warm. */
  readonly cold: boolean
  readonly loads: readonly LoadComparison[]
}

const AGENT = fileURLToPath(compiledFile('bench/agent.js'))
/** A burst's clients all start at once, so its beginning is not measured. */
const RAMP_MS = 500
const WARM_UP_BURST_SECONDS = 4
const SETTINGS: Settings = {
  ...{ replicas: 4, rate: null, clients: null, workload: 'log', auth: 'vouched', payloadBytes: PAYLOAD_BYTES },
  ...{ meters: null, batch: null, window: 8, delayMs: 0, dead: 0, killLeaderAtMs: null },
  ...{ forMs: 0, warmUpMs: 0, repetition: 1 },
}

function hostFor({ root }: Checkout): Host {
  const options = { checkout: root, sync: true, workload: 'append', payload: PAYLOAD_BYTES }
  return new Host({ agent: [AGENT, 'bursts', JSON.stringify(options)] }, { ssh: [], remoteEtalon: '' })
}

async function start({ root }: Checkout, host: Host, webSocket: boolean): Promise<Running> {
  const site = { host, address: '127.0.0.1', machine: describeMachine() }
  const network = await startNetwork(SETTINGS, [site], undefined, {
    webSocket,
    found: (files) => foundWith(root, files),
  })
  const running = { ...network, settings: SETTINGS, generators: [host], variation: {} }
  await prepareLoad(running, undefined)
  return running
}

const sampleOf = async (network: Running): Promise<CostSample> => (await sampleCost(network, 0))[0] as CostSample

async function burst(network: Running, clients: number, seconds: number): Promise<Burst> {
  const host = network.generators[0] as Host
  await host.call('demand', { clients })
  await wait(RAMP_MS)
  const first = await sampleOf(network)
  const beganMs = performance.now()
  await wait(seconds * 1_000)
  const last = await sampleOf(network)
  const passedMs = performance.now() - beganMs
  await host.call('drain')
  const finalized = last.finalized - first.finalized
  const cpuMicros = (last.cpuMicros - first.cpuMicros) / SETTINGS.replicas / Math.max(1, finalized)
  return { tps: round((1_000 * finalized) / passedMs), cpuMicros: round(cpuMicros) }
}

/** Gives all networks each load in turn, for equally long. Returns whether they became warm. */
async function warmUp(networks: readonly Running[], { clients, warmUp: secondsMax }: BurstOptions): Promise<boolean> {
  const endMs = performance.now() + networks.length * secondsMax * 1_000
  while (performance.now() < endMs) {
    for (const count of clients) await Promise.all(networks.map((it) => burst(it, count, WARM_UP_BURST_SECONDS)))
    const samples = await Promise.all(networks.map(sampleOf))
    if (!samples.some((sample) => isCold(sample, SETTINGS.replicas))) return true
  }
  return false
}

export function changeOf(pairs: readonly Pair[], figure: keyof Burst): Change {
  const ratios = pairs.map(([before, after]) => after[figure] / before[figure]).sort((a, b) => a - b)
  const half = Math.ceil(ratios.length / 2)
  return {
    before: round(median(pairs.map(([before]) => before[figure]))),
    after: round(median(pairs.map(([, after]) => after[figure]))),
    ratio: round(median(ratios), 3),
    low: round(median(ratios.slice(0, half)), 3),
    high: round(median(ratios.slice(-half)), 3),
  }
}

async function compareAt(
  networks: readonly Running[],
  clients: number,
  options: BurstOptions,
): Promise<LoadComparison> {
  const pairs: Pair[] = []
  while (pairs.length < options.pairs) {
    const bursts: Burst[] = []
    for (const i of pairs.length % 2 === 0 ? [0, 1] : [1, 0])
      bursts[i] = await burst(networks[i] as Running, clients, options.seconds)
    pairs.push(bursts as [Burst, Burst])
  }
  const tps = changeOf(pairs, 'tps')
  if (tps.before === 0 || tps.after === 0) throw new BenchError('most bursts finalized nothing; raise --seconds')
  return { clients, tps, cpuMicros: changeOf(pairs, 'cpuMicros'), pairs }
}

const changeText = ({ before, after, ratio, low, high }: Change): string =>
  `${before} before, ${after} now, ratio ${ratio} (quartiles ${low} to ${high})`

/**
 * @param version a commit, or the folder of a checkout
 * @throws BenchError if that version cannot be built, or a network finalizes nothing
 */
export async function compareInBursts(
  version: string,
  options: BurstOptions,
  say: (text: string) => void,
): Promise<BurstResult> {
  const folder = mkdtempSync(join(tmpdir(), 'etalon-bursts-'))
  const hosts: Host[] = []
  try {
    const checkouts = [otherCheckout(version, folder, say), ownCheckout()]
    hosts.push(...checkouts.map(hostFor))
    const networks = await Promise.all(
      checkouts.map((checkout, i) => start(checkout, hosts[i] as Host, i === 1 && options.websocket === true)),
    )
    say('warming up')
    const cold = !(await warmUp(networks, options))
    if (cold) say('warning: the replicas are not warm yet; raise --warm-up')
    const loads: LoadComparison[] = []
    for (const clients of options.clients) {
      say(`clients: ${clients}`)
      const load = await compareAt(networks, clients, options)
      say(`  transactions per second: ${changeText(load.tps)}`)
      say(`  CPU per transaction and replica, µs: ${changeText(load.cpuMicros)}`)
      loads.push(load)
    }
    return { versions: checkouts.map(({ name }) => name), machine: describeMachine(), options, cold, loads }
  } finally {
    await Promise.all(hosts.map((host) => host.close()))
    rmSync(folder, { recursive: true, force: true })
  }
}
