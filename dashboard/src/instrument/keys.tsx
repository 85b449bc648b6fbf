import { useState } from 'preact/hooks'
import { type InstrumentRecord, NOW_KNOWN, standingOf } from '../../../src/metrology/rules/pki/key-status.ts'
import { legalStatusAt } from '../../../src/metrology/rules/pki/legal-status.ts'
import { Card } from '../parts/card.tsx'
import { Time } from '../parts/cells.tsx'
import { Table } from '../parts/table.tsx'
import { Timeline } from '../parts/timeline.tsx'
import { t } from '../texts.ts'
import { keyStatusOf, keyStatusText } from './status.tsx'

/** An instrument's keys, and their status over time. */

export function StatusOverTime({ record, nowMs }: { readonly record: InstrumentRecord; readonly nowMs: number }) {
  const [knownAt, setKnownAt] = useState(NOW_KNOWN)
  const heights = [...new Set(record.history.map(({ height }) => height))].sort((a, b) => a - b)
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
