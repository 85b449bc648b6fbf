// The time constants of the checks of the clock and the disk.

import { DAY_MS, MINUTE_MS } from '../../base/units.js'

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
 * Largest step ahead that a running replica's clock may take and still be believed at once.
 * @limit ms. Beyond the limit: The replica reports `replica/clock-wrong`, and neither proposes nor accepts the new time.
 */
export const CLOCK_STEP_MS_MAX = DAY_MS
/**
 * How long a replica waits for its clock to return after a jump.
 * @limit ms. Beyond the limit: The replica believes the new time.
 */
export const CLOCK_DOUBT_MS_MAX = 10 * MINUTE_MS
/** Smallest step of the wall clock after which the operating system is asked whether the machine slept, in ms. */
export const SLEEP_MS_MIN = 1_000
