// The time constants of execution and of ledger writes.

/** Time after which execution yields to the event loop, in ms (rule N4). */
export const SLICE_MS_MAX = 5
/**
 * Total time that one block's execution may wait for the workers, in ms. After that, the remaining tasks run inline.
 */
export const WORKER_WAIT_MS_MAX = 250
/** How long final blocks are buffered after a write starts, so that they can share the next write, in ms (rule N7). */
export const RUN_GATHER_MS = 200
/** Interval at which paused execution checks whether a damaged block has been repaired, in ms. */
export const REPAIR_POLL_MS = 100
