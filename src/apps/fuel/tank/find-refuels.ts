import { median } from '../../../base/median.ts'
import type { Sample } from './log.ts'
import { type LogContext, type Refuel, RISE_SHARE_MIN, SIDE_SAMPLES_MAX, SIDE_SAMPLES_MIN } from './refuel.ts'
import {
  beginsWithWave,
  crossingOf,
  DRIFT_SHARE,
  fillingCount,
  quietCount,
  SLOSH_SHARE,
  sloshes,
  USUAL_SHARE,
} from './waves.ts'

/** Finds the refuels in a log of fuel levels. */

/**
 * Maximum size of the window on each side of a rise, in samples. `LASTING_MS` also limits its duration. The levels in
 * these windows show whether the rise lasts, or is only a wave, a dip or a peak.
 */
const LASTING_SAMPLES = 300
const LASTING_MS = 1_800_000
/** The fraction of the tank by which sloshing can raise the measured level for half a minute. */
const WAVE_SHARE = 0.25

export interface Rises {
  readonly refuels: readonly Refuel[]
  /** Rises that did not last, or that have too few steady samples on one side. */
  readonly unsteady: readonly Sample[]
}

/** A log whose levels are expressed as fractions of a full tank. */
interface LevelCurve {
  readonly levels: readonly number[]
  /** The levels without spikes. */
  readonly smooth: readonly number[]
  /** For each sample, the time since the previous sample. */
  readonly stepsMs: readonly (number | undefined)[]
  readonly isStationary: readonly (boolean | undefined)[]
}

/** The indexes of the samples before and after a rise, each ordered from the rise outwards. */
type Sides = readonly [before: readonly number[], after: readonly number[]]

/**
 * Finds each lasting rise, with the samples before and after it. It prefers samples taken while the vehicle was
 * stationary, and falls back to those with a steady level. Samples taken while filling belong to neither side.
 * @param samples oldest first
 */
export function findRefuels(samples: readonly Sample[], context: LogContext): Rises {
  const curve = curveOf(samples, context)
  const { levels, smooth } = curve
  const refuels: Refuel[] = []
  const unsteady: Sample[] = []
  let lastRefuel = 0
  // The search for the start of a rise goes back no further than the end of the previous rise.
  let minIndex = 0
  let low = Number.POSITIVE_INFINITY
  for (let i = 0; i < samples.length; i += 1) {
    const level = smooth[i] ?? 0
    low = Math.min(low, level)
    if (level - low < RISE_SHARE_MIN) continue
    const start = edgeOfRise(levels, rampEnd(curve, i - 1, -1, minIndex), i - 1)
    const end = edgeOfRise(levels, rampEnd(curve, i, 1, samples.length - 1), i)
    const [before, after] = sidesOf(curve, start, end, lastRefuel) ?? [[], []]
    const rise = median(pick(levels, after)) - median(pick(levels, before))
    if (rise >= RISE_SHARE_MIN) {
      refuels.push({ before: pick(samples, before).reverse(), after: pick(samples, after) })
      lastRefuel = after[0] ?? end
    } else unsteady.push(...samples.slice(i, i + 1))
    minIndex = Math.max(end, lastRefuel)
    i = minIndex
    low = smooth[minIndex] ?? 0
  }
  return { refuels, unsteady }
}

const pick = <Item>(all: readonly Item[], indexes: readonly number[]): Item[] => indexes.map((i) => all[i] as Item)

function curveOf(samples: readonly Sample[], { full, timeline, motion }: LogContext): LevelCurve {
  const levels = samples.map(({ level }) => level / full)
  const smooth = levels.map((_, i) => {
    const reach = Math.min(2, i, levels.length - 1 - i)
    return median(levels.slice(i - reach, i + reach + 1))
  })
  const stepsMs = samples.map((sample, i) => timeline?.longestStepMs(samples[i - 1] ?? sample, sample))
  return { levels, smooth, stepsMs, isStationary: samples.map(motion.isStationary) }
}

