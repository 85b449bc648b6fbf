import type { TimeMs } from '../../../protocol/types/index.ts'
import type { Json, MethodContext } from '../../engine/contract.ts'
import { table } from '../../engine/table.ts'
import { abridged, EvidenceWriter, isExpelled } from '../retired/evidence.ts'
import { firstOf } from '../surveys/odds.ts'
import { STATION_RESULTS_MAX } from '../surveys/report.ts'
import { SURVEY_RULES, type SurveySettings } from '../surveys/settings.ts'
import { isThinner, type Standing, sinceMsOf, standingBeside, startMsOf } from '../surveys/standing.ts'
import {
  accusationIn,
  endsOf,
  failedUntilMs,
  judged,
  markCopies,
  rankOf,
  unexpired,
  unmarked,
  urgencyOf,
} from './judge.ts'
import type { JudgedStation } from './queries.ts'
import {
  regionOf,
  registers,
  type StationEvidence,
  type StationFinding,
  type StationInspection,
  type StationListing,
  type SurveyResult,
  stationEvidence,
  stationRanks,
} from './records.ts'

/** Since version 1.2.0, all changes to a station's evidence and rank go through this file. */

export type Context<Event extends string = never> = MethodContext<never, 'fuel/station-judged' | Event>
type Past = 'earlier' | 'former'

/** The results behind the evidence's `earlier` and `former` findings, with one per organization and product. */
const pastResults = table<readonly SurveyResult[], [past: Past, station: string]>('past-results')

/**
 * Once a station has this many results, further ones are stored without `recent` and `uncreditedPpm`, which would not
 * fit in its record. Their evidence still includes the recent figures.
 */
const WITH_RECENT_MAX = 48

const isSameSeat = (a: SurveyResult, b: SurveyResult): boolean =>
  a.organization === b.organization && a.product === b.product

type Figures = Pick<SurveyResult, 'from' | 'to' | 'method' | 'uncertaintyPpm' | 'evidenceMilli'>

/**
 * Returns whether a result replaces a known past one. If they end in the same month, the new one wins unless it starts
 * later or is much less precise. If they end in different months, the one with the stronger evidence wins.
 */
export function isBetterPast(result: Figures, known: Figures): boolean {
  const isFuller = result.from <= known.from && !isThinner(result, known, SURVEY_RULES)
  return known.to === result.to ? isFuller : result.evidenceMilli > known.evidenceMilli
}

/** Returns whether a period lies in the former owner's time. One that spans two owners is attributed to neither. */
export const isOfFormer = ({ from, to }: Figures, { former }: StationEvidence): boolean =>
  former !== undefined && startMsOf(from) > former.fromMs && startMsOf(to) <= former.untilMs

/** What a later version adds to a station when it is saved. */
export interface Annex {
  readonly evidence: StationEvidence
  /** The times at which `rankAt` changes. */
  readonly times: readonly TimeMs[]
  /** Returns a rank that applies if it is more urgent than the station's own. */
  rankAt(timeMs: TimeMs): string | null
}

/** Adds results that no longer count to a list of past results, keeping one per organization and product. */
function withPast(past: readonly SurveyResult[], added: readonly SurveyResult[]): readonly SurveyResult[] {
  let all = past
  for (const { recent: _, ...result } of added.map(unmarked)) {
    const known = all.find((it) => isSameSeat(it, result)) ?? result
    if (isBetterPast(result, known)) all = [...all.filter((it) => it !== known), result]
  }
  return all.toSorted((a, b) => b.evidenceMilli - a.evidenceMilli).slice(0, STATION_RESULTS_MAX)
}

/** A working copy of one station's evidence, which a call modifies and then saves. */
export class Dossier {
  readonly #ctx: Context
  readonly #stored: StationEvidence | undefined
  readonly #past: Record<Past, readonly SurveyResult[]>
  #evidence: StationEvidence
  #isSurveyed: boolean

