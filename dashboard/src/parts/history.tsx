import { formatNumber } from '../format.js'
import type { History as Held } from '../replica.js'
import { t } from '../texts.js'
import { Card } from './card.js'
import { Mark } from './mark.js'

const BACKFILL = {
  running: 'backfillRunning',
  'no-source': 'backfillNoSource',
  'disk-low': 'backfillDiskLow',
  fork: 'backfillFork',
} as const

const namesOf = (replicas: Held['holders']): string =>
  [...new Set(replicas.map(({ organization }) => organization))].join(', ')

/** Shows who claims to hold every block, and which blocks this replica lacks. */
export function History({ of: history }: { readonly of: Held | undefined }) {
  if (history === undefined) return null
  const { backfill, full, gaps, holders, needed, pruneWait, warning } = history
  const ranges = gaps.map(({ from, to }) => [...new Set([from, to])].map((it) => formatNumber(it)).join('–')).join('; ')
  const cause = backfill === undefined ? (full ? undefined : 'prunesOldBlocks') : BACKFILL[backfill]
  return (
    <Card title={t('wholeHistory')} note={t('wholeHistoryNote')}>
      <p>
        <Mark isGood={warning === undefined}>
          {holders.length === 0 ? t('heldByNobody') : t('heldBy', { organizations: namesOf(holders) })}
        </Mark>
      </p>
      {warning === undefined ? null : <p>{t('tooFewCopies', { needed })}</p>}
      <p>
        {gaps.length === 0 ? t('hasNoGaps') : t('hasGaps', { ranges })} {cause === undefined ? null : t(cause)}
      </p>
      {pruneWait === undefined ? null : (
        <p>{t(pruneWait.isOver ? 'prunesInSpite' : 'delaysPruning', { organizations: namesOf(pruneWait.replicas) })}</p>
      )}
    </Card>
  )
}
