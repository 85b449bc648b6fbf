// The time constants around the consensus core, whose own timeouts are in `CoreTimings`.

// Batches

/**
 * A batch that follows a gap in its lane is skipped if verifying its signatures would cost at least this much, in ms.
 * Cheaper batches are kept, which saves a correct author a round trip after a lost frame.
 */
export const COSTLY_BATCH_MS = 10

// Flow control

/**
 * Time for which an unacknowledged batch is assumed to be in transit to a peer.
 * @bound ms. Beyond the limit: It may be sent again.
 */
export const IN_TRANSIT_MS_MAX = 10_000
/** Target for the queueing delay that a lane causes on the links to a quorum, in ms. */
export const TARGET_DELAY_MS = 90
/**
 * How long a good measurement takes precedence over worse ones, in ms. Real congestion lasts longer than this, while a
 * receiver's brief pause does not.
 */
export const GOOD_DELAY_VALID_MS = 400
/**
 * The window is halved, though not below `INITIAL_BYTES`, if the load stays too light to fill it for this long, in ms.
 */
export const UNFILLED_WINDOW_MS = 10_000
/** Age at which the base delays are measured again, because clocks drift and routes change, in ms. */
export const BASE_DELAY_VALID_MS = 10_000
/**
 * Length of the sliding window for uplink statistics, in ms. While transactions are waiting, it is extended to twice
 * the latest round-trip time, if that is longer.
 */
export const UPLINK_STATISTICS_MS = 2_000
/** Time for which transactions must keep waiting for the window before the uplink counts as the bottleneck, in ms. */
export const LIMITED_AFTER_MS = 1_000
/** How long a peer's measured queueing delay remains valid for later batches, in ms. */
export const DELAY_VALID_MS = 1_000
/**
 * Maximum estimated time for the uplink to send all accepted transactions to all voters, not counting an allowance of
 * three round trips.
 * @bound ms. Beyond the limit: Further transactions are queued.
 */
export const SENDING_MS_MAX = 2_000
/**
 * Maximum estimated time for the uplink to send the transactions accepted from callers that cannot be queued
 * (`replica.submit` and `wait=accepted`). This limit applies only while the uplink is the bottleneck.
 * @bound ms. Beyond the limit: `replica/busy`
 */
export const UNQUEUED_SENDING_MS_MAX = 6_000

// Compressing and spreading

/** Shortest period over which a lane's rate is measured, in ms. */
export const RATE_PERIOD_MS = 400
/** Time for which transactions wait despite compression, and whole batches are measured, before spreading is tried, in ms. */
export const BASELINE_MS = 1_000
/** Time over which spreading must beat whole batches while transactions wait, in ms. */
export const COMPARISON_MS = 1_600
/** Time for which the load must stay light before a lane stops spreading or compressing, in ms. */
export const LIGHT_LOAD_MS = 10_000
/** Time after its line was last full at which a lane stops compressing, because it may have become faster, in ms. */
export const LINE_VALID_MS = 300_000
/** Time after which a lane that spreads under pressure measures whole batches again, for the same reason, in ms. */
export const BASELINE_VALID_MS = 50_000
/** A wait for a delivery is a stall if it lasts this long in addition to two round trips, in ms. */
export const LANE_STALL_MS = 400
/** Time after a stall or a leader change in which a lane does not begin to spread, because its peers are busy too, in ms. */
export const BACKLOG_MS = 5_000
/** Time after its own transactions last waited during which a replica does not offer to forward pieces, in ms. */
export const BUSY_LANE_MS = 3_000
/**
 * Target for the queueing delay of spread batches and of forwarded pieces, in ms. It is below `TARGET_DELAY_MS`, because
 * a block with such a batch also waits for the second hop.
 */
export const SPREADING_DELAY_MS = 55
/**
 * Time for which a piece may wait for room on its forwarder's uplink.
 * @bound ms. Beyond the limit: It is not forwarded.
 */
export const FORWARDING_WAIT_MS_MAX = 1_000
/**
 * Time in which a quorum must restore a spread batch, in addition to two round trips.
 * @bound ms. Beyond the limit: The author stops spreading, and resends its batches whole.
 */
export const SPREADING_MS_MAX = 400
/** Interval at which an author checks for that, in ms. */
export const SPREADING_CHECK_MS = 100
/**
 * Pause after spreading has failed, in ms. It is short, because the cause may have been a stall. It doubles with each
 * further failure, up to `SPREADING_PAUSE_MS_MAX`.
 */
export const SPREADING_PAUSE_MS = 10_000
/** Pause in forwarding for an author whose pieces do not become final, in ms. It doubles too. */
export const REFUSAL_PAUSE_MS = 60_000
/** Longest of these pauses, in ms. */
export const SPREADING_PAUSE_MS_MAX = 32 * REFUSAL_PAUSE_MS
/**
 * Time for which a piece may wait because earlier ones fill the window.
 * @bound ms. Beyond the limit: The line is slower than the author, so the replica pauses its forwarding.
 */
export const FORWARDING_LAG_MS_MAX = 300
/** That pause begins at `SPREADING_PAUSE_MS`, and doubles up to this, in ms. The line may become faster at any time. */
export const FORWARDING_PAUSE_MS_MAX = 40_000
/**
 * How much longer than a quorum a member may need to receive spread batches.
 * @bound ms. Beyond the limit: The author waits for that member.
 */
export const RECEIVER_LAG_MS_MAX = 30
/**
 * Time for which an author that spreads waits for a lagging member before each batch.
 * @bound ms. Beyond the limit: The batch is sent.
 */
export const PACING_MS_MAX = 300
/** Queueing delay from which a line's queue counts as standing, in ms. */
export const QUEUED_MS_MIN = TARGET_DELAY_MS / 3
/** A lane that carries more than this many uncompressed bytes per ms is limited by CPU time as much as by its line. */
export const COMPRESSED_BYTES_PER_MS_MAX = 10_000
/**
 * CPU time that this replica's forwarded pieces may cost each receiver. It is well within the receiver's budget for
 * this replica's batches, so no author can get a forwarder throttled.
 * @bound ms per second. Beyond the limit: The pieces wait.
 */
export const RECEIVER_MS_PER_SECOND = 30
/** An allowance for decoding a piece, which its receiver measures, in ms. */
export const PIECE_DECODING_MS = 0.03
/** Shortest period in which an author's spread bytes are compared with its final ones, in ms. */
export const YIELD_PERIOD_MS = 1_500

// Roles

/**
 * Time by which a replica may lag behind the voters.
 * @limit ms. Beyond the limit: The replica is unhealthy, and marks its responses as stale.
 */
export const OBSERVER_LAG_MS_MAX = 5_000
/**
 * How long a removed peer may still fetch blocks, in ms. This lets the peer fetch the block that removed it, and report
 * the removal to its operator.
 */
export const REMOVED_PEER_GRACE_MS = 3_000

// Recovery

/** Interval at which a peer in an old view is sent the recovery, in ms. */
export const RECOVERY_RESEND_MS = 2_000
/** Minimum interval between two recovery statements accepted from the same peer, in ms. */
export const RECOVERY_INTERVAL_MS_MIN = 1_000
/** Time for which a peer that sent an invalid recovery is ignored, in ms. Verifying one costs many signature checks. */
export const RECOVERY_BAN_MS = 10_000

// Graceful shutdown

/** Longest time that a resigning leader waits for the next regency, in ms. */
export const HAND_OVER_MS_MAX = 1_000
/** Interval at which a resigning leader checks for the next regency, in ms. */
export const HAND_OVER_POLL_MS = 5
