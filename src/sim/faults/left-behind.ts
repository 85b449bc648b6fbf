import type { Digest, Height } from '../../protocol/types/index.ts'
import type { Agreement } from '../checks/checkers.ts'
import { SdkUser, type Written } from '../clients/sdk-user.ts'
import type { Machine } from '../machine.ts'
import type { World } from '../world.ts'
import type { LeftBehind } from './fault.ts'
import { isIdle, recoverAt } from './recovery.ts'

/** Time limit for each step, in ms. */
const STEP_MS_MAX = 120_000
/** Time allowed for the replicas to write a final block, in ms. */
const IDLE_MS = 2_000

/** The parts of a history's checkers that a recovery must update. */
export interface Checks {
  readonly agreement: Agreement
  /** Makes the checkers forget all blocks above a height. */
  readonly rewind: (base: Height) => void
  /** Registers a transaction that must never appear in the chain. */
  readonly deny: (id: Digest) => void
}

/**
 * Runs a recovery that abandons final blocks (rule T3). One replica is cut off while an SDK client gets receipts from
 * the others. Those then lose their disks, and the operators recover from the lagging replica. If the operators
 * overlook a replica, it keeps serving the abandoned blocks to the client, and must halt when it reconnects to the
 * others.
 */
export async function leaveBlocksBehind(world: World, plan: LeftBehind, checks: Checks): Promise<void> {
  const { machines, network } = world
  const survivor = world.machine(plan.survivor)
  const ahead = machines.filter((machine) => machine !== survivor)
  const overlooked = ahead.filter(({ address }) => address === plan.overlooked)
  const lost = ahead.filter((machine) => !overlooked.includes(machine))
  const user = new SdkUser(world, checks.agreement, [...overlooked, ...lost, survivor])
  const kept = (await writeUntilIdle(world, user, machines, 1))?.at(-1)
  const { running } = survivor
  if (kept === undefined || running === undefined) return
  network.cutOff([survivor.address])
  const left = await writeUntilIdle(world, user, ahead, plan.receipts)
  if (left === undefined) return

  for (const machine of lost) world.loseDisk(machine)
  network.heal()
  network.cutOff(overlooked.map(({ address }) => address))
  // Drop the frames in flight, which would deliver the blocks to the survivor.
  for (const { address } of overlooked) network.disconnect(address, survivor.address, 0)
  for (const machine of overlooked) machine.leftBehind = true
  for (const machine of lost) world.start(machine)
  const link = recoverAt(world, survivor, running)
  const { sealed, view } = link
  world.count('left-behind.blocks', checks.agreement.height - sealed.header.height)
  checks.rewind(sealed.header.height)
  const knows = (machine: Machine): boolean => machine.running?.context.views.byId(view.id) !== undefined
  if (!(await reach(world, 'the statement reaches the replicas', () => lost.every(knows)))) return

  if (plan.returnsEarly) network.heal()
  const published = plan.isPublished ? link : undefined
  await finish(world, 'the SDK gets its answers after the recovery', user.checkRecovery(kept, left, published))
  for (const id of user.denied) checks.deny(id)
  network.heal()
  await reach(world, 'the replica with the old blocks halts', () => !machines.some(({ leftBehind }) => leftBehind))
}

/**
 * Writes until it has at least `least` receipts and the group is idle. The extra writes close any instances that
 * earlier faults left open.
 */
async function writeUntilIdle(
  world: World,
  user: SdkUser,
  group: readonly Machine[],
  least: number,
): Promise<readonly Written[] | undefined> {
  const write = async (): Promise<readonly Written[]> => {
    const all: Written[] = []
    while (all.length < least || !isIdle(group)) {
      all.push(await user.write())
      if (all.length >= least) await world.scheduler.pause(IDLE_MS)
    }
    return all
  }
  return finish(world, `the SDK gets receipts, and ${group.length} replicas become level`, write())
}

/** Runs the world until a condition holds. Returns `false` after a violation. */
async function reach(world: World, goal: string, holds: () => boolean): Promise<boolean> {
  const { scheduler, failed } = world
  const isOver = (): boolean => failed() || holds()
  await scheduler.runUntil(scheduler.nowMs + STEP_MS_MAX, isOver)
  if (!isOver()) world.violate('stuck', -1, `not within ${STEP_MS_MAX} ms: ${goal}`)
  return !failed()
}

/** Runs the world until a promise resolves, and returns its result, or `undefined` after a violation. */
async function finish<T>(world: World, goal: string, program: Promise<T>): Promise<T | undefined> {
  const results: T[] = []
  program.then(
    (result) => results.push(result),
    (error: unknown) => world.violate('client', -1, String(error)),
  )
  return (await reach(world, goal, () => results.length > 0)) ? results[0] : undefined
}
