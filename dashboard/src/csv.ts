import { withoutFormula } from '../../src/metrology/formats/spreadsheet.js'

/** Formats rows in the form of RFC 4180, so that a spreadsheet runs no cell as a formula. */
export const csvText = (rows: readonly (readonly string[])[]): string =>
  rows.map((cells) => cells.map((cell) => `"${inert(cell).replaceAll('"', '""')}"`).join(',')).join('\r\n')

/** A number or a percentage with a sign, in the notation of any language of the dashboard. */
const SIGNED_NUMBER = /^[+-]\d[\d.,]*(?:e[+-]?\d+)?\s?%?$/i

/** An apostrophe makes a spreadsheet take the rest as text. */
const inert = (cell: string): string => (SIGNED_NUMBER.test(cell) ? cell : withoutFormula(cell))

/** Rows and characters of one download, which the browser holds in memory. */
export const CSV_ROWS_MAX = 100_000
export const CSV_LENGTH_MAX = 100_000_000

/** What one column of a table contributes to a row of its file, by title. Rows may have different titles. */
export type CsvFields = Readonly<Record<string, string | number | null | undefined>>

/** Returns the header and the rows of a file. The fields of one column stay next to each other. */
export function csvRows(rows: readonly (readonly CsvFields[])[]): string[][] {
  const titles: Set<string>[] = []
  for (const row of rows) {
    for (const [at, fields] of row.entries()) titles[at] = new Set([...(titles[at] ?? []), ...Object.keys(fields)])
  }
  const cellsOf = (row: readonly CsvFields[]): string[] =>
    titles.flatMap((names, at) => Array.from(names, (name) => String(row[at]?.[name] ?? '')))
  return [titles.flatMap((names) => [...names]), ...rows.map(cellsOf)]
}

/** Why a file lacks rows: it has reached a limit, or its source failed. */
export type Shortfall = 'limit' | Error

/** Collects all rows of a source, or those up to a limit or a failure. Stops early if `onRow` returns false. */
export async function collectRows(
  source: AsyncIterable<readonly CsvFields[]>,
  onRow: (count: number) => boolean,
): Promise<{ readonly rows: readonly (readonly CsvFields[])[]; readonly shortfall?: Shortfall }> {
  const rows: (readonly CsvFields[])[] = []
  let length = 0
  try {
    for await (const row of source) {
      length += row.flatMap((fields) => Object.values(fields)).join().length
      if (rows.length === CSV_ROWS_MAX || length > CSV_LENGTH_MAX) return { rows, shortfall: 'limit' }
      if (!onRow(rows.push(row))) break
    }
    return { rows }
  } catch (error) {
    return { rows, shortfall: error instanceof Error ? error : new Error(String(error)) }
  }
}

/** Fields of records may contain times that no date can represent. */
export const isoTime = (ms: number): string => new Date(ms).toJSON() ?? `${ms} ms`
