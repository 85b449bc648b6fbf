import type { BillVerdict } from '../series/bill.ts'
import type { SeriesEnergy } from '../series/energy.ts'
import { isUndecided, type SeriesFindingCode } from '../series/findings.ts'
import type { SeriesVerdict } from '../series/verdict.ts'
import type { Wording } from './wording.ts'

/** The sentences that state a verdict on a bill. */

/** The fields shared by verdicts on a single series and on a sum of several. */
export interface Outcome extends Pick<SeriesVerdict, 'valid' | 'complete' | 'ofSession' | 'bill'> {
  readonly kWh: string | null
  readonly energies: readonly SeriesEnergy[]
  readonly basis: 'register' | 'transactions'
  readonly codes: ReadonlySet<SeriesFindingCode>
  /** Whether the energy covers only the part of the period in which the meter was installed. */
  readonly isPart: boolean
}

export const isOpen = ({ codes }: Outcome): boolean => isUndecided([...codes].map((code) => ({ code })))

export function sentenceOf(outcome: Outcome, wording: Wording): string {
  const { valid, complete, ofSession, kWh, bill, codes } = outcome
  if (isOpen(outcome)) return wording.text('proofTooOld')
  if (!valid)
    return wording.text(codes.has('bad-signature') || codes.has('not-checked') ? 'badSignatures' : 'notEntitled')
  if (kWh === null) return withoutEnergy(outcome, wording)
  const values = {
    billed: billedText(bill, wording),
    shown: wording.text(outcome.basis === 'transactions' && !ofSession ? 'transactions' : 'readings'),
    energy: outcome.isPart ? wording.text('ofPart', { energy: wording.kWh(kWh) }) : wording.kWh(kWh),
  }
  if (bill?.verdict === 'undecided')
    return `${wording.text('undecided', values)} ${undecidedText(bill, outcome.energies, wording)}`
  const differs = bill?.verdict === 'differs'
  if (ofSession)
    return wording.text(bill === null ? 'sessionHas' : differs ? 'sessionDiffers' : 'sessionMatches', values)
  const start = wording.text(bill === null ? 'addsUp' : differs ? 'differs' : 'matches', values)
  if (complete) return start + (differs ? '.' : wording.text('andComplete'))
  const cause = codes.has('record-hidden') ? wording.text('hides') : ''
  return `${start}${wording.text(differs ? 'andIncomplete' : 'butIncomplete')}${cause}.`
}

function withoutEnergy({ complete, bill }: Outcome, wording: Wording): string {
  const billed = billedText(bill, wording)
  if (bill?.verdict === 'differs') return wording.text('differsFromRange', { billed, range: rangeText(bill, wording) })
  const result = wording.text(bill === null ? 'noEnergy' : 'unchecked', { billed })
  return wording.text(complete ? 'completeBut' : 'incompleteAnd', { result })
}

/** Formats the billed amount. If its separator could mark either decimals or thousands, both values are shown. */
export function billedText(bill: BillVerdict | null, wording: Wording): string {
  const decimal = wording.kWh(bill?.billedKWh ?? '')
  if (bill?.asThousandsKWh === undefined) return decimal
  return wording.text('eitherAmount', { decimal, thousands: wording.kWh(bill.asThousandsKWh) })
}

export function rangeText({ leastKWh, mostKWh }: Pick<BillVerdict, 'leastKWh' | 'mostKWh'>, wording: Wording): string {
  const least = leastKWh ?? '0'
  if (mostKWh === null) return wording.text('atLeast', { energy: wording.kWh(least) })
  if (least === mostKWh) return wording.kWh(least)
  return wording.text('between', { least: wording.number(least), most: wording.kWh(mostKWh) })
}

/** Explains why a bill that differs from the signed energy may still be correct. */
export function undecidedText(bill: BillVerdict, energies: readonly SeriesEnergy[], wording: Wording): string {
  const { billedKWh, leastKWh, mostKWh } = bill
  if (bill.asThousandsKWh !== undefined) return wording.text('thousands')
  const isBroken = energies.some(({ charges }) => charges.some(({ whole }) => !whole))
  const lack = isBroken ? ` ${wording.text('askNeighbours')}` : ''
  if (leastKWh === null || (leastKWh === '0' && mostKWh === null)) return wording.text('noLimits') + lack
  const range = rangeText(bill, wording)
  const exact = leastKWh === mostKWh ? wording.text('exactly', { energy: range }) : range
  const isOutside = Number(billedKWh) < Number(leastKWh) || (mostKWh !== null && Number(billedKWh) > Number(mostKWh))
  return wording.text('trueEnergyIs', { range: exact }) + (isOutside ? ` ${wording.text('onlyRounding')}` : lack)
}

/** Describes how a billed amount compares with the signed energy. */
export function billText(bill: BillVerdict, signedKWh: string | null, wording: Wording): string {
  const { verdict, differenceKWh } = bill
  const billed = billedText(bill, wording)
  if (bill.asThousandsKWh !== undefined) return wording.text('billAmbiguous', { billed })
  if (differenceKWh === null) return wording.text(signedKWh === null ? 'billUnchecked' : 'billPossible', { billed })
  if (verdict === 'matches') return wording.text(differenceKWh === '0' ? 'billExact' : 'billRounded', { billed })
  const energy = wording.kWh(differenceKWh.replace('-', ''))
  const amount = signedKWh === null ? wording.text('atLeast', { energy }) : energy
  return wording.text(differenceKWh.startsWith('-') ? 'billLess' : 'billMore', { billed, amount })
}
