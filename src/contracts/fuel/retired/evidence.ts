import type { Json, MethodContext } from '../../engine/contract.ts'
import { IDENTITY, organizations } from '../../identity/model.ts'
import {
  type EarlierFinding,
  regionOf,
  registers,
  type StationEvidence,
  type StationListing,
  stationEvidence,
  stationRanks,
} from '../stations/records.ts'
import {
  bestRank,
  type Judged,
  judgeResults,
  outlookFrom,
  type Prospect,
  standingOf,
  URGENCY,
} from '../surveys/odds.ts'
import type { SurveySettings } from '../surveys/settings.ts'

/** In version 1.1.0, all changes to a station's evidence and rank go through this file. */

type Context = MethodContext<never, 'fuel/station-judged'>
type Change = Partial<Pick<StationEvidence, 'listing' | 'results' | 'inspection'>>

export const isExpelled = (ctx: Pick<Context, 'other'>, organization: string): boolean =>
  organizations.get(ctx.other(IDENTITY), organization)?.ended !== undefined

export class EvidenceWriter {
  readonly #ctx: Context
  readonly #expelled = new Map<string, boolean>()
  /** Stations that had no stored evidence when they were opened. */
  readonly #new = new Set<string>()

  constructor(ctx: Context) {
    this.#ctx = ctx
  }

  /** Loads a station's evidence, dropping results that have expired or come from expelled organizations. */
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

  /** Applies a change to the evidence returned by `open`, judges the station again and stores the result. */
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

/**
 * Shortens a future verdict for use in an event, because full findings could exceed the size limit for events.
 * Consumers use these entries to track the verdict as results expire.
 */
export function abridged({ fromMs, finding, rank }: Prospect): Json {
  if (finding === null) return { fromMs, rank, stationVerdict: 'inconclusive' }
  const { strongest: _, measuredMilli: __, untilMs: ___, ...figures } = finding
  return { fromMs, rank, ...figures }
}

/**
 * Returns the accusation (a `lead` or `suspect` finding) from before the last inspection, or `null` if there is none.
 * Fraud can be switched off during an inspection, so an inspection must not hide an accusation. This includes results
 * that are reported after the inspection but cover a period that began before it. Until it expires, an accusation can
 * be replaced only by one whose verdict is at least as severe.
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
