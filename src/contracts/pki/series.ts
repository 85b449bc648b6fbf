import type { Digest } from '../../protocol/types/index.js'
import type { MethodContext, StateView } from '../engine/contract.js'
import { type CountersRecord, lastCounters, recordChains } from './records.js'

/** Place of a transaction in the chain of an instrument's records. */
export type ChainPlace = { readonly counter: number; readonly previous: Digest | null }

/** What is known of the records that one key has signed. */
export interface Series {
  readonly counters: CountersRecord
  /** Stores the counters, and appends the transaction to the chain of the instrument. */
  append(ctx: Pick<MethodContext, 'state' | 'transaction'>, counters: CountersRecord): ChainPlace
}

/** Reads a series. The versions of the contract keep it in different places. */
export type OpenSeries = (state: StateView, instrument: string, key: number) => Series

/** pki 2.0.0 keeps the counters apart from the end of the chain. */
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
