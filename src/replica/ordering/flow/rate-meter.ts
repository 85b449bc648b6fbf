import { LANE_STALL_MS, QUEUED_MS_MIN, RATE_PERIOD_MS } from '../timing.ts'
import type { Flight } from './flights.ts'
import type { Delivery } from './send-window.ts'

/** What a lane has delivered to a quorum during a period. */
export interface Period {
  readonly ms: number
  /** One copy of its batches, before and after compression. */
  readonly rawBytes: number
  readonly packedBytes: number
  /** Whether transactions waited for most of the time. */
  readonly isWaiting: boolean
  /**
   * Whether they waited behind a standing queue. A slow line keeps one, whereas a busy receiver empties its queue
   * between two turns of its event loop.
   */
  readonly isFull: boolean
}

/** The share of a period's bytes that must have waited and queued for the line to count as full. */
const FULL_SHARE = 0.8

const NOTHING = { rawBytes: 0, packedBytes: 0, waitedBytes: 0, queuedBytes: 0 }

/** Sums up a lane's deliveries. A busy period runs from one delivery to another, so its rate is exact even for few. */
export class RateMeter {
  #sinceMs = Number.NEGATIVE_INFINITY
  #sums = { ...NOTHING }
  /** When the lane last delivered or was idle, and the round trip of the last delivery. */
  #progressMs = Number.POSITIVE_INFINITY
  #roundTripMs = Number.POSITIVE_INFINITY

  /** Returns whether these flights end a stall, in which transactions waited and nothing arrived. Call it before `note`. */
  endsStall(arrived: readonly Flight[], nowMs: number): boolean {
    return arrived.length > 0 && nowMs - this.#progressMs > LANE_STALL_MS + 2 * this.#roundTripMs
  }

  /**
   * Returns the period that ends with these flights, if one does. Without flights, it only ends an idle period.
   * @param delivery their measurements, unless those say nothing about the line
   */
  note(
    arrived: readonly Flight[],
    delivery: Delivery | undefined,
    isWaiting: boolean,
    nowMs: number,
  ): Period | undefined {
    if (arrived.length > 0 || !isWaiting) this.#progressMs = nowMs
    const newest = arrived.at(-1)
    if (newest !== undefined) this.#roundTripMs = nowMs - newest.sentMs
    const sums = this.#sums
    for (const { own } of arrived) {
      if (own === undefined) continue
      sums.rawBytes += own.batch.bytes.length
      sums.packedBytes += own.packedBytes
      if (isWaiting) sums.waitedBytes += own.packedBytes
      if (isWaiting && (delivery?.queuedMs ?? 0) >= QUEUED_MS_MIN) sums.queuedBytes += own.packedBytes
    }
    const ms = nowMs - this.#sinceMs
    if (ms < RATE_PERIOD_MS || (arrived.length === 0 && isWaiting)) return undefined
    this.#sinceMs = nowMs
    this.#sums = { ...NOTHING }
    if (ms === Number.POSITIVE_INFINITY) return undefined
    const { rawBytes, packedBytes, waitedBytes, queuedBytes } = sums
    const isFull = queuedBytes > FULL_SHARE * packedBytes
    return { ms, rawBytes, packedBytes, isWaiting: waitedBytes > packedBytes / 2, isFull }
  }

  /** Discards the current period. The next one begins with the next delivery. */
  restart(): void {
    this.#sinceMs = Number.NEGATIVE_INFINITY
  }
}
