import type { FuelProduct, SurveyMethod } from '../../../contracts/fuel/model.ts'
import { REPEATED_ROW } from '../readers/left-out.ts'
import type { Place } from '../readers/places.ts'
import { inOrder, isSameRefuel, orZero, type Refuel } from '../readers/refuel.ts'

/** Turns a vehicle's refuels into observations of measured against billed volume. */

export interface Observation {
  readonly refuel: Refuel
  readonly place: Place
  readonly product: FuelProduct
  readonly method: SurveyMethod
  /**
   * Whether the level after the refuel counts as full. Level sensors stop rising before the tank is full, so refuels
   * that fill it are compared only with each other.
   */
  readonly isSaturated: boolean
  /**
   * The vehicle's highest level reading, or 0 if it has none. From calculation 3 on, a glitch does not count (see
   * `GLITCH_FACTOR`).
   */
  readonly topLevel: number
  /** ln(what the vehicle measured / billed volume) */
  readonly value: number
}

export type LeaveOut = (refuel: Refuel, reason: string) => void

/** A level counts as full at or above this share of the vehicle's highest level. */
export const FULL_SHARE = 0.95
/** The highest level reading is discarded as a glitch if it exceeds the next highest by more than this factor. */
const GLITCH_FACTOR = 1.1
/** A level counts as empty up to this fraction of the vehicle's highest level. */
const EMPTY_SHARE = 0.02
/**
 * A sensor is assumed to bottom out if at least `refuels` of the vehicle's refuels, but fewer than half, start at its
 * lowest reading. `share` is the tolerance, as a fraction of the highest level.
 */
const RESTING = { refuels: 3, share: 0.002_5 } as const

/** The range in which a vehicle's sensor responds to the fuel level. */
interface Range {
  readonly emptyLevel: number
  readonly topLevel: number
}

/**
 * Returns the sensor range for calculations 1 and 2, which ignore the lower dead zone
 * and do not filter glitches.
 */
export const trustedRange = (refuels: readonly Refuel[]): Range => ({
  emptyLevel: Number.NEGATIVE_INFINITY,
  topLevel: refuels.reduce((highest, { level }) => Math.max(highest, orZero(level)), 0),
})

export function sensorRange(refuels: readonly Refuel[]): Range {
  const known = refuels.filter(({ level, rise }) => level > 0 && rise > 0)
  const [highest = 0, next = highest] = known.map(({ level }) => level).sort((a, b) => b - a)
  const topLevel = highest > GLITCH_FACTOR * next ? next : highest
  const starts = known.map(({ level, rise }) => level - rise)
  const lowest = starts.reduce((least, it) => Math.min(least, it), topLevel) + RESTING.share * topLevel
  const resting = starts.filter((it) => it <= lowest).length
  // If half or more of the refuels start at the lowest level, the cause is the driver's habit or a coarse sensor,
  // rather than the sensor bottoming out.
  const isFloor = resting >= RESTING.refuels && resting < starts.length / 2
  return { emptyLevel: Math.max(EMPTY_SHARE * topLevel, isFloor ? lowest : 0), topLevel }
}

/**
 * Removes rows duplicated by overlapping exports, and merges the rows of a refuel that was paid in parts or corrected.
 */
export function distinct(rows: readonly Refuel[], leaveOut: LeaveOut): Refuel[] {
  const refuels: Refuel[] = []
  let previous: Refuel | undefined
  for (const row of rows.toSorted(inOrder)) {
    const last = refuels.at(-1)
    if (previous !== undefined && inOrder(previous, row) === 0 && previous.product === row.product) {
      leaveOut(row, REPEATED_ROW)
    } else if (last !== undefined && isSameRefuel(last, row)) {
      leaveOut(row, 'added to the refuel just before it')
      const rise = last.rise === row.rise ? row.rise : last.rise + row.rise
      refuels[refuels.length - 1] = {
        ...last,
        litres: last.litres + row.litres,
        isRound: row.isRound,
        rise,
        level: row.level,
        ...(row.followsGap && { followsGap: true }),
      }
    } else refuels.push(row)
    previous = row
  }
  return refuels
}

/** Returns whether a value is a real reading. Drivers type 0, 1 or 999999 just to get past the terminal's prompt. */
export const isReading = (value: number): boolean => value > 1 && !/^9{5,}$/.test(String(value))

/** Returns the increase of the odometer or counter between two full tanks, or the reason why it is unknown. */
function usedSince(before: Refuel | undefined, refuel: Refuel, method: 'odometer' | 'counter'): number | string {
  if (!isReading(refuel[method])) return `no ${method}`
  if (before === undefined) return 'first refuel of the vehicle'
  if (!isReading(before[method])) return `no ${method} at the refuel before`
  if (refuel[method] <= before[method]) return `the ${method} does not rise`
  if (before.product !== refuel.product) return 'first refuel after a change of product'
  if (refuel.followsGap) return 'may follow a refuel that no statement has'
  if (refuel.member !== undefined && (refuel.isRound || before.isRound)) return 'partial fill, or the refuel after one'
  if (refuel.isRound) return 'round volume or amount, so probably no full tank'
  return before.isRound ? 'follows a round volume or amount' : refuel[method] - before[method]
}

/** Returns the methods available for a refuel, from its own file's columns or from a joined file. */
function methodsOf(refuel: Refuel): SurveyMethod[] {
  const { columns } = refuel.file
  const hasLevel = 'level-after' in columns || 'measured' in columns || !Number.isNaN(refuel.rise)
  const others = (['counter', 'odometer'] as const).filter((it) => it in columns || !Number.isNaN(refuel[it]))
  return hasLevel ? ['level', ...others] : others
}

/**
 * Returns an observation for each refuel of a vehicle and each method that can judge it.
 * @param isInPeriod selects the refuels to observe. Earlier refuels are still used to tell when the tank was last full
 */
export function observe(
  refuels: readonly Refuel[],
  { emptyLevel, topLevel }: Range,
  isInPeriod: (timeMs: number) => boolean,
  leaveOut: LeaveOut,
): Observation[] {
  const fullLevel = FULL_SHARE * topLevel
  return refuels.flatMap((refuel, i) => {
    const { place, product, litres } = refuel
    const none = (reason: string): Observation[] => {
      leaveOut(refuel, reason)
      return []
    }
    if (!isInPeriod(refuel.timeMs)) return none('outside the period')
    if (product === 'gas') return none('gas is not sold by the litre')
    if (!(litres > 0.01)) return none('no volume')
    if (place === undefined) return none('no station')
    const observations: Observation[] = []
    const methods = methodsOf(refuel)
    let reason = methods.length === 0 ? 'no other file has a measurement of it' : 'the level does not rise'
    for (const method of methods) {
      const measured = method === 'level' ? refuel.rise : usedSince(refuels[i - 1], refuel, method)
      const isSaturated = method === 'level' && refuel.level >= fullLevel
      // Skip a partial fill that starts below the sensor's range, because its starting level is unknown. A refuel that
      // fills the tank is kept, because its starting level can be derived from the volume.
      const isBlind = method === 'level' && !isSaturated && refuel.level - refuel.rise < emptyLevel
      if (typeof measured === 'string') reason = measured
      else if (isBlind) reason = 'partial fill that starts below the range of the level sensor'
      else if (measured > 0)
        observations.push({ refuel, place, product, method, isSaturated, topLevel, value: Math.log(measured / litres) })
    }
    return observations.length > 0 ? observations : none(reason)
  })
}
