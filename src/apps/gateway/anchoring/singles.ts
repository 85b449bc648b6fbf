import { EtalonError } from '../../../base/errors.ts'
import { type EncodedTransaction, OutcomeUnknownError, type VerifiedReceipt } from '../../../client/index.ts'
import { mayNameUser } from '../../../metrology/formats/user.ts'
import type { TimeMs } from '../../../protocol/types/index.ts'
import { timeOf } from '../archive/archive-store.ts'
import { setAside } from '../aside.ts'
import { idName } from '../directory/names.ts'
import { deliveryOf } from '../inbox.ts'
import type { Network } from '../network.ts'
import { singlesIn } from '../store/anchored.ts'
import { checksumOf } from '../store/checksums.ts'
import { afterInstrumentOf, KEYS, RANGES } from '../store/keys.ts'
import { isSingle, type Reason, type Single } from '../store/rows.ts'
import type { Change, Store } from '../store/store.ts'
import { type AnchoringEvents, type AsideEvent, anchoredBy } from './anchored.ts'
import { addPages } from './batches.ts'

/**
 * Maximum number of instruments whose records a gateway anchors concurrently, when each record has its own transaction.
 * @bound instruments. Beyond the limit: The others wait their turn.
 */
const IN_FLIGHT_MAX = 256

/**
 * Queues a record to be anchored in its own transaction.
 * @param timeMs the record's signed time, which orders records with the same counter
 */
export function addSingle(change: Change, accepted: Single, timeMs: TimeMs = 0): void {
  change.put(KEYS.record(accepted.id), { ...accepted, checksum: checksumOf(accepted) })
  change.put(KEYS.waitingSingle(accepted, timeMs), accepted.id)
  change.counts.singles += 1
}

interface Waiting {
  /** The key of the row that lists the record as waiting to be anchored. */
  readonly waitingKey: string
  readonly single: Single
}

interface Submission extends Waiting {
  readonly transaction: EncodedTransaction
}

interface SinglesOptions {
  readonly batchSize: number
  readonly publishPersonalData?: boolean | undefined
}

type Result =
  | { readonly kind: 'anchored'; readonly receipt: VerifiedReceipt }
  | { readonly kind: 'refused'; readonly reason: Reason }
  /** The transaction was not executed and never will be, so the record needs another one. */
  | { readonly kind: 'not-executed'; readonly error?: unknown }
  /**
   * The transaction may still be executed. The next attempt for this record therefore looks up its outcome instead of
   * creating a new transaction.
   */
  | { readonly kind: 'unknown'; readonly error: unknown }

/**
 * Anchors records one by one with `pki.anchor`. It works in rounds, and each round submits at most one record per
 * instrument: the next one in counter order. A transaction is stored before it is sent, and is replaced only when the
 * SDK has evidence that it was not executed.
 */
export class Singles {
  readonly #options: SinglesOptions
  readonly #store: Store
  readonly #network: Network
  readonly #events: AnchoringEvents
  /**
   * The store key after which the next round starts reading. It advances with each round, so that every instrument gets
   * a turn.
   */
  #after = RANGES.waitingSingles.gt

  constructor(options: SinglesOptions, store: Store, network: Network, events: AnchoringEvents) {
    this.#options = options
    this.#store = store
    this.#network = network
    this.#events = events
  }

