import { createReadStream, type Stats, statSync } from 'node:fs'
import { pipeline, Readable } from 'node:stream'
import { CsvError, parse } from 'csv-parse'
import { parse as parseText } from 'csv-parse/sync'
import { guessEncoding } from '../../base/file-text.ts'
import { unreadable } from '../../platform/bounded-file.ts'
import { readBinaryFile } from '../../platform/whole-file.ts'
import { isWrapperFile, WRAPPER_BYTES_MAX } from '../unwrap/index.ts'
import {
  badQuotes,
  badTable,
  CSV_DIALECT,
  HEAD_LINES_MAX,
  headCounter,
  LINE_BREAK,
  LINE_LENGTH_MAX,
  longRow,
  type PartOptions,
  type Row,
  refuseBinary,
  rowOf,
  separatorOf,
  unwrapTable,
} from './records.ts'
import { RowMeter } from './row-meter.ts'

/**
 * Streams a text table of any size from its file in chunks, in as many passes as needed. A table inside a workbook or
 * archive is limited in size, and is held in memory. The rows are the same as those of `rowsOf`.
 */

/** Chunk size for reading. The separator is detected from the first chunk. */
const PIECE_BYTES = 256 * 1024
/**
 * Maximum number of consecutive empty lines in a list, statement or level log. It is twice the rows of a worksheet.
 * @limit lines. Beyond the limit: `cli/bad-table`
 */
const EMPTY_LINES_MAX = 2_097_152
const LINE_BREAKS = new RegExp(LINE_BREAK, 'g')

export class TableFile {
  readonly path: string
  readonly #stats: Stats
  /** The table extracted from a workbook or a ZIP archive. It is kept in memory. */
  #unwrapped: Uint8Array | undefined
  #encoding = 'utf-8'
  #separator = ','

  private constructor(path: string, stats: Stats) {
    this.path = path
    this.#stats = stats
  }

