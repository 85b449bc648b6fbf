// The time constants shared by all subsystems.

// Logging

/** Minimum interval between two log lines about the same lasting problem, in ms. */
export const LOG_INTERVAL_MS = 60_000

// Refusals

/** Shortest retry delay that a refused client is given, in ms. */
export const RETRY_AFTER_MS = 250
/**
 * Retry delay while the disk is full, in ms. It is longer than `RETRY_AFTER_MS`, because an operator must free space
 * first.
 */
export const DISK_RETRY_AFTER_MS = 5_000

// Periodic work

/** Interval for expiring submissions and for checking the disk, keys and round-trip times, in ms. */
export const TICK_MS = 1_000
/** Interval for ledger maintenance, such as downloads, pruning and scrubbing, in ms. */
export const SYNC_TICK_MS = 500
