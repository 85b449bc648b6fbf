import type { ReplicaId } from '../../protocol/types/index.ts'
import { FREE_DEBT_MS, NON_VOTERS_MS_PER_SECOND } from './timing.ts'

/**
 * Shares one CPU budget fairly among all non-voting peers (rule O3). Each peer accumulates its own debt, and the budget
 * pays all debts off at the same rate, so a light user never waits for a greedy one.
 *
 * Invariant: the debts together shrink by at most `NON_VOTERS_MS_PER_SECOND`, and unused budget is not saved up.
 */
export class NonVoterTime {
  readonly #debts = new Map<ReplicaId, number>()
  #paidAtMs = 0

  charge(peer: ReplicaId, ms: number, nowMs: number): void {
    this.#pay(nowMs)
    this.#debts.set(peer, (this.#debts.get(peer) ?? 0) + ms)
  }

  isOverdrawn(peer: ReplicaId, nowMs: number): boolean {
    if ((this.#debts.get(peer) ?? 0) <= FREE_DEBT_MS) return false
    this.#pay(nowMs)
    return (this.#debts.get(peer) ?? 0) > FREE_DEBT_MS
  }

  /**
   * Pays off debts with the budget accrued since the last call. The smallest debts are paid first, so that the part of
   * their share that they do not need goes to the larger debts.
   */
  #pay(nowMs: number): void {
    // Paying at most once per millisecond keeps a flood of small frames from sorting the debts each time.
    if (nowMs - this.#paidAtMs < 1) return
    let leftMs = ((nowMs - this.#paidAtMs) / 1_000) * NON_VOTERS_MS_PER_SECOND
    this.#paidAtMs = nowMs
    const debts = [...this.#debts].sort(([, a], [, b]) => a - b)
    for (const [i, [peer, debtMs]] of debts.entries()) {
      const paidMs = Math.min(debtMs, leftMs / (debts.length - i))
      leftMs -= paidMs
      if (paidMs === debtMs) this.#debts.delete(peer)
      else this.#debts.set(peer, debtMs - paidMs)
    }
  }
}
