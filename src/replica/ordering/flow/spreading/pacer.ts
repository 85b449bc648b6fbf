import type { Dependencies } from '../../dependencies.ts'
import { DELAY_VALID_MS } from '../../timing.ts'
import type { Flights } from '../flights.ts'

export interface PacerModules extends Pick<Dependencies, 'clock' | 'report'> {
  readonly flights: Pick<Flights, 'isMemberLagging'>
}

/**
 * Slows a lane that spreads to the rate of whole batches, while a member cannot receive more (rule L11).
 *
 * Invariant: once it has held the lane back, a timer resumes the lane. No acknowledgement may be on its way to do that.
 */
export class Pacer {
  readonly #modules: PacerModules
  /** When the line would have sent the last spread batch whole. */
  #dueMs = 0
  #cancelTimer: (() => void) | undefined

  constructor(modules: PacerModules) {
    this.#modules = modules
  }

  /** @param wholeMs the time that the batch would have taken without spreading */
  noteSpread(wholeMs: number): void {
    this.#dueMs = this.#modules.clock.monotonicMs() + Math.min(wholeMs, DELAY_VALID_MS)
    this.stop()
  }

  holdsBack(nowMs: number): boolean {
    const { clock, flights, report } = this.#modules
    if (nowMs >= this.#dueMs || !flights.isMemberLagging(nowMs)) return false
    this.#cancelTimer ??= clock.after(Math.ceil(this.#dueMs - nowMs), () => {
      this.#cancelTimer = undefined
      report({ kind: 'pacing-ended' })
    })
    return true
  }

  stop(): void {
    this.#cancelTimer?.()
    this.#cancelTimer = undefined
  }
}
