import { fromBase64, fromUtf8 } from '../../../base/bytes.ts'
import { chargeDetailOf } from './charge-detail.ts'
import { chargeItRecord } from './charge-it.ts'
import { detailContent, type Found, guess, unnamed } from './found.ts'
import { joinedOcmf } from './split-ocmf.ts'

/**
 * Finds signed records anywhere in the JSON messages of charging stations and operators (Open Charge Alliance, "Signed
 * Meter Values in OCPP"; OCPI, "SignedData class"):
 * - `signedMeterData` in OCPP 2.0.1 and 2.1
 * - OCPP 1.6 samples with the format `SignedData`, which hold either a record or the OCPP 2 form as a string
 * - `signed_data` in OCPI 2.2.1
 *
 * In other JSON, any string may be a record.
 */

/**
 * Maximum nesting depth of a JSON message.
 *
 * In known messages, a record lies at most seven levels deep.
 * @limit levels. Beyond the limit: Deeper records are not found.
 */
export const MESSAGE_DEPTH_MAX = 16

type Members = Readonly<Record<string, unknown>>

/**
 * Yields the records and charge detail records in a JSON value, searching it recursively.
 * @param outerKey the public key given by the nearest enclosing object
 */
export function* messageRecords(value: unknown, depth = 0, outerKey?: string): Found {
  if (typeof value === 'string') yield* guess(value, outerKey)
  if (typeof value !== 'object' || value === null || depth > MESSAGE_DEPTH_MAX) return
  const key = (Array.isArray(value) ? undefined : statedKey(value as Members)) ?? outerKey
  const records = recordsOf(value as Members, key)
  const chargeDetail = chargeDetailOf(value as Members)
  if (chargeDetail !== undefined) yield detailContent(chargeDetail)
  for (const found of records ?? recordsInEach(Object.values(value), depth + 1, key)) {
    yield chargeDetail === undefined ? found : { chargeDetail, ...found }
  }
}

function* recordsInEach(values: readonly unknown[], depth: number, key: string | undefined): Found {
  for (const value of values) yield* messageRecords(value, depth, key)
}

/** Returns the records that an object explicitly labels as such, or `undefined` if it has no such fields. */
function recordsOf(members: Members, publicKey: string | undefined): Found | undefined {
  const { signedMeterData, encodingMethod, format, value, instrument, message } = members
  const { signed_values: values, encoding_method: encoding } = members
  if (typeof signedMeterData === 'string') return [{ format: nameOf(encodingMethod), text: signedMeterData, publicKey }]
  if (format === 'SignedData' && typeof value === 'string') return [unnamed(value, publicKey)]
  // An object with these three fields is a line of output from `etalon meter sign`.
  if (typeof instrument === 'string' && typeof format === 'string' && typeof message === 'string') {
    return [{ format: nameOf(format), text: message, publicKey }]
  }
  if (!Array.isArray(values)) return chargeItRecord(members)
  return signedValues(values, nameOf(encoding), publicKey)
}

/** Yields OCPI's signed values one by one, so that the search can stop at the record limit. */
function* signedValues(values: readonly (Members | null)[], format: string, publicKey: string | undefined): Found {
  for (const item of values) {
    const text = joinedOcmf(textOf(item?.plain_data), textOf(item?.signed_data), publicKey)
    yield typeof text === 'string' ? { format, text, publicKey } : text
  }
}

const textOf = (value: unknown): string => (typeof value === 'string' ? value : '')
const nameOf = (format: unknown): string => textOf(format).toLowerCase()

export const KEY_NAME = /^(?:meter[_-]?)?(?:pub(?:lic)?[_-]?)?key$/i
/** Length in base64 of the shortest supported key, which is a compressed point of 25 bytes. */
const KEY_LENGTH_MIN = 34

export function statedKey(members: Members): string | undefined {
  const isKey = (value: unknown): value is string => typeof value === 'string' && value.length >= KEY_LENGTH_MIN
  const named = Object.keys(members).filter((name) => KEY_NAME.test(name))
  // Prefer names that contain "pub", because a field named just `key` could be any identifier.
  const names = [...named.filter((name) => /pub/i.test(name)), ...named]
  const key = names.map((name) => members[name]).find(isKey)
  return key === undefined ? undefined : unwrapped(key)
}

/** Removes the extra base64 layer that OCPP puts around the key's text. */
function unwrapped(key: string): string {
  const bytes = fromBase64(key)
  const text = bytes && fromUtf8(bytes)
  return text !== undefined && /^oca:|^-----/.test(text) ? text : key
}