  /** Loads the evidence, dropping results that have expired or come from expelled organizations. */
  constructor(ctx: Context, listing: StationListing) {
    this.#ctx = ctx
    this.#stored = stationEvidence.get(ctx.state, listing.station)
    const { isUnsurveyed, ...stored } = this.#stored ?? { isUnsurveyed: true }
    this.#evidence = { ...stored, ...new EvidenceWriter(ctx).open(listing) }
    this.#isSurveyed = isUnsurveyed === undefined
    const read = (past: Past): readonly SurveyResult[] =>
      (pastResults.get(ctx.state, [past, listing.station]) ?? [])
        .filter(({ untilMs }) => untilMs > ctx.timeMs)
        .filter(({ organization }) => !isExpelled(ctx, organization))
    this.#past = { earlier: read('earlier'), former: read('former') }
    this.#setAside()
  }

  get evidence(): StationEvidence {
    return this.#evidence
  }

  get inspection(): StationInspection | null {
    return this.#evidence.inspection
  }

  add(reported: SurveyResult, replace: boolean): Standing {
    if (reported.untilMs <= this.#ctx.timeMs) return 'expired'
    const { results } = this.#evidence
    const current = results.find((it) => isSameSeat(it, reported))
    const others = results.filter((it) => it !== current)
    if (others.length >= STATION_RESULTS_MAX) return 'station-full'
    this.#isSurveyed = true
    const { recent: _, uncreditedPpm: __, ...abridgedResult } = reported
    const result = others.length < WITH_RECENT_MAX ? reported : abridgedResult
    const { surveys } = this.#ctx.settings<SurveySettings>()
    const standing = standingBeside(result, current, this.#evidence, surveys, replace)
    if (standing === 'before-sale') {
      if (isOfFormer(result, this.#evidence)) this.#past.former = withPast(this.#past.former, [result])
      return standing
    }
    if (standing === 'before-inspection') this.#past.earlier = withPast(this.#past.earlier, [result])
    const isSeatFree = current === undefined || (!this.#counts(current) && current.to <= result.to)
    if (standing !== 'counts' && !isSeatFree) return standing
    const marked = markCopies([...others, result])
    this.#evidence = { ...this.#evidence, results: marked }
    return standing === 'counts' && marked.at(-1)?.copyMilli !== undefined ? 'copy' : standing
  }

  /**
   * Removes an organization's current and past results. `save` then recomputes the accusations without them. Returns
   * whether the organization had any results.
   */
  withdraw(organization: string): boolean {
    const { results, earlier, former } = this.#evidence
    const all = [...results, ...this.#past.earlier, ...this.#past.former]
    const isOwn = (it: { readonly organization: string } | undefined): boolean => it?.organization === organization
    const isInEarlier = isOwn(earlier?.finding.strongest) || this.#past.earlier.some(isOwn)
    const isInFormer = isOwn(former?.finding?.strongest) || this.#past.former.some(isOwn)
    const without = (some: readonly SurveyResult[]): readonly SurveyResult[] => some.filter((it) => !isOwn(it))
    this.#past.earlier = without(this.#past.earlier)
    this.#past.former = without(this.#past.former)
    // Findings are recomputed from the remaining results. That is impossible for a finding made by version 1.1.0, which
    // did not store its results, so such a finding is dropped if this organization was its strongest accuser, or still
    // has a result from before the inspection.
    const isVoid = isInEarlier && earlier?.finding.from === undefined
    this.#evidence = { ...this.#evidence, results: without(results), earlier: isVoid ? null : earlier }
    if (former !== undefined && isInFormer) this.#evidence = { ...this.#evidence, former: { ...former, finding: null } }
    return all.some(isOwn) || isInEarlier || isInFormer
  }

  inspect(inspection: StationInspection): void {
    this.#isSurveyed = true
    this.#evidence = { ...this.#evidence, inspection }
    this.#setAside()
  }

  /**
   * Records a change of owner, and attributes all results to the outgoing owner. Only one former owner is stored, so if
   * the verdict against the stored one is more severe, that owner is kept and the outgoing owner's results are dropped.
   */
  sell({ name, address, taxId }: StationListing): void {
    const { timeMs } = this.#ctx
    const { results, earlier, former, soldMs = 0 } = this.#evidence
    const past = withPast(this.#past.earlier, results)
    const finding = this.#accusation(past, earlier?.finding)
    this.#evidence = { ...this.#evidence, results: [], earlier: null, soldMs: timeMs }
    this.#past.earlier = []
    if (urgencyOf(this.#accusation(this.#past.former, former?.finding)) < urgencyOf(finding)) return
    this.#evidence = { ...this.#evidence, former: { name, address, taxId, fromMs: soldMs, untilMs: timeMs, finding } }
    this.#past.former = past
  }

  /** Judges the station again, and stores it. */
  save(): JudgedStation {
    const { state, timeMs } = this.#ctx
    const annex = this.annex(this.#judgedAgain())
    const { evidence } = annex
    this.#evidence = evidence
    const { station, city, area } = evidence.listing
    const { results, earlier, former } = evidence
    const ends = [...endsOf(results), earlier?.finding.untilMs, former?.finding?.untilMs, failedUntilMs(evidence)]
    const times = [...new Set([...ends, ...annex.times].map((it = timeMs) => Math.max(it, timeMs))).add(timeMs)].sort(
      (a, b) => a - b,
    )
    const outlook = times.map((fromMs) => {
      const then = judged(evidence, fromMs)
      return { fromMs, finding: then.finding, rank: firstOf([rankOf(then, fromMs), annex.rankAt(fromMs)]) }
    })
    const rank = firstOf(outlook.map((it) => it.rank))
    const region = regionOf(station)
    if (this.#isSurveyed && (this.#stored === undefined || this.#stored.isUnsurveyed)) {
      const register = registers.expect(state, region)
      registers.set(state, region, { ...register, surveyed: register.surveyed + 1 })
    }
    stationEvidence.set(state, station, { ...evidence, rank, ...(!this.#isSurveyed && { isUnsurveyed: true }) })
    for (const past of ['earlier', 'former'] as const) {
      if (this.#past[past].length > 0) pastResults.set(state, [past, station], this.#past[past])
      else pastResults.delete(state, [past, station])
    }
    if (evidence.rank !== null) stationRanks.delete(state, `${region}/${evidence.rank}/${station}`)
    if (rank !== null) stationRanks.set(state, `${region}/${rank}/${station}`, { station, city, area, rank })
    const now = judged(evidence, timeMs)
    this.#ctx.emit('fuel/station-judged', { ...eventOf(now), outlook: outlook.map(abridged) })
    return now
  }

  protected annex(evidence: StationEvidence): Annex {
    return { evidence, times: [], rankAt: () => null }
  }

  protected markSurveyed(): void {
    this.#isSurveyed = true
  }

  #counts({ from }: SurveyResult): boolean {
    return startMsOf(from) > sinceMsOf(this.#evidence)
  }

  #setAside(): void {
    const before = this.#evidence.results.filter((it) => !this.#counts(it))
    this.#past.earlier = withPast(this.#past.earlier, before)
  }

  /**
   * Returns the accusation that past results support. Findings from version 1.1.0 have no period and no stored results,
   * so they stay until they expire or an equally urgent or more urgent one replaces them.
   */
  #accusation(past: readonly SurveyResult[], stored: StationFinding | null | undefined): StationFinding | null {
    const found = accusationIn(past, this.#evidence.rules)
    const inherited = stored?.from === undefined ? unexpired(stored, this.#ctx.timeMs) : null
    return urgencyOf(inherited) < urgencyOf(found) ? inherited : found
  }

  #judgedAgain(): StationEvidence {
    const { results, earlier, former, inspection: last } = this.#evidence
    const finding = this.#accusation(this.#past.earlier, earlier?.finding)
    // Keep an accusation attached to its original inspection as long as the accusation's last month had begun by the
    // time of that inspection. If newer results extend it beyond that, attach it to the latest inspection.
    const isSame = (it: TimeMs): boolean => finding?.to === undefined || startMsOf(finding.to) <= it
    const inspection = earlier !== null && isSame(earlier.inspection.at.timeMs) ? earlier.inspection : last
    return {
      ...this.#evidence,
      results: markCopies(results),
      earlier: finding && inspection && { finding, inspection },
      ...(former && { former: { ...former, finding: this.#accusation(this.#past.former, former.finding) } }),
    }
  }
}

function eventOf(now: JudgedStation): Record<string, Json> {
  const { station, stationVerdict, finding, earlier, inspection, former } = now
  return {
    station,
    stationVerdict,
    finding,
    earlierVerdict: earlier?.finding.stationVerdict ?? null,
    earlierUntilMs: earlier?.finding.untilMs ?? null,
    inspectedMs: inspection?.at.timeMs ?? null,
    failedInspection: inspection?.passed === false,
    former: former ?? null,
  }
}
