import { toHex } from '../../base/bytes.js'
import { EtalonError } from '../../base/errors.js'
import { judgeAnchored, LightClient, readStateFile } from '../../client/index.js'
import { nativeSuite } from '../../crypto/native.js'
import type { LegalVerdict } from '../../domain/pki/record-verdict.js'
import { checking } from '../command.js'
import { readTextFile, writeNewFile } from '../files.js'
import { readInstrumentProof } from '../instrument-proof.js'
import { genesisOf } from '../network.js'
import { CheckFailed, errorDocument, failUnless, printJson, printResult, say, sayError, usage } from '../output.js'
import { type ReceiptSummary, receiptText, summarize } from '../receipt-text.js'
import { columns, escaped, indent } from '../table.js'
import { valueText } from '../value-text.js'
import { verdictRows } from '../verdict-text.js'
import { verificationPage } from '../verification-page.js'

/** Verifies a receipt file or a state file against the genesis. */
export const verify = checking('verify')
  .argument('<file>', 'receipt, or value of the state written by `etalon state --out`')
  .option('--proof <file>', 'newer file written by `etalon meter proof`, to learn of later revocations')
  .option(
    '--page <file>',
    'also write a web page that verifies the receipt offline, in any browser, with the newer proof if given',
  )
  .action((path, options) => {
    const genesis = genesisOf(options)
    const text = readTextFile(path)
    const light = new LightClient(genesis, nativeSuite)
    if (document(text).format === 'etalon-state-1') {
      verifyState(light, text, options)
      return
    }
    const read = light.readReceipt(text)
    if ('problem' in read) {
      const error = invalid(path, text, toHex(light.networkId), read.problem)
      sayError(error)
      if (options.json === true) printJson({ valid: false, error: errorDocument(error) })
      throw new CheckFailed()
    }
    const summary = summarize(genesis, light.networkId, read.proven)
    const verdicts = anchoredVerdicts(summary, light, options.proof)
    const valid = verdicts === undefined || verdicts.legal.verdict === 'entitled'
    const title = !valid
      ? 'NOT VALID: the key was not entitled to sign the record'
      : summary.status === 'done'
        ? 'valid'
        : 'valid receipt of a refused transaction'
    const form = read.isReformatted ? ' (reformatted, contents proven)' : ''
    const rows = verdicts === undefined ? unprovenRows(summary) : verdictRows(verdicts)
    const whole = [
      `${title}${form}`,
      receiptText(genesis, summary),
      ...(rows.length === 0 ? [] : [indent(columns(rows))]),
    ]
    if (options.page !== undefined) {
      const state = options.proof === undefined ? undefined : readTextFile(options.proof)
      writeNewFile(options.page, verificationPage(JSON.stringify(genesis), text, state))
      say(`page written to ${options.page}`)
    }
    const more = { reformatted: read.isReformatted, ...(verdicts === undefined ? {} : { verdicts }) }
    printResult(options.json, { valid, ...summary, ...more }, whole.join('\n'))
    failUnless(valid)
  })

/** Prints a value of the state. @throws EtalonError if its proof is invalid */
function verifyState(
  light: LightClient,
  text: string,
  { json, page, proof }: { readonly json?: true | undefined; readonly page?: string; readonly proof?: string },
): void {
  if (page !== undefined || proof !== undefined) throw usage('--page and --proof need a receipt', 'Omit them.')
  const { key, value, height } = readStateFile(light, nativeSuite.sha256, text)
  const present = value !== undefined
  const title = `valid\n  ${escaped(key)} ${present ? 'had this value' : 'was absent'} at height ${height}`
  const shown = present ? `${title}\n${indent(valueText(value))}` : title
  printResult(json, { valid: true, key, present, ...(present ? { value } : {}), height }, shown)
}

interface Verdicts {
  readonly key: number
  readonly cryptographic: { readonly verdict: string }
  readonly legal: LegalVerdict
  readonly knownAtHeight: number
  readonly quality: { readonly findings: readonly string[] }
}

/**
 * Returns the verdicts on a record that the transaction anchored. The network judged its key by the events known at
 * that height. A newer proof may include a later revocation.
 */
function anchoredVerdicts(
  summary: ReceiptSummary,
  light: LightClient,
  proof: string | undefined,
): Verdicts | undefined {
  const event = summary.events.find(({ name }) => name === 'pki/anchored')
  if (event === undefined) {
    if (proof === undefined) return undefined
    throw usage(
      '--proof belongs to receipts of anchored records',
      'Omit it. Of a batch, use `etalon meter check-record`.',
    )
  }
  const { key } = event.data as { readonly key: number }
  const { legal, cryptographic, quality } = summary.result as Pick<Verdicts, 'legal' | 'cryptographic' | 'quality'>
  const judged = { key, cryptographic, quality }
  if (proof === undefined) {
    const known = { ...legal, usages: ['measure'], invalidSinceMs: null } as const
    return { ...judged, legal: known, knownAtHeight: summary.height }
  }
  const state = readInstrumentProof(light, proof, summary.height)
  const current = judgeAnchored(state, { ...summary, timeMs: Date.parse(summary.time) })
  return { ...judged, legal: current ?? legal, knownAtHeight: state.height }
}

/** Says what the receipt of a batch does not prove. */
function unprovenRows({ events }: ReceiptSummary): readonly (readonly [string, string])[] {
  if (!events.some(({ name }) => name === 'pki/batch-anchored')) return []
  return [['not checked', 'the signatures of the records in the batch; see `etalon meter check-record`']]
}

/** Returns the reason why a receipt is invalid. */
function invalid(path: string, text: string, networkId: string, problem: string): EtalonError {
  const { format, network } = document(text)
  if (format !== 'etalon-receipt-1') {
    return new EtalonError('receipt/not-a-receipt', `${path} is not a receipt file`)
  }
  if (network !== networkId) {
    const message = `the receipt belongs to network ${String(network)}, the genesis to ${networkId}`
    return new EtalonError('receipt/other-network', message)
  }
  return new EtalonError('receipt/not-proven', problem)
}

function document(text: string): { readonly format?: unknown; readonly network?: unknown } {
  try {
    return (JSON.parse(text) ?? {}) as Readonly<Record<string, unknown>>
  } catch {
    return {}
  }
}
