import type { Command, OptionValues } from '@commander-js/extra-typings'
import { fieldRecords, newFirmware, readInstrumentSigner, type SentRecord } from '../../../apps/meters/index.ts'
import { formatOf, isContainer, keyReasonText, verifyRecord as verifyOnline } from '../../../apps/records/index.ts'
import { type Defined, defined } from '../../../base/defined.ts'
import { EtalonError } from '../../../base/errors.ts'
import { KEY_CURVES } from '../../../metrology/formats/frozen/public-key.ts'
import { CLOCK_STATES, type ClockState } from '../../../metrology/formats/frozen/reading.ts'
import { RECORD_FORMATS } from '../../../metrology/rules/pki/any-record.ts'
import {
  type BareRecord,
  CONTRACT_FORMATS,
  type RecordFormat,
  type RecordInput,
} from '../../../metrology/rules/pki/signed-record.ts'
import { recordStatement, timedRecordStatement } from '../../../metrology/rules/pki/statements.ts'
import { refuseExisting } from '../../../platform/new-file.ts'
import { readTextFile } from '../../../platform/whole-file.ts'
import { addingOptions, collect, command, reading, submitting } from '../../command.ts'
import { recordText } from '../../files/record-file.ts'
import { PART } from '../../files/wrapped-file.ts'
import { checkPersonalData, PUBLISH_PERSONAL_DATA } from '../../options/personal-data.ts'
import { optionalTime } from '../../options/times.ts'
import { CheckFailed, failUnless, printJson, printResult, say, usage, wholeNumber } from '../../output.ts'
import { journallingSubmitter, printOutcome, readerOf } from '../../submit/submit-call.ts'
import { READABLE_MESSAGE } from '../../text/receipt-text.ts'
import { approvalOfInstrument, warnOfWithdrawal } from './approval-warnings.ts'
import { sayFirmware } from './firmware-notices.ts'
import { INSTRUMENT, keyNumber, NUMBER } from './options.ts'
import { printOfflineVerdict } from './verify-offline.ts'

/** Commands that sign, anchor and verify single records. */

type Given = Pick<RecordInput, 'format' | 'message'> & Partial<Defined<Omit<BareRecord, 'format' | 'message'>>>

type RecordOptions = Readonly<Partial<Record<keyof typeof RECORD_OPTIONS, string>> & { format: string }>

const RECORD_OPTIONS = {
  part: PART,
  format: [
    '--format <format>',
    `format: ${RECORD_FORMATS.join(', ')}; a record that contains its signature shows its own`,
    'etalon-2',
  ],
  counter: ['--counter <n>', 'counter, if the record does not contain it'],
  time: ['--time <time>', 'time of the record, signed by etalon-2'],
  clock: ['--clock <state>', `state of the clock: ${CLOCK_STATES.join(', ')}`],
  signature: ['--signature <base64>', 'signature, if the record does not contain it'],
  instrumentKey: ['--instrument-key <file>', "the instrument's private key (PEM), to sign the record"],
}
const withRecordOptions = addingOptions<RecordOptions>(RECORD_OPTIONS)

/** Adds the options of a signed record: its parts, or the private key that signs it. */
const withRecord = <Options extends OptionValues>(command: Command<[], Options>) =>
  withRecordOptions(command)
    .argument(...INSTRUMENT)
    .argument('<message>', 'message or @FILE; for embedded signatures, the whole record or a container of records')

/** Reads the records from an argument, or from the file that it names. Only a container can hold more than one. */
async function recordsOf(
  instrument: string,
  message: string,
  options: RecordOptions,
): Promise<readonly [Given, ...Given[]]> {
  if (hasSignature(options)) {
    return [recordWith(instrument, message.startsWith('@') ? readTextFile(message.slice(1)) : message, options)]
  }
  const text = await recordText(message, options.part)
  const [first, ...rest] = fieldRecords(text) ?? [{ format: options.format, message: text }]
  const given = ({ format, message }: typeof first): Given => recordWith(instrument, message, { ...options, format })
  return [given(first), ...rest.map(given)]
}

