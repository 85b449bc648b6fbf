import { type BillReport, uncheckedApproval } from '../reports/report.ts'
import { billedText, billText, rangeText, undecidedText } from '../reports/sentence.ts'
import type { Wording } from '../reports/wording.ts'
import { TEXTS } from './texts.ts'
import type { SmartMeterVerdict } from './verdict.ts'

/**
 * Puts the verdict on a smart meter gateway export into words, for the CLI, its HTML page and the verification page.
 */

type Row = BillReport['summary'][number]

/**
 * Maximum number of meters, and of registers, that the verdict on a smart meter gateway export names.
 * @bound names. Beyond the limit: The others are left out. `--json` lists all.
 */
const NAMES_LISTED_MAX = 32

/**
 * Returns whether no reading was checked, or a reading is unsigned. Neither case shows that the file was
 * tampered with.
 */
export const isUnchecked = ({ checked, problem }: SmartMeterVerdict): boolean =>
  checked.length === 0 || problem === 'unsigned'

export function smartMeterReport(
  verdict: SmartMeterVerdict,
  wording: Wording,
): BillReport & { readonly notProven: readonly string[] } {
  const { problem, meter, fromMs, toMs, checked, signatures, key, attestation, energy, bill } = verdict
  const values = {
    meters: verdict.meters.slice(0, NAMES_LISTED_MAX).join(', '),
    registers: verdict.registers.slice(0, NAMES_LISTED_MAX).join(', '),
    instrument: attestation?.instrument ?? '',
    type: attestation?.type ?? '',
    status: attestation?.status ?? '',
    endorsers: attestation?.endorsedBy.map(wording.organization).join(', ') ?? '',
    time: wording.moment(attestation?.knownAtMs ?? 0),
    count: signatures.checked - signatures.failed,
    total: signatures.total,
    failed: signatures.failed,
  }
  const own = (name: keyof typeof TEXTS): string => wording.fill(TEXTS[name], values)
  const summary: Row[] = []
  if (meter !== null) summary.push([wording.text('meter'), meter])
  if (energy !== null) summary.push([wording.text('register'), energy.register])
  if (fromMs !== null && toMs !== null) {
    const period = { from: wording.moment(fromMs), to: wording.moment(toMs), zone: wording.zone.name }
    summary.push([wording.text('period'), wording.text('fromUntil', period)])
  }
  if (energy?.kWh) summary.push([wording.text('signedEnergy'), wording.kWh(energy.kWh)])
  else if (energy?.range) summary.push([wording.text('trueEnergy'), rangeText(energy.range, wording)])
  if (bill !== null) summary.push([wording.text('bill'), billText(bill, energy?.kWh ?? null, wording)])
  const { firstFailed } = signatures
  const isListed = firstFailed === null || checked.some(({ signature }) => signature !== 'good')
  for (const { timeMs, kWh, signature } of isListed ? checked : [...checked, firstFailed]) {
    const reading = wording.text('readingOn', { energy: wording.kWh(kWh), time: wording.moment(timeMs) })
    summary.push([own('checked'), `${reading}: ${own(signature === 'good' ? 'good' : 'bad')}`])
  }
  if (signatures.total > 0 && signatures.checked === signatures.total)
    summary.push([own('signatures'), own('goodOfAll')])
  if (key !== null) summary.push([own('key'), key.key])
  for (const later of verdict.laterKeys ?? []) summary.push([own('laterKey'), later])
  const listed = [key?.key, ...(verdict.laterKeys ?? [])]
  for (const open of verdict.undecided?.keys.filter((it) => !listed.includes(it)) ?? [])
    summary.push([own('key'), open])
  if (attestation !== null) summary.push([wording.text('network'), attestation.network])
  const notProven = [own('notOthers'), own('notMeter')]
  if (attestation !== null) notProven.push(own('notLater'), ...uncheckedApproval(attestation, wording))
  if (bill !== null) notProven.push(wording.text('notPrice'))
  const advice = bill?.verdict === 'differs' ? (['askCorrection', 'askAuthority'] as const) : []
  const sentences = (): readonly string[] => {
    if (problem === null) return [sentenceOf(verdict, wording)]
    const reason = own(reasonOf(verdict, problem))
    if (key === null) return [reason]
    // Only the file vouches for its key, so its readings can contradict a bill, but not confirm it.
    if (problem === 'unconfirmed-key') return [bill?.verdict === 'differs' ? sentenceOf(verdict, wording) : reason]
    if (problem === 'unfinished') return [sentenceOf(verdict, wording), reason]
    return bill === null || bill.verdict === 'undecided' ? [reason] : [reason, sentenceOf(verdict, wording)]
  }
  return {
    tone: toneOf(verdict),
    sentence: sentences().join(' '),
    note: key === null ? undefined : own(key.source),
    summary,
    advice: advice.map((it) => wording.text(it)),
    notProven: key === null ? [] : notProven,
  }
}

function reasonOf(
  { undecided, attestation, signatures }: SmartMeterVerdict,
  problem: NonNullable<SmartMeterVerdict['problem']>,
) {
  if (problem === 'bad-signature' && signatures.failed > 1) return 'bad-signatures'
  if (undecided === undefined) return problem
  if (problem === 'not-entitled') return attestation?.undecided ?? problem
  return problem === 'several-keys' ? 'several-unconfirmed' : problem === 'other-key' ? 'not-in-proof' : problem
}

function toneOf(verdict: SmartMeterVerdict): BillReport['tone'] {
  const { valid, problem, undecided, energy, bill } = verdict
  if (bill?.verdict === 'differs') return 'bad'
  if (!valid) return isUnchecked(verdict) || undecided !== undefined || problem === 'unfinished' ? 'open' : 'bad'
  return energy?.kWh && bill?.verdict !== 'undecided' ? 'good' : 'open'
}

function sentenceOf({ energy, bill }: SmartMeterVerdict, wording: Wording): string {
  const billed = billedText(bill, wording)
  if (!energy?.kWh) {
    if (bill?.verdict === 'differs')
      return wording.text('differsFromRange', { billed, range: rangeText(bill, wording) })
    return wording.fill(TEXTS[energy?.undecided === 'value-decreasing' ? energy.undecided : 'boundary-apart'], {})
  }
  const values = { billed, shown: wording.text('readings'), energy: wording.kWh(energy.kWh) }
  if (bill?.verdict === 'undecided')
    return `${wording.text('undecided', values)} ${undecidedText(bill, [energy], wording)}`
  return `${wording.text(bill?.verdict ?? 'addsUp', values)}.`
}
