import { short } from '../format.js'
import { type Live, loadBlocks, useData } from '../live.js'
import { Card } from '../parts/card.js'
import { Time } from '../parts/cells.js'
import { Loaded } from '../parts/loaded.js'
import { type Column, Table } from '../parts/table.js'
import { type BlockEvent, get, type Status } from '../replica.js'
import { t } from '../texts.js'

const ROWS_MAX = 100
/** Blocks that a download requests at once. */
const LOADED_BLOCKS = 500

/** The newest blocks, as they become final. */
export const BlocksPage = ({ live }: { readonly live: Live }) => <Blocks blocks={live.blocks.slice(0, ROWS_MAX)} />

/** The blocks below a height. */
export function OlderBlocksPage({ below }: { readonly below: number }) {
  const older = useData(() => loadBlocks(Math.max(1, below - ROWS_MAX), below - 1), below)
  return (
    <>
      <p>
        <a href="#/blocks">{t('newestBlocks')}</a>
      </p>
      <Loaded of={older}>{(blocks) => <Blocks blocks={blocks} below={below} />}</Loaded>
    </>
  )
}

const COLUMNS: readonly Column<BlockEvent>[] = [
  { title: t('height'), cell: ({ height }) => <a href={`#/block/${height}`}>{height}</a> },
  { title: t('time'), cell: ({ timeMs }) => <Time ms={timeMs} /> },
  {
    title: t('transactions'),
    cell: ({ transactions }) => <Transactions of={transactions} />,
    csv: ({ transactions }) => ({
      [t('transactions')]: transactions.length,
      [t('transactionIds')]: transactions.map(({ id }) => id).join(' '),
    }),
  },
]

const Transactions = ({ of }: { readonly of: BlockEvent['transactions'] }) => (
  <>
    {of.slice(0, 3).map(({ id, events }) => (
      <a key={id} class="transaction" href={`#/transaction/${id}`}>
        {events[0]?.name ?? short(id)}
      </a>
    ))}
    {of.length > 3 ? `+ ${of.length - 3}` : ''}
  </>
)

/** Iterates over all blocks below a height, newest first. @throws Error at the first one that is pruned */
async function* allBlocks(below: number): AsyncGenerator<BlockEvent> {
  for (let to = Math.min(below - 1, (await get<Status>('status')).finalized); to >= 1; to -= LOADED_BLOCKS) {
    const from = Math.max(1, to - LOADED_BLOCKS + 1)
    const blocks = await loadBlocks(from, to)
    yield* blocks
    if (blocks.length <= to - from) throw new Error(t('blocksPruned', { height: to - blocks.length }))
  }
}

function Blocks(properties: { readonly blocks: readonly BlockEvent[]; readonly below?: number }) {
  const { blocks, below = Number.POSITIVE_INFINITY } = properties
  const oldest = blocks.at(-1)?.height ?? 1
  return (
    <Card title={t('blocks')}>
      <Table
        label={t('blocks')}
        rows={blocks}
        keyOf={({ height }) => height}
        columns={COLUMNS}
        all={() => allBlocks(below)}
      />
      {oldest > 1 ? (
        <p>
          <a href={`#/blocks/${oldest}`}>{t('olderBlocks')}</a>
        </p>
      ) : null}
    </Card>
  )
}
