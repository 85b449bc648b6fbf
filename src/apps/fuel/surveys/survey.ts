import { assert } from '../../../base/assert.ts'
import { monthNumber, monthStartMs } from '../../../contracts/fuel/model.ts'
import type { Refuel } from '../readers/refuel.ts'
import { CALCULATIONS, CURRENT_CALCULATION } from './calculations.ts'
import { type Judged, judgePlaces } from './judge-places.ts'
import { distinct, type LeaveOut } from './observations.ts'
import type { Period } from './period.ts'
import { withJudgedPumps } from './pumps.ts'
import type { StationResult } from './station-result.ts'
import { sumOf } from './statistics.ts'

/** A fleet's survey of the stations in its own statement. */

export { CALCULATIONS, CURRENT_CALCULATION }

const isPooled = (refuels: readonly Refuel[]): boolean => refuels[0]?.member !== undefined

/**
 * Returns the calculation versions that are valid for these refuels. A club's pool cannot use calculation 1, which does
 * not limit each member's influence.
 */
export const calculationsFor = (refuels: readonly Refuel[]): readonly number[] => [
  isPooled(refuels) ? CALCULATIONS.club : CALCULATIONS.fleet,
  CALCULATIONS.adjusted,
  CALCULATIONS.balanced,
  CALCULATIONS.measured,
]

export interface Survey extends Judged {
  readonly calculation: number
  /** Whether the refuels are those of a club's members. */
  readonly isPool: boolean
  /**
   * The stations without a result: their number, the litres billed there in the period, and those litres as a share of
   * all litres billed.
   */
  readonly unjudged: { readonly stations: number; readonly litres: number; readonly sharePpm: number }
}

export interface SurveyOptions {
  /** The calculation version. Defaults to the newest. */
  readonly calculation?: number
  /**
   * Whether to also compare each station with itself at other times (see contrasts.ts). It has no effect on a club's
   * pool.
   */
  readonly withContrasts?: boolean
  /** Whether to judge single pumps too, which calculations 5 and later do by default. */
  readonly withPumps?: boolean
  /** Called for each excluded row. By default, it records the reason in the row's file. */
  readonly leaveOut?: LeaveOut
}

const tellFile: LeaveOut = ({ file, line }, reason) => file.leftOut.add(line, reason)

/** Surveys the stations at which at least three vehicles can be compared, or at least six members in a club's pool. */
export function surveyRefuels(refuels: readonly Refuel[], period: Period, options: SurveyOptions = {}): Survey {
  const { leaveOut = tellFile, calculation = CURRENT_CALCULATION, withPumps = true } = options
  assert(calculationsFor(refuels).includes(calculation), 'the calculation must suit the refuels')
  const isPool = isPooled(refuels)
  // Skip contrasts for a pool. A contrast can be based on as few as three vehicles, so a single member could fake one.
  const withContrasts = options.withContrasts === true && !isPool
  const fromMs = monthStartMs(monthNumber(period.from))
  const untilMs = monthStartMs(monthNumber(period.to) + 1)
  const isInPeriod = (timeMs: number): boolean => timeMs >= fromMs && timeMs < untilMs
  const byVehicle = [
    ...Map.groupBy(refuels, ({ member, vehicle }) => (member === undefined ? vehicle : `${member}|${vehicle}`)),
  ]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([, rows]) => distinct(rows, leaveOut))
  const judging = { calculation, withContrasts, isInPeriod, leaveOut }
  const { results: stations, refuels: compared, vehicles, scatterPpm } = judgePlaces(byVehicle, judging)
  const judgesPumps = withPumps && calculation >= CALCULATIONS.measured
  const results = judgesPumps ? withJudgedPumps(stations, byVehicle, judging) : stations
  const billed = byVehicle.flat().filter((it) => isInPeriod(it.timeMs) && it.product !== 'gas')
  return {
    calculation,
    isPool,
    results,
    refuels: compared,
    vehicles,
    unjudged: unjudgedOf(billed, results),
    scatterPpm,
  }
}

function unjudgedOf(refuels: readonly Refuel[], results: readonly StationResult[]): Survey['unjudged'] {
  const judged = new Set(results.map(({ place }) => place))
  const others = refuels.filter(({ place }) => place !== undefined && !judged.has(place))
  const [litres = 0, all = 0] = [others, refuels].map((some) => sumOf(some, (it) => it.litres || 0))
  const stations = new Set(others.map(({ place }) => place)).size
  return { stations, litres: Math.round(litres), sharePpm: Math.round((1e6 * litres) / all) || 0 }
}
