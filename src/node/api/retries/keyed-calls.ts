import { assert } from '../../../base/assert.js'
import { fromUtf8, utf8 } from '../../../base/bytes.js'
import { withSortedKeys } from '../../../protocol/codec/idempotency.js'
import { transactionDigest } from '../../../protocol/codec/statements.js'
import {
  encodeTransaction,
  encodeTransactionBody,
  type TransactionFields,
} from '../../../protocol/codec/transaction.js'
import type { Digest, TimeMs } from '../../../protocol/types/index.js'
import type { Outcome, Refusal, ReplicaContext } from '../../../replica/index.js'
import type { ApiModules } from '../modules.js'
import { fingerprintOf, vouchedCalls } from './call-search.js'
import { advanceUntil, findReceipt, SETTLE_WAIT_MS_MAX, settleExpired } from './settlement.js'

/**
 * Maximum memory for remembering unexpired HTTP calls that have an `Idempotency-Key`. Each call counts as 256 bytes,
 * plus its encoded size until it is in the ledger.
 * @limit bytes. Beyond the limit: `replica/busy`
 */
export const KEYED_CALL_BYTES_MAX = 256 * 1024 * 1024
const ENTRY_BYTES = 256
const SWEEP_INTERVAL_MS = 1_000

export interface EncodedCall {
  readonly id: Digest
  readonly bytes: Uint8Array
}

interface Attempt {
  readonly id: Digest
  readonly validUntilMs: TimeMs
  /** The encoded transaction. It is dropped to save memory once the call is in the ledger. */
  bytes: Uint8Array | undefined
  /** Lets the replica admit the SDKs' encoding of the call again. */
  readonly readmit?: () => void
}

export function encodeVouched({ networkId, sha256 }: ReplicaContext, fields: TransactionFields): EncodedCall {
  const body = encodeTransactionBody(networkId, fields)
  return { id: transactionDigest(sha256, networkId, body), bytes: encodeTransaction(body, new Uint8Array(0)) }
}

const busy = (detail: string): Refusal => ({ kind: 'refused', code: 'replica/busy', detail, retryAfterMs: 1_000 })

/**
 * Recognizes a retried HTTP call even if its JSON keys are in a different order, which gives it a different transaction
 * id.
 *
 * Invariant: at most one encoding of a call can execute. This process submits only the first encoding that it receives.
 * Before doing so, it waits until no batch from before the last restart can still execute, and searches the ledger for
 * the call. The SDKs sort the keys and bypass this class, so their encoding is used if the replica already has it, and
 * is excluded otherwise.
 */
export class KeyedCalls {
  readonly #modules: ApiModules
  /** The first attempt of each call, by fingerprint. It is kept until block time has passed its deadline. */
  readonly #attempts = new Map<string, Attempt>()
  #bytes = 0
  #sweptMs = Number.NEGATIVE_INFINITY
  /** Transaction ids of executed calls that this replica may have submitted before its last restart, by fingerprint. */
  readonly #inherited = new Map<string, Digest>()
  #inheritedUntilMs = Number.POSITIVE_INFINITY
  #loading: Promise<void> | undefined
  #isLoaded = false

  constructor(modules: ApiModules) {
    this.#modules = modules
  }

  /**
   * Returns the transaction to submit for a call. If the call must not be submitted, for example because it has already
   * executed, returns its outcome instead.
   */
  async resolve(fields: TransactionFields, own: EncodedCall): Promise<EncodedCall | Outcome> {
    const { context, ledger, replica } = this.#modules
    const { validUntilMs } = fields
    const hasExpired = (): boolean => validUntilMs < replica.timeMs
    // Pass the call on without remembering it, because the replica will refuse it. Remembering calls with distant
    // deadlines would fill the memory.
    if (!replica.isRunning() || validUntilMs > replica.timeMs + this.#horizonMs) return own
    const receipt = findReceipt(this.#modules, own.id)
    if (receipt !== undefined) return receipt
    if (hasExpired()) return await this.settle(fields, own.id)
    if (!replica.hasLane()) return own

    this.#sweep()
    const fingerprint = fingerprintOf(context, fields)
    const attempt = this.#attempts.get(fingerprint) ?? this.#remember(fingerprint, fields, own)
    if (attempt === undefined) return busy('too many calls with an Idempotency-Key are pending')
    while (!this.#isLoaded && !hasExpired() && replica.isRunning()) await this.#loadInherited()
    if (!replica.isRunning()) return own
    if (hasExpired()) return await this.settle(fields, attempt.id)

    assert(ledger.tip().header.timeMs <= validUntilMs, 'a call that is still valid must not have been swept')
    const inherited = this.#inherited.get(fingerprint)
    if (inherited === undefined && attempt.bytes !== undefined) return { id: attempt.id, bytes: attempt.bytes }
    return findReceipt(this.#modules, inherited ?? attempt.id) ?? busy('the block with its receipt cannot be read')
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
   * How far in the future a call's deadline may be for the call to be remembered, in ms. No replica accepts a later
   * deadline. The value includes a margin for time spent in the queue.
   */
  get #horizonMs(): number {
    const { dedupWindowMs, clockDriftMsMax } = this.#modules.context.genesis.parameters
    return 2 * (dedupWindowMs + clockDriftMsMax)
  }

  #remember(fingerprint: string, fields: TransactionFields, own: EncodedCall): Attempt | undefined {
    if (this.#bytes + ENTRY_BYTES + own.bytes.length > KEYED_CALL_BYTES_MAX) return undefined
    const { context, replica } = this.#modules
    const { args, validUntilMs } = fields
    const sorted = encodeVouched(context, { ...fields, args: utf8(withSortedKeys(fromUtf8(args) ?? '')) })
    const readmit = sorted.id === own.id ? undefined : replica.exclude(sorted.id)
    const attempt = readmit === undefined ? { ...sorted, validUntilMs } : { ...own, validUntilMs, readmit }
    this.#attempts.set(fingerprint, attempt)
    this.#bytes += ENTRY_BYTES + attempt.bytes.length
    return attempt
  }

  #sweep(): void {
    if (performance.now() - this.#sweptMs < SWEEP_INTERVAL_MS) return
    this.#sweptMs = performance.now()
    const { ledger } = this.#modules
    const tipMs = ledger.tip().header.timeMs
    if (tipMs > this.#inheritedUntilMs) this.#inherited.clear()
    for (const [fingerprint, attempt] of this.#attempts) {
      const hasExpired = attempt.validUntilMs < tipMs
      if (attempt.bytes !== undefined && (hasExpired || ledger.locate(attempt.id, Infinity) !== undefined)) {
        this.#bytes -= attempt.bytes.length
        attempt.bytes = undefined
      }
      if (hasExpired) {
        attempt.readmit?.()
        this.#attempts.delete(fingerprint)
        this.#bytes -= ENTRY_BYTES
      }
    }
    assert(this.#attempts.size > 0 || this.#bytes === 0, 'no memory may be counted without attempts')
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
      logger.warn(
        { calls: this.#attempts.size },
        'calls with an Idempotency-Key wait for this replica to order a batch',
      )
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
