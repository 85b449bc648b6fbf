import { HOUR_MS } from '../../../base/units.ts'
import { type InstrumentRecord, statusAt } from '../../../metrology/rules/pki/key-status.ts'
import { operatorsBetween } from '../../../metrology/rules/pki/legal-life.ts'
import { causeOfStatus } from '../../../metrology/rules/pki/legal-status.ts'
import type { Counted, Counters, Stream } from './counters.ts'
import { concernsOnlyTime, namesSerial, type Register } from './energy.ts'
import type { Period, SeriesFinding, SeriesFindingCode } from './findings.ts'
import { fitsName } from './line.ts'
import type { ProvenChain } from './proof.ts'

/** Findings on the context of a series: the meter's legal status and history, its users, and what the file omits. */

/**
 * Returns the part of a period during which the instrument was installed, and a finding for each installation or
 * exchange within the period.
 */
export function periodInPlace(
  { history }: InstrumentRecord,
  asked: Period,
): { readonly inPlace: Period; readonly exchanges: readonly SeriesFinding[] } {
  let { fromMs, toMs } = asked
  const exchanges: SeriesFinding[] = []
  for (const { event, sinceMs, predecessor, successor } of history) {
    if ((event !== 'installed' && event !== 'exchanged') || sinceMs <= fromMs || sinceMs >= toMs) continue
    if (event === 'installed') fromMs = sinceMs
    else toMs = sinceMs
    exchanges.push({ code: event, timeMs: sinceMs, instrument: predecessor ?? successor ?? '' })
  }
  return { inPlace: { fromMs, toMs }, exchanges }
}

/**
 * Reports a rejection, a broken seal or a suspension, even if no record was signed while it lasted. The check covers the period,
 * extended back to the earliest record in `used`.
 */
export function legalStatusFindings(
  keys: InstrumentRecord,
  counted: readonly Counted[],
  used: readonly Counted[],
  { fromMs, toMs }: Period,
): readonly SeriesFinding[] {
  const firstMs = used.reduce((it, { timeMs }) => Math.min(it, timeMs), fromMs)
  const changes = keys.history.map(({ sinceMs }) => sinceMs).filter((timeMs) => timeMs > firstMs && timeMs < toMs)
  const times = [firstMs, ...changes.sort((a, b) => a - b)]
  const numbers = [...new Set(counted.map(({ key }) => key))]
  return (['rejected', 'seal-broken', 'suspended'] as const).flatMap((code) => {
    const timeMs = times.find((it) =>
      numbers.some((number) => causeOfStatus(keys, statusAt(keys, number, it), it) === code),
    )
    return timeMs === undefined ? [] : [{ code, timeMs }]
  })
}

/**
 * Reports hidden chain entries that could belong to the period, or could conflict with the records in `used`, from
 * which the energy is computed. An entry is judged by its time, and is also reported if its time is hidden.
 * @param counters `undefined` when judging a single session. Entries without a time are then assumed to belong to other
 * customers
 */
export function hiddenFindings(
  { hidden }: ProvenChain,
  counters: Counters | undefined,
  used: readonly Counted[],
): readonly SeriesFinding[] {
  const firstMs = used.reduce((it, { timeMs }) => Math.min(it, timeMs), counters?.firstMs ?? Number.POSITIVE_INFINITY)
  const lastMs = used.reduce((it, { timeMs }) => Math.max(it, timeMs), counters?.lastMs ?? 0)
  const within = hidden.filter((it) => (it === null ? counters !== undefined : it >= firstMs && it <= lastMs))
  return within.length === 0 ? [] : [{ code: 'record-hidden', timeMs: within[0] ?? null, count: within.length }]
}

/**
 * Checks that the series starts early enough, that it comes from the right archive for the period, and that the
 * instrument's state is at least as recent as the last closing.
 */
export function rangeFindings(
  { keys, height, provenAtMs, last, startMs }: ProvenChain,
  counted: readonly Counted[],
  { fromMs, toMs }: Period,
): readonly SeriesFinding[] {
  const findings: SeriesFinding[] = []
  const earliestMs = counted.reduce((it, { timeMs }) => Math.min(it, timeMs), fromMs)
  // Allow an extra hour, because a closing may contain records that are dated up to an hour after the closing itself.
  if (startMs !== undefined && startMs + HOUR_MS >= earliestMs) {
    findings.push({ code: 'closings-missing', timeMs: startMs })
  }
  // An organization's first archive also covers the time before it was opened, because the organization has no earlier
  // archive that could hold those records.
  const isLater = last.archive > 1 && last.openedMs > fromMs
  if (isLater || operatorsBetween(keys, fromMs, toMs).some((it) => it !== last.organization)) {
    findings.push({ code: 'other-archive', timeMs: null })
  }
  const isDatedLater = counted.some(({ timeMs }) => timeMs > provenAtMs + HOUR_MS)
  if (height < last.height || isDatedLater) findings.push({ code: 'proof-too-old', timeMs: null })
  return findings
}

/**
 * Reports a finding if the bill names a different meter, or if the charges belong to several users, because one bill
 * should cover only one user.
 * @param names the instrument's id and serial number on the ledger
 */
export function partyFindings(
  names: readonly string[],
  streams: readonly Stream[],
  registers: readonly Register[],
  serial: string | undefined,
): readonly SeriesFinding[] {
  const findings: SeriesFinding[] = []
  if (serial !== undefined && !names.some((it) => fitsName(it, serial)) && !namesSerial(streams, serial)) {
    findings.push({ code: 'other-meter', timeMs: null, serial })
  }
  const count = usersOf(registers).length
  if (count > 1) findings.push({ code: 'several-users', timeMs: null, count })
  return findings
}

/** Returns the users whose charges contribute to the signed energy. */
export const usersOf = (energies: readonly Pick<Register, 'charges'>[]): readonly string[] => [
  ...new Set(energies.flatMap(({ charges }) => charges).flatMap(({ kWh, user }) => (kWh && user) ?? [])),
]

/**
 * Returns the period from the earliest to the latest reading in the registers' steps. For a single charging session,
 * that is its duration. Both ends are 0 if there are no steps.
 */
export function spanOf(registers: readonly Register[]): Period {
  const times = registers.flatMap(({ steps }) => steps.flat().map(({ timeMs }) => timeMs)).sort((a, b) => a - b)
  return { fromMs: times[0] ?? 0, toMs: times.at(-1) ?? 0 }
}

/**
 * Findings that do not matter for a single session. They mean that other records may exist, that a record was repeated,
 * or that the meter was installed or exchanged.
 */
const ONLY_OF_PERIODS: readonly SeriesFindingCode[] = [
  'begin-unproven',
  'end-unproven',
  'counter-gap',
  'counter-restarted',
  'record-repeated',
  'closings-missing',
  'other-archive',
  'installed',
  'exchanged',
]

export const concernsSession = (finding: SeriesFinding): boolean =>
  !ONLY_OF_PERIODS.includes(finding.code) && !concernsOnlyTime(finding)