  /**
   * Runs one round.
   * @param receivedByMs records received after this time wait, because a record with a lower counter may still arrive
   * @returns whether another round may find work
   * @throws the first failure, if the round anchored nothing
   */
  async anchor(receivedByMs: TimeMs): Promise<boolean> {
    const store = this.#store
    if (store.counts.singles === 0) return false
    const heads = await store.listSkipping(
      { ...RANGES.waitingSingles, gt: this.#after },
      IN_FLIGHT_MAX,
      afterInstrumentOf,
    )
    const isFromStart = this.#after === RANGES.waitingSingles.gt
    const last = heads[IN_FLIGHT_MAX - 1]?.[0]
    this.#after = last === undefined ? RANGES.waitingSingles.gt : afterInstrumentOf(last)
    const waiting = await store.read((rows) =>
      heads.flatMap(([waitingKey, id]) => singlesIn(rows, [id]).map((single) => ({ waitingKey, single }))),
    )
    // An arrival time in the future means that the clock was set back, so such a record is due too.
    const due = waiting.filter(({ single }) => single.receivedMs <= receivedByMs || single.receivedMs > Date.now())
    if (due.length === 0) return last !== undefined || !isFromStart
    const allowed = await this.#batchPersonal(due)
    const encoded = await Promise.all(
      allowed.map(async (it) => ({ ...it, transaction: await this.#encode(it.single) })),
    )
    const submissions = await store.update((change) => {
      const remaining = encoded.filter(({ single }) => !isGone(change, single))
      for (const { single, transaction } of remaining) {
        const sent = { ...transaction, bytes: Buffer.from(transaction.bytes).toString('base64') }
        if (single.sent === undefined) change.put(KEYS.record(single.id), { ...single, sent })
      }
      return remaining
    })
    const answered = await Promise.all(submissions.map(async (it) => ({ ...it, result: await this.#send(it) })))
    const ids = answered.filter(({ result }) => result.kind === 'anchored').map(({ single }) => single.id)
    const refused = await store.update((change) => {
      const { done } = change.counts
      if (ids.length > 0) {
        change.put(KEYS.done(done.next), { doneMs: Date.now(), ids })
        done.next += 1
      }
      const entries: AsideEvent[] = []
      for (const submission of answered) {
        const entry = storeResult(change, submission, submission.result)
        if (entry !== undefined) entries.push(entry)
      }
      return entries
    })
    for (const { result } of answered) if (result.kind === 'anchored') this.#events.anchored(1)
    this.#events.setAside(refused)
    const [failure] = answered.flatMap(({ result }) => ('error' in result ? [result.error] : []))
    // Throw only if nothing was anchored. An error makes the pipeline back off, and a few failing instruments must not
    // slow down the others.
    if (failure !== undefined && ids.length === 0) throw failure
    return true
  }

  /**
   * Moves the records that may not be published into batches. An earlier run or another gateway may have queued them.
   * @returns the other records
   */
  async #batchPersonal(due: readonly Waiting[]): Promise<readonly Waiting[]> {
    const { batchSize, publishPersonalData } = this.#options
    if (publishPersonalData === true) return due
    // A record that was already sent may be on the ledger, so its outcome comes first.
    const personal = due.filter(({ single }) => single.sent === undefined && mayNameUser(single.record))
    if (personal.length === 0) return due
    await this.#store.update((change) => {
      const remaining = personal.filter(({ single }) => !isGone(change, single))
      for (const { waitingKey } of remaining) change.delete(waitingKey)
      change.counts.singles -= remaining.length
      addPages(
        change,
        remaining.map(({ single }) => single),
        batchSize,
      )
    })
    return due.filter((it) => !personal.includes(it))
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
      if (receipt === undefined) return { kind: 'not-executed' }
      return receipt.status === 'done' ? { kind: 'anchored', receipt } : { kind: 'refused', reason: receipt }
    } catch (error) {
      if (!isFirst || error instanceof OutcomeUnknownError || !(error instanceof EtalonError)) {
        return { kind: 'unknown', error }
      }
      // Only invalid arguments are the record's fault. Any other rejection concerns the gateway or the network.
      if (error.code !== 'runtime/invalid-arguments') return { kind: 'not-executed', error }
      return { kind: 'refused', reason: { code: error.code, detail: error.message } }
    }
  }
}

/** Returns whether a record has been erased, which can happen at any time. */
const isGone = (change: Change, { id }: Single): boolean => !isSingle(change.get(KEYS.record(id)))

/** Stores the result of a transaction. @returns the set-aside entry, if the record was set aside */
function storeResult(change: Change, { waitingKey, single }: Submission, result: Result): AsideEvent | undefined {
  if (result.kind === 'unknown' || isGone(change, single)) return undefined
  const { id, instrument, source, isAgain } = single
  const unsent = { ...single, sent: undefined }
  if (result.kind === 'not-executed') {
    change.put(KEYS.record(id), unsent)
    return undefined
  }
  change.delete(waitingKey)
  change.counts.singles -= 1
  if (result.kind === 'anchored') {
    change.put(KEYS.record(id), { ...unsent, anchored: anchoredBy(result.receipt) })
    return undefined
  }
  const { code, detail } = result.reason
  const isOvertaken = code === 'pki/counter-replayed'
  if (isOvertaken && isAgain === true) {
    // A later record was anchored first after the network's recovery, so the contract refuses this record's counter.
    // The record can only get a proof as part of a batch.
    addPages(change, [unsent], 1)
    return undefined
  }
  change.delete(KEYS.record(id))
  change.put(KEYS.noted(id), timeOf(single))
  const delivery = { ...deliveryOf(single), again: isAgain === true ? ('single' as const) : undefined }
  const number = setAside(change, delivery, { code, detail }, isOvertaken ? [] : [idName(instrument)])
  return { source, number, code, detail }
}
