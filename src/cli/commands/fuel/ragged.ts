import { LINE_BREAK } from '../../tables/records.js'
import { isLogTitle } from './channels.js'

/**
 * `--rows` also takes a file that is no regular table, as release 0.1.0 did: the level is the last cell of a line, and
 * other columns count from the left.
 */

const SEPARATOR = /[,;\t]/

/**
 * Returns such a file as a regular table with the same line numbers.
 * @returns `undefined` if a chosen line does not end in a number, or if all of them could end in a decimal comma
 */
export function regularTable(text: string, origin: number, isChosen: (line: number) => boolean): string | undefined {
  const lines = text.trimEnd().split(LINE_BREAK)
  const cellsOf = (line: string): string[] => line.split(SEPARATOR).map((cell) => cell.replaceAll('"', '').trim())
  const hasLevel = (line: string): boolean => /^[+-]?[\d.]+(?:e[+-]?\d+)?$/i.test(cellsOf(line).at(-1) ?? '')
  const chosen = lines.filter((_, i) => isChosen(i + 1))
  const titles = cellsOf(lines[origin - 1] ?? '')
  const isSplit = (line: string): boolean => /\d,\d{1,3}\s*$/.test(line) && cellsOf(line).length > titles.length
  if (!chosen.every(hasLevel) || chosen.every(isSplit)) return undefined
  const [title = ''] = titles
  const header = title.startsWith('#') || (titles.length === 1 && !isLogTitle(title)) ? ['level'] : titles
  const rowOf = (cells: readonly string[]): string[] =>
    header.map((_, i) => (i === header.length - 1 ? cells.at(-1) : cells[i]) ?? '')
  return lines
    .map((line, i) => (i + 1 === origin ? header : hasLevel(line) ? rowOf(cellsOf(line)) : []).join(';'))
    .join('\n')
}
