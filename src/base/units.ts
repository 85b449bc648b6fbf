export const KIB = 1_024
export const MIB = 1_024 * KIB

export const MINUTE_MS = 60_000
export const HOUR_MS = 3_600_000
/** 24 hours, ignoring daylight saving changes. */
export const DAY_MS = 24 * HOUR_MS
/** The longest delay that `setTimeout` supports, in ms. With a longer one, it fires immediately. */
export const TIMER_MS_MAX = 2 ** 31 - 1
