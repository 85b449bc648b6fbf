import { Random } from '../../base/random.ts'
import { type Fault, LASTING, type Round } from '../faults/fault.ts'
import type { Plan } from './plan.ts'

/** Maximum number of plans to keep. These are the most recent ones that reached a new state. */
const PLANS_MAX = 64
const SEED_SALT = 0xc0de

/**
 * Plans that reached a core state which no earlier plan had reached. New plans are derived from them, because rare
 * states tend to lie close to other rare states.
 */
export class Corpus {
  readonly #plans: Plan[] = []
  readonly #states = new Map<string, number>()

  /** States reached so far, with their counts. */
  get states(): ReadonlyMap<string, number> {
    return this.#states
  }

  /** Records the states of a history. Returns how many were new. */
  learn(plan: Plan, states: readonly string[]): number {
    let fresh = 0
    for (const state of states) {
      const times = this.#states.get(state) ?? 0
      if (times === 0) fresh += 1
      this.#states.set(state, times + 1)
    }
    if (fresh > 0) this.#plans.push(plan)
    if (this.#plans.length > PLANS_MAX) this.#plans.shift()
    return fresh
  }

  /** Returns a variation of a plan that reached a new state, or `undefined` if there is none. */
  propose(seed: number): Plan | undefined {
    if (this.#plans.length === 0) return undefined
    const random = new Random(seed ^ SEED_SALT)
    const plan = random.pick(this.#plans)
    const other = random.pick(this.#plans)
    return mutatePlan(plan, other, random)
  }
}

/**
 * Changes a plan slightly. Lasting faults keep their targets and are never duplicated, so the plan has no more faulty
 * replicas than before.
 */
export function mutatePlan(plan: Plan, other: Plan, random: Random): Plan {
  const changes = [moveFaults, retarget, repeatRound, swapRounds, (one: Plan) => spliceRound(one, other, random)]
  let changed = plan
  for (let left = 1 + random.below(3); left > 0; left--) changed = random.pick(changes)(changed, random)
  return changed
}

const isMended = ({ kind }: Fault): boolean => !LASTING.includes(kind)

const mapFaults = (plan: Plan, change: (fault: Fault, round: Round) => Fault): Plan => ({
  ...plan,
  rounds: plan.rounds.map((round) => ({ ...round, faults: round.faults.map((fault) => change(fault, round)) })),
})

/** Moves some faults to another time, with the same duration. */
function moveFaults(plan: Plan, random: Random): Plan {
  return mapFaults(plan, (fault, { lastsMs }) => {
    if (!random.chance(0.3)) return fault
    const longMs = fault.until - fault.at
    const at = random.below(Math.max(1, lastsMs - longMs))
    return { ...fault, at, until: at + longMs }
  })
}

/** Moves about half of the repairable faults to other replicas, shifting all their targets by the same offset. */
function retarget(plan: Plan, random: Random): Plan {
  const by = 1 + random.below(Math.max(1, plan.n - 1))
  return mapFaults(plan, (fault) => {
    if (!isMended(fault) || !random.chance(0.5)) return fault
    return { ...fault, targets: fault.targets.map((target) => (target < plan.n ? (target + by) % plan.n : target)) }
  })
}

/** Repeats a round after a very short rest, without its lasting faults. */
function repeatRound(plan: Plan, random: Random): Plan {
  const at = random.below(plan.rounds.length)
  const round = plan.rounds[at]
  if (round === undefined) return plan
  const again = { ...round, faults: round.faults.filter(isMended) }
  const rounds = [...plan.rounds.slice(0, at), { ...round, restMs: 1_000 }, again, ...plan.rounds.slice(at + 1)]
  return { ...plan, rounds }
}

function swapRounds(plan: Plan, random: Random): Plan {
  const rounds = [...plan.rounds]
  const [a, b] = [random.below(rounds.length), random.below(rounds.length)]
  const [first, second] = [rounds[a], rounds[b]]
  if (first === undefined || second === undefined) return plan
  rounds[a] = second
  rounds[b] = first
  return { ...plan, rounds }
}

/**
 * Prepends a round from another plan, without its lasting faults or `leftBehind`. Does nothing if the plans differ in
 * their number of replicas or adversaries.
 */
function spliceRound(plan: Plan, other: Plan, random: Random): Plan {
  const round = other.rounds[random.below(other.rounds.length)]
  if (round === undefined || other.n !== plan.n || adversariesOf(plan) !== adversariesOf(other)) return plan
  const { leftBehind: _, ...mended } = round
  return { ...plan, rounds: [{ ...mended, faults: round.faults.filter(isMended) }, ...plan.rounds] }
}

const adversariesOf = ({ adversaries = [] }: Plan): number => adversaries.length
