import { type Judged, standingOf } from '../../../contracts/fuel/v1-1/judge.js'
import type { StationFinding, SurveyResult } from '../../../contracts/fuel/v1-1/records.js'
import { periodOf, unexpired } from '../../../contracts/fuel/v1-2/judge.js'
import type { TimeMs } from '../../../protocol/types/index.js'
import type { StationWithResults } from './evidence.js'

/** Computes the figures shown to users, so that the CLI and the dashboard agree. */

/** Cap on the displayed odds. Higher odds reflect the model's assumptions more than the evidence about the station. */
export const ODDS_MAX = 1_000_000

/**
 * Returns the odds as the N in "N to 1", whichever side they favour, to two significant digits and at most `ODDS_MAX`.
 * They are rounded down, so that they never appear to reach a threshold that the evidence falls short of.
 * @param evidenceMilli the natural logarithm of the odds, in thousandths
 */
export function roundedOdds(evidenceMilli: number): number {
  const odds = Math.min(Math.exp(Math.abs(evidenceMilli) / 1_000), ODDS_MAX)
  const step = 10 ** (Math.floor(Math.log10(odds)) - 1)
  return Math.floor(odds / step) * step
}

/**
 * Returns the relative deviation, delivered / billed - 1. The ledger stores the logarithm of that ratio, which would
 * overstate a large shortage if shown directly.
 */
export const deviationOf = (deviationPpm: number): number => Math.expm1(deviationPpm / 1e6)

/**
 * Returns the deviation over the last three months, in ppm, if the station is a lead or suspect and that deviation is
 * clearly worse than the overall one. Otherwise returns `undefined`.
 */
export function worseLately(finding: StationFinding): number | undefined {
  const { stationVerdict, recentPpm = 0, deviationPpm, uncertaintyPpm } = finding
  return stationVerdict !== 'inconclusive' && recentPpm < 0 && recentPpm < deviationPpm - 3 * uncertaintyPpm
    ? recentPpm
    : undefined
}

/**
 * Brings a station's verdict from version 1.1.0 of the fuel contract in line with later versions: adds the period to
 * its finding, and removes an earlier finding that has expired by `timeMs`.
 */
export function asOf(station: StationWithResults, timeMs: TimeMs): StationWithResults {
  const { finding, earlier, results } = station
  const counting = results.filter((it) => it.product === finding?.product && statusOf(it, station, timeMs) === 'counts')
  return {
    ...station,
    finding: finding && { ...periodOf(counting), ...finding },
    earlier: unexpired(earlier?.finding, timeMs) && earlier,
  }
}

/** Returns `counts` if a survey result counts towards the verdict, and otherwise the reason why it does not. */
export function statusOf(result: SurveyResult, station: Pick<Judged, 'inspection'>, timeMs: TimeMs) {
  const standing = standingOf(result, station, timeMs)
  return standing === 'counts' && result.copyMilli !== undefined ? 'copy' : standing
}

/**
 * Returns the earliest expiry time among the results that count at `timeMs`, or infinity if none does. Results for all
 * products are included, since any of them can change the verdict.
 */
export function holdsUntilMs(station: Pick<Judged, 'results' | 'inspection'>, timeMs: TimeMs): TimeMs {
  const counting = station.results.filter((it) => standingOf(it, station, timeMs) === 'counts')
  return Math.min(...counting.map(({ untilMs }) => untilMs))
}
