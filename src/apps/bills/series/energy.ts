import { compareDecimals, type Decimal, decimalOf } from '../../../metrology/formats/frozen/decimal.ts'
import type { TimeMs } from '../../../protocol/types/index.ts'
import { type Charge, chargesOf, isFirm } from './charges.ts'
import type { Counted, Stream } from './counters.ts'
import { makesInvalid, type SeriesFinding, type SeriesFindingCode } from './findings.ts'
import { type Bounds, boundsOfIncrease, increase } from './increase.ts'
import { isDue, isOfMeter, leastOf, mostAcrossGaps, ofParty, ofTime, stepsOf } from './line.ts'
import {
  type EnergyQuestion,
  errorIn,
  type Report,
  riseOf,
  type Source,
  type Step,
  sourcesOf,
  type Value,
} from './sources.ts'
import { mayCrossBoundary } from './uncertain-time.ts'
import { exactText, sumOf } from './values.ts'

/** Computes the exact energy for one line item of a bill, per register. */

/** A charge that a bill may cover, as signed by the meter. Fields that the records do not show are `null`. */
export interface SeriesCharge {
  readonly serial: string | null
  readonly outlet: string | null
  /** Identifies the customer, by charging card or charging contract. */
  readonly user: string | null
  readonly beginMs: TimeMs | null
  readonly endMs: TimeMs | null
  /** Whether the signatures cover its start and end, and prove that they belong together. */
  readonly whole: boolean
  /** This charge's contribution to the signed energy, and to the lower and upper bounds on that energy. */
  readonly kWh: string | null
  readonly leastKWh: string
  readonly mostKWh: string | null
}

/** One register's energy over a period. Numbers are exact decimal strings. */
export interface SeriesEnergy {
  /** The full OBIS code. Empty if the meter does not name the register. */
  readonly register: string
  /**
   * How the energy is computed. `transactions` sums the charging transactions that end in the period. `register` takes
   * the increase in the register's value.
   */
  readonly basis: 'register' | 'transactions'
  /** The signed energy, or `null` if the series does not determine it. */
  readonly kWh: string | null
  /** The finding that leaves the energy undecided. */
  readonly undecided: SeriesFindingCode | null
  /** The first and last values used. `null` if there are none, or if the energy is undecided. */
  readonly first: { readonly timeMs: TimeMs; readonly kWh: string } | null
  readonly last: SeriesEnergy['first']
  /**
   * Proven bounds on the true energy, even if records are missing or no reading falls on a period boundary. `mostKWh`
   * is `null` if there is no upper bound, and the whole range is `null` if the readings cannot be trusted.
   */
  readonly range: { readonly leastKWh: string; readonly mostKWh: string | null } | null
  /**
   * The energy split into increments. Each entry holds a reading's time, and the energy measured since the previous
   * reading or the start of its transaction.
   */
  readonly steps: readonly (readonly [timeMs: TimeMs, kWh: string])[]
  readonly charges: readonly SeriesCharge[]
  /**
   * Number of records missing from the period's counter sequence. `null` if it is unknown because a counter restarted.
   */
  readonly missingRecords: number | null
}

/** Findings that make all readings untrustworthy. */
const AGAINST_ALL: readonly SeriesFindingCode[] = [
  'not-signed',
  'counter-conflict',
  'other-archive',
  'proof-too-old',
  'serial-differs',
  'other-meter',
  'rejected',
  'seal-broken',
  'suspended',
]
/**
 * Findings that leave a register's increase undecided. A hidden reading could be the one at a period boundary, whereas
 * a hidden transaction can only lower a sum.
 */
const AGAINST_REGISTER: readonly SeriesFindingCode[] = [...AGAINST_ALL, 'record-hidden', 'closings-missing']
/** Findings on a register that do not prevent computing lower and upper bounds from its values. */
const KEEP_RANGE: readonly SeriesFindingCode[] = ['boundary-apart', 'begin-missing', 'end-missing']
/** Findings that mean that transactions may be missing. */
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

/** The result for one register's values, before the findings on the whole series are applied. */
export interface Register extends Pick<SeriesEnergy, 'register' | 'basis' | 'charges'> {
  readonly steps: readonly Step[]
  /** The last end reading of each completed charge on this register. */
  readonly ends: readonly Value[]
  /** The reason why no value was found for one of the period's boundaries. */
  readonly lack?: SeriesFindingCode
  readonly findings: readonly SeriesFinding[]
  boundsOf(hasGaps: boolean): Bounds | undefined
}

