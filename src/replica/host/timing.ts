// The time constants of the checks of the clock and the disk.

import { MINUTE_MS } from '../../base/units.ts'

// Disk

/** Interval at which a replica that halted on a full disk checks for free space, in ms. */
export const ROOM_CHECK_MS = 1_000
/**
 * Time that one write or sync may take.
 * @limit s. Beyond the limit: The replica reports a hung disk, and is unhealthy until the operation returns.
 */
export const DISK_WAIT_SECONDS_MAX = 5

// Clock

/**
 * Largest step ahead that a running replica's clock may take and still be believed at once. Steps within ten minutes
 * add up.
 * @limit ms. Beyond the limit: The replica reports `replica/clock-wrong`, and neither proposes nor accepts the new time.
 */
export const CLOCK_STEP_MS_MAX = 5 * MINUTE_MS
/**
 * How long a replica waits for its clock to return after a jump. It waits at most a hundredth of the jump's size.
 * @limit ms. Beyond the limit: The replica believes the new time.
 */
export const CLOCK_DOUBT_MS_MAX = 10 * MINUTE_MS
/** The share of a jump's size for which it is doubted. A small jump can do little harm, so it may cost little time. */
export const CLOCK_DOUBT_SHARE = 0.01
/** Smallest change of the wall clock that counts as a step, in ms. */
export const CLOCK_STEP_MS_MIN = 1_000
