import type { Outcome } from './run-world.ts'
import { FALSE_DISCOVERY_RATE_MAX, WORLD_BY_NAME, type World } from './worlds.ts'

export interface WorldReport {
  readonly sensitivity: number
  readonly specificity: number
  readonly falseDiscoveryRate: number
  /** `null` if no dispenser was detected. */
  readonly meanRefuelsToDetection: number | null
  /** Results of the sequential test alone, and the share of the fraudulent dispensers that it detected. */
  readonly meanRefuelsToSequential: number | null
  readonly sequentialSensitivity: number
  /** Sensitivity among the dispensers that are connected to an anchor. */
  readonly anchoredSensitivity: number
  /** Mean false discovery rate over all interim analyses ("looks"). */
  readonly falseDiscoveryRateOfLooks: number
  /** Share of the honest dispensers that were suspect at any look. */
  readonly everFalselySuspected: number
  /** Share of the fraudulent dispensers with the verdict conforming. */
  readonly excused: number
  /** Number of verdicts other than inconclusive on dispensers that are not connected to an anchor. */
  readonly unfounded: number
  readonly seeds: number
  /** 95 % confidence intervals over the seeds. */
  readonly intervals: Readonly<Record<'sensitivity' | 'specificity' | 'falseDiscoveryRate', Interval>>
  /** Descriptions of the missed targets. */
  readonly missed: readonly string[]
  /** Targets that lie within the interval, so that more seeds could decide otherwise. */
  readonly undecided: readonly string[]
}

/** Lower and upper end. */
export type Interval = readonly [number, number]

/** The z-score of a two-sided 95 % confidence interval. */
const CONFIDENCE = 1.96

export function intervalOf(values: readonly number[]): Interval {
  const mean = values.reduce((sum, value) => sum + value, 0) / values.length
  const squares = values.reduce((sum, value) => sum + (value - mean) ** 2, 0)
  const margin = CONFIDENCE * Math.sqrt(squares / Math.max(1, values.length - 1) / values.length)
  return [rounded(mean - margin), rounded(mean + margin)]
}

export const rounded = (value: number): number => Number(value.toFixed(4))

export function reportOf(name: string, outcomes: readonly Outcome[]): WorldReport {
  const sum = (of: (outcome: Outcome) => number): number => outcomes.reduce((total, outcome) => total + of(outcome), 0)
  const share = (part: number, whole: number): number => (whole === 0 ? 1 : part / whole)
  const delays = outcomes.flatMap((outcome) => outcome.delays)
  const sequentialDelays = outcomes.flatMap((outcome) => outcome.sequentialDelays)
  const honest = sum((outcome) => outcome.honest)
  const fraudulent = sum((outcome) => outcome.fraudulent)
  const figures = {
    sensitivity: rounded(
      share(
        sum(({ found }) => found),
        fraudulent,
      ),
    ),
    specificity: rounded(
      1 -
        share(
          sum(({ falselySuspected }) => falselySuspected),
          honest,
        ),
    ),
    falseDiscoveryRate: rounded(sum(({ falseShare }) => falseShare) / outcomes.length),
    meanRefuelsToDetection: meanOf(delays),
    meanRefuelsToSequential: meanOf(sequentialDelays),
    sequentialSensitivity: rounded(share(sequentialDelays.length, fraudulent)),
    anchoredSensitivity: rounded(
      share(
        sum(({ anchoredFound }) => anchoredFound),
        sum(({ anchored }) => anchored),
      ),
    ),
    falseDiscoveryRateOfLooks: rounded(sum(({ falseShareOfLooks }) => falseShareOfLooks) / outcomes.length),
    everFalselySuspected: rounded(
      share(
        sum(({ everFalselySuspected }) => everFalselySuspected),
        honest,
      ),
    ),
    excused: rounded(
      share(
        sum(({ excused }) => excused),
        fraudulent,
      ),
    ),
    unfounded: sum(({ unfounded }) => unfounded),
  }
  const world = WORLD_BY_NAME[name] as World
  const intervals = {
    sensitivity: intervalOf(outcomes.map((it) => share(it.found, it.fraudulent))),
    specificity: intervalOf(outcomes.map((it) => 1 - it.falselySuspected / it.honest)),
    falseDiscoveryRate: intervalOf(outcomes.map(({ falseShare }) => falseShare)),
  }
  const undecided = undecidedBy(intervals, world)
  return { ...figures, seeds: outcomes.length, intervals, missed: missedBy(figures, world), undecided }
}

function undecidedBy(intervals: WorldReport['intervals'], { targets }: World): string[] {
  const bounds = [
    ['sensitivity', targets.sensitivityMin],
    ['specificity', targets.specificityMin],
    ['falseDiscoveryRate', FALSE_DISCOVERY_RATE_MAX],
  ] as const
  return bounds.flatMap(([name, bound]) => {
    const [low, high] = intervals[name]
    return low < bound && bound < high ? [`${name} ${low} to ${high}, and the target is ${bound}`] : []
  })
}

function meanOf(values: readonly number[]): number | null {
  return values.length === 0 ? null : rounded(values.reduce((total, value) => total + value, 0) / values.length)
}

function missedBy(
  figures: Omit<WorldReport, 'seeds' | 'intervals' | 'missed' | 'undecided'>,
  { targets }: World,
): string[] {
  const missed: string[] = []
  const least = (name: string, value: number, min: number): void => {
    if (value < min) missed.push(`${name} ${value}, at least ${min} is asked`)
  }
  const most = (name: string, value: number | null, max: number): void => {
    if (value === null || value > max) missed.push(`${name} ${value}, at most ${max} is asked`)
  }
  least('sensitivity', figures.sensitivity, targets.sensitivityMin)
  least('anchoredSensitivity', figures.anchoredSensitivity, targets.anchoredSensitivityMin ?? 0)
  least('specificity', figures.specificity, targets.specificityMin)
  most('falseDiscoveryRate', figures.falseDiscoveryRate, FALSE_DISCOVERY_RATE_MAX)
  most('unfounded', figures.unfounded, 0)
  if (targets.meanRefuelsToDetectionMax !== undefined) {
    most('meanRefuelsToDetection', figures.meanRefuelsToDetection, targets.meanRefuelsToDetectionMax)
  }
  return missed
}
