import { fromUtf8, utf8 } from '../../../base/bytes.ts'
import type { EcdsaScheme } from '../../../base/crypto/ecdsa.ts'
import type { RsaScheme } from '../../../base/crypto/rsa.ts'
import { fromBase64Url } from './base64url.ts'
import { parseDecimal, tenTo } from './decimal.ts'
import { isJsonNumber, isJsonObject, type JsonObject, parseJsonText } from './json-text.ts'
import { isProblem, type Problem } from './problem.ts'

/**
 * A JWS in compact form (RFC 7515) with ES256, ES384, ES512, RS256, RS384, RS512 (RFC 7518), ES256K (RFC 8812), or
 * Ed25519 under either of its names (RFC 8037, RFC 9864). The signature covers the bytes as received. An ECDSA
 * signature is a fixed-width r || s, with either low or high S. Headers with `crit` or `b64` are rejected, because
 * those extensions are not supported.
 */

export interface Jws {
  /** The signature scheme, where `undefined` means Ed25519. */
  readonly scheme: EcdsaScheme | RsaScheme | undefined
  /** The signed bytes: the encoded header and payload, joined by a dot. */
  readonly signed: Uint8Array
  readonly signature: Uint8Array
  readonly payload: string
  /** The payload's `counter` field, if the payload is a JSON object that has one. */
  readonly counter: number | undefined
  /** The record's subject, from the `sub` claim. */
  readonly subject: string | undefined
  /** The record's time in whole milliseconds, from the `iat` claim (seconds since 1970, RFC 7519). */
  readonly timeMs: number | undefined
  /** Parts that could not be interpreted, each as a sentence without a full stop. */
  readonly notes: readonly string[]
}

const SCHEMES: Readonly<Record<string, Jws['scheme']>> = {
  ES256: { curve: 'p256', hash: 'sha256', encoding: 'compact' },
  ES384: { curve: 'p384', hash: 'sha384', encoding: 'compact' },
  ES512: { curve: 'p521', hash: 'sha512', encoding: 'compact' },
  ES256K: { curve: 'secp256k1', hash: 'sha256', encoding: 'compact' },
  RS256: { curve: 'rsa', hash: 'sha256' },
  RS384: { curve: 'rsa', hash: 'sha384' },
  RS512: { curve: 'rsa', hash: 'sha512' },
  EdDSA: undefined,
  Ed25519: undefined,
}

/**
 * Maximum length of a JWS header.
 * @limit characters. Beyond the limit: `pki/bad-record`
 */
const JWS_HEADER_LENGTH_MAX = 1024

export function parseJws(text: string): Jws | Problem {
  const parts = text.split('.')
  const [header = '', payload = '', signature = ''] = parts
  if (parts.length !== 3) return { problem: 'a compact JWS has three parts with points between them' }
  if (header.length > JWS_HEADER_LENGTH_MAX) return { problem: 'the header of the JWS is too long' }
  const scheme = schemeOf(header)
  if (isProblem(scheme)) return scheme
  const bytes = fromBase64Url(signature)
  const body = fromBase64Url(payload)
  const content = body && fromUtf8(body)
  if (bytes === undefined || content === undefined) return { problem: 'payload or signature is not base64url of text' }
  return {
    ...scheme,
    signed: utf8(`${header}.${payload}`),
    signature: bytes,
    payload: content,
    ...claimsOf(content),
  }
}

function schemeOf(header: string): Pick<Jws, 'scheme'> | Problem {
  const bytes = fromBase64Url(header)
  const text = bytes && fromUtf8(bytes)
  const read = text === undefined ? { problem: 'not base64url of text' } : parseJsonText(text)
  if (isProblem(read) || !isJsonObject(read.value)) {
    return { problem: `the header of the JWS is not a JSON object${isProblem(read) ? `: ${read.problem}` : ''}` }
  }
  const algorithm = read.value.get('alg')
  if (read.value.has('crit') || read.value.has('b64')) return { problem: 'the JWS asks for extensions (crit, b64)' }
  if (typeof algorithm !== 'string' || !Object.hasOwn(SCHEMES, algorithm)) {
    return { problem: `the algorithm of the JWS is none of ${Object.keys(SCHEMES).join(', ')}` }
  }
  return { scheme: SCHEMES[algorithm] }
}

type Claims = Pick<Jws, 'counter' | 'subject' | 'timeMs' | 'notes'>

const NO_CLAIMS: Claims = { counter: undefined, subject: undefined, timeMs: undefined, notes: [] }

/** Extracts the claims of a payload. A payload that is not a JSON object has none. */
function claimsOf(payload: string): Claims {
  if (!payload.startsWith('{')) return NO_CLAIMS
  const read = parseJsonText(payload)
  if (isProblem(read)) return { ...NO_CLAIMS, notes: [`the payload cannot be read: ${read.problem}`] }
  if (!isJsonObject(read.value)) return NO_CLAIMS
  const notes: string[] = []
  const [counter, issuedMs] = [numberOf(read.value, 'counter', 0, notes), numberOf(read.value, 'iat', 3, notes)]
  const subject = read.value.get('sub')
  return { counter, subject: typeof subject === 'string' ? subject : undefined, timeMs: issuedMs, notes }
}

/**
 * Reads a non-negative number, multiplies it by 10^power and truncates it. If `power` is 0, the number must have no
 * decimal places. If the field is present but invalid, or the result is not a safe integer, adds a note and returns
 * `undefined`.
 */
function numberOf(members: JsonObject, name: string, power: number, notes: string[]): number | undefined {
  const value = members.get(name)
  if (value === undefined) return undefined
  const decimal = isJsonNumber(value) ? parseDecimal(value.number) : undefined
  const isWhole = power > 0 || decimal?.places === 0
  const scaled = decimal && (decimal.unscaled * tenTo(power)) / tenTo(decimal.places)
  const number = scaled !== undefined && isWhole && scaled >= 0n ? Number(scaled) : Number.NaN
  if (Number.isSafeInteger(number)) return number
  notes.push(`the member ${name} of the payload is not a ${power > 0 ? 'time in seconds' : 'counter'}`)
  return undefined
}
