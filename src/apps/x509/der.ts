import { isUtf8 } from 'node:buffer'
import { type AsnType, Constructed, fromBER, ObjectIdentifier, OctetString, Utf8String } from 'asn1js'

/** Splits and assembles DER without re-encoding its members, because hashes cover their exact bytes. */

export const TAG = { integer: 0x02, bits: 0x03, octets: 0x04, sequence: 0x30, set: 0x31, context: 0xa0 } as const

/**
 * Maximum number of ASN.1 values in an evidence record, including its revocation lists.
 * @limit values. Beyond the limit: The record is not valid.
 */
const VALUES_MAX = 1_000_000

/**
 * Maximum nesting depth of an ASN.1 value, such as a signed container, a time stamp or a revocation list.
 * @limit levels. Beyond the limit: `dcc/bad-container` or `dcc/bad-trust-file`. An evidence record is not valid.
 */
export const ASN1_DEPTH_MAX = 100

export function der(tag: number, members: readonly Uint8Array[]): Buffer {
  const length = members.reduce((sum, it) => sum + it.length, 0)
  const digits: number[] = []
  for (let rest = length; rest > 0; rest >>>= 8) digits.unshift(rest & 0xff)
  return Buffer.concat([Buffer.of(tag, ...(length < 0x80 ? [length] : [0x80 + digits.length, ...digits])), ...members])
}

export const oid = (value: string): Buffer => Buffer.from(new ObjectIdentifier({ value }).toBER())

/** @throws Error unless the bytes are exactly one value */
export function parse(bytes: Uint8Array): AsnType {
  const { offset, result } = fromBER(bytes, { maxNodes: VALUES_MAX, maxDepth: ASN1_DEPTH_MAX })
  if (offset !== bytes.length) throw new Error(`it is not a single ASN.1 value${result.error && ` (${result.error})`}`)
  return result
}

export const membersOf = (value: AsnType | undefined): readonly AsnType[] =>
  value instanceof Constructed ? value.valueBlock.value : []
export const tagOf = (value: AsnType): number => value.valueBeforeDecodeView[0] ?? 0
export const bytesOf = (value: AsnType | undefined): Buffer => Buffer.from(value?.valueBeforeDecodeView ?? [])
export const octetsOf = (value: AsnType): Buffer =>
  Buffer.from(value instanceof OctetString ? value.getValue() : new ArrayBuffer(0))

/** Converts BER, which some authorities send, to DER. Validators hash a token in its DER form. */
export function toDer(value: AsnType): Buffer {
  if (value instanceof OctetString) return der(TAG.octets, [octetsOf(value)])
  if (!(value instanceof Constructed)) return bytesOf(value)
  const members = membersOf(value).map(toDer)
  return der(tagOf(value), tagOf(value) === TAG.set ? members.sort(Buffer.compare) : members)
}

/** The universal types that occur in X.509 and CMS. */
const TYPES = [1, 2, 3, 4, 5, 6, 10, 12, 18, 19, 20, 22, 23, 24, 26, 28, 30, TAG.sequence, TAG.set]

/** The types whose content has a fixed length: BOOLEAN and NULL. */
const FIXED_LENGTHS: Readonly<Record<number, number>> = { 1: 1, 5: 0 }

/** X.509 and CMS use no context tag above [15]. The schema parser would mistake [16] and [17] for SEQUENCE and SET. */
const isContextTag = (tag: number): boolean => (tag & 0xc0) === 0x80 && (tag & 0x1f) < 16

/**
 * Returns whether all types are known, all lengths are exact, and all UTF-8 is valid. The parser checks none of that.
 */
export function isWellFormed(value: AsnType): boolean {
  if (value instanceof Utf8String && !isUtf8(value.valueBlock.valueHexView)) return false
  const [tag, members] = [tagOf(value), membersOf(value)]
  if (tag in FIXED_LENGTHS && value.lenBlock.length !== FIXED_LENGTHS[tag]) return false
  const length = members.reduce((sum, it) => sum + it.valueBeforeDecodeView.length, 0)
  const isKnown = TYPES.includes(tag) || isContextTag(tag)
  return isKnown && (!(value instanceof Constructed) || length === value.lenBlock.length) && members.every(isWellFormed)
}
