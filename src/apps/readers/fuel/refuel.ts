import { DAY_MS } from '../../../base/units.js'
import type { LeftOut } from './left-out.js'
import type { Place } from './places.js'
import type { Product } from './products.js'

/** The rows of a statement, once they are read. */

export interface StatementFile {
  readonly path: string
  readonly part: string | undefined
  /** Whether it has billed volumes. The export of a telematics service only adds its columns to the refuels of such a file. */
  readonly isBill: boolean
  /** Set if it was joined with other files: how many of its refuels are in them too, and how far its clock is ahead. */
  joined?: { readonly refuels: number; readonly partners: number; readonly aheadMs: number }
  /** Titles of the columns that were read, by their roles. */
  readonly columns: Readonly<Record<string, string>>
  readonly leftOut: LeftOut
  /** Set if it has periodic samples of the level, and not one row for each refuel. */
  readonly isLog?: true
  /** Warnings for the user. */
  readonly notes: string[]
}

export const fileName = ({ path, part }: StatementFile): string => (part === undefined ? path : `${path}, ${part}`)

/** A number is NaN if the row lacks it. */
export interface Refuel {
  readonly file: StatementFile
  readonly line: number
  readonly vehicle: string
  readonly timeMs: number
  /** Rows of one station share one object. */
  readonly place: Place | undefined
  readonly product: Exclude<Product, 'other'>
  /** Billed volume. It is negative if the row cancels another. */
  readonly litres: number
  /** The driver probably asked for this volume or amount, and did not fill the tank. */
  readonly isRound: boolean
  /** Odometer and fuel counter may have any unit, because each vehicle is compared only with itself. */
  readonly odometer: number
  readonly counter: number
  /** Rise of the tank's level, and the level after it, in any unit. */
  readonly rise: number
  readonly level: number
  /** The club member who logged it. Only a pool has members. */
  readonly member?: string
  /** The vehicle may have had a refuel since the previous row, so the distance and the fuel used since then prove nothing. */
  readonly followsGap?: true
  /** Set if a log paused across the refuel, which then happened between this time and `timeMs`. */
  readonly earliestMs?: number
}

export interface FileRefuels {
  readonly file: StatementFile
  readonly refuels: readonly Refuel[]
  /** What the last digit of its volumes stands for. */
  readonly stepLitres: number
}

export const orZero = (value: number): number => (Number.isNaN(value) ? 0 : value)

/** Sorts by time. The other keys make the result independent of the order of files and rows. */
export const inOrder = (a: Refuel, b: Refuel): number =>
  a.timeMs - b.timeMs || orZero(a.odometer) - orZero(b.odometer) || orZero(b.litres) - orZero(a.litres)

/** Rows from which the same few times of day are no coincidence. */
const FIXED_TIME_ROWS_MIN = 10

export const hasClock = (refuels: readonly Refuel[]): boolean => refuels.some(({ timeMs }) => timeMs % DAY_MS !== 0)

/** Whether all rows have one time of day, such as 23:59, or two because of summer time. */
export const hasFixedTime = (refuels: readonly Refuel[]): boolean =>
  refuels.length >= FIXED_TIME_ROWS_MIN && new Set(refuels.map(({ timeMs }) => timeMs % DAY_MS)).size <= 2