const hasSignature = ({ signature, instrumentKey }: RecordOptions): boolean =>
  signature !== undefined || instrumentKey !== undefined

/** Builds a record from a message and the options, and signs it if a private key is given. */
function recordWith(instrument: string, text: string, options: RecordOptions): Given {
  const { format, signature, instrumentKey } = options
  const timeMs = optionalTime('--time', options.time)
  const counter = wholeNumber('--counter', options.counter)
  const clock = (options.clock ?? (timeMs === undefined ? undefined : 'informative')) as ClockState | undefined
  const given = { format: format as RecordFormat, message: text, counter, timeMs, clock }
  const own = signature ?? signatureOf(instrument, given, instrumentKey)
  return { format: given.format, message: text, ...defined({ counter, timeMs, clock, signature: own }) }
}

function signatureOf(instrument: string, record: BareRecord, path: string | undefined): string | undefined {
  if (path === undefined) return undefined
  const { signText } = readInstrumentSigner(path)
  const { format, message, counter, timeMs, clock } = record
  if (format === 'fabpki') return signText(message)
  if (format !== 'etalon-1' && format !== 'etalon-2')
    throw usage(`a record of format ${format} contains its signature`, 'Omit --instrument-key.')
  if (counter === undefined) throw usage(`the signature of ${format} covers a counter`, 'Add --counter.')
  if (format === 'etalon-1') return signText(recordStatement(instrument, counter, message))
  if (timeMs === undefined || clock === undefined)
    throw usage('the signature of etalon-2 covers the time', 'Add --time.')
  return signText(timedRecordStatement(instrument, counter, timeMs, clock, message))
}

export const anchor = withRecord(submitting('anchor'))
  .description("anchor a signed record, or a container's records in counter order")
  .option(...NUMBER)
  .option(...PUBLISH_PERSONAL_DATA)
  .addHelpText(
    'after',
    `
An anchored record stays forever. Programs can read the quantity of a message such as
  ${READABLE_MESSAGE}
The unit is one of the D-SI. Any other text is anchored as well, but only as text.`,
  )
  .action(async (instrument, message, options) => {
    const records = await recordsOf(instrument, message, options)
    if (records.length > 1 && options.out !== undefined) {
      const remedy = 'Omit --out, and fetch each receipt with `etalon tx ID --out FILE`.'
      throw usage(`--out writes one receipt, but the file has ${records.length} records`, remedy)
    }
    const named = { instrument, ...defined({ key: keyNumber(options.number) }) }
    for (const args of records) checkPersonalData({ contract: 'pki', method: 'anchor', args }, options)
    const { client, submit, submitEarlier } = journallingSubmitter(options)
    refuseExisting(options.out)
    const anchored: SentRecord[] = []
    for (const record of records) {
      const send = record === records.at(-1) ? submit : submitEarlier
      const receipt = await explainingFormat(record.format, () => send('pki', 'anchor', { ...named, ...record }))
      if (receipt.status === 'done') anchored.push({ record, receipt })
      // Continue with the other records if one is refused, for example because it is already anchored.
      await printOutcome(client, receipt, options).catch((error: unknown) => {
        if (!(error instanceof CheckFailed)) throw error
      })
    }
    if (records.length > 1) say(`${anchored.length} of ${records.length} records anchored`)
    sayFirmware(await newFirmware(client, instrument, anchored))
    failUnless(anchored.length === records.length)
  })

/** Signs a record, and prints it as one line for a records file. */
export const signRecord = withRecord(command('sign'))
  .description('sign a record, and print it as a line for a file of records')
  .action(async (instrument, message, options) => {
    for (const record of await recordsOf(instrument, message, options)) printJson(record)
  })

/**
 * Reads a record for offline verification. The format is detected from the content, unless the signature is separate.
 */
