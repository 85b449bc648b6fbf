import type { Json, MethodContext } from '../../engine/contract.js'
import { IDENTITY, organizations } from '../../identity/records.js'
import { bestRank, type Judged, judgeResults, outlookFrom, type Prospect, standingOf, URGENCY } from './judge.js'
import {
  type EarlierFinding,
  regionOf,
  registers,
  type StationEvidence,
  type StationListing,
  stationEvidence,
  stationRanks,
} from './records.js'
import type { SurveySettings } from './settings.js'

/** The one place that changes the evidence on stations, and with it their ranks. */

type Context = MethodContext<never, 'fuel/station-judged'>
type Change = Partial<Pick<StationEvidence, 'listing' | 'results' | 'inspection'>>

export const isExpelled = (ctx: Pick<Context, 'other'>, organization: string): boolean =>
  organizations.get(ctx.other(IDENTITY), organization)?.ended !== undefined

export class EvidenceWriter {
  readonly #ctx: Context
  readonly #expelled = new Map<string, boolean>()
  /** Stations that were opened without any evidence. */
  readonly #new = new Set<string>()

  constructor(ctx: Context) {
    this.#ctx = ctx
  }

  /** Returns the evidence on a station, without the results that have expired or come from expelled organizations. */
  open(listing: StationListing): StationEvidence {
    const { state, height, timeMs } = this.#ctx
    const { leftOut, odds } = this.#ctx.settings<SurveySettings>().surveys
    const stored = stationEvidence.get(state, listing.station)
    if (stored === undefined) this.#new.add(listing.station)
    return {
      listing,
      results: (stored?.results ?? []).filter((it) => it.untilMs > timeMs && !this.#isExpelled(it.organization)),
      inspection: stored?.inspection ?? null,
      earlier: stored?.earlier ?? null,
      rules: { leftOut, odds },
      changed: { height, timeMs },
      rank: stored?.rank ?? null,
    }
  }

  /** Stores a change of what `open` returned, and judges the station again. */
  save(opened: StationEvidence, change: Change): StationEvidence {
    const { state, timeMs } = this.#ctx
    const changed = { ...opened, ...change }
    const judged = { ...changed, earlier: earlierFinding(changed, timeMs) }
    const outlook = outlookFrom(judged, timeMs)
    const evidence = { ...judged, rank: bestRank(outlook) }
    const { station, city, area } = evidence.listing
    const region = regionOf(station)
    if (this.#new.has(station)) {
      this.#new.delete(station)
      const register = registers.expect(state, region)
      registers.set(state, region, { ...register, surveyed: register.surveyed + 1 })
    }
    stationEvidence.set(state, station, evidence)
    const { rank, earlier } = evidence
    if (opened.rank !== null) stationRanks.delete(state, `${region}/${opened.rank}/${station}`)
    if (rank !== null) stationRanks.set(state, `${region}/${rank}/${station}`, { station, city, area, rank })
    const finding = outlook[0]?.finding ?? null
    this.#ctx.emit('fuel/station-judged', {
      station,
      stationVerdict: finding?.stationVerdict ?? 'inconclusive',
      finding,
      earlierVerdict: earlier?.finding.stationVerdict ?? null,
      outlook: outlook.map(abridged),
    })
    return evidence
  }

  #isExpelled(organization: string): boolean {
    const expelled = this.#expelled.get(organization) ?? isExpelled(this.#ctx, organization)
    this.#expelled.set(organization, expelled)
    return expelled
  }
}

/** Lets readers of events follow a verdict as results expire. Whole findings could exceed the length of an event. */
export function abridged({ fromMs, finding, rank }: Prospect): Json {
  if (finding === null) return { fromMs, rank, stationVerdict: 'inconclusive' }
  const { strongest: _, measuredMilli: __, untilMs: ___, ...figures } = finding
  return { fromMs, rank, ...figures }
}

/**
 * Fraud is switched off for inspectors, so an inspection must not hide an accusation. That includes one that is reported
 * after the inspection, for a period that began before it. Only an equal or stronger one replaces it before it expires.
 */
function earlierFinding(evidence: Judged, timeMs: number): EarlierFinding | null {
  const { inspection, earlier, results, rules } = evidence
  const before = results.filter((result) => standingOf(result, evidence, timeMs) === 'before-inspection')
  const finding = judgeResults(before, rules)
  if (inspection === null || finding === null || finding.stationVerdict === 'inconclusive') return earlier
  const isWeaker =
    earlier !== null &&
    earlier.finding.untilMs > timeMs &&
    URGENCY[earlier.finding.stationVerdict] < URGENCY[finding.stationVerdict]
  return isWeaker ? earlier : { finding, inspection }
}
