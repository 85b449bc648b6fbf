import { median } from '../../../base/median.ts'
import type { Vector } from './matrix.ts'
import type { Observation } from './observations.ts'
import { isWeekend, monthNumberOf } from './seasons.ts'

/**
 * Covariates that can bias a refuel at an honest station. Each is scaled so that its coefficient has a standard
 * deviation of about 1 between vehicles.
 */

/** Lower bound on a refuel's size, as a share of the tank, because some features divide by it. */
const SIZE_MIN = 0.08
/** Typical dead zone and nonlinearity of a sensor, as shares of the tank. */
const DEAD_ZONE = 0.04
const CURVE_ERROR = 0.04
/** Harmonics of the sine series that models a sensor's curve. */
const WAVES = [1, 2, 3, 4, 5]
/** Typical relative change in consumption due to trip length, season and weekends. */
const BY_SIZE = 0.03
const BY_SEASON = 0.02
const BY_WEEKEND = 0.01

/**
 * Returns the features of each observation. All observations must be from one series, so that they share a baseline.
 * @param markup factor by which to multiply each billed volume
 */
export function featuresOf(observations: readonly Observation[], markup = 1): Vector[] {
  const usualLitres = median(observations.map(({ refuel }) => refuel.litres))
  const gain = Math.exp(median(observations.map(({ value }) => value)))
  return observations.map((it) => {
    // Use the billed size, because the measured size shares its noise with the dependent variable.
    const { level, rise } = it.refuel
    const litres = markup * it.refuel.litres
    if (it.method !== 'level') return consumptionFeatures(it, litres / usualLitres)
    // If the tank levels are unknown, assume that a typical refuel is half a tank.
    const hasLevels = it.topLevel > 0 && !Number.isNaN(level)
    const share = hasLevels ? (litres * gain) / it.topLevel : litres / usualLitres / 2
    const size = Math.max(SIZE_MIN, share)
    // Estimate the starting level from the mean of the readings before and after. Unlike the first reading alone, the
    // mean is uncorrelated with the noise in the measured rise.
    const start = it.isSaturated || !hasLevels ? 1 - size : (level - rise / 2) / it.topLevel - size / 2
    return sensorFeatures(start, size)
  })
}

/**
 * Returns the features for a level sensor. The first two model its dead zone. The rest model its nonlinearity: the
 * error in a measured rise is the sensor's error at the end level minus its error at the start level.
 */
function sensorFeatures(start: number, size: number): Vector {
  const errorAt = (level: number, waves: number): number => (CURVE_ERROR / waves) * Math.sin(Math.PI * waves * level)
  const missed = DEAD_ZONE / size
  return [missed, 2 * missed ** 2, ...WAVES.map((it) => (errorAt(start + size, it) - errorAt(start, it)) / size)]
}

/** @param size relative to the vehicle's median refuel */
function consumptionFeatures(observation: Observation, size: number): Vector {
  const angle = (2 * Math.PI * (monthNumberOf(observation) % 12)) / 12
  return [
    BY_SIZE * Math.log(size),
    BY_SIZE / Math.max(size, 2 * SIZE_MIN),
    BY_SEASON * Math.cos(angle),
    BY_SEASON * Math.sin(angle),
    isWeekend(observation.refuel.timeMs) ? BY_WEEKEND : 0,
  ]
}
