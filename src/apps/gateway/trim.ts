import type { Height, TimeMs } from '../../protocol/types/index.ts'
import type { ArchiveStore } from './archive/archive-store.ts'
import type { Archiver } from './archive/archiver.ts'
import { HoldCache, neededBy } from './archive/holds.ts'
import { expireClosing } from './archive/retention.ts'
import { asidePages, discardAside } from './aside.ts'
import { isoTime } from './http/values.ts'
import type { CommonModules } from './metrics.ts'
import type { Network } from './network.ts'
import { anchorsOf, recordsIn, singlesIn, trimBatch, trimRecord } from './store/anchored.ts'
import { KEYS, RANGES } from './store/keys.ts'
import type { AnchoredGroup } from './store/rows.ts'

/**
 * Deletes data that is older than `--keep`. Ages are measured between the times of proven blocks, so a wrong local
 * clock cannot cause early deletion. Accepted records are never deleted while they are under a hold or not yet
 * anchored.
 */
export class Trimmer {
  readonly #modules: CommonModules
  readonly #network: Network
  readonly #archive: ArchiveStore
  readonly #holds = new HoldCache()
  #newest: { readonly height: Height; readonly timeMs: TimeMs } | undefined
  /**
   * The set-aside entries that are waiting for a timestamp: those numbered below `before`. They already existed when
   * `height` was the newest known block.
   */
  #undated: { readonly before: number; readonly height: Height } | undefined

  constructor(modules: CommonModules, network: Network, archive: ArchiveStore) {
    this.#modules = modules
    this.#network = network
    this.#archive = archive
  }

  /** Timestamps new set-aside entries with the time of a later block. `--keep` measures their age from that time. */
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

  /**
   * Deletes the oldest records and set-aside entries, if they are at least `keepMs` old.
   * @param archiver used to lock the archive while records are deleted
   * @returns whether more may be due
   */
  async trim(keepMs: number, archiver: Archiver): Promise<boolean> {
    const { height } = this.#modules.store.counts
    if (height === null || height === 0) return false
    const untilMs = (await this.#timeOf(height)) - keepMs
    const hasTrimmedRecords = await archiver.exclusively(async () => {
      const hasExpired = await expireClosing(this.#archive, this.#modules, untilMs, this.#holds)
      return hasExpired || (await this.#trimUnclosed(untilMs))
    })
    const hasTrimmedAside = await this.#trimAside(untilMs)
    return hasTrimmedRecords || hasTrimmedAside
  }

  async #timeOf(height: Height): Promise<TimeMs> {
    if (this.#newest?.height !== height) {
      this.#newest = { height, timeMs: Date.parse((await this.#network.client.block(height)).time) }
    }
    return this.#newest.timeMs
  }

  /**
   * Deletes the oldest group of records that are in no closing, if it is due. This happens only if the gateway makes no
   * closings, or if `--keep` is shorter than the interval between them.
   */
  async #trimUnclosed(untilMs: TimeMs): Promise<boolean> {
    const { store, logger, totals, health } = this.#modules
    const key = KEYS.done(store.counts.done.first)
    const done = await store.get(key)
    if (done === undefined || store.counts.done.first < store.counts.closedDone) return false
    const anchors = await store.read((rows) => anchorsOf(rows, done))
    // `anchors` is empty if a recovery or an erasure has removed all of the group's records.
    const [newest] = anchors.toSorted((a, b) => b.height - a.height)
    if (newest !== undefined && newest.timeMs > untilMs) return false
    if (await this.#isHeld(done)) {
      health.warn(
        'held',
        'a held record is not in any closing, so --keep cannot delete records anchored with it or later',
      )
      return false
    }
    await store.update((change) => {
      const { counts } = change
      if ('batch' in done) trimBatch(change, done.batch)
      else for (const single of singlesIn(change, done.ids)) trimRecord(change, single)
      change.delete(key)
      counts.done.first += 1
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

  async #isHeld(done: AnchoredGroup): Promise<boolean> {
    const holds = await this.#archive.holds()
    if (holds.length === 0) return false
    const ids = new Map<string, Set<string>>(holds.map(({ instrument }) => [instrument, new Set()]))
    for await (const records of recordsIn(this.#modules.store, done)) {
      for (const { instrument, id } of records) ids.get(instrument)?.add(id)
    }
    for (const hold of holds) {
      const own = ids.get(hold.instrument)
      if (own === undefined || own.size === 0) continue
      const { records } = await neededBy(this.#archive, hold)
      if (records.some(({ id }) => own.has(id))) return true
    }
    return false
  }

  async #trimAside(untilMs: TimeMs): Promise<boolean> {
    const { store } = this.#modules
    const [oldest] = await store.list(RANGES.asideDates, 1)
    const date = oldest?.[1]
    if (date === undefined || date.timeMs > untilMs) return false
    const { value: page = [] } = await asidePages(store).next()
    const old = page.filter(({ number }) => number < date.before).map(({ number }) => number)
    if (old.length > 0) await discardAside(this.#modules, old, '--keep')
    else await store.update((change) => change.delete(KEYS.asideDate(date.before)))
    return true
  }
}
