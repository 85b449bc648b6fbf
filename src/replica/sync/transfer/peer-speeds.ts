import { backoff } from '../../../base/backoff.ts'
import type { ReplyFrame } from '../../../protocol/codec/download.ts'
import { LIMITS, type ReplicaId, type TimeMs } from '../../../protocol/types/index.ts'
import type { Dependencies } from '../dependencies.ts'
import {
  ARRIVING_MS_MAX,
  LATE_MS_MIN,
  LOST_MS,
  RATE_MS_MIN,
  REPLY_PAUSE_MS_MAX,
  SAMPLE_MS,
  SILENT_MS_MAX,
  SOLE_SOURCE_MS,
} from '../timing.ts'
import { GROWTH, ReplySize } from './reply-size.ts'

/**
 * Base timeout for a silent peer, as a multiple of the fastest peer's last reply time. `isSlow` applies the same factor
 * to a reply's target time.
 */
const LATE_FACTOR = 4
/**
 * A peer counts as slow if another is this many times faster. The factor is above `PULLS_MAX`, so merely sharing the
 * downlink does not make a peer look slow.
 */
const SLOW_FACTOR = 8
/** Maximum concurrent requests per transfer, each to a different peer. Late requests do not count. */
export const PULLS_MAX = 4
/** Number of blocks in the first request to a peer, before block sizes are known. */
export const FIRST_BLOCKS = 4
/** Maximum number of chunks per request. The reply is limited by `fetchReplyBytesMax` too. */
const CHUNKS_PER_FETCH_MAX = 16

type Item = 'block' | 'block-with-receipts' | 'chunk' | 'checkpoint-chunk'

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

export type PeerSpeedsModules = Pick<Dependencies, 'clock' | 'peering' | 'transport'>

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

  /** Returns how many items to request from a peer. */
  countFor(peer: ReplicaId, item: Item): number {
    const count = this.#speeds.get(peer)?.counts.get(item)
    if (item === 'chunk' || item === 'checkpoint-chunk') return Math.min(count ?? 1, CHUNKS_PER_FETCH_MAX)
    return Math.min(count ?? FIRST_BLOCKS, LIMITS.fetchBlocksMax)
  }

  begin(peer: ReplicaId): Pull {
    const nowMs = this.#modules.clock.monotonicMs()
    return { peer, sentMs: nowMs, arrivedBytes: 0, progressMs: nowMs }
  }

  /** Measures a reply of `bytes` bytes, unless it has no blocks or chunks. */
  finish({ peer, sentMs }: Pull, frame: ReplyFrame, bytes: number): void {
    const [item, count] = itemsOf(frame)
    if (count === 0) return
    const atMs = this.#modules.clock.monotonicMs()
    const elapsedMs = atMs - sentMs
    const { size, counts } = this.#speeds.get(peer) ?? { size: new ReplySize(), counts: new Map<Item, number>() }
    size.measure(bytes, elapsedMs, this.#modules.peering.measures.shortestRoundTripTo(peer))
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
   * @param graceMs the request is not late before this time
   */
  isLate(pull: Pull, overdue: number, graceMs: number = LATE_MS_MIN): boolean {
    const silentMs = this.#silentMs(pull)
    const elapsedMs = this.#modules.clock.monotonicMs() - pull.sentMs
    if (elapsedMs < graceMs) return false
    const replyTimes = [...this.#speeds.values()].map((speed) => speed.elapsedMs)
    const fastestMs = replyTimes.length === 0 ? 0 : Math.min(...replyTimes)
    const patienceMs = backoff(Math.max(LATE_MS_MIN, LATE_FACTOR * fastestMs), overdue, SILENT_MS_MAX)
    const pauseMs = this.#pauseMs(pull.peer)
    if (elapsedMs < patienceMs + pauseMs) return false
    if (silentMs >= patienceMs || elapsedMs >= ARRIVING_MS_MAX) return true
    // No other peer has been measured, so the only way to find a faster one is to ask one. Do that after a trial
    // period.
    const isUnmatched = [...this.#speeds.keys()].every((peer) => peer === pull.peer)
    if (isUnmatched) return elapsedMs >= backoff(SOLE_SOURCE_MS, overdue)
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
    const heardMs = this.#modules.peering.peers.all.get(pull.peer)?.atMs ?? Number.NEGATIVE_INFINITY
    const silentMs = this.#silentMs(pull)
    const waitMs = afterMs + this.#pauseMs(pull.peer)
    return silentMs >= waitMs && (heardMs >= pull.progressMs + waitMs || silentMs >= LOST_MS)
  }

  /**
   * Returns the time since the reply's last byte arrived, or since the request was sent if none has, in ms. It polls
   * the transport for progress.
   */
  #silentMs(pull: Pull): number {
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
    return Math.min(2 * (this.#speeds.get(peer)?.elapsedMs ?? 0), REPLY_PAUSE_MS_MAX)
  }

  #isOutrun(peer: ReplicaId, bytesPerMs: number): boolean {
    return [...this.#speeds].some(([other, speed]) => other !== peer && speed.bytesPerMs > SLOW_FACTOR * bytesPerMs)
  }
}

/** Returns what a reply carries. Headers that only lead to a certificate do not count as blocks. */
export function itemsOf({ kind, reply }: ReplyFrame): readonly [item: Item, count: number] {
  if (kind === 'reply') return ['block', Math.max(1, reply.blocks.filter(({ body }) => body.length > 0).length)]
  if (kind === 'checkpoint-reply') return ['checkpoint-chunk', reply.chunks.filter(({ length }) => length > 0).length]
  return reply.chunks.length > 0 ? ['chunk', reply.chunks.length] : ['block-with-receipts', reply.blocks.length]
}
