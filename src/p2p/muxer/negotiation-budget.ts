/** Steps that a peer may cause at once, and per second. A stream takes three: its opening and two answers. */
const NEGOTIATION_STEPS_MAX = 128
const NEGOTIATION_STEPS_PER_SECOND = 64

/** A peer opened streams, or asked for protocols, faster than its budget allows. */
export class NegotiationFlood extends Error {
  override readonly name = 'NegotiationFlood'
}

/**
 * A token bucket for the work before a stream carries frames. A step costs the peer a few bytes and this side about
 * 0.1 ms, and the budgets of the replica never see it.
 */
export class NegotiationBudget {
  #steps = NEGOTIATION_STEPS_MAX
  #atMs = performance.now()

  /** Returns whether the budget covers one more step. */
  spend(): boolean {
    const nowMs = performance.now()
    const earned = ((nowMs - this.#atMs) / 1_000) * NEGOTIATION_STEPS_PER_SECOND
    this.#steps = Math.min(NEGOTIATION_STEPS_MAX, this.#steps + earned) - 1
    this.#atMs = nowMs
    return this.#steps >= 0
  }
}
