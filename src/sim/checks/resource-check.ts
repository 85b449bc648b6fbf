import { UNWRITTEN_MAX } from '../../consensus/execution.ts'
import { LIMITS } from '../../protocol/types/index.ts'
import type { ReplicaStatus } from '../../replica/index.ts'
import { isByzantine } from '../machine.ts'
import type { World } from '../world.ts'
import type { Problem } from './checkers.ts'

/**
 * Time after which every transaction has expired and been dropped, in ms. It covers the validity period, the clock
 * drift and the sweep interval.
 */
export const LAST_QUIET_MS = 75_000

/** Maximum numbers of objects that a replica may hold. */
export interface Bounds {
  readonly openInstances: number
  readonly pendingBatches: number
  readonly heldBatches: number
  readonly waiting: number
}

/** Computes a replica's resource bounds from the window, the lane limits and the number of replicas. */
export function boundsOf(n: number, window: number, laneBatchesMax: number, waitingMax: number): Bounds {
  // A batch that exceeds its lane's limit is kept only while an open instance refers to it.
  const named = 3 * window * VALUE_BATCHES_MAX
  // An instance stays open until its block is written, and unwritten blocks include those of the latest fetch.
  // Instances may also be open for up to two windows above the highest block that is both final and executed.
  const openInstances = 3 * window + UNWRITTEN_MAX + LIMITS.fetchBlocksMax
  const pendingBatches = n * laneBatchesMax + named
  return { openInstances, pendingBatches, heldBatches: pendingBatches, waiting: waitingMax }
}

const VALUE_BATCHES_MAX = 64

export function boundProblem(status: ReplicaStatus, bounds: Bounds): Problem {
  for (const name of ['openInstances', 'pendingBatches', 'heldBatches', 'waiting'] as const) {
    if (status[name] > bounds[name]) return `${name} is ${status[name]}, at most ${bounds[name]} are allowed`
  }
  return undefined
}

/**
 * Checks that a replica holds no transactions once all of them are final or expired. It may still hold batches that the
 * values of open instances refer to, because a prepared certificate may need them.
 */
export function leftoverProblem(status: ReplicaStatus): Problem {
  const names = status.openInstances > 0 ? LEFT_WITH_INSTANCES : [...LEFT_WITH_INSTANCES, 'heldBatches' as const]
  for (const name of names) {
    if (status[name] > 0) return `${name} is ${status[name]} after all is done`
  }
  return undefined
}

const LEFT_WITH_INSTANCES = ['pendingBatches', 'waiting'] as const

/**
 * Checks that no correct replica has leftover work. A Byzantine replica can keep sending batches that follow a gap in
 * its lane and so stay pending. If there are leftovers, the Byzantine replicas are therefore paused until such
 * batches have expired, and the check is repeated. If a block becomes final in the meantime, the leftovers were real
 * work that had been left undone, and are reported.
 */
export async function checkLeftovers(world: World): Promise<void> {
  const { machines, scheduler } = world
  const left = world.correct().flatMap((machine) => {
    const status = machine.running?.replica.status()
    return status !== undefined && leftoverProblem(status) !== undefined ? [{ machine, before: status }] : []
  })
  const adversaries = machines.filter(isByzantine)
  if (left.length > 0 && adversaries.length > 0) {
    for (const { process } of adversaries) process?.pause()
    await scheduler.runUntil(scheduler.nowMs + LAST_QUIET_MS, world.failed)
  }
  for (const { machine, before } of left) {
    const after = machine.running?.replica.status()
    const hadNoWork = after?.finalized === before.finalized && before.waiting === 0
    world.report('bound', machine, leftoverProblem(hadNoWork ? after : before))
  }
}
