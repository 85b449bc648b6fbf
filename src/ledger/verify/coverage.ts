import { type Height, LIMITS } from '../../protocol/types/index.ts'

/** Facts about one height, supplied in ascending order. */
export interface CoverageStep {
  /** Whether the block at this height has its own valid certificate. */
  readonly certified: boolean
  /** Whether this is its view's last height, which no later certificate can cover. */
  readonly endsView: boolean
}

/**
 * Finds the heights that no certificate covers, during an ascending scan of the chain.
 *
 * Invariant: `#waiting` holds the uncovered heights that a later certificate could still cover. There are at most
 * `LIMITS.windowMax` of them.
 */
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

  /** Ends the scan of a range, and returns the heights that remain uncovered. */
  end(): readonly Height[] {
    return this.#waiting.splice(0)
  }
}
