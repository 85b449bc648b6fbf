import { fromUtf8, toBase64 } from '../../../base/bytes.js'
import { EtalonError } from '../../../base/errors.js'
import { parseExactJson } from '../../../base/exact-json.js'
import { timeText } from '../../../base/time-text.js'
import { outcomeOf, parseRecordFile } from '../../../client/batch-record.js'
import { readCorrectedRecord } from '../../../client/corrected-record.js'
import {
  type BatchRecordFile,
  type BatchRecordVerdict,
  batchOf,
  type FleetRecordVerdict,
  instrumentStateKey,
  LightClient,
  type ProvenReceipt,
  readBatchRecord,
  readFleetRecord,
  signedTimeOfRecord,
} from '../../../client/index.js'
import { nativeSuite } from '../../../crypto/native.js'
import { isBareRecord } from '../../../domain/pki/any-record.js'
import { defaultKey, type InstrumentRecord } from '../../../domain/pki/key-status.js'
import { judgeRecord } from '../../../domain/pki/record-verdict.js'
import type { BareRecord } from '../../../domain/pki/signed-record.js'
import { type BatchStatement, batchStatement } from '../../../domain/pki/statements.js'
import { isProblem } from '../../../formats/frozen/problem.js'
import { type ReceiptSummary, summarize } from '../../../verify/receipt-summary.js'
import { checking, type OptionsOf, reading, submitting } from '../../command.js'
import { readTextFile, refuseExisting, writeNewFile } from '../../files.js'
import { readInstrumentSigner } from '../../instrument-key.js'
import { readInstrumentProof } from '../../instrument-proof.js'
import { genesisOf } from '../../network.js'
import { failUnless, printResult, readInteger, say } from '../../output.js'
import { readerOf, submitCall } from '../../submit-call.js'
import { card, escaped } from '../../table.js'
import { signedTimeText, verdictRows } from '../../verdict-text.js'
import { verificationPage } from '../../verification-page.js'
import { defined, keyNumber, NUMBER } from './options.js'

/** Commands that anchor many records with one transaction, and prove single ones of them. */

/** Reads a file with one JSON record per line, as `meter sign` prints them. @throws EtalonError `records/invalid` */
function readRecords(path: string): readonly BareRecord[] {
  const lines = readTextFile(path)
    .split('\n')
    .filter((line) => line.trim() !== '')
  return lines.map((line, index) => {
    const record = parseRecord(line)
    if (record !== undefined) return record
    const remedy = 'Write one JSON object per line, as printed by `etalon meter sign`.'
    throw new EtalonError('records/invalid', `line ${index + 1} of ${path} is not a record`, { remedy })
  })
}

function parseRecord(line: string): BareRecord | undefined {
  try {
    const record = parseExactJson(line)
    return isBareRecord(record) ? record : undefined
  } catch {
    return undefined
  }
}

export const anchorBatch = submitting('anchor-batch')
  .description('check a file of signed records, and anchor them with one transaction')
  .argument('<instrument>', 'id of the instrument')
  .argument('<records>', 'file with one record per line, as printed by `etalon meter sign`')
  .option('--instrument-key <file>', 'private key of the instrument (PEM), to sign the batch')
  .option('--stream <counter>', 'counter of the records: record, ocmf-T or ocmf-F')
  .option(...NUMBER)
  .action(async (instrument, path, options) => {
    const records = readRecords(path)
    const { statement } = batchOf(nativeSuite.sha256, instrument, records)
    const { instrumentKey, stream } = options
    const key = keyNumber(options.number)
    const { client } = readerOf(options)
    const { value } = await client.state(instrumentStateKey(instrument))
    if (value !== undefined) demandSigned(value as InstrumentRecord, records, key)
    const signature = instrumentKey && readInstrumentSigner(instrumentKey).signText(batchStatement(statement))
    const more = { ...defined({ key }), ...defined({ signature, stream }) }
    await submitCall('pki', 'anchorBatch', { ...statement, ...more }, options)
  })

/** The contract sees only the root of a batch, so the signatures are verified here. @throws `records/bad-signature` */
function demandSigned(
  instrument: InstrumentRecord,
  records: readonly BareRecord[],
  number = defaultKey(instrument),
): void {
  records.forEach((record, index) => {
    const input = { ...record, instrument: instrument.instrument }
    const judged = judgeRecord(nativeSuite, instrument, input, { number }, readCorrectedRecord)
    const what = `record ${index + 1}`
    if (isProblem(judged)) throw new EtalonError('records/invalid', `${what}: ${judged.problem}`)
    if (judged.cryptographic === 'good') return
    const message = `${what}: the signature by key ${number} of ${instrument.instrument} is ${judged.cryptographic}`
    throw new EtalonError('records/bad-signature', message)
  })
}

