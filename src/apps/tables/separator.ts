import { possibleNumbers } from './numbers.ts'

/** Detects the character that separates the cells of a table. */

/** The possible separators, in order of preference. The comma comes last, because it is also a decimal mark. */
const SEPARATORS = ['\t', ';', '|', ','] as const

const QUOTED_CELL = /"(?<=(?:^|[\t;|,\n]) *")[^"]*"(?:"[^"]*"){0,100}/g

/**
 * Returns the separator declared in a `sep=` line, or else one found on most lines, preferably including the header.
 * The default is a semicolon.
 * @param lines the first non-empty lines of the table
 */
export function detectSeparator(lines: readonly string[]): string {
  const head = lines
    .join('\n')
    .replace(QUOTED_CELL, (cell) => cell.slice(1, -1).replace(/[\t;|,\n]/g, '.'))
    .split('\n')
  const declared = /^sep=([\t;|,])$/i.exec(head[0] ?? '')?.[1]
  if (declared !== undefined) return declared
  const tail = tailOf(head)
  const common = SEPARATORS.filter((it) => isMost(tail, (line) => line.includes(it)))
  const inText = common.filter((it) => head.some((line) => line.includes(it) && isText(line, it)))
  const inHeader = inText.find((it) => !inText.some((outer) => isWithinCells(head, it, outer))) ?? inText[0]
  if (inHeader !== undefined) return inHeader
  // A title followed by lines such as `25,1` is a single column with decimal commas, so the comma is not the separator.
  const isOneColumn = isText(head[0] ?? '', ',') && tail.every((line) => isNumber(line))
  return isOneColumn ? ';' : (common[0] ?? ';')
}

/** Returns the second half of the lines, which is unlikely to contain titles or the header. */
const tailOf = (head: readonly string[]): readonly string[] => head.slice(head.length >> 1)

const isMost = (lines: readonly string[], test: (line: string) => boolean): boolean =>
  lines.filter(test).length * 2 >= lines.length

const isNumber = (cell: string): boolean => possibleNumbers(cell.trim()).length > 0

const isText = (line: string, separator: string): boolean =>
  line.split(separator).every((cell) => !isNumber(cell) && !/^\s*\d/.test(cell))

/**
 * Returns whether `inner` only joins values within cells, as in `CP1:1|CP1:2`. That is so if a header without it has as
 * many cells as the rows when all are split at `outer`.
 */
function isWithinCells(head: readonly string[], inner: string, outer: string): boolean {
  const tail = tailOf(head)
  const isDecimalMark = isMost(tail, (line) => line.split(inner).every((it) => !it.includes(outer) || isNumber(it)))
  if (isDecimalMark) return false
  const widthOf = (line: string): number => line.split(outer).length
  return head.some((line, index) => {
    if (line.includes(inner) || !line.includes(outer) || line.startsWith('#') || !isText(line, outer)) return false
    const next = head[index + 1] ?? ''
    // A title can happen to have the width of the rows. The real header then follows it.
    if (!next.includes(outer) || (next.includes(inner) && isUnlikeRows(next, tail, inner))) return false
    // Likewise, a remark among the rows can have their width. The real header is then above it, and as wide as they are.
    const isBelowHeader = head.slice(0, index).some((above) => isHeaderOf(above, tail, inner, outer))
    return !isBelowHeader && isMost(tail, (row) => widthOf(row) === widthOf(line))
  })
}

/** Returns whether a line has only words where the rows have numbers. */
const isUnlikeRows = (line: string, rows: readonly string[], separator: string): boolean =>
  (!/\d/.test(line) && isMost(rows, (row) => /\d/.test(row))) ||
  (isText(line, separator) && isMost(rows, (row) => row.split(separator).slice(1, -1).some(isNumber)))

/** Returns whether a line is a header for rows that are split at `separator`, and not a title such as `A | B`. */
function isHeaderOf(line: string, rows: readonly string[], separator: string, other: string): boolean {
  const width = line.split(separator).length
  const isWidest = (row: string): boolean => row.split(separator).length === width && width >= row.split(other).length
  return width > 1 && isText(line, separator) && isMost(rows, isWidest)
}
