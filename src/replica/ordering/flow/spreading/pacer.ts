import type { Dependencies } from '../../dependencies.ts'
import { PACING_MS_MAX } from '../../timing.ts'
import type { Flights } from '../flights.ts'

export interface PacerModules extends Pick<Dependencies, 'clock' | 'report'> {
  readonly flights: Pick<Flights, 'isMemberLagging'>
}

/**
 * Holds back a lane that spreads until a lagging member has caught up, but only as far as the lane is ahead of what
 * whole batches would have carried (rule L11).
 *
 * Invariant: once it has held the lane back, a timer resumes the lane. No acknowledgement may be on its way to do that.
 */
export class Pacer {
  readonly #modules: PacerModules
  /** When the line would have sent the recent spread batches whole. */
  #dueMs = 0
  #cancelTimer: (() => void) | undefined

  constructor(modules: PacerModules) {
    this.#modules = modules
  }

  /** @param wholeMs the time that the batch would have taken without spreading */
  noteSpread(wholeMs: number): void {
    const nowMs = this.#modules.clock.monotonicMs()
    this.#dueMs = Math.min(Math.max(this.#dueMs, nowMs) + wholeMs, nowMs + PACING_MS_MAX)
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
