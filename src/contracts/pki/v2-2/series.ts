import type { OpenSeries } from '../anchoring/series.ts'
import { lastCounters } from '../records.ts'
import { ends, seriesInChain } from '../v2-1/series.ts'

/**
 * The layout of pki 2.2.0. It writes the counters both to their own state key, like 2.0.0, and to the chain's tail,
 * like 2.1.0.
 */
export const seriesInBoth: OpenSeries = (state, instrument, key) => ({
  counters: seriesInChain(state, instrument, key).counters,
  append(ctx, counters) {
    const end = ends.get(state, instrument)
    // If the last record was anchored by 2.1.0, its key's counters exist only in the tail, so save them first.
    if (end?.key !== undefined && end.key !== key)
      lastCounters.set(ctx.state, [instrument, end.key], end.counters ?? {})
    lastCounters.set(ctx.state, [instrument, key], counters)
    const counter = (end?.counter ?? 0) + 1
    ends.set(ctx.state, instrument, { counter, counters, key, last: ctx.transaction })
    return { counter, previous: end?.last ?? null }
  },
})
