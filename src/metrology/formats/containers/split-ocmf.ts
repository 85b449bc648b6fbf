import { fromBase64, fromUtf8, toHex } from '../../../base/bytes.js'
import { isProblem, type Problem } from '../frozen/problem.js'
import { parseKeyText } from './key-text.js'

/** Some operators put the payload of OCMF into `plain_data` of OCPI, and only its signature into `signed_data`. */

const PAYLOAD = /^(?:\s*OCMF\|)?(\s*\{.*\}\s*)\|?$/s
const SEAL = /^\s*\|?\s*(\{[^{}]*\})\s*$/
/** A signature of ECDSA in DER. */
const DER = /^30(?:81)?[\da-f]{2}02[\da-f]{90,280}$/i

const SPLIT = 'a record is split over `plain_data` and `signed_data`'

/** Returns the record of a signed value. A whole record in `signed_data` always wins, because `plain_data` is not signed then. */
export function joinedOcmf(plain: string, signed: string, publicKey: string | undefined): string | Problem {
  const seal = SEAL.exec(decoded(signed))?.[1]
  const bare = [signed, decoded(signed), toHex(fromBase64(signed) ?? new Uint8Array())].find((it) => DER.test(it))
  if (seal?.includes('"SD"') !== true && bare === undefined) return signed
  const payload = PAYLOAD.exec(decoded(plain))?.[1]
  if (payload?.includes('"RD"') !== true) return signed
  if (/\}\s*\|\s*\{/.test(payload) && payload.includes('"SD"')) return `OCMF|${payload}`
  if (seal !== undefined) return `OCMF|${payload}|${seal}`
  // OCMF has a default algorithm, which holds only for P-256.
  const key = publicKey === undefined ? undefined : parseKeyText(publicKey, 'p256')
  if (key === undefined || isProblem(key)) return { problem: `${SPLIT}, and its signature names no algorithm` }
  return `OCMF|${payload}|{"SD":"${bare}"}`
}

function decoded(text: string): string {
  const bytes = fromBase64(text.trim())
  return (bytes && fromUtf8(bytes)) ?? text
}
