/**
 * Share of a block's cost that one organization's code calls may take while queued at one replica.
 * @limit percent: `replica/busy`. An embedded call waits for its turn first.
 */
const WAITING_PERCENT_MAX = 25

/** Keeps one organization from filling the queue with calls that burn all their fuel. */
export class CodeQuota {
  readonly #waiting = new Map<string, number>()

  /** One call is always admitted, whatever its cost. */
  admits(organization: string, cost: number, blockCostMax: number): boolean {
    const waiting = this.#waiting.get(organization)
    return cost === 0 || waiting === undefined || 100 * (waiting + cost) <= WAITING_PERCENT_MAX * blockCostMax
  }

  /** @param cost negative for a call that no longer waits */
  add(organization: string, cost: number): void {
    if (cost === 0) return
    const waiting = (this.#waiting.get(organization) ?? 0) + cost
    if (waiting === 0) this.#waiting.delete(organization)
    else this.#waiting.set(organization, waiting)
  }
}
