import { setTimeout as pause } from 'node:timers/promises'
import type { Demand } from './agent.js'
import { type CostSample, costFall, isCold } from './cost.js'
import { Host, type Place, type SshOptions } from './host.js'
import { type Step, USUAL_CLIENTS } from './load.js'
import { type Founding, type Network, type RunningReplica, startNetwork } from './network.js'
import { type Observed, type Run, runOf, type Settings } from './results.js'
import { sitesAt } from './sites.js'

/** Where the processes of a benchmark run. */
export interface Placement extends SshOptions {
  readonly replicas: readonly Place[]
  /** One for each load generator. */
  readonly load: readonly Place[]
  /** Path of the user's contract and workload, which is the same on all machines. */
  readonly modulePath?: string | undefined
}

/** What the benchmarks of a clone change in a run, and how they take further figures. */
export interface Variation extends Founding {
  readonly warmUpClients?: number
  /** Runs a step of the preparation by calling `run`. */
  prepare?(step: Omit<Step, 'at'>, run: () => Promise<void>): Promise<void>
  /**
   * The run waits for this call when the replicas have started, before it kills the leader, and at the beginning, the middle
   * and the end of the measured time.
   * @param living returns the correct replicas that still run
   */
  watch?(moment: 'started' | 'begin' | 'half' | 'kill' | 'end', living: () => readonly RunningReplica[]): Promise<void>
}

/** The last part of a warm-up already has the measured load, ms. */
const SETTLE_MS = 2_000
/** The same for a warm-up that has time left, ms. The backlog from the change of load can then drain. */
const LONG_SETTLE_MS = 10_000
/** Interval at which the cost of a transaction is sampled, ms. */
const SAMPLE_MS = 500
/** Interval at which each observer is asked for its lag, ms. */
const LAG_SAMPLE_MS = 500
/** Shortest warm-up after which the cost can count as steady, ms. */
const STEADY_MS_MIN = 20_000
/** Fall of the cost below which it counts as steady. */
const STEADY_FALL_MAX = 0.03

/** The network of a run, with its load generators. */
interface Running extends Network {
  readonly settings: Settings
  readonly generators: readonly Host[]
  readonly variation: Variation
}

const sumOf = (values: readonly number[]): number => values.reduce((sum, it) => sum + it, 0)
const hostsOf = ({ replicas }: Network): readonly Host[] => [...new Set(replicas.map(({ host }) => host))]
const correctOf = ({ replicas, variation }: Running): readonly RunningReplica[] =>
  replicas.filter(({ id }) => id !== variation.attacker)
const wait = (ms: number): Promise<void> => pause(ms, undefined, { ref: false })

/**
 * Measures one combination of settings on a network of its own. Leaves no process and no file behind.
 * @throws EtalonError `cluster/host-failed`, `cluster/start-failed`, `cluster/load-failed`; the reason of the signal
 */
export async function runOnce(settings: Settings, placement: Placement, signal: AbortSignal): Promise<Run> {
  const { machines, ...observed } = await observe(settings, placement, signal)
  return runOf(settings, observed, machines)
}

type Observation = Observed & Pick<Run, 'machines'>

/** Does the work of `runOnce`, and returns what the agents have reported. */
export async function observe(
  settings: Settings,
  placement: Placement,
  signal: AbortSignal,
  variation: Variation = {},
): Promise<Observation> {
  signal.throwIfAborted()
  const hosts: Host[] = []
  const done = new AbortController()
  let fail: (reason: unknown) => void = () => undefined
  const failed = new Promise<never>((_, reject) => {
    fail = reject
  })
  signal.addEventListener('abort', () => fail(signal.reason), { signal: done.signal })
  const open = (place: Place): Host => {
    done.signal.throwIfAborted()
    const host = new Host(place, placement)
    hosts.push(host)
    host.lost.catch(fail)
    return host
  }
  const run = async (): Promise<Observation> => {
    const places = placement.replicas.slice(0, settings.replicas)
    const sites = await sitesAt([...places, ...placement.load], open)
    const network = await startNetwork(settings, sites.slice(0, places.length), placement.modulePath, variation)
    const running = { ...network, settings, variation, generators: sites.slice(places.length).map(({ host }) => host) }
    await variation.watch?.('started', () => correctOf(running))
    await prepare(running, placement.modulePath)
    const warmedUp = await warmUp(running)
    const machines = Object.fromEntries(sites.map(({ host, machine }) => [host.name, machine]))
    return { ...(await measure(running)), warmUp: warmedUp, machines }
  }
  try {
    return await Promise.race([run(), failed])
  } finally {
    done.abort()
    await Promise.all(hosts.map((host) => host.close()))
  }
}

/** Divides a number among the generators. */
function partOf({ generators }: Running, total: number | null, index: number): { first: number; count: number } {
  const upTo = (i: number): number => Math.floor(((total ?? 0) * i) / generators.length)
  return { first: upTo(index), count: upTo(index + 1) - upTo(index) }
}

async function prepare(running: Running, modulePath: string | undefined): Promise<void> {
  const { settings, genesis, generators, variation } = running
  const { auth, workload, clients, meters } = settings
  const order = {
    genesis,
    replicas: correctOf(running).map(({ organization, url, token }) => ({ organization, url, token })),
    auth,
    workload,
    modulePath,
    payloadBytes: settings.payloadBytes ?? 0,
  }
  const ownOrder = (generator: number) => ({
    ...order,
    generator,
    meters: partOf(running, meters, generator),
    firstClient: partOf(running, clients, generator).first,
  })
  const prepareOne = async (host: Host, generator: number): Promise<void> => {
    for (const [index, step] of (await host.call('connectLoad', ownOrder(generator))).entries()) {
      const run = (): Promise<void> => host.call('prepareLoad', index)
      await (variation.prepare?.(step, run) ?? run())
    }
  }
  await Promise.all(generators.map(prepareOne))
}

