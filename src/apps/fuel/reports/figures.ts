import type {
  JudgedPump,
  JudgedStation,
  PumpResult,
  StationFinding,
  SurveyResult,
} from '../../../contracts/fuel/model.ts'
import {
  figuresOf,
  isFlagged,
  type Judged,
  periodOf,
  standingOf,
  URGENCY,
  unexpired,
} from '../../../contracts/fuel/model.ts'
import type { TimeMs } from '../../../protocol/types/index.ts'
import type { StationWithResults } from './evidence.ts'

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

export type ResultStatus = 'counts' | 'expired' | 'before-inspection' | 'before-sale' | 'copy'

/** Returns `counts` if a survey result counts towards the verdict, and otherwise the reason why it does not. */
export function statusOf(result: SurveyResult, station: Pick<Judged, 'inspection'>, timeMs: TimeMs): ResultStatus {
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

/** Returns the pumps that are or were accused, or failed their inspection. The most urgent comes first. */
export const flaggedPumps = ({ pumps = [] }: JudgedStation): readonly JudgedPump[] => pumps.filter(isFlagged)

/** Returns the number of pumps that an answer had no room for, or 0 if none of them can be flagged. */
export const hiddenPumps = ({ pumps = [], morePumps = 0 }: JudgedStation): number =>
  pumps.length > 0 && pumps.every(isFlagged) ? morePumps : 0

/** Returns whether the verdict on a pump is more urgent than that on its station. */
export const hasWorsePump = ({ stationVerdict, pumps = [] }: JudgedStation): boolean =>
  pumps.some(({ verdict }) => URGENCY[verdict] < URGENCY[stationVerdict])

/** Returns whether a station or one of its pumps is a suspect, or failed its last inspection. */
export const isAlarming = ({ stationVerdict, inspection, pumps = [] }: JudgedStation): boolean =>
  stationVerdict === 'suspect' ||
  inspection?.passed === false ||
  pumps.some(({ verdict, failedInspection }) => verdict === 'suspect' || failedInspection)

export type PumpResultWithStatus = PumpResult & { readonly status: ResultStatus }

/** Returns the results for the flagged pumps, with each pump's strongest evidence first. */
export function flaggedResults(station: StationWithResults, timeMs: TimeMs): readonly PumpResultWithStatus[] {
  const sorted = (station.pumpResults ?? []).toSorted((a, b) => b.evidenceMilli - a.evidenceMilli)
  return flaggedPumps(station).flatMap(({ pump }) => {
    const results = sorted.filter((it) => it.pump === pump)
    return results.map((it) => ({ ...it, status: pumpStatusOf(it, results, timeMs) }))
  })
}

function pumpStatusOf(result: PumpResult, ofPump: readonly PumpResult[], timeMs: TimeMs): ResultStatus {
  if (result.untilMs <= timeMs) return 'expired'
  if (result.past !== undefined) return result.past === 'earlier' ? 'before-inspection' : 'before-sale'
  const original = ofPump.find((it) => it.past === undefined && figuresOf(it) === figuresOf(result))
  return original === result ? 'counts' : 'copy'
}
