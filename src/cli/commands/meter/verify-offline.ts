import { HASHES, isSignedBy, validityOf, verifyContainer, verifyOffline } from '../../../apps/evidence/index.ts'
import { readInstrumentPublicKey } from '../../../apps/meters/index.ts'
import type { OfflineVerdict } from '../../../apps/records/index.ts'
import { fromBase64, fromHex } from '../../../base/bytes.ts'
import { timeText } from '../../../base/time-text.ts'
import { KEY_CURVES, type KeyCurve } from '../../../metrology/formats/frozen/public-key.ts'
import type { Reading } from '../../../metrology/formats/frozen/reading.ts'
import { quantityText } from '../../../metrology/formats/quantity-text.ts'
import type { BareRecord } from '../../../metrology/rules/pki/signed-record.ts'
import { FILE_BYTES_MAX, readBinaryFile } from '../../../platform/whole-file.ts'
import { command } from '../../command.ts'
import { givenKeys, type KeyOptions } from '../../options/public-keys.ts'
import { failUnless, printResult, usage } from '../../output.ts'
import { card } from '../../table.ts'
import { undecidedRows } from '../../text/undecided-text.ts'
import { verdictRows } from '../../text/verdict-text.ts'

/** Verifies records with just a public key. This needs neither a network nor a genesis file. */

/** Verifies a record, or all records in a container, and prints the verdicts. */
export function printOfflineVerdict(
  record: BareRecord,
  options: KeyOptions & { readonly json?: boolean | undefined },
): void {
  const given = givenKeys(options)
  const contained = record.signature === undefined ? verifyContainer(record.message, given) : undefined
  const verdicts = contained ?? [verifyOffline(record, given)]
  const validity = validityOf(verdicts, options.trustFileKey)
  const text =
    verdicts.length === 0 ? 'the container has no records' : verdicts.map((it) => textOf(it, options)).join('\n')
  printResult(options.json, { ...validity, ...(contained === undefined ? verdicts[0] : { records: verdicts }) }, text)
  failUnless(validity.valid)
}

export function textOf(it: OfflineVerdict, options: KeyOptions): string {
  const { format, cryptographic, quality, key, counter, serials, readings } = it
  const values = readings.map(({ reason = '-', value, obis = '', unit, ...time }) => {
    const at = readingTime(time)
    const quantity = value === undefined || unit === undefined ? (value ?? '-') : quantityText({ value, unit })
    return ['reading', `${at}  ${reason}  ${quantity}  ${obis}`.trimEnd()] as const
  })
  const named = key?.source === 'stated' ? 'the key in the file' : 'this key'
  const { undecided } = validityOf([it], options.trustFileKey)
  const title = titleOf(it, options.publicKey ?? [])
  return card(
    undecided === undefined ? title : 'NOT DECIDED: the signature is good, but its key comes only from the file',
    [
      ...(undecided === undefined ? [] : undecidedRows(undecided, 'public key')),
      ['format', format],
      ...verdictRows({ ...it, key: named, legal: null, knownAtHeight: null }),
      ...quality.notes.map((note) => ['note', note] as const),
      ...(counter === null ? [] : ([['counter', `${counter}`]] as const)),
      ...(serials.length === 0 ? [] : ([['serial', serials.join(', ')]] as const)),
      ...(cryptographic.verdict === 'good' || readings.length === 0 ? [] : [UNPROVEN]),
      ...values,
    ],
  )
}

/**
 * Formats a reading's time. A local time is shown exactly as signed, without conversion to UTC, because its time zone
 * is not signed and anyone could have changed it.
 */
function readingTime({ timeMs, localMs }: Pick<Reading, 'timeMs' | 'localMs'>): string {
  if (localMs !== undefined) return `${timeText(localMs).replace('Z', '')} local time`
  return timeMs === undefined ? 'unknown time' : timeText(timeMs)
}

const UNPROVEN = ['readings', 'as stated in the record, without proof'] as const

function titleOf({ cryptographic: { verdict }, key }: OfflineVerdict, paths: readonly string[]): string {
  if (verdict === 'not-checked') return 'signature not checked'
  if (key === null) return `signature ${verdict}`
  if (key.source === 'stated') return `signature ${verdict}: by the key in the file`
  return `signature ${verdict}: by the ${key.curve} key in ${paths.join(' or ')}`
}

export const verifyFile = command('verify-file')
  .description('verify a detached signature over a file, for formats that etalon does not parse (DLMS, COSE)')
  .argument('<file>', 'file with exactly the signed bytes')
  .requiredOption('--public-key <file>', 'public key in any format')
  .requiredOption(
    '--signature <text>',
    'signature in hex or base64, or a file with it; DER or r || s for ECDSA, PKCS #1 v1.5 for RSA',
  )
  .option('--curve <name>', `curve, if the public key is a raw point: ${KEY_CURVES.join(', ')}`)
  .option('--hash <name>', `hash of an ECDSA or RSA signature: ${HASHES.join(', ')}`, 'sha256')
  .action((file, { publicKey, signature, curve, hash, json }) => {
    const known = HASHES.find((it) => it === hash)
    if (known === undefined) throw usage(`invalid --hash "${hash}"`, `Use ${HASHES.join(', ')}.`)
    const key = readInstrumentPublicKey(publicKey, curve as KeyCurve | undefined)
    const isGood = isSignedBy(key, known, readBinaryFile(file), signatureBytes(signature))
    const verdict = isGood ? 'good' : 'bad'
    const title = `signature ${verdict}: over the bytes of ${file}, by the ${key.curve} key in ${publicKey}`
    const rows = [['not known', 'what the bytes mean, and whether the key was entitled to sign']] as const
    printResult(json, { cryptographic: { verdict }, legal: { verdict: 'not-checked' } }, card(title, rows))
    failUnless(isGood)
  })

/** Reads a signature, given either as hexadecimal or base64, or as a file that holds such text or the raw bytes. */
function signatureBytes(text: string): Uint8Array {
  const ofText = (it: string) => fromHex(it.trim().toLowerCase()) ?? fromBase64(it.trim())
  const own = ofText(text)
  if (own !== undefined && own.length > 0) return own
  const bytes = readBinaryFile(text, FILE_BYTES_MAX.record)
  return ofText(bytes.toString('latin1')) ?? bytes
}
