import { listLog } from '../../../src/apps/logbook/index.ts'
import type { QueryResult } from '../../../src/client/calls/typed.ts'
import { type ChainRecord, logbookKeys } from '../../../src/contracts/logbook/model.ts'
import type { QuantityText } from '../../../src/metrology/formats/frozen/quantity.ts'
import { filtered, useAddress } from '../address.ts'
import type { CsvFields } from '../csv.ts'
import { short } from '../format.ts'
import { nameOf as organizationName } from '../names.ts'
import { Card } from '../parts/card.tsx'
import { Count, quantityFields, stateColumn, Time, transactionColumn } from '../parts/cells.tsx'
import { Chained } from '../parts/chained.tsx'
import { EntryText } from '../parts/entry-text.tsx'
import { contains, TextFilter } from '../parts/filters.tsx'
import { Moment } from '../parts/links.tsx'
import { Loaded } from '../parts/loaded.tsx'
import { Mark } from '../parts/mark.tsx'
import { NameFilter, Rest, useNamed, useNamedPrefix } from '../parts/named.tsx'
import { Pages, pagesOf } from '../parts/pages.tsx'
import { type Column, Table } from '../parts/table.tsx'
import { formatQuantity } from '../quantity.ts'
import { allEntries, type Entry } from '../replica.ts'
import { t } from '../texts.ts'

const CHAINS = { subject: 'subjects', category: 'categories' } as const
type By = keyof typeof CHAINS

/** Entries of the logbook by subject and category, and calibration certificates. */
export function LogbookPage() {
  const { filters } = useAddress()
  const by: By = filters.by === 'category' ? 'category' : 'subject'
  return (
    <>
      <Chains key={by} by={by} name={filters.name} />
      <Certificates />
    </>
  )
}

function Chains({ by, name }: { readonly by: By; readonly name: string | undefined }) {
  const prefix = `logbook/${CHAINS[by]}/`
  const chains = useNamed<ChainRecord>(prefix)
  return (
    <>
      <Card title={t('logbook')} note={t('logbookNote')}>
        <div class="query">
          <nav class="tabs" aria-label={t('logbook')}>
            {(['subject', 'category'] as const).map((kind) => (
              <a
                key={kind}
                href={filtered({ by: kind, name: '', start: '' })}
                aria-current={kind === by ? 'page' : undefined}
              >
                {t(CHAINS[kind])}
              </a>
            ))}
          </nav>
          <NameFilter />
        </div>
        <Loaded of={chains}>
          {(found) => (
            <>
              <ChainTable by={by} prefix={prefix} chains={found} name={name ?? nameOf(found[0], prefix)} />
              <Rest after={found} />
            </>
          )}
        </Loaded>
      </Card>
      <Loaded of={chains}>
        {(found) => {
          const chosen = name ?? nameOf(found[0], prefix)
          return chosen === undefined ? null : <Entries key={`${by} ${chosen}`} by={by} name={chosen} />
        }}
      </Loaded>
    </>
  )
}

const nameOf = (entry: Entry<ChainRecord> | undefined, prefix: string): string | undefined =>
  entry?.key.slice(prefix.length)

function ChainTable(properties: {
  readonly by: By
  readonly prefix: string
  readonly chains: readonly Entry<ChainRecord>[]
  readonly name: string | undefined
}) {
  const { by, prefix, chains, name } = properties
  const { filters } = useAddress()
  const named = useNamedPrefix(prefix)
  const columns: readonly Column<Entry<ChainRecord>>[] = [
    {
      title: t(by),
      cell: (chain) => {
        const own = nameOf(chain, prefix) ?? ''
        return (
          <a href={filtered({ by, name: own })} aria-current={own === name ? 'true' : undefined}>
            {own}
          </a>
        )
      },
    },
    { title: t('entries'), cell: ({ value }) => <Count of={value.counter} /> },
    { title: t('lastEntry'), cell: ({ value }) => <Moment at={value} /> },
    stateColumn(({ key }) => key),
  ]
  return (
    <Table
      label={t(CHAINS[by])}
      isFiltered={filters.start !== undefined}
      rows={chains}
      keyOf={({ key }) => key}
      columns={columns}
      all={() => allEntries<ChainRecord>(named)}
    />
  )
}

