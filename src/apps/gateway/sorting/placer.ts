import { addPages } from '../anchoring/batches.ts'
import { addSingle } from '../anchoring/singles.ts'
import { setAside } from '../aside.ts'
import { FindingTracker } from '../findings.ts'
import { trimmedCounterFor } from '../store/anchored.ts'
import { isErased, schedulePurge } from '../store/erase.ts'
import { KEYS } from '../store/keys.ts'
import { Mender, type StoredCopy } from '../store/mend.ts'
import type { Accepted, Delivery, FindingCode, Reason } from '../store/rows.ts'
import type { Change } from '../store/store.ts'
import { type Unpacked, unpack } from '../unpack.ts'
import type { Approved, Judged, Judgement } from './judge.ts'

const NOT_REPAIRED = 'the store is damaged where this record belongs, and this copy cannot repair it'

/** The outcome for one record of a delivery. */
export type Outcome =
  /** `findings` lists the irregularities that the record revealed, if any. */
  | { readonly outcome: 'accepted'; readonly id: string; readonly findings?: readonly FindingCode[] }
  /** `erased` is set if the record was dropped because its period has been erased. */
  | { readonly outcome: 'duplicate'; readonly id: string; readonly erased?: true }
  | ({ readonly outcome: 'set-aside'; readonly number: number } & Reason)

export interface Sorted {
  readonly delivery: Pick<Delivery, 'source' | 'ticket'>
  readonly outcomes: readonly Outcome[]
}

/** A row of a queue, with the judgements on its deliveries. */
export interface JudgedRow {
  readonly key: string
  readonly text: string
  readonly deliveries: readonly Judged[]
}

/** Returns the store keys that `Placer` is likely to read for these rows, so that they can be prefetched. */
export function keysFor(rows: readonly JudgedRow[], { isTrimmed, hasErased }: Change['counts']): readonly string[] {
  const keys = rows.map(({ key }) => key)
  for (const it of rows.flatMap(({ deliveries }) => deliveries).flatMap(({ records }) => records)) {
    if (!('accepted' in it)) continue
    keys.push(KEYS.seen(it.accepted.instrument))
    if (isTrimmed) keys.push(KEYS.floor(it.accepted))
    if (hasErased) keys.push(KEYS.erasures(it.accepted.instrument))
  }
  return keys
}

/**
 * Queues each judged record for anchoring, or sets it aside. Its delivery is removed in the same atomic change, so
 * neither a crash nor a second gateway can lose or duplicate a record.
 */
export class Placer {
  readonly sorted: Sorted[] = []
  /** The ids of the altered records that a new copy has repaired. */
  readonly repaired: string[] = []
  readonly #mender: Mender
  readonly #change: Change
  readonly #tracker: FindingTracker
  /** The records to be anchored in batches, indexed by id. `save` writes them. */
  readonly #paged = new Map<string, Approved>()

  constructor(change: Change) {
    this.#change = change
    this.#mender = new Mender(change)
    this.#tracker = new FindingTracker(change)
  }

  /**
   * Places the records of a queue row, and removes the row. The row stays queued if one of its refusals is based on
   * directory rows that have changed since.
   * @returns whether the row has left its queue
   */
  take({ key, text, deliveries }: JudgedRow): boolean {
    const change = this.#change
    if (change.stored(key) === undefined) return true
    const basis = deliveries.flatMap(({ records }) => records.flatMap((it) => ('basis' in it ? it.basis : [])))
    // Read all rows instead of stopping at the first difference, so that the store loads them in one request.
    const changed = basis.filter(([row, value]) => (change.stored(row) ?? null) !== value)
    if (changed.length > 0) return false
    change.delete(key)
    change.counts.unread -= deliveries.length
    let whole: readonly Delivery[] | undefined
    for (const [at, delivery] of deliveries.entries()) {
      let unpacked: readonly Unpacked[] | undefined
      const outcomes: Outcome[] = []
      for (const [index, judgement] of delivery.records.entries()) {
        const placed = this.#place(judgement, delivery.again !== undefined)
        if ('outcome' in placed) {
          outcomes.push(placed)
          continue
        }
        // A delivery is parsed again on this thread only if one of its records is set aside, which is rare.
        whole ??= JSON.parse(text) as readonly Delivery[]
        unpacked ??= unpack(whole[at] as Delivery)
        const awaits = 'awaits' in judgement ? judgement.awaits : []
        const number = setAside(change, (unpacked[index] as Unpacked).delivery, placed, awaits)
        outcomes.push({ outcome: 'set-aside', number, ...placed })
      }
      this.sorted.push({ delivery, outcomes })
    }
    return true
  }

  #place(judged: Judgement, isAgain: boolean): Outcome | Reason {
    const change = this.#change
    for (const it of 'accepted' in judged ? [...judged.objected, judged.accepted] : judged.objected) {
      if (isErased(change, it)) {
        schedulePurge(change)
        return { outcome: 'duplicate', id: it.id, erased: true }
      }
      const copy = this.#storedCopy(it)
      if (copy === 'damaged') return { code: 'gateway/damaged', detail: NOT_REPAIRED }
      if (copy === 'repaired') this.repaired.push(it.id)
      if (copy !== 'absent') return { outcome: 'duplicate', id: it.id }
    }
    if ('reason' in judged) return judged.reason
    const { accepted, facts, single } = judged
    const { id, counter } = accepted
    const floor = isAgain ? undefined : trimmedCounterFor(change, accepted)
    if (floor !== undefined) {
      return { code: 'gateway/too-old', detail: `its counter is ${counter}, and those up to ${floor} are trimmed` }
    }
    if (single === undefined) {
      this.#paged.set(id, judged)
    } else if (counter === null) {
      return { code: 'pki/counter-missing', detail: 'a record without a counter needs a batch' }
    } else {
      addSingle(change, isAgain ? { ...accepted, isAgain } : accepted, single.timeMs)
    }
    const findings = this.#tracker.note(accepted, facts)
    return findings.length === 0 ? { outcome: 'accepted', id } : { outcome: 'accepted', id, findings }
  }

  #storedCopy(accepted: Accepted): StoredCopy {
    const { id, counter } = accepted
    // Fast path: a record with a counter that has not been seen cannot be stored already.
    if (counter !== null && !this.#tracker.hasSeen(accepted, counter)) return 'absent'
    return this.#paged.has(id) ? 'intact' : this.#mender.mend(accepted)
  }

  /** Writes the new pages and the tracker's state. @param batchSize maximum number of records in a batch */
  save(batchSize: number): void {
    const paged = [...this.#paged.values()]
    const leaves = paged.map(({ leaf }) => Buffer.from(leaf, 'base64'))
    const records = paged.map(({ accepted }) => accepted)
    addPages(this.#change, records, batchSize, leaves)
    this.#tracker.save()
  }
}
