import { filtered, useAddress } from '../address.ts'
import { formatNumber } from '../format.ts'
import { useCurrent, useData } from '../live.ts'
import { Card } from '../parts/card.tsx'
import { Count, stateColumn } from '../parts/cells.tsx'
import { Moment } from '../parts/links.tsx'
import { Loaded } from '../parts/loaded.tsx'
import { type Column, Table } from '../parts/table.tsx'
import { t } from '../texts.ts'
import { Dispensers } from './dispensers.tsx'
import { Evidence } from './evidence.tsx'
import { Funnel } from './funnel.tsx'
import { OutlookOf } from './outlook-card.tsx'
import { Ranking } from './ranking.tsx'
import { loadReadings } from './readings.ts'
import { allRegions, loadRegion, loadRegions, type RegionData, type RegionRow } from './region.ts'

/** The regions whose vehicles declare their refuels, and the analysis of the dispensers in one of them. */
export function Refuels() {
  const { filters } = useAddress()
  const regions = useCurrent(loadRegions, '')
  return (
    <Loaded of={regions}>
      {(rows) => {
        const chosen = rows.find(({ region }) => region.region === filters.region) ?? mostSuspect(rows)
        return (
          <>
            <Card title={t('regions')} note={t('regionsNote')}>
              <Regions rows={rows} chosen={chosen} />
            </Card>
            {chosen === undefined ? null : <Region row={chosen} />}
          </>
        )
      }}
    </Loaded>
  )
}

/** Returns the region with the most suspects. Analysed regions take precedence over those without an analysis. */
function mostSuspect(rows: readonly RegionRow[]): RegionRow | undefined {
  const suspects = ({ analysis }: RegionRow): number => analysis?.suspects ?? -1
  return rows.toSorted((a, b) => suspects(b) - suspects(a))[0]
}

function Regions(properties: { readonly rows: readonly RegionRow[]; readonly chosen: RegionRow | undefined }) {
  const { rows, chosen } = properties
  const columns: readonly Column<RegionRow>[] = [
    {
      title: t('region'),
      cell: (row) => (
        <a href={filtered({ region: row.region.region })} aria-current={row === chosen ? 'true' : undefined}>
          {row.region.region}
        </a>
      ),
    },
    { title: t('country'), cell: ({ region }) => region.country.toUpperCase() },
    { title: t('dispensers'), cell: ({ region }) => <Count of={region.dispensers} /> },
    { title: t('suspects'), cell: ({ analysis }) => analysis?.suspects ?? '–' },
    { title: t('readings'), cell: ({ analysis }) => (analysis === undefined ? '–' : <Count of={analysis.readings} />) },
    { title: t('lastAnalysis'), cell: ({ analysis }) => (analysis === undefined ? '–' : <Moment at={analysis.at} />) },
    stateColumn(({ region, analysis }) => `fuel/${analysis === undefined ? 'regions' : 'analyses'}/${region.region}`),
  ]
  return (
    <Table label={t('regions')} rows={rows} keyOf={({ region }) => region.region} columns={columns} all={allRegions} />
  )
}

function Region({ row }: { readonly row: RegionRow }) {
  const { region, analysis } = row
  const data = useData(() => loadRegion(row), region.region, `${analysis?.serial} ${region.dispensers}`)
  return <Loaded of={data}>{(loaded) => <Analysis data={loaded} />}</Loaded>
}

function Analysis({ data }: { readonly data: RegionData }) {
  const { region, analysis, settings, dispensers } = data
  const series = useData(async () => ({ data, series: await loadReadings(data) }), region.region, data)
  const rate = `${formatNumber((settings.sequentialRatePpm + settings.posteriorRatePpm) / 10_000)} %`
  return (
    <>
      {analysis === undefined ? (
        <Card title={t('ranking')} note={t('notAnalysed', { region: region.region })} />
      ) : (
        <>
          <Card title={t('ranking')} note={t('falseDiscoveries', { rate })}>
            <Ranking data={data} />
          </Card>
          <Card title={t('outlook')} note={t('outlookNote')}>
            <Loaded of={series}>{(loaded) => <OutlookOf {...loaded} />}</Loaded>
          </Card>
          <Card title={t('funnel')} note={t('funnelNote')}>
            <Funnel {...data} />
          </Card>
          <Card title={t('sequentialTest')} note={t('sequentialTestNote')}>
            <Loaded of={series}>{(loaded) => <Evidence {...loaded} />}</Loaded>
          </Card>
        </>
      )}
      <Card title={t('inspections')} note={t('inspectionsNote')}>
        <Dispensers dispensers={dispensers} />
      </Card>
    </>
  )
}
