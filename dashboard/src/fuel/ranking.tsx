import { type DispenserFinding, type DispenserVerdict, findingGroups } from '../../../src/contracts/fuel/model.ts'
import { useAddress } from '../address.ts'
import { formatOdds, formatPpm, withFuelCoverage } from '../format.ts'
import { percentField, stateColumn } from '../parts/cells.tsx'
import { Choice, contains, TextFilter } from '../parts/filters.tsx'
import { Mark } from '../parts/mark.tsx'
import { type Column, FIRST_ROWS, Table } from '../parts/table.tsx'
import { type TextKey, t } from '../texts.ts'
import type { RankedDispenser, RegionData } from './region.ts'
import { errorText } from './summaries.ts'

const VERDICTS = ['suspect', 'inconclusive', 'conforming'] as const satisfies readonly TextKey[]

/** Lists dispensers by inspection priority, with the evidence against them. */
export function Ranking({ data }: { readonly data: RegionData }) {
  const { filters } = useAddress()
  const { region, ranking, findings, dispensers } = data
  const records = new Map(dispensers.map((record) => [record.dispenser, record]))
  const stationOf = (row: RankedDispenser): string => records.get(row.dispenser)?.station ?? ''
  const rows = ranking.filter(
    (row) => (filters.verdict ?? row.verdict) === row.verdict && contains(filters.text, row.dispenser, stationOf(row)),
  )
  const keyOf = ({ dispenser }: RankedDispenser): string =>
    `fuel/${findingGroups.key([region.region, records.get(dispenser)?.number ?? 0])}`
  const columns: readonly Column<RankedDispenser>[] = [
    { title: t('rank'), cell: ({ rank }) => rank },
    { title: t('dispenser'), cell: ({ dispenser }) => dispenser },
    { title: t('station'), cell: stationOf },
    {
      title: t('verdict'),
      cell: (row) => <Verdict verdict={row.verdict} finding={findings.get(row.dispenser)} />,
      csv: (row) => ({ [t('verdict')]: t(row.verdict), [t('reason')]: reasonsOf(findings.get(row.dispenser)) }),
    },
    {
      title: t('error'),
      heading: withFuelCoverage(t('error')),
      cell: errorText,
      csv: (row) => ({
        ...percentField(t('error'), row.errorPpm),
        ...percentField(t('uncertainty'), row.deviationPpm),
      }),
    },
    {
      title: t('conformity'),
      heading: t('conformityHeading'),
      cell: ({ conformingPpm }) => formatPpm(conformingPpm),
      csv: ({ conformingPpm }) => percentField(t('conformity'), conformingPpm),
    },
    {
      title: t('evidenceOdds'),
      cell: ({ eValueMilli }) => formatOdds(Math.exp(eValueMilli / 1_000)),
      csv: ({ eValueMilli }) => ({ [`${t('evidenceOdds')} (ln)`]: eValueMilli / 1_000 }),
    },
    {
      title: t('readings'),
      cell: breadthText,
      csv: (row) => ({
        [t('readings')]: row.readings,
        [t('vehicles')]: row.vehicles,
        [t('organizations')]: row.organizations,
      }),
    },
    stateColumn(keyOf),
  ]
  return (
    <>
      <div class="query">
        <Choice name="verdict" label={t('verdict')} options={VERDICTS.map((verdict) => [verdict, t(verdict)])} />
        <TextFilter name="text" label={t('dispenserOrStation')} />
      </div>
      <Table
        label={t('ranking')}
        rows={rows}
        first={FIRST_ROWS}
        isFiltered={data.ranking.length > 0}
        keyOf={({ dispenser }) => dispenser}
        columns={columns}
      />
    </>
  )
}

const breadthText = ({ readings, vehicles, organizations }: RankedDispenser): string =>
  t('readingsBy', { readings, vehicles, organizations })

const reasonsOf = (finding: DispenserFinding | undefined): string =>
  [...(finding?.bases ?? []), ...(finding?.reasons ?? [])].map((reason) => t(reason)).join(', ')

/** The verdict with the methods or reasons behind it. */
export function Verdict(properties: {
  readonly verdict: DispenserVerdict
  readonly finding: DispenserFinding | undefined
}) {
  const { verdict, finding } = properties
  const isGood = verdict === 'inconclusive' ? undefined : verdict === 'conforming'
  const why = reasonsOf(finding)
  return (
    <>
      <Mark isGood={isGood}>{t(verdict)}</Mark>
      {why === '' ? null : <small class="note">{why}</small>}
    </>
  )
}
