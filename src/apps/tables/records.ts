import { isUtf8 } from 'node:buffer'
import { CsvError, parse } from 'csv-parse/sync'
import type { ErrorCode } from '../../base/error-catalogue.ts'
import { EtalonError } from '../../base/errors.ts'
import { guessEncoding, textLines } from '../../base/file-text.ts'
import { recordFileText, wrapperOf } from '../../metrology/formats/containers/file-text.ts'
import { readBinaryFile } from '../../platform/whole-file.ts'
import { isWrapperFile, unwrap, WRAPPER_BYTES_MAX } from '../unwrap/index.ts'
import { RowMeter } from './row-meter.ts'
import { detectSeparator } from './separator.ts'

/** Parses a file's bytes into rows of cells, handling the encoding, separator and quotes. */

/**
 * Maximum size of a table that is loaded in one piece, such as interval data or a station register. It also applies to
 * such a table inside a ZIP archive or workbook, or read from a pipe.
 * @limit bytes. Beyond the limit: `cli/unreadable`, or `cli/bad-table` if the table is inside another file
 */
export const TABLE_BYTES_MAX = 32 * 1_048_576
/**
 * Maximum number of lines in a table such as interval data or a fuel-log export. Instrument lists and fuel statements
 * have their own limits.
 * @limit lines. Beyond the limit: `cli/bad-table`
 */
export const TABLE_LINES_MAX = 500_000
/**
 * Maximum number of cells in the non-empty rows of a table that is loaded in one piece.
 * @limit cells. Beyond the limit: `cli/bad-table`
 */
export const TABLE_CELLS_MAX = TABLE_BYTES_MAX / 2
/**
 * Maximum length of a table line, including its separators. A row that spans several lines may have as many cells.
 * @limit characters. Beyond the limit: `cli/bad-table`
 */
export const LINE_LENGTH_MAX = 65_536
/**
 * Maximum number of non-empty lines at the start of a table that are searched for the separator and header.
 * @limit lines. Beyond the limit: The header is not found.
 */
export const HEAD_LINES_MAX = 100

/**
 * Maximum number of filled cells in those lines. Each may be compared with all known titles.
 * @limit cells. Beyond the limit: `cli/bad-table`
 */
const HEAD_CELLS_MAX = 262_144

/** Returns a function that counts the cells of a table's leading rows. It throws EtalonError `cli/bad-table`. */
export function headCounter(): (row: Row) => void {
  let [rows, cells] = [0, 0]
  return (row) => {
    if (++rows > HEAD_LINES_MAX) return
    cells += row.cells.filter((it) => it !== '').length
    if (cells > HEAD_CELLS_MAX) throw badTable(`the first rows have more than ${HEAD_CELLS_MAX} cells`, SPLIT, row.line)
  }
}

export interface Row {
  /** The line on which the row starts (1-based). */
  readonly line: number
  /** The cells, with surrounding spaces removed. */
  readonly cells: readonly string[]
}

export function badTable(why: string, remedy: string, line?: number): EtalonError {
  return new EtalonError('cli/bad-table', line === undefined ? why : `line ${line}: ${why}`, { remedy })
}

/** Formats a cell for a message: quoted, on one line, and truncated if it is long. */
export const quoted = (cell: string): string => JSON.stringify(cell.length > 60 ? `${cell.slice(0, 60)}…` : cell)

const SPLIT = 'Split the file, or export fewer columns.'

/** Selects a table in a file that contains several. */
export type PartOptions = {
  /** Name of the workbook sheet or ZIP entry. Required if there are several. */
  readonly part?: string | undefined
}

/**
 * Reads a table as text from a file, or from standard input if `path` is 0.
 * @throws EtalonError `cli/unreadable`, `cli/bad-table`
 */
