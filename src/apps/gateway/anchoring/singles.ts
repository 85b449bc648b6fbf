import { EtalonError } from '../../../base/errors.js'
import { type EncodedTransaction, OutcomeUnknownError, type VerifiedReceipt } from '../../../client/index.js'
import type { TimeMs } from '../../../protocol/types/index.js'
import { timeOf } from '../archive/archive-store.js'
import { setAside } from '../aside.js'
import { idName } from '../directory/names.js'
import { deliveryOf } from '../inbox.js'
import type { Network } from '../network.js'
import { singlesIn } from '../store/anchored.js'
import { afterInstrumentOf, isSingle, KEYS, RANGES, type Reason, type Single } from '../store/rows.js'
import type { Change, Store } from '../store/store.js'
import { type AnchoringEvents, type AsideEvent, anchoredBy } from './anchored.js'
import { addPages } from './batches.js'

/**
 * Instruments for which a gateway has a single record in flight.
 * @limit instruments: The others wait for their turn.
 */
const IN_FLIGHT_MAX = 256

/** Queues a record for a transaction of its own. @param timeMs signed time, which orders records of one counter */
export function addSingle(change: Change, accepted: Single, timeMs: TimeMs = 0): void {
  change.put(KEYS.record(accepted.id), accepted)
  change.put(KEYS.waitingSingle(accepted, timeMs), accepted.id)
  change.counts.singles += 1
}

interface Submission {
  readonly turn: string
  readonly single: Single
  readonly transaction: EncodedTransaction
}

type Result =
  | { readonly kind: 'anchored'; readonly receipt: VerifiedReceipt }
  | { readonly kind: 'refused'; readonly reason: Reason }
  /** The transaction was not executed and never will be, so the record needs another one. */
  | { readonly kind: 'void'; readonly error?: unknown }
  | { readonly kind: 'unknown'; readonly error: unknown }

/**
 * Anchors records with `pki.anchor`, in rounds: the record with the lowest counter of each instrument. A transaction is
 * stored before it is sent, and replaced only when the SDK has evidence that it was not executed.
 */
export class Singles {
  readonly #store: Store
  readonly #network: Network
  readonly #events: AnchoringEvents
  /** Where the next round begins, so that every instrument gets its turn. */
  #after = RANGES.waitingSingles.gt

  constructor(store: Store, network: Network, events: AnchoringEvents) {
    this.#store = store
    this.#network = network
    this.#events = events
  }

  /**
   * Runs one round.
   * @param receivedByMs later records wait, because one with a lower counter may still arrive
   * @returns whether another round may find work
   * @throws the first failure, if the round anchored nothing
   */
  async anchor(receivedByMs: TimeMs): Promise<boolean> {
    const store = this.#store
    if (store.counts.singles === 0) return false
    const turns = await store.listSkipping(
      { ...RANGES.waitingSingles, gt: this.#after },
      IN_FLIGHT_MAX,
      afterInstrumentOf,
    )
    const isFromStart = this.#after === RANGES.waitingSingles.gt
    const [last] = turns[IN_FLIGHT_MAX - 1] ?? []
    this.#after = last === undefined ? RANGES.waitingSingles.gt : afterInstrumentOf(last)
    const waiting = await store.read((rows) =>
      turns.flatMap(([turn, id]) => singlesIn(rows, [id]).map((single) => ({ turn, single }))),
    )
    // A time in the future shows that the clock was set back.
    const due = waiting.filter(({ single }) => single.receivedMs <= receivedByMs || single.receivedMs > Date.now())
    if (due.length === 0) return last !== undefined || !isFromStart
    const encoded = await Promise.all(due.map(async (it) => ({ ...it, transaction: await this.#encode(it.single) })))
    const flights = await store.update((change) => {
      const kept = encoded.filter(({ single }) => !isGone(change, single))
      for (const { single, transaction } of kept) {
        const sent = { ...transaction, bytes: Buffer.from(transaction.bytes).toString('base64') }
        if (single.sent === undefined) change.put(KEYS.record(single.id), { ...single, sent })
      }
      return kept
    })
    const landed = await Promise.all(flights.map(async (flight) => ({ ...flight, result: await this.#send(flight) })))
    const refused = await store.update((change) => {
      const ids = landed.flatMap(({ single, result }) => (result.kind === 'anchored' ? single.id : []))
      if (ids.length > 0) change.put(KEYS.done(change.counts.done.next++), { doneMs: Date.now(), ids })
      return landed.flatMap((flight) => settle(change, flight, flight.result) ?? [])
    })
    for (const { result } of landed) if (result.kind === 'anchored') this.#events.anchored(1)
    this.#events.setAside(refused)
    const [failure] = landed.flatMap(({ result }) => ('error' in result ? [result.error] : []))
    // A few failures must not slow the other instruments down.
    if (failure !== undefined && !landed.some(({ result }) => result.kind === 'anchored')) throw failure
    return true
  }

  async #encode({ sent, instrument, key, record }: Single): Promise<EncodedTransaction> {
    if (sent !== undefined) return { ...sent, bytes: Buffer.from(sent.bytes, 'base64') }
    return await this.#network.client.encode('pki', 'anchor', { instrument, key, ...record })
  }

  async #send({ single, transaction }: Submission): Promise<Result> {
    const { client } = this.#network
    const isFirst = single.sent === undefined
    try {
      const receipt = isFirst ? await client.submitEncoded(transaction) : await client.outcome(transaction)
      if (receipt === undefined) return { kind: 'void' }
      return receipt.status === 'done' ? { kind: 'anchored', receipt } : { kind: 'refused', reason: receipt }
    } catch (error) {
      if (!isFirst || error instanceof OutcomeUnknownError || !(error instanceof EtalonError)) {
        return { kind: 'unknown', error }
      }
      // Any other rejection concerns the gateway or the network, and not this record.
      if (error.code !== 'runtime/invalid-arguments') return { kind: 'void', error }
      return { kind: 'refused', reason: { code: error.code, detail: error.message } }
    }
  }
}

/** An erasure can take a record at any time. */
const isGone = (change: Change, { id }: Single): boolean => !isSingle(change.get(KEYS.record(id)))

/** @returns the entry, if the record is set aside */
function settle(change: Change, { turn, single }: Submission, result: Result): AsideEvent | undefined {
  if (result.kind === 'unknown' || isGone(change, single)) return undefined
  const { id, instrument, source, isAgain } = single
  const unsent = { ...single, sent: undefined }
  if (result.kind === 'void') {
    change.put(KEYS.record(id), unsent)
    return undefined
  }
  change.delete(turn)
  change.counts.singles -= 1
  if (result.kind === 'anchored') {
    change.put(KEYS.record(id), { ...unsent, anchored: anchoredBy(result.receipt) })
    return undefined
  }
  const { code, detail } = result.reason
  const isOvertaken = code === 'pki/counter-replayed'
  if (isOvertaken && isAgain === true) {
    // A later record reached the recovered network first. Only a batch can still give this one a proof.
    addPages(change, [unsent], 1)
    return undefined
  }
  change.delete(KEYS.record(id))
  change.put(KEYS.noted(id), timeOf(single))
  const delivery = { ...deliveryOf(single), again: isAgain === true ? ('single' as const) : undefined }
  const number = setAside(change, delivery, { code, detail }, isOvertaken ? [] : [idName(instrument)])
  return { source, number, code, detail }
}
