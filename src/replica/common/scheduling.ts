import type { Clock } from '../../protocol/ports.ts'
import { LOG_INTERVAL_MS } from './timing.ts'

/** Runs a task once after the pending events, however often it is requested until then. */
export class CoalescedTask {
  isScheduled = false
  readonly #run: () => void

  constructor(task: () => void) {
    this.#run = () => {
      this.isScheduled = false
      task()
    }
  }

  schedule(clock: Pick<Clock, 'soon'>): void {
    if (!this.isScheduled) clock.soon(this.#run)
    this.isScheduled = true
  }
}

/** Returns a function that is true at most once per `LOG_INTERVAL_MS`, so that a lasting problem cannot flood the log. */
export function logThrottle(): (nowMs: number) => boolean {
  let loggedMs = Number.NEGATIVE_INFINITY
  return (nowMs) => {
    const isDue = nowMs - loggedMs >= LOG_INTERVAL_MS
    if (isDue) loggedMs = nowMs
    return isDue
  }
}
