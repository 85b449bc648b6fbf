import type { Distances } from './distance.ts'
import type { Sample } from './log.ts'
import type { Motion } from './motion.ts'
import type { Timeline } from './timeline.ts'

/**
 * Types and limits for finding and measuring refuels. A refuel has two sides: the samples just before it, and those
 * just after it.
 */

/**
 * Smallest rise in the fuel level that counts as a refuel.
 *
 * Sloshing can change the measured level by almost this much.
 * @limit (fraction of the tank's capacity). Beyond the limit: A smaller refuel is not detected in a log.
 */
export const RISE_SHARE_MIN = 0.1
/**
 * Minimum number of steady samples on each side of a refuel in a log.
 * @limit samples. Beyond the limit: The refuel is not detected.
 */
export const SIDE_SAMPLES_MIN = 3
/**
 * Maximum number of samples used on each side of a refuel. By default, the contract needs this many to count a reading.
 */
export const SIDE_SAMPLES_MAX = 31

export interface Refuel {
  /** The samples before and after the refuel, each with the oldest first. */
  readonly before: readonly Sample[]
  readonly after: readonly Sample[]
}

/** The information in a log apart from its levels. */
export interface LogContext {
  /** Level of a full tank. */
  readonly full: number
  readonly distances: Distances | undefined
  readonly timeline: Pick<Timeline, 'momentsOf' | 'longestStepMs'> | undefined
  readonly motion: Motion
}
