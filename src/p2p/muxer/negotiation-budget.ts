import { TokenBucket } from '../../base/token-bucket.js'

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
  readonly #steps = new TokenBucket(NEGOTIATION_STEPS_PER_SECOND, NEGOTIATION_STEPS_MAX, performance.now())

  /** Returns whether the budget covers one more step. */
  spend(): boolean {
    return this.#steps.spend(1, performance.now()) >= 0
  }
}
