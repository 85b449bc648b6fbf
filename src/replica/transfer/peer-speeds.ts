import type { Clock, Transport } from '../../protocol/ports.js'
import type { ReplicaId, TimeMs } from '../../protocol/types/index.js'
import type { Measures } from '../ordering/measures.js'
import type { PeerStatuses } from '../status/peer-statuses.js'
import { GROWTH, REST_MS_MAX, ReplySize } from './reply-size.js'

/** Minimum time before a request can be considered late, in ms. */
const LATE_MS_MIN = 800
/**
 * Base timeout for a silent peer, as a multiple of the fastest peer's last reply time. `isSlow` applies the same factor
 * to a reply's target time.
 */
const LATE_FACTOR = 4
/** Longest wait for a peer that sends nothing, on top of its pause between replies, in ms. */
const SILENT_MS_MAX = 10_000
/**
 * Time allowed for a reply with blocks or snapshot chunks, while its bytes keep arriving.
 * @limit ms. Beyond the limit: Another peer is asked too, and the first valid reply counts.
 */
const ARRIVING_MS_MAX = 120_000
/** Time allowed for a slowly arriving reply when there is no other peer's speed to compare with, in ms. */
const TRIAL_MS = 30_000
/**
 * A request counts as lost after this many ms without reply data. A status message from the peer can reveal the loss
 * sooner (see `isLost`).
 */
const LOST_MS = 30_000
/**
 * A peer counts as slow if another is this many times faster. The factor is above `PULLS_MAX`, so merely sharing the
 * downlink does not make a peer look slow.
 */
const SLOW_FACTOR = 8
/**
 * Minimum period over which a transfer rate is computed, in ms. Links let short bursts through faster than their
 * sustained rate.
 */
const RATE_MS_MIN = 250
/** Time after which a measurement is discarded, in ms. */
const SAMPLE_MS = 180_000
/** Maximum concurrent requests per transfer, each to a different peer. Late requests do not count. */
export const PULLS_MAX = 4

type Item = 'block' | 'block-with-receipts' | 'chunk'

/** The timing of one pending request. Only `PeerSpeeds` changes it. */
export interface Pull {
  readonly peer: ReplicaId
  readonly sentMs: TimeMs
  /** How many bytes of the reply's frame have arrived so far, and when that number last grew. */
  arrivedBytes: number
  progressMs: TimeMs
}

interface Speed {
  readonly size: ReplySize
  readonly counts: Map<Item, number>
  readonly bytesPerMs: number
  readonly elapsedMs: number
  readonly atMs: TimeMs
}

export interface PeerSpeedsModules {
  readonly clock: Pick<Clock, 'monotonicMs'>
  readonly measures: Pick<Measures, 'shortestRoundTripTo'>
  readonly peers: Pick<PeerStatuses, 'all'>
  readonly transport: Pick<Transport, 'arrivingBytes'>
}

/**
 * Measures each peer's download speed, to tell catch-up, snapshot transfer and backfill how much to request and when to
 * stop waiting (rule T6).
 *
 * Invariants: a suggested count is at least 1, and grows to at most `GROWTH` times the last reply's. Measurements
 * expire after `SAMPLE_MS`.
 */
export class PeerSpeeds {
  readonly #modules: PeerSpeedsModules
  readonly #speeds = new Map<ReplicaId, Speed>()

  constructor(modules: PeerSpeedsModules) {
    this.#modules = modules
  }

  /** Returns how many items to request, or `undefined` if the peer has sent none recently. */
  countFor(peer: ReplicaId, item: Item): number | undefined {
    return this.#speeds.get(peer)?.counts.get(item)
  }

  begin(peer: ReplicaId): Pull {
    const nowMs = this.#modules.clock.monotonicMs()
    return { peer, sentMs: nowMs, arrivedBytes: 0, progressMs: nowMs }
  }

