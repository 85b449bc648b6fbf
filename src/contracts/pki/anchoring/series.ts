import type { Digest } from '../../../protocol/types/index.ts'
import type { MethodContext, StateView } from '../../engine/contract.ts'
import { table } from '../../engine/table.ts'
import { type CountersRecord, lastCounters, type RecordChain, recordChains } from '../records.ts'
import type { Rules } from '../versions.ts'

/** The tail of a chain. It may also hold the number and the counters of the key that signed last. */
type ChainEnd = RecordChain & {
  readonly key?: number
  readonly counters?: CountersRecord
  /** Set if that key has no row of its own, which saves the next record from looking for one. */
  readonly onlyCopy?: true
}

const ends = table<ChainEnd>(recordChains.name)

/** A transaction's position in an instrument's record chain. */
type ChainPlace = { readonly counter: number; readonly previous: Digest | null }

/** The stored state of the records that one key has signed. */
interface Series {
  readonly counters: CountersRecord
  /** Stores the counters, and appends the transaction to the instrument's chain. */
  append(ctx: Pick<MethodContext, 'state' | 'transaction'>, kind: 'record' | 'batch', now: CountersRecord): ChainPlace
}

/**
 * Loads a key's series. Its counters are in a row of their own, in the chain's tail, or in both. Without
 * `storesCountersTwice`, only the key that signed last has them in the tail, and only until the instrument has a batch
 * or a record from before `keepsCountersInChain`. If they are in both places, the tail is never the older one.
 */
export function openSeries(state: StateView, rules: Rules, instrument: string, key: number): Series {
  const end = ends.get(state, instrument)
  const tail =
    rules.keepsCountersInChain && end?.key !== undefined ? { key: end.key, counters: end.counters } : undefined
  return {
    counters: (tail?.key === key ? tail.counters : end && lastCounters.get(state, [instrument, key])) ?? {},
    append(ctx, kind, counters) {
      const isOtherKey = tail !== undefined && tail.key !== key
      // The tail may have the only copy of that key's counters.
      if (isOtherKey) lastCounters.set(ctx.state, [instrument, tail.key], tail.counters ?? {})
      const place = { counter: (end?.counter ?? 0) + 1, previous: end?.last ?? null }
      const { counter } = place
      const last = ctx.transaction
      if (rules.writesOneRow && kind === 'record') {
        // The key's own row would go stale.
        if (end !== undefined && (isOtherKey || end.onlyCopy !== true))
          lastCounters.delete(ctx.state, [instrument, key])
        ends.set(ctx.state, instrument, { counter, counters, key, last, onlyCopy: true })
        return place
      }
      const mayMoveToTail = rules.keepsCountersInChain && kind === 'record' && (end === undefined || tail !== undefined)
      if (rules.storesCountersTwice || !mayMoveToTail) lastCounters.set(ctx.state, [instrument, key], counters)
      else if (isOtherKey) lastCounters.delete(ctx.state, [instrument, key])
      const isInTail = rules.storesCountersTwice || mayMoveToTail
      ends.set(ctx.state, instrument, isInTail ? { counter, counters, key, last } : { counter, last })
      return place
    },
  }
}