async function offlineRecord(
  record: string,
  options: RecordOptions & { readonly publicKey?: readonly string[] | undefined },
): Promise<Given> {
  const isSigned = hasSignature(options)
  const text = await recordText(record, options.part, isSigned)
  const format = isSigned ? undefined : formatOf(text)
  if (format === undefined && !isContainer(text)) {
    if (options.publicKey === undefined) {
      const problem =
        text === record
          ? 'no message given, and no file with this name exists'
          : `${record} is not in a known signed record format`
      throw usage(problem, 'Pass an instrument and a message, or a signed record, or --public-key.')
    }
    if (text === record && !isSigned) say('no file with this name exists, so the argument is read as a record')
  }
  return recordWith('', text, { ...options, format: format ?? options.format })
}

const NO_PROOF = "this answer carries no proof; `etalon verify` proves it offline with an anchored record's receipt"
const IF_ANCHORED =
  'if it was anchored in a batch, pass its proof file to `etalon verify`, with --proof and a file from `etalon meter proof`'

export const verifyRecord = withRecordOptions(
  reading('verify')
    .description('verify a signed record: cryptographic, legal and quality verdicts; offline without an instrument')
    .argument('<instrument>', 'instrument id; or, to verify offline, a record, a container of records or a file')
    .argument('[message]', 'message or @FILE; for an embedded signature, the whole record')
    .option('--public-key <file>', 'verify offline with this public key, or a list of keys; may be repeated', collect)
    .option('--trust-file-key', 'accept a key that comes only from the record, although anyone can make one')
    .option('--curve <name>', `curve, if the public key is a raw point: ${KEY_CURVES.join(', ')}`),
)
  .option(...NUMBER)
  .option('--known-at <height>', 'use only what was known at this height')
  .action(async (instrument, message, options) => {
    if (message === undefined) return printOfflineVerdict(await offlineRecord(instrument, options), options)
    if (options.publicKey !== undefined || options.trustFileKey === true)
      throw usage('--trust-file-key and --public-key cannot be used with an instrument', 'Pass the record only.')
    const client = readerOf(options)
    const known = defined({ knownAtHeight: wholeNumber('--known-at', options.knownAt) })
    const [record, ...others] = await recordsOf(instrument, message, options)
    if (others.length > 0) {
      const remedy = 'Verify them offline: `etalon meter verify FILE --public-key KEY`.'
      throw usage(`a replica verifies one record at a time, but the file has ${others.length + 1}`, remedy)
    }
    const args = { instrument, ...defined({ key: keyNumber(options.number) }), ...known, ...record }
    const verdicts = await explainingFormat(record.format, () => verifyOnline(client, args))
    const question = { ...known, timeMs: verdicts.legal.timeMs ?? undefined }
    const result = { ...verdicts, typeApproval: await approvalOfInstrument(client, instrument, question) }
    printResult(options.json, result, JSON.stringify(result, undefined, 2))
    warnOfWithdrawal(`${instrument} has`, result.typeApproval)
    const { cryptographic, legal } = verdicts
    if (legal.verdict === 'undecided') say(`NOT DECIDED: ${keyReasonText(legal)}`)
    say(legal.undecided === 'not-anchored' ? IF_ANCHORED : NO_PROOF)
    failUnless(cryptographic.verdict === 'good' && legal.verdict === 'entitled')
  })

/**
 * Runs a call with a record, and prints a hint if the call is refused and the record's format may be too new for the
 * network.
 */
export async function explainingFormat<T>(format: string | undefined, call: () => Promise<T>): Promise<T> {
  try {
    return await call()
  } catch (error) {
    const isNewer = format !== undefined && !CONTRACT_FORMATS.some((it) => it === format)
    if (isNewer && error instanceof EtalonError && error.code === 'runtime/invalid-arguments') {
      say(
        `records in the format ${format} need pki 2.1.0 or later; \`etalon contracts\` shows the version that the network runs`,
      )
    }
    throw error
  }
}
