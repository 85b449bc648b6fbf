import type { QueryResult } from '../../../src/client/calls/typed.ts'
import type {
  AnalysisRecord,
  DispenserFinding,
  DispenserRecord,
  FindingsRecord,
  RegionRecord,
} from '../../../src/contracts/fuel/model.ts'
import { allValues, entries, query } from '../replica.ts'

export interface RegionRow {
  readonly region: RegionRecord
  readonly analysis: AnalysisRecord | undefined
}

export type RankedDispenser = QueryResult<'fuel', 'ranking'>['dispensers'][number]
export type FuelSettings = QueryResult<'fuel', 'parameters'>
export type Dispenser = DispenserRecord & { readonly epoch: number; readonly counted: number }

/** Everything that the page shows about one region. */
export interface RegionData {
  readonly region: RegionRecord
  readonly analysis: AnalysisRecord | undefined
  /** Sorted by dispenser number. */
  readonly dispensers: readonly Dispenser[]
  /** Sorted by inspection priority. */
  readonly ranking: readonly RankedDispenser[]
  /** The findings by dispenser, except those that a later inspection invalidated. */
  readonly findings: ReadonlyMap<string, DispenserFinding>
  readonly settings: FuelSettings
}

const RANKED_MAX = 100

export async function loadRegions(): Promise<readonly RegionRow[]> {
  const [regions, analyses] = await Promise.all([
    entries<RegionRecord>('fuel/regions/'),
    entries<AnalysisRecord>('fuel/analyses/'),
  ])
  const byRegion = new Map(analyses.map(({ value }) => [value.region, value]))
  return regions.map(({ value: region }) => ({ region, analysis: byRegion.get(region.region) }))
}

export async function* allRegions(): AsyncGenerator<RegionRow> {
  const analyses = new Map<string, AnalysisRecord>()
  for await (const analysis of allValues<AnalysisRecord>('fuel/analyses/')) analyses.set(analysis.region, analysis)
  for await (const region of allValues<RegionRecord>('fuel/regions/'))
    yield { region, analysis: analyses.get(region.region) }
}

export async function loadRegion({ region, analysis }: RegionRow): Promise<RegionData> {
  const { region: id } = region
  const [rosters, groups, settings, ranking] = await Promise.all([
    entries<readonly string[]>(`fuel/rosters/${id}/`),
    entries<FindingsRecord>(`fuel/findings/${id}/`),
    query<FuelSettings>('fuel', 'parameters', {}),
    analysis && query<QueryResult<'fuel', 'ranking'>>('fuel', 'ranking', { region: id, limit: RANKED_MAX }),
  ])
  const ids = rosters.flatMap(({ value }) => value)
  const answers = await Promise.all(ids.map((dispenser) => query<Dispenser>('fuel', 'dispenser', { dispenser })))
  const dispensers = answers.map(({ value }) => value)
  const epochs = new Map(dispensers.map(({ dispenser, epoch }) => [dispenser, epoch]))
  const findings = groups
    .flatMap(({ value }) => value.findings)
    .filter((finding) => finding !== null)
    .filter(({ dispenser, epoch }) => epochs.get(dispenser) === epoch)
  return {
    region,
    analysis,
    dispensers,
    ranking: completed(ranking?.value.dispensers ?? [], findings),
    findings: new Map(findings.map((finding) => [finding.dispenser, finding])),
    settings: settings.value,
  }
}

/**
 * Completes a ranking. For a large region the query returns only the top dispensers, so this appends the rest in the
 * contract's order.
 */
export function completed(
  first: readonly RankedDispenser[],
  findings: readonly DispenserFinding[],
): readonly RankedDispenser[] {
  if (first.length < RANKED_MAX) return first
  const ranked = new Set(first.map(({ dispenser }) => dispenser))
  const others = findings.filter(({ dispenser }) => !ranked.has(dispenser)).sort(byUrgency)
  return [...first, ...others.map((finding, i) => ({ ...finding, rank: first.length + i + 1 }))]
}

const byUrgency = (a: DispenserFinding, b: DispenserFinding): number =>
  Number(b.verdict === 'suspect') - Number(a.verdict === 'suspect') ||
  a.conformingPpm - b.conformingPpm ||
  b.eValueMilli - a.eValueMilli ||
  (a.errorPpm ?? 0) - (b.errorPpm ?? 0) ||
  (a.dispenser < b.dispenser ? -1 : 1)
