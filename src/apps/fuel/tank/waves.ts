import { median } from '../../../base/median.ts'
import { SIDE_SAMPLES_MAX, SIDE_SAMPLES_MIN } from './refuel.ts'

/**
 * Helpers for finding the level next to a refuel while the fuel sloshes. Braking at the station causes the highest
 * waves. A `side` argument lists levels as fractions of the tank, starting with the sample closest to the refuel.
 */

/** Fraction of the tank by which the level may drift within one side of a refuel. */
export const DRIFT_SHARE = 0.03
/**
 * The fuel is considered to be sloshing if the level near a refuel rises `SLOSH_RISES` times by more than this fraction
 * of the tank.
 */
export const SLOSH_SHARE = 0.01
const SLOSH_RISES = 8
/** The fraction of the tank by which the level at the pump may differ from the typical level while driving. */
export const USUAL_SHARE = 0.05

/**
 * Returns whether smoothed levels rise repeatedly, which indicates sloshing. Unlike a `side` argument, each list has
 * the oldest sample first.
 */
export function sloshes(lists: readonly (readonly number[])[]): boolean {
  return lists.flatMap((list) => list.filter((it, i) => it - (list[i - 1] ?? it) > SLOSH_SHARE)).length >= SLOSH_RISES
}

/**
 * Returns whether the first `count` samples are a wave, meaning that they differ from the steady level that follows. If
 * the difference were due to consumption, the level would keep changing.
 */
export function beginsWithWave(side: readonly number[], count: number): boolean {
  if (side.length < SIDE_SAMPLES_MAX) return false
  const near = median(side.slice(0, SIDE_SAMPLES_MAX))
  const far = median(side.slice(SIDE_SAMPLES_MAX - 1, 2 * SIDE_SAMPLES_MAX))
  const height = Math.abs(median(side.slice(0, count)) - near)
  return height > DRIFT_SHARE && Math.abs(far - near) < height / 2
}

/** Returns the index that best splits the levels into earlier ones below `middle` and later ones above it. */
export function crossingOf(levels: readonly number[], middle: number): number {
  let lead = 0
  let bestLead = 0
  let best = 0
  for (const [i, level] of levels.entries()) {
    lead += level < middle ? 1 : -1
    if (lead > bestLead) {
      bestLead = lead
      best = i + 1
    }
  }
  return best
}

/**
 * Returns the number of samples that were taken while filling.
 * @param direction 1 for the side after the refuel, -1 for the side before it
 */
export function fillingCount(side: readonly number[], usual: number, direction: 1 | -1): number {
  return side.findIndex((level, i) => {
    const missing = (usual - level) * direction
    const isFilling = missing > 0 && ((side[i + 1] ?? level) - level) * direction > 0
    return missing <= 2 * USUAL_SHARE && !(isFilling && (i > 0 || missing > USUAL_SHARE))
  })
}

/** Returns how many leading samples have the same level, or 0 if they are too few to show that the fuel is at rest. */
export function quietCount(side: readonly number[]): number {
  const [first = 0] = side
  const end = side.findIndex((level) => Math.abs(level - first) > SLOSH_SHARE / 4)
  const count = end < 0 ? side.length : end
  return count < SIDE_SAMPLES_MIN ? 0 : count
}
