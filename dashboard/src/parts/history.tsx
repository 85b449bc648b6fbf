import type { HistoryStatus } from '../../../src/replica/sync/history/history-status.js'
import { formatNumber } from '../format.js'
import { nameOf } from '../names.js'
import { t } from '../texts.js'
import { Card } from './card.js'
import { Mark } from './mark.js'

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
