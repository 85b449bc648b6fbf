import {
  addDecimals,
  compareDecimals,
  type Decimal,
  decimalOf,
  subtractDecimals,
} from '../../formats/frozen/decimal.js'
import type { TimeMs } from '../../types/index.js'
import { enclosing, follows, type Stream } from './counters.js'
import { HOUR_MS, makesInvalid, type Period, type SeriesFinding, type SeriesFindingCode } from './findings.js'
import type { Counted } from './records.js'
import { type EnergyValue, energyValuesOf, exactText } from './values.js'

/** Adds up the energy of a period, exactly, for each register. */

/** The energy of one register in a period. Numbers are exact decimal texts. */
export interface SeriesEnergy {
  /** OBIS code with all groups. Empty if the meter does not name the register. */
  readonly register: string
  /** `transactions`: the sum of those that end in the period. `register`: the increase of the register. */
  readonly basis: 'register' | 'transactions'
  /** `null`: the series does not decide it. */
  readonly kWh: string | null
  /** The finding that leaves it undecided. */
  readonly undecided: SeriesFindingCode | null
  /** The first and the last value that count. `null` if there are none, or the energy is undecided. */
  readonly first: { readonly timeMs: TimeMs; readonly kWh: string } | null
  readonly last: SeriesEnergy['first']
  /** The parts of the energy: what was measured until a time, since the value before it or the begin of its transaction. */
  readonly steps: readonly (readonly [timeMs: TimeMs, kWh: string])[]
}

export interface EnergyQuestion {
  readonly asked: Period
  /** The part of that period in which the instrument was in place. */
  readonly inPlace: Period
}

interface Value extends EnergyValue {
  readonly counted: Counted
  /** Changes at each break of the counters. */
  readonly run: number
}

/** Two values whose difference is a part of the energy. */
type Step = readonly [from: Value, to: Value]

const AGAINST_ALL: readonly SeriesFindingCode[] = ['not-signed', 'counter-conflict', 'other-archive', 'proof-too-old']
/** A transaction that is not shown only lowers the sum, but a reading that is not shown may be that of a boundary. */
const AGAINST_REGISTER: readonly SeriesFindingCode[] = [...AGAINST_ALL, 'record-hidden', 'closings-missing']

/** What the values of one register say, before the findings on the series are considered. */
export interface Register extends Pick<SeriesEnergy, 'register' | 'basis'> {
  readonly steps: readonly Step[]
  /** Why a boundary has no value. */
  readonly lack: SeriesFindingCode | undefined
  readonly findings: readonly SeriesFinding[]
}

/** Returns the registers in the order of their names. */
export function registersOf(streams: readonly Stream[], question: EnergyQuestion): readonly Register[] {
  return [...valuesByRegister(streams, question.inPlace)]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([register, { values, hasTransactions }]) => {
      const findings: SeriesFinding[] = []
      const find: Find = (code, { timeMs, counted }) =>
        findings.push({ code, timeMs, counter: counted.counter, register })
      const found = (hasTransactions ? transactions : increase)(values, question, find)
      const [steps, lack] = typeof found === 'string' ? [[], found] : [found, undefined]
      const faulty = steps.flat().find(({ hasError }) => hasError)
      if (faulty !== undefined) find('meter-error', faulty)
      for (const [from, to] of steps) if (compareDecimals(to.kWh, from.kWh) < 0) find('value-decreasing', to)
      return { register, basis: hasTransactions ? 'transactions' : 'register', steps, lack, findings }
    })
}

/** Returns the records on which the energies rest: in each stream, from the first one in a step to the last. */
export function recordsUsed(streams: readonly Stream[], registers: readonly Register[]): readonly Counted[] {
  const used = new Set<Counted>()
  for (const { steps } of registers) for (const [from, to] of steps) used.add(from.counted).add(to.counted)
  const isUsed = (it: Counted): boolean => used.has(it)
  return streams.flatMap((stream) => stream.slice(stream.findIndex(isUsed), stream.findLastIndex(isUsed) + 1))
}

/** @param findings those on the records, the counters and the range */
export function energiesOf(
  registers: readonly Register[],
  findings: readonly SeriesFinding[],
): readonly SeriesEnergy[] {
  const stands = (codes: readonly SeriesFindingCode[]): SeriesFindingCode | undefined =>
    findings.find((it) => makesInvalid(it) || codes.includes(it.code))?.code
  const against = { register: stands(AGAINST_REGISTER), transactions: stands(AGAINST_ALL) }
  return registers.map(({ register, basis, steps, lack, findings: own }) => {
    const undecided = against[basis] ?? lack ?? own.find(({ code }) => code !== 'boundary-apart')?.code
    if (undecided !== undefined) return { register, basis, kWh: null, undecided, first: null, last: null, steps: [] }
    const parts = steps.map(([from, to]) => ({ to, kWh: subtractDecimals(to.kWh, from.kWh) }))
    return {
      ...{ register, basis, kWh: exactText(sum(parts)), undecided: null },
      ...{ first: shown(steps[0]?.[0]), last: shown(steps.at(-1)?.[1]) },
      steps: parts.map(({ to, kWh }) => [to.timeMs, exactText(kWh)]),
    }
  })
}

