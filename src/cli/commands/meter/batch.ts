import { readInstrumentState } from '../../../apps/evidence/index.ts'
import {
  demandAnchored,
  demandSigned,
  provenReceipt,
  readInstrumentSigner,
  readRecords,
} from '../../../apps/meters/index.ts'
import { outcomeOf, parseRecordFile } from '../../../apps/records/index.ts'
import { type ReceiptSummary, summarize } from '../../../apps/verdicts/index.ts'
import { toBase64 } from '../../../base/bytes.ts'
import { nativeSuite } from '../../../base/crypto/native.ts'
import { defined } from '../../../base/defined.ts'
import { timeText } from '../../../base/time-text.ts'
import {
  type BatchRecordFile,
  type BatchRecordVerdict,
  batchOf,
  type FleetRecordVerdict,
  instrumentStateKey,
  readBatchRecord,
  readFleetRecord,
  signedTimeOfRecord,
} from '../../../entries/client.ts'
import type { InstrumentRecord } from '../../../metrology/rules/pki/key-status.ts'
import type { BareRecord } from '../../../metrology/rules/pki/signed-record.ts'
import { batchStatement } from '../../../metrology/rules/pki/statements.ts'
import { refuseExisting, writeNewFile } from '../../../platform/new-file.ts'
import { readTextFile } from '../../../platform/whole-file.ts'
import { lightOf, plainCheck } from '../../check.ts'
import { checking, type OptionsOf, reading, submitting } from '../../command.ts'
import { verificationPage } from '../../files/verification-page.ts'
import { failUnless, printResult, readInteger, say } from '../../output.ts'
import { readerOf, submitCall } from '../../submit/submit-call.ts'
import { card, escaped } from '../../table.ts'
import { signedTimeText, verdictRows } from '../../text/verdict-text.ts'
import { keyNumber, NUMBER } from './options.ts'

/** Commands that anchor many records in one transaction, and prove individual records from such a batch. */

export const anchorBatch = submitting('anchor-batch')
  .description('check a file of signed records, and anchor them with one transaction')
  .argument('<instrument>', 'instrument id')
  .argument('<records>', 'file with one record per line, as printed by `etalon meter sign`')
  .option('--instrument-key <file>', "the instrument's private key (PEM), to sign the batch")
  .option('--stream <counter>', 'counter of the records: record, ocmf-T or ocmf-F')
  .option(...NUMBER)
  .action(async (instrument, path, options) => {
    const records = readRecords(path)
    const { statement } = batchOf(nativeSuite.sha256, instrument, records)
    const { instrumentKey, stream } = options
    const key = keyNumber(options.number)
    const client = readerOf(options)
    const { value } = await client.state(instrumentStateKey(instrument))
    if (value !== undefined) demandSigned(value as InstrumentRecord, records, key)
    const signature = instrumentKey && readInstrumentSigner(instrumentKey).signText(batchStatement(statement))
    const more = { ...defined({ key }), ...defined({ signature, stream }) }
    await submitCall('pki', 'anchorBatch', { ...statement, ...more }, options)
  })

const PROOF = 'file written by `etalon meter proof`'

/**
 * Extracts one record of a batch with its proof, so that a customer can verify the record without seeing the others.
 */
export const extract = reading('extract')
  .description('extract one record from a batch, with its proofs')
  .argument('<records>', 'file of the anchored records')
  .argument('<position>', 'position of the record, starting at 1')
  .requiredOption('--instrument <id>', 'instrument id')
  .requiredOption('--receipt <file>', 'receipt of the batch')
  .option('--proof <file>', `${PROOF} (default: fetch the keys from a replica)`)
  .requiredOption('--out <file>', 'output file')
  .action(async (path, indexText, options) => {
    const records = readRecords(path)
    const index = readInteger('position', indexText, 1, records.length) - 1
    refuseExisting(options.out)
    const batch = batchOf(nativeSuite.sha256, options.instrument, records)
    const receipt = readTextFile(options.receipt)
    const light = lightOf(options)
    const proven = provenReceipt(light, receipt)
    demandAnchored(path, batch.statement, proven)
    const minHeight = proven.sealed.header.height
    const instrument =
      options.proof === undefined
        ? await readerOf(options).stateFile(instrumentStateKey(options.instrument), { minHeight })
        : readTextFile(options.proof)
    if (options.proof !== undefined) readInstrumentState(light, { name: options.proof, text: instrument }, minHeight)
    const file: BatchRecordFile = {
      format: 'etalon-batch-record-1',
      record: records[index] as BareRecord,
      index,
      path: batch.path(index).map(toBase64),
      receipt,
      instrument,
    }
    const text = `${JSON.stringify(file)}\n`
    // Run the check that the recipient will run. It rejects, for example, a proof for a different instrument.
    readBatchRecord(light, nativeSuite, text)
    writeNewFile(options.out, text)
    say(`written to ${options.out}; anyone can verify it with \`etalon meter check-record\``)
  })

