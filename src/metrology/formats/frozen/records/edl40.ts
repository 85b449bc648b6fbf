import { toHex } from '../../../../base/bytes.ts'
import { dlmsUnit, scaledValue } from '../dlms.ts'
import { formatObis, parseObis } from '../obis.ts'
import { isProblem } from '../problem.ts'
import type { Reading } from '../reading.ts'
import { countsUp, type Seal } from './record.ts'

/**
 * The 320 bytes that EDL40 meters sign (FNN, "Lastenheft EDL", customer identification). SML files and XML records
 * contain the individual fields, and the receiver reassembles them. The layout and scheme follow the S.A.F.E.
 * transparency software (github.com/SAFE-eV/transparenzsoftware, format/sml), and agree with Chargy
 * (github.com/OpenChargingCloud/ChargyCore.TS, documentation/EDL40).
 *
 * Readings are decoded from these bytes, so that the signature covers what is shown. Only two things come from
 * elsewhere in the record: the UTC offset of the signed local time and, in Mennekes records, whether a reading is the
 * start or the end.
 */
export const EDL40_LENGTH = 320

export interface Edl40Fields {
  readonly serverId: Uint8Array
  /** Seconds since 1970 in local time. */
  readonly localSeconds: number
  readonly status: number
  readonly secondsIndex: number
  readonly pagination: number
  readonly unit: number
  readonly scaler: number
  readonly value: bigint
  /** The two-byte index of the meter's calibration log, which meters append to the signature. */
  readonly log: Uint8Array
  /** The customer id, at most 128 bytes long. */
  readonly customer: Uint8Array
  readonly customerLocalSeconds: number
  /** Present for meters that compensate for cable resistance. */
  readonly compensation?: Compensation | undefined
}

export interface Compensation {
  readonly measured: bigint
  readonly compensated: bigint
  readonly resistance: number
  readonly duration: number
  readonly price: number
}

export const SERVER_ID_LENGTH = 10
export const CUSTOMER_LENGTH = 128
/** The OBIS code of the register that EDL40 meters sign: 1-0:1.17.0*255. */
const SIGNED_REGISTER = Uint8Array.of(1, 0, 1, 17, 0, 255)

/** Assembles the signed bytes. All numbers except the price are little-endian. */
export function edl40Bytes(fields: Edl40Fields): Uint8Array {
  const bytes = new Uint8Array(EDL40_LENGTH)
  const view = new DataView(bytes.buffer)
  bytes.set(fields.serverId, 0)
  view.setUint32(10, fields.localSeconds, true)
  view.setUint8(14, fields.status)
  view.setUint32(15, fields.secondsIndex, true)
  view.setUint32(19, fields.pagination, true)
  bytes.set(SIGNED_REGISTER, 23)
  view.setUint8(29, fields.unit)
  view.setInt8(30, fields.scaler)
  view.setBigUint64(31, fields.value, true)
  bytes.set(fields.log, 39)
  bytes.set(fields.customer, 41)
  view.setUint32(169, fields.customerLocalSeconds, true)
  if (fields.compensation === undefined) return bytes
  const { measured, compensated, resistance, duration, price } = fields.compensation
  view.setBigUint64(173, measured, true)
  view.setBigUint64(181, compensated, true)
  view.setUint16(189, resistance, true)
  view.setUint32(191, duration, true)
  view.setUint16(195, price)
  return bytes
}

export interface Edl40Content {
  readonly serials: readonly string[]
  readonly pagination: number
  readonly reading: Reading
}

/** Decodes the signed bytes. @param offsetSeconds the local time's UTC offset, which is not signed */
export function readEdl40(bytes: Uint8Array, offsetSeconds: number, reason?: 'B' | 'E'): Edl40Content {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength)
  const register = { obis: bytes.subarray(23, 29), unit: view.getUint8(29), scaler: view.getInt8(30) }
  // A compensated value replaces the measured one for billing.
  const compensated = view.getBigUint64(181, true)
  return {
    serials: serialsOf(bytes.subarray(0, SERVER_ID_LENGTH)),
    pagination: view.getUint32(19, true),
    reading: registerReading({
      ...register,
      ...localTime(view.getUint32(10, true), offsetSeconds),
      value: compensated === 0n ? view.getBigUint64(31, true) : compensated,
      reason,
    }),
  }
}

/** Returns the times of a reading whose signature covers only the local time. */
export const localTime = (localSeconds: number, offsetSeconds: number) => ({
  timeMs: (localSeconds - offsetSeconds) * 1_000,
  localMs: localSeconds * 1_000,
})

interface RegisterValue {
  readonly obis: Uint8Array
  readonly unit: number
  readonly scaler: number
  readonly value: bigint
  readonly timeMs: number | undefined
  readonly localMs?: number
  readonly reason: string | undefined
}

/**
 * Builds a reading for a meter that does not report its clock state, and whose status bits are not publicly documented.
 */
export function registerReading({ obis: code, unit, scaler, value, reason, ...time }: RegisterValue): Reading {
  const obis = parseObis(toHex(code))
  return {
    ...time,
    clock: time.timeMs === undefined ? 'unknown' : 'informative',
    reason,
    value: scaledValue(value, scaler),
    obis: isProblem(obis) ? undefined : formatObis(obis),
    accumulating: !isProblem(obis) && countsUp(obis),
    unit: dlmsUnit(unit),
    meter: 'unread',
    errors: '',
  }
}

/**
 * Builds the seal, separating r || s from the log index that follows it. The signature's length determines the curve.
 */
export function edl40Seal(bytes: Uint8Array, signature: Uint8Array): Seal {
  const length = signature.length >= 64 ? 64 : 48
  return {
    bytes,
    signature: signature.length === length + 2 ? signature.subarray(0, length) : signature,
    scheme: { curve: length === 64 ? 'p256' : 'secp192r1', hash: 'sha256', encoding: 'compact' },
  }
}

/**
 * Returns the notations of a device number. The first is hexadecimal. If the number conforms to DIN 43863-5, the second
 * is the form printed on the meter: medium, manufacturer, block and eight digits, such as `1EMH0006008367`.
 */
export function serialsOf(serverId: Uint8Array): readonly string[] {
  const hexadecimal = toHex(serverId)
  if (serverId.length !== SERVER_ID_LENGTH) return [hexadecimal]
  const [, medium = 0, a = 0, b = 0, c = 0, block = 0] = serverId
  const maker = String.fromCharCode(a, b, c)
  const digits = `${Number.parseInt(hexadecimal.slice(12), 16)}`.padStart(8, '0')
  if (!/^[A-Z]{3}$/.test(maker) || digits.length !== 8) return [hexadecimal]
  return [hexadecimal, `${medium}${maker}${toHex(Uint8Array.of(block)).toUpperCase()}${digits}`]
}
