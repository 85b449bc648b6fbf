import { Random } from '../src/base/random.ts'
import { DEFAULT_TIMINGS } from '../src/consensus/index.ts'
import type { Machine } from '../src/sim/machine.ts'
import { GOOD_LINK } from '../src/sim/network.ts'
import { EPOCH_MS } from '../src/sim/process.ts'
import type { Scheduler } from '../src/sim/scheduler.ts'
import { type Call, TransactionMaker } from '../src/sim/transactions.ts'
import { World } from '../src/sim/world.ts'

export interface DelaysOptions {
  readonly replicas: number
  /** One-way delay between any two replicas, ms. */
  readonly delayMs: number
  readonly transactions: number
  /** Average interval between submissions, ms. By default, each transaction waits until the previous one is final. */
  readonly everyMs?: number | undefined
}

/** Time from submission to the final receipt at the same replica, in one-way delays. */
interface Delays {
  readonly min: number
  readonly median: number
  readonly max: number
}

export interface DelaysResult {
  readonly delayMs: number
  readonly transactions: number
  /** For clients of the leader, and for those of the other replicas. */
  readonly leader: Delays
  readonly follower: Delays
}

/** Time for connections, statuses and the first round trips, ms. */
const WARM_UP_MS = 10_000
const VALID_FOR_MS = 30_000
/** Longest pause after a final transaction, ms. Submissions thus fall anywhere between two ticks. */
const PAUSE_MS_MAX = 400

/**
 * Measures the delay to finality with production replicas in the simulator. Only the network takes time there, and 1 ms
 * each check of clients' signatures. So the result does not depend on the speed of the machine.
 */
export async function benchDelays({ replicas, delayMs, transactions, everyMs }: DelaysOptions): Promise<DelaysResult> {
  const random = new Random(1)
  const world = new World({ n: replicas, random, link: { ...GOOD_LINK, delayMs }, timings: DEFAULT_TIMINGS })
  const { scheduler } = world
  const maker = new TransactionMaker(world.crypto, world.genesis, random)
  const leader: number[] = []
  const follower: number[] = []
  const submit = (machine: Machine): void => {
    const submittedMs = scheduler.nowMs
    const { bytes } = maker.encode(append(machine), EPOCH_MS + submittedMs + VALID_FOR_MS)
    const isLeader = machine.running?.replica.status().leader === machine.id
    world.submit(machine, bytes, {}, ({ kind }) => {
      if (kind === 'final') (isLeader ? leader : follower).push((scheduler.nowMs - submittedMs) / delayMs)
    })
  }
  await start(world)
  for (let sent = 1; sent <= transactions; sent++) {
    submit(world.machine(sent % replicas))
    if (everyMs === undefined) await allFinal(scheduler, () => leader.length + follower.length === sent)
    await scheduler.runUntil(scheduler.nowMs + 1 + random.below(everyMs === undefined ? PAUSE_MS_MAX : 2 * everyMs))
  }
  await allFinal(scheduler, () => leader.length + follower.length === transactions)
  return { delayMs, transactions, leader: summaryOf(leader), follower: summaryOf(follower) }
}

async function start(world: World): Promise<void> {
  for (const machine of world.machines) {
    Object.assign(machine.disk.health, { syncMs: 0, jitterMs: 0 })
    world.start(machine)
  }
  const { scheduler } = world
  while (world.machines.some(({ running }) => running === undefined)) await scheduler.runUntil(scheduler.nowMs + 1)
  await scheduler.runUntil(scheduler.nowMs + WARM_UP_MS)
}

async function allFinal(scheduler: Scheduler, isDone: () => boolean): Promise<void> {
  await scheduler.runUntil(scheduler.nowMs + VALID_FOR_MS, isDone)
  if (!isDone()) throw new Error(`a transaction is not final after ${VALID_FOR_MS} ms`)
}

const append = ({ organization }: Machine): Call => ({
  organization,
  who: 'client',
  contract: 'logbook',
  method: 'append',
  args: { category: 'bench', subject: 'delays', payload: '' },
})

function summaryOf(values: readonly number[]): Delays {
  const sorted = values.toSorted((a, b) => a - b)
  const at = (share: number): number => Math.round((sorted[Math.floor(share * (sorted.length - 1))] ?? 0) * 100) / 100
  return { min: at(0), median: at(0.5), max: at(1) }
}
