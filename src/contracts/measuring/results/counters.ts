import { assert } from '../../../base/assert.ts'
import type { MutableStateView, StateView } from '../../engine/contract.ts'
import { type Refusing, table } from '../../engine/table.ts'
import type { Rules } from '../versions.ts'
import { lastCounters } from './records.ts'

/**
 * How far a counter may lie below the highest counter that its instrument has used.
 * @limit counters. Beyond the limit: `measuring/counter-used`
 */
const COUNTER_WINDOW = 4_096

const WINDOW_MASK = (1n << BigInt(COUNTER_WINDOW)) - 1n

/** The unused counters below an instrument's highest one. */
type Window = {
  readonly highest: number
  /**
   * The lowest counter with a result, or 0 if the instrument's first result was recorded before contract version 1.3.0.
   */
  readonly lowest: number
  /** A bitmap in hexadecimal. Bit i is set while `highest - 1 - i` is unused. */
  readonly unused: string
}

const windows = table<Window>('counter-windows')

/** Shifts a bitmap after the highest counter has risen by `steps`, dropping the bits that leave the window. */
const shifted = (bits: bigint, steps: number): bigint =>
  steps > COUNTER_WINDOW ? 0n : (bits << BigInt(steps)) & WINDOW_MASK

const lowBits = (count: number): bigint => (1n << BigInt(Math.min(count, COUNTER_WINDOW))) - 1n

/**
 * Returns an instrument's window, or `undefined` if it has no results. Earlier contract versions store only the highest
 * counter, and this version keeps that value up to date in case of a downgrade. If an earlier version raised the
 * highest counter, all counters in between count as used, because there is no record of which ones had a result.
 */
function windowOf(
  state: StateView,
  instrument: string,
): { highest: number; lowest: number; unused: bigint } | undefined {
  const highest = lastCounters.get(state, instrument)
  if (highest === undefined) return undefined
  const stored = windows.get(state, instrument)
  if (stored === undefined) return { highest, lowest: 0, unused: 0n }
  assert(stored.highest <= highest, 'the highest counter never falls')
  return { highest, lowest: stored.lowest, unused: shifted(BigInt(`0x${stored.unused}`), highest - stored.highest) }
}

/**
 * Refuses the call if a counter cannot be used. Otherwise returns how many counter values it skips (`gap`), and whether
 * an earlier result skipped this one (`fillsGap`). The number of missing results is the sum of all gaps, minus the
 * number of results that fill a gap.
 */
export function placeCounter(
  ctx: Refusing<'measuring/counter-used'>,
  rules: Rules,
  instrument: string,
  counter: number,
): { readonly gap: number; readonly fillsGap?: boolean } {
  if (!rules.acceptsLateCounters) {
    const last = lastCounters.get(ctx.state, instrument) ?? counter - 1
    if (counter <= last)
      return ctx.refuse('measuring/counter-used', `${instrument} has a result with the counter ${last}`)
    return { gap: counter - last - 1 }
  }
  const window = windowOf(ctx.state, instrument)
  if (window === undefined) return { gap: 0, fillsGap: false }
  const { highest, lowest, unused } = window
  if (counter > highest) return { gap: counter - highest - 1, fillsGap: false }
  if (highest - counter > COUNTER_WINDOW)
    return ctx.refuse(
      'measuring/counter-used',
      `${counter} is more than ${COUNTER_WINDOW} below ${highest}, the highest counter of ${instrument}`,
    )
  if (counter === highest || ((unused >> BigInt(highest - 1 - counter)) & 1n) === 0n)
    return ctx.refuse('measuring/counter-used', `${instrument} has used the counter ${counter}`)
  return counter < lowest ? { gap: lowest - counter - 1, fillsGap: false } : { gap: 0, fillsGap: true }
}

/** Marks a counter as used. */
export function useCounter(state: MutableStateView, rules: Rules, instrument: string, counter: number): void {
  if (!rules.acceptsLateCounters) {
    lastCounters.set(state, instrument, counter)
    return
  }
  const first = { highest: counter, lowest: counter, unused: lowBits(counter) }
  const { highest, lowest, unused } = windowOf(state, instrument) ?? first
  const steps = counter - highest
  let left = unused
  if (steps > 0) left = shifted(unused, steps) | lowBits(steps - 1)
  if (steps < 0) left = unused & ~(1n << BigInt(-steps - 1))
  const window = { highest: Math.max(highest, counter), lowest: Math.min(lowest, counter), unused: left.toString(16) }
  lastCounters.set(state, instrument, window.highest)
  windows.set(state, instrument, window)
}
