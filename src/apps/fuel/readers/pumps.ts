import { quoted } from '../../tables/index.ts'
import { plainText } from './columns.ts'
import { inOrder, isSameRefuel, type Refuel } from './refuel.ts'
import { cachedByText } from './values.ts'

/** Reads pump numbers. It never guesses, because a wrong number would accuse the wrong pump. */

/** Words for a fuel pump, in lower case and without accents. */
export const PUMP_WORDS =
  'pump|dispenser|(?:zapf|tank)?sae?ule|zapfpunkt|bomba|surtidor|pompe|pompa|erogatore|pomp|dystrybutor'
/** Words for "number", and their abbreviations. */
export const NUMBER_WORDS = 'number|nummer|numero|num|nbr|nro|no|nr|n'

function titleTest(words: string): (title: string) => boolean {
  const number = `(?:${NUMBER_WORDS}|id|code|codigo|cod)`
  const form = new RegExp(`^(?:${number}(?:d[aeo]l?|dela)?)?(?:fuel(?:l?ing)?)?(?:${words})(?:n?${number})?$`)
  // Unlike other titles, this one may have no unit: "Pump ($)" is a price, and "Pump (gal)" is a volume.
  return (title) => !/[\p{Sc}%]/u.test(title) && form.test(plainText(title.replaceAll('º', 'o')).replaceAll(' ', ''))
}

export const isPumpTitle = titleTest(`${PUMP_WORDS}|fuell?ingpo(?:int|sition)`)
/** A pump has several nozzles, so a nozzle's number is often that of another pump. */
export const isNozzleTitle = titleTest(
  'bico|nozzle|hose|(?:zapf)?pistole|zapfventil|pistolet|pistola|manguera|mangueira',
)
/** The only nozzle column that version 4 of the rules read, as pumps. */
export const isBicoTitle = titleTest('bico')

/**
 * Returns the pump number in a cell, which is 1 to 999. Terminals pad it with zeros, and spreadsheets add decimals.
 * @example pumpOf('03') // '3'
 */
export const pumpOf = (cell: string): string | undefined => /^0*([1-9]\d{0,2})(?:[.,]00?)?$/.exec(cell)?.[1]

/** Reads the pump column of one file, and counts the cells that hold something else. */
export class PumpColumn {
  readonly #pumpOf = cachedByText(pumpOf)
  #invalid = 0
  #example = ''

  read(cell: string, line: number): string | undefined {
    const pump = this.#pumpOf(cell)
    if (pump !== undefined || cell === '') return pump
    this.#invalid += 1
    this.#example ||= `${quoted(cell)} in line ${line}`
    return undefined
  }

  /** Returns the warnings about the column. @param nozzles the title of a column of nozzles, if there is none of pumps */
  notes(nozzles: string | undefined): string[] {
    const notes: string[] = []
    if (nozzles !== undefined)
      notes.push(`${quoted(nozzles)} numbers nozzles, not pumps, so the refuels count only for their stations`)
    if (this.#invalid > 0) {
      const rows = this.#invalid === 1 ? '1 row counts' : `${this.#invalid} rows count`
      notes.push(`${rows} only for the station, because the pump is not a number from 1 to 999 (${this.#example})`)
    }
    return notes
  }
}

export function withPump<T extends Refuel>(refuel: T, pump: string | undefined): T {
  if (pump === refuel.pump) return refuel
  const { pump: _replaced, ...rest } = refuel
  return (pump === undefined ? rest : { ...rest, pump }) as T
}

/**
 * Gives all rows of one refuel the same pump, so that it does not matter which row a survey keeps. A duplicate or a
 * cancellation may lack the number. If the rows name different pumps, the refuel gets none, because the vehicle measured
 * only their sum.
 */
export function withAgreedPumps(refuels: readonly Refuel[]): readonly Refuel[] {
  if (refuels.every(({ pump }) => pump === undefined)) return refuels
  const changed = new Map<Refuel, Refuel>()
  for (const ofVehicle of Map.groupBy(refuels, ({ vehicle }) => vehicle).values()) {
    for (const rows of rowsByRefuel(ofVehicle).filter(({ length }) => length > 1)) {
      const [pump, other] = new Set(rows.flatMap((it) => it.pump ?? []))
      for (const row of rows) changed.set(row, withPump(row, other === undefined ? pump : undefined))
    }
  }
  return refuels.map((it) => changed.get(it) ?? it)
}

function rowsByRefuel(ofVehicle: readonly Refuel[]): Refuel[][] {
  const groups: [Refuel, ...Refuel[]][] = []
  for (const row of ofVehicle.toSorted(inOrder)) {
    const last = groups.at(-1)
    if (last !== undefined && isSameRefuel(last[0], row)) last.push(row)
    else groups.push([row])
  }
  return groups
}
