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
}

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
}

export interface FileRefuels {
  readonly file: StatementFile
  readonly refuels: readonly Refuel[]
  /** What the last digit of its volumes stands for. */
  readonly stepLitres: number
}
