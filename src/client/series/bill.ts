import { EtalonError } from '../../base/errors.js'
import {
  compareDecimals,
  type Decimal,
  parseDecimal,
  roundDecimal,
  subtractDecimals,
} from '../../metrology/formats/frozen/decimal.js'
import { hasGapsIn, type SeriesEnergy } from './energy.js'
import type { SeriesFinding } from './findings.js'
import { exactDecimal, exactText, sumOf } from './values.js'

/** Compares the amount on a bill with the signed energy. */

/** How a billed amount relates to the signed energy. Numbers are exact decimal texts. */
export interface BillVerdict {
  readonly billedKWh: string
  /**
   * `matches`: the bill has the signed energy, rounded half up to the places that it states, or the difference of the
   * readings truncated to those places. `differs`: no energy in the range gives the bill, so no missing record can explain it.
   */
  readonly verdict: 'matches' | 'differs' | 'undecided'
  /** Billed minus signed, or minus the nearer end of the range if no energy is signed. `null` if the bill is undecided. */
  readonly differenceKWh: string | null
  /** The range of the energy in the whole period. `null`: the records give no such bound. */
  readonly leastKWh: string | null
  readonly mostKWh: string | null
}

/** The amount on a bill in kWh, with the places that it states. */
export interface Billed extends Decimal {
  /** What an amount such as `3.500` means where a point separates thousands. */
  readonly asThousands?: Decimal
}

const AMOUNT = /^(\d{1,15})(?:([.,])(\d{1,9}))?\s*(Wh|[kK][wW][hH]|MWh)$/
const POWERS: Readonly<Record<string, number>> = { Wh: -3, MWh: 3 }

/** Reads an amount such as `30 kWh`, `30.25 kWh` or `30,25 kWh`, in kWh. @throws EtalonError `verify/bad-option` */
export function parseBilled(text: string): Billed {
  const [, whole, mark, fraction = '', unit = ''] = AMOUNT.exec(text.trim()) ?? []
  const bad = (cause: string): EtalonError =>
    new EtalonError('verify/bad-option', `the billed amount ${JSON.stringify(text.slice(0, 64))} ${cause}`, {
      remedy:
        "Write it like '1234.5 kWh': with a decimal point, without separators of thousands, and in Wh, kWh or MWh.",
    })
  if (whole === undefined) throw bad('is not a number with a unit of energy')
  const maySeparateThousands = fraction.length === 3 && /^[1-9]\d{0,2}$/.test(whole)
  if (mark === ',' && maySeparateThousands) throw bad('has a comma that may separate thousands or decimals')
  const inKWh = (number: string): Decimal => parseDecimal(`${number}e${POWERS[unit] ?? 0}`) as Decimal
  const amount = inKWh(`${whole}${mark === undefined ? '' : '.'}${fraction}`)
  return maySeparateThousands ? { ...amount, asThousands: inKWh(whole + fraction) } : amount
}

/**
 * Rewrites an amount that a person typed in their language for `parseBilled`. What is no number in that language stays.
 * @example withDecimalPoint('3.500,5 kWh', true) // '03500.5 kWh'
 */
export function withDecimalPoint(text: string, hasDecimalComma: boolean): string {
  const form = hasDecimalComma
    ? /^([1-9]\d{0,2}(?:\.\d{3})+|\d+)(?:,(\d+))?(?=\s*[a-z]*$)/i
    : /^([1-9]\d{0,2}(?:,\d{3})+)(?:\.(\d+))?(?=\s*[a-z]*$)/i
  const [number, whole = '', fraction] = form.exec(text) ?? []
  if (number === undefined) return text
  const digits = whole.replaceAll(/\D/g, '')
  const unit = text.slice(number.length)
  // A leading zero shows `parseBilled` that the point cannot separate thousands.
  return fraction === undefined ? `${digits}${unit}` : `0${digits}.${fraction}${unit}`
}

/**
 * Compares a bill with the sum of the energies of its meters.
 * @param energies with `null` for a meter that lacks the billed register
 * @param isCovered whether they leave out no part of the period
 */
