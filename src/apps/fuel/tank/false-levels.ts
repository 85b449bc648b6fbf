import { median } from '../../../base/median.ts'
import type { Log, Sample } from './log.ts'
import { type LogContext, RISE_SHARE_MIN, SIDE_SAMPLES_MAX, SIDE_SAMPLES_MIN } from './refuel.ts'

/**
 * Drops samples that do not show the true level in the tank. Otherwise, the return from a false level to the true one
 * could look like a refuel.
 */

/** Shortest time in which a vehicle can burn a full tank. A faster fall cannot be consumption. */
const EMPTYING_MS = 2 * 3_600_000
/** Two levels count as the same if they differ by at most this fraction of the tank. */
const SAME_SHARE = 0.02
/** Largest difference between two levels that sloshing can explain, as a fraction of the tank. */
const AGREEING_SHARE = 0.05

const PARKED = 'fixed value while the ignition is off'

/** A run of consecutive samples. */
type Segment = readonly Sample[]

/**
 * Returns a copy of the log with its false samples moved to `dropped`, or the log itself if it has none.
 * @param samples the log's samples, oldest first
 */
export function withoutFalseLevels<T extends Pick<Log, 'samples' | 'dropped'>>(
  log: T,
  samples: readonly Sample[],
  context: LogContext,
): T {
  const withoutParked = withoutValues(samples, parkedLevels(samples, context), context.full)
  const varying = withoutValues(withoutParked, recurringLevel(excursionsIn(withoutParked, context)), context.full)
  // Run two passes. A short trip between two false peaks looks like a dip, so the first pass removes it. The second
  // pass then sees the two peaks as one excursion.
  const once = without(varying, excursionsIn(varying, context))
  const kept = new Set(without(once, excursionsIn(once, context)))
  if (kept.size === samples.length) return log
  const notParked = new Set(withoutParked)
  const dropped = log.samples
    .filter((it) => !kept.has(it))
    .map((it) => ({ line: it.line, reason: notParked.has(it) ? 'level that jumps away and back' : PARKED }))
  return { ...log, samples: log.samples.filter((it) => kept.has(it)), dropped: [...log.dropped, ...dropped] }
}

function without(samples: Segment, segments: readonly Segment[]): Sample[] {
  const removed = new Set(segments.flat())
  return samples.filter((it) => !removed.has(it))
}

/** Splits the samples wherever `isApart` holds for two neighbours. */
function segmentsOf(samples: Segment, isApart: (earlier: Sample, later: Sample) => boolean): Segment[] {
  const segments: Sample[][] = []
  for (const [i, sample] of samples.entries()) {
    const earlier = samples[i - 1]
    if (earlier === undefined || isApart(earlier, sample)) segments.push([sample])
    else segments.at(-1)?.push(sample)
  }
  return segments
}

/** Returns the fixed values that the sensor reports only while the ignition is off. */
function parkedLevels(samples: Segment, { full, motion }: LogContext): Set<number> {
  const segments = segmentsOf(samples, (a, b) => Math.abs(a.level - b.level) > SAME_SHARE * full)
  const isOn = (sample: Sample): boolean => !motion.isIgnitionOff(sample)
  const parked = segments.filter((segment, i) => {
    const off = segment.filter(motion.isIgnitionOff)
    // A few samples with the ignition on do not confirm the level, because the sensor and the ignition state can be out
    // of step by a sample or two.
    const isConfirmed = segment.length - off.length >= Math.min(SIDE_SAMPLES_MIN, off.length)
    const around = [segments[i - 1]?.slice(-SIDE_SAMPLES_MIN), segments[i + 1]?.slice(0, SIDE_SAMPLES_MIN)]
    const isSwitched = segments.length > 1 && around.every((side) => side?.some(isOn) ?? true)
    const isFlat = off.filter(({ level }) => level === usualLevel(segment)).length >= Math.max(2, off.length * 0.9)
    return !isConfirmed && isSwitched && isFlat
  })
  return new Set(parked.map(usualLevel))
}

const usualLevel = (segment: Segment): number => segment[segment.length >> 1]?.level ?? 0
const levelOf = (segment: Segment): number => median(segment.map(({ level }) => level))

