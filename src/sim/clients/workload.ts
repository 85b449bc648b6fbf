import type { Random } from '../../base/random.ts'
import type { Digest, TimeMs } from '../../protocol/types/index.ts'
import type { FinalBlock, Outcome } from '../../replica/index.ts'
import type { Acknowledged } from '../checks/acknowledged.ts'
import { type Machine, mayVote } from '../machine.ts'
import type { Address } from '../network.ts'
import { EPOCH_MS } from '../process.ts'
import type { SimMs } from '../scheduler.ts'
import { digestOf } from '../trace.ts'
import { type Call, type MadeTransaction, TransactionMaker } from '../transactions.ts'
import type { World } from '../world.ts'

/** Called when a client receives a receipt from a machine, with the block that contains the transaction. */
export type OnAcknowledged = (acknowledged: Acknowledged, machine: Machine, block: FinalBlock) => void

/**
 * Minimum time after which a client without an outcome tries another replica, in ms. A random extra of up to
 * `PATIENCE_MS_SPREAD` is added.
 */
const PATIENCE_MS_MIN = 2_000
const PATIENCE_MS_SPREAD = 6_000
/**
 * Minimum validity of a transaction, in ms. Even with the random extra of up to `VALID_FOR_MS_SPREAD`, it stays below
 * the dedup window, to allow for clock differences.
 */
const VALID_FOR_MS_MIN = 15_000
const VALID_FOR_MS_SPREAD = 30_000

/**
 * Validity of a transaction that only one replica receives, in ms. It must exceed the time that the transaction may
 * take to become final.
 */
const SERVED_VALID_FOR_MS = 55_000

/** How many transactions are sent on each side of a partition, and the period in ms over which they are spread. */
const SIDE_TRANSACTIONS = 2
const SIDE_SPREAD_MS = 600

/** One transaction from its creation to its receipt or expiry. */
export class Submission {
  readonly made: MadeTransaction
  readonly madeAt: SimMs
  acknowledged: Acknowledged | undefined
  tries = 0

  constructor(made: MadeTransaction, madeAt: SimMs) {
    this.made = made
    this.madeAt = madeAt
  }
}

/** A transaction that was submitted to one replica only. */
export interface Served {
  readonly submission: Submission
  readonly machine: Machine
  readonly takenAt: SimMs
  outcome: 'final' | 'refused' | undefined
}

/**
 * Simulates the clients of all organizations, whose traffic has bursts, steady phases and pauses. Remembers the
 * receipts that they were given.
 */
export class Workload {
  readonly acknowledged = new Map<Digest, Acknowledged>()
  /** Number of transactions created so far. */
  submitted = 0
  readonly #world: World
  readonly #random: Random
  readonly #maker: TransactionMaker
  readonly #onAcknowledged: OnAcknowledged

  constructor(world: World, random: Random, onAcknowledged: OnAcknowledged) {
    this.#world = world
    this.#random = random
    this.#maker = new TransactionMaker(world.crypto, world.genesis, random)
    this.#onAcknowledged = onAcknowledged
  }

