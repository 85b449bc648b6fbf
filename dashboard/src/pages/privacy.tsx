import { fromDigits, verifyOpening } from '../../../src/base/crypto/paillier.ts'
import type { CohortRecord, PaillierKeyRecord } from '../../../src/contracts/privacy/model.ts'
import { privacyKeys } from '../../../src/contracts/privacy/model.ts'
import { unitSymbol } from '../../../src/metrology/formats/quantity-text.ts'
import { filtered, useAddress } from '../address.ts'
import { decimalField } from '../csv.ts'
import { formatNumber, short } from '../format.ts'
import { useCurrent, useData } from '../live.ts'
import { Card } from '../parts/card.tsx'
import { stateColumn } from '../parts/cells.tsx'
import { Moment } from '../parts/links.tsx'
import { Loaded } from '../parts/loaded.tsx'
import { Mark } from '../parts/mark.tsx'
import { NameFilter, Rest, useNamed, useNamedPrefix } from '../parts/named.tsx'
import { Organization } from '../parts/organization.tsx'
import { type Column, Table } from '../parts/table.tsx'
import { Verdict } from '../parts/verdict.tsx'
import { verifyingClient } from '../proofs.ts'
import { formatQuantity } from '../quantity.ts'
import { allValues, entries } from '../replica.ts'
import { t } from '../texts.ts'

/** Shows meter cohorts, which publish their sum but keep the individual readings private. */
export function PrivacyPage() {
  const { filters } = useAddress()
  const cohorts = useNamed<CohortRecord>('privacy/cohorts/')
  const named = useNamedPrefix('privacy/cohorts/')
  const keys = useCurrent(() => entries<PaillierKeyRecord>('privacy/keys/'), '')
  return (
    <>
      {filters.cohort === undefined ? null : <SumCheck key={filters.cohort} cohort={filters.cohort} />}
      <Card title={t('cohorts')} note={t('cohortsNote')}>
        <div class="query">
          <NameFilter />
        </div>
        <Loaded of={cohorts}>
          {(found) => (
            <>
              <Table
                label={t('cohorts')}
                isFiltered={filters.start !== undefined}
                rows={found.map(({ value }) => value)}
                keyOf={({ cohort }) => cohort}
                columns={COHORTS}
                all={() => allValues<CohortRecord>(named)}
              />
              <Rest after={found} />
            </>
          )}
        </Loaded>
      </Card>
      <Card title={t('sumKeys')} note={t('sumKeysNote')}>
        <Loaded of={keys}>
          {(found) => (
            <Table
              label={t('sumKeys')}
              rows={found.map(({ value }) => value)}
              keyOf={({ key }) => key}
              columns={KEYS}
              all={() => allValues<PaillierKeyRecord>('privacy/keys/')}
            />
          )}
        </Loaded>
      </Card>
    </>
  )
}

const COHORTS: readonly Column<CohortRecord>[] = [
  { title: t('cohort'), cell: ({ cohort }) => cohort },
  { title: t('status'), cell: statusOf },
  {
    title: t('contributions'),
    cell: ({ contributions, minimum }) =>
      t('ofMinimum', { contributions: formatNumber(contributions), minimum: formatNumber(minimum) }),
    csv: ({ contributions, minimum }) => ({ [t('contributions')]: contributions, [t('minimum')]: minimum }),
  },
  {
    title: t('sum'),
    cell: (record) => <strong>{sumText(record)}</strong>,
    csv: ({ opened, unit }) => ({ [t('sum')]: decimalField(opened?.sum), [t('unit')]: unitSymbol(unit) }),
  },
  {
    title: t('keyOwner'),
    heading: t('keyOwnerHeading'),
    cell: ({ organization }) => <Organization id={organization} />,
  },
  { title: t('created'), cell: ({ created }) => <Moment at={created} /> },
  {
    title: t('sumCheck'),
    csv: () => ({}),
    cell: ({ cohort, opened }) => (opened === null ? '–' : <a href={filtered({ cohort })}>{t('checkSum')}</a>),
  },
  stateColumn(({ cohort }) => privacyKeys.cohort(cohort)),
]

const KEYS: readonly Column<PaillierKeyRecord>[] = [
  { title: t('key'), cell: ({ key }) => key },
  {
    title: t('keyOwner'),
    heading: t('keyOwnerHeading'),
    cell: ({ organization }) => <Organization id={organization} />,
  },
  { title: 'N', cell: ({ n }) => <code>{short(n)}</code>, csv: ({ n }) => ({ N: n }) },
  { title: t('registered'), cell: ({ registered }) => <Moment at={registered} /> },
  stateColumn(({ key }) => privacyKeys.key(key)),
]

const sumText = ({ opened, unit }: CohortRecord): string =>
  opened === null ? '–' : formatQuantity({ value: opened.sum, unit })

function statusOf({ closed, opened }: CohortRecord) {
  if (opened !== null) return <Mark isGood>{t('sumPublished')}</Mark>
  return <Mark>{t(closed === null ? 'cohortOpen' : 'cohortClosed')}</Mark>
}

/** Verifies the records of a cohort and its key, and that the published sum belongs to the encrypted readings. */
async function check(cohort: string): Promise<{ readonly record: CohortRecord; readonly isRight: boolean }> {
  const client = await verifyingClient()
  const record = (await client.state(privacyKeys.cohort(cohort))).value as CohortRecord | undefined
  if (record === undefined || record.opened === null) throw new Error(t('noSum', { cohort }))
  const { n } = (await client.state(privacyKeys.key(record.key))).value as PaillierKeyRecord
  const { sum, randomness } = record.opened
  const isRight = verifyOpening(fromDigits(n), fromDigits(record.product), BigInt(sum), fromDigits(randomness))
  return { record, isRight }
}

function SumCheck({ cohort }: { readonly cohort: string }) {
  const { data, error } = useData(() => check(cohort), cohort)
  if (error !== undefined) return <Verdict isGood={false} text={error} />
  if (data === undefined) return <Verdict text={t('checkingSum')} />
  const { record, isRight } = data
  const values = { cohort, sum: sumText(record), count: formatNumber(record.contributions) }
  return <Verdict isGood={isRight} text={t(isRight ? 'sumRight' : 'sumWrong', values)} />
}
