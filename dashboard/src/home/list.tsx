import type { ComponentChildren } from 'preact'
import { useAddress } from '../address.ts'
import type { CsvFields } from '../csv.ts'
import type { Loading } from '../loads.ts'
import { Card } from '../parts/card.tsx'
import { contains, TextFilter } from '../parts/filters.tsx'
import { Loaded } from '../parts/loaded.tsx'
import { type Column, Table } from '../parts/table.tsx'
import { t } from '../texts.ts'
import { countText, type Found, type Item } from './topic.tsx'

/** An item that a list can filter and save. */
export interface Listed extends Item {
  readonly detail: string
  readonly fields: CsvFields
}

const FIRST_ITEMS = 100

const isWanted = (text: string | undefined, { label, detail, fields }: Listed): boolean =>
  contains(text, label, detail, ...Object.values(fields).filter((it) => typeof it === 'string'))

/** All items of a topic on the first page. */
export function TopicList(properties: {
  readonly title: string
  /** The heading of the first column. */
  readonly subject: string
  readonly of: Loading<Found<Listed>>
  readonly children?: ComponentChildren
}) {
  const { title, subject, of, children } = properties
  const { text } = useAddress().filters
  const columns: readonly Column<Listed>[] = [
    { title: subject, cell: ({ href, label }) => <a href={href}>{label}</a>, csv: ({ fields }) => fields },
    { title: t('eventDetail'), cell: ({ detail }) => <span class="wraps">{detail}</span> },
  ]
  return (
    <Card title={title}>
      <div class="query">
        <TextFilter name="text" label={t('listFilter')} />
      </div>
      <Loaded of={of}>
        {(found) => (
          <>
            <p role="status">{`${t('listTotal', { total: countText(found) })} ${found.note ?? ''}`}</p>
            <Table
              label={title}
              fileName={found.isPartial ? `${title} (${countText(found)})` : title}
              rows={found.items.filter((it) => isWanted(text, it))}
              first={FIRST_ITEMS}
              isFiltered={found.items.length > 0}
              empty={t(found.isPartial ? 'noneSoFar' : 'noneFound')}
              keyOf={({ href, label }) => `${href} ${label}`}
              columns={columns}
            />
          </>
        )}
      </Loaded>
      {children}
    </Card>
  )
}
