import { type Height, LIMITS } from '../protocol/types/index.js'

/** Facts about one height, supplied in ascending order. */
export interface CoverageStep {
  /** Whether it has its own valid certificate. */
  readonly certified: boolean
  /**
   * Whether it is the last height of its view. Only its header names the next view, so no later certificate covers it.
   */
  readonly endsView: boolean
}

/** Finds the heights that no certificate proves, neither their own nor one at most a window above. */
export class Coverage {
  #waiting: Height[] = []

  /** @returns heights that are now known to be unproven */
  next(height: Height, { certified, endsView }: CoverageStep): readonly Height[] {
    this.#waiting.push(height)
    if (certified) this.#waiting = []
    if (endsView) return this.end()
    if (this.#waiting.length <= LIMITS.windowMax) return []
    return this.#waiting.splice(0, 1)
  }

  /** Nothing follows above. */
  end(): readonly Height[] {
    return this.#waiting.splice(0)
  }
}
