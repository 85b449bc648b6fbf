// The time constants of the links to peers, and of their budgets.

// Budgets

/**
 * Fixed CPU charge for each frame from a non-voter, in ms. It covers waking the event loop, which the stopwatch misses.
 */
export const NON_VOTER_FRAME_MS = 0.1
/**
 * A voter's main-thread CPU time budget for all observers, candidates and former voters together.
 * @bound ms per second. Beyond the limit: The voter pauses reading from those that use more than their share.
 */
export const NON_VOTERS_MS_PER_SECOND = 80
/**
 * CPU debt that a peer may have without being paused, in ms. It is enough for a status, a fetch and an ordinary reply.
 */
export const FREE_DEBT_MS = 5
/** Shortest pause of a peer that has exceeded a rate budget, in ms. */
export const PEER_PAUSE_MS_MIN = 50
/**
 * Cap on a single time measurement, in ms, plus the same again per MiB handled. Anything longer probably includes a
 * garbage collection or a long transaction.
 */
export const MEASURED_MS_MAX = 50
/** Interval at which a paused peer is checked, because a refund can end the pause at any time, in ms. */
export const PAUSED_PEER_POLL_MS = 25

// Statuses and pings

/**
 * Maximum difference between a replica's clock and the clocks of most of its peers.
 * @limit ms. Beyond the limit: The log warns. At `clockDriftMsMax` or more, the replica is unhealthy.
 */
export const CLOCK_WARN_MS = 1_000
/**
 * How long the round-trip time and the clock difference from a pong remain valid, in ms. An expired round-trip sample
 * is no longer published, but it is dropped only when the peer next answers.
 */
export const PONG_VALID_MS = 30_000
/** Minimum interval between two pings of an idle replica, in ms. */
export const PING_MS = 3_000
/**
 * Cap on the estimated time to process a proposal, in ms. Without it, a few blocks with one expensive call each could
 * stretch the leader's timeout to minutes. Timeouts still back off if proposals really take longer.
 */
export const PROPOSAL_MS_MAX = 2_000
/** How long a status remains valid, in ms. A peer without a newer one is considered offline. */
export const STATUS_MS_MAX = 5_000

// Two processes with one key

/** How long a return to an earlier process id is remembered, in ms. */
export const INSTANCE_RETURN_MS = 60_000
/**
 * How long connected peers may stay silent before this process assumes that they are talking to another process with
 * the same key, in ms. The first `DEAD_LINK_MS` after the last contact do not count.
 */
export const SHADOWED_MS = 10_000
/** How long a dead connection can still appear open: one ping interval plus one ping timeout, in ms. */
export const DEAD_LINK_MS = 15_000
