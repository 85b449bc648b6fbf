import { EtalonError } from '../../../base/errors.ts'
import {
  type ArchivedRecord,
  type ArchiveStore,
  covers,
  hasContent,
  overlaps,
  type Selection,
} from './archive-store.ts'
import { select } from './select.ts'
import { planSeries } from './series.ts'

/**
 * Determines which records a hold protects: those in its period, and the neighbouring records needed to write a series
 * for that period.
 */

/**
 * Plans the series for a hold's period. Resolves to `undefined` if no series can be written, for example because the
 * period is too long or its closings are not on the ledger. The records are protected either way.
 */
const planOf = (store: ArchiveStore, hold: Selection): ReturnType<typeof planSeries> =>
  planSeries(store, hold).catch((error: unknown) => {
    if (error instanceof EtalonError && /^(?:gateway\/not-|proof\/)/.test(error.code)) return undefined
    throw error
  })

/** The records that a hold's series will need once all closings are on the ledger. */
export interface Needed {
  readonly records: readonly ArchivedRecord[]
  /** Sequence numbers of the closings that contain such records but are not on the ledger yet. */
  readonly unpublished: readonly number[]
  readonly plan: Awaited<ReturnType<typeof planSeries>>
}

export async function neededBy(store: ArchiveStore, hold: Selection): Promise<Needed> {
  const plan = await planOf(store, hold)
  const candidates: ArchivedRecord[] = [...(plan?.shown ?? [])]
  for await (const it of store.unclosed(hold.instrument)) candidates.push(it)
  const sequences = new Map<ArchivedRecord, number>()
  for (const summary of (await store.summaries(hold.instrument)).toReversed()) {
    if ((await store.closing(summary.sequence))?.final !== undefined) break
    const run = await store.run(hold.instrument, summary)
    for (const it of run?.entries.filter(hasContent) ?? []) sequences.set(it, summary.sequence)
  }
  const all = [...candidates, ...sequences.keys()]
  const { shown } = select(all, hold)
  const records = all.filter((it) => shown.has(it) || covers(hold, it))
  return { records, unpublished: records.flatMap((it) => sequences.get(it) ?? []), plan }
}

/**
 * Returns whether an erasure conflicts with a hold. It does if it would remove a record that the hold protects. It also
 * does if it starts exactly where the hold ends, because the gateway would then reject the held period's final reading.
 */
export async function isAgainstHold(store: ArchiveStore, erasure: Selection, hold: Selection): Promise<boolean> {
  if (hold.instrument !== erasure.instrument) return false
  if (hold.fromMs < erasure.toMs && hold.toMs >= erasure.fromMs) return true
  const { records } = await neededBy(store, hold)
  if (records.some((it) => covers(erasure, it))) return true
  // A record without a plausible signed time is covered by a period that contains either its stated time or its arrival
  // time. It can therefore belong to both periods, even though they do not overlap.
  const isOfBoth = (it: ArchivedRecord): boolean => covers(hold, it) && covers(erasure, it)
  for (const summary of await store.summaries(hold.instrument)) {
    if (!overlaps(hold, summary) || !overlaps(erasure, summary)) continue
    if ((await store.run(hold.instrument, summary))?.entries.filter(hasContent).some(isOfBoth)) return true
  }
  return false
}

/** The closings that a hold needs: those after `base`, up to `last`. */
export interface HeldClosings {
  readonly instrument: string
  readonly base: number
  readonly last: number
}

/** Caches the closings that each hold needs, because finding them takes many reads. A new closing clears the cache. */
export class HoldCache {
  #state = ''
  #byHold = new Map<string, HeldClosings>()

  async closingsHeld(store: ArchiveStore): Promise<readonly HeldClosings[]> {
    const holds = await store.holds()
    if (holds.length === 0) return []
    const { closed } = await store.state()
    const state = `${closed} ${(await store.closing(closed))?.final?.digest}`
    const known = state === this.#state ? this.#byHold : new Map<string, HeldClosings>()
    const byHold = new Map<string, HeldClosings>()
    for (const hold of holds) {
      const name = `${hold.instrument} ${hold.fromMs} ${hold.toMs}`
      byHold.set(name, known.get(name) ?? (await closingsOf(store, hold)))
    }
    this.#state = state
    this.#byHold = byHold
    return [...byHold.values()]
  }
}

async function closingsOf(store: ArchiveStore, hold: Selection): Promise<HeldClosings> {
  const own = (await store.summaries(hold.instrument)).filter((it) => overlaps(hold, it))
  const { plan, unpublished } = await neededBy(store, hold)
  const sequences = [...own.map(({ sequence }) => sequence), ...new Set(unpublished)]
  const base = Math.min(Math.min(...sequences) - 1, plan?.base ?? Number.POSITIVE_INFINITY)
  return { instrument: hold.instrument, base, last: Math.max(...sequences, plan?.last.sequence ?? 0) }
}
