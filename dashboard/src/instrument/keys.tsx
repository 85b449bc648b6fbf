import { useState } from 'preact/hooks'
import { type InstrumentRecord, NOW_KNOWN, standingOf } from '../../../src/metrology/rules/pki/key-status.js'
import { legalStatusAt } from '../../../src/metrology/rules/pki/legal-status.js'
import { Card } from '../parts/card.js'
import { Time } from '../parts/cells.js'
import { Table } from '../parts/table.js'
import { Timeline } from '../parts/timeline.js'
import { t } from '../texts.js'
import { keyStatusOf, keyStatusText } from './status.js'

/** An instrument's keys, and their status over time. */

export function StatusOverTime({ record, nowMs }: { readonly record: InstrumentRecord; readonly nowMs: number }) {
  const [knownAt, setKnownAt] = useState(NOW_KNOWN)
  const heights = [...new Set(record.history.map(({ height }) => height))]
  return (
    <Card title={t('statusOverTime')} note={t('statusOverTimeNote')}>
      <p>
        <label>
          {t('knownAt')}{' '}
          <select value={knownAt} onChange={({ currentTarget }) => setKnownAt(Number(currentTarget.value))}>
            <option value={NOW_KNOWN}>{t('today')}</option>
            {heights.map((height) => (
              <option key={height} value={height}>
                {t('height')} {height}
              </option>
            ))}
          </select>
        </label>
      </p>
      <Timeline record={record} knownAtHeight={knownAt} nowMs={nowMs} />
    </Card>
  )
}

export const Keys = ({ record, nowMs }: { readonly record: InstrumentRecord; readonly nowMs: number }) => (
  <Card title={t('keys')}>
    <Table
      label={t('keys')}
      rows={record.keys}
      keyOf={({ number }) => number}
      columns={[
        { title: t('number'), cell: ({ number }) => number },
        {
          title: t('status'),
          cell: ({ number }) => keyStatusText(standingOf(record, number), legalStatusAt(record, nowMs)),
          csv: ({ number }) => ({
            [t('status')]: keyStatusOf(standingOf(record, number), legalStatusAt(record, nowMs)),
          }),
        },
        { title: t('curve'), cell: ({ curve }) => curve },
        {
          title: t('usages'),
          cell: ({ usages }) => usages.map((it) => t(`usage-${it}`)).join(', '),
          csv: ({ usages }) => ({ [t('usages')]: usages.join(', ') }),
        },
        {
          title: t('validUntil'),
          cell: ({ validUntilMs }) => (validUntilMs === null ? t('unlimited') : <Time ms={validUntilMs} />),
        },
      ]}
    />
  </Card>
)
