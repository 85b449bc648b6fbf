import type { Row } from '../../../tables/index.ts'
import { decimalMarkOf, possibleNumbersWith } from '../../../tables/index.ts'
import { isAnyTime } from './time-columns.ts'
import { splitUnit } from './units.ts'

/**
 * Relative tolerance between a total and the sum of its rows, because an export may round the rows after summing them.
 */
const ROUNDING_SHARE = 0.005

/**
 * Returns the rows that have no time and hold the total of a column, summed either over all rows or over the rows since
 * the last total. Any other row without a time stays in the table, and is reported as damaged later.
 */
export function unlabelledTotals(rows: readonly Row[]): ReadonlySet<Row> {
  const timeIndex = rows[1]?.cells.findIndex(isAnyTime) ?? -1
  const hasNoTime = ({ cells }: Row): boolean => !/\d/.test(cells[timeIndex] ?? '0') && !cells.some(isAnyTime)
  const withoutTime = new Set(rows.filter(hasNoTime))
  const totals = new Set<Row>()
  const [first] = withoutTime
  for (const [column, cell] of first?.cells.entries() ?? []) {
    if (!/\d/.test(cell)) continue
    const texts = rows.map(({ cells }) => splitUnit(cells[column] ?? '').text)
    const mark = decimalMarkOf(texts)
    const values = texts.map((text) => possibleNumbersWith(text, mark)[0])
    // If a value is damaged, it is missing from the computed sum, so accept any higher total. The damaged value is
    // reported later.
    const excessMax = values.includes(undefined) ? Number.POSITIVE_INFINITY : ROUNDING_SHARE
    const isSum = (value: number, sum: number): boolean =>
      sum !== 0 && value / sum > 1 - ROUNDING_SHARE && value / sum < 1 + excessMax
    const whole = rows.reduce((sum, row, i) => (withoutTime.has(row) ? sum : sum + (values[i] ?? 0)), 0)
    let part = 0
    for (const [i, row] of rows.entries()) {
      const value = values[i] ?? 0
      if (!withoutTime.has(row)) part += value
      else if ([part, whole].some((sum) => isSum(value, sum))) {
        totals.add(row)
        part = 0
      }
    }
  }
  return totals
}
