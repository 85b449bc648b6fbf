import type { TimeMs } from '../../protocol/types/index.js'
import type { Now } from '../interface.js'

/** Maximum step of the patience clock, ms. Slow ticks and long transactions (rule N4a) slow it down, but never stop it. */
const PATIENCE_STEP_MS_MAX = 500

/**
 * The clocks as of the current input (rule L7).
 *
 * Invariant: `nowMs` and `patienceMs` never go back, whatever the runtime reports. `wallMs` may jump.
 */
export class Time {
  nowMs = 0
  wallMs: TimeMs = 0
  /** Runs like `nowMs`, but stops while this process is paused. Leaders are judged by it. */
  patienceMs = 0

  begin({ monotonicMs, wallMs }: Now): void {
    this.nowMs = monotonicMs
    this.wallMs = wallMs
  }

  pass({ monotonicMs, wallMs }: Now): void {
    const passedMs = Math.max(0, monotonicMs - this.nowMs)
    this.nowMs += passedMs
    this.wallMs = wallMs
    this.patienceMs += Math.min(passedMs, PATIENCE_STEP_MS_MAX)
  }
}
