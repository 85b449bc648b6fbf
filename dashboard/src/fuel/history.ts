import { judgeReadings, type Series } from './readings.ts'
import type { RegionData } from './region.ts'

/** The maximum number of analyses that the browser reruns. Regions with many readings get fewer. */
const STEPS_MAX = 24
const STEPS_MIN = 4
const READINGS_MAX = 40_000

/** Evidence against each dispenser after a number of readings. */
export interface Step {
  readonly readings: number
  /** Log of the e-value in thousandths, by dispenser. */
  readonly eValuesMilli: ReadonlyMap<string, number>
}

export interface History {
  readonly steps: readonly Step[]
  /** Whether the last step has the same evidence as the analysis on the ledger. */
  readonly isSame: boolean
}

/**
 * Reruns a region's analysis on increasing fractions of its readings. The ledger stores only the latest analysis, but
 * it has all the underlying readings.
 */
export function historyOf(data: RegionData, all: readonly Series[]): History {
  const { findings } = data
  const series = all
    .map((one) => ({ ...one, readings: one.readings.slice(0, findings.get(one.dispenser.dispenser)?.readings ?? 0) }))
    .filter(({ readings }) => readings.length > 0)
  const total = series.reduce((sum, { readings }) => sum + readings.length, 0)
  const count = Math.max(STEPS_MIN, Math.min(STEPS_MAX, Math.trunc(READINGS_MAX / Math.max(1, total))))
  const steps = Array.from({ length: count }, (_, i) => stepOf(data, series, (i + 1) / count))
  const last = steps.at(-1)?.eValuesMilli
  const isSame = series.every(({ dispenser: { dispenser } }) => {
    return last?.get(dispenser) === findings.get(dispenser)?.eValueMilli
  })
  return { steps, isSame }
}

/** Analyses the region using only the oldest readings of each dispenser. `part` is the fraction to use, up to 1. */
function stepOf(data: RegionData, series: readonly Series[], part: number): Step {
  const parts = series.map((one) => ({
    ...one,
    readings: one.readings.slice(0, Math.ceil(part * one.readings.length)),
  }))
  const { findings } = judgeReadings(data, parts, false)
  return {
    readings: parts.reduce((sum, { readings }) => sum + readings.length, 0),
    eValuesMilli: new Map(findings.map(({ dispenser, eValueMilli }) => [dispenser, eValueMilli])),
  }
}