export function compareBill(billed: Billed, energies: readonly (SeriesEnergy | null)[], isCovered = true): BillVerdict {
  const signed = total(energies, (it) => it.kWh)
  const least = total(energies, (it) => it.range?.leastKWh)
  const most = isCovered ? total(energies, (it) => it.range?.mostKWh) : undefined
  const judge = (amount: Decimal): BillVerdict['verdict'] => {
    const { places } = amount
    /** Compares the amount with both ways in which an honest bill gets a total: exactly, or from truncated readings. */
    const compare = (exact: Decimal, truncated: (energy: SeriesEnergy) => Decimal): number[] =>
      [exact, sumOf((energies as readonly SeriesEnergy[]).map(truncated))].map((it) =>
        compareDecimals(amount, roundDecimal(it, places, 'half-up')),
      )
    if (signed !== undefined && compare(signed, (it) => fromTruncatedReadings(it, places)).includes(0)) return 'matches'
    const isBelow =
      least !== undefined && compare(least, (it) => truncatedBound(it, 'down', places)).every((it) => it < 0)
    const isAbove = most !== undefined && compare(most, (it) => truncatedBound(it, 'up', places)).every((it) => it > 0)
    return isBelow || isAbove ? 'differs' : 'undecided'
  }
  const own = judge(billed)
  const fitsAsThousands = billed.asThousands !== undefined && judge(billed.asThousands) !== 'differs'
  const verdict = own === 'differs' && fitsAsThousands ? 'undecided' : own
  const nearest = signed ?? (least !== undefined && compareDecimals(billed, least) < 0 ? least : most)
  return {
    billedKWh: exactText(billed),
    verdict,
    differenceKWh:
      verdict === 'undecided' || nearest === undefined ? null : exactText(subtractDecimals(billed, nearest)),
    leastKWh: least === undefined ? null : exactText(least),
    mostKWh: most === undefined ? null : exactText(most),
  }
}

const IMPORTED_TOTAL = /^1-\w+:1\.8\.[0e]\*255$/
/** The four totals of imported energy that OCMF reserves for charging. */
const CHARGED_TOTAL = /^1-\w+:17[6-9]\.8\.[0e]\*255$/
const EXPORTED = /^1-\w+:(?:2|19[2-5])\./

/** Returns the registers that a bill may mean if it names none: the totals of import, or else the only one that is no export. */
export function usualRegisters(energies: readonly SeriesEnergy[]): readonly SeriesEnergy[] {
  if (energies.length === 1) return energies
  const matching = (form: RegExp): readonly SeriesEnergy[] => energies.filter(({ register }) => form.test(register))
  const imported = matching(IMPORTED_TOTAL)
  // Several channels are several outlets, and a bill may cover any of them.
  if (imported.length > 1) return []
  const totals = [...imported, ...matching(CHARGED_TOTAL)]
  if (totals.length > 0) return totals
  const others = energies.filter(({ register }) => !EXPORTED.test(register))
  return others.length === 1 ? others : []
}

/**
 * Returns `null` for a register of export if records are missing. Callers use it where the bill names no register: it then
 * more likely means the import, which may be in the missing records.
 */
export const unlessImportIsLost = (
  energy: SeriesEnergy | null,
  findings: readonly SeriesFinding[],
): SeriesEnergy | null => (energy !== null && EXPORTED.test(energy.register) && hasGapsIn(findings) ? null : energy)

/**
 * Returns the energy that fits a bill best. A station may sign its energy with and without the loss in its cable, and a
 * bill does not say which it means.
 */
export function bestFitting(billed: Billed | undefined, energies: readonly SeriesEnergy[]): SeriesEnergy | undefined {
  const withVerdict = (verdict: BillVerdict['verdict']): SeriesEnergy | undefined =>
    billed && energies.find((it) => compareBill(billed, [it]).verdict === verdict)
  return withVerdict('matches') ?? withVerdict('undecided') ?? energies[0]
}

/** Adds up one figure of all energies. Returns nothing if one lacks it. */
export function total(
  energies: readonly (SeriesEnergy | null)[],
  figure: (energy: SeriesEnergy) => string | null | undefined,
): Decimal | undefined {
  const known = energies.flatMap((it) => (it && figure(it)) ?? [])
  return known.length === energies.length ? sumOf(known.map(exactDecimal)) : undefined
}

/** A bill often subtracts the readings as the display shows them, without their last digits. */
function fromTruncatedReadings({ basis, first, last, kWh }: SeriesEnergy, places: number): Decimal {
  if (basis !== 'register' || first === null || last === null) return exactDecimal(kWh ?? '0')
  const truncate = (text: string): Decimal => roundDecimal(exactDecimal(text), places, 'down')
  return subtractDecimals(truncate(last.kWh), truncate(first.kWh))
}

/**
 * Returns the least or the most that truncated readings can give. If the readings are unknown, truncating them can move
 * their difference by almost one unit of the last place.
 */
function truncatedBound(energy: SeriesEnergy, end: 'down' | 'up', places: number): Decimal {
  const { basis, kWh, range } = energy
  if (kWh === range?.leastKWh && kWh === range.mostKWh) return fromTruncatedReadings(energy, places)
  const bound = exactDecimal((end === 'down' ? range?.leastKWh : range?.mostKWh) ?? '0')
  return basis === 'register' ? roundDecimal(bound, places, end) : bound
}
