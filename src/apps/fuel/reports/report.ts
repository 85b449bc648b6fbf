import { timeText } from '../../../base/time-text.ts'
import { ODDS_MAX, roundedOdds } from './figures.ts'

/** Puts a verdict of the fuel contract into words. The terminal output and the HTML page show the same texts. */

export type Row = readonly [label: string, text: string]

/** The first row is the header. */
export interface ReportTable {
  readonly title: string
  readonly rows: readonly (readonly string[])[]
}

export interface FuelReport {
  /**
   * The id of the station or the dispenser, or of the region if the file does not say which dispenser was requested.
   */
  readonly subject: string
  readonly tone: 'good' | 'open' | 'bad'
  readonly sentence: string
  readonly summary: readonly Row[]
  readonly table: ReportTable
  readonly pumpTables?: readonly ReportTable[]
  readonly notProven: readonly string[]
}

/** Returns a report's tables, except those that have only a header. */
export const tablesOf = ({ table, pumpTables = [] }: FuelReport): readonly ReportTable[] =>
  [table, ...pumpTables].filter(({ rows }) => rows.length > 1)

/** @example oddsText(7_000) // '1,000 to 1' */
export function oddsText(evidenceMilli: number): string {
  const odds = roundedOdds(evidenceMilli)
  const number = odds.toLocaleString('en')
  const text = odds === ODDS_MAX ? `over ${number}` : number
  return evidenceMilli < 0 ? `1 to ${text}` : `${text} to 1`
}

export const dayText = (timeMs: number): string => timeText(timeMs).slice(0, 10)

/** @example counted(1, 'vehicle') // '1 vehicle' */
export const counted = (count: number, noun: string): string => `${count} ${noun}${count === 1 ? '' : 's'}`

/** Adds the coverage factor of fuel figures, which is always 1, to a figure with an uncertainty or to its heading. */
export const withCoverage = (text: string): string => `${text} (k = 1)`
