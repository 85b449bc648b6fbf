import type { BillVerdict } from '../../client/series/bill.js'
import type { SeriesEnergy } from '../../client/series/energy.js'
import type { SeriesFinding, SeriesFindingCode } from '../../client/series/findings.js'
import type { SeriesVerdict } from '../../client/series/verdict.js'
import { counted, findingText } from './finding-text.js'
import { type LocalZone, momentText } from './local-time.js'

/** The verdict on a series in words. The command, its page and the verification page all show these texts. */

type Row = readonly [label: string, text: string]

export interface SeriesReport {
  /** `open`: nothing is contradicted, but something is incomplete or undecided. */
  readonly tone: 'good' | 'bad' | 'open'
  /** The verdict in one sentence. */
  readonly sentence: string
  /** What the findings mean for the energy, if there are any. */
  readonly note: string | undefined
  /** The period, the energy and the bill. */
  readonly summary: readonly Row[]
  /** The meter, and the readings that count. */
  readonly details: readonly Row[]
  /** The code is `null` in a last row that counts the findings which are left out. */
  readonly findings: readonly (readonly [code: SeriesFindingCode | null, text: string])[]
  readonly notProven: readonly string[]
}

export function seriesReport(verdict: SeriesVerdict, zone: LocalZone): SeriesReport {
  const { fromMs, toMs, energy, bill, findings } = verdict
  const at = (timeMs: number): string => momentText(timeMs, zone)
  return {
    tone: toneOf(verdict),
    sentence: sentenceOf(verdict),
    note: noteOf(verdict),
    summary: [
      ['Period', `${at(fromMs)} until ${at(toMs)} (time zone ${zone.name})`],
      ['Signed energy', energyText(verdict, zone)],
      ...rangeRows(verdict),
      ...(bill === null ? [] : [['Bill', billText(bill, energy?.kWh ?? null)] as const]),
    ],
    details: [
      ['Meter', `${verdict.instrument}${verdict.serial === null ? '' : `, serial number ${verdict.serial}`}`],
      ['Operator', verdict.archive.organization],
      ['Signed records', `${verdict.records} in this file`],
      ...(energy === null ? [] : readingRows(energy, at)),
    ],
    findings: findingRows(findings, zone),
    notProven: [
      'That the meter measured correctly. A signature shows only what the meter reported.',
      `That the meter itself signed. Somebody with its secret key could forge readings that all fit together.${energy?.last ? " Compare the last reading with the meter's display, which must not show less." : ''}`,
      `That the operator added no records for this period after ${at(verdict.archive.closedMs)}, the last closing of its books in this file. A newer file would show them, and a later withdrawal of the meter's key.`,
      ...(energy?.basis === 'transactions'
        ? ['That the transactions are yours. Compare their days with your own.']
        : []),
      ...(bill === null ? [] : ['That the price on the bill is right. Only the energy is compared.']),
    ],
  }
}

/**
 * Findings with the same code that the text and the pages of a series list.
 * @limit findings: The others are only counted. `--json` has all.
 */
export const SERIES_FINDINGS_LISTED_MAX = 10

function findingRows(findings: readonly SeriesFinding[], zone: LocalZone): SeriesReport['findings'] {
  const counts = new Map<SeriesFindingCode, number>()
  const rows = findings.flatMap((it) => {
    const count = (counts.get(it.code) ?? 0) + 1
    counts.set(it.code, count)
    return count > SERIES_FINDINGS_LISTED_MAX ? [] : [[it.code, findingText(it, zone)] as const]
  })
  const rest = findings.length - rows.length
  return rest === 0 ? rows : [...rows, [null, `Not listed: ${counted(rest, 'more finding')} like these.`]]
}

function toneOf({ valid, complete, energy, bill, findings }: SeriesVerdict): SeriesReport['tone'] {
  if (!valid || bill?.verdict === 'differs') return 'bad'
  const isOpen = ({ code }: SeriesFinding): boolean =>
    code === 'verification-expired' || (bill !== null && (code === 'installed' || code === 'exchanged'))
  if (bill?.verdict === 'undecided' || findings.some(isOpen)) return 'open'
  return complete && typeof energy?.kWh === 'string' ? 'good' : 'open'
}

function sentenceOf({ valid, complete, energy, bill, findings }: SeriesVerdict): string {
  if (!valid) {
    return findings.some(({ code }) => code === 'bad-signature' || code === 'not-checked')
      ? 'The file is not valid: it has records without a valid signature of the meter.'
      : 'The file is not valid: all signatures are good, but the meter made some while it was not approved, or after it was exchanged.'
  }
  if (energy === null || energy.kWh === null) {
    if (bill?.verdict === 'differs') {
      return `The bill differs: it states ${bill.billedKWh} kWh, but the signed readings allow only ${rangeText(bill)}.`
    }
    const result =
      bill === null ? 'they do not decide the energy' : `the billed ${bill.billedKWh} kWh cannot be checked`
    return `The signed readings are ${complete ? 'complete, but' : 'incomplete, and'} ${result}.`
  }
  const isPart = findings.some(({ code }) => code === 'installed' || code === 'exchanged')
  const signed = `${energy.kWh} kWh${isPart ? ' for the part of the period in which this meter was in place' : ''}`
  const shown = energy.basis === 'transactions' ? 'signed transactions' : 'signed readings'
  const isHiding = findings.some(({ code }) => code === 'record-hidden')
  const lack = isHiding ? 'the file is incomplete: it hides other records' : 'the file is incomplete'
  if (bill?.verdict === 'differs') {
    return `The bill differs: it states ${bill.billedKWh} kWh, but the ${shown} add up to ${signed}${complete ? '' : `, and ${lack}`}.`
  }
  if (bill?.verdict === 'undecided') {
    return `The bill is not decided: it states ${bill.billedKWh} kWh, and the ${shown} add up to ${signed}. ${undecidedText(bill)}`
  }
  const found = bill === null ? `The ${shown} add up to ${signed}` : `The bill matches the ${shown} of ${signed}`
  return `${found}, ${complete ? 'and no record is missing' : `but ${lack}`}.`
}

