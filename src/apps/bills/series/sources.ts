import { compareDecimals, type Decimal, subtractDecimals } from '../../../metrology/formats/frozen/decimal.ts'
import { outletOf, userOf } from '../../../metrology/formats/user.ts'
import type { TimeMs } from '../../../protocol/types/index.ts'
import { type Counted, enclosing, follows, type Stream } from './counters.ts'
import type { Period, SeriesFindingCode } from './findings.ts'
import { type EnergyValue, energyValuesOf } from './values.ts'

/** Groups the values of a series by register, and chooses the stream that each register's values are taken from. */

/** The details of a bill's line item, other than its amount and period. */
export interface BillLine {
  /**
   * OBIS code of the billed register, such as `1-0:1.8.1` or `1.8.1`. Defaults to the only register, or to total
   * imported energy.
   */
  readonly register?: string | undefined
  /** The serial number on the bill, or at least its last six characters. Only this meter's charges count. */
  readonly serial?: string | undefined
  /**
   * The outlet on the bill, such as `DE*ABC*E100*1`. Charges that the meter signed for a different outlet are excluded.
   */
  readonly outlet?: string | undefined
  /** The card or contract on the bill. Charges that the meter signed for a different one are excluded. */
  readonly user?: string | undefined
  /**
   * Limits the bill to one charging session, so that earlier and later records do not matter. Pass `true` for the only
   * session that ends in the period, or identify the session by a time or by its start and end.
   */
  readonly session?: true | TimeMs | { readonly fromMs: TimeMs; readonly toMs: TimeMs } | undefined
}

export interface EnergyQuestion extends BillLine {
  readonly asked: Period
  /** The part of the `asked` period in which the instrument was installed. */
  readonly inPlace: Period
  /**
   * The kind of evidence. A `series` covers a whole period, and a `file` covers only the charges in it. A charge
   * `detail` record also states where its charges start and end.
   */
  readonly scope: 'series' | 'file' | 'detail'
}

/**
 * Records that report a meter error, sorted by `at`, which is either the record's index in its stream or the time of
 * the error.
 */
type Errors = (readonly [at: number, record: Counted])[]

export interface Value extends EnergyValue {
  readonly counted: Counted
  /** The index of this value's record in its stream. */
  readonly place: number
  /** The time in the record. `timeMs` differs from it if the clock or its zone is uncertain. */
  readonly statedMs: TimeMs
  /**
   * Whether this value is only assumed to start or end its session. It is the session's first or last disclosed value,
   * but the adjacent record is missing and could belong to the same session.
   */
  readonly isAssumed?: boolean
  /** The number of counter breaks before it. If two values have the same number, no record is missing between them. */
  readonly breaks: number
  /** The index of its meter. A controller can sign for several meters with one key. */
  readonly meter: number
  readonly user?: string | undefined
  readonly outlet?: string | undefined
  readonly errors: { readonly ofStream: Errors; readonly ofMeter: Errors }
}

/** Two values whose difference is a part of the energy. */
export type Step = readonly [from: Value, to: Value]

export const riseOf = ([from, to]: Step): Decimal => subtractDecimals(to.kWh, from.kWh)

/**
 * Returns a record that reports an error between two values, either in their stream or, during that time, in any stream
 * of the same meter.
 */
export const errorIn = ([from, to]: Step): Counted | undefined =>
  firstIn(from.errors.ofStream, from.place, to.place) ?? firstIn(from.errors.ofMeter, from.timeMs + 1, to.timeMs)

function firstIn(errors: Errors, least: number, most: number): Counted | undefined {
  let low = 0
  for (let high = errors.length; low < high;) {
    const middle = (low + high) >> 1
    if ((errors[middle]?.[0] ?? 0) < least) low = middle + 1
    else high = middle
  }
  const [at = 0, record] = errors[low] ?? []
  return at <= most ? record : undefined
}

/** Returns whether the values come from one meter, have no errors, and never decrease in energy or time. */
export const risesSteadily = (values: readonly Value[]): boolean =>
  values.every((value, i) => {
    const before = values[i - 1] ?? value
    const isRising = value.timeMs >= before.timeMs && compareDecimals(value.kWh, before.kWh) >= 0
    return isRising && value.meter === before.meter && errorIn([before, value]) === undefined
  })

/** Reports a finding on a value of a register. */
export type Report = (code: SeriesFindingCode, value: Pick<Value, 'timeMs' | 'counted'>) => void

export const isWithin = (timeMs: TimeMs, { fromMs, toMs }: Period): boolean => timeMs >= fromMs && timeMs <= toMs

/** The values of a register. */
export interface Source {
  readonly values: readonly Value[]
  readonly hasTransactions: boolean
  /** The register's values outside transactions, from the first stream that has such a value in the period. */
  readonly plain: readonly Value[] | undefined
}

