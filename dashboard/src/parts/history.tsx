import type { HistoryStatus } from '../../../src/replica/sync/history/history-status.ts'
import { formatNumber } from '../format.ts'
import { nameOf } from '../names.ts'
import { t } from '../texts.ts'
import { Card } from './card.tsx'
import { Mark } from './mark.tsx'

/** Shows who claims to hold every block, and which blocks this replica lacks. */
export function WholeHistory({
  of: { backfill, damaged = [], gaps, holders, warning },
}: {
  readonly of: HistoryStatus
}) {
  const names = [...new Set(holders.map(({ organization }) => nameOf(organization)))].join(', ')
  const ranges = [...gaps, ...damaged].map(({ from, to }) => `${formatNumber(from)}–${formatNumber(to)}`).join('; ')
  return (
    <Card title={t('wholeHistory')}>
      {names === '' ? null : <p>{t('heldBy', { names })}</p>}
      {warning === undefined ? null : <Mark isGood={false}>{warning}</Mark>}
      {ranges === '' ? null : (
        <p>
          {t('hasGaps', { ranges })} {backfill === 'running' ? t('isBackfilling') : null}
        </p>
      )}
    </Card>
  )
}
