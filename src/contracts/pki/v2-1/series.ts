import { table } from '../../engine/table.js'
import { type CountersRecord, lastCounters, type RecordChain, recordChains } from '../records.js'
import { type OpenSeries, seriesApart } from '../series.js'

/** The end of a chain. It may also hold the key that signed last, and its counters. */
type ChainEnd = RecordChain & { readonly key?: number; readonly counters?: CountersRecord }

export const ends = table<ChainEnd>(recordChains.name)

/**
 * Keeps the counters of the key that signed last in the end of the chain, so that a record changes one state key. Those of
 * the other keys are where pki 2.0.0 has all of them. Programs of release 0.1.0 read them there, so they stay there for an
 * instrument that has a record of 2.0.0, or a batch.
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

/** Moves the counters out of the end of the chain, for good. */
export const seriesOfBatches: OpenSeries = (state, instrument, key) => ({
  counters: seriesInChain(state, instrument, key).counters,
  append(ctx, counters) {
    const end = ends.get(state, instrument)
    if (end?.key !== undefined) lastCounters.set(ctx.state, [instrument, end.key], end.counters ?? {})
    return seriesApart(state, instrument, key).append(ctx, counters)
  },
})