/**
 * Returns a set with the level that is shared by most excursions and by at least two, or else an empty set.
 * This is the value that the sensor reports when it fails, so it is treated as false everywhere, even where the
 * surrounding levels do not reveal an excursion.
 */
function recurringLevel(excursions: readonly Segment[]): Set<number> {
  const counts = new Map<number, number>()
  for (const segment of excursions) counts.set(usualLevel(segment), (counts.get(usualLevel(segment)) ?? 0) + 1)
  return new Set([...counts].filter(([, count]) => count > Math.max(1, excursions.length / 2)).map(([level]) => level))
}

/**
 * Removes the segments that stay at one of `values`. A segment is kept if the real level only passes through the value.
 */
function withoutValues(samples: Segment, values: ReadonlySet<number>, full: number): Segment {
  const segments = segmentsOf(samples, (a, b) => Math.abs(a.level - b.level) > SAME_SHARE * full)
  const isFixed = (segment: Segment): boolean => {
    const others = segment.filter(({ level }) => !values.has(level)).length
    return others < segment.length && others <= Math.max(SIDE_SAMPLES_MIN, segment.length / 20)
  }
  return segments.filter((segment) => !isFixed(segment)).flat()
}

/**
 * Returns the excursions, in which the level jumps away and back. Fuel does not vanish, so a sudden fall has a false
 * level on one side: a peak before it, or a dip after it. The false segment is the one whose two neighbours agree
 * better with each other.
 */
function excursionsIn(samples: Segment, { full, timeline }: LogContext): Segment[] {
  const segments = segmentsOf(samples, (a, b) => Math.abs(a.level - b.level) >= RISE_SHARE_MIN * full)
  const starts = segments.map((segment) => levelOf(segment.slice(0, SIDE_SAMPLES_MAX)) / full)
  const ends = segments.map((segment) => levelOf(segment.slice(-SIDE_SAMPLES_MAX)) / full)
  const stepTo = (i: number): number => (starts[i] ?? Number.NaN) - (ends[i - 1] ?? Number.NaN)
  /**
   * Returns how much the level rises from just before segment `i` to just after it, but at least `AGREEING_SHARE`.
   * Returns infinity if the segment may be genuine.
   */
  const mismatchAround = (i: number, jump: number): number => {
    const across = (starts[i + 1] ?? 0) - (ends[i - 1] ?? 0)
    const offsets = (segments[i] ?? []).map(({ level }) => Math.abs(level / full - (starts[i] ?? 0)))
    const isSteady = median(offsets) <= SAME_SHARE / 2 && Math.abs((starts[i] ?? 0) - (ends[i] ?? 0)) <= AGREEING_SHARE
    // Very short segments do not count: a median ignores them anyway, and they are too uncertain to compare with.
    const isLong = [i - 1, i, i + 1].every((at) => (segments[at]?.length ?? 0) >= SIDE_SAMPLES_MIN)
    if (!isLong || !isSteady || jump < RISE_SHARE_MIN || across < -AGREEING_SHARE) return Number.POSITIVE_INFINITY
    return Math.max(across, AGREEING_SHARE)
  }
  const excursions: Segment[] = []
  for (const [i, lower] of segments.entries()) {
    const higher = segments[i - 1] ?? []
    const [last, next] = [higher.at(-1), lower[0]]
    if (last === undefined || next === undefined || -stepTo(i) < RISE_SHARE_MIN) continue
    // If the higher segment directly follows an excursion, it is only the return from that dip, and must not count as a
    // peak.
    const peak = excursions.at(-1) === segments[i - 2] ? Number.POSITIVE_INFINITY : mismatchAround(i - 1, stepTo(i - 1))
    const dip = mismatchAround(i, stepTo(i + 1))
    const order = peak === dip ? higher.length - lower.length : peak - dip
    if (order === 0 || Math.min(peak, dip) === Number.POSITIVE_INFINITY) continue
    const segment = order < 0 ? higher : lower
    const stepMs = timeline?.longestStepMs(last, next)
    // Without timestamps, only a short segment counts as false. If the log is recorded only at the pump, a long segment
    // may simply be the next visit.
    const isSudden = stepMs === undefined ? segment.length < SIDE_SAMPLES_MAX : stepMs < -stepTo(i) * EMPTYING_MS
    if (isSudden) excursions.push(segment)
  }
  return excursions
}
