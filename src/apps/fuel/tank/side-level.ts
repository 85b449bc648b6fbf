import { median } from '../../../base/median.ts'

/**
 * Estimates the level at the pump from the samples on one side of a refuel. Their median is accurate only while no fuel
 * is being burnt. Otherwise a line is fitted through them.
 */

/** A sample is a spike if it differs from the local median by more than this fraction of the tank. */
const SPIKE_SHARE = 0.02
/** A slope counts as consumption instead of noise if it exceeds this many standard errors. */
const SIGNIFICANT = 3
/** Scatter above this fraction of the tank means that the fuel is sloshing. A fitted line would then follow a wave. */
const SLOSH_SCATTER_SHARE = 0.015
/**
 * Number of parts into which a side is divided for fitting. The fit assumes that the vehicle starts or stops only at a
 * boundary between parts.
 */
const PARTS = 8

export interface SideLevel {
  readonly level: number
  /** Standard error of the level, from the noise of the sensor. */
  readonly error: number
  /** Mean change per sample. It is 0 if `level` is the median, or if the level is constant next to the refuel. */
  readonly step: number
  /** Set if waves show that the vehicle moved. The level is then the median. */
  readonly sloshes?: true
}

/** How the vehicle moved during one side of a refuel, according to the log. */
export interface SideMotion {
  /** For each sample, the distance driven between it and the first sample, in km. Set only if the odometer advances. */
  readonly kilometres?: readonly number[] | undefined
  /** Whether the speed shows that the vehicle was stationary for all of the side's samples. */
  readonly isStationary?: boolean | undefined
}

const mean = (values: readonly number[]): number => values.reduce((sum, it) => sum + it, 0) / values.length

/**
 * Estimates the noise-free level at the first sample, which is the one closest to the refuel.
 * @param samples ordered away from the refuel. Levels after the refuel must be negated, so that consumption appears
 * as a rise on both sides.
 */
export function sideLevel(
  samples: readonly number[],
  full: number,
  { kilometres, isStationary }: SideMotion = {},
): SideLevel {
  const count = samples.length
  const levels = samples.map((level, i) => {
    const from = Math.max(0, Math.min(i - 1, count - 3))
    const usual = median(samples.slice(from, from + 3))
    return Math.abs(level - usual) > SPIKE_SHARE * full ? usual : level
  })
  const [first = 0] = levels
  const centre = mean(levels)
  const deviation = Math.sqrt(mean(levels.map((it) => (it - centre) ** 2)))
  // For normally distributed noise, the median's standard error is about 1.25 times that of the mean.
  const error = (1.25 * deviation) / Math.sqrt(count)
  const atRest = { level: median(samples), error, step: 0 }
  if (count < 3 || (isStationary === true && kilometres === undefined)) return atRest
  if (levels.every((level, i) => level >= (levels[i - 1] ?? level))) {
    const isResting = levels[2] === first
    const step = isResting ? 0 : ((levels.at(-1) ?? 0) - first) / (count - 1)
    // Two distinct values alone do not indicate consumption, because a sensor at rest flickers between two values.
    return isResting || new Set(levels).size > 2 ? { level: first, error: 0, step } : atRest
  }
  const fit = bestFit(levels, kilometres)
  // An advancing odometer is itself evidence of consumption, so a less significant slope is enough.
  const isFalling = fit !== undefined && fit.significance > (kilometres === undefined ? SIGNIFICANT : 1)
  const scatter = isFalling ? Math.sqrt(fit.squares) : deviation
  if (scatter > SLOSH_SCATTER_SHARE * full) return { ...atRest, sloshes: true }
  return isFalling ? fit : atRest
}

interface Fit extends SideLevel {
  readonly significance: number
  readonly squares: number
}

/**
 * Returns the best of several fits: a fall proportional to the distance driven, a steady fall, and falls that start or
 * end within the side.
 */
function bestFit(levels: readonly number[], kilometres: readonly number[] | undefined): Fit | undefined {
  const count = levels.length
  const fits = kilometres === undefined ? [] : [lineThrough(kilometres, levels, 0)]
  for (let from = 0; from < PARTS; from += 1) {
    for (let to = from + 1; to <= PARTS; to += 1) {
      const distances = levels.map((_, i) => Math.max(0, Math.min((i * PARTS) / (count - 1), to) - from))
      const bends = Number(from > 0) + Number(to < PARTS)
      if (count >= PARTS * bends) fits.push(lineThrough(distances, levels, bends))
    }
  }
  return fits.sort((a, b) => a.squares - b.squares)[0]
}

/** Fits a line by least squares. Each bend gets a penalty, because a line with more bends also fits noise better. */
function lineThrough(distances: readonly number[], levels: readonly number[], bends: number): Fit {
  const count = levels.length
  const [x, y] = [mean(distances), mean(levels)]
  const spread = mean(distances.map((it) => (it - x) ** 2))
  const slope = mean(distances.map((it, i) => (it - x) * ((levels[i] ?? 0) - y))) / spread
  const level = y - slope * x
  const squares = mean(distances.map((it, i) => ((levels[i] ?? 0) - level - slope * it) ** 2))
  const variance = squares / (count - 2)
  return {
    level,
    error: Math.sqrt(variance * (1 + x ** 2 / spread)),
    step: distances[2] === 0 ? 0 : (slope * (distances.at(-1) ?? 0)) / (count - 1),
    significance: slope / Math.sqrt(variance / spread) - bends / 2,
    squares: squares * (1 + 5 / count) ** bends,
  }
}
