import { ECDH } from 'node:crypto'
import { toHex } from '../../../../base/bytes.ts'
import { ECDSA_CURVES, type EcdsaCurve } from '../../../../base/crypto/curve-names.ts'
import { CURVES } from '../../../../base/crypto/curves.ts'
import { parseKeyText } from '../../../../metrology/formats/containers/key-text.ts'
import { fromBase58 } from '../../../../metrology/formats/frozen/base58.ts'
import { isProblem, type Problem } from '../../../../metrology/formats/frozen/problem.ts'
import { type CurveKey, type KeyCurve, publicKeyOf } from '../../../../metrology/formats/frozen/public-key.ts'
import { certifiedKey } from './certified-key.ts'

/** Parses the public key in a cell. It accepts every text format that a `--public-key` file may use. */
export function readListKey(cell: string, curve: KeyCurve | undefined): CurveKey | Problem {
  const text = (cell.includes('BEGIN CERTIFICATE') ? certifiedKey(cell) : undefined) ?? cell
  const key = expandedKey(text, curve) ?? parseKeyText(text, curve)
  return isProblem(key) || key.curve !== 'rsa' ? key : { problem: 'RSA keys cannot be registered' }
}

const OPENSSL_NAMES: Readonly<Partial<Record<EcdsaCurve, string>>> = {
  p256: 'prime256v1',
  p384: 'secp384r1',
  p521: 'secp521r1',
  secp192r1: 'prime192v1',
}

/** The multicodec prefix that precedes a compressed point in a `did:key`, in hexadecimal. */
const MULTICODEC: Readonly<Partial<Record<EcdsaCurve, string>>> = {
  secp256k1: 'e701',
  p256: '8024',
  p384: '8124',
  p521: '8224',
}

const SPKI = new Map(ECDSA_CURVES.map((curve) => [curve, toHex(CURVES[curve].spki.compressed)]))

/**
 * Fast path that decompresses a point in one of the common formats with OpenSSL, which is many times faster than
 * `parseKeyText`. Returns `undefined` for any other text or an invalid point, so that the caller falls back to
 * `parseKeyText` and its error messages.
 */
function expandedKey(text: string, given: KeyCurve | undefined): CurveKey | Problem | undefined {
  const isDid = text.startsWith('did:key:z')
  const hex = isDid ? toHex(fromBase58(text.slice('did:key:z'.length, 200)) ?? new Uint8Array()) : hexOf(text)
  for (const curve of ECDSA_CURVES) {
    if (given !== undefined && given !== curve) continue
    const prefix = hex.slice(0, -2 * (1 + CURVES[curve].bytes))
    const point = hex.slice(prefix.length)
    const isNamed = isDid
      ? prefix === MULTICODEC[curve]
      : prefix === SPKI.get(curve) || (prefix === '' && given === curve)
    if (!isNamed || !/^0[23]/.test(point)) continue
    try {
      return publicKeyOf(curve, ECDH.convertKey(point, OPENSSL_NAMES[curve] ?? curve, 'hex') as Buffer)
    } catch {
      return undefined
    }
  }
  return undefined
}

function hexOf(text: string): string {
  const body = text
    .replace(/^-----BEGIN PUBLIC KEY-----([^-]*)-----END PUBLIC KEY-----$/, '$1')
    .replaceAll(/[ \n]/g, '')
  if (/^(?:[\da-f]{2})+$/i.test(body)) return body.toLowerCase()
  const bytes = Buffer.from(body, 'base64')
  return bytes.toString('base64') === body ? bytes.toString('hex') : ''
}
