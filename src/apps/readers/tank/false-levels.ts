import { type Evidence, RISE_SHARE_MIN, SIDE_SAMPLES_MAX, SIDE_SAMPLES_MIN } from './evidence.js'
import type { Log, Sample } from './log.js'
import { median } from './side-level.js'

/** Finds the samples that are not the level in the tank. The return to the true level would look like a refuel. */

/** Shortest time in which a vehicle burns a full tank. A faster fall is no consumption. */
const EMPTYING_MS = 2 * 3_600_000
/** Share of the tank within which two levels are the same, and within which they agree despite waves. */
const SAME_SHARE = 0.02
const AGREEING_SHARE = 0.05

const PARKED = 'fixed value while the ignition is off'

type Run = readonly Sample[]

/**
 * Returns a log with its false samples among the dropped lines, or the log itself if it has none.
 * @param samples those of the log with the oldest first
 */
export function trueLog(log: Log, samples: readonly Sample[], evidence: Evidence): Log {
  const awake = withoutValues(samples, parkedLevels(samples, evidence), evidence.full)
  const varying = withoutValues(awake, recurringLevel(excursionsIn(awake, evidence)), evidence.full)
  // A short trip between two peaks looks like a dip. Without it, they are one peak.
  const once = without(varying, excursionsIn(varying, evidence))
  const kept = new Set(without(once, excursionsIn(once, evidence)))
  if (kept.size === samples.length) return log
  const isAwake = new Set(awake)
  const dropped = log.samples
    .filter((it) => !kept.has(it))
    .map((it) => ({ line: it.line, reason: isAwake.has(it) ? 'level that jumps away and back' : PARKED }))
  return { ...log, samples: log.samples.filter((it) => kept.has(it)), dropped: [...log.dropped, ...dropped] }
}

function without(samples: Run, runs: readonly Run[]): Sample[] {
  const gone = new Set(runs.flat())
  return samples.filter((it) => !gone.has(it))
}

/** Splits samples between each two that are apart. */
function runsOf(samples: Run, isApart: (earlier: Sample, later: Sample) => boolean): Run[] {
  const runs: Sample[][] = []
  for (const [i, sample] of samples.entries()) {
    const earlier = samples[i - 1]
    if (earlier === undefined || isApart(earlier, sample)) runs.push([sample])
    else runs.at(-1)?.push(sample)
  }
  return runs
}

/** Returns the values to which the level jumps when the ignition goes off, and which it leaves when it comes on. */
function parkedLevels(samples: Run, { full, motion }: Evidence): Set<number> {
  const runs = runsOf(samples, (a, b) => Math.abs(a.level - b.level) > SAME_SHARE * full)
  const isOn = (sample: Sample): boolean => !motion.isIgnitionOff(sample)
  const parked = runs.filter((run, i) => {
    const off = run.filter(motion.isIgnitionOff)
    // A sensor and the state of the ignition can lag behind each other by a sample or two.
    const isConfirmed = run.length - off.length >= Math.min(SIDE_SAMPLES_MIN, off.length)
    const around = [runs[i - 1]?.slice(-SIDE_SAMPLES_MIN), runs[i + 1]?.slice(0, SIDE_SAMPLES_MIN)]
    const isSwitched = runs.length > 1 && around.every((side) => side?.some(isOn) ?? true)
    const isFlat = off.filter(({ level }) => level === usualLevel(run)).length >= Math.max(2, off.length * 0.9)
    return !isConfirmed && isSwitched && isFlat
  })
  return new Set(parked.map(usualLevel))
}

const usualLevel = (run: Run): number => run[run.length >> 1]?.level ?? 0
const levelOf = (run: Run): number => median(run.map(({ level }) => level))

/** Returns the value of most excursions. A sensor shows it also where the levels around it prove nothing. */
function recurringLevel(excursions: readonly Run[]): Set<number> {
  const counts = new Map<number, number>()
  for (const run of excursions) counts.set(usualLevel(run), (counts.get(usualLevel(run)) ?? 0) + 1)
  return new Set([...counts].filter(([, count]) => count > Math.max(1, excursions.length / 2)).map(([level]) => level))
}

/** Leaves out the runs at some fixed values, except where the true level arrives at such a value or leaves it. */
function withoutValues(samples: Run, values: ReadonlySet<number>, full: number): Run {
  const runs = runsOf(samples, (a, b) => Math.abs(a.level - b.level) > SAME_SHARE * full)
  const isFixed = (run: Run): boolean => {
    const others = run.filter(({ level }) => !values.has(level)).length
    return others < run.length && others <= Math.max(SIDE_SAMPLES_MIN, run.length / 20)
  }
  return runs.filter((run) => !isFixed(run)).flat()
}

/**
 * Fuel does not vanish, so a sudden fall has a false level on one side: a peak before it, or a dip after it. Returns
 * the one without which the level does not fall.
 */
function excursionsIn(samples: Run, { full, timeline }: Evidence): Run[] {
  const runs = runsOf(samples, (a, b) => Math.abs(a.level - b.level) >= RISE_SHARE_MIN * full)
  const starts = runs.map((run) => levelOf(run.slice(0, SIDE_SAMPLES_MAX)) / full)
  const ends = runs.map((run) => levelOf(run.slice(-SIDE_SAMPLES_MAX)) / full)
  const stepTo = (i: number): number => (starts[i] ?? Number.NaN) - (ends[i - 1] ?? Number.NaN)
  /** Returns by how much the levels around a run differ, or infinity if the run may be true. */
  const misfitOf = (i: number, jump: number): number => {
    const across = (starts[i + 1] ?? 0) - (ends[i - 1] ?? 0)
    const offsets = (runs[i] ?? []).map(({ level }) => Math.abs(level / full - (starts[i] ?? 0)))
    const isSteady = median(offsets) <= SAME_SHARE / 2 && Math.abs((starts[i] ?? 0) - (ends[i] ?? 0)) <= AGREEING_SHARE
    // The median of a side ignores single samples, and they are no level to compare with.
    const isLong = [i - 1, i, i + 1].every((at) => (runs[at]?.length ?? 0) >= SIDE_SAMPLES_MIN)
    if (!isLong || !isSteady || jump < RISE_SHARE_MIN || across < -AGREEING_SHARE) return Number.POSITIVE_INFINITY
    return Math.max(across, AGREEING_SHARE)
  }
  const excursions: Run[] = []
  for (const [i, lower] of runs.entries()) {
    const higher = runs[i - 1] ?? []
    const [last, next] = [higher.at(-1), lower[0]]
    if (last === undefined || next === undefined || -stepTo(i) < RISE_SHARE_MIN) continue
    // The return from a dip is no peak.
    const peak = excursions.at(-1) === runs[i - 2] ? Number.POSITIVE_INFINITY : misfitOf(i - 1, stepTo(i - 1))
    const dip = misfitOf(i, stepTo(i + 1))
    const order = peak === dip ? higher.length - lower.length : peak - dip
    if (order === 0 || Math.min(peak, dip) === Number.POSITIVE_INFINITY) continue
    const run = order < 0 ? higher : lower
    const stepMs = timeline?.longestStepMs(last, next)
    // Without times, a level that lasts may be the next visit of a log that is recorded only at the pump.
    const isSudden = stepMs === undefined ? run.length < SIDE_SAMPLES_MAX : stepMs < -stepTo(i) * EMPTYING_MS
    if (isSudden) excursions.push(run)
  }
  return excursions
}
