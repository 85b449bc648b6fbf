import { setImmediate, setTimeout } from 'node:timers/promises'
import type { FastifyRequest } from 'fastify'

/**
 * Amount of a long read's work that counts as one more request against its reader's rate limit. Reading a block or
 * proving a receipt is one step, and each 32 KiB of a block's receipts is another.
 * @limit steps. Beyond the limit: Once a reader has used half of its rate, a page waits for the next second, and may
 * be shorter.
 */
const STEPS_PER_REQUEST = 5
const STEP_BYTES = 32 * 1024
/** Steps between two turns of the event loop, which take about a millisecond. */
const STEPS_PER_TURN = 10

/** The end of the queue of all long reads. Only one continues per turn, however many there are. */
let lastTurn: Promise<void> = Promise.resolve()

function queueForTurn(): Promise<void> {
  lastTurn = lastTurn.then(() => setImmediate())
  return lastTurn
}

/** Meters a read of many blocks, so that it neither exceeds its reader's rate limit nor holds up consensus. */
export class ReadWork {
  readonly #request: FastifyRequest
  readonly #nextTurn: () => Promise<void>
  #steps = 0
  #charged = 0
  #isAllowed = true
  #hasWaited = false

  constructor(request: FastifyRequest, nextTurn: () => Promise<void> = queueForTurn) {
    this.#nextTurn = nextTurn
    this.#request = request
  }

  get steps(): number {
    return this.#steps
  }

  /** Counts one step. @param receipts the receipts that it read from the ledger */
  add(receipts: readonly Uint8Array[] = []): void {
    this.#steps += 1 + receipts.reduce((sum, { length }) => sum + length, 0) / STEP_BYTES
  }

  /** Charges the steps so far and lets other work run. Resolves to `false` if the reader is over its rate, or gone. */
  async mayContinue(): Promise<boolean> {
    if (this.#steps - this.#charged < STEPS_PER_TURN) return this.#isAllowed
    const waitMs = this.#request.charge((this.#steps - this.#charged) / STEPS_PER_REQUEST)
    this.#charged = this.#steps
    if (waitMs > 0) {
      // It waits only once, so that the answer arrives before the client's timeout.
      this.#isAllowed &&= !this.#hasWaited
      this.#hasWaited = true
      // A timer can fire a little early.
      if (this.#isAllowed) await setTimeout(waitMs + 2)
    }
    await this.#nextTurn()
    this.#isAllowed &&= !this.#request.socket.destroyed
    return this.#isAllowed
  }
}
