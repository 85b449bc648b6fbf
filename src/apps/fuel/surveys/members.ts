import { assert } from '../../../base/assert.ts'
import { sumOf } from './statistics.ts'

/**
 * Limits how much one club member can influence a result. Unlike a card issuer's statement, a member's file could be
 * fabricated.
 */

/** Maximum number of a member's refuels that count per station, or per month in the seasonal correction. */
export const MEMBER_REFUELS_MAX = 4
/** Lower bound on a member's noise. The pool's median noise is used instead if it is higher. */
export const MEMBER_NOISE_MIN = 0.04
/** Minimum number of members for a result, including the highest and the lowest, which are dropped. */
export const RESULT_MEMBERS_MIN = 6

/** How a vehicle's refuels at one station differ from its refuels at other stations. */
export interface Difference {
  readonly member: string | undefined
  readonly value: number
  readonly variance: number
}

/**
 * Combines the differences into one per member, and drops the highest and the lowest. A member gains no weight by
 * having several cars or baselines.
 */
export function trimmedByMember(differences: readonly Difference[]): Difference[] {
  const byMember = Map.groupBy(differences, ({ member }) => member)
  assert(!byMember.has(undefined), 'every refuel in a pool must have a member')
  const combined = [...byMember].map(([member, own]) => ({
    member,
    value: sumOf(own, (it) => it.value / it.variance) / sumOf(own, (it) => 1 / it.variance),
    variance: own.reduce((least, it) => Math.min(least, it.variance), Number.POSITIVE_INFINITY),
  }))
  return combined.sort((a, b) => a.value - b.value).slice(1, -1)
}