  /**
   * Opens a table, and detects its encoding and separator.
   * @throws EtalonError `cli/unreadable`, `cli/bad-table`
   */
  static async open(path: string, { part }: PartOptions = {}, bytesMax = Number.POSITIVE_INFINITY): Promise<TableFile> {
    const file = new TableFile(path, statsOf(path))
    if (file.#stats.size > bytesMax) throw badTable(`the file is larger than ${bytesMax / 2 ** 30} GiB`, 'Split it.')
    if (part !== undefined || isWrapperFile(path)) {
      file.#unwrapped = await unwrapTable(readBinaryFile(path, WRAPPER_BYTES_MAX), path, part, WRAPPER_BYTES_MAX)
    }
    file.#encoding = await file.#findEncoding()
    for await (const text of file.#texts()) {
      refuseBinary(text)
      file.#separator = separatorOf(text.split('\n'))
      break
    }
    return file
  }

  get separator(): string {
    return this.#separator
  }

  /**
   * Returns the leading rows that are searched for the header.
   * @throws EtalonError `cli/unreadable`, `cli/bad-table`
   */
  async head(): Promise<Row[]> {
    const head: Row[] = []
    const count = headCounter()
    for await (const row of this.rows()) {
      count(row)
      head.push(row)
      if (head.length === HEAD_LINES_MAX) break
    }
    return head
  }

  /**
   * Yields the non-empty rows.
   * @throws EtalonError `cli/unreadable`, `cli/bad-table`
   */
  async *rows(): AsyncGenerator<Row> {
    const texts = this.#texts()
    let linesRead = 0
    let lastFilled = 0
    let rest = ''
    try {
      // Fast path, used as long as each line is a complete row. The CSV parser then continues with the same iterator,
      // which a `for await` loop would have closed.
      for (let next = await texts.next(); next.done !== true; next = await texts.next()) {
        rest += next.value
        const lines = rest.split('\n')
        const unfinished = lines.pop() ?? ''
        const records = unfinished.length > LINE_LENGTH_MAX ? undefined : recordsOfLines(lines, this.#separator)
        if (records === undefined) break
        for (const record of records) {
          linesRead += 1
          const row = rowOf(record, linesRead)
          if (row === undefined) continue
          lastFilled = linesRead
          yield row
        }
        refuseEmptyLines(lastFilled, linesRead)
        rest = unfinished
      }
      yield* this.#parsed(startingWith(rest, texts), linesRead)
    } finally {
      await texts.return(undefined)
    }
  }

  /** Parses the rest of the file, whose rows may span several lines. */
  async *#parsed(texts: AsyncIterable<string>, linesRead: number): AsyncGenerator<Row> {
    let line = linesRead + 1
    let lastFilled = linesRead
    const meter = new RowMeter(this.#separator, LINE_LENGTH_MAX)
    async function* measured(): AsyncGenerator<string> {
      for await (const text of texts) {
        const { cells } = meter
        if (!meter.read(text)) throw longRow(linesRead + meter.breaksBefore + 1)
        if (meter.cells > cells) lastFilled = linesRead + meter.breaksBefore
        refuseEmptyLines(lastFilled, linesRead + meter.breaksBefore)
        yield text
      }
    }
    const parser = parse({
      ...CSV_DIALECT,
      delimiter: this.#separator,
      max_record_size: LINE_LENGTH_MAX,
      on_record: (record: string[], { lines }) => {
        const last = linesRead + lines
        line = last + 1
        return (rowOf(record, last) ?? null) as string[] | null
      },
    })
    try {
      // An error in the source stream destroys the parser, so it is caught here too.
      yield* pipeline(Readable.from(measured(), { highWaterMark: 1 }), parser, () => undefined)
    } catch (error) {
      if (!(error instanceof CsvError)) throw error
      throw error.code === 'CSV_MAX_RECORD_SIZE' ? longRow(line) : badQuotes(line)
    }
  }

  async #findEncoding(): Promise<string> {
    const strict = new TextDecoder('utf-8', { fatal: true })
    let start: Uint8Array | undefined
    for await (const bytes of this.#pieces()) {
      if (start === undefined) {
        start = bytes
        if (guessEncoding(start, true) !== 'utf-8') break
        // Detecting the encoding can read the whole file, so reject a file that is not a table first.
        refuseBinary(Buffer.from(bytes).toString('latin1'))
      }
      if (!succeeds(() => strict.decode(bytes, { stream: true }))) return guessEncoding(start, false)
    }
    const isUtf8 = succeeds(() => strict.decode())
    return guessEncoding(start ?? new Uint8Array(), isUtf8)
  }

  /** Yields the text with `\n` for every line break. */
  async *#texts(): AsyncGenerator<string> {
    const decoder = new TextDecoder(this.#encoding)
    let pendingBreak = ''
    for await (const bytes of this.#pieces()) {
      const text = pendingBreak + decoder.decode(bytes, { stream: true })
      // A `\r` at the end is held back, because the next piece may begin with the `\n` of the same line break.
      pendingBreak = /\r{0,2}$/.exec(text.slice(-2))?.[0] ?? ''
      yield text.slice(0, text.length - pendingBreak.length).replace(LINE_BREAKS, '\n')
    }
    yield (pendingBreak + decoder.decode()).replace(LINE_BREAKS, '\n')
  }

  /**
   * Yields the table's bytes. Throws if the file has changed, because callers rely on checks made in an earlier pass.
   */
  async *#pieces(): AsyncGenerator<Uint8Array> {
    const { path } = this
    const table = this.#unwrapped
    if (table !== undefined) {
      for (let at = 0; at < table.length; at += PIECE_BYTES) yield table.subarray(at, at + PIECE_BYTES)
      return
    }
    try {
      for await (const bytes of createReadStream(path, { highWaterMark: PIECE_BYTES })) {
        const { size, mtimeMs } = statSync(path)
        if (size !== this.#stats.size || mtimeMs !== this.#stats.mtimeMs)
          throw new Error('it changed while it was read')
        yield bytes
      }
    } catch (error) {
      throw unreadable(path, error)
    }
  }
}

/**
 * Returns a record for each line, or `undefined` if some line is too long or is not a complete, valid row. Lines
 * without quotes are simply split at the separator, because the CSV parser would take five times as long.
 */
function recordsOfLines(lines: readonly string[], delimiter: string): string[][] | undefined {
  if (lines.some((line) => line.length > LINE_LENGTH_MAX)) return undefined
  const quoted = lines.filter((line) => line.includes('"'))
  let parsed: string[][]
  try {
    parsed = parseText(quoted.join('\n'), { ...CSV_DIALECT, delimiter })
  } catch (error) {
    if (error instanceof CsvError) return undefined
    throw error
  }
  if (parsed.length !== quoted.length) return undefined
  const recordOfQuoted = new Map(quoted.map((line, i) => [line, parsed[i] ?? []]))
  return lines.map((line) => (line.includes('"') ? (recordOfQuoted.get(line) ?? []) : line.split(delimiter)))
}

function refuseEmptyLines(lastFilled: number, lines: number): void {
  if (lines - lastFilled <= EMPTY_LINES_MAX) return
  throw badTable(`more than ${EMPTY_LINES_MAX} empty lines follow each other`, 'Export the file again.', lastFilled + 1)
}

async function* startingWith(first: string, rest: AsyncIterable<string>): AsyncGenerator<string> {
  yield first
  yield* rest
}

function statsOf(path: string): Stats {
  try {
    const stats = statSync(path)
    if (stats.isFile()) return stats
    throw new Error(stats.isDirectory() ? 'it is a folder' : 'it is read twice, so it must be a file and not a pipe')
  } catch (error) {
    throw unreadable(path, error)
  }
}

function succeeds(attempt: () => unknown): boolean {
  try {
    attempt()
    return true
  } catch {
    return false
  }
}
