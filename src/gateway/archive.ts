import { EtalonError } from '../base/errors.js'
import { type EtalonClient, fleetRecordFile, instrumentStateKey } from '../client/index.js'
import { type PagedTree, treeOf } from './anchoring/batches.js'
import { idPrefix } from './judge.js'
import { type Accepted, type Anchored, type Batch, KEYS, RANGES } from './store/rows.js'
import { need, type Store } from './store/store.js'

/**
 * Records of one instrument with the same counter that a gateway lists.
 * @limit records: Further ones are found only by their id.
 */
const SAME_COUNTER_MAX = 64
/** Trees of batches that are kept for further proofs. */
const TREES_KEPT = 4

/** A record in the store. */
export interface Found {
  readonly accepted: Accepted
  /** Absent while the record waits. */
  readonly anchored: Anchored | undefined
  /** `index`: position in the tree. */
  readonly inBatch?: { readonly batch: Batch; readonly index: number }
}

/** Finds accepted records, and writes their proofs. */
export class Archive {
  readonly #store: Store
  readonly #client: EtalonClient
  /** By root, oldest first. */
  readonly #trees = new Map<string, PagedTree>()
  /** The page that was read last. Programs tend to ask for records in the order in which they sent them. */
  #page: { readonly number: number; readonly records: readonly Accepted[] } | undefined

  constructor(store: Store, client: EtalonClient) {
    this.#store = store
    this.#client = client
  }

  async byId(id: string): Promise<Found | undefined> {
    const store = this.#store
    const row = store.get(KEYS.record(id))
    if (row === undefined || row === 'trimmed') return undefined
    if ('id' in row) return { accepted: row, anchored: row.anchored }
    const [page, index] = row
    if (this.#page?.number !== page) this.#page = { number: page, records: need(store, KEYS.page(page)) }
    const accepted = this.#page.records[index] as Accepted
    if (page >= store.counts.pages.first) return { accepted, anchored: undefined }
    const [[, batch] = []] = await store.list(RANGES.batchesFrom(page), 1)
    // The batch may have been trimmed meanwhile.
    if (batch === undefined || batch.firstPage > page) return undefined
    const start = this.#tree(batch).starts.get(page) ?? 0
    return { accepted, anchored: batch, inBatch: { batch, index: start + index } }
  }

  /** Several records share a counter if they have different keys or streams, or if the instrument has repeated it. */
  async byCounter(instrument: string, counter: number): Promise<readonly Found[]> {
    const rows = await this.#store.list(RANGES.records(idPrefix(instrument, counter)), SAME_COUNTER_MAX)
    const found = await Promise.all(rows.map(([key]) => this.byId(key.slice(KEYS.record('').length))))
    return found.filter((it) => it !== undefined)
  }

  /**
   * Returns the file that `etalon verify` accepts. For a batch, it contains the current keys of the instrument.
   * @throws EtalonError `gateway/not-anchored`, `gateway/busy`
   */
  async proof({ accepted, anchored, inBatch }: Found): Promise<string> {
    if (anchored === undefined) throw new EtalonError('gateway/not-anchored', `${accepted.id} is not anchored yet`)
    const { receipt, height } = anchored
    if (inBatch === undefined) return receipt
    const { batch, index } = inBatch
    const path = this.#tree(batch).path(index)
    const state = await this.#client
      .stateFile(instrumentStateKey(accepted.instrument), { minHeight: height })
      .catch((cause: Error) => {
        throw new EtalonError('gateway/busy', `no replica proves the keys of the instrument: ${cause.message}`, {
          cause,
        })
      })
    return fleetRecordFile(accepted, { index, path, receipt, state })
  }

  #tree(batch: Batch): PagedTree {
    const tree = this.#trees.get(batch.root) ?? treeOf(this.#store, batch)
    this.#trees.set(batch.root, tree)
    const [oldest = ''] = this.#trees.keys()
    if (this.#trees.size > TREES_KEPT) this.#trees.delete(oldest)
    return tree
  }
}
