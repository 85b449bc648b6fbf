import { decimalMarkOf, readingsWith } from '../table/numbers.js'
import type { Row } from '../table/records.js'
import { isAnyTime } from './time-columns.js'
import { splitUnit } from './units.js'

/** A sum may be that of values that were rounded afterwards. */
const ROUNDING_SHARE = 0.005

/**
 * Returns the rows without a time that have the sum of a column: of all its rows, or of those since the last sum. Any
 * other row without a time is damaged.
 */
export function bareTotals(rows: readonly Row[]): ReadonlySet<Row> {
  const timeIndex = rows[1]?.cells.findIndex(isAnyTime) ?? -1
  const isBare = ({ cells }: Row): boolean => !/\d/.test(cells[timeIndex] ?? '0') && !cells.some(isAnyTime)
  const bare = new Set(rows.filter(isBare))
  const totals = new Set<Row>()
  const [first] = bare
  for (const [column, cell] of first?.cells.entries() ?? []) {
    if (!/\d/.test(cell)) continue
    const texts = rows.map(({ cells }) => splitUnit(cells[column] ?? '').text)
    const mark = decimalMarkOf(texts)
    const values = texts.map((text) => readingsWith(text, mark)[0])
    // A damaged value is missing from the sum here, and gets its own message.
    const excessMax = values.includes(undefined) ? Number.POSITIVE_INFINITY : ROUNDING_SHARE
    const isSum = (value: number, sum: number): boolean =>
      sum !== 0 && value / sum > 1 - ROUNDING_SHARE && value / sum < 1 + excessMax
    const whole = rows.reduce((sum, row, i) => (bare.has(row) ? sum : sum + (values[i] ?? 0)), 0)
    let part = 0
    for (const [i, row] of rows.entries()) {
      const value = values[i] ?? 0
      if (!bare.has(row)) part += value
      else if ([part, whole].some((sum) => isSum(value, sum))) {
        totals.add(row)
        part = 0
      }
    }
  }
  return totals
}
