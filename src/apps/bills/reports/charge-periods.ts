import type { ChargeDetail } from '../../../metrology/formats/containers/charge-detail.ts'
import {
  compareDecimals,
  type Decimal,
  decimalOf,
  parseDecimal,
  subtractDecimals,
} from '../../../metrology/formats/frozen/decimal.ts'
import { cleanAmount } from '../series/precision.ts'
import { exactDecimal, exactText, sumOf } from '../series/values.ts'
import type { RecordsBill } from './records-bill.ts'

/**
 * A mismatch between the signed session and the energy or the hours in an OCPI record's charging periods. The price is
 * computed from those volumes.
 */
export interface PeriodsFinding {
  readonly verdict: 'differs' | 'undecided'
  /** A sentence that describes the mismatch, including the figures. */
  readonly problem: string
}

/** Checks that the periods bill no more than the meter signed. Returns `undefined` if there is nothing to report. */
export function comparePeriods(detail: ChargeDetail, energy: RecordsBill): PeriodsFinding | undefined {
  // A credit record may negate its volumes.
  const parsed = detail.periodEnergies.map((it) =>
    parseDecimal(detail.credits === undefined ? it : it.replace(/^-/, '')),
  )
  if (!parsed.every((it) => it !== undefined))
    return { verdict: 'undecided', problem: 'The ENERGY volume of a charging period is not a number.' }
  const volumes = parsed.map(cleanAmount)
  const charged = volumes.filter(({ unscaled }) => unscaled > 0n)
  const total = sumOf(charged)
  if (energy.verdict === 'matches' && !exceeds(total, energy.billedKWh)) return undefined

  const start = `Its charging periods add up to ${exactText(total)} kWh`
  const lowestAsWritten = sumOf(volumes.map((it) => lowestRoundedTo(it, it.places)))
  if (exceeds(lowestAsWritten, energy.mostKWh))
    return { verdict: 'differs', problem: `${start}, but the signed values allow at most ${energy.mostKWh} kWh.` }
  // Compare again, more strictly. Use the finest precision among the volumes, because JSON drops trailing zeros. Ignore
  // negative periods, because they may have a different tariff and so must not offset an excess.
  const places = volumes.reduce((finest, it) => Math.max(finest, it.places), 0)
  if (!exceeds(sumOf(charged.map((it) => lowestRoundedTo(it, places))), energy.signedKWh)) return undefined
  return { verdict: 'undecided', problem: `${start}, but the meter signed ${energy.signedKWh} kWh.` }
}

const exceeds = (amount: Decimal, limitKWh: string | null): boolean =>
  limitKWh !== null && compareDecimals(amount, exactDecimal(limitKWh)) > 0

/**
 * Returns the lowest energy that rounds to `volume` at the given number of decimal places. As on a bill, the tolerance
 * is at least half a watt hour, even if there are more than three places.
 */
const lowestRoundedTo = (volume: Decimal, places: number): Decimal =>
  volume.unscaled === 0n ? volume : subtractDecimals(volume, decimalOf(5, Math.min(places, 3) + 1))
