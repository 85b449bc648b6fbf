import type { DispenserFinding, DispenserVerdict } from '../../../src/contracts/fuel/model.ts'
import { type Effects, effectsOf, judgeReadings, type Reading, type Series, type Vehicle } from './readings.ts'
import type { RegionData } from './region.ts'

export const MORE_REFUELS_MAX = 50
/** Numbers of refuels to try until the verdict changes. */
const MORE_REFUELS = [2, 5, 10, 20, MORE_REFUELS_MAX]
/** Standard uncertainty of an inspection with a test measure, for regions without any inspection. */
const INSPECTION_UNCERTAINTY_PPM = 500

/** The finding of the next analysis after a number of new refuels. */
export interface AfterRefuels {
  readonly refuels: number
  /** `undefined` without any readings. */
  readonly finding: DispenserFinding | undefined
}

/**
 * The effect on the other dispensers if this one passes an inspection, and then collects the same number of readings
 * again.
 */
export interface AfterInspection {
  /** Dispensers whose verdict changes. */
  readonly changed: readonly DispenserFinding[]
  /** Mean standard uncertainties before and after. `undefined` without any inspected dispenser. */
  readonly deviationsPpm: readonly [before: number | undefined, after: number | undefined]
}

export interface Outlook {
  /** The findings with no new refuels, with one, and with enough to change the verdict, if up to 50 are enough. */
  readonly refuels: readonly AfterRefuels[]
  readonly inspection: AfterInspection
}

/**
 * Simulates a region's next analysis with hypothetical refuels and a hypothetical inspection for one dispenser. The
 * region must have readings.
 */
export function outlookOf(data: RegionData, series: readonly Series[], dispenser: string): Outlook {
  const effects = effectsOf(data, series)
  const after = (refuels: number): AfterRefuels => {
    const { findings } = judgeReadings(data, withRefuels(series, effects, dispenser, refuels), true)
    return { refuels, finding: findings.find((finding) => finding.dispenser === dispenser) }
  }
  const [now, one] = [after(0), after(1)]
  const differs = ({ finding }: AfterRefuels): boolean => verdictOf(finding) !== verdictOf(now.finding)
  const refuels = [now, one]
  for (const count of MORE_REFUELS) {
    if (refuels.some(differs)) break
    const more = after(count)
    if (differs(more)) refuels.push(more)
  }
  return { refuels, inspection: inspectionOf(data, series, dispenser, now.finding?.errorPpm ?? 0) }
}

/** Without readings, an analysis has no verdict on a dispenser. */
export const verdictOf = (finding: DispenserFinding | undefined): DispenserVerdict => finding?.verdict ?? 'inconclusive'

/** Adds simulated refuels by the region's vehicles. Their readings are predicted from the existing ones. */
function withRefuels(
  series: readonly Series[],
  { vehicles, levelsPpm }: Effects,
  dispenser: string,
  count: number,
): readonly Series[] {
  const levelPpm = levelsPpm.get(dispenser) ?? median([...levelsPpm.values()])
  return series.map((one) => {
    if (one.dispenser.dispenser !== dispenser) return one
    const readings = [...one.readings]
    for (let added = 0; added < count; added++) {
      const { vehicle, organization, errorPpm } = nextVisitor(vehicles, readings)
      readings.push([vehicle, organization, levelPpm + errorPpm])
    }
    return { ...one, readings }
  })
}

/** Returns the vehicle with the fewest readings at a dispenser, of the organization with the fewest. */
function nextVisitor(vehicles: readonly Vehicle[], readings: readonly Reading[]): Vehicle {
  const counts = new Map<string, number>()
  const count = (key: string): number => counts.get(key) ?? 0
  for (const [vehicle, organization] of readings) {
    for (const key of [`vehicle ${vehicle}`, `organization ${organization}`]) counts.set(key, count(key) + 1)
  }
  const order = ({ vehicle, organization }: Vehicle) => [
    count(`vehicle ${vehicle}`),
    count(`organization ${organization}`),
  ]
  return vehicles.reduce((least, one) => {
    const [[a = 0, b = 0], [c = 0, d = 0]] = [order(one), order(least)]
    return a < c || (a === c && b < d) ? one : least
  })
}

const mean = (values: readonly number[]): number => values.reduce((sum, value) => sum + value, 0) / values.length

const median = (values: readonly number[]): number =>
  [...values].sort((a, b) => a - b)[Math.trunc(values.length / 2)] ?? 0

function inspectionOf(
  data: RegionData,
  series: readonly Series[],
  dispenser: string,
  errorPpm: number,
): AfterInspection {
  const uncertainties = data.dispensers.flatMap(({ inspection }) => inspection?.uncertaintyPpm ?? [])
  const anchor = { errorPpm: 0, uncertaintyPpm: median(uncertainties) || INSPECTION_UNCERTAINTY_PPM }
  const inspected = series.map((one) => {
    if (one.dispenser.dispenser !== dispenser) return one
    // A dispenser that passes delivers what it declares, and so do its new readings.
    const readings = one.readings.map(
      ([vehicle, organization, ratio]): Reading => [vehicle, organization, ratio - errorPpm],
    )
    return { ...one, readings, anchor }
  })
  const othersOf = (of: readonly Series[]) =>
    judgeReadings(data, of, true).findings.filter((other) => other.dispenser !== dispenser)
  const [before, after] = [othersOf(series), othersOf(inspected)]
  const verdicts = new Map(before.map((other) => [other.dispenser, other.verdict]))
  return {
    changed: after.filter((other) => other.verdict !== verdicts.get(other.dispenser)),
    deviationsPpm: [meanDeviation(before), meanDeviation(after)],
  }
}

function meanDeviation(findings: readonly DispenserFinding[]): number | undefined {
  const deviations = findings.flatMap(({ deviationPpm }) => deviationPpm ?? [])
  return deviations.length === 0 ? undefined : mean(deviations)
}
