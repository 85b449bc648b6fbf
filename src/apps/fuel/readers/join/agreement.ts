import { median } from '../../../../base/median.ts'
import { DAY_MS } from '../../../../base/units.ts'
import { badTable, quoted } from '../../../tables/index.ts'
import { type FileRefuels, fileName, hasClock, hasFixedTime, type Refuel } from '../refuel.ts'
import { align, type Entry, isSameSale, isTimed, type Pair, uniquePairs } from './pairs.ts'

/**
 * Rejects a join if the files disagree about the refuels, and reports the likely cause. All errors are `cli/bad-table`.
 */

const FORCE = 'To join the files anyway, add --force-join.'
/**
 * Minimum number of refuels with conflicting volumes needed to reject a join. Fewer conflicts are treated as
 * corrections.
 */
const CONFLICTS_MIN = 3
/** The conflicts must also make up at least this fraction of the refuels that the two files have in common. */
const CONFLICT_SHARE_MIN = 0.01
/** Typical maximum difference between two files' timestamps for one event, after removing their clock offset. */
const SAME_EVENT_MS = 15 * 60_000

export function refuseDailyTotals(measurements: readonly FileRefuels[], statements: readonly FileRefuels[]): void {
  const isOnSchedule = (): boolean => statements.every(({ refuels }) => hasClock(refuels) && hasFixedTime(refuels))
  for (const { file, refuels } of measurements) {
    if (file.isLog || (hasClock(refuels) && (!hasFixedTime(refuels) || isOnSchedule()))) continue
    const times = hasClock(refuels) ? 'all have the same time of day' : 'have no time of day'
    throw badTable(
      `${fileName(file)}: its rows ${times}, so they seem to be daily totals rather than refuels`,
      `Export the refuelling events with their times, or periodic samples of the tank level. ${FORCE}`,
    )
  }
}

/** Returns the rows that fall within the period covered by `others`, extended by half a day at each end. */
function inPeriodOf(rows: readonly Entry[], others: readonly Pick<Refuel, 'timeMs'>[]): Entry[] {
  const firstMs = others.reduce((first, it) => Math.min(first, it.timeMs), Number.POSITIVE_INFINITY)
  const lastMs = others.reduce((last, it) => Math.max(last, it.timeMs), Number.NEGATIVE_INFINITY)
  return rows.filter(({ timeMs }) => timeMs >= firstMs - DAY_MS / 2 && timeMs <= lastMs + DAY_MS / 2)
}

const vehiclesOf = (rows: readonly Entry[]): Set<string> => new Set(rows.map(({ refuel }) => refuel.vehicle))

function sharedCount(rows: readonly Entry[], others: readonly Entry[]): number {
  const vehicles = vehiclesOf(others)
  return inPeriodOf(rows, others).filter(({ refuel }) => vehicles.has(refuel.vehicle)).length
}

/**
 * Throws if two statements list the same refuels, and too many of them have different volumes (see `CONFLICTS_MIN` and
 * `CONFLICT_SHARE_MIN`).
 * @param repeats the rows that appear in both statements with the same volume
 */
export function refuseOtherVolumes(bills: readonly Entry[], entries: readonly Entry[], repeats: readonly Pair[]): void {
  const { fits, aheadMs } = align(bills, entries)
  const pairs = uniquePairs(fits).filter(
    ({ known: { refuel: a }, added: { refuel: b } }) => a.product === b.product && a.litres > 0 && b.litres > 0,
  )
  const repeated = new Set(repeats.flatMap(({ known, added }) => [known, added]))
  const conflicts = pairs.filter((it) => !isSameSale(it) && !repeated.has(it.known) && !repeated.has(it.added))
  if (conflicts.length < Math.max(CONFLICTS_MIN, CONFLICT_SHARE_MIN * pairs.length)) return
  const shared = Math.min(sharedCount(bills, entries), sharedCount(entries, bills))
  if (2 * pairs.length < shared || !areSameRefuels(pairs, aheadMs)) return
  const { known, added } = conflicts[0] as Pair
  const [a, b] = [known, added].map(
    ({ refuel }) => `${refuel.litres.toFixed(2)} L in line ${refuel.line} of ${fileName(refuel.file)}`,
  )
  throw badTable(
    `two files list the same ${conflicts.length} refuels with different volumes, such as ${a} and ${b}`,
    `If one has the volumes that the vehicles measured, name it with --telematics FILE. ${FORCE}`,
  )
}

