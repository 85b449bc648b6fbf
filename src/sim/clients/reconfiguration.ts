import type { Random } from '../../base/random.js'
import { governanceKeys, type ProposalRecord } from '../../contracts/index.js'
import { SimKeyRing } from '../adapters/key-ring.js'
import { resultOf } from '../checks/acknowledged.js'
import { organizationName } from '../genesis.js'
import { type Machine, mayVote } from '../machine.js'
import { EPOCH_MS } from '../process.js'
import type { SimMs } from '../scheduler.js'
import type { World } from '../world.js'
import type { Workload } from './workload.js'

/** Minimum pause before each view change, in ms. A random extra of up to `PAUSE_MS_SPREAD` is added. */
const PAUSE_MS_MIN = 20_000
const PAUSE_MS_SPREAD = 600_000
/** Interval at which to poll for a vote's outcome or for the start of the new view, in ms. */
const LOOK_MS = 2_000
/** Time after which an incomplete change is abandoned, ms. */
const PATIENCE_MS_MAX = 600_000
const REPLICAS_MAX = 7
const REPLICAS_MIN = 4
/**
 * The probability that the next change alters the proposal bounds instead of the membership. `COST_MIN` and
 * `COST_SPREAD` give cost bounds that are low enough for a history's few transactions to reach.
 */
const BOUNDS_CHANCE = 0.3
const COST_MIN = 2
const COST_SPREAD = 8

interface Proposed {
  readonly proposal: number
  /** Ids of the replicas that the proposal would add. */
  readonly replicas: readonly number[]
}

interface Voted {
  readonly status: string
  readonly approvals: number
  readonly needed: number
}

/**
 * Simulates operators who add and remove replicas and change the proposal bounds. They use ordinary votes, and keep
 * going during all faults.
 */
export class Reconfiguration {
  readonly #world: World
  readonly #random: Random
  readonly #workload: Workload
  /** Maps each organization that has a replica to the machine that runs it. */
  readonly #members = new Map<number, Machine>()
  readonly #pauseMs: SimMs | undefined
  #joiners = 0
  #stopped = false
  /** Number of changes that have been approved. */
  changes = 0

  /** @param pauseMs time between two changes; some minutes by default */
  constructor(world: World, random: Random, workload: Workload, pauseMs?: SimMs) {
    this.#pauseMs = pauseMs
    this.#world = world
    this.#random = random
    this.#workload = workload
    for (const machine of world.machines.filter(mayVote)) this.#members.set(machine.organization, machine)
  }

  start(): void {
    this.#later()
  }

  /** Stops proposing and voting. */
  stop(): void {
    this.#stopped = true
  }

