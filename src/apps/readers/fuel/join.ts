import { DAY_MS, HOUR_MS } from '../../../base/units.js'
import type { Place } from './places.js'
import type { FileRefuels, Refuel } from './refuel.js'

/** Finds the rows of several files that are one refuel, and makes one row of them. The order of the files does not matter. */

/** No two time zones of one fleet are further apart. */
const ZONES_MS = 14.5 * HOUR_MS
/**
 * Difference between one refuel's times in two files, beyond their clock offset. It allows for summer time.
 * @limit ms: The rows count as two refuels.
 */
const JOINED_APART_MS_MAX = 90 * 60_000
/** Fewest pairs of rows that show a difference of two clocks. */
const CLOCK_PAIRS_MIN = 3
/** Rows with which one is compared. No vehicle refuels so often in two days. */
const CANDIDATES_MAX = 64

export const orZero = (value: number): number => (Number.isNaN(value) ? 0 : value)

/** Sorts by time. The other keys make the result independent of the order of files and rows. */
export const inOrder = (a: Refuel, b: Refuel): number =>
  a.timeMs - b.timeMs || orZero(a.odometer) - orZero(b.odometer) || orZero(b.litres) - orZero(a.litres)

interface Entry {
  refuel: Refuel
  stepLitres: number
  readonly hasClock: boolean
  /** Noon, in a file without times of day. */
  readonly timeMs: number
}

interface Pair {
  readonly known: Entry
  readonly added: Entry
  readonly apartMs: number
}

const byVehicleAndTime = (a: Entry, b: Entry): number =>
  a.refuel.vehicle === b.refuel.vehicle ? a.timeMs - b.timeMs : a.refuel.vehicle < b.refuel.vehicle ? -1 : 1

export function joinFiles(files: readonly FileRefuels[]): Refuel[] {
  const sorted = files.map((it) => ({ ...it, key: precedenceOf(it) })).sort((a, b) => (a.key < b.key ? -1 : 1))
  let all: Entry[] = []
  for (const read of sorted) {
    const { file } = read
    const entries = entriesOf(read)
    const candidates = candidatesOf(all, entries)
    const aheadMs = clockDifference(candidates)
    const pairs = chosenPairs(candidates, aheadMs, file.isBill)
    if (all.length > 0) file.joined = { refuels: entries.length, partners: pairs.length, aheadMs }
    for (const pair of pairs) merge(pair)
    const paired = new Set(pairs.map(({ added }) => added))
    const alone = entries.filter((it) => !paired.has(it))
    const reason = file.isBill ? 'repeats another row' : 'no refuel in a statement fits it, or several do'
    for (const { refuel } of file.isBill ? paired : alone) file.leftOut.add(refuel.line, reason)
    if (file.isBill) all = all.concat(alone).sort(byVehicleAndTime)
  }
  return all.map(({ refuel }) => refuel)
}

const hasClock = (refuels: readonly Refuel[]): boolean => refuels.some(({ timeMs }) => timeMs % DAY_MS !== 0)

/** Returns a text that sorts bills first, and of those the most precise one. Where two files have a value, the first one counts. */
function precedenceOf({ file, refuels, stepLitres }: FileRefuels): string {
  const hasSeconds = refuels.some(({ timeMs }) => timeMs % 60_000 !== 0)
  const sums = (['timeMs', 'litres', 'odometer', 'counter', 'rise'] as const).map((field) =>
    refuels.reduce((sum, it) => sum + orZero(it[field]), 0),
  )
  return [!file.isBill, !hasClock(refuels), !hasSeconds, stepLitres.toFixed(4), ...sums].join()
}

/** Leaves out the rows that a file repeats, because each of them would need a partner. */
function entriesOf({ file, refuels, stepLitres }: FileRefuels): Entry[] {
  const isTimed = hasClock(refuels)
  const entries = refuels
    .map((refuel) => ({ refuel, stepLitres, hasClock: isTimed, timeMs: refuel.timeMs + (isTimed ? 0 : DAY_MS / 2) }))
    .sort((a, b) => byVehicleAndTime(a, b) || inOrder(a.refuel, b.refuel))
  return entries.filter(({ refuel }, i) => {
    const before = entries[i - 1]?.refuel
    const isAlike =
      before?.vehicle === refuel.vehicle && before.product === refuel.product && inOrder(before, refuel) === 0
    const isRepeated = isAlike && (file.isBill || Object.is(before.rise, refuel.rise))
    if (isRepeated) file.leftOut.add(refuel.line, 'repeats another row')
    return !isRepeated
  })
}

