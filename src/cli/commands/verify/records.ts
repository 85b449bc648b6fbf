import { readInstrumentPublicKey } from '../../../apps/readers/instrument-key.js'
import { verifyRecords } from '../../../apps/verify/record-file.js'
import type { GivenKey } from '../../../apps/verify/signatures.js'
import { KEY_CURVES } from '../../../metrology/formats/frozen/public-key.js'
import { readQuestion } from '../../options/bill-period.js'
import { failUnless, printResult, usage } from '../../output.js'
import { textOf } from '../meter/verify-offline.js'
import type { Evidence } from './evidence-file.js'
import type { VerifyOptions } from './options.js'
import { billCard, chargeDetailCard } from './records-bill.js'

/** Verifies a signed record or a container of them, and prints the verdicts. */
export function printRecords(
  { bytes, wrappers }: Extract<Evidence, { kind: 'records' }>,
  options: VerifyOptions,
): void {
  const verdict = verifyRecords(bytes, givenKey(options), { ...options, session: readQuestion(options).session })
  const { valid, records, bill, chargeDetails = [] } = verdict
  const bills = [...(bill === undefined ? [] : [billCard(bill)]), ...chargeDetails.map(chargeDetailCard)]
  const text = records.map((record) => textOf(record, options.publicKey)).join('\n')
  printResult(
    options.json,
    { kind: 'records', ...verdict, wrappers },
    [...bills, text || 'the container has no records'].join('\n'),
  )
  const isAsBilled = bill === undefined || bill.verdict === 'matches'
  const failing = options.strict === true ? ['differs', 'undecided'] : ['differs']
  failUnless(valid && isAsBilled && !chargeDetails.some((it) => !it.cancelled && failing.includes(it.verdict)))
}

export function givenKey({ publicKey, curve: name }: VerifyOptions): GivenKey | undefined {
  const curve = KEY_CURVES.find((it) => it === name)
  if (curve !== name) throw usage(`invalid --curve "${name}"`, `Use ${KEY_CURVES.join(', ')}.`)
  return publicKey === undefined ? undefined : (pointCurve) => readInstrumentPublicKey(publicKey, curve, pointCurve)
}
