import type { ComponentChildren } from 'preact'
import { useState } from 'preact/hooks'
import type { BlockEvent, NodeStatus } from '../../../src/node/api/responses.ts'
import { type Filters, useAddress } from '../address.ts'
import { short } from '../format.ts'
import { type Live, loadBlocks, useData } from '../live.ts'
import { nameOf } from '../names.ts'
import { Card } from '../parts/card.tsx'
import { Time } from '../parts/cells.tsx'
import { contains, TextFilter } from '../parts/filters.tsx'
import { Loaded } from '../parts/loaded.tsx'
import { SubjectLink, Submitter, subjectOf, submitterOf, type Transaction } from '../parts/parties.tsx'
import { type Column, Table } from '../parts/table.tsx'
import { get } from '../replica.ts'
import { t } from '../texts.ts'

/** Blocks per page. On a phone, each row becomes a card of five lines or more. */
const rowsMax = (): number => (matchMedia('(max-width: 40rem)').matches ? 10 : 100)
/** The maximum number of transactions listed in a block's row. */
const LISTED_MAX = 3
/** The number of blocks that a search or a download requests at once. */
const LOADED_BLOCKS = 500

const isSearch = ({ event, instrument, submitter }: Filters): boolean =>
  (event ?? instrument ?? submitter) !== undefined

/** The newest blocks, as they become final. */
export function BlocksPage({ live }: { readonly live: Live }) {
  const [paused, setPaused] = useState<readonly BlockEvent[]>()
  return (
    <Explorer>
      <p>
        <button type="button" onClick={() => setPaused(paused ? undefined : live.blocks)}>
          {t(paused ? 'resume' : 'pause')}
        </button>
      </p>
      <Blocks blocks={paused ?? live.blocks} />
    </Explorer>
  )
}

/** The blocks below a height. */
export function OlderBlocksPage({ below }: { readonly below: number }) {
  const { filters } = useAddress()
  const from = Math.max(1, below - (isSearch(filters) ? LOADED_BLOCKS : rowsMax()))
  const older = useData(() => loadBlocks(from, below - 1), `${from} ${below}`)
  return (
    <>
      <p>
        <a href={withFilters('#/blocks', filters)}>{t('newestBlocks')}</a>
      </p>
      <Explorer>
        <Loaded of={older}>{(blocks) => <Blocks blocks={blocks} below={below} />}</Loaded>
      </Explorer>
    </>
  )
}

const withFilters = (path: string, filters: Filters): string =>
  isSearch(filters) ? `${path}?${new URLSearchParams(filters)}` : path

const Explorer = ({ children }: { readonly children: ComponentChildren }) => (
  <Card title={t('blocks')} note={t('blocksNote')}>
    <div class="query">
      <TextFilter name="event" label={t('eventName')} />
      <TextFilter name="instrument" label={t('instrument')} />
      <TextFilter name="submitter" label={t('submitter')} />
    </div>
    {children}
  </Card>
)

/** One line for each of the first transactions of a block. */
function Lines(properties: {
  readonly of: BlockEvent
  readonly line: (transaction: Transaction) => ComponentChildren
}) {
  const { of, line } = properties
  return (
    <ul class="lines">
      {of.transactions.slice(0, LISTED_MAX).map((transaction) => (
        <li key={transaction.id}>{line(transaction)}</li>
      ))}
    </ul>
  )
}

const distinct = (names: readonly (string | undefined)[]): string => [...new Set(names)].filter(Boolean).join(', ')

const COLUMNS: readonly Column<BlockEvent>[] = [
  { title: t('height'), cell: ({ height }) => <a href={`#/block/${height}`}>{height}</a> },
  { title: t('time'), cell: ({ timeMs }) => <Time ms={timeMs} /> },
  {
    title: t('transactions'),
    cell: (block) => (
      <>
        <Lines
          of={block}
          line={({ id, code, events }) => <a href={`#/transaction/${id}`}>{events[0]?.name ?? (code || short(id))}</a>}
        />
        {block.transactions.length > LISTED_MAX ? `+ ${block.transactions.length - LISTED_MAX}` : ''}
      </>
    ),
    csv: ({ transactions }) => ({
      [t('transactions')]: transactions.length,
      [t('transactionIds')]: transactions.map(({ id }) => id).join(' '),
    }),
  },
  {
    title: t('instrument'),
    cell: (block) => <Lines of={block} line={(transaction) => <SubjectLink of={subjectOf(transaction)} />} />,
    csv: ({ transactions }) => ({ [t('instrument')]: distinct(transactions.map((it) => subjectOf(it)?.name)) }),
  },
  {
    title: t('submitter'),
    cell: (block) => <Lines of={block} line={(transaction) => <Submitter of={transaction} />} />,
    csv: ({ transactions }) => ({ [t('submitter')]: distinct(transactions.map(submitterOf)) }),
  },
]

/** Returns the blocks that have matching transactions, with all other transactions removed. */
function matching(blocks: readonly BlockEvent[], filters: Filters): readonly BlockEvent[] {
  if (!isSearch(filters)) return blocks
  const isMatch = (transaction: Transaction): boolean =>
    contains(filters.event, transaction.code, ...transaction.events.map(({ name }) => name)) &&
    contains(filters.instrument, subjectOf(transaction)?.name) &&
    contains(filters.submitter, submitterOf(transaction), nameOf(submitterOf(transaction) ?? ''))
  return blocks
    .map((block) => ({ ...block, transactions: block.transactions.filter(isMatch) }))
    .filter(({ transactions }) => transactions.length > 0)
}

/** Iterates over all matching blocks below a height, newest first. @throws Error at the first one that is pruned */
async function* allBlocks(below: number, filters: Filters): AsyncGenerator<BlockEvent> {
  for (let to = Math.min(below - 1, (await get<NodeStatus>('status')).finalized); to >= 1; to -= LOADED_BLOCKS) {
    const from = Math.max(1, to - LOADED_BLOCKS + 1)
    const blocks = await loadBlocks(from, to)
    yield* matching(blocks, filters)
    if (blocks.length <= to - from) throw new Error(t('blocksPruned', { height: to - blocks.length }))
  }
}

function Blocks(properties: { readonly blocks: readonly BlockEvent[]; readonly below?: number }) {
  const { blocks, below = Number.POSITIVE_INFINITY } = properties
  const { filters } = useAddress()
  const rows = matching(blocks, filters).slice(0, rowsMax())
  const oldest = (rows.length === rowsMax() ? rows : blocks).at(-1)?.height ?? 1
  const isFiltered = isSearch(filters) && blocks.length > 0
  return (
    <>
      <Table
        label={t('blocks')}
        rows={rows}
        isFiltered={isFiltered}
        keyOf={({ height }) => height}
        columns={COLUMNS}
        all={() => allBlocks(below, filters)}
      />
      {isFiltered ? <p class="note">{t('blocksSearched', { from: oldest, to: blocks[0]?.height })}</p> : null}
      {oldest > 1 ? (
        <p>
          <a href={withFilters(`#/blocks/${oldest}`, filters)}>{t('olderBlocks')}</a>
        </p>
      ) : null}
    </>
  )
}