function noteOf({ complete, energy, findings }: SeriesVerdict): string | undefined {
  if (findings.length === 0) return undefined
  const read = 'Please read the findings below.'
  if (complete || typeof energy?.kWh !== 'string') return read
  if (energy.basis === 'register') return `The first and the last reading still fix the energy. ${read}`
  const isHiding = findings.some(({ code }) => code === 'record-hidden')
  return `${isHiding ? 'That is usual at a station that others use too. ' : ''}Only the transactions shown are counted. ${read}`
}

function energyText({ energy, registers, findings }: SeriesVerdict, zone: LocalZone): string {
  if (energy === null) {
    if (registers.length === 0) return 'Not decided. No record that counts has a reading of energy.'
    const listed = registers.map(({ register, kWh }) => `${register || 'unnamed'} (${kWh ?? 'undecided'} kWh)`)
    return `Not decided. Name one of the meter's registers: ${listed.join(', ')}.`
  }
  if (energy.kWh !== null) return `${energy.kWh} kWh`
  if (energy.undecided === 'counter-gap')
    return 'Not decided. Records are missing at the begin or the end of the period.'
  const cause = findings.find(
    ({ code, register = energy.register }) => code === energy.undecided && register === energy.register,
  )
  return `Not decided. ${cause === undefined ? 'The register has no reading for the begin or the end of the period.' : findingText(cause, zone)}`
}

type Range = Pick<BillVerdict, 'leastKWh' | 'mostKWh'>

export function rangeText({ leastKWh, mostKWh }: Range): string {
  if (mostKWh === null) return `at least ${leastKWh} kWh`
  return leastKWh === mostKWh ? `${leastKWh} kWh` : `${leastKWh} to ${mostKWh} kWh`
}

/** Says why a bill that is not the signed energy may still be right. */
export function undecidedText(bill: BillVerdict): string {
  const { billedKWh, leastKWh, mostKWh } = bill
  if (leastKWh === null) return 'The readings around the period set no limits to the true energy.'
  // Only an amount that may have separated thousands is undecided far below the range.
  if (Number(billedKWh) * 100 < Number(leastKWh))
    return 'The amount fits only if its point separates thousands. Write it without one.'
  return `The true energy is ${leastKWh === mostKWh ? 'exactly ' : ''}${rangeText(bill)}.`
}

/** Gives the range if it says more than the signed energy, with what would narrow it. */
function rangeRows({ energy, findings, complete }: SeriesVerdict): readonly Row[] {
  const range = energy?.range
  const others = findings.flatMap(({ instrument }) => instrument ?? [])
  if (!range) return []
  if (others.length > 0)
    return [['True energy', `at least ${range.leastKWh} kWh. Add the file of ${others.join(' and ')}.`]]
  if (range.leastKWh === energy.kWh && range.mostKWh === energy.kWh) return []
  const cause =
    energy.basis === 'register'
      ? 'The meter has no reading exactly at the begin or the end of the period.'
      : complete
        ? 'A transaction lies on a boundary of the period, or the register also rises outside transactions.'
        : 'Transactions may be missing from the file.'
  return [['True energy', `${rangeText(range)}. ${cause}`]]
}

/** Says how a billed amount relates to the signed energy. */
export function billText({ billedKWh, verdict, differenceKWh }: BillVerdict, signedKWh: string | null): string {
  if (differenceKWh === null)
    return `${billedKWh} kWh, which ${signedKWh === null ? 'cannot be checked' : 'may be right'}`
  if (verdict === 'matches')
    return `${billedKWh} kWh, ${differenceKWh === '0' ? 'exactly as signed' : 'as signed after rounding'}`
  const amount = `${signedKWh === null ? 'at least ' : ''}${differenceKWh.replace('-', '')} kWh`
  return `${billedKWh} kWh, which is ${amount} ${differenceKWh.startsWith('-') ? 'less' : 'more'} than signed`
}

function readingRows(energy: SeriesEnergy, at: (timeMs: number) => string): readonly Row[] {
  const { register, basis, first, last, steps } = energy
  const of = register === '' ? 'the register' : `register ${register}`
  if (first === null || last === null) return register === '' ? [] : [['Register', register]]
  const rule =
    basis === 'register'
      ? `The increase of ${of} from the first reading to the last`
      : `${counted(steps.length, 'transaction')} with an end in the period, on ${of}`
  return [
    ['What counts', rule],
    ['First reading', `${first.kWh} kWh on ${at(first.timeMs)}`],
    ['Last reading', `${last.kWh} kWh on ${at(last.timeMs)}`],
  ]
}
