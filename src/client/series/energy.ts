import { addDecimals, type Decimal, decimalOf, subtractDecimals } from '../../formats/frozen/decimal.js'
import type { TimeMs } from '../../types/index.js'
import { follows, type Stream } from './counters.js'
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
  /** The findings on records and counters. */
  readonly findings: readonly SeriesFinding[]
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

/** Returns the energies in the order of their registers, and the findings on their values. */
export function energiesOf(
  streams: readonly Stream[],
  question: EnergyQuestion,
): { readonly energies: readonly SeriesEnergy[]; readonly findings: readonly SeriesFinding[] } {
  const findings: SeriesFinding[] = []
  const stands = (codes: readonly SeriesFindingCode[]): SeriesFindingCode | undefined =>
    question.findings.find((it) => makesInvalid(it) || codes.includes(it.code))?.code
  const against = { register: stands(AGAINST_REGISTER), transactions: stands(AGAINST_ALL) }
  const energies = [...valuesByRegister(streams)]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([register, values]): SeriesEnergy => {
      const own: SeriesFinding[] = []
      const find: Find = (code, { timeMs, counted }) => own.push({ code, timeMs, counter: counted.counter, register })
      const basis = hasTransactions(values) ? 'transactions' : 'register'
      const found = basis === 'register' ? increase(values, question, find) : transactions(values, question, find)
      const steps = typeof found === 'string' ? [] : found
      const faulty = steps.flat().find(({ hasError }) => hasError)
      if (faulty !== undefined) find('meter-error', faulty)
      const parts = steps.map(([from, to]) => ({ to, kWh: subtractDecimals(to.kWh, from.kWh) }))
      for (const { to, kWh } of parts) if (kWh.unscaled < 0n) find('value-decreasing', to)
      for (const it of own) findings.push(it)
      const fault = own.find(({ code }) => code !== 'boundary-apart')?.code
      const undecided = against[basis] ?? (typeof found === 'string' ? found : fault)
      if (undecided !== undefined) return { register, basis, kWh: null, undecided, first: null, last: null, steps: [] }
      return {
        ...{ register, basis, kWh: exactText(sum(parts)), undecided: null },
        ...{ first: shown(steps[0]?.[0]), last: shown(steps.at(-1)?.[1]) },
        steps: parts.map(({ to, kWh }) => [to.timeMs, exactText(kWh)]),
      }
    })
  return { energies, findings }
}

type Find = (code: SeriesFindingCode, value: Value) => void

const sum = (parts: readonly { readonly kWh: Decimal }[]): Decimal =>
  parts.reduce((total, { kWh }) => addDecimals(total, kWh), decimalOf(0))

const shown = (value: Value | undefined): SeriesEnergy['first'] =>
  value === undefined ? null : { timeMs: value.timeMs, kWh: exactText(value.kWh) }

const hasTransactions = (values: readonly Value[]): boolean => values.some(({ marks }) => marks !== undefined)

/** A register that is in several streams counts in the first one with transactions, or else in the first one. */
function valuesByRegister(streams: readonly Stream[]): ReadonlyMap<string, readonly Value[]> {
  const chosen = new Map<string, readonly Value[]>()
  for (const stream of streams) {
    const own = new Map<string, Value[]>()
    let run = 0
    for (const [index, counted] of stream.entries()) {
      if (!follows(stream[index - 1] ?? counted, counted)) run += 1
      for (const value of energyValuesOf(counted.record, counted.signed)) {
        const values = own.get(value.register) ?? []
        values.push({ ...value, counted, run })
        own.set(value.register, values)
      }
    }
    for (const [register, values] of own) {
      const earlier = chosen.get(register)
      if (earlier === undefined || (!hasTransactions(earlier) && hasTransactions(values))) chosen.set(register, values)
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
  const [first, last] = [values[low], values[high]] as [Value, Value]
  if (Math.abs(first.timeMs - inPlace.fromMs) > HOUR_MS) find('boundary-apart', first)
  if (Math.abs(last.timeMs - inPlace.toMs) > HOUR_MS) find('boundary-apart', last)
  return values.slice(low + 1, high + 1).map((value, index) => [values[low + index] as Value, value])
}

/** A transaction counts once, in the period in which it ends. */
function transactions(values: readonly Value[], { asked }: EnergyQuestion, find: Find): readonly Step[] {
  const steps: Step[] = []
  let begin: Value | undefined
  let ended: Value | undefined
  for (const value of values) {
    if (value.marks === 'begin') begin = value
    if (value.marks !== 'end') continue
    // A record may repeat the end, or the whole transaction.
    const isRepeated = ended?.timeMs === value.timeMs && subtractDecimals(ended.kWh, value.kWh).unscaled === 0n
    if (!isRepeated && value.timeMs >= asked.fromMs && value.timeMs < asked.toMs) {
      if (begin?.run === value.run) steps.push([begin, value])
      else find('begin-missing', value)
    }
    begin = undefined
    ended = value
  }
  return steps
}
