import { EtalonError } from '../base/errors.js'
import type { Height } from '../protocol/types/index.js'
import { isBusy, waitToRetry } from './busy-retry.js'
import type { Channel, Submitted } from './channel.js'
import { inTurn } from './failover.js'
import type { EncodedTransaction } from './transaction.js'

/** Sends many calls over one channel, at the speed that the replica accepts. */

/**
 * Transactions in flight from one list.
 * @limit transactions: Further rows wait.
 */
export const IN_FLIGHT_MAX = 1_024
const PAUSES = { pauseMsMin: 250, pauseMsMax: 5_000 }

export type Delivery =
  /** The code is empty if the call was accepted. */
  | { readonly kind: 'final'; readonly code: string; readonly detail: string; readonly height: Height }
  /** The replica did not order the call. */
  | { readonly kind: 'rejected'; readonly code: string; readonly detail: string }
  /** The answer in a dry run. The code is empty if the call would be accepted. */
  | { readonly kind: 'rehearsed'; readonly code: string; readonly detail: string }
  /** The run stopped without an answer to this transaction. */
  | { readonly kind: 'unknown'; readonly transaction: EncodedTransaction }
  | { readonly kind: 'unsent' }

export interface SenderModules {
  encode(args: object): Promise<EncodedTransaction>
  /** Opens a channel to one replica each, in order of preference. */
  readonly replicas: readonly (() => Promise<Pick<Channel, 'submit' | 'close'>>)[]
  /** Nothing more is sent. */
  readonly stopping: AbortSignal
  /** No more answers are awaited. Implies `stopping`. */
  readonly abandoned: AbortSignal
}

type OpenChannel = Awaited<ReturnType<SenderModules['replicas'][number]>>

/** Rejections that depend on the call or on its submitter. All others concern one replica, or pass. */
const LASTING =
  /^(?:runtime\/|identity\/|api\/unauthorized$|transaction\/(?:malformed|too-large|bad-signature|over-cost))/

/**
 * Only for calls that the contract refuses when they are repeated. An expired transaction can then be signed again
 * without the proof that it was not executed.
 */
export class Sender {
  readonly #modules: SenderModules
  readonly #waiting: (() => void)[] = []
  /** Starts at 1, so that a submitter whom the network refuses costs one transaction. */
  #window = 1
  /** The window doubles with each round trip up to this size, and then grows slowly. */
  #threshold = IN_FLIGHT_MAX
  #inFlight = 0
  /** Counts the reductions of the window, so that all refusals of one burst cause only one. */
  #round = 0
  readonly #openNext: () => Promise<OpenChannel>
  #channel: Promise<OpenChannel | undefined> | undefined
  /** The last reason why a replica took no transaction. */
  obstacle: string | undefined

  constructor(modules: SenderModules) {
    this.#modules = modules
    this.#openNext = inTurn(modules.replicas, modules.stopping)
    modules.abandoned.addEventListener('abort', () => this.close())
  }

  /** @param onDelivery called before the next call is sent, so it can stop the run in time */
  async deliver(args: object, onDelivery: (delivery: Delivery) => void = () => undefined): Promise<Delivery> {
    await new Promise<void>((resolve) => {
      this.#waiting.push(resolve)
      this.#admit()
    })
    try {
      const delivery = await this.#deliver(args)
      onDelivery(delivery)
      return delivery
    } finally {
      this.#inFlight -= 1
      this.#admit()
    }
  }

  close(): void {
    void this.#channel?.then((channel) => channel?.close())
  }

  #admit(): void {
    while (this.#waiting.length > 0 && this.#inFlight < Math.floor(this.#window)) {
      this.#inFlight += 1
      this.#waiting.shift()?.()
    }
  }

  async #deliver(args: object): Promise<Delivery> {
    const { encode, stopping } = this.#modules
    let transaction: EncodedTransaction | undefined
    /** A transaction of this call that a replica may have taken. */
    let open: EncodedTransaction | undefined
    while (!stopping.aborted) {
      transaction ??= await encode(args)
      const connecting = this.#connect()
      const channel = await connecting
      if (stopping.aborted) break
      const round = this.#round
      const answer = await channel?.submit(transaction)
      if (answer?.kind === 'final') return this.#final(answer)
      if (answer?.kind === 'refused' && LASTING.test(answer.code) && open === undefined) {
        return { kind: 'rejected', code: answer.code, detail: answer.detail }
      }
      const refusal = answer?.kind === 'refused' ? answer : undefined
      if (refusal !== undefined) this.obstacle = `${refusal.code}: ${refusal.detail}`
      const askedMs = refusal !== undefined && isBusy(refusal) ? refusal.retryAfterMs : undefined
      if (askedMs !== undefined) this.#slowDown(round)
      else if (refusal?.code === 'transaction/expired') transaction = undefined
      else {
        if (answer !== undefined) open = transaction
        this.#leave(connecting)
      }
      await waitToRetry(askedMs ?? 0, PAUSES)
    }
    return open === undefined ? { kind: 'unsent' } : { kind: 'unknown', transaction: open }
  }

  #final({ proven: { receipt, sealed } }: Extract<Submitted, { kind: 'final' }>): Delivery {
    const step = this.#window < this.#threshold ? 1 : 8 / this.#window
    this.#window = Math.min(this.#window + Math.min(step, 1), IN_FLIGHT_MAX)
    this.obstacle = undefined
    return { kind: 'final', code: receipt.code, detail: receipt.detail, height: sealed.header.height }
  }

  #slowDown(round: number): void {
    if (round !== this.#round) return
    this.#round += 1
    this.#window = Math.max(1, this.#window / 2)
    this.#threshold = this.#window
  }

  /** Resolves to nothing if no replica opens a channel. */
  #connect(): Promise<OpenChannel | undefined> {
    this.#channel ??= this.#openNext().catch((error: unknown) => {
      if (!(error instanceof EtalonError)) throw error
      this.obstacle = error.message
      return undefined
    })
    return this.#channel
  }

  /** Moves on to the next replica, unless another call has done so. Calls in flight are lost, and sent again. */
  #leave(failed: Promise<OpenChannel | undefined>): void {
    if (this.#channel !== failed) return
    this.close()
    this.#channel = undefined
  }
}
