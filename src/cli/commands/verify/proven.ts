import { verifyExport, verifyLogExport, verifyReceipt } from '../../../apps/evidence/index.ts'
import { linesOf } from '../../../apps/export/index.ts'
import { resultSigner } from '../../../apps/records/index.ts'
import type { ReceiptSummary } from '../../../apps/verdicts/index.ts'
import { fileText, textLines } from '../../../base/file-text.ts'
import { signedTimeOfReceipt } from '../../../entries/client.ts'
import { writeNewFile } from '../../../platform/new-file.ts'
import { readTextFile } from '../../../platform/whole-file.ts'
import { type Check, plainCheck } from '../../check.ts'
import { verificationPage } from '../../files/verification-page.ts'
import { failUnless, printResult, say, usage } from '../../output.ts'
import { columns, indent } from '../../table.ts'
import { receiptText } from '../../text/receipt-text.ts'
import { signedTimeText, verdictRows } from '../../text/verdict-text.ts'
import { printExport } from './block-export.ts'
import type { Evidence } from './evidence-file.ts'
import type { VerifyOptions } from './options.ts'

/** Checks the proofs in a file against the network's genesis, and prints the verdict. */
export async function printProven(
  {
    kind,
    bytes,
  }: Exclude<Evidence, { readonly kind: 'ledger' | 'records' | 'certificate' | 'series' | 'smart-meter-export' }>,
  path: string,
  options: VerifyOptions,
  check: Check = plainCheck(options),
): Promise<void> {
  const text = bytes === undefined ? '' : fileText(bytes)
  if (kind === 'batch-record' || kind === 'fleet-record') {
    return (await import('../meter/batch.ts')).printBatchRecord(text, options, kind, check)
  }
  const { light } = check
  switch (kind) {
    case 'receipt':
      return printReceipt(check, text, options)
    case 'state':
      return (await import('./state.ts')).printState(check, text, options)
    case 'log-export': {
      const { printLogExport } = await import('../log/entries.ts')
      return printLogExport(options.json, verifyLogExport(light, text), { kind, valid: true, ...check.finish() })
    }
    case 'divergence':
      return await (await import('./divergence.ts')).printDivergence(light.genesis, text, options.json)
    case 'block-export': {
      const lines = () => (bytes === undefined ? linesOf(path) : textLines(text))
      const summary = { kind, ...(await verifyExport(light, lines, path)) }
      return printExport(options.json, summary)
    }
  }
}

/** A receipt alone does not even show whether the instrument has a type approval. */
const NO_APPROVAL = ['approval', 'not checked; `etalon meter show` checks it online'] as const

function printReceipt(check: Check, text: string, { proof: name, page, json }: VerifyOptions): void {
  const proof = name === undefined ? undefined : { name, text: readTextFile(name) }
  const { light } = check
  const verdict = verifyReceipt(light, text, proof)
  const { valid, status, reformatted, verdicts } = verdict
  if (proof !== undefined && verdicts === undefined) {
    const remedy = 'Omit it. For a record in a batch, use `etalon meter check-record`.'
    throw usage('--proof applies only to receipts for anchored records, and for results of signed raw data', remedy)
  }
  const more = check.finish()
  const isResult = resultSigner(verdict) !== undefined
  const title = !valid
    ? verdicts?.legal.verdict === 'undecided'
      ? `NOT DECIDED: ${verdicts.legal.undecided === 'dated-after-proof' ? 'the record is dated after its proof' : 'the time zone of the record is not signed'}`
      : `NOT VALID: the key was not entitled to sign the ${isResult ? 'raw data' : 'record'}`
    : status === 'done'
      ? 'valid'
      : 'valid receipt of a refused transaction'
  const rows =
    verdicts === undefined
      ? unprovenRows(verdict)
      : [...(isResult ? [] : [['measured', signedTimeText(signedTimeOfReceipt(verdict))]]), ...verdictRows(verdicts)]
  const whole = [
    `${title}${reformatted ? ' (reformatted, contents proven)' : ''}`,
    receiptText(light.genesis, verdict, soleSignerRows(verdict)),
    ...(rows.length === 0 ? [] : [indent(columns([...rows, ...(verdicts && !proof ? [NO_APPROVAL] : [])]))]),
  ]
  if (page !== undefined) {
    writeNewFile(page, verificationPage(JSON.stringify(light.genesis), text, proof?.text))
    say(`page written to ${page}`)
  }
  printResult(json, { ...verdict, ...more }, whole.join('\n'))
  failUnless(valid)
}

function soleSignerRows({ soleSigner, soleLinkSigner: link }: ReceiptSummary): readonly (readonly [string, string])[] {
  const warnings: string[] = []
  if (soleSigner !== undefined)
    warnings.push(`only ${soleSigner} certified this receipt, so its keys alone could have forged it`)
  if (link !== undefined) {
    const step = `only ${link.organization} certified the change to view ${link.view}`
    warnings.push(`${step}, so its keys alone could have invented the signers above`)
  }
  return warnings.map((text) => ['warning', text])
}

/** Returns a row that states what a batch's receipt does not prove. */
function unprovenRows({ events }: ReceiptSummary): readonly (readonly [string, string])[] {
  if (events.some(({ name }) => name === 'pki/records-anchored')) {
    return [['not checked', 'the signatures and counters of the records in the batch; verify the proof of each record']]
  }
  if (!events.some(({ name }) => name === 'pki/batch-anchored')) return []
  return [['not checked', 'the signatures of the records in the batch; see `etalon meter check-record`']]
}