const PROOF = 'file written by `etalon meter proof`'

/** Extracts one record of a batch with its proof, for the person it concerns. */
export const extract = reading('extract')
  .description('extract one record of a batch with its proofs')
  .argument('<records>', 'file of the anchored records')
  .argument('<position>', 'position of the record, starting at 1')
  .requiredOption('--instrument <id>', 'id of the instrument')
  .requiredOption('--receipt <file>', 'receipt of the batch')
  .option('--proof <file>', `${PROOF} (default: ask a replica for the keys of the instrument)`)
  .requiredOption('--out <file>', 'output file')
  .action(async (path, indexText, options) => {
    const records = readRecords(path)
    const index = readInteger('the position', indexText, 1, records.length) - 1
    refuseExisting(options.out)
    const batch = batchOf(nativeSuite.sha256, options.instrument, records)
    const receipt = readTextFile(options.receipt)
    const light = new LightClient(genesisOf(options), nativeSuite)
    const proven = provenReceipt(light, receipt)
    demandAnchored(path, batch.statement, proven)
    const minHeight = proven.sealed.header.height
    const instrument =
      options.proof === undefined
        ? await readerOf(options).client.stateFile(instrumentStateKey(options.instrument), { minHeight })
        : readInstrumentProof(light, options.proof, minHeight).text
    const file: BatchRecordFile = {
      format: 'etalon-batch-record-1',
      record: records[index] as BareRecord,
      index,
      path: batch.path(index).map(toBase64),
      receipt,
      instrument,
    }
    const text = `${JSON.stringify(file)}\n`
    // The recipient runs the same check. It refuses, for example, the proof of another instrument.
    readBatchRecord(light, nativeSuite, text)
    writeNewFile(options.out, text)
    say(`written to ${options.out}; anyone can verify it with \`etalon meter check-record\``)
  })

/** Verifies a receipt. @throws EtalonError `receipt/not-proven` */
function provenReceipt(light: LightClient, receipt: string): ProvenReceipt {
  const read = light.readReceipt(receipt)
  if ('problem' in read) throw new EtalonError('receipt/not-proven', read.problem)
  return read.proven
}

/** Checks that a file holds the batch that a receipt anchored. @throws EtalonError `proof/not-proven` */
function demandAnchored(path: string, own: BatchStatement, { receipt }: ProvenReceipt): void {
  const event = receipt.events.find(({ name }) => name === 'pki/batch-anchored')
  const problem =
    event === undefined
      ? 'the receipt does not belong to a batch'
      : differenceOf(own, JSON.parse(fromUtf8(event.data) ?? '') as BatchStatement)
  if (problem === undefined) return
  const remedy = 'Use the file that was anchored, unchanged, with the receipt and the instrument of that batch.'
  throw new EtalonError('proof/not-proven', `${path} is not the anchored batch: ${problem}`, { remedy })
}

function differenceOf(own: BatchStatement, anchored: BatchStatement): string | undefined {
  if (own.instrument !== anchored.instrument)
    return `the receipt belongs to a batch of ${anchored.instrument}, not of ${own.instrument}`
  if (own.count !== anchored.count) return `it has ${own.count} records, and ${anchored.count} were anchored`
  return own.root === anchored.root ? undefined : 'at least one of its records differs from the anchored ones'
}

/** Verifies a record of a batch against the genesis. */
export const checkRecord = checking('check-record')
  .description('verify offline a record of an anchored batch: its signature, the key, and the batch')
  .argument('<file>', 'file written by `etalon meter extract`')
  .option('--proof <file>', `newer ${PROOF}, to learn of later revocations`)
  .option('--page <file>', 'also write a web page that verifies the record offline, in any browser')
  .action((path, options) => printBatchRecord(readTextFile(path), options))

/** Verifies the file of a record, and prints the verdicts. @param more further fields of the JSON result */
export function printBatchRecord(text: string, options: CheckOptions, more: { readonly kind?: string } = {}): void {
  const genesis = genesisOf(options)
  const light = new LightClient(genesis, nativeSuite)
  const newer = options.proof === undefined ? undefined : readTextFile(options.proof)
  const read = more.kind === 'fleet-record' ? readFleetRecord : readBatchRecord
  const it = read(light, nativeSuite, text, newer)
  const valid = outcomeOf(it) === 'valid'
  const { index, anchored, ...facts } = it
  const result = {
    ...more,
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

/** Returns a message as one line. One that could pass for a row of the verdict is quoted. */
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
