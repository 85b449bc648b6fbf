import { assert } from '../../../base/assert.ts'
import { transactionDigest } from '../../../protocol/codec/statements.ts'
import {
  encodeTransaction,
  encodeTransactionBody,
  type TransactionFields,
} from '../../../protocol/codec/transaction.ts'
import type { Digest } from '../../../protocol/types/index.ts'
import type { Outcome, Refusal, ReplicaContext } from '../../../replica/index.ts'
import type { ApiModules } from '../modules.ts'
import { fingerprintOf, vouchedCalls } from './call-search.ts'
import { advanceUntil, findReceipt, SETTLE_WAIT_MS_MAX, settleExpired } from './settlement.ts'

/**
 * Maximum memory for HTTP calls with an `Idempotency-Key` that wait for a restarted replica's first batch. Each call
 * counts as 256 bytes plus its encoded size.
 * @bound bytes. Beyond the limit: `replica/busy`
 */
export const KEYED_CALL_BYTES_MAX = 256 * 1024 * 1024
const ENTRY_BYTES = 256

export interface EncodedCall {
  readonly id: Digest
  readonly bytes: Uint8Array
}

export function encodeVouched({ networkId, sha256 }: ReplicaContext, fields: TransactionFields): EncodedCall {
  const body = encodeTransactionBody(networkId, fields)
  return { id: transactionDigest(sha256, networkId, body), bytes: encodeTransaction(body, new Uint8Array(0)) }
}

const busy = (detail: string): Refusal => ({ kind: 'refused', code: 'replica/busy', detail, retryAfterMs: 1_000 })

/**
 * Recognizes the retry of an HTTP call whose first attempt has another transaction id. A keyed call has one encoding,
 * with sorted JSON keys, but releases up to 0.9.0 kept the order of the request, and ledgers hold those calls for good.
 *
 * Invariant: at most one encoding of a call can execute. Before this process submits a keyed call, it waits until no
 * batch from before its start can still execute, and searches the ledger for the call.
 */
export class KeyedCalls {
  readonly #modules: ApiModules
  #waitingBytes = 0
  /** Transaction ids of executed calls that this replica may have submitted before its last restart, by fingerprint. */
  readonly #inherited = new Map<string, Digest>()
  #inheritedUntilMs = Number.POSITIVE_INFINITY
  #loading: Promise<void> | undefined
  #isLoaded = false

  constructor(modules: ApiModules) {
    this.#modules = modules
  }

  /** Returns the outcome of a call that must not be submitted, for example because it has already executed. */
  async earlierOutcome(fields: TransactionFields, own: EncodedCall): Promise<Outcome | undefined> {
    const { context, ledger, replica } = this.#modules
    const { validUntilMs } = fields
    const hasExpired = (): boolean => validUntilMs < replica.timeMs
    // The replica will refuse such a call, so it need not wait here.
    if (!replica.isRunning() || validUntilMs > replica.timeMs + this.#horizonMs) return undefined
    const receipt = findReceipt(this.#modules, own.id)
    if (receipt !== undefined) return receipt
    if (hasExpired()) return await this.settle(fields, own.id)
    if (!replica.hasLane()) return undefined

    const bytes = ENTRY_BYTES + own.bytes.length
    if (this.#waitingBytes + bytes > KEYED_CALL_BYTES_MAX)
      return busy('too many calls with an Idempotency-Key are pending')
    this.#waitingBytes += bytes
    try {
      while (!this.#isLoaded && !hasExpired() && replica.isRunning()) await this.#loadInherited()
    } finally {
      this.#waitingBytes -= bytes
    }
    if (!replica.isRunning()) return undefined
    if (hasExpired()) return await this.settle(fields, own.id)

    assert(this.#isLoaded, 'a call must not be submitted before the search for earlier attempts has ended')
    if (ledger.tip().header.timeMs > this.#inheritedUntilMs) this.#inherited.clear()
    const inherited = this.#inherited.size === 0 ? undefined : this.#inherited.get(fingerprintOf(context, fields))
    if (inherited === undefined) return undefined
    return findReceipt(this.#modules, inherited) ?? busy('the block with its receipt cannot be read')
  }

  /** Determines the outcome of an expired call, even if it was first sent with its JSON keys in a different order. */
  settle(fields: TransactionFields, id: Digest): Promise<Outcome> {
    const { context, ledger } = this.#modules
    const { validUntilMs, nonce } = fields
    const period = { fromMs: validUntilMs - context.genesis.parameters.dedupWindowMs, toMs: validUntilMs }
    return settleExpired(this.#modules, { id, validUntilMs }, async () => {
      const fingerprint = fingerprintOf(context, fields)
      for await (const call of vouchedCalls(this.#modules, period, nonce)) {
        if (call.fingerprint === fingerprint && ledger.locate(call.id, call.height) !== undefined) return call.id
      }
      return undefined
    })
  }

  /**
   * How far in the future a call's deadline may be for the call to wait, in ms. No replica accepts a later
   * deadline. The value includes a margin for time spent in the queue.
   */
  get #horizonMs(): number {
    const { dedupWindowMs, clockDriftMsMax } = this.#modules.context.genesis.parameters
    return 2 * (dedupWindowMs + clockDriftMsMax)
  }

  /**
   * Loads the executed calls that this replica may have submitted before its last restart. Concurrent callers share one
   * load.
   */
  #loadInherited(): Promise<void> {
    this.#loading ??= this.#load().finally(() => {
      this.#loading = undefined
    })
    return this.#loading
  }

  async #load(): Promise<void> {
    const { context, ledger, logger, replica } = this.#modules
    const { dedupWindowMs } = context.genesis.parameters
    const isWritten = (): boolean => ledger.tip().header.height >= (replica.laneTakeover()?.height ?? Infinity)
    if (!(await advanceUntil(this.#modules, isWritten, SETTLE_WAIT_MS_MAX))) {
      logger.warn({ bytes: this.#waitingBytes }, 'calls with an Idempotency-Key wait for this replica to order a batch')
      return
    }
    const takeover = replica.laneTakeover()
    assert(takeover !== undefined, 'a lane must stay taken over')
    const period = { fromMs: ledger.tip().header.timeMs - dedupWindowMs, toMs: takeover.timeMs }
    for await (const { id, fingerprint, height } of vouchedCalls(this.#modules, period)) {
      if (ledger.locate(id, height) !== undefined) this.#inherited.set(fingerprint, id)
    }
    this.#inheritedUntilMs = takeover.timeMs + dedupWindowMs
    this.#isLoaded = true
  }
}
