import { versionText } from '../../../metrology/formats/firmware.ts'
import type { ApprovalNotice } from '../../records/index.ts'
import { usersOf } from '../series/circumstances.ts'
import type { SeriesCharge, SeriesEnergy } from '../series/energy.ts'
import type { Period, SeriesFinding, SeriesFindingCode } from '../series/findings.ts'
import { mixesDirections, type SeriesSum } from '../series/sum.ts'
import type { SeriesVerdict } from '../series/verdict.ts'
import { findingText, weightOf } from './finding-text.ts'
import { billText, isOpen, type Outcome, rangeText, sentenceOf } from './sentence.ts'
import type { Wording } from './wording.ts'

/** Puts the verdict on a series into words. The CLI, its HTML page and the verification page all show these texts. */

type Row = readonly [label: string, text: string]

export interface BillReport {
  /** The overall result. `open` means that nothing contradicts the bill, but something is incomplete or undecided. */
  readonly tone: 'good' | 'bad' | 'open'
  /** The verdict as a headline. It is one sentence, followed by an explanation if the bill is undecided. */
  readonly sentence: string
  /** What the findings mean for the energy, or `undefined` if there is nothing to point out. */
  readonly note: string | undefined
  /** The period, the energy and the bill. */
  readonly summary: readonly Row[]
  /** What the reader can do about a bill that is not confirmed. */
  readonly advice: readonly string[]
}

export interface SeriesReport extends BillReport {
  /** Details of the meter and of the readings that were used. */
  readonly details: readonly Row[]
  /** The findings in words. If some findings are omitted, a last row with the code `null` says how many. */
  readonly findings: readonly (readonly [code: SeriesFindingCode | null, text: string])[]
  readonly notProven: readonly string[]
}

/** @param given all series given for the bill, so that the report does not ask for files that it already has */
export function seriesReport(
  verdict: SeriesVerdict,
  wording: Wording,
  given: readonly SeriesVerdict[] = [],
): SeriesReport {
  const { energy, bill, findings, instrument, serial, ofSession } = verdict
  const codes = new Set(findings.map(({ code }) => code))
  const isPart = codes.has('installed') || codes.has('exchanged')
  const energies = energy === null ? [] : [energy]
  const outcome = { ...verdict, energies, kWh: energy?.kWh ?? null, basis: energy?.basis ?? 'register', codes, isPart }
  const session = ofSession && energy?.first && energy.last && { fromMs: energy.first.timeMs, toMs: energy.last.timeMs }
  return {
    ...overall(outcome, wording),
    note: noteOf(outcome, wording),
    summary: [
      [wording.text(session ? 'session' : 'period'), periodText(session || verdict, wording)],
      ...partyRows(energy?.charges ?? [], wording),
      [wording.text('signedEnergy'), energyText(verdict, wording)],
      ...rangeRows(verdict, wording, given),
      ...billRows(outcome, wording),
      ...firmwareRows(verdict, wording),
    ],
    details: [
      [wording.text('meter'), serial === null ? instrument : wording.text('withSerial', { id: instrument, serial })],
      [wording.text('operator'), wording.organization(verdict.archive.organization)],
      [wording.text('records'), wording.text('inThisFile', { count: verdict.records })],
      ...(energy === null ? [] : readingRows(energy, ofSession, wording)),
    ],
    findings: findingRows(findings, wording),
    notProven: [
      wording.text('notMeasuring'),
      wording.text('notSigner') +
        (energy?.last && energy.basis === 'register' ? ` ${wording.text('compareDisplay')}` : ''),
      ...uncheckedApproval(verdict, wording),
      wording.text('notFinal', { time: wording.moment(verdict.archive.closedMs) }),
      ...(energy?.basis === 'transactions' ? [wording.text('notYours')] : []),
      ...(bill === null ? [] : [wording.text('notPrice')]),
    ],
  }
}

/**
 * Maximum number of firmware changes that the report on a series lists.
 * @bound changes. Beyond the limit: The others are only counted. `--json` lists all.
 */
const FIRMWARE_CHANGES_LISTED_MAX = 8

function firmwareRows({ firmwareChanges }: SeriesVerdict, wording: Wording): readonly Row[] {
  const sentences = firmwareChanges.map(({ from, to, counter }) =>
    wording.text('firmwareChanged', { from: versionText(from), to: versionText(to), counter: `${counter}` }),
  )
  // Components often share a version, and then give the same sentence.
  const all = [...new Set(sentences)]
  const count = all.length - FIRMWARE_CHANGES_LISTED_MAX
  const listed = all.slice(0, FIRMWARE_CHANGES_LISTED_MAX).join('; ')
  const more = count > 0 ? ` ${wording.text('andMore', { count })}` : ''
  return all.length === 0 ? [] : [['Firmware', listed + more]]
}

