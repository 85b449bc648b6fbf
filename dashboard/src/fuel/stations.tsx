import { useEffect, useRef } from 'preact/hooks'
import type { StationWithResults } from '../../../src/apps/fuel/browser.ts'
import { deviationOf, flaggedPumps } from '../../../src/apps/fuel/browser.ts'
import type { QueryResult } from '../../../src/client/calls/typed.ts'
import type { JudgedStation, StationRegister } from '../../../src/contracts/fuel/model.ts'
import { filtered, setFilters, useAddress } from '../address.ts'
import { withFuelCoverage } from '../format.ts'
import { useCurrent } from '../live.ts'
import { Card } from '../parts/card.tsx'
import { percentField, stateColumn } from '../parts/cells.tsx'
import { TextFilter } from '../parts/filters.tsx'
import { Loaded } from '../parts/loaded.tsx'
import { type Column, FIRST_ROWS, Table } from '../parts/table.tsx'
import { query } from '../replica.ts'
import { StationMatches } from '../search/matches.tsx'
import { t } from '../texts.ts'
import { oddsText, periodText } from './findings.tsx'
import { StationInstruments } from './instruments.tsx'
import { pumpsText } from './pumps.tsx'
import { failureOf, remarksOn, Station, StationVerdict } from './station.tsx'
import { addressOf, deviationText, needsAttention, pumpsWith } from './summaries.ts'

type Ranking = QueryResult<'fuel', 'stationRanking'>

const RANKED_MAX = 25

/** The ranking of listed stations, and the details of the selected one. */
export function Stations({ registers }: { readonly registers: readonly StationRegister[] }) {
  const { filters } = useAddress()
  const region = filters.register ?? registers.toSorted((a, b) => b.surveyed - a.surveyed)[0]?.region
  const place = filters.place?.trim() || undefined
  const ranking = useCurrent(
    () => query<Ranking>('fuel', 'stationRanking', { region, place, limit: RANKED_MAX, timeMs: Date.now() }),
    `${region} ${place}`,
  )
  const station = filters.station ?? ranking.data?.value.stations[0]?.station
  return (
    <>
      <Card title={t('stationRanking')} note={t('stationRankingNote')}>
        <div class="query">
          <label>
            {t('register')}
            <select
              value={region}
              onChange={({ currentTarget }) => setFilters({ register: currentTarget.value, station: '' })}
            >
              {registers.map((it) => (
                <option key={it.region}>{it.region}</option>
              ))}
            </select>
          </label>
          <TextFilter name="place" label={t('cityOrArea')} />
        </div>
        <Loaded of={ranking}>
          {({ value }) =>
            place !== undefined && value.stations.length === 0 ? (
              <StationMatches region={value.register.region} text={place} />
            ) : (
              <Ranked {...value} isFiltered={place !== undefined} />
            )
          }
        </Loaded>
      </Card>
      {station === undefined ? null : <Chosen station={station} isAsked={filters.station !== undefined} />}
    </>
  )
}

function Ranked({ register, stations, complete, isFiltered }: Ranking & { readonly isFiltered: boolean }) {
  const columns: readonly Column<JudgedStation>[] = [
    { title: t('rank'), cell: (row) => stations.indexOf(row) + 1 },
    {
      title: t('station'),
      cell: (row) => (
        <>
          <a href={filtered({ station: row.station })}>{row.name || row.station}</a>
          <small class="note">{addressOf(row)}</small>
        </>
      ),
      csv: (row) => ({ [t('station')]: row.station, [t('stationName')]: row.name, [t('address')]: addressOf(row) }),
    },
    {
      title: t('verdict'),
      cell: (row) => <StationVerdict of={row} />,
      csv: (row) => ({
        [t('verdict')]: t(row.stationVerdict),
        [t('reason')]: [failureOf(row), remarksOn(row), pumpsText(row)].filter(Boolean).join(' '),
      }),
    },
    { title: t('product'), cell: ({ finding }) => (finding === null ? '–' : t(finding.product)) },
    {
      title: t('deviation'),
      heading: withFuelCoverage(t('deviation')),
      cell: ({ finding }) => (finding === null ? '–' : deviationText(finding)),
      csv: ({ finding }) => ({
        ...percentField(t('deviation'), finding && 1e6 * deviationOf(finding.deviationPpm)),
        ...percentField(t('uncertainty'), finding?.uncertaintyPpm),
      }),
    },
    { title: t('shortageOdds'), cell: ({ finding }) => (finding === null ? '–' : oddsText(finding.evidenceMilli)) },
    { title: t('coverage'), cell: ({ finding }) => (finding === null ? '–' : t('findingCoverage', finding)) },
    stateColumn(({ station }) => `fuel/station-evidence/${station}`),
    {
      title: t('period'),
      cell: ({ finding }) => (finding === null ? '–' : periodText(finding)),
      // The pumps come last, so that programs find the older fields in the same positions.
      csv: (row) => ({
        [t('period')]: row.finding?.from === undefined ? '' : periodText(row.finding),
        [t('suspectPumps')]: pumpsWith(row, 'suspect'),
        [t('leadPumps')]: pumpsWith(row, 'lead'),
      }),
    },
  ]
  // Open with the stations that need attention. A search shows its matches, whatever their verdict.
  const lastFlagged = isFiltered ? -1 : stations.findLastIndex(needsAttention)
  const first = lastFlagged < 0 ? FIRST_ROWS : Math.min(lastFlagged + 1, FIRST_ROWS)
  return (
    <>
      {stations.length === 0 ? null : (
        <p>
          {t('flaggedStations', { count: stations.filter(needsAttention).length })} <strong>{t('reasonToTest')}</strong>
        </p>
      )}
      <Table
        first={first}
        label={t('stationRanking')}
        rows={stations}
        isFiltered={isFiltered}
        keyOf={({ station }) => station}
        columns={columns}
      />
      <p class="note">
        {stations.some((it) => flaggedPumps(it).length > 0) && `${t('stationFigures')} `}
        {t('surveyedStations', register)} {stations.length === RANKED_MAX && t('firstStations', { count: RANKED_MAX })}
      </p>
      {complete ? null : <p class="problem">{t('rankingIncomplete')}</p>}
    </>
  )
}

function Chosen({ station, isAsked }: { readonly station: string; readonly isAsked: boolean }) {
  const verdict = useCurrent(async () => {
    const timeMs = Date.now()
    const { value } = await query<StationWithResults>('fuel', 'stationVerdict', { station, timeMs })
    return { judged: value, timeMs }
  }, station)
  const card = useRef<HTMLDivElement>(null)
  const shown = verdict.data?.judged.station
  // Scroll to the selected station, because a long ranking can push it off the screen.
  useEffect(() => {
    if (isAsked) card.current?.scrollIntoView()
  }, [isAsked, shown])
  return (
    <div ref={card}>
      <Loaded of={verdict}>{(loaded) => <Station {...loaded} />}</Loaded>
      {verdict.data && <StationInstruments of={verdict.data.judged} />}
    </div>
  )
}