/** Follows a rise forwards (1) or backwards (-1), and returns the index at which the level has settled. */
function rampEnd({ smooth, isStationary }: LevelCurve, from: number, step: 1 | -1, bound: number): number {
  // Stop at the boundary between standing and moving, because a tank is not filled while driving.
  const isEnd = (i: number): boolean => i === bound || (isStationary[i] === true && isStationary[i + step] === false)
  let at = from
  for (; !isEnd(at); at += step) {
    const here = smooth[at] ?? 0
    const ahead: number[] = []
    for (let i = at; !isEnd(i) && ahead.length < SIDE_SAMPLES_MAX;) {
      i += step
      const gain = ((smooth[i] ?? 0) - here) * step
      // Stop at a fall. It means that the vehicle was driven, so any rise beyond it belongs to another refuel.
      if (gain < -DRIFT_SHARE) break
      ahead.push(gain)
    }
    if ((ahead[0] ?? 0) <= 0 && median(ahead) <= SLOSH_SHARE / 2) break
  }
  return at
}

/**
 * Chooses the index at which a rise begins or ends, from two candidates: `jump`, where the rise was detected, and
 * `settled`, where the level stops changing. Noise can make a rise seem longer than it is, so `jump` is chosen if the
 * level is flat between the two.
 */
function edgeOfRise(levels: readonly number[], settled: number, jump: number): number {
  const between = levels.slice(Math.min(settled, jump), Math.max(settled, jump) + 1)
  const isRamp = between.length > 2 && between.every((it, i) => it > (between[i - 1] ?? 0))
  return !isRamp && between.every((it) => Math.abs(it - (levels[settled] ?? 0)) <= SLOSH_SHARE) ? jump : settled
}

/** The samples on one side of a rise that are used to check whether the rise lasts. */
interface Window {
  readonly indexes: readonly number[]
  /** Whether there are enough samples that a single wave cannot shift their median. */
  readonly isLong: boolean
}

const windowsAt = (curve: LevelCurve, start: number, end: number, minIndex: number): Sides => [
  windowOf(curve, start, -1, minIndex).indexes,
  windowOf(curve, end, 1, minIndex).indexes,
]

function windowOf({ stepsMs }: LevelCurve, edge: number, step: 1 | -1, minIndex: number): Window {
  const indexes: number[] = []
  let spanMs = 0
  for (let i = edge; i >= minIndex && i < stepsMs.length && indexes.length < LASTING_SAMPLES; i += step) {
    indexes.push(i)
    const stepMs = stepsMs[step === 1 ? i + 1 : i] ?? 0
    if (spanMs + stepMs > LASTING_MS && indexes.length >= SIDE_SAMPLES_MIN) break
    spanMs += stepMs
  }
  const isLong = indexes.length >= (spanMs >= LASTING_MS / 3 ? SIDE_SAMPLES_MAX / 2 : LASTING_SAMPLES / 2)
  return { indexes, isLong }
}

/** Returns the leading indexes that pass a test, up to `SIDE_SAMPLES_MAX`. */
function takeWhile(indexes: readonly number[], passes: (index: number) => boolean): readonly number[] {
  const end = indexes.findIndex((index, i) => i === SIDE_SAMPLES_MAX || !passes(index))
  return end < 0 ? indexes : indexes.slice(0, end)
}

/**
 * Returns the leading samples of one side of a refuel, for as long as the speed shows that the vehicle stood at the
 * pump. The result may be empty.
 */
const stationaryPart = ({ isStationary }: LevelCurve, side: readonly number[]): readonly number[] =>
  takeWhile(side, (i) => isStationary[i] === true)

/**
 * Returns the samples before and after a rise, or `undefined` if the rise is only sloshing, the end of a dip, or the
 * start of a peak, or if a side has too few steady samples.
 */
function sidesOf(curve: LevelCurve, start: number, end: number, minIndex: number): Sides | undefined {
  const { smooth, stepsMs } = curve
  const windows = windowsAt(curve, start, end, minIndex)
  const [earlier = [], later = []] = windows.map((indexes) => pick(smooth, indexes))
  const before = steadySide(smooth, start, -1, minIndex)
  const after = steadySide(smooth, end, 1, minIndex)
  const around = [
    smooth.slice(Math.max(0, start - LASTING_SAMPLES), start + 1),
    smooth.slice(end, end + LASTING_SAMPLES),
  ]
  if (sloshes(around) || beginsWithWave(earlier, before.length) || beginsWithWave(later, after.length)) {
    return sidesAmongWaves(curve, windows, minIndex)
  }
  if (Math.min(before.length, after.length) < SIDE_SAMPLES_MIN) return undefined
  // Without timestamps, look less far, because more distant samples may be from another day.
  const reach = stepsMs[end] === undefined ? 2 * SIDE_SAMPLES_MAX : LASTING_SAMPLES
  const [low = 0, high = 0] = [earlier[0], later[0]]
  const isBackAt = (level: number, side: readonly number[]): boolean =>
    Math.abs(median(side.slice(0, reach)) - level) < (high - low) / 3
  if (isBackAt(high, earlier) || isBackAt(low, later)) return undefined
  const atRest = (side: readonly number[]): readonly number[] =>
    curve.isStationary[side[0] ?? 0] ? stationaryPart(curve, side) : side
  return [atRest(before), atRest(after)]
}

