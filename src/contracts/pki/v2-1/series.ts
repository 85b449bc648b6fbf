import { table } from '../../engine/table.ts'
import { type OpenSeries, seriesApart } from '../anchoring/series.ts'
import { type CountersRecord, lastCounters, type RecordChain, recordChains } from '../records.ts'

/** The tail of a chain. It may also hold the number and the counters of the key that signed last. */
type ChainEnd = RecordChain & { readonly key?: number; readonly counters?: CountersRecord }

export const ends = table<ChainEnd>(recordChains.name)

/**
 * The layout of pki 2.1.0. The counters of the key that signed last are stored in the chain's tail, so that anchoring a
 * record changes only one state key. The other keys' counters stay in the 2.0.0 table. An instrument that has a batch,
 * or a record anchored by 2.0.0, keeps the 2.0.0 layout.
 */
export const seriesInChain: OpenSeries = (state, instrument, key) => {
  const end = ends.get(state, instrument)
  if (end !== undefined && end.key === undefined) return seriesApart(state, instrument, key)
  const otherKey = end?.key === key ? undefined : end?.key
  return {
    counters: (otherKey === undefined ? end?.counters : lastCounters.get(state, [instrument, key])) ?? {},
    append(ctx, counters) {
      if (otherKey !== undefined) {
        lastCounters.set(ctx.state, [instrument, otherKey], end?.counters ?? {})
        lastCounters.delete(ctx.state, [instrument, key])
      }
      const counter = (end?.counter ?? 0) + 1
      ends.set(ctx.state, instrument, { counter, counters, key, last: ctx.transaction })
      return { counter, previous: end?.last ?? null }
    },
  }
}

/** The layout for batches in pki 2.1.0. It permanently moves an instrument's counters out of the chain's tail. */
export const seriesOfBatches: OpenSeries = (state, instrument, key) => ({
  counters: seriesInChain(state, instrument, key).counters,
  append(ctx, counters) {
    const end = ends.get(state, instrument)
    if (end?.key !== undefined) lastCounters.set(ctx.state, [instrument, end.key], end.counters ?? {})
    return seriesApart(state, instrument, key).append(ctx, counters)
  },
})
