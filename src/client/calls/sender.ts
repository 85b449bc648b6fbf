import { EtalonError } from '../../base/errors.ts'
import type { ProvenReceipt } from '../../protocol/codec/proven-receipt.ts'
import type { Height } from '../../protocol/types/index.ts'
import { isBusy, waitToRetry } from '../transport/busy-retry.ts'
import type { Channel, Submitted } from '../transport/channel.ts'
import { type ClientClock, machineClock } from '../transport/environment.ts'
import { inTurn } from '../transport/failover.ts'
import type { EncodedTransaction } from './transaction.ts'

/** Sends many calls over one channel, at the speed that the replica accepts. */

/**
 * Maximum number of transactions in flight during a bulk submission.
 * @bound transactions. Beyond the limit: Further rows wait.
 */
export const IN_FLIGHT_MAX = 1_024
/**
 * Maximum time that a bulk submission waits for a replica to finalize any of its calls.
 * @bound ms. Beyond the limit: It continues with the next replica.
 */
const NO_PROGRESS_MS_MAX = 15_000
const PAUSES = { pauseMsMin: 250, pauseMsMax: 5_000 }

export type Delivery =
  /** The call is final. `code` is empty if the contract accepted it. */
  | { readonly kind: 'final'; readonly code: string; readonly detail: string; readonly height: Height }
  /** The replica did not order the call. */
  | { readonly kind: 'rejected'; readonly code: string; readonly detail: string }
  /** The answer in a dry run. The code is empty if the call would be accepted. */
  | { readonly kind: 'rehearsed'; readonly code: string; readonly detail: string }
  /** Sending was stopped before this transaction's outcome was known. */
  | { readonly kind: 'unknown'; readonly transaction: EncodedTransaction }
  | { readonly kind: 'unsent' }

export interface SenderModules {
  encode(args: object): Promise<EncodedTransaction>
  /** One function per replica that opens a channel to it, in order of preference. */
  readonly replicas: readonly (() => Promise<Pick<Channel, 'submit' | 'close'> & { readonly inFlightMax?: number }>)[]
  /**
   * Asks the other replicas about a transaction that one has rejected, by submitting it like
   * `EtalonClient.submitEncoded`.
   */
  confirm(transaction: EncodedTransaction): Promise<{ readonly proven: ProvenReceipt }>
  readonly clock?: ClientClock
  /** Aborted to stop sending new calls. */
  readonly stopping: AbortSignal
  /** Aborted to stop waiting for responses as well. Implies `stopping`. */
  readonly abandoned: AbortSignal
}

type OpenChannel = Awaited<ReturnType<SenderModules['replicas'][number]>>

/**
 * Permanent rejections, which are caused by the call or its submitter. All others are temporary, or specific to one
 * replica.
 */
const LASTING =
  /^(?:runtime\/|identity\/|api\/unauthorized$|transaction\/(?:malformed|too-large|bad-signature|over-cost))/

const isLasting = (answer: Submitted | undefined): boolean => answer?.kind === 'refused' && LASTING.test(answer.code)

/**
 * Sends calls in bulk, with congestion control and failover.
 *
 * Only use it for calls that the contract refuses when repeated, because it signs an expired transaction again without
 * proof that the first one did not execute.
 */
export class Sender {
  readonly #modules: SenderModules
  readonly #waiting: (() => void)[] = []
  /**
   * The number of calls allowed in flight. It starts at 1, so that an unauthorized submitter only wastes one
   * transaction.
   */
  #window = 1
  /**
   * The slow-start threshold. The window doubles with each round trip until it reaches this size, and then grows
   * slowly.
   */
  #threshold = IN_FLIGHT_MAX
  #inFlight = 0
  /** The limit of the current channel. */
  #inFlightMax = IN_FLIGHT_MAX
  #finals = 0
  /**
   * The number of times that the window has been reduced. Each call notes it when it is sent, so that a burst of
   * refusals reduces the window only once.
   */
  #round = 0
  readonly #openNext: () => Promise<OpenChannel>
  #channel: Promise<OpenChannel | undefined> | undefined
  #cancelWatch: (() => void) | undefined
  /** The latest reason why a transaction was not accepted. Cleared when one becomes final. */
  obstacle: string | undefined

