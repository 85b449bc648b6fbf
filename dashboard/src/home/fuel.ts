import { deviationOf, hiddenPumps } from '../../../src/apps/fuel/browser.ts'
import type { QueryResult } from '../../../src/client/calls/typed.ts'
import type {
  AnalysisRecord,
  DispenserRecord,
  JudgedStation,
  RegionRecord,
  StationEvidence,
  StationRegister,
} from '../../../src/contracts/fuel/model.ts'
import { failedUntilMs, judgedWithPumps } from '../../../src/contracts/fuel/model.ts'
import { withFilters } from '../address.ts'
import { isoTime } from '../csv.ts'
import { formatDate, withFuelCoverage } from '../format.ts'
import { loadRegion, type RankedDispenser } from '../fuel/region.ts'
import { addressOf, deviationText, errorText, needsAttention } from '../fuel/summaries.ts'
import { percentField } from '../parts/cells.tsx'
import { allValues, entries, query } from '../replica.ts'
import { t } from '../texts.ts'
import type { Listed } from './list.tsx'
import type { Found } from './topic.tsx'

/**
 * Finds the stations, pumps and dispensers that are suspect or failed their last inspection, as `etalon fuel ranking`
 * shows them. The first page stops at the limits below. A list searches to the end.
 */

const REGIONS_MAX = 99
/** As many stations as usually fit in one answer. */
const STATIONS_MAX = 40
const SUSPECT_DISPENSERS_MAX = 100
const DISPENSERS_MAX = 499

export interface FuelTopics {
  readonly suspect: Found<Listed>
  readonly failed: Found<Listed>
}

interface Searched<T> {
  readonly rows: readonly T[]
  readonly isPartial: boolean
}

async function valuesOf<T>(prefix: string, max: number): Promise<Searched<T>> {
  const found = await entries<T>(prefix, max + 1)
  return { rows: found.map(({ value }) => value), isPartial: found.length > max }
}

/** Searches each of some regions, and joins the results. */
async function inEach<R, T>(regions: Searched<R>, search: (region: R) => Promise<Searched<T>>): Promise<Searched<T>> {
  const parts = await Promise.all(regions.rows.map(search))
  return { rows: parts.flatMap(({ rows }) => rows), isPartial: [regions, ...parts].some((it) => it.isPartial) }
}

const NOTHING = { rows: [], isPartial: false }

async function stationsIn({ region, surveyed }: StationRegister, isWhole: boolean): Promise<Searched<JudgedStation>> {
  if (surveyed === 0) return NOTHING
  const args = { region, limit: STATIONS_MAX, timeMs: Date.now() }
  const { stations, complete } = (await query<QueryResult<'fuel', 'stationRanking'>>('fuel', 'stationRanking', args))
    .value
  const last = stations[STATIONS_MAX - 1]
  // Suspects and failures rank before any station that needs no attention.
  const isPartial = !complete || (last !== undefined && needsAttention(last)) || stations.some(hiddenPumps)
  if (!(isPartial && isWhole)) return { rows: stations, isPartial }
  const evidence = allValues<StationEvidence>(`fuel/station-evidence/${region}/`)
  return { rows: await Array.fromAsync(evidence, (it) => judgedWithPumps(it, args.timeMs)), isPartial: false }
}

type Suspect = RankedDispenser & { readonly region: string }

async function suspectsIn(analysis: AnalysisRecord, isWhole: boolean): Promise<Searched<Suspect>> {
  const { region, suspects } = analysis
  if (suspects === 0) return NOTHING
  const args = { region, limit: SUSPECT_DISPENSERS_MAX }
  let ranking: readonly RankedDispenser[] = (await query<QueryResult<'fuel', 'ranking'>>('fuel', 'ranking', args)).value
    .dispensers
  const isCut = suspects > SUSPECT_DISPENSERS_MAX && ranking[SUSPECT_DISPENSERS_MAX - 1]?.verdict === 'suspect'
  if (isCut && isWhole) {
    const [record] = await entries<RegionRecord>(`fuel/regions/${region}`, 1)
    if (record) ranking = (await loadRegion({ region: record.value, analysis })).ranking
  }
  const rows = ranking.flatMap((it) => (it.verdict === 'suspect' ? { ...it, region } : []))
  return { rows, isPartial: isCut && !isWhole }
}