function steadySide(smooth: readonly number[], edge: number, step: 1 | -1, minIndex: number): readonly number[] {
  const indexes = Array.from({ length: SIDE_SAMPLES_MAX }, (_, i) => edge + i * step)
  return takeWhile(indexes, (i) => i >= minIndex && Math.abs((smooth[i] ?? -1) - (smooth[edge] ?? 0)) <= DRIFT_SHARE)
}

/** Returns the index at which the level steps up between two windows, or `undefined` if it rises too little. */
function crossingIn({ levels }: LevelCurve, [earlier, later]: Sides): number | undefined {
  const [low = 0, high = 0] = [earlier, later].map((indexes) => median(pick(levels, indexes)))
  const [first = 0, last = 0] = [earlier.at(-1), later.at(-1)]
  if (high - low < RISE_SHARE_MIN / 2) return undefined
  return first + crossingOf(levels.slice(first, last + 1), (low + high) / 2)
}

/**
 * Returns the samples before and after a refuel if the fuel is sloshing. A wave next to the refuel looks like part of
 * the rise, so this searches for the point at which the median level changes.
 */
function sidesAmongWaves(curve: LevelCurve, windows: Sides, minIndex: number): Sides | undefined {
  const guess = crossingIn(curve, windows)
  if (guess === undefined) return undefined
  // The initial windows may be centred on a wave and barely reach the refuel, so repeat the search with windows centred
  // on the first guess.
  const crossing = crossingIn(curve, windowsAt(curve, guess - 1, guess, minIndex))
  if (crossing === undefined) return undefined
  const before = roadSide(curve, crossing - 1, -1, minIndex)
  const after = roadSide(curve, crossing, 1, minIndex)
  if (Math.min(before.indexes.length, after.indexes.length) < SIDE_SAMPLES_MIN) return undefined
  if (after.usual - before.usual < (before.isLong && after.isLong ? RISE_SHARE_MIN : WAVE_SHARE)) return undefined
  // A few equal levels on one side may be a coincidence, so constant levels indicate a stop only if they occur on both
  // sides.
  const isQuiet = [before, after].every(({ indexes }) => quietCount(pick(curve.levels, indexes)) > 0)
  const [lower, upper] = [before, after].map((side) => calmestPart(curve, side, isQuiet))
  return lower && upper && [lower, upper]
}

interface RoadSide extends Window {
  /** The median level in the window. */
  readonly usual: number
}

/** Returns a window without the samples that were taken while filling. */
function roadSide(curve: LevelCurve, edge: number, step: 1 | -1, minIndex: number): RoadSide {
  const { indexes, isLong } = windowOf(curve, edge, step, minIndex)
  const levels = pick(curve.levels, indexes)
  const usual = median(levels)
  return { indexes: indexes.slice(fillingCount(levels, usual, step)), usual, isLong }
}

/**
 * Returns the most reliable samples on one side of a refuel. In order of preference, these are the samples whose speed
 * shows a stop, those with a constant level, or those beyond the wave next to the refuel. Returns `undefined` if none
 * of these is usable.
 */
function calmestPart(curve: LevelCurve, { indexes, usual }: RoadSide, isQuiet: boolean): readonly number[] | undefined {
  const { levels } = curve
  const isUsual = (part: readonly number[], share: number): boolean =>
    part.length > 0 && Math.abs(median(pick(levels, part)) - usual) <= share
  const atRest = stationaryPart(curve, indexes)
  if (isUsual(atRest, 2 * USUAL_SHARE)) return atRest
  const quiet = indexes.slice(0, Math.min(SIDE_SAMPLES_MAX, quietCount(pick(levels, indexes))))
  if (isQuiet && isUsual(quiet, USUAL_SHARE)) return quiet
  const settled = indexes.findIndex((i) => isUsual([i], DRIFT_SHARE))
  const onRoad = indexes.slice(settled, settled + SIDE_SAMPLES_MAX)
  return onRoad.length >= SIDE_SAMPLES_MIN && isUsual(onRoad, USUAL_SHARE) ? onRoad : undefined
}