export const uncheckedApproval = ({ typeApproval }: ApprovalNotice, wording: Wording): readonly string[] =>
  typeApproval === undefined ? [] : [wording.text('notApproval', { approval: typeApproval.approval })]

/** Reports on the sum of several series. Each series also gets its own report. */
export function sumReport(sum: SeriesSum, wording: Wording): BillReport {
  const { series, kWh, bill, missing } = sum
  const codes = new Set(series.flatMap(({ findings }) => findings.map(({ code }) => code)))
  const energies = series.flatMap(({ energy }) => energy ?? [])
  const count = usersOf(energies).length
  if (count > 1) codes.add('several-users')
  const hasSessions = series.every(({ energy }) => energy?.basis === 'transactions')
  const outcome = {
    ...sum,
    energies,
    ofSession: false,
    basis: hasSessions ? 'transactions' : 'register',
    codes,
    isPart: false,
  } as const
  const signed = kWh && wording.text('inSeries', { energy: wording.kWh(kWh), count: series.length })
  const summary: Row[] = [
    [wording.text('period'), periodText(sum, wording)],
    ...partyRows(
      energies.flatMap(({ charges }) => charges),
      wording,
    ),
    [wording.text('signedEnergy'), signed ?? wording.text('notDecided')],
  ]
  if (bill?.leastKWh) summary.push([wording.text('trueEnergy'), rangeText(bill, wording)])
  const notes = [
    missing.length > 0 && wording.text('addFile', { meters: missing.join(', ') }),
    mixesDirections(series) && wording.text('mixedDirections'),
    count > 1 && findingText({ code: 'several-users', timeMs: null, count }, wording),
  ]
  const note = notes.filter(Boolean).join(' ') || undefined
  return { ...overall(outcome, wording), note, summary: [...summary, ...billRows(outcome, wording)] }
}

/**
 * Maximum number of cards, and of outlets, that the verdict on a bill lists.
 * @bound names. Beyond the limit: The others are only counted. `--json` lists all.
 */
const PARTIES_LISTED_MAX = 8

/** Returns the rows that list the cards and outlets in the signed charges. */
export function partyRows(charges: readonly SeriesCharge[], wording: Wording): readonly Row[] {
  return (['user', 'outlet'] as const).flatMap((name): readonly Row[] => {
    const all = [...new Set(charges.flatMap((it) => it[name] ?? []))]
    const count = all.length - PARTIES_LISTED_MAX
    const listed =
      all.slice(0, PARTIES_LISTED_MAX).join(', ') + (count > 0 ? ` ${wording.text('andMore', { count })}` : '')
    return all.length === 0 ? [] : [[wording.text(name === 'user' ? 'card' : name), listed]]
  })
}

/**
 * Returns a register's code for display. For OCMF's mains-side and vehicle-side registers, it adds whether the energy
 * includes the loss in the charging cable.
 */
export function registerText(register: string, wording: Wording): string {
  if (/:17[68]\.8\./.test(register)) return wording.text('withLoss', { register })
  return /:17[79]\.8\./.test(register) ? wording.text('withoutLoss', { register }) : register
}

export const overall = (outcome: Outcome, wording: Wording): Pick<BillReport, 'tone' | 'sentence' | 'advice'> => ({
  tone: toneOf(outcome),
  sentence: sentenceOf(outcome, wording),
  advice: adviceOf(outcome).map((key) => wording.text(key)),
})

const periodText = ({ fromMs, toMs }: Period, wording: Wording): string =>
  wording.text('fromUntil', { from: wording.moment(fromMs), to: wording.moment(toMs), zone: wording.zone.name })

export const billRows = ({ bill, kWh }: Outcome, wording: Wording): readonly Row[] =>
  bill === null ? [] : [[wording.text('bill'), billText(bill, kWh, wording)]]

/**
 * Maximum number of findings per code that the report on a series lists.
 * @bound findings. Beyond the limit: The others are only counted. `--json` lists all.
 */
export const SERIES_FINDINGS_LISTED_MAX = 10

export function findingRows(findings: readonly SeriesFinding[], wording: Wording): SeriesReport['findings'] {
  const counts = new Map<SeriesFindingCode, number>()
  const rows = findings.flatMap((it) => {
    const count = (counts.get(it.code) ?? 0) + 1
    counts.set(it.code, count)
    if (count > SERIES_FINDINGS_LISTED_MAX) return []
    return [[it.code, `${findingText(it, wording)} ${wording.text(weightOf(it.code))}`] as const]
  })
  const count = findings.length - rows.length
  return count === 0 ? rows : [...rows, [null, wording.text('notListed', { count })]]
}

