import { createPrivateKey, createPublicKey, type KeyObject, sign, X509Certificate } from 'node:crypto'
import { toBase64 } from '../base/bytes.js'
import { EtalonError } from '../base/errors.js'
import { ownScheme } from '../domain/pki/signed-record.js'
import { isProblem } from '../formats/problem.js'
import { type KeyCurve, type PublicKey, parsePublicKey } from '../formats/public-key.js'
import { readSecretText } from '../node/keystore.js'
import { FILE_BYTES_MAX, readBinaryFile, readTextFile } from './files.js'

/**
 * Private key of an instrument, from a PEM file. This is for tests and pilots. In the field, the key never leaves the
 * instrument.
 */
export interface InstrumentSigner {
  readonly publicKey: PublicKey
  /**
   * Returns a signature in base64. ECDSA signatures are in DER, with the hash that etalon's formats define for the
   * curve.
   */
  signText(text: string): string
}

/** @throws EtalonError `keys/unreadable`, `keys/too-open`, `keys/invalid` */
export function readInstrumentSigner(path: string): InstrumentSigner {
  const key = privateKeyOf(path, readSecretText(path))
  const spki = createPublicKey(key).export({ type: 'spki', format: 'der' })
  const publicKey = parsePublicKey(spki.toString('hex'))
  if (isProblem(publicKey)) throw invalid(path, publicKey.problem)
  const hash = ownScheme(publicKey.curve)?.hash ?? null
  return { publicKey, signText: (text) => toBase64(new Uint8Array(sign(hash, Buffer.from(text, 'utf8'), key))) }
}

function privateKeyOf(path: string, pem: string): KeyObject {
  try {
    return createPrivateKey(pem)
  } catch (error) {
    throw invalid(path, `not a private key in PEM (${(error as Error).message})`)
  }
}

/**
 * Reads a public key in any form, also that of an X.509 certificate, in DER or as text.
 * @param curve curve that the key must have
 * @param pointCurve curve of a key that is only a point, if `curve` is not given
 * @throws EtalonError `cli/unreadable`, `keys/invalid`
 */
export function readInstrumentPublicKey(
  path: string,
  curve: KeyCurve | undefined,
  pointCurve?: KeyCurve | undefined,
): PublicKey {
  const bytes = readBinaryFile(path, FILE_BYTES_MAX.record)
  const text = certifiedKey(bytes) ?? (isText(bytes) ? readTextFile(path) : bytes.toString('hex'))
  const own = parsePublicKey(text, curve)
  const point = isProblem(own) && curve === undefined ? parsePublicKey(text, pointCurve) : own
  const key = isProblem(point) ? own : point
  if (isProblem(key)) throw invalid(path, key.problem)
  return key
}

const isText = (bytes: Buffer): boolean => bytes.every((byte) => byte >= 0x09 && byte <= 0x7e)

/** Returns the SubjectPublicKeyInfo of a certificate. Its signature and its dates are not checked. */
function certifiedKey(bytes: Buffer): string | undefined {
  if (isText(bytes) && !bytes.includes('BEGIN CERTIFICATE')) return undefined
  try {
    return new X509Certificate(bytes).publicKey.export({ type: 'spki', format: 'der' }).toString('hex')
  } catch {
    return undefined
  }
}

function invalid(path: string, problem: string): EtalonError {
  const remedy = 'Use a PEM file written by OpenSSL, with a curve listed in docs/explanation/contracts/pki.md.'
  return new EtalonError('keys/invalid', `${path}: ${problem}`, { remedy })
}
