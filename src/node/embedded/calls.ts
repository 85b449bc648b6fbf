import { EtalonError } from '../../base/errors.ts'
import { type CallerOptions, type CallOptions, checkCallOptions } from '../../client/calls/call-options.ts'
import { abandonedCall } from '../../client/calls/cancellable-call.ts'
import { OutcomeUnknownError } from '../../client/calls/outcome-unknown.ts'
import { type Abandonment, alreadyAbandoned, untilAbandoned } from '../../client/calls/time-limit.ts'
import { type EncodedTransaction, encodeCall, type Identity } from '../../client/calls/transaction.ts'
import type { VerifiedReceipt } from '../../client/calls/verified-receipt.ts'
import { isBusy, retry, waitToRetry } from '../../client/transport/busy-retry.ts'
import { validityMs } from '../../protocol/codec/genesis.ts'
import { REPLICA_CLIENT } from '../../protocol/types/index.ts'
import type { CallSlot, OrderedCall, Outcome, Refusal } from '../../replica/index.ts'
import { type Call, type CallModules, refusalError } from './modules.ts'
import { receiptOf, settleRefused } from './outcomes.ts'

/** The default client name for calls from the embedding program. */
const EMBEDDED_CLIENT = 'embedded'
/**
 * Default validity period of a call, in ms, the same as in `EtalonClient`. It also bounds the time spent in the queue.
 */
const VALIDITY_MS = 45_000
/** Refusals that leave the outcome unknown, because the replica may already have sent the transaction to its peers. */
const LEAVE_OUTCOME_OPEN: readonly string[] = ['replica/halted', 'replica/stopping', 'transaction/outcome-unknown']

/**
 * Submits a call after the same caller's earlier calls, and resolves once it is final.
 * @throws OutcomeUnknownError if the call may have executed, or still may. A call with an idempotency key that is
 * cancelled before it is signed has no transaction to report, so it throws a plain EtalonError with the code
 * `transaction/outcome-unknown` instead. Any other error means that the call will never execute.
 */
export function submitCall(modules: CallModules, call: Call, options: CallOptions): Promise<VerifiedReceipt> {
  // This function is deliberately not `async`, which would allocate an extra promise per call.
  try {
    checkCallOptions(options)
    const early = alreadyAbandoned(options)
    if (early !== undefined) throw abandonedCall(early, options.idempotencyKey !== undefined)
    const pending = new PendingCall(modules, call, options)
    return untilAbandoned(options, pending.receipt(), (why) => pending.abandon(why))
  } catch (error) {
    return Promise.reject(error)
  }
}

function identityOf({ context }: CallModules, caller: CallerOptions): Identity {
  const { client = EMBEDDED_CLIENT, key = { organization: context.organization, client } } = caller
  if ('client' in key && key.client === REPLICA_CLIENT)
    throw new EtalonError('api/unauthorized', `only the replica itself may use the name ${REPLICA_CLIENT}`)
  return key
}

/**
 * Returns how long to wait before retrying, or `undefined` for no retry. Only forwarded calls are retried, because a
 * busy voter queues its own program's calls instead of refusing them.
 */
const pauseAfter = (outcome: Outcome): number | undefined =>
  outcome.kind === 'refused' && outcome.forwarded === true && isBusy(outcome) ? outcome.retryAfterMs : undefined

/** Replaces the JSON encoding and the caller's queue, for a transaction to a log. */
interface CustomCall {
  encode(identity: Identity, call: Parameters<typeof encodeCall>[2]): ReturnType<typeof encodeCall>
  /** Calls in the same queue keep their order. */
  readonly queue: string
}

/** Tracks one call from submission to outcome, including retries and cancellation. */
export class PendingCall {
  readonly #modules: CallModules
  readonly #call: OrderedCall
  readonly #isKeyed: boolean
  /** Whether the caller's `validUntil` had already passed when the call was made. */
  readonly #isLate: boolean
  /** The encoded transaction, or a promise of it while an asynchronous signer is working. */
  #transaction: EncodedTransaction | Promise<EncodedTransaction>
  #slot: CallSlot | undefined
  /** Reports that the transaction could not be signed. Set only during the first attempt. */
  #onUnsigned: ((error: unknown) => void) | undefined
  #isAbandoned = false

