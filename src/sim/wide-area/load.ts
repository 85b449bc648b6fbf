import type { Random } from '../../base/random.ts'
import type { ReplicaId } from '../../protocol/types/index.ts'
import type { Outcome } from '../../replica/index.ts'
import { EPOCH_MS } from '../process.ts'
import type { SimMs } from '../scheduler.ts'
import { type MadeTransaction, TransactionMaker } from '../transactions.ts'
import type { World } from '../world.ts'

/** One attempt to submit a transaction. A retry counts as a separate call. */
export interface Call {
  readonly sentMs: SimMs
  state: 'open' | 'final' | 'refused' | 'expired'
  /** When the call ended. Infinite while it is still open. */
  endMs: SimMs
}

const VALID_MS = 45_000
/** How long a closed-loop client waits after a failure, in ms. */
const RETRY_MS = 100
/**
 * Error codes that count as an expiry. `transaction/outcome-unknown` means that the transaction expired while the
 * network was stalled.
 */
const EXPIRY_CODES = ['transaction/expired', 'transaction/outcome-unknown']

function stateOf(outcome: Outcome): Call['state'] {
  if (outcome.kind === 'final') return 'final'
  return EXPIRY_CODES.includes(outcome.code) ? 'expired' : 'refused'
}

/** Clients that append logbook entries. They are local to their replica, and use none of its bandwidth. */
export class Load {
  readonly calls: Call[] = []
  readonly #world: World
  readonly #random: Random
  readonly #maker: TransactionMaker
  readonly #payload: () => string
  #sentBytes = 0

  /** @param payload returns the next entry's payload */
  constructor(world: World, random: Random, payload: () => string) {
    this.#world = world
    this.#random = random
    this.#maker = new TransactionMaker(world.crypto, world.genesis, random)
    this.#payload = payload
  }

  /** Mean size of an encoded transaction, in whole bytes. */
  get transactionBytes(): number {
    return Math.round(this.#sentBytes / Math.max(1, this.calls.length))
  }

  /** Submits `rate` transactions per second, each to a randomly chosen replica. */
  openLoop(replicas: readonly ReplicaId[], rate: number, forMs: number): void {
    for (let i = 0; i < (rate * forMs) / 1_000; i++) {
      this.#world.scheduler.after((1_000 * i) / rate, () => this.#submit(this.#random.pick(replicas)))
    }
  }

  /** Like `openLoop`, but without an end. */
  sustain(replicas: readonly ReplicaId[], rate: number): void {
    const { scheduler } = this.#world
    const startMs = scheduler.nowMs
    const submit = (i: number): void => {
      this.#submit(this.#random.pick(replicas))
      scheduler.after(startMs + (1_000 * (i + 1)) / rate - scheduler.nowMs, () => submit(i + 1))
    }
    if (rate > 0) scheduler.after(0, () => submit(0))
  }

  /** Starts a client that submits its next transaction when the previous one has ended. */
  closedLoop(replica: ReplicaId): void {
    this.#submit(replica, ({ state }) =>
      this.#world.scheduler.after(state === 'final' ? 1 : RETRY_MS, () => this.closedLoop(replica)),
    )
  }

  #submit(replica: ReplicaId, onEnd?: (call: Call) => void): void {
    const world = this.#world
    const { bytes, client } = this.#make(replica)
    this.#sentBytes += bytes.length
    const call: Call = { sentMs: world.scheduler.nowMs, state: 'open', endMs: Infinity }
    this.calls.push(call)
    const end = (state: Call['state']): void => {
      call.state = state
      call.endMs = world.scheduler.nowMs
      onEnd?.(call)
    }
    const submitter = client === undefined ? {} : { client }
    const isRunning = world.submit(world.machine(replica), bytes, submitter, (outcome) => end(stateOf(outcome)))
    if (!isRunning) end('refused')
  }

  #make(organization: number): MadeTransaction {
    const args = { category: 'bench', subject: 's', payload: this.#payload() }
    const validUntilMs = EPOCH_MS + this.#world.scheduler.nowMs + VALID_MS
    return this.#maker.encode(
      { organization, who: 'vouched', contract: 'logbook', method: 'append', args },
      validUntilMs,
    )
  }
}
