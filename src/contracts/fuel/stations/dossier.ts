import type { TimeMs } from '../../../protocol/types/index.ts'
import type { Json, MethodContext } from '../../engine/contract.ts'
import { table } from '../../engine/table.ts'
import { PumpDossier } from '../pumps/dossier.ts'
import { currentUndo, undoRecords } from '../pumps/records.ts'
import { STATION_RESULTS_MAX } from '../surveys/arguments.ts'
import { firstOf } from '../surveys/odds.ts'
import type { SurveySettings } from '../surveys/settings.ts'
import { isBetterPast, isOfFormer, type Standing, sinceMsOf, standingBeside, startMsOf } from '../surveys/standing.ts'
import type { Rules } from '../versions.ts'
import { abridged, countSurveyed, isExpelled, moveRank, openEvidence, type Prospect } from './evidence.ts'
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
import type { JudgedStation, PumpInspection } from './records.ts'
import {
  type StationEvidence,
  type StationFinding,
  type StationInspection,
  type StationListing,
  type SurveyResult,
  stationEvidence,
} from './records.ts'

type Context = MethodContext<never, 'fuel/station-judged' | 'fuel/pumps-judged'>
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

/** Adds results that no longer count to a list of past results, keeping one per organization and product. */
function withPast(past: readonly SurveyResult[], added: readonly SurveyResult[]): readonly SurveyResult[] {
  let all = past
  for (const { recent: _, ...result } of added.map(unmarked)) {
    const known = all.find((it) => isSameSeat(it, result)) ?? result
    if (isBetterPast(result, known)) all = [...all.filter((it) => it !== known), result]
  }
  return all.toSorted((a, b) => b.evidenceMilli - a.evidenceMilli).slice(0, STATION_RESULTS_MAX)
}

/** A working copy of one station's evidence. All changes to the evidence and to the station's rank go through it. */
export class Dossier {
  /** `undefined` in a version that does not judge pumps. Such a version leaves stored pumps as they are. */
  readonly pumps: PumpDossier | undefined
  readonly #ctx: Context
  readonly #rules: Rules
  readonly #stored: StationEvidence | undefined
  readonly #past: Record<Past, readonly SurveyResult[]>
  #evidence: StationEvidence
  #isSurveyed: boolean
  /** Whether the station would be unsurveyed without the inspections of its pumps. */
  #isOnlyInspected: boolean

