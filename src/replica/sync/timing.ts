/** The durations that govern downloads, the serving of them, and the keeping of history. All are in ms. */
import { DAY_MS } from '../../base/units.ts'

// Deadlines of a request (rule T6)

/** Minimum time before a request can be considered late. */
export const LATE_MS_MIN = 800
/**
 * Longest wait for a peer that sends nothing, on top of its pause between replies. Backfill and repair are not urgent,
 * so they never give up on a request sooner.
 */
export const SILENT_MS_MAX = 10_000
/**
 * Time allowed for a reply with blocks or snapshot chunks, while its bytes keep arriving.
 *
 * Backfill allows the same time for a large block that arrives in many replies.
 * @bound ms. Beyond the limit: Another peer is asked too, and the first valid reply counts.
 */
export const ARRIVING_MS_MAX = 120_000
/**
 * Time allowed for a source that may be deliberately slow, when there is no other to compare it with: the only measured
 * peer, or the only holder of a snapshot. It doubles with each switch, so a large download still completes eventually.
 */
export const SOLE_SOURCE_MS = 30_000
/** A request counts as lost after this long without reply data. A status from the peer can reveal the loss sooner. */
export const LOST_MS = 30_000

// Penalties

/** Backoff after a useless reply. Repair doubles it with each further failure, up to `PEER_BACKOFF_MS`. */
export const USELESS_BACKOFF_MS = 1_000
/**
 * How long a download avoids a peer that was silent, slow or lying. Catch-up still asks that peer if no reliable one
 * offers the next block.
 */
export const PEER_BACKOFF_MS = 10_000
/**
 * Extra time for which a snapshot transfer skips a peer, per full MiB of the peer's invalid reply. It is added to the
 * base time of 10 s.
 * @bound ms. Beyond the limit: The peer is asked again.
 */
export const BAN_MS_PER_MIB = 60_000

// Measuring a link

/** Minimum period over which a transfer rate is computed. Links let short bursts exceed their sustained rate. */
export const RATE_MS_MIN = 250
/** Time after which a measurement of a peer's speed is discarded. */
export const SAMPLE_MS = 180_000
/** Time that a reply should occupy the link, on top of one round trip. Votes and batches may queue behind it. */
export const QUEUE_MS = 80
/** Cap on the round-trip time used for sizing. It limits how much a peer can enlarge its replies by delaying pongs. */
export const BASE_MS_MAX = 300

// Fetching a snapshot

/** How long the need for a snapshot must persist before a transfer starts. All peers can send a status meanwhile. */
export const SETTLE_MS = 1_000
/** Time without a new final block after which this replica stops believing peers that claim to have the next one. */
export const STALL_MS = 30_000
/** How long a peer remains a source of snapshots after its last status or reply. */
export const STATUS_AGE_MS_MAX = 10_000
/** Minimum time that a peer has to begin its reply with a part of a snapshot. */
export const FETCH_MS_MAX = 5_000
/** Time to wait for a manifest. The first request makes the peer read its whole state. */
export const MANIFEST_MS_MAX = 60_000
/** Interval between catch-up requests during a snapshot transfer, which will probably make the blocks unnecessary. */
export const DURING_SNAPSHOT_MS = 5_000

// Fetching a service's checkpoint

/**
 * Time without a new chunk after which the fetch of a checkpoint fails. It doubles with each such failure in a row.
 * @limit ms. Beyond the limit: `checkpoint/unavailable`. The service replays the blocks if its replica has them, and
 * otherwise tries again.
 */
export const CHECKPOINT_STALL_MS = 30_000
/** Cap on that doubling. It lets four chunks arrive over a line of 64 kbit/s. */
export const CHECKPOINT_STALL_MS_MAX = 960_000

// Backfill and repair

/** Time after which backfill moves on to the next peer, in case the current one is deliberately slow. */
export const BACKFILL_SESSION_MS = 20_000
/** Time after which backfill's verification yields to the event loop. */
export const SLICE_MS = 2
/** Time budget per tick for re-verifying blocks that are marked as damaged. */
export const RECHECK_MS = 25
/** Pause after a re-verification step that cleared no damage mark. */
export const RECHECK_PAUSE_MS = 5_000

// Serving (rule O3)

/**
 * Maximum pause between two replies with blocks or snapshot chunks to one peer. The pause leaves room for votes and
 * batches.
 * @bound ms. Beyond the limit: The next reply is sent.
 */
export const REPLY_PAUSE_MS_MAX = 10_000
/** Interval at which an unanswered probe is resent while a request is waiting. Frames can be lost on a reconnect. */
export const REPROBE_MS = 1_000
/** Main-thread time charged for reading a chunk of a checkpoint. It is spread over callbacks, so it is not measured. */
export const CHUNK_READ_MS = 0.5
/** Consensus is assumed to need the uplink for this long after the last final block. */
export const ORDERING_MS = 5_000

// Keeping data for peers

/**
 * How long a superseded snapshot is retained for a peer that neither requests a part of it nor reports a new block.
 * @bound ms. Beyond the limit: The snapshot is dropped.
 */
export const LEASE_IDLE_MS_MAX = 120_000
/**
 * How long a superseded snapshot is retained in total. It takes up disk space, and holds back pruning.
 * @bound ms. Beyond the limit: The snapshot is dropped, and the peer starts over with a newer one.
 */
export const RETAINED_MS_MAX = DAY_MS
/** Default of `pruneWaitMs`: 30 days. */
export const PRUNE_WAIT_MS = 30 * DAY_MS
/** Minimum interval between two saves that only update the peers' history claims. */
export const SAVE_MS = 10_000

// Scrub

/**
 * Time in which the scrub should read the whole ledger.
 * @limit ms. Beyond the limit: `etalon status` and an alert report it as overdue.
 */
export const SCRUB_PASS_MS_MAX = 30 * DAY_MS
/** Time over which a pass ramps up to its full share of a CPU core. */
export const SCRUB_RAMP_MS = 2 * DAY_MS
/**
 * Once a pass has run for this long, it stops hashing each receipt, so that it finishes in time even on a large ledger.
 */
export const SCRUB_THOROUGH_MS = 10 * DAY_MS
/** How much idle time the scrub may save up as credit, in ms. This covers the interval between ticks. */
export const SCRUB_CREDIT_MS = 1_000
/** Pause after a step that failed for another reason than damage, such as too many open files, in ms. */
export const SCRUB_RETRY_MS = 60_000
