import { table } from '../../engine/table.js'
import { type CountersRecord, lastCounters, type RecordChain, recordChains } from '../records.js'
import type { OpenSeries } from '../series.js'

/** The end of a chain, with the key that signed last and its counters. An end that pki 2.0.0 wrote lacks them. */
type ChainEnd = RecordChain & { readonly key?: number; readonly counters?: CountersRecord }

const ends = table<ChainEnd>(recordChains.name)

/**
 * Keeps the counters of the key that signed last in the end of the chain, so that a record changes one state key. The
 * counters of the other keys are where pki 2.0.0 has all of them.
 */
export const seriesInChain: OpenSeries = (state, instrument, key) => {
  const end = ends.get(state, instrument)
  const takesOver = end !== undefined && end.key !== key
  return {
    counters: (takesOver ? lastCounters.get(state, [instrument, key]) : end?.counters) ?? {},
    append(ctx, counters) {
      if (takesOver) {
        if (end.key !== undefined) lastCounters.set(ctx.state, [instrument, end.key], end.counters ?? {})
        lastCounters.delete(ctx.state, [instrument, key])
      }
      const counter = (end?.counter ?? 0) + 1
      ends.set(ctx.state, instrument, { counter, counters, key, last: ctx.transaction })
      return { counter, previous: end?.last ?? null }
    },
  }
}
