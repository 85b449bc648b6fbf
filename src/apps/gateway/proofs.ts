import { EtalonError } from '../../base/errors.js'
import { evictOldest } from '../../base/evict-oldest.js'
import { type EtalonClient, fleetRecordFile, instrumentStateKey } from '../../client/index.js'
import { type PagedTree, treeOf } from './anchoring/batches.js'
import type { ArchivedRecord } from './archive/archive-store.js'
import type { Recoveries } from './recovery/recoveries.js'
import { idPrefix, KEYS, RANGES } from './store/keys.js'
import { type Accepted, type Anchored, type Batch, isPlace, isSingle, type Single } from './store/rows.js'
import { closedRecords } from './store/runs.js'
import { need, type Rows, type Store } from './store/store.js'

/**
 * Maximum number of records that a gateway lists for one instrument and counter.
 * @limit records. Beyond the limit: Further ones are found only by their id.
 */
const SAME_COUNTER_MAX = 64
/** Number of batch trees cached for further proofs. */
const TREES_KEPT = 4

/** A record in the store. */
export interface Found {
  readonly accepted: Accepted
  /** Absent until the record is anchored, and again after a recovery has discarded its block. */
  readonly anchored: Anchored | undefined
  /** Set if the record is anchored in a batch. `index` is its position in the batch's tree. */
  readonly inBatch?: { readonly batch: Batch; readonly index: number }
}

const notAnchored = ({ id }: Accepted): EtalonError =>
  new EtalonError('gateway/not-anchored', `${id} is not anchored yet`)

/** Finds accepted records, and writes their proofs. */
export class Proofs {
  readonly #store: Store
  readonly #client: EtalonClient
  readonly #recoveries: Recoveries
  /** Cached trees, keyed by first page and root, oldest first. */
  readonly #trees = new Map<string, PagedTree>()
  /**
   * Caches the page that was read last, because programs tend to request records in the order in which they sent them.
   */
  #page: readonly (Accepted | null)[] = []

  constructor(store: Store, client: EtalonClient, recoveries: Recoveries) {
    this.#store = store
    this.#client = client
    this.#recoveries = recoveries
  }

  async byId(id: string): Promise<Found | undefined> {
    await this.#recoveries.learnIfStale()
    const found = await this.#stored(id)
    const isLost = found?.anchored !== undefined && this.#recoveries.isLeftBehind(found.anchored)
    return isLost ? { accepted: found.accepted, anchored: undefined } : found
  }

  async #stored(id: string): Promise<Found | undefined> {
    const store = this.#store
    const accepted = await store.read((rows) => this.#find(rows, id), [KEYS.record(id)])
    if (accepted === undefined) return undefined
    if (accepted.place === undefined) return { accepted, anchored: accepted.anchored }
    const [page, index] = accepted.place
    if (page >= store.counts.pages.first) return { accepted, anchored: undefined }
    const [first] = await store.list(RANGES.batchesFrom(page), 1)
    const batch = first?.[1]
    // `--keep` may have deleted the batch in the meantime.
    if (batch === undefined || batch.firstPage > page) return undefined
    const start = (await this.#tree(batch)).starts.get(page) ?? 0
    return { accepted, anchored: batch, inBatch: { batch, index: start + index } }
  }

  #find(rows: Rows, id: string): (ArchivedRecord & Pick<Single, 'anchored'>) | undefined {
    const row = rows.get(KEYS.record(id))
    if (row === 'trimmed') return undefined
    if (isSingle(row)) return row
    if (isPlace(row)) {
      const [page, index] = row
      if (this.#page[index]?.id !== id) this.#page = need(rows, KEYS.page(page))
      return { ...(this.#page[index] as Accepted), place: row }
    }
    const [instrument = '', counter = ''] = id.split('~')
    for (const it of closedRecords(rows, instrument, counter === '' ? null : Number(counter), row?.sequence)) {
      if (it.id === id) return it
    }
    return undefined
  }

  /**
   * Returns an instrument's records with a counter. There can be several if they have different keys or streams, or if
   * the instrument has reused the counter.
   */
  async byCounter(instrument: string, counter: number): Promise<readonly Found[]> {
    const rows = await this.#store.list(RANGES.records(idPrefix(instrument, counter)), SAME_COUNTER_MAX)
    const ids = await this.#store.read((stored) => {
      const all = new Set(rows.map(([key]) => key.slice(KEYS.record('').length)))
      for (const { id } of closedRecords(stored, instrument, counter)) {
        all.add(id)
        if (all.size >= SAME_COUNTER_MAX) break
      }
      return all
    })
    const found = await Promise.all([...ids].sort().map((id) => this.byId(id)))
    return found.filter((it) => it !== undefined)
  }

  /**
   * Returns a record's proof file for `etalon verify`. For a record in a batch, the file includes the instrument's
   * current keys.
   * @throws EtalonError `gateway/not-anchored`, `gateway/busy`
   */
  async proof({ accepted, anchored, inBatch }: Found): Promise<string> {
    if (anchored === undefined) throw notAnchored(accepted)
    this.#recoveries.demandSameViews()
    const { receipt, height } = anchored
    if (inBatch === undefined) return receipt
    const { batch, index } = inBatch
    const path = (await this.#tree(batch)).path(index)
    const state = await this.#client
      .stateFile(instrumentStateKey(accepted.instrument), { minHeight: height })
      .catch((cause: Error) => {
        throw new EtalonError('gateway/busy', `no replica proves the keys of the instrument: ${cause.message}`, {
          cause,
        })
      })
    // Check again, because the replica's response may have revealed a recovery.
    if (this.#recoveries.isLeftBehind(anchored)) throw notAnchored(accepted)
    return fleetRecordFile(accepted, { index, path, receipt, state })
  }

  async #tree(batch: Batch): Promise<PagedTree> {
    // The key includes the first page, because after a recovery, different pages can have the same root.
    const key = `${batch.firstPage} ${batch.root}`
    const tree = this.#trees.get(key) ?? (await treeOf(this.#store, batch))
    this.#trees.set(key, tree)
    evictOldest(this.#trees, TREES_KEPT)
    return tree
  }
}
