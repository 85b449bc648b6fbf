import { compareDecimals, type Decimal, subtractDecimals } from '../../metrology/formats/frozen/decimal.js'
import type { TimeMs } from '../../protocol/types/index.js'
import { type Counted, enclosing, follows, type Stream } from './counters.js'
import type { Period, SeriesFindingCode } from './findings.js'
import { type EnergyValue, energyValuesOf } from './values.js'

/** Sorts the values of a series by register, and chooses the stream from which each register takes them. */

export interface EnergyQuestion {
  readonly asked: Period
  /** The part of that period in which the instrument was in place. */
  readonly inPlace: Period
  /** The question is about the transactions in a file, so none before the first or after the last one is missing. */
  readonly isFile?: boolean
  /** The question is about one session: the only one, or that of a time. */
  readonly session?: true | TimeMs | undefined
}

export interface Value extends EnergyValue {
  readonly counted: Counted
  /** The time in the record. `timeMs` differs from it if the clock or its zone is uncertain. */
  readonly statedMs: TimeMs
  /** It is the first or last shown value of its session, but the record beyond it is missing, and may be of the session too. */
  readonly isAssumed: boolean
  /** Number of breaks of the counters before it. No record is missing between two values with the same number. */
  readonly breaks: number
  /** Number of its meter. A controller can sign for several with one key. */
  readonly meter: number
  /** The records of its stream that report an error, and how many of them come before its own record and up to it. */
  readonly errors: { readonly all: readonly Counted[]; readonly before: number; readonly through: number }
}

/** Two values whose difference is a part of the energy. */
export type Step = readonly [from: Value, to: Value]

export const riseOf = ([from, to]: Step): Decimal => subtractDecimals(to.kWh, from.kWh)

/** Returns the first record from one value to another that reports an error. */
export const errorIn = ([from, to]: Step): Counted | undefined =>
  from.errors.before < to.errors.through ? from.errors.all[from.errors.before] : undefined

/** Returns whether values are of one meter and without errors, and neither they nor their times ever fall. */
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
  /** Its values outside transactions, from the first stream that has such a value in the period. */
  readonly plain: readonly Value[] | undefined
}

export function sourcesOf(streams: readonly Stream[], period: Period): ReadonlyMap<string, Source> {
  const chosen = new Map<string, Source & { readonly rank: number }>()
  for (const stream of streams) {
    for (const [register, values] of valuesByRegister(stream, period)) {
      // A complete series may hide any record outside its period, so those within it choose the stream and the basis.
      const within = values.filter(({ counted }) => isWithin(counted.timeMs, period))
      const hasTransactions = (within.length > 0 ? within : values).some(({ marks }) => marks !== undefined)
      const rank = (within.length > 0 ? 2 : 0) + (hasTransactions ? 1 : 0)
      const known = chosen.get(register)
      const ownPlain = within.some(({ isPlain }) => isPlain) ? values.filter(({ isPlain }) => isPlain) : undefined
      const best = known !== undefined && known.rank >= rank ? known : { values, hasTransactions, rank }
      chosen.set(register, { ...best, plain: known?.plain ?? ownPlain })
    }
  }
  return chosen
}

function valuesByRegister(stream: Stream, period: Period): ReadonlyMap<string, readonly Value[]> {
  const byRegister = new Map<string, Value[]>()
  const [low, high] = enclosing(stream, period)
  const meterOf = meterNumbers()
  const withErrors: Counted[] = []
  let breaks = 0
  for (const [index, counted] of stream.entries()) {
    if (!follows(stream[index - 1] ?? counted, counted)) breaks += 1
    const mayBeHidden = (index < low || index > high) && !isWithin(counted.timeMs, period)
    const { values, hasError } = energyValuesOf(counted.record, counted.signed)
    const before = withErrors.length
    if (hasError) withErrors.push(counted)
    const errors = { all: withErrors, before, through: withErrors.length }
    const meter = meterOf(counted.signed.serials ?? [])
    const place = placeInSession(stream, index)
    for (const value of values) {
      const timeMs = counted.isUndated ? counted.timeMs : value.timeMs + (counted.shiftMs ?? 0)
      if (mayBeHidden && isWithin(timeMs, period)) continue
      const known = byRegister.get(value.register) ?? []
      known.push({ ...value, ...place, timeMs, statedMs: value.timeMs, counted, breaks, meter, errors })
      byRegister.set(value.register, known)
    }
  }
  return byRegister
}

const OUTSIDE_SESSIONS = { isAssumed: false } as const

/** Where a format only names the session of each record, the first record of a session is its begin, and the last its end. */
function placeInSession(stream: Stream, index: number): Pick<Value, 'isAssumed'> & Partial<Value> {
  const before = stream[index - 1]
  const it = stream[index] as Counted
  const after = stream[index + 1]
  if (it.session === undefined) return OUTSIDE_SESSIONS
  if (before?.session !== it.session) {
    return { isPlain: false, marks: 'begin', isAssumed: before === undefined || !follows(before, it) }
  }
  if (after?.session !== it.session) {
    return { isPlain: false, marks: 'end', isAssumed: after === undefined || !follows(it, after) }
  }
  return { isPlain: false, isAssumed: false }
}

/** Lists of serial numbers with which a new one is compared. It keeps a file with ever new numbers from taking long. */
const COMPARED_METERS_MAX = 16

/** Numbers the meters of a stream. A record that names only some of a meter's serial numbers, or more, is of that meter. */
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
    // The longer list is kept, because it tells this meter from others more exactly.
    if (serials.length >= (meters[number]?.length ?? 0)) meters[number] = serials
    numbers.set(key, number)
    return number
  }
}
