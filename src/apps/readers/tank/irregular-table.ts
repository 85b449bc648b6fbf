import { LINE_BREAK, LINE_LENGTH_MAX, TABLE_CELLS_MAX, TABLE_LINES_MAX } from '../table/records.js'
import { isLogTitle } from './channels.js'

/**
 * For compatibility with release 0.1.0, `--rows` also accepts a file that is not a regular table. The level is then the
 * last cell on each line, and the other columns are counted from the left.
 */

/**
 * Converts an irregular file to a regular table with the same line numbers.
 * @returns `undefined` if it exceeds the limits of a table, if no chosen line ends in a number, or if a comma may be either a separator or a decimal mark
 */
export function regularTable(
  text: string,
  rowZeroLine: number,
  isChosen: (line: number) => boolean,
): string | undefined {
  const lines = text.trimEnd().split(LINE_BREAK, TABLE_LINES_MAX + 1)
  if (lines.length > TABLE_LINES_MAX || lines.some(({ length }) => length > LINE_LENGTH_MAX)) return undefined
  const chosen = lines.filter((_, i) => isChosen(i + 1))
  const separator = chosen.some((line) => /[;\t]/.test(line)) ? /[;\t]/ : ','
  const cellsOf = (line: string): string[] => line.split(separator).map((cell) => cell.replaceAll('"', '').trim())
  const levelOf = (line: string): string => cellsOf(line).at(-1) ?? ''
  const hasLevel = (line: string): boolean => /^[+-]?[\d.,]+(?:e[+-]?\d+)?$/i.test(levelOf(line))
  const titles = cellsOf(lines[rowZeroLine - 1] ?? '')
  const maySplitLevel = (line: string): boolean =>
    /"[\d.]+,\d+"\s*$/.test(line) || (/\d,\d{1,3}\s*$/.test(line) && cellsOf(line).length > titles.length)
  const hasPoints = chosen.some((line) => hasLevel(line) && levelOf(line).includes('.'))
  if (!chosen.some(hasLevel) || (separator === ',' && !hasPoints && chosen.some(maySplitLevel))) return undefined
  const [title = ''] = titles
  const header = title.startsWith('#') || (titles.length === 1 && !isLogTitle(title)) ? ['level'] : titles
  if (header.length * lines.length > TABLE_CELLS_MAX) return undefined
  const rowOf = (cells: readonly string[]): string[] =>
    header.map((_, i) => (i === header.length - 1 ? cells.at(-1) : cells[i]) ?? '')
  const isRow = (line: string, number: number): boolean => isChosen(number) || hasLevel(line)
  return lines
    .map((line, i) => (i + 1 === rowZeroLine ? header : isRow(line, i + 1) ? rowOf(cellsOf(line)) : []).join(';'))
    .join('\n')
}