export async function readTableText(path: string | 0, { part }: PartOptions = {}): Promise<string> {
  const bytesMax = path !== 0 && isWrapperFile(path) ? WRAPPER_BYTES_MAX : TABLE_BYTES_MAX
  return tableText(await unwrapTable(readBinaryFile(path, bytesMax), nameOf(path), part, TABLE_BYTES_MAX))
}

/**
 * Returns a table as delimited text. The table may be a sheet in an xlsx workbook or a file in a ZIP archive. For a
 * sheet, line numbers match row numbers.
 * @throws EtalonError `cli/bad-table`
 */
export async function tableTextOf(bytes: Uint8Array, { part }: PartOptions = {}): Promise<string> {
  return tableText(await unwrapTable(bytes, 'the file', part, TABLE_BYTES_MAX))
}

const nameOf = (path: string | 0): string => (path === 0 ? 'standard input' : path)

/** The placeholder for a line break within a worksheet cell, so that each row stays on one line. */
const CELL_BREAK = '\u2028'

/**
 * Extracts the table from a workbook, ZIP archive or PDF document. Any other file is returned unchanged, unless `part`
 * is given or the file's type is known to be unsupported, such as an image or a RAR archive.
 * @throws EtalonError `cli/bad-table`
 */
export async function unwrapTable(
  file: Uint8Array,
  name: string,
  part: string | undefined,
  bytesMax: number,
): Promise<Uint8Array> {
  const { bytes } = await unwrap(file, { name, code: 'cli/bad-table', part, bytesMax, cellBreak: CELL_BREAK })
  const other = wrapperOf(recordFileText(bytes.subarray(0, 512)))
  if (other !== undefined) throw badTable(`${name}: it is ${other}`, 'Use CSV, xlsx or ZIP.')
  return bytes
}

/** Decodes UTF-8, UTF-16 or Windows-1252. */
export const tableText = (bytes: Uint8Array): string =>
  new TextDecoder(guessEncoding(bytes, isUtf8(bytes))).decode(bytes)

export const LINE_BREAK = /\r{0,2}\n|\r/

/** CSV parser options, for text whose line breaks are `\n`. */
export const CSV_DIALECT = {
  record_delimiter: '\n',
  relax_column_count: true,
  relax_quotes: true,
  ltrim: true,
  skip_empty_lines: true,
} as const

/**
 * Converts a CSV record to a row, or returns `undefined` if all its cells are empty.
 * @param last the line on which the record ends
 * @param share returns the string to keep for a cell
 */