type Quantity = QuantityText & { readonly name: string }

type Data = Readonly<Record<string, unknown>>

const listOf = (data: Data): readonly Quantity[] => (data.quantities as readonly Quantity[] | undefined) ?? []

const quantitiesOf = (data: Data): string =>
  listOf(data)
    .map((quantity) => `${quantity.name}: ${formatQuantity(quantity)}`)
    .join('; ')

/** An entry may have several quantities, so their fields are numbered. */
const numberedFields = (data: Data): CsvFields =>
  Object.assign(
    {},
    ...listOf(data).map((it, at) => ({ [`${t('quantity')} ${at + 1}`]: it.name, ...quantityFields(it, ` ${at + 1}`) })),
  )

/** The entries of one subject or category, newest first. */
function Entries({ by, name }: { readonly by: By; readonly name: string }) {
  const { filters } = useAddress()
  const other = by === 'subject' ? 'category' : 'subject'
  return (
    <Card title={t('entriesOf', { name })}>
      <div class="query">
        <TextFilter name="text" label={t('textInEntries')} />
      </div>
      <Chained
        label={t('entriesOf', { name })}
        source={(client) => listLog(client, { by, name })}
        filter={filters.text}
        isShown={({ data }) =>
          contains(
            filters.text,
            data.category,
            data.subject,
            data.organization,
            organizationName(String(data.organization)),
            data.member,
            quantitiesOf(data),
          )
        }
        columns={[
          { title: t('number'), cell: ({ counter }) => counter },
          { title: t('time'), cell: ({ receipt }) => <Time ms={receipt.timeMs} /> },
          {
            title: t(other),
            cell: ({ data }) => <a href={filtered({ by: other, name: String(data[other]) })}>{String(data[other])}</a>,
          },
          {
            title: t('by'),
            cell: ({ data }) => `${organizationName(String(data.organization))}, ${data.member}`,
            csv: ({ data }) => ({ [t('by')]: `${data.organization}/${data.member}` }),
          },
          {
            title: t('quantities'),
            cell: ({ data }) => quantitiesOf(data) || '–',
            csv: ({ data }) => numberedFields(data),
          },
          {
            title: t('entryText'),
            cell: ({ data, receipt }) =>
              typeof data.payloadHash === 'string' ? (
                <details class="plain">
                  <summary>{t('howToRead')}</summary>
                  <EntryText hash={data.payloadHash} transaction={receipt.transaction} />
                </details>
              ) : (
                '–'
              ),
            csv: ({ data }) => ({ [t('payloadHash')]: String(data.payloadHash ?? '') }),
          },
          transactionColumn(t('proof')),
        ]}
      />
    </Card>
  )
}

const Hash = ({ value }: { readonly value: unknown }) =>
  typeof value === 'string' ? <code title={value}>{short(value)}</code> : <>–</>

type Certificate = QueryResult<'logbook', 'dccs'>[number]

const CERTIFICATES: readonly Column<Certificate>[] = [
  { title: t('certificate'), cell: ({ identifier }) => identifier },
  { title: t('status'), cell: ({ status }) => <Mark isGood={status === 'valid'}>{t(status)}</Mark> },
  { title: t('laboratory'), cell: ({ laboratory }) => laboratory },
  { title: t('items'), cell: ({ items }) => items.map(({ name }) => name).join(', ') },
  { title: t('registered'), cell: ({ registered }) => <Moment at={registered} /> },
  { title: t('fileHash'), heading: t('fileHashHeading'), cell: ({ hash }) => <Hash value={hash} /> },
  stateColumn(({ organization, identifier }) => logbookKeys.dcc(organization, identifier)),
]

const Certificates = () => (
  <Card title={t('certificates')} note={t('certificatesNote')}>
    <Pages<Certificate>
      read={pagesOf('logbook', 'dccs')}
      cursorOf={({ organization, identifier }) => `${organization}/${identifier}`}
    >
      {(rows, all) => (
        <Table
          label={t('certificates')}
          rows={rows}
          keyOf={({ organization, identifier }) => `${organization}/${identifier}`}
          columns={CERTIFICATES}
          all={all}
        />
      )}
    </Pages>
  </Card>
)
