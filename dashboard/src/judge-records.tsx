import {
  billRows,
  type ChargeDetailVerdict,
  compareBill,
  compareChargeDetails,
  energiesIn,
  exactText,
  findingRows,
  overall,
  ownZone,
  parseBilled,
  partyRows,
  registerText,
  total,
  Wording,
  withoutMatch,
} from '../../src/apps/bills/index.ts'
import { type Checked, checkAll, fileKeysOf } from '../../src/apps/records/index.ts'
import { nobleSuite } from '../../src/base/crypto/index.ts'
import type { ChargeDetail } from '../../src/metrology/formats/containers/charge-detail.ts'
import { isProblem } from '../../src/metrology/formats/frozen/problem.ts'
import { IS_GOOD, type JudgedSeries, type SeriesJudge } from './judge-series.tsx'
import { type BillQuestion, choicesOf } from './parts/bill-form.tsx'
import { Card } from './parts/card.tsx'
import { Fields } from './parts/fields.tsx'
import { Sentences } from './parts/series.tsx'
import type { Sentence } from './parts/verdict.tsx'
import { currentLanguage } from './texts.ts'
import { typedKeys } from './typed-keys.ts'
import { t } from './verify-texts.ts'

/** Gives the verdict on a plain file of signed records, as `etalon verify --billed` does. It needs no network. */

export function recordsJudge(text: string): SeriesJudge {
  const wording = new Wording(currentLanguage(), ownZone())
  return async (question) => {
    const details = new Set<ChargeDetail>()
    let checked: readonly Checked[]
    try {
      checked = checkAll(nobleSuite, text, typedKeys(question.publicKey), details)
    } catch {
      return { sentence: { text: t('needsMeterKey') } }
    }
    if (
      checked.some(({ record, verdict }) => record && verdict.key === null && verdict.cryptographic.verdict !== 'bad')
    )
      return { sentence: { text: t('needsMeterKey') } }
    if (checked.some(({ record }) => record?.signer === undefined)) {
      return { sentence: { isGood: false, text: wording.text('badSignatures') } }
    }
    const fileKeys = fileKeysOf(checked.map(({ verdict }) => verdict))
    const unconfirmed = new Set(fileKeys.filter((key) => !question.confirmedKeys?.includes(key)))
    const judged = judgeEnergy(checked, question, unconfirmed.size === 0, wording)
    const sentence = withChargeDetails(judged.sentence, compareChargeDetails(details, checked, unconfirmed))
    return { ...judged, sentence, fileKeys }
  }
}

/** A file is not shown as good unless its charge detail records match, because each of them is a bill. */
function withChargeDetails(sentence: Sentence, verdicts: readonly ChargeDetailVerdict[]): Sentence {
  const countOf = (wanted: string): number => verdicts.filter((it) => it.verdict === wanted && !it.cancelled).length
  const counts = { differing: countOf('differs'), open: countOf('undecided'), all: verdicts.length }
  if (sentence.isGood !== false && counts.differing > 0)
    return { isGood: false, text: t('chargeRecordsDiffer', counts), note: sentence.text }
  return sentence.isGood === true && counts.open > 0
    ? { text: t('chargeRecordsOpen', counts), note: sentence.text }
    : sentence
}

function judgeEnergy(
  checked: readonly Checked[],
  question: BillQuestion,
  isConfirmed: boolean,
  wording: Wording,
): JudgedSeries {
  const billed = question.billed === undefined ? undefined : parseBilled(question.billed)
  const found = energiesIn(checked, question, billed)
  const undecided = { text: t('keyUndecided'), note: t('onlyStatedKey') }
  if (isProblem(found)) return { sentence: isConfirmed ? { text: t('noWholeCharge') } : undecided }
  const energies = found.map(({ energy }) => energy)
  const charges = energies.flatMap((it) => it.charges)
  const findings = found.flatMap((it) => it.findings)
  const signed = total(energies, 'kWh')
  const ofSession = charges.length === 1
  const bill = billed === undefined ? null : compareBill(billed, energies)
  const outcome = {
    ...({ valid: true, isPart: false, basis: 'transactions', energies, ofSession } as const),
    // A plain file cannot prove that it contains all of a bill's charges.
    complete: ofSession,
    kWh: signed === undefined ? null : exactText(signed),
    bill: isConfirmed || bill === null ? bill : withoutMatch(bill),
    codes: new Set(findings.map(({ code }) => code)),
  }
  const { tone, sentence, advice } = overall(outcome, wording)
  const isDecided = isConfirmed || bill?.verdict === 'differs'
  const sessions = choicesOf(charges, wording)
  const rows = [
    ...(ofSession ? sessions : []).map(
      ({ label }) => [wording.text('session'), `${label} (${wording.zone.name})`] as const,
    ),
    ...partyRows(charges, wording),
    ...billRows(outcome, wording),
    ...found.flatMap(({ key, energy }) => [
      [wording.text('register'), registerText(energy.register, wording)] as const,
      [t('meterKey'), key] as const,
    ]),
  ]
  const details = (
    <div class="bill-report">
      <Card title={t('signedEnergy')}>
        <Fields of={rows} />
      </Card>
      <Sentences title={wording.text('advice')} of={isDecided ? advice : []} />
      <Sentences title={wording.text('findings')} of={findingRows(findings, wording).map(([, it]) => it)} />
    </div>
  )
  const note = t(isConfirmed ? 'withoutLedger' : 'onlyStatedKey')
  return {
    sentence: isDecided ? { ...IS_GOOD[tone], text: sentence, note } : undecided,
    details,
    sessions,
  }
}
