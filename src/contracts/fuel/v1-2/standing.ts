import type { TimeMs } from '../../../protocol/types/index.js'
import { monthNumber, monthStartMs } from '../v1-1/months.js'
import type { StationEvidence, SurveyResult } from '../v1-1/records.js'
import type { SurveyRules } from '../v1-1/settings.js'

/** What becomes of a reported result. The contract decides it, and the fleet's command foretells it. */

/** `older` and `thinner`: the organization's current result stays. `copy`: another one has the same figures. */
export type Standing =
  | 'counts'
  | 'expired'
  | 'before-inspection'
  | 'before-sale'
  | 'older'
  | 'thinner'
  | 'copy'
  | 'station-full'

type Dates = Pick<StationEvidence, 'inspection' | 'soldMs'>
type Compared = Pick<SurveyResult, 'from' | 'to' | 'method' | 'uncertaintyPpm'>

export const startMsOf = (month: string): TimeMs => monthStartMs(monthNumber(month))

/** Returns the time of the last inspection or change of owner, or 0. Only periods that begin after it count. */
export const sinceMsOf = ({ inspection, soldMs = 0 }: Dates): TimeMs => Math.max(inspection?.at.timeMs ?? 0, soldMs)

/** Returns the shortage that a result could hardly miss. */
export const blindPpm = (it: Pick<Compared, 'method' | 'uncertaintyPpm'>, margins: SurveyRules['marginsPpm']): number =>
  margins[it.method] + 3 * it.uncertaintyPpm

/** A corrected statement changes the uncertainty a little, and must still replace the first one. */
export const isThinner = (result: Compared, other: Compared, { marginsPpm }: SurveyRules): boolean =>
  4 * blindPpm(result, marginsPpm) > 5 * blindPpm(other, marginsPpm)

/**
 * Returns whether a result takes the place of the organization's current one and counts, or why it does not.
 * @param replace lets a thinner result with the same end take that place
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
