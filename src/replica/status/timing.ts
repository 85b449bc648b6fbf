// The time constants of the status and its monitors.

/** A proposal that still awaits the vote this long before it expires is logged a second time. */
export const VOTE_REMINDER_MS = 24 * 3_600_000
/**
 * How far block time may be ahead of the clocks. Tolerated drift stays well below it: a proposal is at most 60 s ahead
 * of a voter's clock (rule L7), and healthy clocks differ by at most another 60 s.
 * @limit ms. Beyond the limit: The log, `etalon why` and `etalon doctor` warn. The replica stays healthy.
 */
export const BLOCK_TIME_AHEAD_MS_MAX = 300_000
/** Minimum interval between comparison requests, in ms. A peer gets at most one response per half of this interval. */
export const COMPARE_MS_MIN = 1_000
/**
 * A link is reported as missing only after this many seconds, because statuses disagree briefly whenever a voter starts
 * or stops.
 */
export const LINK_MISSING_SECONDS_MIN = 10
/** Grace period after startup, during which some peers' first statuses may still be missing, in ms. */
export const FIRST_STATUSES_MS = 10_000
/**
 * Minimum interval between extra statuses to observers, in ms. The delay lets an observer fetch several blocks at once.
 */
export const OBSERVER_NOTIFY_MS = 100
