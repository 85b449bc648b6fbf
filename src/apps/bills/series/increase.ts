import { HOUR_MS } from '../../../base/units.ts'
import { type Decimal, decimalOf } from '../../../metrology/formats/frozen/decimal.ts'
import type { TimeMs } from '../../../protocol/types/index.ts'
import { enclosing, lastUntil } from './counters.ts'
import type { Period, SeriesFindingCode } from './findings.ts'
import { type EnergyQuestion, isWithin, type Report, riseOf, risesSteadily, type Step, type Value } from './sources.ts'

/** Computes the energy of a register that has no transactions, as its increase over a period. */

/** How late a reading may be and still count for a period boundary. Meters sign a few seconds after the full hour. */
const LATE_MS = 60_000

/** Lower and upper bounds on an energy, in kWh. */
export interface Bounds {
  readonly least: Decimal
  /** `undefined` if the records establish no upper bound. */
  readonly most: Decimal | undefined
}

/**
 * Returns the index of the value to use for a period boundary, or the reason why there is none. Adjacent periods use
 * the same value, so their energies add up.
 */
function valueAt(values: readonly Value[], boundaryMs: TimeMs): number | SeriesFindingCode {
  const index = lastUntil(values, boundaryMs)
  const value = values[index]
  const next = values[index + 1]
  if (value?.timeMs === boundaryMs) return index
  if (next === undefined) return value === undefined ? 'begin-unproven' : 'end-unproven'
  const isConnected = value?.breaks === next.breaks
  const lateMs = next.timeMs - boundaryMs
  if (lateMs <= LATE_MS && (!isConnected || lateMs < boundaryMs - value.timeMs)) return index + 1
  if (isConnected) return index
  return value === undefined ? 'begin-unproven' : 'counter-gap'
}

/** Returns the steps between the values at the period's two boundaries, or the reason why a boundary has no value. */
export function increase(
  values: readonly Value[],
  { asked, inPlace }: EnergyQuestion,
  report: Report,
): readonly Step[] | SeriesFindingCode {
  const begin = valueAt(values, inPlace.fromMs)
  const end = valueAt(values, inPlace.toMs)
  // A meter signs nothing before it is installed or after it is removed, so use its first or last value for such a
  // boundary.
  const low = begin === 'begin-unproven' && inPlace.fromMs !== asked.fromMs ? 0 : begin
  const high = end === 'end-unproven' && inPlace.toMs !== asked.toMs ? values.length - 1 : end
  if (typeof low === 'string') return low
  if (typeof high === 'string') return high
  // Reject a clock that jumped past the period's end and then back into it, because the later readings in the period
  // would be left out.
  if (values.slice(high + 1).some(({ timeMs }) => isWithin(timeMs, inPlace))) return 'counter-restarted'
  const first = values[low] as Value
  const last = values[high] as Value
  if (Math.abs(first.timeMs - inPlace.fromMs) > HOUR_MS) report('boundary-apart', first)
  if (Math.abs(last.timeMs - inPlace.toMs) > HOUR_MS) report('boundary-apart', last)
  return values.slice(low + 1, high + 1).map((value, index) => [values[low + index] as Value, value])
}

/**
 * Bounds the energy used in a period. A register never decreases, so the energy is at least the increase within the
 * period, and at most the increase between the nearest values around it. Returns `undefined` if these values decrease,
 * go back in time, have errors, or come from different meters.
 */
export function boundsOfIncrease(values: readonly Value[], period: Period): Bounds | undefined {
  const [low, high] = enclosing(values, period)
  const around = values.slice(Math.max(0, low), high + 1)
  if (!risesSteadily(around)) return undefined
  const within = around.filter(({ timeMs }) => isWithin(timeMs, period))
  const rise = (some: readonly Value[]): Decimal =>
    some[0] === undefined ? decimalOf(0) : riseOf([some[0], some.at(-1) as Value])
  return { least: rise(within), most: low >= 0 && high < values.length ? rise(around) : undefined }
}