type Found = Omit<Register, 'register' | 'findings'> & {
  /** The intervals in which a meter error would affect the energy. */
  readonly spans: readonly Step[]
}

/** Returns the registers in the order of their names. */
export function registersOf(streams: readonly Stream[], asked: EnergyQuestion): readonly Register[] {
  const { serial, inPlace, session } = asked
  // If no record has the serial number, do not filter by it. The number then names either the instrument as a whole, or
  // a different instrument, which `partyFindings` reports.
  const question = serial !== undefined && namesSerial(streams, serial) ? asked : { ...asked, serial: undefined }
  return [...sourcesOf(streams, inPlace)]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([register, source]) => {
      const findings: SeriesFinding[] = []
      const report: Report = (code, { timeMs, counted }) =>
        findings.push({ code, timeMs, counter: counted.counter, register })
      const onUnfit = (code: SeriesFindingCode, count?: number): void => {
        findings.push({ code, timeMs: null, ...(count !== undefined && { count }), register })
      }
      const hasCharges = source.hasTransactions || session !== undefined
      const found = hasCharges ? ofCharges(source, question, report, onUnfit) : ofIncrease(source, question, report)
      const faulty = found.spans.map(errorIn).find((it) => it !== undefined)
      if (faulty !== undefined) report('meter-error', { timeMs: faulty.timeMs, counted: faulty })
      const [, ofOtherMeter] = found.steps.find(([from, to]) => from.meter !== to.meter) ?? []
      if (ofOtherMeter !== undefined) report('serial-differs', ofOtherMeter)
      for (const [from, to] of found.steps) if (compareDecimals(to.kWh, from.kWh) < 0) report('value-decreasing', to)
      const isDoubtful = session === undefined && source.values.some((it) => mayCrossBoundary(it.counted, inPlace))
      return { register, findings, ...found, ...(isDoubtful && { boundsOf: () => UNBOUNDED }) }
    })
}

const UNBOUNDED: Bounds = { least: decimalOf(0), most: undefined }

export const namesSerial = (streams: readonly Stream[], serial: string): boolean =>
  streams.flat().some((counted) => isOfMeter({ counted }, serial))

function ofIncrease(source: Source, question: EnergyQuestion, report: Report): Found {
  const values = source.values.filter((it) => isOfMeter(it, question.serial))
  const found = increase(values, question, report)
  const boundsOf = (): Bounds | undefined => boundsOfIncrease(values, question.inPlace)
  const empty = { basis: 'register', charges: [], ends: [], steps: [], spans: [], boundsOf } as const
  return typeof found === 'string' ? { ...empty, lack: found } : { ...empty, steps: found, spans: found }
}

function ofCharges(
  { values, plain }: Source,
  question: EnergyQuestion,
  report: Report,
  onUnfit: (code: SeriesFindingCode, count?: number) => void,
): Found {
  const { session, scope } = question
  const all = chargesOf(values, scope === 'detail')
  const own = ofParty(all, question)
  const fitting = ofTime(own, question)
  const isUnclear = session !== undefined && fitting.length !== 1
  if (own.length === 0 && all.length > 0) onUnfit('other-charges')
  if (isUnclear) onUnfit('session-unclear', fitting.length)
  const charges = isUnclear ? [] : fitting
  const ended = charges.filter(({ ends }) => ends.some(({ timeMs }) => isDue(timeMs, question)))
  for (const { last, isConnected } of ended) if (!isConnected) report('begin-missing', last)
  for (const { first, last } of charges) if (last.marks !== 'end') report('end-missing', first)
  for (const value of new Set(ended.flatMap(({ overlap }) => overlap ?? []))) report('value-decreasing', value)
  const boundsOf = (hasGaps: boolean): Bounds => {
    const isBetweenCharges = all.some(({ first }, at) => first.breaks !== (all[at - 1]?.last ?? first).breaks)
    const mayLackCharges = hasGaps && (scope === 'series' || (scope === 'file' && isBetweenCharges))
    const bounds = [mayLackCharges ? mostAcrossGaps(all, question) : sumOfAll(charges.map(({ most }) => most))]
    // Also allow for the register's whole increase in the upper bound. A household meter may sign transactions too, but
    // its bill still covers all of its consumption.
    if (plain !== undefined && scope === 'series' && session === undefined) {
      bounds.push(boundsOfIncrease(plain, question.inPlace)?.most)
    }
    const most = bounds.includes(undefined) ? undefined : (bounds as Decimal[]).sort(compareDecimals).at(-1)
    return { least: sumOf(charges.map((it) => leastOf(it, question))), most }
  }
  return {
    basis: 'transactions',
    charges: charges.map((it) => shownCharge(it, question)),
    ends: charges.flatMap(({ last }) => (last.marks === 'end' ? last : [])),
    steps: charges.flatMap((it) => stepsOf(it, question)).sort(([, a], [, b]) => a.place - b.place),
    spans: ended.map(({ first, last }) => [first, last]),
    boundsOf,
  }
}

