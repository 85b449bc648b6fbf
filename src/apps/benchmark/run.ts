import type { Demand } from './agent.ts'
import { type CostSample, costFall, isCold } from './cost.ts'
import { Host, type Place, type SshOptions } from './host.ts'
import { USUAL_CLIENTS } from './load.ts'
import { measure } from './measure.ts'
import { startNetwork } from './network.ts'
import { correctCountOf, loadedAmong, type Observed, type Run, runOf, type Settings } from './results.ts'
import { correctOf, type Running, sampleCost, type Variation, wait } from './running.ts'
import { sitesAt } from './sites.ts'

/** Where the processes of a benchmark run. */
export interface Placement extends SshOptions {
  readonly replicas: readonly Place[]
  /** The machine for each load generator. */
  readonly load: readonly Place[]
  /** Path of the user's contract and workload, which is the same on all machines. */
  readonly modulePath?: string | undefined
}

/** Minimum time for which the target load runs before the measurement starts, unless the whole warm-up is shorter. */
const SETTLE_MS = 2_000
/**
 * If the warm-up has time left, the target load runs for up to this long, so that any backlog caused by switching loads
 * can drain.
 */
const LONG_SETTLE_MS = 10_000
/** Shortest warm-up after which the cost can count as steady, ms. */
const STEADY_MS_MIN = 20_000
/** The cost per transaction counts as steady once its decline, as computed by `costFall`, is below this fraction. */
const STEADY_FALL_MAX = 0.03

/**
 * Measures one combination of settings on a fresh network. Leaves no processes or files behind.
 * @param keep receives the replicas' logs, indexed by replica number, even if the run fails
 * @throws EtalonError `cluster/host-failed`, `cluster/start-failed`, `cluster/load-failed`; or the signal's abort
 * reason
 */
export async function runOnce(
  settings: Settings,
  placement: Placement,
  signal: AbortSignal,
  keep?: Variation['keep'],
): Promise<Run> {
  const variation = keep && { keep, logLevel: 'info' as const }
  const { machines, ...observed } = await observe(settings, placement, signal, variation)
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
  const { promise: failed, reject: fail } = Promise.withResolvers<never>()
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
    await prepareLoad(running, placement.modulePath)
    const warmedUp = await warmUp(running)
    const machines = Object.fromEntries(sites.map(({ host, machine }) => [host.name, machine]))
    return { ...(await measure(running)), warmUp: warmedUp, machines }
  }
  try {
    return await Promise.race([run(), failed])
  } finally {
    done.abort()
    // Skip the logs of a machine whose connection was lost.
    const logsOf = (host: Host): Promise<object> => host.call('logs').catch(() => ({}))
    const logs = variation.keep === undefined ? [] : await Promise.all(hosts.map(logsOf))
    await Promise.all(hosts.map((host) => host.close()))
    variation.keep?.(Object.assign({}, ...logs))
  }
}

/** Splits `total` items evenly among the generators, and returns the share of the one at `index`. */
function partOf({ generators }: Running, total: number | null, index: number): { first: number; count: number } {
  const upTo = (i: number): number => Math.floor(((total ?? 0) * i) / generators.length)
  return { first: upTo(index), count: upTo(index + 1) - upTo(index) }
}

/** Connects the load generators, and runs their workload's preparation steps. */
export async function prepareLoad(running: Running, modulePath: string | undefined): Promise<void> {
  const { settings, genesis, generators, variation } = running
  const { auth, workload, clients, meters } = settings
  const order = {
    genesis,
    replicas: loadedAmong(correctOf(running), settings).map(({ organization, url, token }) => ({
      organization,
      url,
      token,
    })),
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

/** Returns how long the target load runs before it is measured, given how much of the warm-up has passed. */
export function settleMs(warmUpMs: number, passedMs: number): number {
  return Math.min(warmUpMs, LONG_SETTLE_MS, Math.max(SETTLE_MS, warmUpMs - passedMs))
}

/**
 * Warms up the replicas by saturating them, so that V8 has compiled as much code for a low-rate run as for a high-rate
 * run. All warm-up transactions are answered before the target load begins, so they neither count towards that load nor
 * delay it.
 */
async function warmUp(running: Running): Promise<Observed['warmUp']> {
  const { generators, settings, variation } = running
  const { rate, clients, warmUpMs, untilSteady } = settings
  const beganMs = performance.now()
  let isSteady = false
  const isEnough = (samples: readonly CostSample[], passedMs: number): boolean => {
    const isWarm = passedMs >= STEADY_MS_MIN && !isCold(samples.at(-1), correctCountOf(settings))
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