  constructor(modules: CallModules, call: Call, options: CallOptions, custom?: CustomCall) {
    const key = identityOf(modules, options)
    const { idempotencyKey, validUntil, publishPersonalData } = options
    const { context, replica } = modules
    const validUntilMs = validUntil ?? replica.timeMs + validityMs(context.genesis.parameters, VALIDITY_MS)
    this.#modules = modules
    const fields = { ...call, validUntilMs, idempotencyKey, publishPersonalData }
    this.#transaction = custom?.encode(key, fields) ?? encodeCall(context, key, fields)
    this.#isKeyed = idempotencyKey !== undefined
    this.#isLate = validUntil !== undefined && validUntil < replica.timeMs
    this.#call = {
      caller: custom?.queue ?? ('signer' in key ? `key ${key.signer.publicKey}` : `client ${key.client}`),
      submitter: 'client' in key ? { client: key.client } : {},
      validUntilMs,
    }
  }

  async receipt(): Promise<VerifiedReceipt> {
    let outcome = await this.#submit()
    if (pauseAfter(outcome) !== undefined) outcome = await this.#retry(outcome)
    if (outcome.kind === 'final') return receiptOf(this.#modules, outcome)
    // Only the ledger can prove that an earlier attempt did not execute, or that a call has expired.
    const needsProof = this.#isKeyed || this.#isLate || outcome.code === 'transaction/expired'
    if (!needsProof) throw this.#errorOf(outcome)
    return await settleRefused(this.#modules, await this.#transaction, outcome, this.#isKeyed)
  }

  /**
   * Withdraws the call if it is still queued. Returns the error for the caller, which says whether the call may still
   * execute.
   */
  abandon(why: Abandonment): EtalonError {
    this.#isAbandoned = true
    const sent = this.#withdraw()
    const signed = this.#transaction instanceof Promise ? undefined : this.#transaction
    return abandonedCall(why, this.#isKeyed, this.#isKeyed ? signed : sent)
  }

  /**
   * Replaces the transaction, which keeps its place in the queue.
   * @returns false if it may have been sent already
   */
  amend(replace: (earlier: EncodedTransaction) => Promise<EncodedTransaction>): boolean {
    if (this.#onUnsigned === undefined || this.#slot?.recall() !== true) return false
    this.#transaction = Promise.resolve(this.#transaction).then(replace)
    this.#fill(this.#slot, this.#onUnsigned)
    return true
  }

  async #retry(refusal: Outcome): Promise<Outcome> {
    const limits = { endMs: performance.now() + this.#call.validUntilMs - this.#modules.replica.timeMs }
    const mayRetry = await waitToRetry(pauseAfter(refusal) ?? 0, limits)
    return mayRetry ? await retry(limits, () => this.#submit(), pauseAfter) : refusal
  }

  #submit(): Promise<Outcome> {
    return new Promise((resolve, reject) => {
      if (this.#isAbandoned) return
      this.#onUnsigned = this.#slot === undefined ? reject : undefined
      this.#slot = this.#modules.replica.enqueue(this.#call, resolve)
      this.#fill(this.#slot, reject)
    })
  }

  /** Fills the slot as soon as the transaction is signed, unless it is replaced first. */
  #fill(slot: CallSlot, reject: (error: unknown) => void): void {
    const encoded = this.#transaction
    if (!(encoded instanceof Promise)) {
      slot.fill(encoded.bytes)
      return
    }
    const fill = (transaction: EncodedTransaction): void => {
      if (this.#transaction !== encoded) return
      this.#transaction = transaction
      slot.fill(transaction.bytes)
    }
    encoded.then(fill).catch((error: unknown) => {
      slot.withdraw()
      reject(error)
    })
  }

  /** Tries to remove the call from the queue. Returns the transaction if the replica has already sent it. */
  #withdraw(): EncodedTransaction | undefined {
    const isWithdrawn = this.#slot?.withdraw() ?? true
    return isWithdrawn || this.#transaction instanceof Promise ? undefined : this.#transaction
  }

  #errorOf(refusal: Refusal): EtalonError {
    const { code, detail } = refusal
    const error = refusalError(this.#modules, refusal)
    const sent = LEAVE_OUTCOME_OPEN.includes(code) ? this.#withdraw() : undefined
    return sent === undefined ? error : new OutcomeUnknownError(sent, detail, error, code)
  }
}
