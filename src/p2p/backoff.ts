import type { Clock } from '../protocol/ports.js'
import type { TransportLimits } from './limits.js'

/**
 * Returns how long to wait after this many consecutive failures. The delay doubles from `backoffMsMin` up to
 * `backoffMsMax`. Its upper half is random, so that replicas that lost each other at the same moment do not retry in
 * lockstep.
 *
 * @param random uniform in [0, 1)
 */
export function backoffMs(limits: TransportLimits, failures: number, random: number): number {
  const full = Math.min(limits.backoffMsMax, limits.backoffMsMin * 2 ** Math.min(failures, 30))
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
