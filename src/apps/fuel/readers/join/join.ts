import { DAY_MS } from '../../../../base/units.ts'
import { REPEATED_ROW } from '../left-out.ts'
import type { Place } from '../places.ts'
import { withPump } from '../pumps.ts'
import type { Reading } from '../reading.ts'
import { type FileRefuels, hasClock, inOrder, orZero, type Refuel } from '../refuel.ts'
import { refuseDailyTotals, refuseFewPartners, refuseOtherVolumes } from './agreement.ts'
import { Gaps } from './gaps.ts'
import {
  align,
  byVehicleAndTime,
  candidatesOf,
  clockDifference,
  closestPairs,
  type Entry,
  isSameSale,
  nearPairs,
  type Pair,
  uniquePairs,
} from './pairs.ts'

/**
 * Finds rows in different files that describe the same refuel, and merges them. The order of the files does not matter.
 *
 * Files that cover the same vehicle must agree on its refuels. If a measured refuel has no bill, the affected interval
 * between two bills is not used. The join fails, unless it is forced, if most bills have no matching measurement or if
 * statements give conflicting volumes (see agreement.ts). Reader versions before 3 (see `READING`) do not apply these
 * rules.
 */

export interface JoinOptions {
  readonly reading: Reading
  /** Whether to join the files even if they disagree about the refuels. */
  readonly isForced: boolean
  /** How the files spell each vehicle, for messages. */
  readonly spellings?: ReadonlyMap<string, string>
}

/** @throws EtalonError `cli/bad-table` */
export function joinFiles(files: readonly FileRefuels[], { reading, isForced, spellings }: JoinOptions): Refuel[] {
  const sorted = files.map((it) => ({ ...it, key: precedenceOf(it) })).sort((a, b) => (a.key < b.key ? -1 : 1))
  const statements = sorted.filter(({ file }) => file.isBill)
  const measurements = sorted.filter(({ file }) => !file.isBill)
  const isChecked = reading >= 3 && !isForced
  if (isChecked) refuseDailyTotals(measurements, statements)
  const bills = joinBills(statements, isChecked)
  if (reading < 3) {
    for (const read of measurements) addUnchecked(bills, entriesOf(read))
  } else if (measurements.length > 0) {
    const gaps = new Gaps(bills)
    for (const read of measurements) addMeasurements(bills, entriesOf(read), gaps)
    if (isChecked) refuseFewPartners(bills, gaps.confirmed, measurements, spellings)
    gaps.mark()
  }
  return bills.map(({ refuel }) => refuel)
}

function joinBills(statements: readonly FileRefuels[], isChecked: boolean): Entry[] {
  let bills: Entry[] = []
  for (const read of statements) {
    const entries = entriesOf(read)
    const candidates = candidatesOf(bills, entries).filter(isSameSale)
    const aheadMs = clockDifference(candidates)
    const pairs = closestPairs(nearPairs(candidates, aheadMs), aheadMs)
    if (isChecked) refuseOtherVolumes(bills, entries, pairs)
    for (const { added } of pairs) read.file.leftOut.add(added.refuel.line, REPEATED_ROW)
    const alone = bills.length === 0 ? entries : mergeAll(entries, pairs, aheadMs)
    bills = bills.concat(alone).sort(byVehicleAndTime)
  }
  return bills
}

function addMeasurements(bills: readonly Entry[], entries: readonly Entry[], gaps: Gaps): void {
  const alignment = align(
    bills,
    entries.filter(({ refuel }) => refuel.earliestMs === undefined),
  )
  gaps.add(entries, alignment)
  leaveOut(mergeAll(entries, uniquePairs(alignment.fits), alignment.aheadMs))
}

function addUnchecked(bills: readonly Entry[], entries: readonly Entry[]): void {
  const candidates = candidatesOf(bills, entries)
  const aheadMs = clockDifference(candidates)
  leaveOut(mergeAll(entries, uniquePairs(nearPairs(candidates, aheadMs)), aheadMs))
}

function leaveOut(measurements: readonly Entry[]): void {
  for (const { file, line, rise } of measurements.map(({ refuel }) => refuel)) {
    const hasReason = file.isLog && Number.isNaN(rise)
    if (!hasReason) file.leftOut.add(line, 'no refuel in a statement fits it, or several do')
  }
}

/** Merges the pairs, and returns the entries without a partner. */
function mergeAll(entries: readonly Entry[], pairs: readonly Pair[], aheadMs: number): Entry[] {
  for (const pair of pairs) merge(pair)
  const paired = new Set(pairs.map(({ added }) => added))
  for (const [file, own] of Map.groupBy(entries, ({ refuel }) => refuel.file)) {
    file.joined = { refuels: own.length, partners: own.filter((it) => paired.has(it)).length, aheadMs }
  }
  return entries.filter((it) => !paired.has(it))
}

/**
 * Returns a sort key that puts billing files first, starting with the one that has the most precise times. If two files
 * both have a value for a refuel, the file that sorts first wins, except that `merge` keeps the more precise volume and
 * the more detailed description of the station.
 */
function precedenceOf({ file, refuels, stepLitres }: FileRefuels): string {
  const hasSeconds = refuels.some(({ timeMs }) => timeMs % 60_000 !== 0)
  const sums = (['timeMs', 'litres', 'odometer', 'counter', 'rise'] as const).map((field) =>
    refuels.reduce((sum, it) => sum + orZero(it[field]), 0),
  )
  return [!file.isBill, !hasClock(refuels), !hasSeconds, stepLitres.toFixed(4), ...sums].join()
}

/**
 * Converts a file's refuels to sorted entries. Duplicate rows are dropped, because each copy would need its own
 * matching row in the other file.
 */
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
    if (isRepeated) refuel.file.leftOut.add(refuel.line, REPEATED_ROW)
    return !isRepeated
  })
}

const detailsOf = (place: Place | undefined): number => Object.values(place ?? {}).filter((it) => it !== '').length

function merge({ known, added }: Pair): void {
  const [a, b] = [known.refuel, added.refuel]
  const { litres, isRound } = added.stepLitres < known.stepLitres ? b : a
  const { rise, level } = Number.isNaN(a.rise) ? b : a
  const odometer = Number.isNaN(a.odometer) ? b.odometer : a.odometer
  const counter = Number.isNaN(a.counter) ? b.counter : a.counter
  const place = detailsOf(b.place) > detailsOf(a.place) ? b.place : a.place
  if (a.pump !== undefined && b.pump !== undefined && a.pump !== b.pump) known.isPumpDisputed = true
  const pump = known.isPumpDisputed ? undefined : (a.pump ?? b.pump)
  known.refuel = withPump({ ...a, place, litres, isRound, odometer, counter, rise, level }, pump)
  known.stepLitres = Math.min(known.stepLitres, added.stepLitres)
}
