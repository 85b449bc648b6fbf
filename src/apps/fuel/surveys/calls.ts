import type { ReportedResult } from '../../../contracts/fuel/model.ts'
import { REPORTED_RESULTS_MAX } from '../../../contracts/fuel/model.ts'

/** Maximum number of pumps per call, which keeps its arguments within the size limit of a transaction. */
const CALL_PUMPS_MAX = 128

/** Splits a report's results into calls of `reportSurvey`, keeping their order. */
export function callsOf(results: readonly ReportedResult[]): ReportedResult[][] {
  const calls: ReportedResult[][] = []
  const fits = (call: readonly ReportedResult[]): boolean =>
    call.length <= REPORTED_RESULTS_MAX && call.flatMap(({ pumps = [] }) => pumps).length <= CALL_PUMPS_MAX
  for (const result of results) {
    const last = calls.at(-1)
    if (last !== undefined && fits([...last, result])) last.push(result)
    else calls.push([result])
  }
  return calls
}