  /** Measures a reply of `count` items. */
  finish({ peer, sentMs }: Pull, item: Item, count: number, bytes: number): void {
    if (count === 0 || bytes === 0) return
    const atMs = this.#modules.clock.monotonicMs()
    const elapsedMs = atMs - sentMs
    const { size, counts } = this.#speeds.get(peer) ?? { size: new ReplySize(), counts: new Map<Item, number>() }
    size.measure(bytes, elapsedMs, this.#modules.measures.shortestRoundTripTo(peer))
    const fitting = Math.round((size.bytes * count) / bytes)
    // Increase the count gradually, so that a reply does not become huge if the items get larger.
    const grown = Math.max(GROWTH * count, counts.get(item) ?? 0)
    counts.set(item, Math.max(1, Math.min(fitting, grown)))
    this.#speeds.set(peer, { size, counts, bytesPerMs: bytes / Math.max(elapsedMs, RATE_MS_MIN), elapsedMs, atMs })
  }

  /** Discards old measurements. Called periodically. */
  tick(): void {
    const nowMs = this.#modules.clock.monotonicMs()
    for (const [peer, { atMs }] of this.#speeds) if (nowMs - atMs > SAMPLE_MS) this.#speeds.delete(peer)
  }

  /** Returns whether a peer's last reply was overdue, and much slower than another peer's. */
  isSlow(peer: ReplicaId): boolean {
    const speed = this.#speeds.get(peer)
    if (speed === undefined || speed.elapsedMs <= LATE_FACTOR * speed.size.targetMs) return false
    return this.#isOutrun(peer, speed.bytesPerMs)
  }

  /**
   * Returns whether to ask another peer as well, because this one is silent or sending very slowly.
   * @param overdue the number of late replies that may still be in flight. Each doubles the wait, because they may be
   * filling the downlink
   */
  isLate(pull: Pull, overdue = 0): boolean {
    const silentMs = this.silentMs(pull)
    const elapsedMs = this.#modules.clock.monotonicMs() - pull.sentMs
    if (elapsedMs < LATE_MS_MIN) return false
    const replyTimes = [...this.#speeds.values()].map((speed) => speed.elapsedMs)
    const fastestMs = replyTimes.length === 0 ? 0 : Math.min(...replyTimes)
    const patienceMs = Math.min(Math.max(LATE_MS_MIN, LATE_FACTOR * fastestMs) * 2 ** overdue, SILENT_MS_MAX)
    const pauseMs = this.#pauseMs(pull.peer)
    if (elapsedMs < patienceMs + pauseMs) return false
    if (silentMs >= patienceMs || elapsedMs >= ARRIVING_MS_MAX) return true
    // No other peer has been measured, so the only way to find a faster one is to ask one. Do that after a trial
    // period.
    const isUnmatched = [...this.#speeds.keys()].every((peer) => peer === pull.peer)
    if (isUnmatched) return elapsedMs >= TRIAL_MS * 2 ** overdue
    return this.#isOutrun(pull.peer, pull.arrivedBytes / (elapsedMs - pauseMs))
  }

  /**
   * Returns whether a request is presumed lost, so that the same peer may be asked again. That requires a period of
   * silence, and then either a later status from the peer or a total silence of `LOST_MS`. Statuses use the same
   * ordered stream as replies, so receiving a later status shows that the peer had not sent the reply before that
   * status.
   * @param afterMs how long the peer may take to start its reply
   */
  isLost(pull: Pull, afterMs: number = LATE_MS_MIN): boolean {
    const heardMs = this.#modules.peers.all.get(pull.peer)?.atMs ?? Number.NEGATIVE_INFINITY
    const silentMs = this.silentMs(pull)
    const waitMs = afterMs + this.#pauseMs(pull.peer)
    return silentMs >= waitMs && (heardMs >= pull.progressMs + waitMs || silentMs >= LOST_MS)
  }

  /**
   * Returns the time since the reply's last byte arrived, or since the request was sent if none has, in ms. It polls
   * the transport for progress.
   */
  silentMs(pull: Pull): number {
    const nowMs = this.#modules.clock.monotonicMs()
    const bytes = this.#modules.transport.arrivingBytes?.(pull.peer) ?? 0
    if (bytes > pull.arrivedBytes) {
      pull.arrivedBytes = bytes
      pull.progressMs = nowMs
    }
    return nowMs - pull.progressMs
  }

  /** Returns how long a correct peer may pause before it replies, which grows with its last reply's time (rule O3). */
  #pauseMs(peer: ReplicaId): number {
    return Math.min(2 * (this.#speeds.get(peer)?.elapsedMs ?? 0), REST_MS_MAX)
  }

  #isOutrun(peer: ReplicaId, bytesPerMs: number): boolean {
    return [...this.#speeds].some(([other, speed]) => other !== peer && speed.bytesPerMs > SLOW_FACTOR * bytesPerMs)
  }
}