  #later(): void {
    const pauseMs = this.#pauseMs ?? PAUSE_MS_MIN + this.#random.below(PAUSE_MS_SPREAD)
    this.#world.scheduler.after(pauseMs, () => this.#change())
  }

  #change(): void {
    if (this.#stopped) return
    if (this.#random.chance(BOUNDS_CHANCE)) {
      this.#changeBounds()
      return
    }
    const { organizations } = this.#world.genesis
    const outside = organizations.map((_, index) => index).filter((index) => !this.#members.has(index))
    const grows = this.#members.size < REPLICAS_MAX && outside.length > 0
    const shrinks = this.#members.size > REPLICAS_MIN
    if (grows && (!shrinks || this.#random.chance(0.6))) this.#add(this.#random.pick(outside))
    else if (shrinks) this.#remove(this.#random.pick([...this.#members.keys()]))
    else this.#later()
  }

  /** Proposes either a small cost bound or the genesis value (rule N1). */
  #changeBounds(): void {
    const { proposalCostMax } = this.#world.genesis.parameters
    const costMax = this.#random.chance(0.3) ? proposalCostMax : COST_MIN + this.#random.below(COST_SPREAD)
    const proposer = this.#random.pick([...this.#members.keys()])
    this.#propose(proposer, [{ kind: 'bounds', costMax }], ({ proposal }, untilMs) => {
      this.#vote(proposal, untilMs, () => this.#world.count('bounds-changes'))
    })
  }

  #add(organization: number): void {
    const world = this.#world
    this.#joiners += 1
    const keys = new SimKeyRing(world.crypto, `joiner ${this.#joiners}`)
    const replica = { organization: organizationName(organization), consensusKey: keys.next(), addresses: [] }
    const change = { kind: 'add', ...replica, peerId: `joiner${this.#joiners}` }
    this.#propose(organization, [change], ({ proposal, replicas: [id = 0] }, untilMs) => {
      // Start the machine only now, because the new replica's id comes from the proposal's receipt.
      const machine = world.addMachine(id, organization, keys)
      world.note(machine.address, 'operator', `wants to join for org${organization}`)
      world.start(machine)
      this.#vote(proposal, untilMs, () => this.#members.set(organization, machine))
    })
  }

  #remove(organization: number): void {
    const machine = this.#members.get(organization)
    if (machine === undefined) return
    this.#world.note(machine.address, 'operator', `org${organization} is to leave`)
    this.#propose(organization, [{ kind: 'remove', replica: machine.id }], ({ proposal }, untilMs) => {
      this.#vote(proposal, untilMs, () => {
        this.#members.delete(organization)
        if (machine.adversary === undefined) this.#retire(machine)
        else this.#world.count('adversaries-removed')
      })
    })
  }

  #propose(
    organization: number,
    changes: readonly object[],
    onProposed: (proposed: Proposed, untilMs: SimMs) => void,
  ): void {
    const untilMs = this.#world.scheduler.nowMs + PATIENCE_MS_MAX
    const args = { title: 'change', changes, expiresMs: EPOCH_MS + untilMs }
    this.#call(organization, 'propose', args, untilMs, (result) => {
      if (result === undefined) this.#later()
      else onProposed(result as Proposed, untilMs)
    })
  }

  /** Has each organization that runs a replica vote in turn, until the proposal has enough approvals. */
  #vote(proposal: number, untilMs: SimMs, onApproved: () => void, voters = [...this.#members.keys()]): void {
    const [voter, ...others] = voters
    if (voter === undefined) {
      this.#later()
      return
    }
    this.#call(voter, 'vote', { proposal, approve: true }, untilMs, (result) => {
      const { approvals = 0, needed = 1, status } = (result ?? {}) as Partial<Voted>
      if (status === 'approved') this.#approved(proposal, onApproved)
      else if (status === 'open' && approvals >= needed) this.#awaitReady(proposal, untilMs, onApproved)
      else this.#vote(proposal, untilMs, onApproved, others)
    })
  }

  #approved(proposal: number, onApproved: () => void): void {
    this.changes += 1
    this.#world.note(-1, 'operator', `proposal ${proposal} is approved`)
    onApproved()
    this.#later()
  }

  /** Polls a proposal that has enough votes, but is waiting for the new replica to catch up (rule V4). */
  #awaitReady(proposal: number, untilMs: SimMs, onApproved: () => void): void {
    const { scheduler } = this.#world
    const statuses = this.#world.correct().flatMap(({ running }) => {
      const record = running?.ledger.get(governanceKeys.proposal(proposal))
      return record === undefined ? [] : [(JSON.parse(new TextDecoder().decode(record)) as ProposalRecord).status]
    })
    if (statuses.includes('approved')) this.#approved(proposal, onApproved)
    else if (statuses.includes('void') || scheduler.nowMs >= untilMs) this.#later()
    else scheduler.after(LOOK_MS, () => this.#awaitReady(proposal, untilMs, onApproved))
  }

  /**
   * Calls a `governance` method, and retries until there is a receipt. `onResult` gets `undefined` if the call was
   * refused. Gives up without calling `onResult` after `untilMs` or `stop()`.
   */
  #call(organization: number, method: string, args: object, untilMs: SimMs, onResult: (result: unknown) => void): void {
    const { scheduler } = this.#world
    if (this.#stopped) return
    if (scheduler.nowMs >= untilMs) {
      this.#later()
      return
    }
    const call = { organization, who: 'admin', contract: 'governance', method, args } as const
    const submission = this.#workload.submit(call)
    const look = (): void => {
      if (submission.acknowledged !== undefined) onResult(resultOf(submission.acknowledged))
      else if (EPOCH_MS + scheduler.nowMs > submission.made.validUntilMs + LOOK_MS) {
        // Retry, even though the expired call may have been executed. A duplicate proposal is harmless, and a duplicate
        // vote is refused.
        this.#call(organization, method, args, untilMs, onResult)
      } else scheduler.after(LOOK_MS, look)
    }
    scheduler.after(LOOK_MS, look)
  }

  /** Switches off a removed replica once all other correct replicas have entered a view without it. */
  #retire(machine: Machine): void {
    const { scheduler } = this.#world
    const others = this.#world.correct().filter((other) => other !== machine)
    const free = others.every(({ running }) => {
      const { view, from } = running?.context.views.current ?? {}
      const height = running?.ledger.tip().header.height ?? 0
      return view !== undefined && height >= (from ?? 0) && view.replicas.every(({ id }) => id !== machine.id)
    })
    if (!free) {
      scheduler.after(LOOK_MS, () => this.#retire(machine))
      return
    }
    this.#world.kill(machine)
    machine.gone = true
    this.#world.note(machine.address, 'operator', 'is switched off')
  }
}
