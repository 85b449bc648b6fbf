import { setTimeout as pause } from 'node:timers/promises'
import { EtalonError } from '../../base/errors.js'
import { RELEASE } from '../../base/release.js'
import { DEFAULT_PARAMETERS } from '../../protocol/codec/genesis.js'
import type { Demand, Machine } from './agent.js'
import { Host, type Place, type SshOptions } from './host.js'
import { type Network, type RunningReplica, type Site, startNetwork } from './network.js'
import { type Observed, type Run, runOf, type Settings } from './results.js'

/** Where the processes of a benchmark run. */
export interface Placement extends SshOptions {
  readonly replicas: readonly Place[]
  /** One for each load generator. */
  readonly load: readonly Place[]
}

/**
 * Measures one combination of settings on a network of its own. Leaves no process and no file behind.
 * @throws EtalonError `cluster/host-failed`, `cluster/start-failed`, `cluster/load-failed`; the reason of the signal
 */
export async function runOnce(settings: Settings, placement: Placement, signal: AbortSignal): Promise<Run> {
  signal.throwIfAborted()
  const hosts: Host[] = []
  const machines: Record<string, Machine> = {}
  const connect = async (place: Place): Promise<Site> => {
    const host = new Host(place, placement)
    hosts.push(host)
    const { machine, address } = await greet(host)
    machines[host.name] = machine
    const reachedAt = place.destination === undefined ? undefined : address
    return { host, address: place.address ?? reachedAt ?? '127.0.0.1' }
  }
  const run = async (): Promise<Run> => {
    const [sites, loadSites] = await Promise.all([
      Promise.all(placement.replicas.slice(0, settings.replicas).map(connect)),
      Promise.all(placement.load.map(connect)),
    ])
    const network = await startNetwork(settings, sites)
    const generators = loadSites.map(({ host }) => host)
    await warmUp(settings, network, generators)
    return runOf(settings, await measure(settings, network, generators), machines)
  }
  const done = new AbortController()
  const aborted = new Promise<never>((_, reject) => {
    signal.addEventListener('abort', () => reject(signal.reason), { signal: done.signal })
  })
  try {
    const running = run()
    return await Promise.race([running, aborted, ...hosts.map(({ lost }) => lost)])
  } finally {
    done.abort()
    await Promise.all(hosts.map((host) => host.close()))
  }
}

/** Replicas refuse a block whose time differs too much from their clock. */
const CLOCK_APART_MS_MAX = DEFAULT_PARAMETERS.clockDriftMsMax / 2

async function greet(host: Host): Promise<{ readonly machine: Machine; readonly address: string | undefined }> {
  const { machine, address } = await host.call('hello')
  if (machine.etalon !== RELEASE) {
    throw new EtalonError('cluster/host-failed', `${host.name} has etalon ${machine.etalon}, and this is ${RELEASE}`)
  }
  const askedMs = Date.now()
  const { nowMs } = await host.call('hello')
  const apartMs = Math.max(askedMs - nowMs, nowMs - Date.now())
  if (apartMs > CLOCK_APART_MS_MAX) {
    const message = `the clock of ${host.name} differs from this one by ${Math.round(apartMs / 1_000)} s`
    throw new EtalonError('cluster/host-failed', message, { remedy: 'Synchronize the clocks of all machines.' })
  }
  return { machine, address }
}

async function warmUp(settings: Settings, { genesis, replicas }: Network, generators: readonly Host[]): Promise<void> {
  const { auth, workload, rate, clients } = settings
  /** Divides a number among the generators. @returns the sum of the parts of the first ones */
  const upTo = (total: number | null, index: number): number => Math.floor(((total ?? 0) * index) / generators.length)
  const partOf = (total: number | null, index: number): number => upTo(total, index + 1) - upTo(total, index)
  const order = {
    genesis,
    replicas: replicas.map(({ organization, url, token }) => ({ organization, url, token })),
    auth,
    workload,
    payloadBytes: settings.payloadBytes ?? 0,
  }
  const metersOf = (index: number) => ({ first: upTo(settings.meters, index), meters: partOf(settings.meters, index) })
  await Promise.all(generators.map((host, i) => host.call('prepareLoad', { ...order, meters: metersOf(i) })))
  const demandOf = (index: number): Demand =>
    rate === null ? { clients: partOf(clients, index) } : { rate: rate / generators.length }
  await Promise.all(generators.map((host, i) => host.call('warmUp', { demand: demandOf(i), forMs: settings.warmUpMs })))
}

async function measure(settings: Settings, { replicas }: Network, generators: readonly Host[]): Promise<Observed> {
  const { forMs, killLeaderAtMs } = settings
  const hosts = [...new Set(replicas.map(({ host }) => host))]
  let living = replicas
  const status = () => {
    const { host, url } = living[0] as RunningReplica
    return host.call('status', url)
  }
  const killLeader = async (atMs: number): Promise<void> => {
    await pause(atMs, undefined, { ref: false })
    const { leader } = await status()
    await living.find(({ id }) => id === leader)?.host.call('kill', leader)
    living = living.filter(({ id }) => id !== leader)
  }
  const atTheEnd = async () => {
    await pause(forMs, undefined, { ref: false })
    const usages = await Promise.all(hosts.map((host) => host.call('endUsage')))
    return { usages, finalized: (await status()).finalized }
  }
  const before = await status()
  await Promise.all(hosts.map((host) => host.call('beginUsage')))
  const [loads, { usages, finalized }] = await Promise.all([
    Promise.all(generators.map((host) => host.call('measure', forMs))),
    atTheEnd(),
    killLeaderAtMs === null ? undefined : killLeader(killLeaderAtMs),
  ])
  const urls = living.map(({ url }) => url)
  const { divergent } = await (generators[0] as Host).call('compare', urls)
  return { loads, usages, blocks: finalized - before.finalized, divergent }
}
