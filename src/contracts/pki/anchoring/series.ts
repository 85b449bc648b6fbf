import type { Digest } from '../../../protocol/types/index.ts'
import type { MethodContext, StateView } from '../../engine/contract.ts'
import { type CountersRecord, lastCounters, recordChains } from '../records.ts'

/** A transaction's position in an instrument's record chain. */
export type ChainPlace = { readonly counter: number; readonly previous: Digest | null }

/** The stored state of the records that one key has signed. */
export interface Series {
  readonly counters: CountersRecord
  /** Stores the counters, and appends the transaction to the instrument's chain. */
  append(ctx: Pick<MethodContext, 'state' | 'transaction'>, counters: CountersRecord): ChainPlace
}

/** Loads a series. Each contract version has its own storage layout. */
export type OpenSeries = (state: StateView, instrument: string, key: number) => Series

/** The layout of pki 2.0.0, which stores the counters separately from the chain's tail. */
export const seriesApart: OpenSeries = (state, instrument, key) => ({
  counters: lastCounters.get(state, [instrument, key]) ?? {},
  append(ctx, counters) {
    lastCounters.set(ctx.state, [instrument, key], counters)
    const end = recordChains.get(state, instrument)
    const counter = (end?.counter ?? 0) + 1
    recordChains.set(ctx.state, instrument, { counter, last: ctx.transaction })
    return { counter, previous: end?.last ?? null }
  },
})
