import { type Decimal, roundDecimal } from '../../../metrology/formats/frozen/decimal.ts'
import { withoutNoise } from './bill.ts'
import { exactDecimal, exactText } from './values.ts'

/**
 * Handles the precision of billed amounts in a list. Spreadsheets and JSON drop trailing zeros, so an amount counts as
 * matching only if it matches at the finest precision used in the list. A list may also mix precisions, so an amount
 * counts as differing only if it is wrong at its own precision.
 */

/**
 * Number of decimal places in kWh beyond which digits may be floating-point noise. No bill is meant to be more precise
 * than a tenth of a watt hour.
 */
const STATED_PLACES_MAX = 4
/** Relative error of a single-precision float, with room for the rounding of its last printed digit. */
const FLOAT_ERROR = 2 ** -22

/** Removes floating-point noise from an amount in kWh, as in 18.439999999999998 or 18.440001. */
export function cleanAmount(amount: Decimal): Decimal {
  if (amount.places <= STATED_PLACES_MAX) return amount
  const rounded = exactText(roundDecimal(amount, STATED_PLACES_MAX, 'half-up'))
  const error = Math.abs(Number(exactText(amount)) / Number(rounded) - 1)
  return error > 0 && error < FLOAT_ERROR ? exactDecimal(rounded) : withoutNoise(amount)
}

/** Pads an amount with trailing zeros to at least `places` decimal places. */
export const withPlaces = (amount: Decimal, places: number): Decimal =>
  places <= amount.places ? amount : { unscaled: amount.unscaled * 10n ** BigInt(places - amount.places), places }
