import { fromBase64, fromUtf8, toHex } from '../../../base/bytes.ts'
import { isProblem, type Problem } from '../frozen/problem.ts'
import { parseKeyText } from './key-text.ts'

/**
 * Some operators split an OCMF record across two OCPI fields: the payload in `plain_data`, and only the signature in
 * `signed_data`.
 */

const PAYLOAD = /^(?:\s*OCMF\|)?(\s*\{.*\}\s*)\|?$/s
const SEAL = /^\s*\|?\s*(\{[^{}]*\})\s*$/
/** A DER-encoded ECDSA signature, in hexadecimal. */
const DER = /^30(?:81)?[\da-f]{2}02[\da-f]{90,280}$/i

const SPLIT = 'a record is split over `plain_data` and `signed_data`'

/**
 * Reassembles the record in an OCPI signed value. A complete record in `signed_data` always takes precedence, because
 * `plain_data` is then not signed. Returns `signed` unchanged if the two fields do not form a split OCMF record.
 */
export function joinedOcmf(plain: string, signed: string, publicKey: string | undefined): string | Problem {
  const seal = SEAL.exec(decoded(signed))?.[1]
  const bare = [signed, decoded(signed), toHex(fromBase64(signed) ?? new Uint8Array())].find((it) => DER.test(it))
  if (seal?.includes('"SD"') !== true && bare === undefined) return signed
  const payload = PAYLOAD.exec(decoded(plain))?.[1]
  if (payload?.includes('"RD"') !== true) return signed
  if (/\}\s*\|\s*\{/.test(payload) && payload.includes('"SD"')) return `OCMF|${payload}`
  if (seal !== undefined) return `OCMF|${payload}|${seal}`
  // A signature without an algorithm name implies OCMF's default algorithm, which is valid only for a P-256 key.
  const key = publicKey === undefined ? undefined : parseKeyText(publicKey, 'p256')
  if (key === undefined || isProblem(key)) return { problem: `${SPLIT}, and its signature names no algorithm` }
  return `OCMF|${payload}|{"SD":"${bare}"}`
}

function decoded(text: string): string {
  const bytes = fromBase64(text.trim())
  return (bytes && fromUtf8(bytes)) ?? text
}
