import { FaultRunner } from './fault-runner.ts'
import { scheduleOf } from './fault-schedule.ts'
import type { Host } from './host.ts'
import type { RunningReplica } from './network.ts'
import type { Observed } from './results.ts'
import { correctOf, hostsOf, type Running, sampleCost, wait } from './running.ts'

/** Interval at which each observer is asked for its lag, ms. */
const LAG_SAMPLE_MS = 500

async function sampleLags({ observers, settings }: Running): Promise<readonly (number | null)[]> {
  const endMs = performance.now() + settings.forMs
  const lags = []
  while (observers.length > 0 && performance.now() < endMs) {
    lags.push(...(await Promise.all(observers.map(({ host, url }) => host.call('observerLag', url)))))
    await wait(LAG_SAMPLE_MS)
  }
  return lags
}

/** Returns the bytes that each replica has sent to its peers, indexed by replica number. */
async function bytesSentBy(replicas: readonly RunningReplica[]): Promise<ReadonlyMap<number, number>> {
  const sentBy = async ({ id, host, url }: RunningReplica) =>
    [id, (await host.call('counters', url)).bytesSent] as const
  return new Map(await Promise.all(replicas.map(sentBy)))
}

/** Runs the measurement phase on a network under load, and injects its faults. */
export async function measure(running: Running): Promise<Omit<Observed, 'warmUp'>> {
  const { generators, settings, variation } = running
  const { forMs, killLeaderAtMs, slowLeaderAtMs, pauseMs = 0 } = settings
  const hosts = hostsOf(running)
  const schedule = scheduleOf(settings.faults)
  let living = correctOf(running)
  /** Fetches the status of a correct replica, preferably one that no scheduled fault affects. */
  const status = async () => {
    const spared = living.find(({ id }) => !schedule.some(({ replicas }) => replicas.includes(id)))
    const { host, url } = spared ?? (living[0] as RunningReplica)
    return await host.call('status', url)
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
  const [before, sentBefore] = await Promise.all([status(), bytesSentBy(living)])
  await Promise.all(hosts.map((host) => host.call('beginUsage')))
  await variation.watch?.('begin', () => living)
  const faults = new FaultRunner(living, hosts, forMs)
  const striking = faults.run(schedule)
  const atTheEnd = async () => {
    const costs = await sampleCost(running, forMs)
    await variation.watch?.('end', () => living)
    const [usages, sent] = await Promise.all([
      Promise.all(hosts.map((host) => host.call('endUsage'))),
      bytesSentBy(living.filter(({ id }) => !faults.restarted.has(id))),
    ])
    // If every replica has been killed or restarted, wait for the faults to finish, so that a replica is running again
    // and can report its status.
    if (living.every(({ id }) => faults.restarted.has(id))) await striking
    living = living.toSorted((a, b) => Number(faults.down.has(a.id)) - Number(faults.down.has(b.id)))
    return { costs, usages, sent, after: await status() }
  }
  const [loads, { costs, usages, sent, after }, observerLags, report] = await Promise.all([
    Promise.all(generators.map((host) => host.call('measure', forMs))),
    atTheEnd(),
    sampleLags(running),
    striking,
    wait(forMs / 2).then(() => variation.watch?.('half', () => living)),
    killLeaderAtMs === null ? undefined : killLeader(killLeaderAtMs),
    slowLeaderAtMs === undefined ? undefined : slowLeader(slowLeaderAtMs),
  ])
  const urls = [...living.filter(({ id }) => !faults.down.has(id)), ...running.observers].map(({ url }) => url)
  const { divergent } = await (generators[0] as Host).call('compare', urls)
  const bytesSent = [...sent].map(([id, bytes]) => ({
    leads: id === after.leader,
    bytes: bytes - (sentBefore.get(id) ?? 0),
  }))
  const [blocks, leaderChanges] = [after.finalized - before.finalized, after.regency - before.regency]
  return { loads, usages, costs, blocks, divergent, observerLags, leaderChanges, bytesSent, ...report }
}
