import type { Sample } from './log.js'

/** Finds the refuels among the levels of a log. */

/**
 * Smallest rise that is a refuel, as a share of the tank. Fuel that sloshes moves the sensor by almost as much.
 * @limit of the tank: A smaller refuel is not found in a log.
 */
export const RISE_SHARE_MIN = 0.1
/**
 * Fewest samples on each side of a refuel in a log.
 * @limit samples: The refuel is not found.
 */
export const SIDE_SAMPLES_MIN = 3
/** Most samples that are used on each side of a refuel. The contract counts a reading from this number on. */
export const SIDE_SAMPLES_MAX = 31
/** Samples on each side over which a rise must last if the fuel sloshes. */
const LASTING_SAMPLES = 300
/** Share of the tank by which the level may drift within one side. */
const DRIFT_SHARE = 0.03
/** Share of the tank, and number of rises by it near a refuel, from which the fuel is taken to slosh. */
const SLOSH_SHARE = 0.01
const SLOSH_RISES = 8
/** Share of the tank by which a wave can raise the level for half a minute. */
const WAVE_SHARE = 0.25

export interface Refuel {
  /** Both sides have the oldest sample first. */
  readonly before: readonly Sample[]
  readonly after: readonly Sample[]
}

export interface Rises {
  readonly refuels: readonly Refuel[]
  /** Rises that did not last, or that have too few steady samples on one side. */
  readonly unsteady: readonly Sample[]
}

/**
 * Returns each lasting rise with the steady samples before and after it. Samples taken while filling belong to neither.
 * @param samples the oldest first
 * @param full level of a full tank
 */
export function findRefuels(samples: readonly Sample[], full: number): Rises {
  const levels = samples.map(({ level }) => level)
  const smooth = levels.map((_, i) => {
    const reach = Math.min(2, i, levels.length - 1 - i)
    return median(levels.slice(i - reach, i + reach + 1))
  })
  const refuels: Refuel[] = []
  const unsteady: Sample[] = []
  let floor = 0
  let low = Number.POSITIVE_INFINITY
  for (let i = 0; i < samples.length; i += 1) {
    const level = smooth[i] ?? 0
    low = Math.min(low, level)
    if (level - low < RISE_SHARE_MIN * full) continue
    const start = nearest(levels, rampEnd(smooth, i - 1, -1, floor, full), i - 1, full)
    const end = nearest(levels, rampEnd(smooth, i, 1, samples.length - 1, full), i, full)
    const [from, to] = sidesOf(smooth, start, end, floor, full)
    const [before, after] = [samples.slice(from, start + 1), samples.slice(end, to + 1)]
    const rise = median(levels.slice(end, to + 1)) - median(levels.slice(from, start + 1))
    if (Math.min(before.length, after.length) >= SIDE_SAMPLES_MIN && rise >= RISE_SHARE_MIN * full) {
      refuels.push({ before, after })
    } else unsteady.push(...samples.slice(i, i + 1))
    floor = end
    i = end
    low = smooth[end] ?? 0
  }
  return { refuels, unsteady }
}

function median(values: readonly number[]): number {
  return values.toSorted((a, b) => a - b)[values.length >> 1] ?? 0
}

/** Follows a rise forwards (1) or backwards (-1), and returns the index at which the level has settled. */
function rampEnd(smooth: readonly number[], from: number, step: 1 | -1, bound: number, full: number): number {
  let at = from
  for (; at !== bound; at += step) {
    const here = smooth[at] ?? 0
    const ahead: number[] = []
    for (let i = at; i !== bound && ahead.length < SIDE_SAMPLES_MAX; ) {
      i += step
      const gain = ((smooth[i] ?? 0) - here) * step
      // Beyond a fall lies the next trip, with its own refuel.
      if (gain < -DRIFT_SHARE * full) break
      ahead.push(gain)
    }
    if ((ahead[0] ?? 0) <= 0 && median(ahead) <= (SLOSH_SHARE * full) / 2) break
  }
  return at
}

/** Noise makes a rise seem longer. Returns the index next to the jump if the level does not change until there. */
function nearest(levels: readonly number[], settled: number, jump: number, full: number): number {
  const between = levels.slice(Math.min(settled, jump), Math.max(settled, jump) + 1)
  const isRamp = between.length > 2 && between.every((it, i) => it > (between[i - 1] ?? 0))
  return !isRamp && between.every((it) => Math.abs(it - (levels[settled] ?? 0)) <= SLOSH_SHARE * full) ? jump : settled
}

/** Returns the first index before and the last index after a rise. The sides are empty if the rise is sloshing fuel. */
function sidesOf(smooth: readonly number[], start: number, end: number, floor: number, full: number): [number, number] {
  const earlier = smooth.slice(Math.max(0, start + 1 - LASTING_SAMPLES), start + 1)
  const later = smooth.slice(end, end + LASTING_SAMPLES)
  const rises = (side: readonly number[]) =>
    side.filter((it, i) => it - (side[i - 1] ?? it) > SLOSH_SHARE * full).length
  const first = Math.max(floor, start + 1 - SIDE_SAMPLES_MAX)
  const last = Math.min(smooth.length, end + SIDE_SAMPLES_MAX) - 1
  if (rises(earlier) + rises(later) >= SLOSH_RISES) {
    // The median of a short side may itself be a wave.
    const isLong = Math.min(earlier.length, later.length) >= LASTING_SAMPLES / 2
    const lasts = median(later) - median(earlier) >= (isLong ? RISE_SHARE_MIN : WAVE_SHARE) * full
    const isTypical = (side: readonly number[], around: readonly number[]) =>
      Math.abs(median(side) - median(around)) <= (RISE_SHARE_MIN * full) / 2
    const isSteady = isTypical(smooth.slice(first, start + 1), earlier) && isTypical(smooth.slice(end, last + 1), later)
    return lasts && isSteady ? [first, last] : [start + 1, end - 1]
  }
  const isNear = (i: number, edge: number) => Math.abs((smooth[i] ?? 0) - (smooth[edge] ?? 0)) <= DRIFT_SHARE * full
  let [from, to] = [start, end]
  while (from > first && isNear(from - 1, start)) from -= 1
  while (to < last && isNear(to + 1, end)) to += 1
  return [from, to]
}
