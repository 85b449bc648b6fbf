import type { CryptoSuite } from '../../../base/crypto/index.ts'
import type { ChargeDetail } from '../../../metrology/formats/containers/charge-detail.ts'
import { type ContainedRecord, readContainer } from '../../../metrology/formats/containers/container.ts'
import { isProblem } from '../../../metrology/formats/frozen/problem.ts'
import type { KeyCurve, PublicKey } from '../../../metrology/formats/frozen/public-key.ts'
import { meterFormatOf } from '../../../metrology/formats/frozen/records/formats.ts'
import type { RecordFinding } from '../../../metrology/rules/pki/findings/findings.ts'
import {
  type BareRecord,
  type CryptographicVerdict,
  checkRecord,
  type SignedRecord,
} from '../../../metrology/rules/pki/signed-record.ts'
import { readCorrectedRecord } from '../corrected-record.ts'
import type { CheckedRecord } from './compare-records.ts'
import type { GivenKeys } from './given-keys.ts'
import { LooseKeys, parseKey } from './loose-keys.ts'

/** Checks the signatures of records without a network. It also runs in browsers. */

/** The verdict on a record that was checked offline, using only a public key. */
export interface OfflineVerdict {
  readonly format: string
  readonly cryptographic: {
    readonly verdict: CryptographicVerdict
    /** Why the signature is malformed or not checked. */
    readonly problem?: string | undefined
  }
  /** Always `not-checked`, because the key's status is unknown offline. */
  readonly legal: { readonly verdict: 'not-checked' }
  readonly quality: {
    readonly clock: string
    readonly timeMs: number | null
    readonly findings: readonly RecordFinding[]
    /** Remarks, such as parts of the record that could not be interpreted, or records missing before it. */
    readonly notes: readonly string[]
  }
  /**
   * The key that the signature was checked with. `null` if no key is available, or if the record is unreadable or
   * cannot be checked.
   */
  readonly key: OfflineKey | null
  readonly counter: number | null
  /** Serial numbers in the record. */
  readonly serials: readonly string[]
  readonly readings: SignedRecord['readings']
}

export interface OfflineKey extends Pick<PublicKey, 'curve' | 'key'> {
  /** `stated` means that the key came from the record or its container, so anyone could have put it there. */
  readonly source: 'given' | 'stated'
}

/** The compact form of a JWS. Its header is a JSON object, so it begins with `ey` in base64url. */
const JWS = /^\s*ey[\w-]*\.[\w-]*\.[\w-]*\s*$/

/** Detects the format of a record with an embedded signature. Returns `undefined` for any other text. */
export const formatOf = (text: string): 'jws' | ReturnType<typeof meterFormatOf> =>
  meterFormatOf(text) ?? (JWS.test(text) ? 'jws' : undefined)

export const isContainer = (text: string): boolean => readContainer(text) !== undefined

/** A verdict whose quality findings are not filled in yet, and the record if it could be parsed. */
export interface Checked {
  readonly verdict: OfflineVerdict
  readonly record?: CheckedRecord & { readonly bare: BareRecord }
  readonly chargeDetail?: ChargeDetail | undefined
}

/**
 * Checks the signatures in a container, or that of a single record.
 * @param details receives the charge detail records of the container
 */
export function checkAll(
  suite: CryptoSuite,
  text: string,
  given: GivenKeys | undefined,
  details?: Set<ChargeDetail>,
): readonly Checked[] {
  const records = readContainer(text, details)
  if (records === undefined) {
    const format = formatOf(text)
    return format === undefined ? [] : [check(suite, { format, message: text }, given)]
  }
  if (isProblem(records)) return [unread('container', 'malformed', records.problem)]
  const isUnassigned = records.every(({ publicKey }) => publicKey === undefined)
  const loose = new LooseKeys(text, isUnassigned)
  return records.map((it) => ({ ...checkContained(suite, it, given, loose), chargeDetail: it.chargeDetail }))
}

function checkContained(
  suite: CryptoSuite,
  { format: name, text, publicKey, damage }: ContainedRecord,
  given: GivenKeys | undefined,
  loose: LooseKeys,
): Checked {
  if (damage !== undefined) return unread('message', 'malformed', damage)
  const format = formatOf(text)
  if (format === undefined) {
    const stated = name === '' ? '' : `; the container names the format ${name.slice(0, 32)}`
    return unread(name, 'not-checked', `the content is in no supported format${stated}`)
  }
  return check(suite, { format, message: text }, given, publicKey, loose)
}

