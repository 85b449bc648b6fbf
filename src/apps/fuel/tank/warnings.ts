import { DAY_MS } from '../../../base/units.ts'
import type { FuelReading } from '../../../metrology/rules/fuel/statements.ts'

/** Warnings to show before a reading is committed. The contract accepts the reading regardless. */

/**
 * Maximum time between a refuel and its commitment.
 *
 * The limit is wide enough for a log in any time zone.
 * @limit ms. Beyond the limit: `etalon fuel commit` asks first.
 */
const REFUEL_AGE_MS_MAX = 48 * 3_600_000

export interface ReadingWarning {
  /**
   * The kind of warning: `old-refuel`, `future-refuel`, or the outcome that the contract's `reveal` method will report.
   */
  readonly reason: 'old-refuel' | 'future-refuel' | 'not-stationary' | 'few-samples' | 'sensor-full' | 'small-volume'
  readonly message: string
}

/** The contract parameters that determine whether a reading is counted. */
export interface CountingLimits {
  readonly samplesMin: number
  readonly levelMaxPpm: number
  readonly volumeMinMicrolitre: number
}

/**
 * Warns if a refuel's time is too far from now for it to be the one that the dispenser has just sold.
 * @param momentsMs the possible times of the refuel, in ms since 1970
 */
export function ageWarnings(momentsMs: readonly number[], nowMs: number): ReadingWarning[] {
  const [nearest] = momentsMs.toSorted((a, b) => Math.abs(a - nowMs) - Math.abs(b - nowMs))
  if (nearest === undefined || Math.abs(nearest - nowMs) <= REFUEL_AGE_MS_MAX) return []
  const days = Math.round(Math.abs(nearest - nowMs) / DAY_MS)
  const isOld = nearest < nowMs
  const when = `${new Date(nearest).toISOString().slice(0, 10)}, ${days} days ${isOld ? 'ago' : 'from now'}`
  const message = `the log dates the refuel to ${when}, but the ledger takes it as a refuel of today; check the file and the clock of the logger`
  return [{ reason: isOld ? 'old-refuel' : 'future-refuel', message }]
}

/** Returns a warning for each property of the reading that will stop the contract from counting it. */
export function countingWarnings(reading: FuelReading, limits: CountingLimits): ReadingWarning[] {
  const { stationary, samples, levelAfterPpm = 0, volumeMicrolitre } = reading
  const { samplesMin, levelMaxPpm, volumeMinMicrolitre } = limits
  const checks = [
    ['not-stationary', !stationary, 'the vehicle was moving'],
    [
      'few-samples',
      samples < samplesMin,
      `a side has ${samples} samples, and the contract needs ${samplesMin} samples`,
    ],
    ['sensor-full', levelAfterPpm > levelMaxPpm, `the tank is more than ${levelMaxPpm / 10_000} % full afterwards`],
    [
      'small-volume',
      volumeMicrolitre < volumeMinMicrolitre,
      `the refuel is smaller than ${volumeMinMicrolitre / 1e6} L`,
    ],
  ] as const
  return checks
    .filter(([, applies]) => applies)
    .map(([reason, , why]) => ({ reason, message: `the measurement does not count, because ${why}` }))
}
