import {
  type Decimal,
  formatDecimal,
  parseDecimal,
  subtractDecimals,
} from '../../../../metrology/formats/frozen/decimal.ts'
import type { Problem } from '../../../../metrology/formats/frozen/problem.ts'
import { cleanAmount, withPlaces } from '../../../bills/index.ts'
import { type DecimalMark, possibleDecimals } from '../../../tables/index.ts'
import { lostValue } from './damage.ts'

/** Parses the billed energy in a list cell. */

const UNIT = /\s*\b(?<![a-z])([km]?wh)[\])]?$|(?<=\d)([km]?wh)$/i
const UNITS: Readonly<Record<string, string>> = { wh: 'Wh', kwh: 'kWh', mwh: 'MWh' }
const POWERS: Readonly<Record<string, number>> = { Wh: -3, MWh: 3 }

export interface Amount {
  /** The amount with its unit, in the format that `parseBilled` accepts. */
  readonly billed: string
  /** The amount in kWh, or `undefined` if the number is too long. */
  readonly kWh: Decimal | undefined
  /** The decimal mark in the number, if it could also be a thousands separator. */
  readonly doubtfulMark?: DecimalMark
}

export const withoutUnit = (cell: string): string => cell.replace(UNIT, '')

export function unitIn(text: string): string | undefined {
  const [, apart, joined] = UNIT.exec(text.replaceAll('_', ' ').replace(/\b([km]) (?=wh)/i, '$1')) ?? []
  return UNITS[(apart ?? joined ?? '').toLowerCase()]
}

export function amountOf(cell: string, usualUnit: string, mark: DecimalMark | undefined): Amount | Problem {
  const number = withoutUnit(cell)
  const unit = unitIn(cell) ?? usualUnit
  const inKWh = (text: string): Decimal | undefined => parseDecimal(`${text}e${POWERS[unit] ?? 0}`)
  const [exact, other] = possibleDecimals(number, mark)
  if (exact === undefined) return { problem: lostValue(cell) ?? 'is not a number' }
  // Prefix a zero, which tells `parseBilled` that the point is a decimal mark. An ambiguous number gets no zero, so
  // that both of its possible values are compared with the signed energy.
  if (other === undefined) return { billed: `0${exact} ${unit}`, kWh: inKWh(exact) }
  const pointed = number.replace(',', '.')
  return { billed: `${pointed} ${unit}`, kWh: inKWh(pointed), doubtfulMark: pointed === number ? '.' : ',' }
}

const exactly = (kWh: Decimal): Amount => ({ billed: `0${formatDecimal(kWh)} kWh`, kWh })

/** Returns the energy between two meter readings. */
export function amountBetween(start: Amount, stop: Amount): Amount | Problem {
  if (start.kWh === undefined || stop.kWh === undefined) return { problem: 'the start or stop value is too long' }
  if (start.doubtfulMark ?? stop.doubtfulMark)
    return { problem: 'the start or stop value may have a thousands separator' }
  const kWh = subtractDecimals(stop.kWh, start.kWh)
  return kWh.unscaled < 0n ? { problem: 'the stop value is below the start value' } : exactly(kWh)
}

/**
 * Removes floating-point noise from an amount. If the amount has fewer than `places` decimal places, the result also
 * includes `padded`: the amount in kWh, padded with zeros to that many places. An amount that is ambiguous or too long
 * is returned unchanged.
 */
export function atPlaces(amount: Amount, places: number): { readonly billed: string; readonly padded?: string } {
  if (amount.kWh === undefined || amount.doubtfulMark !== undefined) return { billed: amount.billed }
  const kWh = cleanAmount(amount.kWh)
  const { billed } = kWh === amount.kWh ? amount : exactly(kWh)
  return kWh.places < places ? { billed, padded: formatDecimal(withPlaces(kWh, places)) } : { billed }
}

export const paddedNote = (padded: string): string => `At the precision of its list, the amount is ${padded} kWh.`

/**
 * Returns the number of decimal places in a text written by `paddedNote`, or 0 if there is no such note. The note lets
 * the bills that failed a check be checked again at the same precision, without the rest of their original list.
 */
export const placesInNote = (text: string): number =>
  /of its list, the amount is \d+\.(\d{1,9}) kWh/.exec(text)?.[1]?.length ?? 0
