import type { Height, TimeMs } from '../types/index.js'
import { asidePages, discardAside } from './aside.js'
import { isoTime } from './http/values.js'
import type { Observed } from './metrics.js'
import type { Network } from './network.js'
import { type Accepted, type Anchored, type Batch, type Done, KEYS, RANGES, type Single } from './store/rows.js'
import { type Change, need, type Rows } from './store/store.js'

/**
 * Deletes what is older than `--keep`. An age is the time between two proven blocks, so the clock of this machine has no
 * say in it. Waiting records always stay.
 */
export class Trimmer {
  readonly #modules: Observed
  readonly #network: Network
  #newest: { readonly height: Height; readonly timeMs: TimeMs } | undefined
  /** The entries below `before` were set aside before any block above `height` was known. */
  #undated: { readonly before: number; readonly height: Height } | undefined

  constructor(modules: Observed, network: Network) {
    this.#modules = modules
    this.#network = network
  }

  /** Gives the entries that were set aside the time of a later block, from which their age counts. */
  async dateAside(): Promise<void> {
    const { store } = this.#modules
    const { nextAside, datedAside, height } = store.counts
    if (height === null || nextAside === datedAside) return
    this.#undated ??= { before: nextAside, height }
    const { before } = this.#undated
    if (height <= this.#undated.height) return
    const timeMs = await this.#timeOf(height)
    await store.update((change) => {
      change.put(KEYS.asideDate(before), { before, timeMs })
      change.counts.datedAside = before
    })
    this.#undated = undefined
  }

  /** Deletes the oldest records and entries, if they have reached an age. @returns whether more may be due */
  async trim(keepMs: number): Promise<boolean> {
    const { height } = this.#modules.store.counts
    if (height === null || height === 0) return false
    const untilMs = (await this.#timeOf(height)) - keepMs
    return [await this.#trimAnchored(untilMs), await this.#trimAside(untilMs)].includes(true)
  }

  async #timeOf(height: Height): Promise<TimeMs> {
    if (this.#newest?.height !== height) {
      this.#newest = { height, timeMs: Date.parse((await this.#network.client.block(height)).time) }
    }
    return this.#newest.timeMs
  }

  async #trimAnchored(untilMs: TimeMs): Promise<boolean> {
    const { store, logger, totals } = this.#modules
    const key = KEYS.done(store.counts.done.first)
    const done = store.get(key)
    if (done === undefined) return false
    // A row has none after a recovery has taken all its records.
    const newest = anchorsOf(store, done).sort((a, b) => b.height - a.height)[0]
    if (newest !== undefined && newest.timeMs > untilMs) return false
    await store.update((change) => {
      const { counts } = change
      if ('batch' in done) forgetBatch(change, done.batch)
      else for (const id of done.ids) forget(change, need(change, KEYS.record(id)) as Single)
      change.delete(key)
      counts.done.first += 1
      counts.isTrimmed = true
      counts.trimmedHeight = Math.max(counts.trimmedHeight, newest?.height ?? 0)
    })
    if (newest === undefined) return true
    const which =
      'batch' in done
        ? { records: done.batch.count, root: done.batch.root }
        : { records: done.ids.length, ids: done.ids.join(' ') }
    totals.deleted.record += which.records
    logger.info(
      { ...which, height: newest.height, anchored: isoTime(newest.timeMs) },
      'deleted records and their proofs',
    )
    return true
  }

  async #trimAside(untilMs: TimeMs): Promise<boolean> {
    const { store } = this.#modules
    const [[, date] = []] = await store.list(RANGES.asideDates, 1)
    if (date === undefined || date.timeMs > untilMs) return false
    const { value: page = [] } = await asidePages(store).next()
    const old = page.filter(({ number }) => number < date.before).map(({ number }) => number)
    if (old.length > 0) await discardAside(this.#modules, old, '--keep')
    else await store.update((change) => change.delete(KEYS.asideDate(date.before)))
    return true
  }
}

function anchorsOf(rows: Rows, done: Done): Anchored[] {
  if ('batch' in done) return [need(rows, KEYS.batch(done.batch.lastPage))]
  return done.ids.map((id) => (need(rows, KEYS.record(id)) as Required<Single>).anchored)
}

function forgetBatch(change: Change, { firstPage, lastPage }: Batch): void {
  for (let page = firstPage; page <= lastPage; page++) {
    for (const accepted of need(change, KEYS.page(page))) forget(change, accepted)
    change.delete(KEYS.page(page))
    change.delete(KEYS.leaves(page))
  }
  change.delete(KEYS.batch(lastPage))
}

/** Keeps only what refuses the record if it arrives again: the highest counter, or else its id. */
function forget(change: Change, accepted: Accepted): void {
  const { id, counter } = accepted
  if (counter === null) {
    change.put(KEYS.record(id), 'trimmed')
    return
  }
  change.delete(KEYS.record(id))
  change.put(KEYS.floor(accepted), Math.max(counter, change.get(KEYS.floor(accepted)) ?? 0))
}
