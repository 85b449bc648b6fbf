import { toHex } from '../../base/bytes.js'
import { readCorrected } from './corrections.js'
import { isJsonObject, parseJsonText } from './frozen/json-text.js'
import { isProblem } from './frozen/problem.js'
import { CUSTOMER_LENGTH } from './frozen/records/edl40.js'
import type { MeterFormatName, MeterRecord } from './frozen/records/record.js'

/** The id of a user in a signed record, such as the number of a charging card. It is personal data. */

/** The members of a `BareRecord` that matter here. */
type Message = { readonly format: string; readonly message: string }

/**
 * Returns the id of the user that a record names: as text, or in hexadecimal if the format has bytes. The formats
 * `etalon-1`, `etalon-2`, `fabpki` and `jws` have no field for one, and their messages are not searched.
 */
export function userOf({ format, message }: Message): string | undefined {
  switch (format) {
    case 'ocmf':
      return ocmfUser(message)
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

/** Returns whether a record has the id of a user. */
export const namesUser = (record: Message): boolean => userOf(record) !== undefined

/**
 * Returns whether a record is of a user. Some stations put the number of a card into a longer text, such as
 * `contract-id: rfid:04a2b3`, so the whole value after a label counts too. Backends differ in the case of hexadecimal digits.
 */
export function isOfUser(record: Message, user: string): boolean {
  const named = userOf(record)?.toLowerCase()
  if (named === undefined) return false
  const labelled = /(?:rfid|idtag|\bid): *([^\s,;:]+)(?=$|[,;])/.exec(named)?.[1]
  return [named, labelled].includes(user.toLowerCase())
}

/**
 * Returns what all records of one charging session share, for the formats that do not sign which is its begin and which
 * its end. Alfen signs the user and the number of the session, and EDL40 the user and the time of the identification.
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

function ocmfUser(message: string): string | undefined {
  const payload = parseJsonText(message.slice(message.indexOf('|') + 1, message.lastIndexOf('|')))
  // A payload that is not strict JSON is anchored all the same.
  if (isProblem(payload)) return /"ID"\s*:\s*"([^"]+)"/.exec(message)?.[1]
  const id = isJsonObject(payload.value) ? payload.value.get('ID') : undefined
  if (typeof id === 'string') return id.trim() === '' ? undefined : id
  return typeof id === 'object' && id !== null && 'number' in id ? id.number : undefined
}

function edl40User(format: MeterFormatName, message: string): string | undefined {
  const bytes = signedBytes(format, message)
  // ISA-EDL40P signs the name of its list where EDL40 has zeros, and the customer at another place.
  const start = toHex(bytes.subarray(268, 272)) === '81808162' ? 99 : 41
  return fieldOf(bytes.subarray(start, start + CUSTOMER_LENGTH))
}

function signedBytes(format: MeterFormatName, message: string): Uint8Array {
  const record = readCorrected(format, message)
  return (isProblem(record) ? undefined : record.seals[0]?.bytes) ?? new Uint8Array()
}

/** Returns a field without the zeros that fill it: as text if it is printable ASCII, else in hexadecimal. */
function fieldOf(field: Uint8Array): string | undefined {
  const bytes = field.subarray(0, field.findLastIndex((byte) => byte !== 0) + 1)
  if (bytes.length === 0) return undefined
  return bytes.every((byte) => byte >= 0x20 && byte < 0x7f) ? String.fromCharCode(...bytes) : toHex(bytes)
}
