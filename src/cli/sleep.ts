import { setTimeout } from 'node:timers/promises'
import { TIMER_MS_MAX } from '../base/units.js'

/** Waits for a duration of any length, or until the signal aborts. */
export async function sleep(ms: number, signal: AbortSignal): Promise<void> {
  for (let leftMs = ms; leftMs > 0 && !signal.aborted; leftMs -= TIMER_MS_MAX) {
    // The timer rejects only when the signal aborts, which ends the loop.
    await setTimeout(Math.min(leftMs, TIMER_MS_MAX), undefined, { signal }).catch(() => undefined)
  }
}
