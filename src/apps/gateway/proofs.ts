import { EtalonError } from '../../base/errors.ts'
import { evictOldest } from '../../base/evict-oldest.ts'
import type { CoreClient } from '../../client/index.ts'
import { fleetRecordFile, instrumentStateKey } from '../records/index.ts'
import { type PagedTree, treeOf } from './anchoring/batches.ts'
import { type ArchivedRecord, hasContent } from './archive/archive-store.ts'
import type { Recoveries } from './recovery/recoveries.ts'
import { isIntactAnchor } from './store/checksums.ts'
import { refuseDamaged } from './store/damage.ts'
import { Inspector } from './store/inspect.ts'
import { idPrefix, KEYS, RANGES } from './store/keys.ts'
import { type Accepted, type Anchored, type Batch, isPlace, isSingle, pagesOf, type Single } from './store/rows.ts'
import { runsWith } from './store/runs.ts'
import type { Rows, Store } from './store/store.ts'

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

/** An intact record, or else the keys of the damaged rows that may hide it. */
interface Lookup {
  readonly accepted?: ArchivedRecord & Pick<Single, 'anchored'>
  readonly damaged: readonly string[]
}

const notAnchored = ({ id }: Accepted): EtalonError =>
  new EtalonError('gateway/not-anchored', `${id} is not anchored yet`)

/** Finds accepted records, and writes their proofs. */
export class Proofs {
  readonly #store: Store
  readonly #client: CoreClient
  readonly #recoveries: Recoveries
  /** Cached trees, keyed by first page and root, oldest first. */
  readonly #trees = new Map<string, PagedTree>()
  /**
   * Caches the page that was read last, because programs tend to request records in the order in which they sent them.
   */
  #page: readonly (Accepted | null)[] = []

  constructor(store: Store, client: CoreClient, recoveries: Recoveries) {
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
    const { accepted, damaged } = await store.read((rows) => this.#find(rows, id), [KEYS.record(id)])
    if (damaged.length > 0) await refuseDamaged(store, damaged)
    if (accepted === undefined) return undefined
    if (accepted.place === undefined) return { accepted, anchored: accepted.anchored }
    const [page, index] = accepted.place
    if (page >= store.counts.pages.first) return { accepted, anchored: undefined }
    const [first] = await store.list(RANGES.batchesFrom(page), 1)
    const batch = first?.[1]
    // `--keep` may have deleted the batch in the meantime.
    if (batch === undefined || batch.firstPage > page) return undefined
    if (!isIntactAnchor(batch)) await refuseDamaged(store, [KEYS.batch(batch.lastPage)])
    const start = (await this.#tree(batch)).starts.get(page) ?? 0
    return { accepted, anchored: batch, inBatch: { batch, index: start + index } }
  }

  #find(rows: Rows, id: string): Lookup {
    const inspector = new Inspector(rows)
    const key = KEYS.record(id)
    if (inspector.damageIn(key) !== undefined) return { damaged: [key] }
    const row = rows.get(key)
    if (row === 'trimmed') return { damaged: [] }
    if (isSingle(row)) return { accepted: row, damaged: [] }
    if (isPlace(row)) {
      const [page, index] = row
      const isIntact = (it: Accepted | null | undefined): it is Accepted =>
        it?.id === id && inspector.isIntactInPage(it, page, index)
      if (!isIntact(this.#page[index])) this.#page = inspector.page(page) ?? []
      const accepted = this.#page[index]
      return isIntact(accepted)
        ? { accepted: { ...accepted, place: row }, damaged: [] }
        : { damaged: [KEYS.page(page)] }
    }
    const [instrument = '', counter = ''] = id.split('~')
    const { records, damaged } = closedRecords(rows, instrument, counter === '' ? null : Number(counter), row?.sequence)
    const accepted = records.find((it) => it.id === id)
    return accepted === undefined ? { damaged } : { accepted, damaged: [] }
  }

  /**
   * Returns an instrument's records with a counter. There can be several if they have different keys or streams, or if
   * the instrument has reused the counter.
   */
  async byCounter(instrument: string, counter: number): Promise<readonly Found[]> {
    const store = this.#store
    const { value: keys = [] } = await store
      .keys(RANGES.records(idPrefix(instrument, counter)), SAME_COUNTER_MAX)
      .next()
    const { records, damaged } = await store.read((rows) => closedRecords(rows, instrument, counter))
    if (damaged.length > 0) await refuseDamaged(store, damaged)
    const ids = new Set([...keys.map((key) => key.slice(KEYS.record('').length)), ...records.map(({ id }) => id)])
    const found = await Promise.all(
      [...ids]
        .slice(0, SAME_COUNTER_MAX)
        .sort()
        .map((id) => this.byId(id)),
    )
    return found.filter((it) => it !== undefined)
  }

  /**
   * Returns a record's proof file for `etalon verify`. For a record in a batch, the file includes the instrument's
   * current keys.
   * @throws EtalonError `gateway/not-anchored`, `gateway/busy`, `gateway/damaged`
   */
  async proof({ accepted, anchored, inBatch }: Found): Promise<string> {
    if (anchored === undefined) throw notAnchored(accepted)
    this.#recoveries.demandSameViews()
    const { receipt, height } = anchored
    if (inBatch === undefined) return receipt
    const { batch, index } = inBatch
    const tree = await this.#tree(batch)
    if (tree.statement.root !== batch.root) {
      this.#trees.clear()
      await refuseDamaged(this.#store, [KEYS.batch(batch.lastPage), ...pagesOf(batch).map(KEYS.page)])
    }
    const path = tree.path(index)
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

/** Returns an instrument's intact closed records with a counter, and the damaged runs that may hide further ones. */
function closedRecords(
  rows: Rows,
  instrument: string,
  counter: number | null,
  sequence?: number,
): { readonly records: readonly ArchivedRecord[]; readonly damaged: readonly string[] } {
  const inspector = new Inspector(rows)
  const records: ArchivedRecord[] = []
  const damaged: string[] = []
  for (const key of runsWith(rows, instrument, counter, sequence)) {
    const { run, altered } = inspector.run(key)
    const own = run?.entries.filter(hasContent).filter((it) => it.counter === counter) ?? []
    const intact = own.filter((it) => !altered.includes(it))
    const mayHide = altered.length > 0 && (intact.length === 0 || intact.length < own.length)
    if (run === undefined ? rows.stored(key) !== undefined : mayHide) damaged.push(key)
    records.push(...intact)
  }
  return { records, damaged }
}
