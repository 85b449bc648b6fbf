import type { BlockSummary } from '../../../src/node/api/responses.ts'
import { formatTime, short } from '../format.ts'
import { loadBlocks, useData } from '../live.ts'
import { Card } from '../parts/card.tsx'
import { Loaded } from '../parts/loaded.tsx'
import { SubjectLink, Submitter, subjectOf, type Transaction } from '../parts/parties.tsx'
import { type Column, Table } from '../parts/table.tsx'
import { get } from '../replica.ts'
import { t } from '../texts.ts'

export function BlockPage({ height }: { readonly height: string }) {
  const block = useData(() => get<BlockSummary>(`blocks/${height}`), height)
  return (
    <Card title={t('block', { height })}>
      <Loaded of={block}>{(data) => <Content block={data} />}</Loaded>
    </Card>
  )
}

const COLUMNS: readonly Column<Transaction>[] = [
  {
    title: t('transaction'),
    cell: ({ id }) => (
      <a href={`#/transaction/${id}`}>
        <code title={id}>{short(id)}</code>
      </a>
    ),
  },
  { title: t('outcome'), cell: ({ status, code }) => `${t(status === 'done' ? 'done' : 'refused')} ${code}`.trim() },
  { title: t('events'), cell: ({ events }) => events.map(({ name }) => name).join(', ') || '–' },
  { title: t('instrument'), cell: (transaction) => <SubjectLink of={subjectOf(transaction)} /> },
  { title: t('submitter'), cell: (transaction) => <Submitter of={transaction} /> },
]

function Content({ block }: { readonly block: BlockSummary }) {
  // Only the stream has the events of a block.
  const streamed = useData(() => loadBlocks(block.height, block.height), block.height)
  return (
    <>
      <nav class="steps" aria-label={t('blocks')}>
        {block.height > 1 ? <a href={`#/block/${block.height - 1}`}>← {t('previous')}</a> : null}
        <a href={`#/block/${block.height + 1}`}>{t('next')} →</a>
      </nav>
      <dl>
        <div>
          <dt>{t('time')}</dt>
          <dd>{formatTime(block.timeMs)}</dd>
        </div>
        <div>
          <dt>{t('hash')}</dt>
          <dd>
            <code>{block.hash}</code>
          </dd>
        </div>
      </dl>
      <h3>{t('transactions')}</h3>
      <Loaded of={streamed}>
        {([found]) => (
          <Table label={t('transactions')} rows={found?.transactions ?? []} keyOf={({ id }) => id} columns={COLUMNS} />
        )}
      </Loaded>
    </>
  )
}
