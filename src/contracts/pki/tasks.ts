import type { CryptoSuite } from '../../base/crypto/suite.ts'
import { isProblem, type Problem } from '../../metrology/formats/frozen/problem.ts'
import { type CurveKey, type KeyCurve, parsePublicKey } from '../../metrology/formats/frozen/public-key.ts'
import { readAnyRecord, readIsoTimedRecord } from '../../metrology/rules/pki/any-record.ts'
import { outlineOf, type RecordOutline } from '../../metrology/rules/pki/findings/outline.ts'
import type { InstrumentKey, InstrumentRecord, KeyPossession } from '../../metrology/rules/pki/key-status.ts'
import {
  type BareRecord,
  type CryptographicVerdict,
  checkRecord,
  checkText,
  type RecordInput,
  type RecordReader,
  readRecord,
  type SignedRecord,
} from '../../metrology/rules/pki/signed-record.ts'
import { possessionStatement } from '../../metrology/rules/pki/statements.ts'
import type { Digest } from '../../protocol/types/index.ts'
import type { Json } from '../engine/contract.ts'
import { hashText } from '../engine/text.ts'
import { quantityOf, readingsOf } from './anchoring/verdicts.ts'

/** The contract's tasks: parsing and signature checks that depend only on the arguments and a key. */

export type SigningKey = Pick<InstrumentKey, 'curve' | 'key'>

export const signingKey = ({ curve, key }: SigningKey): SigningKey => ({ curve, key })

/** What the tasks that examine a record need from the state. */
export interface Signer extends SigningKey {
  /** The instrument's serial number. */
  readonly serial: string | null
}

export const signerOf = ({ serial }: InstrumentRecord, { curve, key }: SigningKey): Signer => ({ curve, key, serial })

interface CheckedRecord {
  /** The parsed record. Its `seals` list is emptied, because the signatures have already been checked. */
  readonly signed: SignedRecord
  readonly cryptographic: CryptographicVerdict
  readonly messageHash: Digest
}

/** Reads and verifies a record of the formats before `readsMeterFormats`. */
export function examineRecord(input: RecordInput, key: Signer, crypto: CryptoSuite): CheckedRecord | Problem {
  const signed = readRecord(key.curve, input)
  if (isProblem(signed)) return signed
  const cryptographic = checkRecord(crypto, key, signed)
  return { signed: { ...signed, seals: [] }, cryptographic, messageHash: hashText(crypto, input.message) }
}

/** All that `anchor` needs from a record. It is small, because the main thread must parse it. */
export interface ExaminedRecord
  extends Omit<CheckedRecord, 'signed'>,
    Pick<SignedRecord, 'counterSigned' | 'stream' | 'timeMs' | 'clock'> {
  readonly outline: RecordOutline
  /** The signed local time of the last reading, if its zone is not signed. */
  readonly localMs: number | undefined
  readonly quantity: Json
  /** As in the result, except that `last` is left out if it is the first reading. */
  readonly readings: { readonly count: number; readonly first: Json; readonly last?: Json }
}

const examining =
  (read: RecordReader) =>
  (input: RecordInput, key: Signer, crypto: CryptoSuite): ExaminedRecord | Problem => {
    const signed = read(key.curve, input)
    if (isProblem(signed)) return signed
    if (signed.unchecked !== undefined) return { problem: signed.unchecked }
    const { counterSigned, stream, timeMs, clock } = signed
    const { count, first, last } = readingsOf(signed)
    return {
      cryptographic: checkRecord(crypto, key, signed),
      messageHash: hashText(crypto, input.message),
      counterSigned,
      stream,
      timeMs,
      clock,
      outline: outlineOf(signed, key),
      localMs: signed.readings.at(-1)?.localMs,
      quantity: quantityOf(signed),
      readings: count > 1 ? { count, first, last } : { count, first },
    }
  }

/** Reads, verifies and outlines a record of any format. */
export const examineAnyRecord = examining(readAnyRecord)
/** The same, under `readsIsoTimes`. */
export const examineIsoTimedRecord = examining(readIsoTimedRecord)

/** The arguments common to all methods that add a key. */
interface OfferedKey {
  readonly instrument: string
  readonly pem?: string | undefined
  readonly publicKey?: string | undefined
  readonly curve?: KeyCurve | undefined
  readonly possession?: string | undefined
  readonly record?: BareRecord | undefined
}

interface Offering {
  readonly organization: string
  /**
   * The instrument's serial number. A record that contains serial numbers proves possession only if this is one of
   * them.
   */
  readonly serial: string | null
}

/** Parses a new key, and checks its proof of possession. */
export function examineKey(
  offered: OfferedKey,
  offering: Offering,
  crypto: CryptoSuite,
): { readonly parsed: CurveKey; readonly shown: { readonly possession: KeyPossession } | Problem } | Problem {
  const { pem, publicKey, curve } = offered
  const text = pem ?? publicKey
  if (text === undefined || (pem !== undefined && publicKey !== undefined)) {
    return { problem: 'expected either pem or publicKey' }
  }
  const parsed = parsePublicKey(text, curve)
  if (isProblem(parsed)) return parsed
  if (parsed.curve === 'rsa') return { problem: 'RSA keys cannot be registered' }
  return { parsed, shown: possessionOf(crypto, parsed, offered, offering) }
}

function possessionOf(
  crypto: CryptoSuite,
  key: CurveKey,
  { instrument, possession, record }: OfferedKey,
  { organization, serial }: Offering,
): { readonly possession: KeyPossession } | Problem {
  if (possession !== undefined) {
    const verdict = checkText(crypto, key, possessionStatement(organization, instrument, key.key), possession)
    if (verdict === 'good') return { possession: 'proof' }
    return { problem: `the signature over the possession text is ${verdict}` }
  }
  if (record === undefined) return { possession: 'none' }
  // Any format is accepted here, because each version's argument schema restricts the formats.
  const signed = readAnyRecord(key.curve, { ...record, instrument })
  if (isProblem(signed)) return { problem: `the record is malformed: ${signed.problem}` }
  const verdict = checkRecord(crypto, key, signed)
  if (verdict !== 'good') return { problem: `the signature of the record is ${verdict}` }
  const { serials = [] } = signed
  if (serial !== null && serials.length > 0 && !serials.includes(serial)) {
    return { problem: `the record does not contain the serial number ${serial}` }
  }
  return { possession: 'record' }
}