  constructor(modules: SenderModules) {
    this.#modules = modules
    this.#openNext = inTurn(modules.replicas, modules.stopping)
    modules.abandoned.addEventListener('abort', () => this.close())
  }

  /**
   * Sends a call once the window has room for it.
   * @param onDelivery called before the call's slot is released, so it can stop the sender before a waiting call is
   * sent
   */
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
      if (this.#inFlight === 0) this.#stopWatching()
      this.#admit()
    }
  }

  close(): void {
    this.#stopWatching()
    void this.#channel?.then((channel) => channel?.close())
  }

  #admit(): void {
    while (this.#waiting.length > 0 && this.#inFlight < Math.min(Math.floor(this.#window), this.#inFlightMax)) {
      this.#inFlight += 1
      this.#waiting.shift()?.()
    }
  }

  async #deliver(args: object): Promise<Delivery> {
    const { encode, stopping } = this.#modules
    let transaction: EncodedTransaction | undefined
    /** This call's transaction, if a replica may have accepted it and its outcome is still unknown. */
    let open: EncodedTransaction | undefined
    while (!stopping.aborted) {
      transaction ??= await encode(args)
      const connecting = this.#connect()
      const channel = await connecting
      if (stopping.aborted) break
      this.#inFlightMax = channel?.inFlightMax ?? IN_FLIGHT_MAX
      const round = this.#round
      this.#watch(connecting)
      let answer = await channel?.submit(transaction)
      if (isLasting(answer) && this.#modules.replicas.length > 1) {
        answer = await this.#secondOpinion(transaction)
        if (!isLasting(answer)) this.#leave(connecting)
      }
      if (answer?.kind === 'final') return this.#final(answer)
      if (answer?.kind === 'refused' && isLasting(answer) && open === undefined) {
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

  /**
   * Checks a rejection with the other replicas. One replica may be faulty, so a rejection counts only if f + 1 agree. A
   * client with fewer URLs, or with a token, has to trust its replicas.
   */
  async #secondOpinion(transaction: EncodedTransaction): Promise<Submitted> {
    try {
      return { kind: 'final', proven: (await this.#modules.confirm(transaction)).proven }
    } catch (error) {
      if (!(error instanceof EtalonError)) throw error
      return { kind: 'refused', code: error.code, detail: error.message, retryAfterMs: 0 }
    }
  }

  /**
   * Switches to the next replica if this one makes no progress, because it does not respond or always reports that it
   * is busy.
   */
  #watch(channel: Promise<OpenChannel | undefined>): void {
    const { clock = machineClock, replicas } = this.#modules
    if (replicas.length === 1 || channel !== this.#channel || this.#cancelWatch !== undefined) return
    const finalsBefore = this.#finals
    this.#cancelWatch = clock.after(NO_PROGRESS_MS_MAX, () => {
      this.#cancelWatch = undefined
      if (this.#finals === finalsBefore) this.#leave(channel)
      else this.#watch(channel)
    })
  }

  #stopWatching(): void {
    this.#cancelWatch?.()
    this.#cancelWatch = undefined
  }

  #final({ proven: { receipt, sealed } }: Extract<Submitted, { kind: 'final' }>): Delivery {
    const step = this.#window < this.#threshold ? 1 : 8 / this.#window
    this.#window = Math.min(this.#window + Math.min(step, 1), IN_FLIGHT_MAX)
    this.obstacle = undefined
    this.#finals += 1
    return { kind: 'final', code: receipt.code, detail: receipt.detail, height: sealed.header.height }
  }

  #slowDown(round: number): void {
    if (round !== this.#round) return
    this.#round += 1
    this.#window = Math.max(1, this.#window / 2)
    this.#threshold = this.#window
  }

  /** Resolves to `undefined` if no channel can be opened to any replica. */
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
