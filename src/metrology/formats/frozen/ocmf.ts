import { fromBase64, fromHex } from '../../../base/bytes.ts'
import type { EcdsaCurve } from '../../../base/crypto/curve-names.ts'
import type { EcdsaScheme } from '../../../base/crypto/ecdsa.ts'
import { isJsonObject, type JsonObject, parseJsonText } from './json-text.ts'
import { type OcmfDialect, PLAIN_OCMF, parseReadings } from './ocmf-readings.ts'
import { isProblem, type Problem } from './problem.ts'
import type { Reading } from './reading.ts'
import { derSeal, RECORD_LENGTH_MAX } from './records/record.ts'

/**
 * A charging station record in the Open Charge Metering Format, version 1 (SAFE e.V., OCMF-en.md). It has the form
 * `OCMF|payload|signature`, where both parts are JSON. The signature covers the payload bytes between the bars. It uses
 * the curve and hash named in `SA`, with either low or high S. The format requires strict DER, but some manufacturers
 * write r || s, or integers with missing or extra leading zeros. Those are accepted and flagged.
 *
 * Parsing fails only if the record is too long or does not have that form, or if no signature with a supported
 * algorithm can be extracted from it. Anything else that cannot be interpreted becomes a note.
 */

export interface Ocmf {
  readonly scheme: EcdsaScheme
  /** The payload exactly as signed. */
  readonly payload: string
  readonly signature: Uint8Array
  /**
   * False if the signature was accepted in an encoding other than strict DER. It is true for a signature in no known
   * encoding, which fails verification instead.
   */
  readonly isDer: boolean
  /**
   * `T` for transaction records, `F` for others. Each has its own counter. Defaults to `T` if the pagination field is
   * missing or malformed.
   */
  readonly context: 'T' | 'F'
  /** The pagination counter, or `undefined` if it is missing or unreadable. */
  readonly counter: number | undefined
  /**
   * Whether the record states major version 1 of the format, or no version at all. Other versions are not compatible.
   */
  readonly isVersionKnown: boolean
  readonly gatewaySerial: string | undefined
  readonly meterSerial: string | undefined
  readonly readings: readonly Reading[]
  /** Parts that could not be interpreted, each as a sentence without a full stop. */
  readonly notes: readonly string[]
}

/**
 * Curves by their names in the `SA` field. These are the names in table 22 of the OCMF specification, the brainpool
 * spellings that manufacturers use, and further curves that Chargy and other software support.
 */
const CURVE_NAMES: Readonly<Record<string, EcdsaCurve>> = {
  secp192k1: 'secp192k1',
  secp256k1: 'secp256k1',
  secp192r1: 'secp192r1',
  secp256r1: 'p256',
  brainpool256r1: 'brainpoolP256r1',
  brainpoolP256r1: 'brainpoolP256r1',
  secp384r1: 'p384',
  brainpool384r1: 'brainpoolP384r1',
  brainpoolP384r1: 'brainpoolP384r1',
  secp521r1: 'p521',
  brainpool512r1: 'brainpoolP512r1',
  brainpoolP512r1: 'brainpoolP512r1',
}

/** The signature algorithm if `SA` is missing (OCMF, tables 8 and 22). */
const DEFAULT_ALGORITHM = 'ECDSA-secp256r1-SHA256'

export function parseOcmf(text: string, dialect: OcmfDialect = PLAIN_OCMF): Ocmf | Problem {
  if (text.length > RECORD_LENGTH_MAX) return { problem: `the record has more than ${RECORD_LENGTH_MAX} characters` }
  const trimmed = text.trim()
  // Split at the last `|`, because the payload may contain that character too.
  const bar = trimmed.lastIndexOf('|')
  if (!trimmed.startsWith('OCMF|') || bar < 5) return { problem: 'a record has the form OCMF|payload|signature' }
  const seal = parseJsonText(trimmed.slice(bar + 1))
  if (isProblem(seal)) return { problem: `the section signature: ${seal.problem}` }
  if (!isJsonObject(seal.value)) return { problem: 'the section signature is not an object' }
  const signed = parseSignature(seal.value)
  if (isProblem(signed)) return signed
  const payload = trimmed.slice(5, bar)
  return withPayload(signed, payload, dialect)
}

type OcmfSeal = Pick<Ocmf, 'scheme' | 'signature' | 'isDer'>

function withPayload({ scheme, signature, isDer }: OcmfSeal, payload: string, dialect: OcmfDialect): Ocmf {
  const read = parseJsonText(payload)
  const members: JsonObject = !isProblem(read) && isJsonObject(read.value) ? read.value : new Map()
  const page = parsePagination(members)
  const version = members.get('FV')
  const { readings, notes } = parseReadings(members.get('RD'), dialect)
  const unreadable = isProblem(read) ? read.problem : 'it is not an object'
  return {
    scheme,
    signature,
    isDer,
    payload,
    context: page.context,
    counter: page.counter,
    isVersionKnown: version === undefined || (typeof version === 'string' && /^1(\.|$)/.test(version)),
    gatewaySerial: textOf(members, 'GS'),
    meterSerial: textOf(members, 'MS'),
    readings,
    notes: members.size === 0 ? [`the payload cannot be read: ${unreadable}`] : [...page.notes, ...notes],
  }
}

/**
 * Returns a string field, or `undefined` if it is missing, not a string, empty or too long. Many stations send empty
 * strings.
 */
function textOf(members: JsonObject, name: string): string | undefined {
  const value = members.get(name)
  return typeof value === 'string' && value !== '' && value.length <= 64 ? value : undefined
}

function parsePagination(members: JsonObject): Pick<Ocmf, 'context' | 'counter' | 'notes'> {
  const page = members.get('PG')
  const match = typeof page === 'string' ? /^([TF])(0|[1-9]\d*)$/.exec(page) : null
  const context = match?.[1] === 'F' ? 'F' : 'T'
  if (match === null) {
    return {
      context,
      counter: undefined,
      notes: ['the pagination PG is not T or F with a number without leading zeros'],
    }
  }
  const counter = Number(match[2])
  if (Number.isSafeInteger(counter)) return { context, counter, notes: [] }
  return { context, counter: undefined, notes: ['the pagination PG is greater than 2^53 - 1'] }
}

function parseSignature(members: JsonObject): OcmfSeal | Problem {
  const algorithm = members.get('SA') ?? DEFAULT_ALGORITHM
  const encoding = members.get('SE') ?? 'hex'
  const type = members.get('SM') ?? 'application/x-der'
  const data = members.get('SD')
  const match = typeof algorithm === 'string' ? /^ECDSA-([A-Za-z0-9]+)-SHA(256|384|512)$/.exec(algorithm) : null
  const name = match?.[1] ?? ''
  const curve = Object.hasOwn(CURVE_NAMES, name) ? CURVE_NAMES[name] : undefined
  if (match === null || curve === undefined) return { problem: 'the signature algorithm SA is not one that is known' }
  if (type !== 'application/x-der') return { problem: 'the type of the signature SM is not application/x-der' }
  if (encoding !== 'hex' && encoding !== 'base64') return { problem: 'the encoding SE is neither hex nor base64' }
  if (typeof data !== 'string' || data === '') return { problem: 'the signature SD is missing' }
  const signature = encoding === 'hex' ? fromHex(data.toLowerCase()) : fromBase64(data)
  if (signature === undefined) return { problem: `the signature SD is not ${encoding}` }
  const hash = `sha${match[2] as '256' | '384' | '512'}` as const
  return derSeal({ curve, hash }, signature)
}