/** Returns the pairs of one vehicle that are at most a zone apart, and whose volumes do not contradict each other. */
function candidatesOf(all: readonly Entry[], entries: readonly Entry[]): Pair[] {
  const pairs: Pair[] = []
  let first = 0
  for (const added of entries) {
    const earliest = { ...added, timeMs: added.timeMs - ZONES_MS }
    while (first < all.length && byVehicleAndTime(all[first] as Entry, earliest) < 0) first += 1
    for (const known of all.slice(first, first + CANDIDATES_MAX)) {
      const [a, b] = [known.refuel, added.refuel]
      const apartMs = added.timeMs - known.timeMs
      if (a.vehicle !== b.vehicle || apartMs < -ZONES_MS) break
      const isSameVolume = Math.abs(a.litres - b.litres) < 0.999 * Math.max(known.stepLitres, added.stepLitres)
      if (!b.file.isBill || (isSameVolume && a.product === b.product)) pairs.push({ known, added, apartMs })
    }
  }
  return pairs
}

/** Returns the middle of the hour in which most differences lie, or 0 if too few do. */
function clockDifference(pairs: readonly Pair[]): number {
  const timed = pairs.filter(({ known, added }) => known.hasClock && added.hasClock)
  const differences = Float64Array.from(timed, ({ apartMs }) => apartMs).sort()
  let best = differences.subarray(0, 0)
  let low = 0
  for (const [high, apartMs] of differences.entries()) {
    while (apartMs - (differences[low] ?? 0) > HOUR_MS) low += 1
    if (high + 1 - low > best.length) best = differences.subarray(low, high + 1)
  }
  return best.length >= Math.max(CLOCK_PAIRS_MIN, differences.length / 5) ? (best[best.length >> 1] ?? 0) : 0
}

/** Equal volumes are paired by the nearest time. A row without a volume needs to be the only fit of its only fit. */
function chosenPairs(candidates: readonly Pair[], aheadMs: number, isBill: boolean): Pair[] {
  const offMs = ({ apartMs }: Pair): number => Math.abs(apartMs - aheadMs)
  const near = candidates.filter(
    (it) => offMs(it) <= (it.known.hasClock && it.added.hasClock ? JOINED_APART_MS_MAX : DAY_MS / 2),
  )
  const uses = new Map<Entry, number>()
  const use = ({ known, added }: Pair): void => {
    for (const entry of [known, added]) uses.set(entry, (uses.get(entry) ?? 0) + 1)
  }
  if (!isBill) {
    near.forEach(use)
    return near.filter(({ known, added }) => uses.get(known) === 1 && uses.get(added) === 1)
  }
  const chosen: Pair[] = []
  for (const pair of near.sort((a, b) => offMs(a) - offMs(b))) {
    if (uses.has(pair.known) || uses.has(pair.added)) continue
    use(pair)
    chosen.push(pair)
  }
  return chosen
}

const detailsOf = (place: Place | undefined): number => Object.values(place ?? {}).filter((it) => it !== '').length

function merge({ known, added }: Pair): void {
  const [a, b] = [known.refuel, added.refuel]
  const { litres, isRound } = added.stepLitres < known.stepLitres ? b : a
  const { rise, level } = Number.isNaN(a.rise) ? b : a
  const odometer = Number.isNaN(a.odometer) ? b.odometer : a.odometer
  const counter = Number.isNaN(a.counter) ? b.counter : a.counter
  const place = detailsOf(b.place) > detailsOf(a.place) ? b.place : a.place
  known.refuel = { ...a, place, litres, isRound, odometer, counter, rise, level }
  known.stepLitres = Math.min(known.stepLitres, added.stepLitres)
}
