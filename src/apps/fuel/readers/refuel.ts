import { DAY_MS } from '../../../base/units.ts'
import type { LeftOut } from './left-out.ts'
import type { Place } from './places.ts'
import type { Product } from './products.ts'

/** Types and helpers for the parsed rows of a statement. */

export interface StatementFile {
  readonly path: string
  readonly part: string | undefined
  /**
   * Whether the file has billed volumes. If not, it is a telematics export, which only adds measurements to the refuels
   * in a billing file.
   */
  readonly isBill: boolean
  /** Set if the file was joined with others: its refuel count, how many of them were matched, and its clock offset. */
  joined?: { readonly refuels: number; readonly partners: number; readonly aheadMs: number }
  /** The title of each column that was read, keyed by role. */
  readonly columns: Readonly<Record<string, string>>
  readonly leftOut: LeftOut
  /** Set if the file has periodic level samples instead of one row per refuel. */
  readonly isLog?: true
  /** Warnings for the user. */
  readonly notes: string[]
}

export const fileName = ({ path, part }: StatementFile): string => (part === undefined ? path : `${path}, ${part}`)

/** One refuel. Numeric fields are NaN if the row has no value for them. */
export interface Refuel {
  readonly file: StatementFile
  readonly line: number
  readonly vehicle: string
  readonly timeMs: number
  /** The station. All rows for the same station share one object. */
  readonly place: Place | undefined
  /** The pump's number at that station, without leading zeros. Absent if the row names none. */
  readonly pump?: string
  readonly product: Exclude<Product, 'other'>
  /** Billed volume. It is negative if the row cancels another. */
  readonly litres: number
  /**
   * Whether the tank was probably not filled up: the volume or the price is a round number, or a fuel log does not mark
   * the refuel as a full tank of one fuel.
   */
  readonly isRound: boolean
  /** The odometer and the fuel counter may have any unit, because each vehicle is compared only with itself. */
  readonly odometer: number
  readonly counter: number
  /** How much the tank level rose, in any unit. `level` is the level after the refuel. */
  readonly rise: number
  readonly level: number
  /** The club member who logged the refuel. Set only in a club's pooled data. */
  readonly member?: string
  /**
   * Set if the vehicle may have had an unlisted refuel since the previous row, so the distance and fuel use since that
   * row are unusable.
   */
  readonly followsGap?: true
  /** Set if the refuel happened during a pause in a log. It then took place between this time and `timeMs`. */
  readonly earliestMs?: number
}

export interface FileRefuels {
  readonly file: StatementFile
  readonly refuels: readonly Refuel[]
  /** Resolution of the file's volumes, such as 0.01 for litres with two decimals. */
  readonly stepLitres: number
}

export const orZero = (value: number): number => (Number.isNaN(value) ? 0 : value)

/**
 * Compares refuels by time. Ties are broken by other fields, so that the result does not depend on the order of files
 * and rows.
 */
export const inOrder = (a: Refuel, b: Refuel): number =>
  a.timeMs - b.timeMs || orZero(a.odometer) - orZero(b.odometer) || orZero(b.litres) - orZero(a.litres)

/** Maximum time between two rows of one refuel. */
const SAME_REFUEL_MS = 30 * 60_000

/**
 * Returns whether a vehicle's row `b` belongs to the same refuel as its earlier row `a`. Some statements have dates but
 * no times, so the odometer readings must agree too.
 */
export const isSameRefuel = (a: Refuel, b: Refuel): boolean =>
  a.place === b.place &&
  a.product === b.product &&
  b.timeMs - a.timeMs <= SAME_REFUEL_MS &&
  !(Math.abs(b.odometer - a.odometer) > 1)

/** Minimum number of rows needed to conclude that a recurring time of day is not a coincidence. */
const FIXED_TIME_ROWS_MIN = 10

export const hasClock = (refuels: readonly Refuel[]): boolean => refuels.some(({ timeMs }) => timeMs % DAY_MS !== 0)

/**
 * Returns whether the times of day are only placeholders: all rows have the same one, such as 23:59, or there are only
 * two different ones, as daylight saving time would cause. It needs at least `FIXED_TIME_ROWS_MIN` rows to return true.
 */
export const hasFixedTime = (refuels: readonly Refuel[]): boolean =>
  refuels.length >= FIXED_TIME_ROWS_MIN && new Set(refuels.map(({ timeMs }) => timeMs % DAY_MS)).size <= 2
