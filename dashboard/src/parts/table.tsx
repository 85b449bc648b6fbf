import { type ComponentChildren, render } from 'preact'
import type { CsvCell } from '../../../src/metrology/formats/spreadsheet.ts'
import type { CsvFields } from '../csv.ts'
import { currentPath, kept } from '../kept.ts'
import { useRedraw } from '../live.ts'
import { t } from '../texts.ts'
import { Download } from './download.tsx'
import { Scroll } from './scroll.tsx'

export interface Column<T> {
  /** Also the header in a CSV file, where programs rely on it. */
  readonly title: string
  /** Shown on the page instead of the title. */
  readonly heading?: string
  readonly cell: (row: T) => ComponentChildren
  /** Returns the column's CSV fields. By default, the file contains the cell's text. */
  readonly csv?: (row: T) => CsvFields
}

interface Content<T> {
  readonly rows: readonly T[]
  readonly keyOf: (row: T) => string | number
  readonly columns: readonly Column<T>[]
}

/**
 * The number of rows that a long table shows initially, and that each click adds. On a phone, one row fills half the
 * screen.
 */
export const FIRST_ROWS = 5
const MORE_ROWS = 10

/** A table that scrolls sideways and can be saved, or a note if it has no rows. */
export function Table<T>(
  properties: Content<T> & {
    readonly label: string
    /** The CSV file's name, if the label does not say what it holds. */
    readonly fileName?: string
    /** Whether a search selected the rows, so that others may exist. */
    readonly isFiltered?: boolean
    /** The text to show if there are no rows and no search is active. */
    readonly empty?: string | undefined
    /** Rows to show until the reader asks for more. The CSV file has the others too. */
    readonly first?: number
    /** Loads all rows for the CSV file, if `rows` may be only some of them. */
    readonly all?: () => AsyncIterable<T>
  },
) {
  const {
    label,
    fileName = label,
    isFiltered = false,
    empty = t('nothing'),
    first = Infinity,
    all,
    ...content
  } = properties
  const added = kept(`table ${currentPath()} ${label}`, () => ({ rows: 0 }))
  const redraw = useRedraw()
  const showMore = (): void => {
    added.rows += MORE_ROWS
    redraw()
  }
  const shown = content.rows.slice(0, first + added.rows)
  const hidden = content.rows.length - shown.length
  if (content.rows.length === 0) return <p class="note">{isFiltered ? t('noMatch') : empty}</p>
  async function* source() {
    for await (const row of all?.() ?? content.rows) {
      yield content.columns.map(({ title, cell, csv }) => csv?.(row) ?? { [title]: textOf(cell(row)) })
    }
  }
  return (
    <Scroll label={label}>
      <Download name={fileName} source={source} />
      <PlainTable {...content} rows={shown} />
      {hidden === 0 ? null : (
        <button type="button" class="more" onClick={showMore}>
          {t('moreRows', { count: hidden })}
        </button>
      )}
    </Scroll>
  )
}

/** A table whose rows become cards on a phone. */
export const PlainTable = <T,>({ rows, keyOf, columns }: Content<T>) => (
  <table class="narrow-cards">
    <thead>
      <tr>
        {columns.map(({ title, heading = title }) => (
          <th key={title} scope="col">
            {heading}
          </th>
        ))}
      </tr>
    </thead>
    <tbody>
      {rows.map((row) => (
        <tr key={keyOf(row)}>
          {columns.map(({ title, heading = title, cell }) => (
            <td key={title} data-label={heading}>
              {cell(row)}
            </td>
          ))}
        </tr>
      ))}
    </tbody>
  </table>
)

/** Returns the value that a cell shows: a time in ISO 8601, a plain number, a whole hash, or its text. */
function textOf(content: ComponentChildren): CsvCell {
  if (typeof content === 'number') return content
  if (typeof content !== 'object') return content === '–' ? '' : String(content ?? '')
  const cell = document.createElement('td')
  render(content, cell)
  const number = cell.querySelector<HTMLDataElement>('data.number')
  if (number !== null) return Number(number.value)
  const exact = cell.querySelector('time')?.dateTime || cell.querySelector('data')?.value
  return textOf(exact || cell.querySelector('code')?.title || cell.textContent)
}
