import { toHex } from '../../base/bytes.ts'
import { readCorrected } from './corrections.ts'
import { isJsonObject, parseJsonText } from './frozen/json-text.ts'
import { isProblem } from './frozen/problem.ts'
import type { Reading } from './frozen/reading.ts'
import { CUSTOMER_LENGTH } from './frozen/records/edl40.ts'
import { meterFormatOf } from './frozen/records/formats.ts'
import type { MeterFormatName, MeterRecord } from './frozen/records/record.ts'
import { EDL40_FORMATS, type Message, mayBeEdl40, showsUser } from './user-fields.ts'

/**
 * Extracts details of a charging session that the frozen parsers do not expose: the user, which is personal data, and
 * the charge point.
 */

/**
 * Returns the user id in a record, as text or, if it is binary, in hexadecimal. The formats `etalon-1`, `etalon-2`,
 * `fabpki` and `jws` have no such field, and their messages are not searched.
 */
export function userOf({ format, message }: Message): string | undefined {
  switch (format) {
    case 'ocmf':
      return ocmfMembers(message)('ID')
    case 'pcdf':
      // The field is `user*type*transaction`.
      return /\(SI:([^()*]+)/.exec(message)?.[1]
    case 'alfen':
      return fieldOf(signedBytes(format, message).subarray(54, 74))
    case 'sml':
    case 'mennekes':
    case 'signed-meter-value':
      return edl40User(format, message)
    default:
      return undefined
  }
}

/** Returns whether a record contains a user id. */
export const namesUser = (record: Message): boolean => userOf(record) !== undefined

/** Returns whether publishing a message may reveal a user. Unlike `namesUser`, it also suspects a damaged record. */
export function mayNameUser(record: Message): boolean {
  if (showsUser(record)) return true
  if (!mayBeEdl40(record)) return false
  const { message } = record
  const format = EDL40_FORMATS.find((it) => it === meterFormatOf(message))
  return format === undefined || signedBytes(format, message).length === 0 || namesUser({ format, message })
}

/** Returns the charge point that a record names. Only OCMF has a field for it. */
export const outletOf = ({ format, message }: Message): string | undefined =>
  format === 'ocmf' ? ocmfMembers(message)('CI') : undefined

/**
 * Returns whether a signed id matches a user. Some stations embed the card number in a longer string, such as
 * `contract-id: rfid:04a2b3`, so the whole value after a label also matches. The comparison ignores case, because
 * backends differ in how they write hexadecimal digits.
 */
export function isSameUser(signed: string, user: string): boolean {
  const named = signed.toLowerCase()
  const labelled = /(?:rfid|idtag|\bid): *([^\s,;:]+)(?=$|[,;])/.exec(named)?.[1]
  return [named, labelled].includes(user.toLowerCase())
}

export function isOfUser(record: Message, user: string): boolean {
  const named = userOf(record)
  return named !== undefined && isSameUser(named, user)
}

/**
 * The reading's reason code (`B` for begin, `C` for charging, `E` for end), keyed by the station's command, which is in
 * bits 27 to 29 of the status that Alfen signs.
 */
const ALFEN_REASONS: Readonly<Record<number, string>> = { 1: 'C', 2: 'E', 4: 'B' }

/** Returns an Alfen record's reading, with the reason taken from its signed status. */
export function withSignedReason({ seals, readings }: MeterRecord): readonly Reading[] {
  const reason = ALFEN_REASONS[((seals[0]?.bytes[29] ?? 0) >> 3) & 7]
  return readings.map((it) => ({ ...it, reason }))
}

/**
 * Returns a key that all records of one charging session share, for formats whose readings do not say whether they
 * start or end a session. Alfen signs the user and the session number, and EDL40 signs the user and the time of
 * identification. Returns `undefined` for other formats, and for a record without a user.
 */
export function sessionOf(format: string, { seals, readings }: MeterRecord): string | undefined {
  const bytes = seals[0]?.bytes
  if (bytes === undefined || readings.some(({ reason }) => reason !== undefined)) return undefined
  const place =
    format === 'alfen' ? ALFEN_SESSION : format === 'sml' || format === 'signed-meter-value' ? EDL40_SESSION : undefined
  if (place === undefined) return undefined
  const field = bytes.subarray(...place)
  const user = field.subarray(0, -4)
  return user.some((byte) => byte !== 0) ? toHex(field) : undefined
}

const ALFEN_SESSION = [54, 78] as const
const EDL40_SESSION = [41, 173] as const

/** Parses an OCMF payload, and returns a function that reads its members as text. Blank members count as missing. */
export function ocmfMembers(message: string): (name: string) => string | undefined {
  const payload = parseJsonText(message.slice(message.indexOf('|') + 1, message.lastIndexOf('|')))
  return (name) => {
    // A payload that is not strict JSON can still be anchored, so fall back to a search.
    if (isProblem(payload)) return new RegExp(`"${name}"\\s*:\\s*"([^"]+)"`).exec(message)?.[1]
    const id = isJsonObject(payload.value) ? payload.value.get(name) : undefined
    if (typeof id === 'string') return id.trim() === '' ? undefined : id
    return typeof id === 'object' && id !== null && 'number' in id ? id.number : undefined
  }
}

function edl40User(format: MeterFormatName, message: string): string | undefined {
  const bytes = signedBytes(format, message)
  // Detect ISA-EDL40P by its list name, at an offset where EDL40 has zeros. The two layouts store the customer id at
  // different offsets.
  const start = toHex(bytes.subarray(268, 272)) === '81808162' ? 99 : 41
  return fieldOf(bytes.subarray(start, start + CUSTOMER_LENGTH))
}

function signedBytes(format: MeterFormatName, message: string): Uint8Array {
  const record = readCorrected(format, message)
  return (isProblem(record) ? undefined : record.seals[0]?.bytes) ?? new Uint8Array()
}

/** Strips a field's zero padding, and returns it as text if it is printable ASCII, or else in hexadecimal. */
export function fieldOf(field: Uint8Array): string | undefined {
  const bytes = field.subarray(0, field.findLastIndex((byte) => byte !== 0) + 1)
  if (bytes.length === 0) return undefined
  return bytes.every((byte) => byte >= 0x20 && byte < 0x7f) ? String.fromCharCode(...bytes) : toHex(bytes)
}
