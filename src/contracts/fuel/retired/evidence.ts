import type { MethodContext } from '../../engine/contract.ts'
import { abridged, countSurveyed, moveRank, openEvidence } from '../stations/evidence.ts'
import {
  type EarlierFinding,
  type Judged,
  type StationEvidence,
  type StationListing,
  stationEvidence,
} from '../stations/records.ts'
import { judgeResults, URGENCY } from '../surveys/odds.ts'
import { standingOf } from '../surveys/standing.ts'
import { bestRank, outlookFrom } from './judge.ts'

type Context = MethodContext<never, 'fuel/station-judged'>

/** Makes all changes to a station's evidence and rank in a version without dossiers. */
export class EvidenceWriter {
  readonly #ctx: Context
  readonly #expelled = new Map<string, boolean>()
  /** Stations that had no stored evidence when they were opened. */
  readonly #new = new Set<string>()

  constructor(ctx: Context) {
    this.#ctx = ctx
  }

  open(listing: StationListing): StationEvidence {
    const stored = stationEvidence.get(this.#ctx.state, listing.station)
    if (stored === undefined) this.#new.add(listing.station)
    return openEvidence(this.#ctx, listing, stored, this.#expelled)
  }

  /** Applies a change to the evidence returned by `open`, judges the station again and stores the result. */
  save(opened: StationEvidence, change: Partial<Pick<StationEvidence, 'results' | 'inspection'>>): StationEvidence {
    const { state, timeMs } = this.#ctx
    const changed = { ...opened, ...change }
    const judged = { ...changed, earlier: earlierFinding(changed, timeMs) }
    const outlook = outlookFrom(judged, timeMs)
    const evidence = { ...judged, rank: bestRank(outlook) }
    const { station } = evidence.listing
    if (this.#new.has(station)) countSurveyed(state, station)
    this.#new.delete(station)
    stationEvidence.set(state, station, evidence)
    moveRank(state, opened, evidence.rank)
    const finding = outlook[0]?.finding ?? null
    this.#ctx.emit('fuel/station-judged', {
      station,
      stationVerdict: finding?.stationVerdict ?? 'inconclusive',
      finding,
      earlierVerdict: evidence.earlier?.finding.stationVerdict ?? null,
      outlook: outlook.map(abridged),
    })
    return evidence
  }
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
