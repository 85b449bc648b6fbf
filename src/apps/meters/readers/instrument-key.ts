import { isAscii } from 'node:buffer'
import { createPrivateKey, createPublicKey, type KeyObject, sign } from 'node:crypto'
import { toBase64 } from '../../../base/bytes.ts'
import { EtalonError } from '../../../base/errors.ts'
import { newerText, refuseNewer } from '../../../base/file-formats.ts'
import { errorMessage } from '../../../base/thrown.ts'
import { recordFileText } from '../../../metrology/formats/containers/file-text.ts'
import { KEY_TEXT_LENGTH_MAX, parseKeyText } from '../../../metrology/formats/containers/key-text.ts'
import { isProblem, type Problem } from '../../../metrology/formats/frozen/problem.ts'
import { type KeyCurve, type PublicKey, parsePublicKey } from '../../../metrology/formats/frozen/public-key.ts'
import { ownScheme } from '../../../metrology/rules/pki/signed-record.ts'
import { readSecretText } from '../../../node/keys/index.ts'
import { FILE_BYTES_MAX, readBinaryFile } from '../../../platform/whole-file.ts'
import { certifiedKey } from './lists/certified-key.ts'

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
    throw invalid(path, `not a private key in PEM (${errorMessage(error)})`)
  }
}

/**
 * Reads a public key in any supported encoding, or extracts it from an X.509 certificate. The file may be DER or text.
 * @param curve the curve that the key must use
 * @param pointCurve the curve to assume for a bare point, if `curve` is not given
 * @throws EtalonError `cli/unreadable`, `keys/invalid`
 */
export function readInstrumentPublicKey(
  path: string,
  curve: KeyCurve | undefined,
  pointCurve?: KeyCurve | undefined,
): PublicKey {
  const bytes = readBinaryFile(path, FILE_BYTES_MAX.record)
  const text = recordFileText(bytes)
  refuseNewer(newerText(text, path))
  const certified = certifiedKey(text.includes('BEGIN CERTIFICATE') ? text : bytes)
  const read = (form: string): PublicKey | Problem => {
    const own = parseKeyText(form, curve)
    const point = isProblem(own) && curve === undefined ? parseKeyText(form, pointCurve) : own
    return isProblem(point) ? own : point
  }
  const key = read(certified ?? text)
  if (!isProblem(key)) return key
  // Try the file as binary too, because the raw bytes of a bare point may have been decoded as text in a single-byte
  // encoding.
  const binary = read(bytes.subarray(0, KEY_TEXT_LENGTH_MAX).toString('hex'))
  if (isProblem(binary) || (isAscii(bytes) && !bytes.includes(0))) throw invalid(path, key.problem)
  return binary
}

function invalid(path: string, problem: string): EtalonError {
  const remedy = 'Use a PEM file written by OpenSSL, with a curve listed in docs/explanation/contracts/pki.md.'
  return new EtalonError('keys/invalid', `${path}: ${problem}`, { remedy })
}

/**
 * Signs `text` with SHA-256 and the PEM key at `path`, and returns the DER signature in base64.
 * @param owner who should own the key. An error's remedy tells the user to use this owner's key
 */
export function signDer(path: string, text: string, owner: string): string {
  const pem = readSecretText(path)
  try {
    return sign('sha256', Buffer.from(text), createPrivateKey(pem)).toString('base64')
  } catch (cause) {
    const remedy = `Use the key of the ${owner}.`
    throw new EtalonError('keys/invalid', `${path} is not a private key in PEM`, { remedy, cause })
  }
}
