import type { Wording } from '../../../apps/bills/index.ts'
import { type BillReport, readSeries, type SeriesVerdict, seriesPage, seriesReport } from '../../../apps/bills/index.ts'
import { toHex } from '../../../base/bytes.ts'
import { nativeSuite } from '../../../base/crypto/native.ts'
import type { LightClient } from '../../../client/light-client.ts'
import { refuseExisting, writeNewFile } from '../../../platform/new-file.ts'
import { readTextFile } from '../../../platform/whole-file.ts'
import { type Check, plainCheck } from '../../check.ts'
import { readQuestion, wordingOf } from '../../options/bill-period.ts'
import { failUnless, printJson, printResult, say } from '../../output.ts'
import { indent, wrap } from '../../table.ts'
import type { VerifyOptions } from './options.ts'

/** Verifies a series, compares it with the bill, and prints the verdict. */
export async function printSeries(text: string, flags: VerifyOptions, check: Check = plainCheck(flags)): Promise<void> {
  const { billed, register, serial, outlet, user, page, json } = flags
  const question = readQuestion(flags)
  refuseExisting(page)
  const proof = flags.proof === undefined ? undefined : readTextFile(flags.proof)
  const { light } = check
  const verdict = await readSeries(light, nativeSuite, text, {
    ...question,
    billed,
    register,
    serial,
    outlet,
    user,
    proof,
  })
  const more = check.finish()
  if (page !== undefined) {
    writeNewFile(page, seriesPage(verdict, wordingOf(flags, flags.language), light, flags))
    say(`page written to ${page}`)
  }
  const { valid, bill } = verdict
  // Do not build the text report for JSON output, because detecting the machine's time zone is slow.
  if (json === true) printJson({ kind: 'series', ...seriesJson(verdict), ...more })
  else printResult(false, undefined, seriesText(verdict, wordingOf(flags), light))
  failUnless(valid && (bill === null || bill.verdict === 'matches'))
}

export const seriesJson = (verdict: SeriesVerdict): object => ({
  ...verdict,
  energy: verdict.energy && { ...verdict.energy, steps: undefined },
})

export const BILL = {
  matches: 'the bill matches',
  differs: 'the bill DIFFERS',
  undecided: 'the bill is NOT DECIDED',
} as const

const LABEL_WIDTH = 16

type Titled = Pick<SeriesVerdict, 'valid' | 'complete' | 'bill'>

export function seriesText(
  verdict: SeriesVerdict,
  wording: Wording,
  { genesis, networkId }: LightClient,
  given: readonly SeriesVerdict[] = [],
): string {
  const report = seriesReport(verdict, wording, given)
  return reportText(verdict, report, [
    ...report.details,
    ['network', `${genesis.network}, id ${toHex(networkId)}`],
    ...report.findings.map(([code, text]) => ['finding', code === null ? text : `${code}: ${text}`] as const),
    ...report.notProven.map((text) => ['not proven', text] as const),
  ])
}

export function reportText(
  { valid, complete, bill }: Titled,
  report: BillReport,
  more: BillReport['summary'] = [],
): string {
  const failure = report.tone === 'open' ? 'NOT DECIDED' : 'NOT VALID'
  const state = !valid ? failure : complete ? 'valid and complete' : 'valid, but INCOMPLETE'
  return titledReport(state, bill, report, more)
}

/** @param state the verdict on the file, in a few words */
export function titledReport(
  state: string,
  bill: Titled['bill'],
  report: BillReport,
  more: BillReport['summary'],
): string {
  const title = bill === null ? state : `${state}; ${BILL[bill.verdict]}`
  const rows = [...report.summary, ...report.advice.map((text) => ['what to do', text] as const), ...more]
  const lines = rows.map(([label, text]) => {
    const value = indent(wrap(text, 98 - LABEL_WIDTH), ' '.repeat(LABEL_WIDTH)).trimStart()
    return `${label.toLowerCase().padEnd(LABEL_WIDTH)}${value}`
  })
  return `${title}\n${indent([wrap(`${report.sentence} ${report.note ?? ''}`.trim(), 98), '', ...lines].join('\n'))}`
}
