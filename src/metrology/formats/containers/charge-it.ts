import { fromHex, toBase64 } from '../../../base/bytes.ts'
import { isTooDeep } from '../../../base/json-limits.ts'
import { CUSTOMER_LENGTH, edl40Bytes, SERVER_ID_LENGTH } from '../frozen/records/edl40.ts'
import type { Found } from './found.ts'

/**
 * Extracts signed values from chargeIT's JSON (github.com/OpenChargingCloud/ChargyCore.TS, documentation/chargeIT and
 * EMH). Values from EMH meters list the fields that EDL40 signs, and are converted to a `signedMeterValue` with the
 * same signed bytes. Snapshots from BSM meters are used as records unchanged.
 */

type Members = Readonly<Record<string, unknown>>

/**
 * Returns a list with the record in a `signedMeterValues` entry, or with a problem if the entry is invalid. Returns
 * `undefined` if the object is not such an entry.
 */
export function chargeItRecord(entry: Members): Found | undefined {
  const { signature, measuredValue, meterInfo } = entry
  if (Array.isArray(entry.additionalValues) && meterInfo !== undefined) return snapshotRecord(entry)
  if (measuredValue === undefined || meterInfo === undefined) return undefined
  const [bytes, seal] = [signedBytes(entry), bytesOf(signature)]
  if (bytes === undefined || seal === undefined) {
    return [{ problem: 'a signed value of chargeIT lacks a field, or has an invalid one' }]
  }
  const { publicKey } = membersOf(meterInfo)
  const key = bytesOf(publicKey)
  const text = `<signedMeterValue>${[
    key === undefined ? '' : element('publicKey', key),
    element('meterValueSignature', seal),
    element('encodedMeterValue', bytes),
  ].join('')}</signedMeterValue>`
  return [{ format: 'chargeit', text, publicKey: undefined }]
}

function snapshotRecord(entry: Members): Found {
  if (isTooDeep(entry)) return [{ problem: 'a signed value of chargeIT is nested too deeply' }]
  return [{ format: 'bsm', text: JSON.stringify(entry), publicKey: undefined }]
}

const element = (name: string, bytes: Uint8Array): string => `<${name} encoding="base64">${toBase64(bytes)}</${name}>`

const REGISTER_AT = 23

function signedBytes(entry: Members): Uint8Array | undefined {
  const [measured, contract] = [membersOf(entry.measuredValue), membersOf(entry.contract)]
  const info = membersOf(entry.additionalInfo)
  const indexes = membersOf(info.indexes)
  const [serverId, log] = [bytesOf(membersOf(entry.meterInfo).meterId), bytesOf(indexes.logBook)]
  const [register, customer] = [bytesOf(membersOf(entry.measurand).id), customerOf(contract.id)]
  const numbers = {
    localSeconds: localSeconds(measured.timestampLocal),
    customerLocalSeconds: localSeconds(contract.timestampLocal),
    secondsIndex: integerOf(indexes.timer, 0, LAST_SECOND),
    status: hexNumber(info.status, 2),
    pagination: hexNumber(entry.measurementId, 8),
    unit: integerOf(measured.unitEncoded, 0, 255),
    scaler: integerOf(measured.scale, -128, 127),
  }
  const value = integerOf(measured.value, 0, Number.MAX_SAFE_INTEGER)
  if (serverId?.length !== SERVER_ID_LENGTH || log?.length !== 2 || register?.length !== 6) return undefined
  if (customer === undefined || [value, ...Object.values(numbers)].some(Number.isNaN)) return undefined
  const bytes = edl40Bytes({ ...numbers, serverId, log, customer, value: BigInt(value) })
  bytes.set(register, REGISTER_AT)
  return bytes
}

function customerOf(id: unknown): Uint8Array | undefined {
  const bytes = typeof id === 'string' ? new TextEncoder().encode(id) : undefined
  return bytes !== undefined && bytes.length <= CUSTOMER_LENGTH ? bytes : undefined
}

const LAST_SECOND = 2 ** 32 - 1
const DAY_MINUTES = 1_440

function localSeconds(time: unknown): number {
  const { timestamp, localOffset, seasonOffset } = membersOf(time)
  const offset = (minutes: unknown): number => 60 * integerOf(minutes, -DAY_MINUTES, DAY_MINUTES)
  return integerOf(integerOf(timestamp, 0, LAST_SECOND) + offset(localOffset) + offset(seasonOffset), 0, LAST_SECOND)
}

/**
 * Parses an integer field, and returns NaN if it is invalid or out of range. Without the range check, a wrong number
 * could wrap around to the signed value when it is encoded, and pass the signature check.
 */
function integerOf(value: unknown, min: number, max: number): number {
  const number = typeof value === 'string' && /^-?\d+$/.test(value) ? Number(value) : value
  return typeof number === 'number' && Number.isInteger(number) && number >= min && number <= max ? number : Number.NaN
}

const hexNumber = (value: unknown, digitsMax: number): number =>
  typeof value === 'string' && value.length <= digitsMax ? Number(`0x${value}`) : Number.NaN

const bytesOf = (value: unknown): Uint8Array | undefined =>
  typeof value === 'string' ? fromHex(value.toLowerCase()) : undefined

const membersOf = (value: unknown): Members => (typeof value === 'object' && value !== null ? (value as Members) : {})
