/**
 * Maximum total cost of one organization's pending calls to deployed code at one replica, as a share of a block's cost
 * limit.
 * @limit percent. Beyond the limit: `replica/busy`. An embedded call waits for its turn first.
 */
const WAITING_PERCENT_MAX = 25

/**
 * Limits each organization's pending calls to deployed code, so that one cannot fill the queue with expensive calls.
 *
 * Invariant: the map holds the total cost of each organization's pending calls, and has no zero entries.
 */
export class CodeQuota {
  readonly #waiting = new Map<string, number>()

  /** Returns whether a call fits the quota. An organization's first pending call always fits, whatever its cost. */
  admits(organization: string, cost: number, blockCostMax: number): boolean {
    const waiting = this.#waiting.get(organization)
    return cost === 0 || waiting === undefined || 100 * (waiting + cost) <= WAITING_PERCENT_MAX * blockCostMax
  }

  /** Adjusts an organization's pending cost. @param cost negative when a call finishes */
  add(organization: string, cost: number): void {
    if (cost === 0) return
    const waiting = (this.#waiting.get(organization) ?? 0) + cost
    if (waiting === 0) this.#waiting.delete(organization)
    else this.#waiting.set(organization, waiting)
  }
}
