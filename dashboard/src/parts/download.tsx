import { useEffect, useRef, useState } from 'preact/hooks'
import { csvLine } from '../../../src/metrology/formats/spreadsheet.ts'
import { CSV_LENGTH_MAX, CSV_ROWS_MAX, type CsvFields, collectRows, csvRows, type Shortfall } from '../csv.ts'
import { formatNumber } from '../format.ts'
import { t } from '../texts.ts'

type Collected = Awaited<ReturnType<typeof collectRows>>

/** How long a download's object URL stays valid. */
const FILE_MS = 60_000

/** Loads all rows and saves them as CSV. An incomplete file is saved only on request, and its name says so. */
export function Download(properties: {
  readonly name: string
  readonly source: () => AsyncIterable<readonly CsvFields[]>
}) {
  const { name, source } = properties
  const [state, setState] = useState<number | Collected>()
  /** Counts starts and cancellations, so that an earlier run notices that it is no longer wanted. */
  const turn = useRef(0)
  const cancel = (): void => {
    turn.current += 1
    setState(undefined)
  }
  useEffect(() => cancel, [name])
  const start = async (): Promise<void> => {
    turn.current += 1
    const started = turn.current
    setState(0)
    const collected = await collectRows(source(), (count) => {
      if (turn.current === started) setState(count)
      return turn.current === started
    })
    if (turn.current !== started) return
    if (collected.shortfall === undefined) save(name, collected)
    setState(collected)
  }
  const isLoading = typeof state === 'number'
  return (
    <div class="csv unprinted">
      <span aria-live="polite">
        {state === undefined ? null : isLoading ? (
          t('csvLoading', { count: formatNumber(state) })
        ) : (
          <Outcome name={name} collected={state} />
        )}
      </span>
      <button type="button" title={t('csvNote', LIMITS)} onClick={isLoading ? cancel : () => void start()}>
        {isLoading ? t('cancel') : 'CSV'}
      </button>
    </div>
  )
}

const LIMITS = { rows: formatNumber(CSV_ROWS_MAX), megabytes: formatNumber(CSV_LENGTH_MAX / 1e6) }

function Outcome({ name, collected }: { readonly name: string; readonly collected: Collected }) {
  const { rows, shortfall } = collected
  const count = formatNumber(rows.length)
  if (shortfall === undefined) return <>{t('csvSaved', { count })}</>
  return (
    <>
      <strong role="alert">{t('csvNotSaved', { problem: problemOf(shortfall) })}</strong>{' '}
      {rows.length === 0 ? null : (
        <button type="button" onClick={() => save(t('csvIncomplete', { name, count: rows.length }), collected)}>
          {t('csvSavePart', { count })}
        </button>
      )}
    </>
  )
}

const problemOf = (shortfall: Shortfall): string => (shortfall === 'limit' ? t('csvLimit', LIMITS) : shortfall.message)

function save(name: string, { rows }: Collected): void {
  const link = document.createElement('a')
  link.download = `${name}.csv`
  // Without the byte order mark, Excel does not read the file as UTF-8.
  link.href = URL.createObjectURL(new Blob(['\ufeff', ...csvRows(rows).map((it) => csvLine(it))], { type: 'text/csv' }))
  link.click()
  setTimeout(() => URL.revokeObjectURL(link.href), FILE_MS)
}
