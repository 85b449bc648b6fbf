import { compareDecimals, type Decimal, decimalOf } from '../../metrology/formats/frozen/decimal.js'
import type { TimeMs } from '../../protocol/types/index.js'
import type { Counted, Stream } from './counters.js'
import { makesInvalid, type SeriesFinding, type SeriesFindingCode } from './findings.js'
import { type Bounds, boundsOfIncrease, increase } from './increase.js'
import {
  type EnergyQuestion,
  errorIn,
  type Report,
  riseOf,
  type Source,
  type Step,
  sourcesOf,
  type Value,
} from './sources.js'
import { boundsOfSession, mostAcrossGaps, sessionsAt, transactions } from './transactions.js'
import { mayCrossBoundary } from './uncertain-time.js'
import { exactText, sumOf } from './values.js'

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
  /**
   * What the records prove of the true energy, also if no reading lies at a boundary or records are missing. `mostKWh` is
   * `null` if they give no upper bound, and the range is `null` if the readings cannot be trusted.
   */
  readonly range: { readonly leastKWh: string; readonly mostKWh: string | null } | null
  /** The parts of the energy: what was measured until a time, since the value before it or the begin of its transaction. */
  readonly steps: readonly (readonly [timeMs: TimeMs, kWh: string])[]
}

/** With these findings, the readings prove nothing. */
const AGAINST_ALL: readonly SeriesFindingCode[] = [
  'not-signed',
  'counter-conflict',
  'other-archive',
  'proof-too-old',
  'serial-differs',
  'other-meter',
  'seal-broken',
  'suspended',
]
/**
 * With these findings, the increase of a register is undecided. A hidden reading may be that of a boundary, whereas a
 * hidden transaction only lowers a sum.
 */
const AGAINST_REGISTER: readonly SeriesFindingCode[] = [...AGAINST_ALL, 'record-hidden', 'closings-missing']
/** With these findings, transactions may be missing. */
const GAPS: readonly SeriesFindingCode[] = [
  'counter-gap',
  'counter-restarted',
  'begin-unproven',
  'end-unproven',
  'record-hidden',
  'closings-missing',
]

export const hasGapsIn = (findings: readonly SeriesFinding[]): boolean =>
  findings.some(({ code }) => GAPS.includes(code))

/** What the values of one register say, before the findings on the series are considered. */
export interface Register extends Pick<SeriesEnergy, 'register' | 'basis'> {
  readonly steps: readonly Step[]
  /** Why a boundary has no value. */
  readonly boundaryProblem: SeriesFindingCode | undefined
  readonly findings: readonly SeriesFinding[]
  boundsOf(hasGaps: boolean): Bounds | undefined
}

/** Returns the registers in the order of their names. */
export function registersOf(streams: readonly Stream[], question: EnergyQuestion): readonly Register[] {
  return [...sourcesOf(streams, question.inPlace)]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([register, source]) => {
      const findings: SeriesFinding[] = []
      const report: Report = (code, { timeMs, counted }) =>
        findings.push({ code, timeMs, counter: counted.counter, register })
      const onUnclear = (count: number): void => {
        findings.push({ code: 'session-unclear', timeMs: null, count, register })
      }
      const found =
        question.session === undefined ? ofPeriod(source, question, report) : ofSession(source, question, onUnclear)
      const faulty = found.steps.map(errorIn).find((it) => it !== undefined)
      if (faulty !== undefined) report('meter-error', { timeMs: faulty.timeMs, counted: faulty })
      const [, ofOtherMeter] = found.steps.find(([from, to]) => from.meter !== to.meter) ?? []
      if (ofOtherMeter !== undefined) report('serial-differs', ofOtherMeter)
      for (const [from, to] of found.steps) if (compareDecimals(to.kWh, from.kWh) < 0) report('value-decreasing', to)
      return { register, findings, ...found }
    })
}

type Found = Omit<Register, 'register' | 'findings'>

const UNBOUNDED: Bounds = { least: decimalOf(0), most: undefined }

function ofPeriod(source: Source, question: EnergyQuestion, report: Report): Found {
  const found = source.hasTransactions ? ofTransactions(source, question, report) : ofIncrease(source, question, report)
  const isDoubtful = source.values.some(({ counted }) => mayCrossBoundary(counted, question.inPlace))
  return isDoubtful ? { ...found, boundsOf: () => UNBOUNDED } : found
}