type Place = Omit<Listed, 'detail'>
type Inspected = { readonly at: { readonly timeMs: number } }

const placeFields = (region: string, station: string, pump = '', dispenser = '') => ({
  [t('region')]: region,
  [t('station')]: station,
  [t('pump')]: pump,
  [t('dispenser')]: dispenser,
})

/** Returns a station and each of its pumps, with what is known against them. */
function placesAt(of: JudgedStation) {
  const { station, name, pumps = [] } = of
  const [register = ''] = station.split('/')
  return [{ ...of, pump: '' }, ...pumps].map(({ pump, finding, inspection }) => {
    const place: Place = {
      href: withFilters('#/fuel/stations', { register, station }),
      label: `${name || station}${pump && `, ${t('pump')} ${pump}`}`,
      fields: { ...placeFields(register, station, pump), [t('stationName')]: name, [t('address')]: addressOf(of) },
    }
    return { place, finding, inspection }
  })
}

const dispenserPlace = (region: string, dispenser: string, station = ''): Place => ({
  href: withFilters('#/fuel/refuels', { region, text: dispenser }),
  label: `${t('dispenser')} ${dispenser}`,
  fields: placeFields(region, station, '', dispenser),
})

const suspect = (place: Place, detail: string, ppm: number | null): Listed => ({
  ...place,
  detail,
  fields: { ...place.fields, ...percentField(t('deviation'), ppm) },
})

const failure = (place: Place, { at }: Inspected): Listed & Inspected => ({
  ...place,
  at,
  detail: t('failedInspection', { date: formatDate(at.timeMs) }),
  fields: { ...place.fields, [t('lastInspection')]: isoTime(at.timeMs) },
})

export async function searchFuel(isWhole: boolean): Promise<FuelTopics> {
  const limited = (max: number): number => (isWhole ? Number.POSITIVE_INFINITY : max)
  const [stations, suspects, dispensers] = await Promise.all([
    valuesOf<StationRegister>('fuel/registers/', limited(REGIONS_MAX)).then((all) =>
      inEach(all, (it) => stationsIn(it, isWhole)),
    ),
    valuesOf<AnalysisRecord>('fuel/analyses/', limited(REGIONS_MAX)).then((all) =>
      inEach(all, (it) => suspectsIn(it, isWhole)),
    ),
    valuesOf<DispenserRecord>('fuel/dispensers/', limited(DISPENSERS_MAX)),
  ])
  const places = stations.rows.flatMap(placesAt)
  const stationOf = new Map(dispensers.rows.map((it) => [it.dispenser, it.station]))
  const accused = [
    ...places.flatMap(({ place, finding: it }) =>
      it?.stationVerdict === 'suspect'
        ? suspect(place, `${t(it.product)}, ${withFuelCoverage(deviationText(it))}`, 1e6 * deviationOf(it.deviationPpm))
        : [],
    ),
    ...suspects.rows.map((it) =>
      suspect(
        dispenserPlace(it.region, it.dispenser, stationOf.get(it.dispenser)),
        withFuelCoverage(errorText(it)),
        it.errorPpm,
      ),
    ),
  ]
  const failed = [
    ...places.flatMap(({ place, inspection }) =>
      inspection && Date.now() < (failedUntilMs({ inspection }) ?? 0) ? failure(place, inspection) : [],
    ),
    ...dispensers.rows.flatMap(({ region, dispenser, station, status, inspection }) =>
      inspection && status === 'condemned' ? failure(dispenserPlace(region, dispenser, station), inspection) : [],
    ),
  ].sort((a, b) => b.at.timeMs - a.at.timeMs)
  return {
    suspect: { items: accused, isPartial: stations.isPartial || suspects.isPartial, note: t('reasonToTest') },
    failed: { items: failed, isPartial: stations.isPartial || dispensers.isPartial },
  }
}