export function rowOf(record: readonly string[], last: number, share = (cell: string) => cell): Row | undefined {
  const cells = record.map((cell) => {
    const text = cell.trim()
    return share(/["\u2028]/.test(text) ? text.replaceAll(CELL_BREAK, '\n').replace(/^"(.*)"$/, '$1') : text)
  })
  const breaks = record.reduce((count, cell) => (cell.includes('\n') ? count + cell.split('\n').length - 1 : count), 0)
  return cells.some((cell) => cell !== '') ? { line: last - breaks, cells } : undefined
}

export function longRow(line: number): EtalonError {
  const why = `the row has more than ${LINE_LENGTH_MAX} characters, or a quote is not closed`
  return badTable(why, 'Correct the quotes, or export fewer columns.', line)
}

export const badQuotes = (line: number): EtalonError =>
  badTable('a quote is not closed, or text follows it', 'Correct the quotes, or export the file again.', line)

/**
 * Matches HTML or XML. Many portals export a web page or Excel 2003 XML with a workbook's file extension. Only known
 * tags are matched, because a real table may begin with a title such as `<date>`.
 */
const MARKUP =
  /^\s*(?:<(?:\?xml|!doctype|!--|(?:html|head|meta|body|style|div|table|(?:ss:)?workbook)[\s>])|MIME-Version:)/i

/**
 * Rejects a file that is binary, HTML or XML instead of delimited text.
 * @throws EtalonError `cli/bad-table`
 */
export function refuseBinary(text: string): void {
  if (text.slice(0, 1_024).includes('\0')) throw badTable('the file is not text', 'Save the table as CSV.')
  if (MARKUP.test(text.slice(0, 1_024))) {
    const remedy = 'Open it in a spreadsheet program, and save it as xlsx or CSV.'
    throw badTable('the file is a web page (HTML) or XML, whatever its name says', remedy)
  }
}

/**
 * Parses delimited text into rows, skipping empty ones.
 * @throws EtalonError `cli/bad-table`
 */
export function rowsOf(text: string): Row[] {
  const { joined, delimiter } = withinLimits(text)
  const share = cellSharer()
  const count = headCounter()
  const rows: Row[] = []
  let line = 1
  const add = (record: string[], last: number): null => {
    const row = rowOf(record, last, share)
    line = last + 1
    if (row === undefined) return null
    count(row)
    rows.push(row)
    return null
  }
  try {
    // Without quotes, each line is a row, and the CSV parser would take five times as long.
    if (!joined.includes('"')) for (const plain of textLines(joined)) add(plain.split(delimiter), line)
    else parse(joined, { ...CSV_DIALECT, delimiter, on_record: (record: string[], { lines }) => add(record, lines) })
  } catch (error) {
    if (!(error instanceof CsvError)) throw error
    throw badQuotes(line)
  }
  return rows
}

/** Checks a table's size, and returns its text as the CSV parser needs it. @throws EtalonError `cli/bad-table` */
function withinLimits(text: string): { readonly joined: string; readonly delimiter: string } {
  refuseBinary(text)
  const lines = text.split(LINE_BREAK, TABLE_LINES_MAX + 2)
  if (lines.length > TABLE_LINES_MAX + 1) throw badTable(`the file has more than ${TABLE_LINES_MAX} lines`, SPLIT)
  const long = lines.findIndex((line) => line.length > LINE_LENGTH_MAX)
  if (long >= 0) throw badTable(`it has more than ${LINE_LENGTH_MAX} characters`, SPLIT, long + 1)
  const delimiter = separatorOf(lines)
  const joined = text.includes('\r') ? lines.join('\n') : text
  const meter = new RowMeter(delimiter, LINE_LENGTH_MAX)
  if (!meter.read(joined)) throw longRow(meter.breaksBefore + 1)
  if (meter.cells > TABLE_CELLS_MAX) throw badTable(`the table has more than ${TABLE_CELLS_MAX} cells`, SPLIT)
  return { joined, delimiter }
}

/** Only short cells are shared, because only they take many times their size in the file. */
const SHARED = { lengthMax: 5, countMax: 262_144 }

/** Returns a function that gives equal cells the same string. */
function cellSharer(): (cell: string) => string {
  const known = new Map<string, string>()
  return (cell) => {
    if (cell.length < 2 || cell.length > SHARED.lengthMax) return cell
    const shared = known.get(cell)
    if (shared === undefined && known.size < SHARED.countMax) known.set(cell, cell)
    return shared ?? cell
  }
}

/** Returns a table's separator, judging by its first non-empty lines. */
export const separatorOf = (lines: readonly string[]): string =>
  detectSeparator(lines.filter((line) => line.trim() !== '').slice(0, HEAD_LINES_MAX))

/** Runs `read`, and prefixes the path to any error about the file's content. */
export function withPathInErrors<Result>(path: string, read: () => Result): Result {
  try {
    return read()
  } catch (error) {
    return inFile(path)(error)
  }
}

/** Returns a handler that rethrows an error, prefixing the path if the error is about the file's content. */
export const inFile =
  (path: string) =>
  (error: unknown): never => {
    if (!(error instanceof EtalonError) || !error.code.startsWith('cli/bad-')) throw error
    if (error.message.startsWith(`${path}: `)) throw error
    throw new EtalonError(error.code as ErrorCode, `${path}: ${error.message}`, { remedy: error.remedy, cause: error })
  }