export const sumOfAll = (parts: readonly (Decimal | undefined)[]): Decimal | undefined =>
  parts.includes(undefined) ? undefined : sumOf(parts as readonly Decimal[])

function shownCharge(charge: Charge, question: EnergyQuestion): SeriesCharge {
  const { first, last, begin, outlet = null, user = null, most } = charge
  const steps = stepsOf(charge, question)
  return {
    serial: last.counted.signed.serials?.at(-1) ?? null,
    outlet,
    user,
    beginMs: begin === undefined ? null : first.timeMs,
    endMs: last.marks === 'end' ? last.timeMs : null,
    whole: charge.isConnected && isFirm(first) && isFirm(last),
    kWh: steps.length === 0 ? null : exactText(sumOf(steps.map(riseOf))),
    leastKWh: exactText(leastOf(charge, question)),
    mostKWh: most === undefined ? null : exactText(most),
  }
}

/** Returns a key that identifies a charge across verdicts on the same instrument. */
export const chargeKey = ({ serial, outlet, user, beginMs }: SeriesCharge): string =>
  JSON.stringify([serial, outlet, user, beginMs])

/**
 * Returns the records that the energies are based on: in each stream, everything from the first to the last record that
 * a step uses.
 */
export function recordsUsed(streams: readonly Stream[], registers: readonly Register[]): readonly Counted[] {
  const used = new Set<Counted>()
  for (const { steps } of registers) for (const [from, to] of steps) used.add(from.counted).add(to.counted)
  const isUsed = (it: Counted): boolean => used.has(it)
  return streams.flatMap((stream) => stream.slice(stream.findIndex(isUsed), stream.findLastIndex(isUsed) + 1))
}

/**
 * Returns whether a `not-signed` finding concerns only records whose time is uncertain, and whose energy still counts.
 */
export const concernsOnlyTime = ({ count, placed }: SeriesFinding): boolean => placed !== undefined && placed === count

/**
 * Returns each register's energy, given the findings on the series.
 * @param findings the findings on the records, the counters and the range
 */
export function energiesOf(
  registers: readonly Register[],
  findings: readonly SeriesFinding[],
): readonly SeriesEnergy[] {
  const firstOf = (codes: readonly SeriesFindingCode[]): SeriesFindingCode | undefined =>
    findings.find((it) => makesInvalid(it) || (codes.includes(it.code) && !concernsOnlyTime(it)))?.code
  const against = { register: firstOf(AGAINST_REGISTER), transactions: firstOf(AGAINST_ALL) }
  const hasGaps = hasGapsIn(findings)
  const inGaps = findings.reduce((sum, { code, count = 0 }) => sum + (code === 'counter-gap' ? count : 0), 0)
  const missingRecords = findings.some(({ code }) => code === 'counter-restarted') ? null : inGaps
  return registers.map(({ register, basis, steps, charges, lack, findings: own, boundsOf }) => {
    const isTrusted = against.transactions === undefined && own.every(({ code }) => KEEP_RANGE.includes(code))
    const bounds = isTrusted ? boundsOf(hasGaps) : undefined
    const range =
      bounds === undefined
        ? null
        : { leastKWh: exactText(bounds.least), mostKWh: bounds.most === undefined ? null : exactText(bounds.most) }
    // A charge without an end does not make the completed charges undecided.
    const undecided = against[basis] ?? lack ?? own.find((it) => it.code !== 'end-missing' || steps.length === 0)?.code
    const common = { register, basis, range, charges, missingRecords }
    if (undecided !== undefined) return { ...common, kWh: null, undecided, first: null, last: null, steps: [] }
    return {
      ...common,
      kWh: exactText(sumOf(steps.map(riseOf))),
      undecided: null,
      first: shown(steps[0]?.[0]),
      last: shown(steps.at(-1)?.[1]),
      steps: steps.map((step) => [step[1].timeMs, exactText(riseOf(step))]),
    }
  })
}

const shown = (value: Value | undefined): SeriesEnergy['first'] =>
  value === undefined ? null : { timeMs: value.timeMs, kWh: exactText(value.kWh) }
