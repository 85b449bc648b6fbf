import { backoff } from '../base/backoff.ts'
import type { Clock } from '../protocol/ports.ts'
import type { TransportLimits } from './limits.ts'

/**
 * Returns the delay before the next attempt. Its upper bound is `backoffMsMin * 2 ** failures`, capped at
 * `backoffMsMax`. The actual delay is a random 50 to 100 % of that bound, so that replicas that lost each other at the
 * same moment do not retry in lockstep.
 *
 * @param failures the number of consecutive failures before the latest one
 * @param random uniform in [0, 1)
 */
export function backoffMs(limits: TransportLimits, failures: number, random: number): number {
  const full = backoff(limits.backoffMsMin, Math.min(failures, 30), limits.backoffMsMax)
  return (full / 2) * (1 + random)
}

/**
 * A sleep that can be interrupted, used between connection attempts.
 *
 * Invariant: at most one sleep is pending, and ending it cancels its timer.
 */
export class Wait {
  readonly #clock: Pick<Clock, 'after'>
  #end: (() => void) | undefined

  constructor(clock: Pick<Clock, 'after'>) {
    this.#clock = clock
  }

  /** Resolves after `ms`, or when `end()` is called. Only one wait may be pending. */
  start(ms: number): Promise<void> {
    return new Promise((resolve) => {
      const cancel = this.#clock.after(ms, () => this.end())
      this.#end = () => {
        cancel()
        this.#end = undefined
        resolve()
      }
    })
  }

  end(): void {
    this.#end?.()
  }
}