/** Samples the cost of a transaction for a time, or until the samples are enough. */
async function sampleCost(
  running: Running,
  forMs: number,
  isEnough: (samples: readonly CostSample[], passedMs: number) => boolean = () => false,
): Promise<readonly CostSample[]> {
  const beganMs = performance.now()
  const samples: CostSample[] = []
  for (;;) {
    const [cpu, finalized] = await Promise.all([
      Promise.all(hostsOf(running).map((host) => host.call('cpuMicros'))),
      Promise.all(running.generators.map((host) => host.call('finalized'))),
    ])
    samples.push({ cpuMicros: sumOf(cpu), finalized: sumOf(finalized) })
    const passedMs = performance.now() - beganMs
    if (passedMs >= forMs || isEnough(samples, passedMs)) return samples
    await wait(Math.min(SAMPLE_MS, forMs - passedMs))
  }
}

/** Returns how long the target load runs before it is measured, given how much of the warm-up has passed. */
export function settleMs(warmUpMs: number, passedMs: number): number {
  return Math.min(warmUpMs, LONG_SETTLE_MS, Math.max(SETTLE_MS, warmUpMs - passedMs))
}

/**
 * Saturates the replicas first, so that V8 compiles as much at a low rate as at a high one. Every transaction of that load
 * is answered before the measured load begins, so that none of them counts in it, or delays it.
 */
async function warmUp(running: Running): Promise<Observed['warmUp']> {
  const { generators, settings, variation } = running
  const { rate, clients, warmUpMs, untilSteady } = settings
  const beganMs = performance.now()
  let isSteady = false
  const isEnough = (samples: readonly CostSample[], passedMs: number): boolean => {
    const isWarm = passedMs >= STEADY_MS_MIN && !isCold(samples.at(-1), settings.replicas - settings.dead)
    isSteady = isWarm && (costFall(samples) ?? 1) < STEADY_FALL_MAX
    return untilSteady === true && isSteady
  }
  let costs: readonly CostSample[] = []
  if (warmUpMs > SETTLE_MS) {
    await Promise.all(
      generators.map((host) => host.call('demand', { clients: variation.warmUpClients ?? USUAL_CLIENTS })),
    )
    costs = await sampleCost(running, warmUpMs - SETTLE_MS, isEnough)
    await Promise.all(generators.map((host) => host.call('drain')))
  }
  const demandOf = (index: number): Demand =>
    rate === null
      ? { clients: partOf(running, clients, index).count }
      : { rate: rate / generators.length, turn: index, turns: generators.length }
  await Promise.all(generators.map((host, i) => host.call('demand', demandOf(i))))
  await wait(settleMs(warmUpMs, performance.now() - beganMs))
  return { ms: performance.now() - beganMs, costs, isSteady }
}

async function sampleLags({ observers, settings }: Running): Promise<readonly (number | null)[]> {
  const endMs = performance.now() + settings.forMs
  const lags = []
  while (observers.length > 0 && performance.now() < endMs) {
    lags.push(...(await Promise.all(observers.map(({ host, url }) => host.call('observerLag', url)))))
    await wait(LAG_SAMPLE_MS)
  }
  return lags
}

async function measure(running: Running): Promise<Omit<Observed, 'warmUp'>> {
  const { generators, settings, variation } = running
  const { forMs, killLeaderAtMs, slowLeaderAtMs, pauseMs = 0 } = settings
  const hosts = hostsOf(running)
  let living = correctOf(running)
  const status = () => {
    const { host, url } = living[0] as RunningReplica
    return host.call('status', url)
  }
  const leaderAt = async (atMs: number): Promise<RunningReplica | undefined> => {
    await wait(atMs)
    const { leader } = await status()
    return running.replicas.find(({ id }) => id === leader)
  }
  const killLeader = async (atMs: number): Promise<void> => {
    const leader = await leaderAt(atMs)
    await variation.watch?.('kill', () => living)
    living = living.filter((it) => it !== leader)
    await leader?.host.call('kill', leader.id)
  }
  const slowLeader = async (atMs: number): Promise<void> => {
    const leader = await leaderAt(atMs)
    await leader?.host.call('slow', { id: leader.id, pauseMs, forMs: forMs - atMs })
  }
  const atTheEnd = async () => {
    const costs = await sampleCost(running, forMs)
    await variation.watch?.('end', () => living)
    const usages = await Promise.all(hosts.map((host) => host.call('endUsage')))
    return { costs, usages, after: await status() }
  }
  const before = await status()
  await Promise.all(hosts.map((host) => host.call('beginUsage')))
  await variation.watch?.('begin', () => living)
  const [loads, { costs, usages, after }, observerLags] = await Promise.all([
    Promise.all(generators.map((host) => host.call('measure', forMs))),
    atTheEnd(),
    sampleLags(running),
    wait(forMs / 2).then(() => variation.watch?.('half', () => living)),
    killLeaderAtMs === null ? undefined : killLeader(killLeaderAtMs),
    slowLeaderAtMs === undefined ? undefined : slowLeader(slowLeaderAtMs),
  ])
  const urls = [...living, ...running.observers].map(({ url }) => url)
  const { divergent } = await (generators[0] as Host).call('compare', urls)
  const blocks = after.finalized - before.finalized
  return { loads, usages, costs, blocks, divergent, observerLags, leaderChanges: after.regency - before.regency }
}
