import { DAY_MS, HOUR_MS } from '../../../../base/units.ts'
import type { Refuel } from '../refuel.ts'

/** Pairs the rows of two files by vehicle and time, although their clocks differ. */

/** Largest time zone difference that is considered between the files of one fleet. */
const ZONES_MS = 14.5 * HOUR_MS
/**
 * Maximum difference between one refuel's times in two files, after removing their clock offset.
 *
 * The limit leaves room for a daylight saving time shift.
 * @limit ms. Beyond the limit: The rows count as two refuels.
 */
export const JOINED_APART_MS_MAX = 90 * 60_000
/** Minimum number of row pairs needed to establish a clock offset between two files. */
const CLOCK_PAIRS_MIN = 3
/** Maximum number of rows that one row is compared with. No real vehicle refuels this often in two days. */
const CANDIDATES_MAX = 64
/** How far a refuel may be from noon on its date. The extra hour allows for daylight saving time. */
const DAY_REACH_MS = DAY_MS / 2 + HOUR_MS
/** The time zone offsets to try when a file has only dates, starting with those closest to zero. */
const ZONE_OFFSETS_MS = Array.from({ length: 29 }, (_, i) => (i - 14) * HOUR_MS).sort(
  (a, b) => Math.abs(a) - Math.abs(b),
)
/** Maximum number of pairs that are sampled to choose an offset. */
const ZONE_PAIRS_MAX = 30_000

export interface Entry {
  refuel: Refuel
  stepLitres: number
  /** Set once two files have named different pumps for the refuel. */
  isPumpDisputed?: true
  readonly hasClock: boolean
  /** The time of the refuel, or noon on its date if the file has no times of day. */
  readonly timeMs: number
}

export interface Pair {
  readonly known: Entry
  readonly added: Entry
  readonly apartMs: number
}

export const byVehicleAndTime = (a: Entry, b: Entry): number =>
  a.refuel.vehicle === b.refuel.vehicle ? a.timeMs - b.timeMs : a.refuel.vehicle < b.refuel.vehicle ? -1 : 1

export const isTimed = ({ known, added }: Pair): boolean => known.hasClock && added.hasClock

export const isSameSale = ({ known, added }: Pair): boolean =>
  known.refuel.product === added.refuel.product &&
  Math.abs(known.refuel.litres - added.refuel.litres) < 0.999 * Math.max(known.stepLitres, added.stepLitres)

/** Returns how far the true time of a row may be from its `timeMs`. */
export const reachMsOf = ({ hasClock }: Entry): number => (hasClock ? JOINED_APART_MS_MAX : DAY_REACH_MS)

/**
 * Returns the pairs of rows that belong to the same vehicle and are at most `reachMs` apart, up to `CANDIDATES_MAX` for
 * each row in `entries`. Both lists must be sorted by vehicle and time.
 */
export function candidatesOf(all: readonly Entry[], entries: readonly Entry[], reachMs = ZONES_MS): Pair[] {
  const pairs: Pair[] = []
  let first = 0
  for (const added of entries) {
    const earliest = { ...added, timeMs: added.timeMs - reachMs }
    while (first < all.length && byVehicleAndTime(all[first] as Entry, earliest) < 0) first += 1
    for (const known of all.slice(first, first + CANDIDATES_MAX)) {
      const apartMs = added.timeMs - known.timeMs
      if (known.refuel.vehicle !== added.refuel.vehicle || apartMs < -reachMs) break
      pairs.push({ known, added, apartMs })
    }
  }
  return pairs
}

/**
 * Estimates the clock offset between two files, in ms. It finds the one-hour window that contains the most time
 * differences and returns their median, or 0 if the window contains too few.
 */
export function clockDifference(pairs: readonly Pair[]): number {
  const timed = pairs.filter(isTimed)
  const differences = Float64Array.from(timed, ({ apartMs }) => apartMs).sort()
  let best = differences.subarray(0, 0)
  let low = 0
  for (const [high, apartMs] of differences.entries()) {
    while (apartMs - (differences[low] ?? 0) > HOUR_MS) low += 1
    if (high + 1 - low > best.length) best = differences.subarray(low, high + 1)
  }
  return best.length >= Math.max(CLOCK_PAIRS_MIN, differences.length / 5) ? (best[best.length >> 1] ?? 0) : 0
}

export const nearPairs = (pairs: readonly Pair[], aheadMs: number, dayReachMs = DAY_MS / 2): Pair[] =>
  pairs.filter((it) => Math.abs(it.apartMs - aheadMs) <= (isTimed(it) ? JOINED_APART_MS_MAX : dayReachMs))

/** Returns the pairs whose rows appear in no other pair. */
export function uniquePairs(pairs: readonly Pair[]): Pair[] {
  const uses = new Map<Entry, number>()
  for (const { known, added } of pairs) {
    for (const entry of [known, added]) uses.set(entry, (uses.get(entry) ?? 0) + 1)
  }
  return pairs.filter(({ known, added }) => uses.get(known) === 1 && uses.get(added) === 1)
}

/** Selects pairs so that each row is used at most once, preferring the pairs that are closest in time. */
export function closestPairs(pairs: readonly Pair[], aheadMs: number): Pair[] {
  const offMs = ({ apartMs }: Pair): number => Math.abs(apartMs - aheadMs)
  const used = new Set<Entry>()
  const chosen: Pair[] = []
  for (const pair of pairs.toSorted((a, b) => offMs(a) - offMs(b))) {
    if (used.has(pair.known) || used.has(pair.added)) continue
    used.add(pair.known).add(pair.added)
    chosen.push(pair)
  }
  return chosen
}

export interface Alignment {
  /** How far the added file's clock is ahead of the known rows' clock. */
  readonly aheadMs: number
  /** All pairs whose rows may describe the same refuel. */
  readonly fits: readonly Pair[]
}

/** Aligns two files by time alone. */
export function align(all: readonly Entry[], entries: readonly Entry[]): Alignment {
  const candidates = candidatesOf(all, entries, ZONES_MS + DAY_REACH_MS)
  const timed = candidates.filter((it) => isTimed(it) && Math.abs(it.apartMs) <= ZONES_MS)
  const aheadMs = clockDifference(timed)
  const byDay = alignDays(candidates.filter((it) => !isTimed(it)))
  const fits = nearPairs(timed, aheadMs)
  return { aheadMs: fits.length < byDay.fits.length ? byDay.aheadMs : aheadMs, fits: fits.concat(byDay.fits) }
}

/**
 * Aligns two files when at least one has no times of day, by choosing the time zone offset that yields the most unique
 * pairs. If several offsets tie, a pair is kept if it fits any of them.
 */
function alignDays(pairs: readonly Pair[]): Alignment {
  const sample = pairs.slice(0, ZONE_PAIRS_MAX)
  const counts = ZONE_OFFSETS_MS.map((offsetMs) => uniquePairs(nearPairs(sample, offsetMs, DAY_REACH_MS)).length)
  const best = ZONE_OFFSETS_MS.filter((_, i) => counts[i] === Math.max(...counts))
  const fits = pairs.filter(({ apartMs }) => best.some((offsetMs) => Math.abs(apartMs - offsetMs) <= DAY_REACH_MS))
  return { aheadMs: best[0] ?? 0, fits }
}
