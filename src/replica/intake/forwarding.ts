import { assert } from '../../base/assert.js'
import type { Logger } from '../../protocol/ports.js'
import type { Digest, Transaction } from '../../protocol/types/index.js'
import type { Forwarder, Refusal } from '../interface.js'
import { problemText } from '../status/problem-text.js'

/**
 * Maximum total size of the forwarded transactions whose outcome an observer awaits.
 * @limit bytes. Beyond the limit: `replica/busy`
 */
export const FORWARDED_BYTES_MAX = 32 * 1024 * 1024

/**
 * Passes an observer's transactions on to the voters, and tracks them until they have an outcome. Only refusals come
 * back this way. A receipt comes from the observer's own execution of the block.
 *
 * Invariants:
 * - A transaction is forwarded at most once between `start` and `end`.
 * - A refusal that arrives after `end` is ignored, even if the transaction has been forwarded again since.
 */
export class Forwarding {
  readonly #logger: Logger
  readonly #onRefusal: (id: Digest, refusal: Refusal) => void
  readonly #inFlight = new Map<Digest, { readonly bytes: number }>()
  #bytes = 0

  constructor(logger: Logger, onRefusal: (id: Digest, refusal: Refusal) => void) {
    this.#logger = logger
    this.#onRefusal = onRefusal
  }

  has(id: Digest): boolean {
    return this.#inFlight.has(id)
  }

  hasRoomFor({ bytes }: Transaction): boolean {
    return this.#bytes + bytes.length <= FORWARDED_BYTES_MAX
  }

  /**
   * Forwards a transaction, unless it is already in flight.
   * @param settles whether the client wants proof that its expired transaction was not executed
   */
  start(forwarder: Forwarder, transaction: Transaction, settles: boolean): void {
    const { id } = transaction
    if (this.#inFlight.has(id)) return
    assert(this.hasRoomFor(transaction), 'the forwarded transactions stay within their limit')
    const flight = { bytes: transaction.bytes.length }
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
      .catch((error: unknown) => this.#logger.error({ problem: problemText(error) }, 'forwarding failed'))
  }

  /** Stops tracking a transaction that has its outcome. Does nothing if it was not forwarded. */
  end(id: Digest): void {
    const flight = this.#inFlight.get(id)
    if (flight === undefined) return
    this.#inFlight.delete(id)
    this.#bytes -= flight.bytes
  }
}
