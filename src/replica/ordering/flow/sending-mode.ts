import { assert } from '../../../base/assert.ts'
import { nextBackoff } from '../../../base/backoff.ts'
import type { SendingMode } from '../../common/status-types.ts'
import {
  BACKLOG_MS,
  BASELINE_MS,
  BASELINE_VALID_MS,
  BUSY_LANE_MS,
  COMPARISON_MS,
  COMPRESSED_BYTES_PER_MS_MAX,
  LIGHT_LOAD_MS,
  LINE_VALID_MS,
  SPREADING_PAUSE_MS,
  SPREADING_PAUSE_MS_MAX,
} from '../timing.ts'
import type { Period } from './rate-meter.ts'

/** While transactions wait, spreading must carry this many times as much as whole batches did. */
const GAIN_MIN = 1.1
/** A line that has slowed to this share of its rate since spreading failed is worth another try at once. */
const SLOWED_SHARE = 0.7
/** A load is light if the cheaper mode would need less than this share of the line. */
const LIGHT_SHARE = 0.7

/** Whether the peers allow spreading: not at all, as long as it is under way, or also to begin it. */
export type Support = 'none' | 'continuing' | 'beginning'

const sumOf = (periods: readonly Period[], field: 'ms' | 'packedBytes'): number =>
  periods.reduce((sum, period) => sum + period[field], 0)
const rateOf = (periods: readonly Period[]): number => sumOf(periods, 'packedBytes') / sumOf(periods, 'ms')

/**
 * Chooses how a lane's batches travel, from the rates that it measures (rules L9 and L11). A full line compresses, and
 * one that is still full tries spreading. Each mode ends when the load no longer needs it.
 *
 * Invariants:
 * - Modes change one step at a time, in the order `whole`, `compressed`, `spread`.
 * - Spreading that ended for any reason but a light load or an old measurement is not tried again before a pause,
 *   unless the line becomes slower.
 */
export class ModeChoice {
  mode: SendingMode = 'whole'
  /** Whether the lane spreads, but has not carried more than with whole batches yet. */
  isOnTrial = false
  /** Why spreading last ended. */
  reason = ''
  /** What the line carries to each peer with whole batches, in bytes per ms, and when it was last seen full. */
  #lineRate = 0
  #measuredMs = 0
  /** When the load last needed the current mode. */
  #neededMs = 0
  #waitedMs = Number.NEGATIVE_INFINITY
  /** The latest periods in the current mode. */
  #recent: Period[] = []
  #spreadSinceMs = 0
  #rampMs = 0
  #retryMs = 0
  #settledMs = 0
  /** The line's rate when spreading last failed. */
  #failedAtRate = 0
  #pauseMs = SPREADING_PAUSE_MS

  get lineRate(): number {
    return this.#lineRate
  }

  /** Whether the lane leaves room on the uplink for other authors' pieces. */
  hasRoom(nowMs: number): boolean {
    return this.mode !== 'spread' && nowMs - this.#waitedMs >= BUSY_LANE_MS
  }