/** Other sessions do not matter here, so their faults are not reported. */
function ofSession({ values }: Source, question: EnergyQuestion, onUnclear: (count: number) => void): Found {
  const { sessions } = transactions(values, question, () => undefined)
  const meant = sessionsAt(sessions, question.session ?? true)
  if (meant.length !== 1) onUnclear(meant.length)
  const steps = meant.length === 1 ? meant : []
  return { basis: 'transactions', steps, boundaryProblem: undefined, boundsOf: () => steps.map(boundsOfSession)[0] }
}

function ofIncrease({ values }: Source, question: EnergyQuestion, report: Report): Found {
  const found = increase(values, question, report)
  const boundsOf = (): Bounds | undefined => boundsOfIncrease(values, question.inPlace)
  if (typeof found === 'string') return { basis: 'register', steps: [], boundaryProblem: found, boundsOf }
  return { basis: 'register', steps: found, boundaryProblem: undefined, boundsOf }
}

function ofTransactions({ values, plain }: Source, question: EnergyQuestion, report: Report): Found {
  const { steps, least, most } = transactions(values, question, report)
  const boundsOf = (hasGaps: boolean): Bounds => {
    const bounds = [most]
    if (hasGaps) bounds.push(mostAcrossGaps(values, question))
    // A household's meter may sign a transaction too, and its bill is still for the whole rise of the register.
    if (plain !== undefined && !question.isFile) bounds.push(boundsOfIncrease(plain, question.inPlace)?.most)
    if (bounds.includes(undefined)) return { least, most: undefined }
    return { least, most: (bounds as Decimal[]).sort(compareDecimals).at(-1) }
  }
  return { basis: 'transactions', steps, boundaryProblem: undefined, boundsOf }
}

/** Returns the records on which the energies rest: in each stream, from the first one in a step to the last. */
export function recordsUsed(streams: readonly Stream[], registers: readonly Register[]): readonly Counted[] {
  const used = new Set<Counted>()
  for (const { steps } of registers) for (const [from, to] of steps) used.add(from.counted).add(to.counted)
  const isUsed = (it: Counted): boolean => used.has(it)
  return streams.flatMap((stream) => stream.slice(stream.findIndex(isUsed), stream.findLastIndex(isUsed) + 1))
}

/** Returns whether a finding `not-signed` concerns only records whose time is uncertain, and whose energy still counts. */
export const concernsOnlyTime = ({ count, placed }: SeriesFinding): boolean => placed !== undefined && placed === count

/** @param findings those on the records, the counters and the range */
export function energiesOf(
  registers: readonly Register[],
  findings: readonly SeriesFinding[],
): readonly SeriesEnergy[] {
  const firstOf = (codes: readonly SeriesFindingCode[]): SeriesFindingCode | undefined =>
    findings.find((it) => makesInvalid(it) || (codes.includes(it.code) && !concernsOnlyTime(it)))?.code
  const against = { register: firstOf(AGAINST_REGISTER), transactions: firstOf(AGAINST_ALL) }
  const hasGaps = hasGapsIn(findings)
  return registers.map(({ register, basis, steps, boundaryProblem, findings: own, boundsOf }) => {
    const isTrusted = against.transactions === undefined && own.every(({ code }) => code === 'boundary-apart')
    const bounds = isTrusted ? boundsOf(hasGaps) : undefined
    const range =
      bounds === undefined
        ? null
        : { leastKWh: exactText(bounds.least), mostKWh: bounds.most === undefined ? null : exactText(bounds.most) }
    const undecided = against[basis] ?? boundaryProblem ?? own[0]?.code
    if (undecided !== undefined) {
      return { register, basis, kWh: null, undecided, first: null, last: null, range, steps: [] }
    }
    return {
      register,
      basis,
      kWh: exactText(sumOf(steps.map(riseOf))),
      undecided: null,
      first: shown(steps[0]?.[0]),
      last: shown(steps.at(-1)?.[1]),
      range,
      steps: steps.map((step) => [step[1].timeMs, exactText(riseOf(step))]),
    }
  })
}

const shown = (value: Value | undefined): SeriesEnergy['first'] =>
  value === undefined ? null : { timeMs: value.timeMs, kWh: exactText(value.kWh) }
