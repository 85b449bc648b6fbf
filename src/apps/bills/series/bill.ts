import { EtalonError } from '../../../base/errors.ts'
import {
  compareDecimals,
  type Decimal,
  decimalOf,
  multiplyDecimals,
  parseDecimal,
  roundDecimal,
  subtractDecimals,
} from '../../../metrology/formats/frozen/decimal.ts'
import { type SeriesEnergy, sumOfAll } from './energy.ts'
import { exactDecimal, exactText, sumOf } from './values.ts'

/** Compares the amount on a bill with the signed energy. */

/** The result of comparing a billed amount with the signed energy. Numbers are exact decimal strings. */
export interface BillVerdict {
  readonly billedKWh: string
  /**
   * The value of an amount such as `3.900` if its point is a thousands separator. Present only if that interpretation
   * seems to be the intended one.
   */
  readonly asThousandsKWh?: string
  /**
   * `matches` if the billed amount equals one of the following, at the bill's number of decimal places:
   * - the signed energy, rounded half up
   * - the sum of the charges, each rounded half up
   * - the difference of the two readings, both truncated or both rounded (for a single charge, to whole Wh)
   *
   * `differs` if no energy between `leastKWh` and `mostKWh` yields the billed amount, so that neither a missing record
   * nor rounding can explain it.
   */
  readonly verdict: 'matches' | 'differs' | 'undecided'
  /**
   * Billed minus signed energy. If there is no signed energy, the nearer of `leastKWh` and `mostKWh` is used instead.
   * `null` if the verdict is `undecided`.
   */
  readonly differenceKWh: string | null
  /** Bounds on the energy over the whole period. A bound is `null` if the records do not establish it. */
  readonly leastKWh: string | null
  readonly mostKWh: string | null
}

/** The amount on a bill in kWh, with as many decimal places as the bill states. */
export interface Billed extends Decimal {
  /** The value of an amount such as `3.500` if its point is a thousands separator. */
  readonly asThousands?: Decimal
}

/** The ways in which a supplier may shorten meter readings. A bill uses the same one for all its readings. */
const READING_ROUNDINGS = ['down', 'half-up'] as const
type ReadingRounding = (typeof READING_ROUNDINGS)[number]

const AMOUNT = /^(\d{1,15})(?:([.,])(\d{1,24}))?\s*(Wh|[kK][wW][hH]|MWh)$/
const POWERS: Readonly<Record<string, number>> = { Wh: -3, MWh: 3 }

/**
 * Reads an amount such as `30 kWh`, `30.25 kWh` or `30,25 kWh`, and converts it to kWh.
 * @throws EtalonError `verify/bad-option`
 */
export function parseBilled(text: string): Billed {
  const [, whole, mark, fraction = '', unit = ''] = AMOUNT.exec(text.trim()) ?? []
  const bad = (cause: string): EtalonError =>
    new EtalonError('verify/bad-option', `the billed amount ${JSON.stringify(text.slice(0, 64))} ${cause}`, {
      remedy: "Write it like '1234.5 kWh': with a decimal point, without thousands separators, and in Wh, kWh or MWh.",
    })
  if (whole === undefined) throw bad('is not a number with a unit of energy')
  const maySeparateThousands = fraction.length === 3 && /^[1-9]\d{0,2}$/.test(whole)
  if (mark === ',' && maySeparateThousands)
    throw bad(
      `has a comma that may separate thousands or decimals: ${whole}${fraction} or ${whole}.${fraction} ${unit}`,
    )
  const inKWh = (number: string): Decimal => parseDecimal(`${number}e${POWERS[unit] ?? 0}`) as Decimal
  const amount = withoutNoise(inKWh(`${whole}${mark === undefined ? '' : '.'}${fraction}`))
  return maySeparateThousands ? { ...amount, asThousands: inKWh(whole + fraction) } : amount
}

/**
 * Rounds an amount with more than nine decimal places to six. Such digits are floating-point noise, for example from a
 * backend that subtracted two readings.
 */
export const withoutNoise = (amount: Decimal): Decimal =>
  amount.places > 9 ? exactDecimal(exactText(roundDecimal(amount, 6, 'half-up'))) : amount

/**
 * Compares a bill with the total energy of its meters.
 * @param energies one entry per meter, or `null` if the meter lacks the billed register
 * @param isCovered whether the energies cover the whole period
 */
