import type { TimeMs } from '../../protocol/types/index.ts'
import type { Now } from '../interface.ts'

/**
 * The most that the patience clock advances per input, in ms. Delayed ticks and long transactions (rule N4a) therefore
 * slow the clock down, but never stop it.
 */
const PATIENCE_STEP_MS_MAX = 500

/**
 * Holds the clock readings for the current input, so that the core never reads a clock itself (rule L7).
 *
 * Invariant: `nowMs` and `patienceMs` never decrease, whatever the runtime reports. `wallMs` may jump.
 */
export class Time {
  nowMs = 0
  wallMs: TimeMs = 0
  isWallInDoubt = false
  /** The patience clock, on which leader timeouts run. It follows `nowMs`, but skips long pauses of this process. */
  patienceMs = 0

  begin({ monotonicMs, wallMs, isWallInDoubt }: Now): void {
    this.nowMs = monotonicMs
    this.isWallInDoubt = isWallInDoubt === true
    this.wallMs = wallMs
  }

  pass({ monotonicMs, wallMs, isWallInDoubt }: Now): void {
    const passedMs = Math.max(0, monotonicMs - this.nowMs)
    this.nowMs += passedMs
    this.wallMs = wallMs
    this.isWallInDoubt = isWallInDoubt === true
    this.patienceMs += Math.min(passedMs, PATIENCE_STEP_MS_MAX)
  }
}
