import { assert } from '../../../base/assert.ts'
import { median } from '../../../base/median.ts'
import type { Distances } from './distance.ts'
import { withoutFalseLevels } from './false-levels.ts'
import { findRefuels } from './find-refuels.ts'
import { FULL_PPM, type Sample } from './log.ts'
import { measureRefuel } from './measure.ts'
import { type Motion, STATIONARY_KMH } from './motion.ts'
import { type LogContext, type Refuel, RISE_SHARE_MIN, SIDE_SAMPLES_MAX, SIDE_SAMPLES_MIN } from './refuel.ts'
import { stuckCheck } from './stuck-sensor.ts'

/**
 * Finds the refuels in readings that were merged from several files. The quantities are matched by time instead of by
 * row, so a sample's `line` is its index in the list of levels.
 */

export interface Timed {
  readonly timeMs: number
  readonly value: number
}

/**
 * The readings of one vehicle, the oldest first. The odometer is in km, the speed in km/h, and the ignition is 0 or 1.
 */
export type MergedLog<T extends Timed> = Readonly<Record<'level' | 'odometer' | 'speed' | 'ignition', readonly T[]>>

export interface Rise<T> {
  /** The readings just before and after the rise. */
  readonly before: T
  readonly after: T
  /**
   * The rise and the resulting level at the pump, in the log's unit. If they could not be measured, this is a string
   * that gives the reason.
   */
  readonly levels: { readonly rise: number; readonly level: number } | string
}

/** A speed reading applies only to levels that were sampled within this time of it. */
const SPEED_AGE_MS_MAX = 60_000
/**
 * An unsteady rise counts as a refuel only if it is still visible when the median levels before and after it are
 * compared. Each median covers at most this much time.
 */
const LASTING_MS = 30 * 60_000
const NO_CELLS: readonly string[] = []

/** @param full the level of a full tank */
export function risesOf<T extends Timed>(log: MergedLog<T>, full: number): Rise<T>[] {
  assert(full > 0, 'a full tank must have a positive level')
  const scale = FULL_PPM / full
  const all = log.level.map(
    ({ value }, line): Sample => ({ line, level: Math.round(value * scale), cells: NO_CELLS, text: '' }),
  )
  const { samples } = withoutFalseLevels({ samples: all, dropped: [] }, all, contextOf(log))
  // The time covered by the removed samples counts as a pause in the log.
  const kept = { ...log, level: samples.map(({ line }) => log.level[line] as T) }
  const renumbered = samples.map((it, line) => ({ ...it, line }))
  const context = contextOf(kept)
  const stuck = stuckCheck({ samples: renumbered }, context.distances, 0)
  const levelsOf = (refuel: Refuel): Rise<T>['levels'] => {
    if (stuck(refuel) !== undefined) return 'refuel next to a stuck sensor'
    const { doubt, rise, after } = measureRefuel(refuel, context)
    if (doubt !== undefined) return 'rise of unknown volume, because the vehicle may have driven between the samples'
    return { rise: rise / scale, level: median(after) / scale }
  }
  const at = (line = 0): T => kept.level[line] as T
  const { refuels, unsteady } = findRefuels(renumbered, context)
  const lasting = unsteady.filter(
    ({ line }) => usualLevel(kept.level, line, 1) - usualLevel(kept.level, line - 1, -1) >= 2 * RISE_SHARE_MIN * full,
  )
  // Merge rises that are close together, because a sample taken while filling splits one rise in two.
  const distinct = lasting.filter(
    ({ line }, i) => line - (lasting[i - 1]?.line ?? Number.NEGATIVE_INFINITY) > SIDE_SAMPLES_MIN,
  )
  return [
    ...refuels.map((it) => ({
      before: at(it.before.at(-1)?.line),
      after: at(it.after[0]?.line),
      levels: levelsOf(it),
    })),
    ...distinct.map(({ line }) => ({
      before: at(line - 1),
      after: at(line),
      levels: 'rise without steady levels around it',
    })),
  ]
}

/**
 * Returns the median level over up to `LASTING_MS`, starting at index `edge` and going forwards (1) or backwards (-1).
 */
function usualLevel(levels: readonly Timed[], edge: number, step: 1 | -1): number {
  const side = Array.from({ length: 4 * SIDE_SAMPLES_MAX }, (_, i) => levels[edge + i * step] ?? []).flat()
  return median(
    side.filter(({ timeMs }) => Math.abs(timeMs - (side[0]?.timeMs ?? 0)) <= LASTING_MS).map(({ value }) => value),
  )
}

type Clock = (line: number) => number

function contextOf(log: MergedLog<Timed>): LogContext {
  const timeAt: Clock = (line) => log.level[line]?.timeMs ?? Number.NaN
  return {
    full: FULL_PPM,
    distances: log.odometer.length === 0 ? undefined : distancesOf(log.odometer, timeAt),
    motion: motionOf(log, timeAt),
    timeline: {
      momentsOf: ({ line }) => [timeAt(line)],
      longestStepMs(earlier, later) {
        let longest: number | undefined
        for (let i = earlier.line; i < later.line; i++) longest = Math.max(longest ?? 0, timeAt(i + 1) - timeAt(i))
        return longest
      },
    },
  }
}

/** Returns the last reading at or before a time, and the first reading at or after it. */
function around(readings: readonly Timed[], timeMs: number): [Timed | undefined, Timed | undefined] {
  let [low, high] = [0, readings.length]
  while (low < high) {
    const middle = (low + high) >> 1
    if ((readings[middle] as Timed).timeMs < timeMs) low = middle + 1
    else high = middle
  }
  return [readings[low]?.timeMs === timeMs ? readings[low] : readings[low - 1], readings[low]]
}

function distancesOf(odometer: readonly Timed[], timeAt: Clock): Distances {
  const upTo = (line: number): number | undefined => around(odometer, timeAt(line))[0]?.value
  const from = (line: number): number | undefined => around(odometer, timeAt(line))[1]?.value
  const driven = (start = Number.NaN, end = Number.NaN): number | undefined => (end >= start ? end - start : undefined)
  return {
    at: (line) => from(line) ?? upTo(line),
    over: (first, last) => driven(from(first), upTo(last)) ?? 0,
    between: (earlier, later) => driven(upTo(earlier), from(later)),
  }
}

function motionOf({ speed, ignition }: MergedLog<Timed>, timeAt: Clock): Motion {
  const kmPerHour = ({ line }: Sample): number | undefined =>
    around(speed, timeAt(line)).find((it) => it && Math.abs(it.timeMs - timeAt(line)) <= SPEED_AGE_MS_MAX)?.value
  return {
    kmPerHour,
    isStationary(sample) {
      const value = kmPerHour(sample)
      return value === undefined ? undefined : value < STATIONARY_KMH
    },
    isIgnitionOff: ({ line }) => around(ignition, timeAt(line))[0]?.value === 0,
  }
}
