import type { TimeMs } from '../../../protocol/types/index.ts'
import type { Judged, StationEvidence, SurveyResult } from '../stations/records.ts'
import { monthNumber, monthStartMs } from './months.ts'
import { SURVEY_RULES, type SurveyRules } from './settings.ts'

/**
 * Decides whether a reported result counts. The contract applies these rules, and the CLI uses them to predict the
 * outcome.
 */

/**
 * The outcome for a reported result. With `older` or `thinner` (much less precise), the organization's current result
 * stays. `copy` means that another organization reported the same figures.
 */
export type Standing =
  'counts' | 'expired' | 'before-inspection' | 'before-sale' | 'older' | 'thinner' | 'copy' | 'station-full'

type Dates = Pick<StationEvidence, 'inspection' | 'soldMs'>
type Compared = Pick<SurveyResult, 'from' | 'to' | 'method' | 'uncertaintyPpm'>

export const startMsOf = (month: string): TimeMs => monthStartMs(monthNumber(month))

/** Returns whether a result counts at the given time, or why it does not. */
export function standingOf(
  result: SurveyResult,
  { inspection }: Pick<Judged, 'inspection'>,
  timeMs: TimeMs,
): 'counts' | 'expired' | 'before-inspection' {
  if (result.untilMs <= timeMs) return 'expired'
  const isLater = inspection === null || startMsOf(result.from) > inspection.at.timeMs
  return isLater ? 'counts' : 'before-inspection'
}

/** Returns the time of the last inspection or change of owner, or 0. Only periods that begin after it count. */
export const sinceMsOf = ({ inspection, soldMs = 0 }: Dates): TimeMs => Math.max(inspection?.at.timeMs ?? 0, soldMs)

/**
 * Returns the smallest shortage that a result would almost certainly detect: the margin plus three standard deviations.
 */
export const blindPpm = (it: Pick<Compared, 'method' | 'uncertaintyPpm'>, margins: SurveyRules['marginsPpm']): number =>
  margins[it.method] + 3 * it.uncertaintyPpm

/**
 * Returns whether a result's detection threshold is more than 25 % above another's. The tolerance lets a corrected
 * statement, whose uncertainty differs slightly, replace the original.
 */
const isThinner = (result: Compared, other: Compared, { marginsPpm }: SurveyRules): boolean =>
  4 * blindPpm(result, marginsPpm) > 5 * blindPpm(other, marginsPpm)

/**
 * Returns `counts` if a result becomes the organization's current one, and otherwise the reason why it does not count.
 * @param current the organization's existing result for the same station and product, if any
 * @param replace allows a much less precise result to replace one that ends in the same month
 */
export function standingBeside(
  result: Compared,
  current: Compared | undefined,
  dates: Dates,
  rules: SurveyRules,
  replace: boolean,
): Standing {
  if (startMsOf(result.from) <= (dates.soldMs ?? 0)) return 'before-sale'
  if (startMsOf(result.from) <= sinceMsOf(dates)) return 'before-inspection'
  if (current === undefined || startMsOf(current.from) <= sinceMsOf(dates)) return 'counts'
  if (result.to !== current.to) return result.to < current.to ? 'older' : 'counts'
  return isThinner(result, current, rules) && !replace ? 'thinner' : 'counts'
}

type Figures = Pick<SurveyResult, keyof Compared | 'evidenceMilli'>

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