export function sourcesOf(streams: readonly Stream[], period: Period): ReadonlyMap<string, Source> {
  const chosen = new Map<string, Source & { readonly rank: number }>()
  const meterOf = meterNumbers()
  const errorsByMeter: Errors[] = []
  for (const stream of streams) {
    for (const [register, values] of valuesByRegister(stream, period, meterOf, errorsByMeter)) {
      // Use the records within the period to choose the stream, and to decide whether the register has transactions,
      // because even a complete series may hide the records outside the period.
      const within = values.filter(({ counted }) => isWithin(counted.timeMs, period))
      const hasTransactions = (within.length > 0 ? within : values).some(({ marks }) => marks !== undefined)
      const rank = (within.length > 0 ? 2 : 0) + (hasTransactions ? 1 : 0)
      const known = chosen.get(register)
      const ownPlain = within.some(({ isPlain }) => isPlain) ? values.filter(({ isPlain }) => isPlain) : undefined
      const best = known !== undefined && known.rank >= rank ? known : { values, hasTransactions, rank }
      chosen.set(register, { ...best, plain: known?.plain ?? ownPlain })
    }
  }
  for (const errors of errorsByMeter) errors.sort(([a], [b]) => a - b)
  return chosen
}

function valuesByRegister(
  stream: Stream,
  period: Period,
  meterOf: ReturnType<typeof meterNumbers>,
  errorsByMeter: Errors[],
): ReadonlyMap<string, readonly Value[]> {
  const byRegister = new Map<string, Value[]>()
  const [low, high] = enclosing(stream, period)
  const ofStream: Errors = []
  let breaks = 0
  for (const [place, counted] of stream.entries()) {
    const { record, signed, isUndated, shiftMs = 0 } = counted
    const placed = (statedMs: TimeMs): TimeMs => (isUndated ? counted.timeMs : statedMs + shiftMs)
    if (place > 0 && !follows(stream[place - 1] as Counted, counted)) breaks += 1
    const mayBeHidden = (place < low || place > high) && !isWithin(counted.timeMs, period)
    const { values, hasError, errorsMs } = energyValuesOf(record, signed)
    const meter = meterOf(signed.serials ?? [])
    errorsByMeter[meter] ??= []
    const errors = { ofStream, ofMeter: errorsByMeter[meter] }
    if (hasError) ofStream.push([place, counted])
    for (const timeMs of errorsMs) errors.ofMeter.push([placed(timeMs), counted])
    const isOfCharge = counted.session !== undefined || values.some(({ isPlain }) => !isPlain)
    const party = isOfCharge ? { user: userOf(record), outlet: outletOf(record) } : {}
    for (const value of values) {
      const timeMs = placed(value.timeMs)
      if (mayBeHidden && isWithin(timeMs, period)) continue
      const marked = value.isPlain ? { ...value, ...markByPlace(stream, place) } : value
      const known = byRegister.get(value.register) ?? []
      known.push({ ...marked, ...party, timeMs, statedMs: value.timeMs, counted, place, breaks, meter, errors })
      byRegister.set(value.register, known)
    }
  }
  return byRegister
}

/**
 * Infers start and end marks for formats that only name each record's session. A session's first record counts as its
 * start, and its last record as its end.
 */
function markByPlace(stream: Stream, place: number): Partial<Value> {
  const [before, it, after] = [stream[place - 1], stream[place] as Counted, stream[place + 1]]
  if (it.session === undefined) return {}
  const isFirst = before?.session !== it.session
  const isLast = after?.session !== it.session
  const isSureFirst = before !== undefined && follows(before, it)
  const isSureLast = after !== undefined && follows(it, after)
  // A session's only disclosed record counts as its end if a record may be missing before it, but not after it. That is
  // typical of the last record before a period.
  if (isLast && (!isFirst || (isSureLast && !isSureFirst)))
    return { isPlain: false, marks: 'end', isAssumed: !isSureLast }
  return isFirst ? { isPlain: false, marks: 'begin', isAssumed: !isSureFirst } : { isPlain: false }
}

/**
 * The maximum number of known meters that a new list of serial numbers is compared with. This bounds the time spent on
 * a file with many distinct serial numbers.
 */
const COMPARED_METERS_MAX = 16

/**
 * Returns a function that maps a record's serial numbers to a meter index. A subset or superset of a known meter's
 * serial numbers counts as that meter.
 */
function meterNumbers(): (serials: readonly string[]) => number {
  const numbers = new Map<string, number>()
  const meters: (readonly string[])[] = []
  const includesAll = (a: readonly string[], b: readonly string[]): boolean => b.every((it) => a.includes(it))
  return (serials) => {
    const key = JSON.stringify(serials)
    const known = numbers.get(key)
    if (known !== undefined) return known
    const compared = meters.slice(0, COMPARED_METERS_MAX)
    const same = compared.findIndex((it) => includesAll(it, serials) || includesAll(serials, it))
    const number = same === -1 ? meters.length : same
    // Keep the longer list of serial numbers, because it identifies the meter more precisely.
    if (serials.length >= (meters[number]?.length ?? 0)) meters[number] = serials
    numbers.set(key, number)
    return number
  }
}