  /** Loads the evidence, dropping results that have expired or come from expelled organizations. */
  constructor(ctx: Context, rules: Rules, listing: StationListing) {
    this.#ctx = ctx
    this.#rules = rules
    this.#stored = stationEvidence.get(ctx.state, listing.station)
    const { isUnsurveyed, ...stored } = this.#stored ?? { isUnsurveyed: true }
    this.#evidence = { ...stored, ...openEvidence(ctx, listing, this.#stored) }
    this.#isSurveyed = isUnsurveyed === undefined
    const read = (past: Past): readonly SurveyResult[] =>
      (pastResults.get(ctx.state, [past, listing.station]) ?? [])
        .filter(({ untilMs }) => untilMs > ctx.timeMs)
        .filter(({ organization }) => !isExpelled(ctx, organization))
    this.#past = { earlier: read('earlier'), former: read('former') }
    this.#setAside()
    const record = rules.withdrawsInspections ? undoRecords.get(ctx.state, listing.station) : undefined
    const undo = currentUndo(record, this.#stored)
    this.#isOnlyInspected = undo?.isOnlyInspected ?? !this.#isSurveyed
    this.pumps = rules.judgesPumps ? new PumpDossier(ctx, this, undo?.steps ?? []) : undefined
  }

  get evidence(): StationEvidence {
    return this.#evidence
  }

  add(reported: SurveyResult, replace: boolean): Standing {
    if (reported.untilMs <= this.#ctx.timeMs) return 'expired'
    const { results } = this.#evidence
    const current = results.find((it) => isSameSeat(it, reported))
    const others = results.filter((it) => it !== current)
    if (others.length >= STATION_RESULTS_MAX) return 'station-full'
    this.#isSurveyed = true
    this.#isOnlyInspected = false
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
    const hadPumps = this.pumps?.withdraw(organization) ?? false
    return all.some(isOwn) || isInEarlier || isInFormer || hadPumps
  }

  inspect(inspection: StationInspection): void {
    this.#isSurveyed = true
    this.#isOnlyInspected = false
    this.#evidence = { ...this.#evidence, inspection }
    this.#setAside()
    this.pumps?.inspectAll(inspection)
  }

  inspectPump(inspection: PumpInspection): void {
    this.#isSurveyed = true
    this.pumps?.inspect(inspection)
  }

  /** Withdraws a pump's newest inspection. Returns `false`, and changes nothing, if it is final. */
  withdrawInspection(pump: string): boolean {
    if (!this.pumps?.withdrawInspection(pump)) return false
    if (this.#isOnlyInspected && !this.pumps.hasInspections) this.#isSurveyed = false
    return true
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
    this.pumps?.sell(soldMs === 0)
    if (urgencyOf(this.#accusation(this.#past.former, former?.finding)) < urgencyOf(finding)) return
    this.#evidence = { ...this.#evidence, former: { name, address, taxId, fromMs: soldMs, untilMs: timeMs, finding } }
    this.#past.former = past
  }

  /** Judges the station again, and stores it. */
  save(): JudgedStation {
    const { state, timeMs } = this.#ctx
    const own = this.#judgedAgain()
    const evidence = this.pumps?.fitInto(own) ?? own
    this.#evidence = evidence
    const { station } = evidence.listing
    const outlook = this.#outlook()
    const rank = firstOf(outlook.map((it) => it.rank))
    const wasSurveyed = this.#stored !== undefined && !this.#stored.isUnsurveyed
    if (this.#isSurveyed !== wasSurveyed) countSurveyed(state, station, this.#isSurveyed ? 1 : -1)
    stationEvidence.set(state, station, { ...evidence, rank, ...(!this.#isSurveyed && { isUnsurveyed: true }) })
    if (this.#rules.withdrawsInspections) this.#saveUndo()
    for (const past of ['earlier', 'former'] as const) {
      if (this.#past[past].length > 0) pastResults.set(state, [past, station], this.#past[past])
      else pastResults.delete(state, [past, station])
    }
    moveRank(state, evidence, rank)
    const now = judged(evidence, timeMs)
    this.#ctx.emit('fuel/station-judged', { ...eventOf(now), outlook: outlook.map(abridged) })
    this.pumps?.announce()
    return now
  }

  #saveUndo(): void {
    const { state, height } = this.#ctx
    const { listing, soldMs } = this.#evidence
    const steps = this.pumps?.undoSteps() ?? []
    if (steps.length === 0) undoRecords.delete(state, listing.station)
    else undoRecords.set(state, listing.station, { height, steps, isOnlyInspected: this.#isOnlyInspected })
    // All that was known about the station has been withdrawn.
    if (!this.#isSurveyed && soldMs === undefined) stationEvidence.delete(state, listing.station)
  }

  /** Returns the station's finding and rank now, and at each later time at which they may change. */
  #outlook(): readonly Prospect[] {
    const { timeMs } = this.#ctx
    const evidence = this.#evidence
    const { results, earlier, former } = evidence
    const ends = [...endsOf(results), earlier?.finding.untilMs, former?.finding?.untilMs, failedUntilMs(evidence)]
    const changes = [...ends, ...(this.pumps?.rankTimes ?? [])].map((it = timeMs) => Math.max(it, timeMs))
    const times = [...new Set([timeMs, ...changes])].sort((a, b) => a - b)
    return times.map((fromMs) => {
      const then = judged(evidence, fromMs)
      const rank = firstOf([rankOf(then, fromMs), this.pumps?.rankAt(fromMs) ?? null])
      return { fromMs, finding: then.finding, rank }
    })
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