type Find = (code: SeriesFindingCode, value: Value) => void

const sum = (parts: readonly { readonly kWh: Decimal }[]): Decimal =>
  parts.reduce((total, { kWh }) => addDecimals(total, kWh), decimalOf(0))

const shown = (value: Value | undefined): SeriesEnergy['first'] =>
  value === undefined ? null : { timeMs: value.timeMs, kWh: exactText(value.kWh) }

/** The values of a register in one stream. */
interface Source {
  readonly values: readonly Value[]
  readonly hasTransactions: boolean
  /** Of the streams that have the register, the first one with the highest rank counts. */
  readonly rank: number
}

/** A complete series may hide any record outside its period, so those within it choose the stream and the basis. */
function sourceOf(values: readonly Value[], period: Period): Source {
  const within = values.filter(({ counted }) => isWithin(counted.timeMs, period))
  const hasTransactions = (within.length > 0 ? within : values).some(({ marks }) => marks !== undefined)
  return { values, hasTransactions, rank: (within.length > 0 ? 2 : 0) + (hasTransactions ? 1 : 0) }
}

const isWithin = (timeMs: TimeMs, { fromMs, toMs }: Period): boolean => timeMs >= fromMs && timeMs <= toMs

function valuesByRegister(streams: readonly Stream[], period: Period): ReadonlyMap<string, Source> {
  const chosen = new Map<string, Source>()
  for (const stream of streams) {
    const own = new Map<string, Value[]>()
    const [low, high] = enclosing(
      stream.map(({ timeMs }) => timeMs),
      period,
    )
    let run = 0
    for (const [index, counted] of stream.entries()) {
      if (!follows(stream[index - 1] ?? counted, counted)) run += 1
      const mayBeHidden = (index < low || index > high) && !isWithin(counted.timeMs, period)
      for (const value of energyValuesOf(counted.record, counted.signed)) {
        if (mayBeHidden && isWithin(value.timeMs, period)) continue
        const values = own.get(value.register) ?? []
        values.push({ ...value, counted, run })
        own.set(value.register, values)
      }
    }
    for (const [register, values] of own) {
      const source = sourceOf(values, period)
      if (source.rank > (chosen.get(register)?.rank ?? -1)) chosen.set(register, source)
    }
  }
  return chosen
}

/**
 * Each boundary has the last value at or before it, so the energies of adjacent periods add up.
 * @returns the steps between them, or why a boundary has no value
 */
function increase(
  values: readonly Value[],
  { asked, inPlace }: EnergyQuestion,
  find: Find,
): readonly Step[] | SeriesFindingCode {
  /** @param excused the lack that an exchange explains. The first or the last value that was sent must do then. */
  const at = (boundaryMs: TimeMs, excused: SeriesFindingCode | false): number | SeriesFindingCode => {
    const later = values.findIndex(({ timeMs }) => timeMs > boundaryMs)
    const index = (later === -1 ? values.length : later) - 1
    const [value, next] = [values[index], values[index + 1]]
    if (value?.timeMs === boundaryMs) return index
    if (value !== undefined && next !== undefined) return value.run === next.run ? index : 'counter-gap'
    const lack = value === undefined ? 'begin-unproven' : 'end-unproven'
    return lack === excused ? Math.max(0, index) : lack
  }
  const low = at(inPlace.fromMs, inPlace.fromMs !== asked.fromMs && 'begin-unproven')
  const high = at(inPlace.toMs, inPlace.toMs !== asked.toMs && 'end-unproven')
  if (typeof low === 'string') return low
  if (typeof high === 'string') return high
  // A clock that jumped beyond the end and came back would cut off the rest of the period.
  if (values.slice(high + 1).some(({ timeMs }) => isWithin(timeMs, inPlace))) return 'counter-restarted'
  const [first, last] = [values[low], values[high]] as [Value, Value]
  if (Math.abs(first.timeMs - inPlace.fromMs) > HOUR_MS) find('boundary-apart', first)
  if (Math.abs(last.timeMs - inPlace.toMs) > HOUR_MS) find('boundary-apart', last)
  return values.slice(low + 1, high + 1).map((value, index) => [values[low + index] as Value, value])
}

/** A transaction counts once, in the period in which it ends. */
function transactions(values: readonly Value[], { asked, inPlace }: EnergyQuestion, find: Find): readonly Step[] {
  // No later period of the instrument takes a transaction that ends with its exchange.
  const isDue = (timeMs: TimeMs): boolean => isWithin(timeMs, inPlace) && timeMs < asked.toMs
  const steps: Step[] = []
  let begin: Value | undefined
  let ended: Value | undefined
  for (const value of values) {
    if (value.marks === 'begin') begin = value
    if (value.marks !== 'end') continue
    // A record may repeat the end, or the whole transaction.
    const isRepeated = ended?.timeMs === value.timeMs && compareDecimals(ended.kWh, value.kWh) === 0
    if (!isRepeated && isDue(value.timeMs)) {
      if (begin?.run === value.run) steps.push([begin, value])
      else find('begin-missing', value)
    }
    begin = undefined
    ended = value
  }
  return steps
}