  /** @param roundTripMs the time in which a quorum acknowledges a batch */
  review(period: Period, support: Support, roundTripMs: number, nowMs: number): void {
    if (period.isWaiting) this.#waitedMs = nowMs
    if (this.mode === 'spread') this.#judgeSpreading(period, support, nowMs)
    else this.#judgeLine(period, nowMs)
    const isNeeded = this.mode === 'compressed' && this.#gainUnderPressure(BASELINE_MS) >= LIGHT_SHARE
    const isPaused = nowMs < this.#retryMs && this.#lineRate > SLOWED_SHARE * this.#failedAtRate
    if (!isNeeded || support !== 'beginning' || isPaused || nowMs < this.#settledMs) return
    this.#spreadSinceMs = nowMs
    // The windows of the author and its forwarders need a few round trips to open.
    this.#rampMs = 3 * roundTripMs
    this.#change('spread', nowMs)
  }

  /** Ends spreading, and keeps it from being tried again soon. */
  fail(reason: string, nowMs: number): void {
    this.#failedAtRate = this.#lineRate
    this.#retryMs = nowMs + this.#pauseMs
    this.#pauseMs = nextBackoff(this.#pauseMs, SPREADING_PAUSE_MS_MAX)
    this.#endSpreading(reason, nowMs)
  }

  /** Forgets the recent rates after a stall or a leader change, and waits for the backlog that every lane then has. */
  noteDisturbance(nowMs: number): void {
    this.#recent = []
    this.#settledMs = nowMs + BACKLOG_MS
  }

  #judgeLine(period: Period, nowMs: number): void {
    const rawRate = period.rawBytes / period.ms
    if (period.isFull) this.#measuredMs = nowMs
    if (this.mode === 'whole') {
      if (!period.isFull || rawRate >= COMPRESSED_BYTES_PER_MS_MAX) return
      this.#lineRate = rateOf([period])
      this.#change('compressed', nowMs)
      return
    }
    this.#keep(period, BASELINE_MS)
    // A lane that did not wait throughout shows only that the line carries at least this much.
    const least = this.#recent.every(({ isWaiting }) => isWaiting) ? 0 : this.#lineRate
    if (sumOf(this.#recent, 'ms') >= BASELINE_MS) this.#lineRate = Math.max(least, rateOf(this.#recent))
    if (period.isFull || rawRate >= LIGHT_SHARE * this.#lineRate) this.#neededMs = nowMs
    if (nowMs - this.#neededMs >= LIGHT_LOAD_MS || nowMs - this.#measuredMs >= LINE_VALID_MS)
      this.#change('whole', nowMs)
  }

  #judgeSpreading(period: Period, support: Support, nowMs: number): void {
    if (nowMs - period.ms >= this.#spreadSinceMs + this.#rampMs) this.#keep(period, COMPARISON_MS)
    if (period.isWaiting || rateOf([period]) >= LIGHT_SHARE * this.#lineRate) this.#neededMs = nowMs
    if (sumOf(this.#recent, 'ms') >= COMPARISON_MS && rateOf(this.#recent) >= GAIN_MIN * this.#lineRate)
      this.isOnTrial = false
    if (!this.isOnTrial && nowMs - this.#spreadSinceMs >= SPREADING_PAUSE_MS) this.#pauseMs = SPREADING_PAUSE_MS
    const gain = this.#gainUnderPressure(COMPARISON_MS)
    if (support === 'none') this.fail('too few members take part', nowMs)
    else if (gain < GAIN_MIN) this.fail('it is not faster', nowMs)
    else if (nowMs - this.#neededMs >= LIGHT_LOAD_MS) this.#endSpreading('the load is light', nowMs)
    else if (gain >= GAIN_MIN && nowMs - this.#spreadSinceMs >= BASELINE_VALID_MS)
      this.#endSpreading('the line is measured again', nowMs)
  }

  /**
   * Returns the recent rate as a multiple of the line's, or NaN unless transactions waited at both ends of that time.
   * They need not wait throughout, because callers that send in large portions leave gaps even on a full line.
   */
  #gainUnderPressure(ms: number): number {
    const recent = this.#recent
    const isPressed = sumOf(recent, 'ms') >= ms && recent[0]?.isWaiting && recent.at(-1)?.isWaiting
    return isPressed ? rateOf(recent) / this.#lineRate : Number.NaN
  }

  /** Adds a period, and keeps as few as cover `ms`. */
  #keep(period: Period, ms: number): void {
    this.#recent.push(period)
    while (sumOf(this.#recent.slice(1), 'ms') >= ms) this.#recent.shift()
  }

  #endSpreading(reason: string, nowMs: number): void {
    assert(this.mode === 'spread', 'only spreading can end')
    this.reason = reason
    this.#measuredMs = nowMs
    this.#change('compressed', nowMs)
  }

  #change(mode: SendingMode, nowMs: number): void {
    this.mode = mode
    this.isOnTrial = mode === 'spread'
    this.#neededMs = nowMs
    this.#recent = []
  }
}
