import { assert } from '../../base/assert.ts'
import { DigestMap } from '../../base/digest-map.ts'
import type { Digest, Transaction } from '../../protocol/types/index.ts'
import { problemText } from '../common/problem-text.ts'
import type { ReplicaModules } from '../context.ts'
import type { Refusal } from '../interface.ts'
import { OBSERVER_LAG_MS_MAX } from '../ordering/timing.ts'

/**
 * Maximum total size of the forwarded transactions whose outcome an observer awaits.
 * @limit bytes. Beyond the limit: `replica/busy`
 */
export const FORWARDED_BYTES_MAX = 32 * 1024 * 1024

type ForwardingModules = Pick<ReplicaModules, 'clock' | 'forwarder' | 'logger'>

/**
 * Passes an observer's transactions on to the voters, and tracks them until they have an outcome. Only refusals come
 * back this way. A receipt comes from the observer's own execution of the block.
 *
 * Invariants:
 * - A transaction is forwarded at most once between `start` and `end`.
 * - A refusal that arrives after `end` is ignored, even if the transaction has been forwarded again since.
 */
export class Forwarding {
  readonly #modules: ForwardingModules
  readonly #onRefusal: (id: Digest, refusal: Refusal) => void
  readonly #inFlight = new DigestMap<{ readonly bytes: number }>()
  #bytes = 0

  constructor(modules: ForwardingModules, onRefusal: (id: Digest, refusal: Refusal) => void) {
    this.#modules = modules
    this.#onRefusal = onRefusal
  }

  /** Whether a transaction was forwarded so recently that its block may not have reached this observer yet. */
  isUnderWay(id: Digest, submittedMs: number): boolean {
    return this.#inFlight.has(id) && submittedMs > this.#modules.clock.monotonicMs() - OBSERVER_LAG_MS_MAX
  }

  /**
   * Forwards a transaction, unless it is already in flight.
   * @param settles whether the client wants proof that its expired transaction was not executed
   * @returns false if there is no room for it
   */
  start(transaction: Transaction, settles: boolean): boolean {
    const { forwarder, logger } = this.#modules
    assert(forwarder !== undefined, 'only a replica with a forwarder may forward')
    const { id, bytes } = transaction
    if (this.#bytes + bytes.length > FORWARDED_BYTES_MAX) return false
    if (this.#inFlight.has(id)) return true
    const flight = { bytes: bytes.length }
    this.#inFlight.set(id, flight)
    this.#bytes += flight.bytes
    const isAwaited = (): boolean => this.#inFlight.get(id) === flight
    forwarder
      .forward(transaction, settles, isAwaited)
      .then((refusal) => {
        if (refusal === undefined || !isAwaited()) return
        // The client's next step is to ask this replica for a block that proves that the transaction expired, so delay
        // the outcome until that block has arrived.
        if (settles && refusal.code === 'transaction/expired') return
        this.#onRefusal(id, { ...refusal, forwarded: true })
      })
      .catch((error: unknown) => logger.error({ problem: problemText(error) }, 'forwarding failed'))
    return true
  }

  /** Stops tracking a transaction that has its outcome. Does nothing if it was not forwarded. */
  end(id: Digest): void {
    const flight = this.#inFlight.get(id)
    if (flight === undefined) return
    this.#inFlight.delete(id)
    this.#bytes -= flight.bytes
  }
}
