import { setTimeout } from 'node:timers/promises'
import { TIMER_MS_MAX } from '../base/units.ts'

/** Waits for a duration of any length, or until the signal aborts. Even a duration of 0 yields to the event loop. */
export async function sleep(ms: number, signal: AbortSignal): Promise<void> {
  let leftMs = ms
  do {
    // The timer rejects only when the signal aborts, which ends the loop.
    await setTimeout(Math.min(leftMs, TIMER_MS_MAX), undefined, { signal }).catch(() => undefined)
    leftMs -= TIMER_MS_MAX
  } while (leftMs > 0 && !signal.aborted)
}

interface PollOptions {
  /** Pause between the end of one check and the start of the next. */
  readonly intervalMs: number
  readonly timeoutMs: number
}

/**
 * Checks a condition at once, and then repeatedly until it holds. The last check follows the last pause, so a condition
 * that comes true during that pause still counts.
 * @returns false if the condition did not hold in time
 */
export async function pollUntil(
  isDone: () => boolean | Promise<boolean>,
  { intervalMs, timeoutMs }: PollOptions,
): Promise<boolean> {
  const endMs = performance.now() + timeoutMs
  while (!(await isDone())) {
    if (performance.now() >= endMs) return false
    await setTimeout(intervalMs)
  }
  return true
}
