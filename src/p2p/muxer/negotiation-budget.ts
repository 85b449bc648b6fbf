import { TokenBucket } from '../../base/token-bucket.ts'

/**
 * Burst size and rate for a peer's stream negotiation steps. Each new stream takes three steps: the open message and
 * two responses.
 */
const NEGOTIATION_STEPS_MAX = 128
const NEGOTIATION_STEPS_PER_SECOND = 64

/** A peer opened streams, or asked for protocols, faster than its budget allows. */
export class NegotiationFlood extends Error {
  override readonly name = 'NegotiationFlood'
}

/**
 * Rate-limits one connection's stream negotiation with a token bucket. Each step costs the peer a few bytes but this
 * side about 0.1 ms, and happens before the replica's per-frame budgets apply.
 */
export class NegotiationBudget {
  readonly #steps = new TokenBucket(NEGOTIATION_STEPS_PER_SECOND, NEGOTIATION_STEPS_MAX, performance.now())

  /** Deducts one step from the budget, and returns whether the budget covered it. */
  spend(): boolean {
    return this.#steps.spend(1, performance.now()) >= 0
  }
}
