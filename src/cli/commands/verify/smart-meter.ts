import type { Wording } from '../../../apps/bills/index.ts'
import {
  beginSmartMeter,
  exportTooLarge,
  isUnchecked,
  LOCALES,
  profileText,
  readProfiles,
  SMART_METER_BYTES_MAX,
  type SmartMeterVerdict,
  smartMeterReport,
} from '../../../apps/bills/index.ts'
import { atMostEvery, fields, html, list, section, timeLeft, webPage } from '../../../apps/reporting/index.ts'
import { nativeSuite } from '../../../base/crypto/native.ts'
import { refuseExisting, writeNewFile } from '../../../platform/new-file.ts'
import { readTextFile } from '../../../platform/whole-file.ts'
import { lightOf } from '../../check.ts'
import { readBillPeriod, wordingOf } from '../../options/bill-period.ts'
import { givenKeys } from '../../options/public-keys.ts'
import { failUnless, printResult, say, usage } from '../../output.ts'
import { undecidedRows } from '../../text/undecided-text.ts'
import { type Evidence, openEvidence } from './evidence-file.ts'
import type { VerifyOptions } from './options.ts'
import { BILL, titledReport } from './series.ts'

const PROGRESS_MS = 5_000

/** Verifies exports from a smart meter gateway, compares them with the bill, and prints the verdict. */
export async function printSmartMeter(
  { kind, bytes, wrappers }: Extract<Evidence, { kind: 'smart-meter-export' }>,
  flags: VerifyOptions,
  furtherPaths: readonly string[] = [],
): Promise<void> {
  const { proof, page, trustFileKey, json } = flags
  refuseExisting(page)
  const question = { ...flags, ...readBillPeriod(flags) }
  const proofs = proof === undefined ? undefined : { light: lightOf(flags), texts: [readTextFile(proof)] }
  const exports = readProfiles(await exportTexts(bytes, furtherPaths, flags.part))
  const trusted = { given: givenKeys(flags), proofs, trustFileKey }
  const { first, finish } = beginSmartMeter(nativeSuite, exports, question, trusted)
  const [startMs, sayProgress] = [performance.now(), atMostEvery(PROGRESS_MS, say)]
  const verdict = await finish((done, all) => {
    if (done > 0) sayProgress(`${done} of ${all} signatures checked, ${timeLeft(startMs, done, all)}`)
    else if (first.bill !== null) say(`${BILL[first.bill.verdict]}; checking all ${all} signatures of the register`)
  })
  if (page !== undefined) {
    writeNewFile(page, pageOf(verdict, wordingOf(flags, flags.language)))
    say(`page written to ${page}`)
  }
  const report = smartMeterReport(verdict, wordingOf(flags))
  // The report already shows the keys.
  const steps = verdict.undecided === undefined ? [] : undecidedRows({ ...verdict.undecided, keys: [] }, '')
  const limits = [...steps, ...report.notProven.map((it) => ['not proven', it] as const)]
  printResult(json, { kind, ...verdict, wrappers }, titledReport(stateOf(verdict), verdict.bill, report, limits))
  failUnless(verdict.valid && (verdict.bill === null || verdict.bill.verdict === 'matches'))
}

async function exportTexts(first: Uint8Array, paths: readonly string[], part?: string): Promise<readonly string[]> {
  const texts = [profileText(first)]
  let size = first.length
  for (const path of paths) {
    const evidence = await openEvidence(path, part)
    if (evidence.kind !== 'smart-meter-export')
      throw usage(
        `${path} is not a smart meter gateway export`,
        'Pass a proof with --proof, and verify other files separately.',
      )
    size += evidence.bytes.length
    if (size > SMART_METER_BYTES_MAX) throw exportTooLarge()
    texts.push(profileText(evidence.bytes))
  }
  return texts
}

const BY_SOURCE = {
  attested: 'valid, and the network attests the key',
  given: 'valid for the given key',
  stated: 'valid for the key in the file',
} as const

const BY_DOUBT = {
  'not-anchored': 'the key has been revoked',
  'dated-after-proof': 'the proof is older than the readings',
} as const

function stateOf(verdict: SmartMeterVerdict): string {
  const { valid, undecided, problem, key, attestation } = verdict
  if (undecided !== undefined && attestation?.undecided !== undefined)
    return `NOT DECIDED: ${BY_DOUBT[attestation.undecided]}`
  if (undecided !== undefined)
    return `NOT DECIDED: the key ${problem === 'other-key' ? 'is not in the proof' : 'comes only from the file'}`
  if (valid && key !== null) return BY_SOURCE[key.source]
  return isUnchecked(verdict) ? 'NOT CHECKED' : 'NOT VALID'
}

function pageOf(verdict: SmartMeterVerdict, wording: Wording): string {
  const { tone, sentence, note = '', summary, advice, notProven } = smartMeterReport(verdict, wording)
  const listed = (title: 'advice' | 'notProven', texts: readonly string[]): string =>
    texts.length === 0 ? '' : section(wording.text(title), list(texts))
  const sections = [
    `<section class="${tone}"><h1>${html(sentence)}</h1><p>${html(note)}</p></section>`,
    `<section>${fields(summary)}</section>`,
    listed('advice', advice),
    listed('notProven', notProven),
    section(wording.text('checkYourself'), `<p>${wording.text('noProof')}</p>`),
  ]
  return webPage(wording.text('pageTitle', { meters: verdict.meter ?? '?' }), sections, LOCALES[wording.language])
}
