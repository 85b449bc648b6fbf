import { formatDecimal, tenTo } from './decimal.ts'

/** Values as binary meter protocols encode them: an integer, a power of ten and a unit code (IEC 62056-6-2). */

/** Units in D-SI notation, keyed by unit code. */
const UNITS: ReadonlyMap<number, string> = new Map([
  [7, '\\second'],
  [8, '\\degree'],
  [9, '\\degreecelsius'],
  [13, '\\metre\\tothe{3}'],
  [27, '\\watt'],
  [28, '\\volt\\ampere'],
  [30, '\\watt\\hour'],
  [31, '\\volt\\ampere\\hour'],
  [33, '\\ampere'],
  [35, '\\volt'],
  [38, '\\ohm'],
  [44, '\\hertz'],
  [255, '\\one'],
])

/** Returns `undefined` for units that are not in the table. */
export const dlmsUnit = (code: number): string | undefined => UNITS.get(code)

/** Largest accepted magnitude of a scaler, which is a value's power of ten. Real meters use -4 to 3. */
export const DLMS_SCALER_MAX = 18

/** Returns value × 10^scaler as an exact decimal number, or `undefined` if the power is out of range. */
export function scaledValue(value: bigint, scaler: number): string | undefined {
  if (!Number.isInteger(scaler) || scaler > DLMS_SCALER_MAX || scaler < -DLMS_SCALER_MAX) return undefined
  if (scaler >= 0) return formatDecimal({ unscaled: value * tenTo(scaler), places: 0 })
  return formatDecimal({ unscaled: value, places: -scaler })
}
