import type { CsvCell } from '../../src/metrology/formats/spreadsheet.ts'

/** Limits on the rows and characters in one download, because the browser holds it in memory. */
export const CSV_ROWS_MAX = 100_000
export const CSV_LENGTH_MAX = 100_000_000

/** The CSV fields that one table column contributes to a row, by title. The titles may differ from row to row. */
export type CsvFields = Readonly<Record<string, CsvCell | null | undefined>>

/** Marks an exact decimal as a number. Any other string is saved as text. */
export const decimalField = (decimal: string | undefined): CsvCell | undefined =>
  decimal === undefined ? undefined : { decimal }

/** Returns the header and the rows of a file. The fields of one column stay next to each other. */
export function csvRows(rows: readonly (readonly CsvFields[])[]): CsvCell[][] {
  const titles: Set<string>[] = []
  for (const row of rows) {
    for (const [at, fields] of row.entries()) titles[at] = new Set([...(titles[at] ?? []), ...Object.keys(fields)])
  }
  const cellsOf = (row: readonly CsvFields[]): CsvCell[] =>
    titles.flatMap((names, at) => Array.from(names, (name) => row[at]?.[name] ?? ''))
  // Soft hyphens are for the page. Programs find a column by its plain title.
  const header = titles.flatMap((names) => Array.from(names, (name) => name.replaceAll('\u00ad', '')))
  return [header, ...rows.map(cellsOf)]
}

/** Why a file is incomplete: it reached a limit, or its source failed. */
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
      length += JSON.stringify(row.flatMap((fields) => Object.values(fields))).length
      if (rows.length === CSV_ROWS_MAX || length > CSV_LENGTH_MAX) return { rows, shortfall: 'limit' }
      if (!onRow(rows.push(row))) break
    }
    return { rows }
  } catch (error) {
    return { rows, shortfall: error instanceof Error ? error : new Error(String(error)) }
  }
}

/** Formats a time as ISO 8601. Records may contain times outside the range of `Date`, which are written in ms. */
export const isoTime = (ms: number): string => new Date(ms).toJSON() ?? `${ms} ms`