function toneOf(outcome: Outcome): BillReport['tone'] {
  const { valid, complete, kWh, bill, codes, isPart } = outcome
  if (isOpen(outcome)) return 'open'
  if (!valid || bill?.verdict === 'differs') return 'bad'
  const isBillOpen = bill !== null && (bill.verdict === 'undecided' || isPart || codes.has('several-users'))
  return complete && kWh !== null && !isBillOpen && !codes.has('verification-expired') ? 'good' : 'open'
}

function adviceOf({
  valid,
  complete,
  ofSession,
  kWh,
  basis,
  bill,
}: Outcome): readonly Parameters<Wording['text']>[0][] {
  if (!valid) return ['askNewFile', 'askAuthority']
  const isUnconfirmed = !complete || (bill !== null && bill.verdict !== 'matches')
  const mayBeOneSession = basis === 'transactions' && kWh !== null && !ofSession && isUnconfirmed
  const first = mayBeOneSession ? (['askSession'] as const) : []
  if (bill === null || bill.verdict === 'matches') return first
  return [...first, bill.verdict === 'differs' ? 'askCorrection' : 'askNewFile', 'askAuthority']
}

function noteOf({ complete, kWh, basis, codes }: Outcome, wording: Wording): string | undefined {
  if ([...codes].every((code) => weightOf(code) === 'harmless')) return undefined
  const read = wording.text('readFindings')
  if (complete || kWh === null) return read
  if (basis === 'register') return `${wording.text('stillFixed')} ${read}`
  const usual = codes.has('record-hidden') ? `${wording.text('usualAtStation')} ` : ''
  return `${usual}${wording.text('onlyShown')} ${read}`
}

function energyText({ energy, registers, findings }: SeriesVerdict, wording: Wording): string {
  if (energy?.kWh) return wording.kWh(energy.kWh)
  const because = (cause: string): string => `${wording.text('notDecided')} ${cause}`
  if (energy === null) {
    const listed = registers.map(({ register, kWh }) => `${register || '?'} (${wording.kWh(kWh ?? '?')})`)
    return because(wording.text(listed.length === 0 ? 'noReading' : 'nameRegister', { list: listed.join(', ') }))
  }
  if (energy.undecided === 'counter-gap') return because(wording.text('gapAtBoundary'))
  const cause = findings.find(
    ({ code, register = energy.register }) => code === energy.undecided && register === energy.register,
  )
  return because(cause === undefined ? wording.text('noBoundary') : findingText(cause, wording))
}

/**
 * Returns a row with the range of the true energy and the reason for the uncertainty. Returns no row if the range adds
 * nothing to the signed energy.
 */
function rangeRows(
  { energy, findings, complete, ofSession }: SeriesVerdict,
  wording: Wording,
  given: readonly SeriesVerdict[],
): readonly Row[] {
  const range = energy?.range
  if (!range || (range.leastKWh === '0' && range.mostKWh === null)) return []
  const label = wording.text('trueEnergy')
  const others = findings.flatMap(({ instrument }) => instrument ?? [])
  if (others.length > 0) {
    const least = rangeText({ ...range, mostKWh: null }, wording)
    const meters = others.filter((id) => !given.some(({ instrument }) => instrument === id)).join(', ')
    return [[label, meters === '' ? least : `${least}. ${wording.text('addFile', { meters })}`]]
  }
  if (range.leastKWh === energy.kWh && range.mostKWh === energy.kWh) return []
  const ofSessions = complete ? 'onBoundary' : 'mayBeMissing'
  const cause = ofSession ? 'mayBeLonger' : energy.basis === 'register' ? 'offBoundary' : ofSessions
  return [[label, `${rangeText(range, wording)}. ${wording.text(cause)}`]]
}

function readingRows(energy: SeriesEnergy, ofSession: boolean, wording: Wording): readonly Row[] {
  const { register, basis, first, last, steps } = energy
  const rows: Row[] = register === '' ? [] : [[wording.text('register'), registerText(register, wording)]]
  if (first === null || last === null) return rows
  const rule = wording.text(basis === 'register' ? 'increase' : 'endsInPeriod', { count: steps.length })
  if (!ofSession) rows.push([wording.text('whatCounts'), rule])
  const reading = ({ kWh, timeMs }: typeof first): string =>
    wording.text('readingOn', { energy: wording.kWh(kWh), time: wording.moment(timeMs) })
  return [...rows, [wording.text('firstReading'), reading(first)], [wording.text('lastReading'), reading(last)]]
}
