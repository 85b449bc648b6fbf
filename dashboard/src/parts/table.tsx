import type { ComponentChildren } from 'preact'
import { csvText } from '../csv.js'
import { t } from '../texts.js'
import { Scroll } from './scroll.js'

export interface Column<T> {
  readonly title: string
  readonly cell: (row: T) => ComponentChildren
}

interface Content<T> {
  readonly rows: readonly T[]
  readonly keyOf: (row: T) => string | number
  readonly columns: readonly Column<T>[]
}

/** A table that scrolls sideways and can be saved, or a note if it has no rows. */
export function Table<T>({ label, ...content }: Content<T> & { readonly label: string }) {
  if (content.rows.length === 0) return <p class="note">{t('nothing')}</p>
  return (
    <Scroll label={label}>
      <button class="csv" type="button" onClick={({ currentTarget }) => saveAsCsv(currentTarget.parentElement, label)}>
        CSV
      </button>
      <PlainTable {...content} />
    </Scroll>
  )
}

/** A table whose rows become cards on a phone. */
export const PlainTable = <T,>({ rows, keyOf, columns }: Content<T>) => (
  <table class="narrow-cards">
    <thead>
      <tr>
        {columns.map(({ title }) => (
          <th key={title} scope="col">
            {title}
          </th>
        ))}
      </tr>
    </thead>
    <tbody>
      {rows.map((row) => (
        <tr key={keyOf(row)}>
          {columns.map(({ title, cell }) => (
            <td key={title} data-label={title}>
              {cell(row)}
            </td>
          ))}
        </tr>
      ))}
    </tbody>
  </table>
)

/** Saves the rows of a table as they are shown. */
function saveAsCsv(place: HTMLElement | null, name: string): void {
  const rows = place?.querySelectorAll('tr') ?? []
  const text = csvText(Array.from(rows, ({ cells }) => Array.from(cells, textOf)))
  const link = document.createElement('a')
  link.download = `${name}.csv`
  link.href = `data:text/csv;charset=utf-8,${encodeURIComponent(text)}`
  link.click()
}

/** Hashes are shown shortened, with their full text as title. */
const textOf = (cell: HTMLTableCellElement): string => cell.querySelector('code')?.title || (cell.textContent ?? '')
