import { EtalonError } from '../../base/errors.js'
import {
  compareDecimals,
  type Decimal,
  parseDecimal,
  roundDecimal,
  subtractDecimals,
} from '../../formats/frozen/decimal.js'
import { exactText } from './values.js'

/** Compares the amount on a bill with the signed energy. */

/** How a billed amount relates to the signed energy. Numbers are exact decimal texts. */
export interface BillVerdict {
  readonly billedKWh: string
  /** `matches`: the bill has the signed energy, rounded half up to the places that it states. */
  readonly verdict: 'matches' | 'differs' | 'undecided'
  /** Billed minus signed. `null` if the energy is undecided. */
  readonly differenceKWh: string | null
}

const AMOUNT = /^(\d{1,15})(?:([.,])(\d{1,9}))?\s*(Wh|[kK][wW][hH]|MWh)$/
const POWERS: Readonly<Record<string, number>> = { Wh: -3, MWh: 3 }

/** Reads an amount such as `30 kWh`, `30.25 kWh` or `30,25 kWh`, in kWh. @throws EtalonError `verify/bad-option` */
export function parseBilled(text: string): Decimal {
  const [, whole, mark, fraction = '', unit = ''] = AMOUNT.exec(text.trim()) ?? []
  const bad = (cause: string): EtalonError =>
    new EtalonError('verify/bad-option', `the billed amount ${JSON.stringify(text.slice(0, 64))} ${cause}`, {
      remedy:
        "Write it like '1234.5 kWh': with a decimal point, without separators of thousands, and in Wh, kWh or MWh.",
    })
  if (whole === undefined) throw bad('is not a number with a unit of energy')
  if (mark === ',' && fraction.length === 3 && /^[1-9]\d{0,2}$/.test(whole)) {
    throw bad('has a comma that may separate thousands or decimals')
  }
  return parseDecimal(`${whole}${mark === undefined ? '' : '.'}${fraction}e${POWERS[unit] ?? 0}`) as Decimal
}

/** @param signedKWh `null` if the energy is undecided */
export function compareBill(billed: Decimal, signedKWh: string | null): BillVerdict {
  const billedKWh = exactText(billed)
  if (signedKWh === null) return { billedKWh, verdict: 'undecided', differenceKWh: null }
  // Signed values may have more digits than `parseDecimal` reads.
  const [whole = '', fraction = ''] = signedKWh.split('.')
  const signed = { unscaled: BigInt(whole + fraction), places: fraction.length }
  const isEqual = compareDecimals(billed, roundDecimal(signed, billed.places, 'half-up')) === 0
  return {
    billedKWh,
    verdict: isEqual ? 'matches' : 'differs',
    differenceKWh: exactText(subtractDecimals(billed, signed)),
  }
}
