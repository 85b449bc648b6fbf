import { Card } from '../parts/card.js'
import { Pages } from '../parts/pages.js'
import { type Column, Table } from '../parts/table.js'
import { t } from '../texts.js'

interface InstrumentRow {
  readonly instrument: string
  readonly type: string
  readonly operator: string
  readonly status: string
  readonly keys: number
}

const COLUMNS: readonly Column<InstrumentRow>[] = [
  {
    title: t('instrument'),
    cell: ({ instrument }) => <a href={`#/instrument/${encodeURIComponent(instrument)}`}>{instrument}</a>,
  },
  { title: t('type'), cell: ({ type }) => type },
  { title: t('operator'), cell: ({ operator }) => operator },
  { title: t('status'), cell: ({ status }) => status },
  { title: t('keys'), cell: ({ keys }) => keys },
]

export const InstrumentsPage = () => (
  <Card title={t('instruments')}>
    <Pages<InstrumentRow> contract="pki" name="instruments" cursorOf={({ instrument }) => instrument}>
      {(rows, all) => (
        <Table
          label={t('instruments')}
          rows={rows}
          keyOf={({ instrument }) => instrument}
          columns={COLUMNS}
          all={all}
        />
      )}
    </Pages>
  </Card>
)
