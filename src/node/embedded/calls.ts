import { EtalonError } from '../../base/errors.js'
import { isBusy, retry, waitToRetry } from '../../client/busy-retry.js'
import { type CallerOptions, type CallOptions, checkCallOptions } from '../../client/call-options.js'
import { abandonedCall } from '../../client/cancellable-call.js'
import { OutcomeUnknownError } from '../../client/outcome-unknown.js'
import { type Abandonment, alreadyAbandoned, untilAbandoned } from '../../client/time-limit.js'
import { type EncodedTransaction, encodeCall, type Identity } from '../../client/transaction.js'
import type { VerifiedReceipt } from '../../client/verified-receipt.js'
import { validityMs } from '../../protocol/codec/genesis.js'
import { REPLICA_CLIENT } from '../../protocol/types/index.js'
import type { OrderedCall, Outcome, Place, Refusal } from '../../replica/index.js'
import { type Call, type CallModules, refusalError } from './modules.js'
import { receiptOf, settleRefused } from './outcomes.js'

/** The client that a replica vouches for, unless the program names another one. */
const EMBEDDED_CLIENT = 'embedded'
/** As for a client. A call waits for its turn for this time, ms. */
const VALIDITY_MS = 45_000
/** A replica may give these answers for a transaction that its peers have already. */
const LEAVE_OUTCOME_OPEN: readonly string[] = ['replica/halted', 'replica/stopping', 'transaction/outcome-unknown']

/**
 * Submits a call behind the earlier calls of its caller, and resolves when it is final.
 * @throws OutcomeUnknownError if it may have been executed, or may still be. After any other error, it never executes.
 */
export function submitCall(modules: CallModules, call: Call, options: CallOptions): Promise<VerifiedReceipt> {
  // An async function would cost each call another promise.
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

/** A voter queues a call, so only an observer's voters can turn it away before it expires. */
const pauseAfter = (outcome: Outcome): number | undefined =>
  outcome.kind === 'refused' && outcome.forwarded === true && isBusy(outcome) ? outcome.retryAfterMs : undefined

/** A call from the moment that it is made until its outcome. */
class PendingCall {
  readonly #modules: CallModules
  readonly #call: OrderedCall
  readonly #isKeyed: boolean
  /** The program gave a deadline that had already passed. */
  readonly #isLate: boolean
  /** A promise while an asynchronous signer is working. */
  #transaction: EncodedTransaction | Promise<EncodedTransaction>
  #place: Place | undefined
  #isAbandoned = false

  constructor(modules: CallModules, call: Call, options: CallOptions) {
    const key = identityOf(modules, options)
    const { idempotencyKey, validUntil } = options
    const { context, replica } = modules
    const validUntilMs = validUntil ?? replica.timeMs + validityMs(context.genesis.parameters, VALIDITY_MS)
    this.#modules = modules
    this.#transaction = encodeCall(context, key, { ...call, validUntilMs, idempotencyKey })
    this.#isKeyed = idempotencyKey !== undefined
    this.#isLate = validUntil !== undefined && validUntil < replica.timeMs
    this.#call = {
      caller: 'signer' in key ? `key ${key.signer.publicKey}` : `client ${key.client}`,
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
    return await settleRefused(this.#modules, await this.#transaction, outcome)
  }

  /** Withdraws the call if it has not left the queue, and returns the error that says whether it has. */
  abandon(why: Abandonment): EtalonError {
    this.#isAbandoned = true
    const sent = this.#withdraw()
    const signed = this.#transaction instanceof Promise ? undefined : this.#transaction
    return abandonedCall(why, this.#isKeyed, this.#isKeyed ? signed : sent)
  }

  async #retry(refusal: Outcome): Promise<Outcome> {
    const limits = { endMs: performance.now() + this.#call.validUntilMs - this.#modules.replica.timeMs }
    const mayRetry = await waitToRetry(pauseAfter(refusal) ?? 0, limits)
    return mayRetry ? await retry(limits, () => this.#submit(), pauseAfter) : refusal
  }

  #submit(): Promise<Outcome> {
    return new Promise((resolve, reject) => {
      if (this.#isAbandoned) return
      const place = this.#modules.replica.enqueue(this.#call, resolve)
      const fill = (transaction: EncodedTransaction): void => {
        this.#transaction = transaction
        place.fill(transaction.bytes)
      }
      this.#place = place
      if (!(this.#transaction instanceof Promise)) return fill(this.#transaction)
      this.#transaction.then(fill).catch((error: unknown) => {
        place.withdraw()
        reject(error)
      })
    })
  }

  /** @returns the transaction if it is too late, because the replica has sent it */
  #withdraw(): EncodedTransaction | undefined {
    const isWithdrawn = this.#place?.withdraw() ?? true
    return isWithdrawn || this.#transaction instanceof Promise ? undefined : this.#transaction
  }

  #errorOf(refusal: Refusal): EtalonError {
    const { code, detail } = refusal
    const error = refusalError(this.#modules, refusal)
    const sent = LEAVE_OUTCOME_OPEN.includes(code) ? this.#withdraw() : undefined
    return sent === undefined ? error : new OutcomeUnknownError(sent, detail, error, code)
  }
}
