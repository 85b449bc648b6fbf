// The time constants of the clients' transactions and reads.

// Overload

/**
 * Maximum estimated time for a replica to order the transactions that it has accepted. The estimate uses its own
 * throughput or the voters' average, whichever is higher.
 * @bound ms. Beyond the limit: Further transactions are queued. `replica.submit` and `wait=accepted` get
 * `replica/busy`.
 */
export const QUEUE_MS_MAX = 500
/** Minimum interval over which throughput is measured, in ms. */
export const THROUGHPUT_PERIOD_MS_MIN = 500
/** Longest retry delay that a refused client is given, in ms. */
export const RETRY_AFTER_MS_MAX = 2_000
/**
 * Time that a transaction may wait in the overload queue, checked once a second.
 * @limit ms. Beyond the limit: `replica/busy`
 */
export const BACKLOG_MS_MAX = 4_000
/**
 * While the uplink is saturated, an unsent transaction is refused once its remaining validity is less than this many ms
 * plus four round trips.
 */
export const SHED_BEFORE_EXPIRY_MS = 2_000

// Reads and latencies

/** Interval at which voters are asked again while their answers are missing or ahead of this replica, in ms. */
export const READ_RETRY_MS = 100
/** Maximum age of a latency sample, in ms. */
export const LATENCY_VALID_MS = 60_000

// The replica's own calls

/** Validity of the replica's own calls to `governance`, in ms. */
export const OWN_CALL_VALIDITY_MS = 30_000
/**
 * Age in block time at which a readiness statement is renewed, in ms. This is half the time for which the contract
 * considers a statement valid.
 */
export const READINESS_RENEW_MS = 30_000
/**
 * Interval at which a member resubmits another replica's readiness statement, in ms. The leader submits the statement
 * at once, and the other members wait one interval first.
 */
export const READINESS_RESUBMIT_MS = 5_000
