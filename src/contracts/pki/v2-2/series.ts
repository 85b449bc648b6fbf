import { lastCounters } from '../records.js'
import type { OpenSeries } from '../series.js'
import { ends, seriesInChain } from '../v2-1/series.js'

/** Writes the counters to their own state key, as pki 2.0.0 does, and to the end of the chain, as 2.1.0 does. */
export const seriesInBoth: OpenSeries = (state, instrument, key) => ({
  counters: seriesInChain(state, instrument, key).counters,
  append(ctx, counters) {
    const end = ends.get(state, instrument)
    // After a record of 2.1.0, only the end has the counters of the key that signed it.
    if (end?.key !== undefined && end.key !== key)
      lastCounters.set(ctx.state, [instrument, end.key], end.counters ?? {})
    lastCounters.set(ctx.state, [instrument, key], counters)
    const counter = (end?.counter ?? 0) + 1
    ends.set(ctx.state, instrument, { counter, counters, key, last: ctx.transaction })
    return { counter, previous: end?.last ?? null }
  },
})
