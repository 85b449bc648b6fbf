import { isProblem } from '../formats/frozen/problem.js'
import { namesUser } from '../formats/user.js'
import type { TimeMs } from '../types/index.js'
import { addPages } from './anchoring/batches.js'
import { addSingle } from './anchoring/singles.js'
import { setAside } from './aside.js'
import { GROUP_SIZE } from './inbox.js'
import { type Judgement, type Judging, judge } from './judge.js'
import type { Network } from './network.js'
import { type Accepted, type Delivery, type FindingCode, KEYS, type Mode, type Reason } from './store/rows.js'
import { type Change, need, type Store } from './store/store.js'
import type { Trouble } from './trouble.js'
import { type Unpacked, unpack } from './unpack.js'
import { Watch } from './watch.js'

const USER_ON_LEDGER =
  'records with the id of a user go on the ledger, where every organization keeps them for ever; run without --single'

/** What became of one record of a delivery. */
export type Outcome =
  /** `findings`: what the record reveals, if anything. */
  | { readonly outcome: 'accepted'; readonly id: string; readonly findings?: readonly FindingCode[] }
  /** `erased`: its period is erased, so it is dropped. */
  | { readonly outcome: 'duplicate'; readonly id: string; readonly erased?: true }
  | ({ readonly outcome: 'set-aside'; readonly number: number } & Reason)

export interface Sorted {
  readonly delivery: Delivery
  readonly outcomes: readonly Outcome[]
}

export interface SorterOptions {
  readonly mode: Mode
  /** Most records in a batch. */
  readonly batchSize: number
}

/**
 * Reads deliveries, and passes each record on to be anchored or sets it aside. The same write removes the delivery, so a
 * crash neither loses nor repeats a record.
 */
export class Sorter {
  readonly #options: SorterOptions
  readonly #store: Store
  readonly #network: Network
  readonly #trouble: Trouble

  constructor(options: SorterOptions, store: Store, network: Network, trouble: Trouble) {
    this.#options = options
    this.#store = store
    this.#network = network
    this.#trouble = trouble
  }

  /**
   * Sorts the next group of deliveries. Retries come first, because they are older.
   * @param before first row of the inbox to leave
   * @param nowMs time of the network
   * @returns nothing if none was left
   */
  async sort(before: number, nowMs: TimeMs): Promise<readonly Sorted[]> {
    const { inbox, retries } = this.#store.counts
    if (retries.first === retries.next && inbox.first >= before) return []
    const { organization } = this.#network
    return await this.#store.update((change) => {
      const watch = new Watch(change)
      const judging = { rows: change, watch, organization, nowMs }
      const sorted: Sorted[] = []
      const paged = new Map<string, Accepted>()
      for (let records = 0; records < GROUP_SIZE; ) {
        const deliveries = take(change, before)
        if (deliveries === undefined) break
        for (const delivery of deliveries) {
          const outcomes = unpack(delivery).map((it) =>
            this.#place(change, watch, paged, it, judgeUnpacked(judging, it)),
          )
          records += outcomes.length
          sorted.push({ delivery, outcomes })
        }
      }
      addPages(change, [...paged.values()], this.#options.batchSize)
      watch.save()
      return sorted
    })
  }

  /** @param paged the records for batches by their id, which are written at the end of the change */
  #place(
    change: Change,
    watch: Watch,
    paged: Map<string, Accepted>,
    { delivery }: Unpacked,
    judged: Judgement,
  ): Outcome {
    const aside = (reason: Reason, awaits?: readonly string[]): Outcome => {
      return { outcome: 'set-aside', number: setAside(change, delivery, reason, awaits), ...reason }
    }
    if (judged.kind === 'refused') return aside(judged.reason, judged.awaits)
    const { accepted, signed } = judged
    const { id, counter } = accepted
    if (judged.kind === 'erased') {
      Object.assign(change.counts, { isPurgeDue: true, purgesAsked: change.counts.purgesAsked + 1 })
      return { outcome: 'duplicate', id, erased: true }
    }
    if (judged.kind === 'duplicate' || paged.has(id)) return { outcome: 'duplicate', id }
    const { again } = delivery
    const floor = change.counts.isTrimmed && again === undefined ? change.get(KEYS.floor(accepted)) : undefined
    if (floor !== undefined && counter !== null && counter <= floor) {
      return aside({
        code: 'gateway/too-old',
        detail: `its counter is ${counter}, and those up to ${floor} are trimmed`,
      })
    }
    if ((again ?? this.#options.mode) === 'batch') paged.set(id, accepted)
    else if (counter === null)
      return aside({ code: 'pki/counter-missing', detail: 'a record without a counter needs a batch' })
    else {
      addSingle(change, again === undefined ? accepted : { ...accepted, isAgain: true }, signed.timeMs)
      if (namesUser(accepted.record)) this.#trouble.warn('personal-data', USER_ON_LEDGER)
    }
    const findings = watch.note(accepted, signed)
    return findings.length === 0 ? { outcome: 'accepted', id } : { outcome: 'accepted', id, findings }
  }
}

function judgeUnpacked(judging: Judging, { delivery, read }: Unpacked): Judgement {
  if (!isProblem(read)) return judge(judging, delivery, read)
  return { kind: 'refused', reason: { code: 'gateway/unreadable', detail: read.problem }, awaits: [] }
}

/** Removes the oldest row of deliveries, and returns it. */
function take(change: Change, before: number): readonly Delivery[] | undefined {
  const { counts } = change
  const queue = counts.retries.first < counts.retries.next ? 'retries' : 'inbox'
  if (queue === 'inbox' && counts.inbox.first >= before) return undefined
  const key = KEYS[queue](counts[queue].first++)
  const deliveries = need(change, key)
  change.delete(key)
  counts.unread -= deliveries.length
  return deliveries
}
