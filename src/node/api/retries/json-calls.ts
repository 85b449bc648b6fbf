import type { TransactionFields } from '../../../protocol/codec/transaction.ts'
import type { Digest } from '../../../protocol/types/index.ts'
import type { Outcome } from '../../../replica/index.ts'
import type { ApiModules, TokenHolder } from '../modules.ts'
import { explainExpiry } from './invalid-calls.ts'
import { type EncodedCall, encodeVouched, KeyedCalls } from './keyed-calls.ts'
import { settleExpired } from './settlement.ts'

/**
 * How long a `wait=accepted` call with an idempotency key may take before it is reported as accepted, in ms. After a
 * restart, the replica must first search the ledger for earlier attempts.
 */
const ACCEPT_WAIT_MS = 3_000

interface JsonCall {
  readonly fields: TransactionFields
  readonly holder: TokenHolder
  readonly address: string
  readonly isKeyed: boolean
  readonly wait: 'final' | 'accepted'
}

interface Submitted {
  readonly id: Digest
  /** Absent if the call is still pending and the client did not ask to wait. */
  readonly outcome?: Outcome | undefined
  /** Set if the call is invalid, and the ledger proves that no attempt executed. */
  readonly isInvalid?: boolean
}

/**
 * Submits the calls made through `POST /v1/calls`. These clients have no SDK to check whether an expired call was
 * executed, so the replica does that for them.
 */
export class JsonCalls {
  readonly #modules: ApiModules
  readonly #keyed: KeyedCalls

  constructor(modules: ApiModules) {
    this.#modules = modules
    this.#keyed = new KeyedCalls(modules)
  }

  submit(call: JsonCall): Promise<Submitted> {
    const { context, replica } = this.#modules
    const own = encodeVouched(context, call.fields)
    const submitted = this.#submit(call, own)
    if (!call.isKeyed || call.wait === 'final' || call.fields.validUntilMs < replica.timeMs) return submitted
    // Without a quorum, the search for earlier attempts cannot finish. The call then stays pending in the background.
    return new Promise((resolve, reject) => {
      const timer = setTimeout(() => resolve({ id: own.id }), ACCEPT_WAIT_MS)
      submitted.finally(() => clearTimeout(timer)).then(resolve, reject)
    })
  }

  async #submit(call: JsonCall, own: EncodedCall): Promise<Submitted> {
    const { fields, isKeyed } = call
    const known = isKeyed ? await this.#keyed.earlierOutcome(fields, own) : undefined
    if (known !== undefined) return this.#explained(call, own, known)
    const { id, bytes } = own
    const outcome = await this.#order(call, bytes)
    if (outcome?.kind !== 'refused' || outcome.code !== 'transaction/expired') return { id, outcome }
    if (isKeyed) return this.#explained(call, own, await this.#keyed.settle(fields, id))
    return { id, outcome: await settleExpired(this.#modules, { ...fields, id }) }
  }

  /** Reports the refusal of an invalid keyed call, if its outcome is a proven expiry. */
  #explained({ holder }: JsonCall, { id, bytes }: EncodedCall, settled: Outcome): Submitted {
    const outcome = settled.kind === 'final' ? settled : explainExpiry(this.#modules, bytes, settled, holder)
    return { id, outcome, isInvalid: outcome !== settled }
  }

  #order({ holder, address, wait }: JsonCall, bytes: Uint8Array): Promise<Outcome | undefined> {
    return new Promise((resolve) => {
      this.#modules.replica.submitAll([bytes], wait === 'accepted' ? holder : { ...holder, address }, resolve)
      // With `wait=accepted`, the call is submitted without a client address, so it bypasses the queue. The replica has
      // therefore already accepted or refused it.
      if (wait === 'accepted') resolve(undefined)
    })
  }
}
