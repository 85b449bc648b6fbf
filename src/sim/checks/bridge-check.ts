import { quorumOf } from '../../consensus/index.ts'
import type { Workload } from '../clients/workload.ts'
import type { Bridged } from '../faults/fault.ts'
import { isIdle } from '../faults/recovery.ts'
import type { Machine } from '../machine.ts'
import type { World } from '../world.ts'
import { newestOf } from './newest.ts'

/** Time allowed for the network to become idle, and for a transaction to cross the broken link, in ms. */
const WAIT_MS_MAX = 120_000
/** Time allowed for the replicas to notice the broken link and to choose a relay, in ms. */
const NOTICE_MS = 30_000
/** The reports are sampled `SAMPLES` times, `SAMPLE_MS` apart. That spans several status periods of an idle network. */
const SAMPLES = 20
const SAMPLE_MS = 1_100
/** Interval between probe transactions, in ms. */
const PROBE_MS = 10_000

/**
 * Stops as many voters as the quorum can spare, and breaks the link between two others, so that each needs the other's
 * relayed votes (rule L10). Checks that both report a quorum (rule T4), on the idle network and after a transaction.
 * Does nothing unless all voters are correct and become idle. The caller heals the network afterwards.
 */
export async function checkBridge(world: World, workload: Workload, { first }: Bridged): Promise<void> {
  const { network, scheduler, failed } = world
  await scheduler.runUntil(scheduler.nowMs + WAIT_MS_MAX, () => failed() || isIdle(votersOf(world)))
  const voters = votersOf(world)
  const rotated = [...voters.slice(first % voters.length), ...voters.slice(0, first % voters.length)]
  const [a, b, relay] = rotated
  if (failed() || !isIdle(voters) || a === undefined || b === undefined || relay === undefined) return
  if (quorumOf(voters.length).votes < 3) return
  world.note(-1, 'fault', `the link between r${a.address} and r${b.address} breaks for good`)
  for (const machine of rotated.slice(quorumOf(voters.length).votes)) world.kill(machine)
  network.quality(a.address, b.address).cut = true
  network.quality(b.address, a.address).cut = true
  await scheduler.runUntil(scheduler.nowMs + NOTICE_MS, failed)
  await sampleReports(world, [a, b], 'idle')
  await requireCrossing(world, workload, [a, b])
  await sampleReports(world, [a, b], 'finalizing')
  if (!failed()) world.count('bridges-checked')
}

function votersOf(world: World): readonly Machine[] {
  const members = newestOf(world)?.context.views.current.members
  return world.machines.filter(({ id }) => members?.has(id) === true)
}

async function sampleReports(world: World, ends: readonly Machine[], state: string): Promise<void> {
  for (let sample = 0; sample < SAMPLES && !world.failed(); sample++) {
    for (const { address, running } of ends) {
      const report = running?.replica.network()
      if (report?.quorum !== 'present')
        world.violate('false-alarm', address, `the network is ${state}, but it reports: ${report?.advice}`)
    }
    await world.scheduler.runUntil(world.scheduler.nowMs + SAMPLE_MS, world.failed)
  }
}

async function requireCrossing(world: World, workload: Workload, ends: readonly Machine[]): Promise<void> {
  const { scheduler, failed } = world
  const height = newestOf(world)?.replica.finalHeight ?? 0
  const isDone = (): boolean => failed() || ends.every(({ running }) => (running?.replica.finalHeight ?? 0) > height)
  const untilMs = scheduler.nowMs + WAIT_MS_MAX
  while (!isDone() && scheduler.nowMs < untilMs) {
    for (const machine of ends) workload.serve(machine)
    await scheduler.runUntil(scheduler.nowMs + PROBE_MS, isDone)
  }
  if (!isDone()) world.violate('stuck', -1, `no progress across a bridged link within ${WAIT_MS_MAX} ms`)
}