/**
 * Returns whether the paired rows really describe the same refuels, judging by whether their times match closely or
 * their volumes are correlated. If a vehicle refuels with two different cards on the same days, its rows also pair up,
 * but pass neither test.
 */
function areSameRefuels(pairs: readonly Pair[], aheadMs: number): boolean {
  const offsetsMs = pairs.filter(isTimed).map(({ apartMs }) => Math.abs(apartMs - aheadMs))
  if (2 * offsetsMs.length > pairs.length && median(offsetsMs) <= SAME_EVENT_MS) return true
  const ratioOf = (a: Pair, b: Pair): number => Math.log(a.known.refuel.litres / b.added.refuel.litres)
  const mismatched = pairs.flatMap((it, i) => {
    const previous = pairs[i - 1]
    return previous?.known.refuel.vehicle === it.known.refuel.vehicle ? ratioOf(it, previous) : []
  })
  return spreadOf(pairs.map((it) => ratioOf(it, it))) < spreadOf(mismatched) / 2
}

function spreadOf(values: readonly number[]): number {
  const middle = median(values)
  return median(values.map((it) => Math.abs(it - middle)))
}

export function refuseFewPartners(
  bills: readonly Entry[],
  confirmed: ReadonlySet<Entry>,
  measurements: readonly FileRefuels[],
  spellings: ReadonlyMap<string, string> = new Map(),
): void {
  const measured = measurements.flatMap(({ refuels }) => refuels)
  const [billed, equipped] = [vehiclesOf(bills), new Set(measured.map(({ vehicle }) => vehicle))]
  const stranger = measured.find(({ vehicle }) => !billed.has(vehicle))
  // If every vehicle in the measurements also appears in the statement, assume that the statement's other vehicles have
  // no telematics, and expect no measurements for them.
  const expected = inPeriodOf(bills, measured).filter(
    ({ refuel }) => stranger !== undefined || equipped.has(refuel.vehicle),
  )
  const missing = expected.filter((it) => !confirmed.has(it))
  if (expected.length > 0 && 2 * missing.length <= expected.length) return
  const { file } = stranger ?? (measurements[0] as FileRefuels)
  if (expected.length === 0) {
    const why = [
      measured.length === 0 ? 'it shows no refuel' : 'it does not cover the same period as the statement',
      ...file.notes,
    ]
    throw badTable(
      `${fileName(file)}: ${why.join('; ')}`,
      `Export the same months from both, and check --dates. ${FORCE}`,
    )
  }
  const unmeasured = missing.map(({ refuel }) => refuel.vehicle).filter((it) => !equipped.has(it))
  const [cause, remedy] =
    stranger !== undefined && 2 * unmeasured.length > missing.length
      ? otherNames(stranger.vehicle, unmeasured, spellings)
      : otherTimes(measured.length, expected)
  const found = `only ${expected.length - missing.length} of ${expected.length} billed refuels in the shared period have a match`
  throw badTable(`${fileName(file)}: ${[found, cause, ...file.notes].join('; ')}`, `${remedy} ${FORCE}`)
}

type Diagnosis = readonly [cause: string, remedy: string]

function otherNames(
  stranger: string,
  unmeasured: readonly string[],
  spellings: ReadonlyMap<string, string>,
): Diagnosis {
  const numberIn = (name: string): number => Number(name.replaceAll(/\D/g, ''))
  const alike = unmeasured.find((it) => numberIn(it) === numberIn(stranger)) ?? unmeasured[0] ?? ''
  const [here, there] = [stranger, alike].map((it) => quoted(spellings.get(it) ?? it))
  return [
    `the vehicles have different names, such as ${here} here and ${there} in the statement`,
    'Use the same names in all files, or choose another column with --column vehicle=TITLE.',
  ]
}

function otherTimes(measured: number, expected: readonly Entry[]): Diagnosis {
  if (2 * measured < expected.length) return [`the telematics shows only ${measured} refuels`, 'Export all refuels.']
  if (measured > 4 * expected.length) {
    return [
      `its ${measured} rows seem to be trips or periodic readings`,
      'Export refuelling events, or samples of the tank level.',
    ]
  }
  if (expected.some((it) => !it.hasClock)) {
    return ['the statement has only dates, and they fit no single time zone', 'Export the statement with times of day.']
  }
  return [
    'the times do not match',
    'Check that both files have the time of the refuel, not the booking or upload time.',
  ]
}
