import { verifyRecords } from '../../../apps/evidence/index.ts'
import { readQuestion } from '../../options/bill-period.ts'
import { givenKeys } from '../../options/public-keys.ts'
import { failUnless, printResult, say } from '../../output.ts'
import { textOf } from '../meter/verify-offline.ts'
import type { Evidence } from './evidence-file.ts'
import type { VerifyOptions } from './options.ts'
import { billCard, chargeDetailCard } from './records-bill.ts'

/** Verifies a signed record or a container of them, and prints the verdicts. */
export function printRecords(
  { bytes, wrappers }: Extract<Evidence, { kind: 'records' }>,
  options: VerifyOptions,
): void {
  const verdict = verifyRecords(bytes, givenKeys(options), { ...options, session: readQuestion(options).session })
  const { valid, accepted, records, bill, chargeDetails = [] } = verdict
  const bills = [...(bill === undefined ? [] : [billCard(bill)]), ...chargeDetails.map(chargeDetailCard)]
  const text = records.map((record) => textOf(record, options)).join('\n')
  printResult(
    options.json,
    { kind: 'records', ...verdict, wrappers },
    [...bills, text || 'the container has no records'].join('\n'),
  )
  const open = chargeDetails.filter((it) => it.verdict === 'undecided' && !it.cancelled).length
  if (valid && open > 0 && options.strict !== false) {
    const records = open === 1 ? '1 charge detail record is' : `${open} charge detail records are`
    say(`${records} not decided, which fails the check; pass --no-strict to accept undecided records`)
  }
  failUnless(accepted)
}
