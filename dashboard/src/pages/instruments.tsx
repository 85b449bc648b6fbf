import type { JSX } from 'preact'
import { setFilters, useAddress } from '../address.js'
import { Card } from '../parts/card.js'
import { Pages } from '../parts/pages.js'
import { INSTRUMENT_COLUMNS, type InstrumentRow, WithSerial } from '../parts/serial-search.js'
import { Table } from '../parts/table.js'
import { t } from '../texts.js'

/** Searches on submit rather than on every keystroke, because a search can take many requests. */
function search(event: JSX.TargetedSubmitEvent<HTMLFormElement>): void {
  event.preventDefault()
  setFilters({ serial: String(new FormData(event.currentTarget).get('serial')).trim() })
}

export function InstrumentsPage() {
  const { serial = '' } = useAddress().filters
  return (
    <Card title={t('instruments')}>
      <form class="query" onSubmit={search}>
        <label>
          {t('serial')}
          <input key={serial} name="serial" type="search" defaultValue={serial} />
        </label>
        <button type="submit">{t('findSerial')}</button>
      </form>
      {serial === '' ? <AllInstruments /> : <WithSerial serial={serial} />}
    </Card>
  )
}

const AllInstruments = () => (
  <Pages<InstrumentRow> contract="pki" name="instruments" cursorOf={({ instrument }) => instrument}>
    {(rows, all) => (
      <Table
        label={t('instruments')}
        rows={rows}
        keyOf={({ instrument }) => instrument}
        columns={INSTRUMENT_COLUMNS}
        all={all}
      />
    )}
  </Pages>
)
