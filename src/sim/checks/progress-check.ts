import type { Height } from '../../protocol/types/index.ts'
import type { Operators } from '../clients/operators.ts'
import { PATIENCE_MS_MAX } from '../clients/proposals.ts'
import type { Submission, Workload } from '../clients/workload.ts'
import type { Machine } from '../machine.ts'
import type { World } from '../world.ts'

/** After a heal, a new transaction must be final and written at every correct replica within this time, in ms. */
export const LIVENESS_MS_MAX = 120_000
/** Interval between probe transactions, in ms. */
const PROBE_MS = 10_000
/** Time for the operators to give up on a proposal, and to succeed with the next one, in ms. */
const OPERATORS_MS_MAX = 2 * PATIENCE_MS_MAX
const OPERATORS_POLL_MS = 4_000

/** Checks that a healed network finalizes a new transaction, and writes it everywhere. */
export async function requireProgress(world: World, workload: Workload): Promise<void> {
  const { scheduler, failed } = world
  const untilMs = scheduler.nowMs + LIVENESS_MS_MAX
  const probes: Submission[] = []
  const isDone = (): boolean =>
    failed() || probes.some(({ acknowledged }) => acknowledged !== undefined && areAt(world, acknowledged.height))
  while (!isDone() && scheduler.nowMs < untilMs) {
    probes.push(workload.submit())
    await scheduler.runUntil(scheduler.nowMs + PROBE_MS, isDone)
  }
  if (!isDone()) reportStuck(world, `no progress within ${LIVENESS_MS_MAX} ms of a heal`)
}

/** Checks that all correct replicas write a height. */
export async function requireHeight(world: World, height: Height): Promise<void> {
  const isDone = (): boolean => world.failed() || areAt(world, height)
  await world.scheduler.runUntil(world.scheduler.nowMs + LIVENESS_MS_MAX, isDone)
  if (!isDone()) reportStuck(world, `not caught up to height ${height} within ${LIVENESS_MS_MAX} ms`)
}

/** Checks that the operators finish their procedures. Returns whether the history can go on. */
export async function awaitOperators(world: World, operators: Operators): Promise<boolean> {
  const { scheduler, failed } = world
  const untilMs = scheduler.nowMs + OPERATORS_MS_MAX
  const isBusy = (): boolean => !failed() && !operators.isIdle
  while (isBusy() && scheduler.nowMs < untilMs) await scheduler.runUntil(scheduler.nowMs + OPERATORS_POLL_MS, failed)
  if (isBusy()) reportStuck(world, 'the operators cannot finish')
  return !failed()
}

function areAt(world: World, height: Height): boolean {
  return world.correct().every(({ running }) => running !== undefined && running.ledger.tip().header.height >= height)
}

function reportStuck(world: World, problem: string): void {
  world.violate('stuck', -1, `${problem}: ${world.machines.map(standingOf).join('; ')}`)
}

function standingOf({ address, gone, faulty, running }: Machine): string {
  if (running === undefined) return `r${address} ${gone ? 'gone' : 'down'}`
  const { view, regency, phase, silent, executed, finalized, pendingBatches } = running.replica.status()
  const mark = faulty ? ' (faulty)' : ''
  return `r${address}${mark} ${silent ?? phase} view ${view} regency ${regency} executed ${executed} finalized ${finalized} pending ${pendingBatches}`
}