export function compareBill(billed: Billed, energies: readonly (SeriesEnergy | null)[], isCovered = true): BillVerdict {
  const signed = total(energies, 'kWh')
  const least = total(energies, 'leastKWh')
  const most = isCovered ? total(energies, 'mostKWh') : undefined
  const judge = (stated: Decimal): BillVerdict['verdict'] => {
    // Ignore digits that are finer than both one watt hour and the precision of the signed energy.
    const places = Math.min(stated.places, Math.max(3, signed?.places ?? stated.places))
    const rounded = (value: Decimal): Decimal => roundDecimal(value, places, 'half-up')
    /**
     * Compares the billed amount with each total that a correct bill could state: the exact one, and those computed
     * from rounded parts.
     */
    const compare = (exact: Decimal, figure: Figure): number[] => {
      const ofParts = READING_ROUNDINGS.map((rounding) =>
        sumOf(energies.map((it) => fromRoundedParts(it as SeriesEnergy, figure, places, rounding))),
      )
      return [exact, ...ofParts].map((it) => compareDecimals(rounded(stated), rounded(it)))
    }
    if (signed !== undefined && compare(signed, 'kWh').includes(0)) return 'matches'
    if (places === 3 && isInWholeWh(rounded(stated), energies)) return 'matches'
    const isBelow = least !== undefined && compare(least, 'leastKWh').every((it) => it < 0)
    const isAbove = most !== undefined && compare(most, 'mostKWh').every((it) => it > 0)
    return isBelow || isAbove ? 'differs' : 'undecided'
  }
  const own = judge(billed)
  const fitsAsThousands = billed.asThousands !== undefined && judge(billed.asThousands) !== 'differs'
  const verdict = own === 'differs' && fitsAsThousands ? 'undecided' : own
  const nearest = signed ?? (least !== undefined && compareDecimals(billed, least) < 0 ? least : most)
  const isFarTooLow = least !== undefined && compareDecimals(multiplyDecimals(billed, decimalOf(10)), least) < 0
  const meant = verdict !== own || isFarTooLow ? billed.asThousands : undefined
  return {
    billedKWh: exactText(billed),
    ...(meant && { asThousandsKWh: exactText(meant) }),
    verdict,
    differenceKWh:
      verdict === 'undecided' || nearest === undefined ? null : exactText(subtractDecimals(billed, nearest)),
    leastKWh: least === undefined ? null : exactText(least),
    mostKWh: most === undefined ? null : exactText(most),
  }
}

/**
 * Returns whether the amount for a single charge equals the difference of its readings in whole Wh. OCPP transmits
 * readings truncated or rounded to whole Wh, and a backend bills their difference.
 */
function isInWholeWh(amount: Decimal, [energy, ...others]: readonly (SeriesEnergy | null)[]): boolean {
  if (others.length > 0 || energy?.basis !== 'transactions' || energy.steps.length !== 1) return false
  return READING_ROUNDINGS.some((it) => compareDecimals(amount, betweenReadings(energy, 3, it)) === 0)
}

function betweenReadings({ first, last }: SeriesEnergy, places: number, rounding: ReadingRounding): Decimal {
  const shown = (value: SeriesEnergy['first']): Decimal =>
    roundDecimal(exactDecimal(value?.kWh ?? ''), places, rounding)
  return subtractDecimals(shown(last), shown(first))
}

const ROUNDING = { kWh: 'half-up', leastKWh: 'down', mostKWh: 'up' } as const
type Figure = keyof typeof ROUNDING

function figureOf(energy: SeriesEnergy | null, figure: Figure): Decimal | undefined {
  const text = figure === 'kWh' ? energy?.kWh : energy?.range?.[figure]
  return text ? exactDecimal(text) : undefined
}

/** Sums one figure over all energies. Returns `undefined` if any of them lacks it. */
export const total = (energies: readonly (SeriesEnergy | null)[], figure: Figure): Decimal | undefined =>
  sumOfAll(energies.map((it) => figureOf(it, figure)))

/** Computes a total as many bills do: by rounding each charge, or by subtracting truncated or rounded readings. */
function fromRoundedParts(energy: SeriesEnergy, figure: Figure, places: number, readings: ReadingRounding): Decimal {
  const { basis, first, kWh, range, charges } = energy
  const isExact = figure === 'kWh' || (kWh === range?.leastKWh && kWh === range.mostKWh)
  if (basis === 'register' && isExact && first !== null) return betweenReadings(energy, places, readings)
  const round = (value: Decimal): Decimal => roundDecimal(value, places, ROUNDING[figure])
  const parts = charges.map((it) => exactDecimal(it[figure] ?? '0'))
  const rest = subtractDecimals(figureOf(energy, figure) as Decimal, sumOf(parts))
  // Each lost record may be a separate charge that the bill has rounded up, so allow for that in the upper bound.
  const lost = basis === 'transactions' && figure === 'mostKWh' ? lostRecordsMax(energy) : 0
  const unknown = lost > 0 ? lost - 1 + charges.filter(({ whole }) => !whole).length : 0
  return round(sumOf([...parts.map(round), rest, decimalOf(unknown, places)]))
}

/**
 * Returns an upper bound on the number of lost records. If the counters do not give that number, it assumes the worst
 * case: one lost record for each watt hour that no known charge accounts for.
 */
function lostRecordsMax(energy: SeriesEnergy): number {
  if (energy.missingRecords !== null) return energy.missingRecords
  const known = energy.charges.map((it) => exactDecimal((it.whole ? it.mostKWh : it.kWh) ?? '0'))
  const unexplained = subtractDecimals(figureOf(energy, 'mostKWh') as Decimal, sumOf(known))
  return Number(roundDecimal(unexplained, 3, 'up').unscaled)
}