/** Verifies a record from a batch against the genesis. */
export const checkRecord = checking('check-record')
  .description('verify a record from an anchored batch offline: its signature, its key and the batch')
  .argument('<file>', 'file written by `etalon meter extract`')
  .option('--proof <file>', `newer ${PROOF}, to learn of later revocations`)
  .option('--page <file>', 'also write a web page that verifies the record offline, in any browser')
  .action((path, options) => printBatchRecord(readTextFile(path), options))

/** Verifies an extracted record file, and prints the verdicts. */
export function printBatchRecord(
  text: string,
  options: CheckOptions,
  kind?: string,
  check = plainCheck(options),
): void {
  const { light } = check
  const { genesis } = light
  const newer = options.proof === undefined ? undefined : readTextFile(options.proof)
  const read = kind === 'fleet-record' ? readFleetRecord : readBatchRecord
  const it = read(light, nativeSuite, text, newer)
  const valid = outcomeOf(it) === 'valid'
  const { index, anchored, ...facts } = it
  const result = {
    kind,
    ...check.finish(),
    valid,
    ...facts,
    index: index + 1,
    height: anchored.height,
    anchored: timeText(anchored.timeMs),
  }
  if (options.page !== undefined) {
    writeNewFile(options.page, verificationPage(JSON.stringify(genesis), text, newer))
    say(`page written to ${options.page}`)
  }
  const { receipt } = parseRecordFile<BatchRecordFile>(text)
  const origin = summarize(genesis, light.networkId, provenReceipt(light, receipt ?? ''))
  printResult(options.json, result, `${checkedText(it, origin)}\n${messageText(it.record.message)}`)
  failUnless(valid)
}

type CheckOptions = OptionsOf<ReturnType<typeof checking>> & { readonly proof?: string; readonly page?: string }

/** Formats a message as one line. It is quoted if it could be mistaken for a line of the verdict. */
const messageText = (message: string): string =>
  escaped(/^[^!-~]|\s\s|^valid/.test(message) ? JSON.stringify(message) : message)

const TITLES = {
  valid: 'valid',
  invalid: 'NOT VALID',
  undecided: 'NOT DECIDED',
  'not-checked': 'anchored; signature not checked',
} as const

function checkedText(
  it: BatchRecordVerdict | FleetRecordVerdict,
  { network, networkId, signers }: ReceiptSummary,
): string {
  const { instrument, index, count, anchored } = it
  const title = TITLES[outcomeOf(it)]
  const when = `at height ${anchored.height}, ${timeText(anchored.timeMs)}`
  const proviso = it.cryptographic.verdict === 'good' ? '' : ' (not proven)'
  const measured = ['measured', signedTimeText(signedTimeOfRecord(it)) + proviso] as const
  const origin = [
    ['network', `${network}, id ${networkId}`],
    ['signed by', signers.map(({ organization }) => organization).join(', ')],
  ] as const
  if (!('counter' in it)) {
    const rows = [['anchored', `in a batch ${when}`] as const, ...origin, measured, ...verdictRows(it)]
    return card(`${title}: record ${index + 1} of ${count} of ${instrument}`, rows)
  }
  return card(`${title}: a record of ${escaped(instrument)}`, [
    ['anchored', `by ${it.organization} ${when}, as record ${index + 1} of ${count} of a fleet batch`],
    ...origin,
    measured,
    ...verdictRows(it),
    ['counter', it.counter.note],
  ])
}