/** @param contained key that the container states for the record */
export function check(
  suite: CryptoSuite,
  record: BareRecord,
  given: GivenKeys | undefined,
  contained?: string,
  loose?: LooseKeys,
): Checked {
  const { format } = record
  if (isPlain(format) && record.signature === undefined) {
    return unread('unknown', 'malformed', 'it is in no known format, and no signature is given for it')
  }
  const input = { ...record, instrument: '' }
  const first = readCorrectedRecord('p256', input)
  if (isProblem(first)) return unread(format, 'malformed', first.problem)
  const curve = isPlain(format) ? undefined : curveOf(first)
  const statedText = contained ?? first.publicKey
  const stated = statedText === undefined ? undefined : parseKey(statedText, curve)
  const hasSigned = (key: PublicKey): boolean => {
    const own = isPlain(format) ? readCorrectedRecord(key.curve, input) : first
    return !isProblem(own) && checkRecord(suite, key, own) === 'good'
  }
  const key = first.unchecked === undefined ? keyOf({ curve, given, stated, loose }, hasSigned) : undefined
  // Parse the record again with the key's curve, because formats that do not specify a signature scheme use the key's
  // scheme.
  const signed = key === undefined ? first : readCorrectedRecord(key.curve, input)
  if (isProblem(signed)) return unread(format, 'malformed', signed.problem)
  const source = key !== undefined && given?.on(curve).some((it) => it.key === key.key) ? 'given' : 'stated'
  const isOther = given !== undefined && statedText !== undefined && stated?.key !== key?.key
  const { clock = 'not-stated', timeMs = null, counter = null, serials = [], readings } = signed
  const cryptographic = cryptographicVerdict(suite, signed, key, given)
  const verdict: OfflineVerdict = {
    format,
    cryptographic,
    legal: UNKNOWN,
    quality: {
      clock,
      timeMs,
      findings: [],
      notes: isOther ? [...signed.notes, 'the record or its container states another public key'] : signed.notes,
    },
    key: key === undefined ? null : { curve: key.curve, key: key.key, source },
    counter,
    serials,
    readings,
  }
  const signer = cryptographic.verdict === 'good' ? key?.key : undefined
  return { verdict, record: { bare: record, signed, curve: key?.curve ?? curve ?? '', signer } }
}

interface KeyChoice {
  readonly curve: KeyCurve | undefined
  readonly given: GivenKeys | undefined
  readonly stated: PublicKey | undefined
  readonly loose: LooseKeys | undefined
}

/**
 * Selects the key to check a record with. A single given key is the meter's, so any other signer is wrong. A list may
 * merely lack a meter, so its records are checked with their own key, which leaves them undecided.
 */
function keyOf({ curve, given, stated, loose }: KeyChoice, hasSigned: (key: PublicKey) => boolean) {
  if (given === undefined) return stated ?? loose?.find(curve, hasSigned)
  const keys = given.on(curve)
  if (keys.length === 1) return keys[0]
  if (stated !== undefined && hasSigned(stated)) return stated
  return given.signer(curve, hasSigned) ?? stated ?? loose?.find(curve, hasSigned)
}

/** Returns the keys that made a good signature, but come from nowhere but the file. */
export const fileKeysOf = (verdicts: readonly OfflineVerdict[]): readonly string[] => [
  ...new Set(
    verdicts.flatMap(({ key, cryptographic }) =>
      key?.source === 'stated' && cryptographic.verdict === 'good' ? key.key : [],
    ),
  ),
]

/** Returns whether records of a format have a separate signature. */
const isPlain = (format: string): boolean => format === 'fabpki' || format.startsWith('etalon-')

function cryptographicVerdict(
  suite: CryptoSuite,
  signed: SignedRecord,
  key: PublicKey | undefined,
  given: GivenKeys | undefined,
): OfflineVerdict['cryptographic'] {
  if (signed.unchecked !== undefined) return { verdict: 'not-checked', problem: signed.unchecked }
  if (key !== undefined) return { verdict: checkRecord(suite, key, signed) }
  if (given === undefined)
    return { verdict: 'not-checked', problem: 'the record states no public key that can be read' }
  return given.isExhausted
    ? { verdict: 'not-checked', problem: 'too many keys were tried; pass fewer keys, or split the file' }
    : { verdict: 'bad', problem: 'none of the given keys made it' }
}

/** Returns the curve to assume for a record's key if that is a bare point, or `undefined` for RSA. */
function curveOf({ seals }: SignedRecord): KeyCurve | undefined {
  const [seal] = seals
  const curve = seal && (seal.scheme?.curve ?? 'ed25519')
  return curve === 'rsa' ? undefined : curve
}

/** Reads a key that a record or its container states. */
export const statedKey = (text: string, record: SignedRecord): PublicKey | undefined => parseKey(text, curveOf(record))

const UNKNOWN = { verdict: 'not-checked' } as const

function unread(format: string, verdict: 'malformed' | 'not-checked', problem: string): Checked {
  return {
    verdict: {
      format,
      cryptographic: { verdict, problem },
      legal: UNKNOWN,
      quality: { clock: 'not-stated', timeMs: null, findings: [], notes: [] },
      key: null,
      counter: null,
      serials: [],
      readings: [],
    },
  }
}
