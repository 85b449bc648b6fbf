import type { Random } from '../../base/random.ts'
import { SimKeyRing } from '../adapters/key-ring.ts'
import { organizationName } from '../genesis.ts'
import { type Machine, mayVote } from '../machine.ts'
import type { SimMs } from '../scheduler.ts'
import type { World } from '../world.ts'
import { LOOK_MS, Proposals, type Proposed } from './proposals.ts'
import type { Workload } from './workload.ts'

/** Minimum pause before each view change, in ms. A random extra of up to `PAUSE_MS_SPREAD` is added. */
const PAUSE_MS_MIN = 20_000
const PAUSE_MS_SPREAD = 600_000
const REPLICAS_MAX = 7
const REPLICAS_MIN = 4
/**
 * The probability that the next change alters the proposal bounds instead of the membership. `COST_MIN` and
 * `COST_SPREAD` give cost bounds that are low enough for a history's few transactions to reach.
 */
const BOUNDS_CHANCE = 0.3
const COST_MIN = 2
const COST_SPREAD = 8

/**
 * Simulates operators who add and remove replicas and change the proposal bounds. They use ordinary votes, and keep
 * going during all faults.
 */
export class Reconfiguration {
  readonly #world: World
  readonly #random: Random
  readonly #proposals: Proposals
  /** Maps each organization that has a replica to the machine that runs it. */
  readonly #members = new Map<number, Machine>()
  readonly #pauseMs: SimMs | undefined
  #joiners = 0
  /** Number of changes that have been approved. */
  changes = 0

  /** @param pauseMs time between two changes; some minutes by default */
  constructor(world: World, random: Random, workload: Workload, pauseMs?: SimMs) {
    this.#pauseMs = pauseMs
    this.#world = world
    this.#random = random
    this.#proposals = new Proposals(world, workload)
    for (const machine of world.machines.filter(mayVote)) this.#members.set(machine.organization, machine)
  }

  start(): void {
    this.#later()
  }

  /** Stops proposing and voting. */
  stop(): void {
    this.#proposals.stop()
  }

  #later(): void {
    const pauseMs = this.#pauseMs ?? PAUSE_MS_MIN + this.#random.below(PAUSE_MS_SPREAD)
    this.#world.scheduler.after(pauseMs, () => this.#change())
  }

  #change(): void {
    if (this.#proposals.isStopped) return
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
    this.#propose(proposer, [{ kind: 'bounds', costMax }], (proposed) => {
      this.#vote(proposed, () => this.#world.count('bounds-changes'))
    })
  }

  #add(organization: number): void {
    const world = this.#world
    this.#joiners += 1
    const keys = new SimKeyRing(world.crypto, `joiner ${this.#joiners}`)
    const replica = { organization: organizationName(organization), consensusKey: keys.next(), addresses: [] }
    const change = { kind: 'add', ...replica, peerId: `joiner${this.#joiners}` }
    this.#propose(organization, [change], (proposed) => {
      const [id = 0] = proposed.replicas
      // Start the machine only now, because the new replica's id comes from the proposal's receipt. The voters
      // refuse it until they have approved it (rule V4).
      const machine = world.addMachine(id, organization, keys)
      world.note(machine.address, 'operator', `wants to join for org${organization}`)
      world.start(machine)
      this.#vote(proposed, () => this.#members.set(organization, machine))
    })
  }

  #remove(organization: number): void {
    const machine = this.#members.get(organization)
    if (machine === undefined) return
    this.#world.note(machine.address, 'operator', `org${organization} is to leave`)
    this.#propose(organization, [{ kind: 'remove', replica: machine.id }], (proposed) => {
      this.#vote(proposed, () => {
        this.#members.delete(organization)
        if (machine.adversary === undefined) this.#retire(machine)
        else this.#world.count('adversaries-removed')
      })
    })
  }

  #propose(organization: number, changes: readonly object[], onProposed: (proposed: Proposed) => void): void {
    this.#proposals.propose(organization, changes, (proposed) => {
      if (proposed === undefined) this.#later()
      else onProposed(proposed)
    })
  }

  /** Has the organizations that run a replica approve a proposal, and then plans the next change. */
  #vote(proposed: Proposed, onApproved: () => void): void {
    this.#proposals.vote(proposed, [...this.#members.keys()], true, (isApproved) => {
      if (isApproved) {
        this.changes += 1
        this.#world.note(-1, 'operator', `proposal ${proposed.proposal} is approved`)
        onApproved()
      }
      this.#later()
    })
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