  /** Generates client traffic until `untilMs`. */
  run(untilMs: SimMs): void {
    const { scheduler } = this.#world
    const pauseMs = this.#random.pick([1_000, 2_500, 6_000, 15_000])
    const burst = this.#random.pick([1, 1, 2, 10])
    const next = (): void => {
      if (scheduler.nowMs >= untilMs) return
      for (let i = 1 + this.#random.below(burst); i > 0; i--) this.submit()
      // Occasionally send the next burst almost immediately.
      const gapMs = this.#random.chance(0.1) ? this.#random.below(20) : this.#random.below(2 * pauseMs)
      scheduler.after(1 + gapMs, next)
    }
    next()
  }

  /**
   * Creates a transaction and submits it to a random replica every few seconds, even after a refusal, until it is final
   * or expired. The first attempt goes to one of the replicas in `first`, if any of them can accept it.
   */
  submit(call?: Call, first?: readonly Address[]): Submission {
    const { scheduler } = this.#world
    const validForMs = VALID_FOR_MS_MIN + this.#random.below(VALID_FOR_MS_SPREAD)
    const submission = new Submission(this.#make(EPOCH_MS + scheduler.nowMs + validForMs, call), scheduler.nowMs)
    this.submitted += 1
    this.#try(submission, first)
    return submission
  }

  /**
   * Creates a transaction and submits it once, to this replica only.
   * @param clockErrorMs the error of the client's clock
   */
  serve(machine: Machine, clockErrorMs = 0): Served {
    const { scheduler } = this.#world
    const { organization } = machine
    const args = { category: 'sim', subject: `served ${this.submitted}`, payload: '' }
    const call: Call = { organization, who: 'client', contract: 'logbook', method: 'append', args }
    const made = this.#make(EPOCH_MS + scheduler.nowMs + clockErrorMs + SERVED_VALID_FOR_MS, call)
    const submission = new Submission(made, scheduler.nowMs)
    const served: Served = { submission, machine, takenAt: scheduler.nowMs, outcome: undefined }
    this.submitted += 1
    const isTaken = this.#world.submit(machine, made.bytes, {}, (outcome) => {
      served.outcome ??= outcome.kind
      this.#onOutcome(submission, machine, outcome)
    })
    if (!isTaken) served.outcome = 'refused'
    return served
  }

  /** Submits `amount` transactions, `pauseMs` apart, to keep many consensus instances open at once. */
  stream(amount: number, pauseMs: SimMs): void {
    for (let i = 0; i < amount; i++) this.#world.scheduler.after(i * pauseMs, () => this.submit())
  }

  /** Submits a few transactions on each side of a partition. */
  runAtSides(group: readonly Address[]): void {
    const others = this.#world.machines.map(({ address }) => address).filter((address) => !group.includes(address))
    for (const side of [group, others]) {
      if (side.length === 0) continue
      for (let i = 0; i < SIDE_TRANSACTIONS; i++) {
        this.#world.scheduler.after(this.#random.below(SIDE_SPREAD_MS), () => this.submit(undefined, side))
      }
    }
  }

  #make(validUntilMs: TimeMs, call: Call | undefined): MadeTransaction {
    return call === undefined ? this.#maker.next(validUntilMs) : this.#maker.encode(call, validUntilMs)
  }

  #try(submission: Submission, first: readonly Address[] = []): void {
    const world = this.#world
    const { made } = submission
    if (submission.acknowledged !== undefined || EPOCH_MS + world.scheduler.nowMs > made.validUntilMs) return
    submission.tries += 1
    const able = world.machines
      .filter(mayVote)
      .filter(({ gone, organization }) => !gone && (made.vouchedBy === undefined || made.vouchedBy === organization))
    if (able.length === 0) return
    const near = able.filter(({ address }) => first.includes(address))
    const machine = this.#random.pick(near.length > 0 ? near : able)
    const submitter = made.client === undefined ? {} : { client: made.client }
    world.submit(machine, made.bytes, submitter, (outcome) => this.#onOutcome(submission, machine, outcome))
    const patienceMs = PATIENCE_MS_MIN + this.#random.below(PATIENCE_MS_SPREAD)
    world.scheduler.after(patienceMs, () => this.#try(submission))
  }

  #onOutcome(submission: Submission, machine: Machine, outcome: Outcome): void {
    const world = this.#world
    const { id } = submission.made
    if (outcome.kind === 'refused') {
      world.count(`refused.${outcome.code}`)
      return
    }
    // Ignore a Byzantine replica's response, which proves nothing. The client then tries another replica.
    if (machine.byzantine) return
    const { block, index } = outcome
    const receipt = block.receipts[index] ?? new Uint8Array()
    const acknowledged = { id, height: block.sealed.header.height, index, receipt, at: world.scheduler.nowMs }
    world.trace.note(
      world.scheduler.nowMs,
      machine.address,
      'receipt',
      digestOf(receipt),
      () => `${id} in block ${acknowledged.height}`,
    )
    submission.acknowledged ??= acknowledged
    if (!this.acknowledged.has(id)) this.acknowledged.set(id, acknowledged)
    this.#onAcknowledged(acknowledged, machine, block)
  }
}
