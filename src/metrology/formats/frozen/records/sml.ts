import { fromBinaryText } from '../binary-text.ts'
import { isProblem, type Problem } from '../problem.ts'
import type { Reading } from '../reading.ts'
import { isSmlFile, type SmlValue } from '../sml.ts'
import { parseSmlList, type SmlEntry, type SmlList, type SmlTime, smlTime } from '../sml-list.ts'
import {
  type Compensation,
  CUSTOMER_LENGTH,
  edl40Bytes,
  edl40Seal,
  readEdl40,
  registerReading,
  SERVER_ID_LENGTH,
  serialsOf,
} from './edl40.ts'
import { type RegisterCorrection, readIsaEdl40 } from './isa-edl40.ts'
import { type MeterFormat, type MeterRecord, PLAIN_RECORD } from './record.ts'

/**
 * SML files from electricity meters, in hexadecimal or base64. Signatures can be verified for EDL40 and ISA-EDL40P
 * meters. Other meters either do not sign or use an undocumented scheme, but their values are still parsed.
 */
export const SML: MeterFormat = { recognises, read: (text) => readSml(text) }

/** The first four bytes of a file, in hexadecimal and in base64. */
const BEGIN = /^\s*(?:1\s*b\s*){4}|^\s*GxsbGw/i

function recognises(text: string): boolean {
  return BEGIN.test(text) && isSmlFile(fromBinaryText(text) ?? new Uint8Array())
}

export function readSml(text: string, correct?: RegisterCorrection): MeterRecord | Problem {
  const file = fromBinaryText(text)
  if (file === undefined) return { problem: 'the SML file is neither hexadecimal nor base64' }
  const list = parseSmlList(file)
  if (isProblem(list)) return list
  return readIsaEdl40(list, correct) ?? readSignedList(list) ?? readUnsignedList(list)
}

const SIGNED_VALUE = '0100011100ff'
const CUSTOMER = '8182815401ff'
const PAGINATION = '8180817101ff'
const SECONDS_INDEX = '810060080001'
const SIGNATURE_VERSION_4 = 4n

/** Reads an SML list as a signed EDL40 record. Returns `undefined` if a required field is missing or invalid. */
function readSignedList(list: SmlList): MeterRecord | undefined {
  const { signature, serverId, notes } = list
  const entry = (name: string): SmlEntry | undefined => list.entries.find((it) => it.name === name)
  const [signed, customer] = [entry(SIGNED_VALUE), entry(CUSTOMER)]
  const [pagination, index] = [entry(PAGINATION)?.value, secondsIndex(entry(SECONDS_INDEX)?.value)]
  if (signed?.time?.kind !== 'clock' || customer?.time?.kind !== 'clock') return undefined
  if (typeof signed.value !== 'bigint' || typeof pagination !== 'bigint' || index === undefined) return undefined
  if (signature === undefined || signature.length < 48 || serverId?.length !== SERVER_ID_LENGTH) return undefined
  const identity = customer.value instanceof Uint8Array ? customer.value : new Uint8Array()
  if (identity.length > CUSTOMER_LENGTH) return undefined
  const status = signed.status ?? 0n
  const bytes = edl40Bytes({
    serverId,
    localSeconds: localSeconds(signed.time),
    status: Number(BigInt.asUintN(8, signature.length === 66 ? shortStatus(status) : status)),
    secondsIndex: index,
    pagination: Number(pagination),
    unit: signed.unit ?? 0,
    scaler: signed.scaler,
    value: signed.value,
    log: signature.subarray(-2),
    customer: identity,
    customerLocalSeconds: localSeconds(customer.time),
    compensation: compensationOf((name) => entry(name)?.value),
  })
  const content = readEdl40(bytes, signed.time.offsetSeconds)
  return {
    ...PLAIN_RECORD,
    seals: [edl40Seal(bytes, signature)],
    publicKey: undefined,
    counter: content.pagination,
    serials: content.serials,
    readings: [content.reading],
    notes,
  }
}

const localSeconds = (time: SmlTime & { readonly kind: 'clock' }): number => time.seconds + time.offsetSeconds

/** Reads the seconds index. It is encoded as an SML choice, whose first variant is a time. */
function secondsIndex(value: SmlValue): number | undefined {
  const [kind, time] = Array.isArray(value) ? (value as readonly SmlValue[]) : []
  return kind === SECONDS_INDEX_CHOICE ? smlTime(time)?.seconds : undefined
}
const SECONDS_INDEX_CHOICE = 1n

/**
 * Meters with a long status word sign six of its bits, packed into one byte. Each pair is [bit in byte, bit in word].
 */
const STATUS_BITS = [
  [0n, 17n],
  [3n, 31n],
  [4n, 16n],
  [5n, 11n],
  [6n, 9n],
  [7n, 8n],
] as const

const shortStatus = (status: bigint): bigint =>
  STATUS_BITS.reduce((byte, [to, from]) => byte | (((status >> from) & 1n) << to), 0n)

function compensationOf(value: (name: string) => SmlValue): Compensation | undefined {
  const number = (name: string): bigint => {
    const it = value(name)
    return typeof it === 'bigint' ? it : 0n
  }
  if (number('00af737672ff') !== SIGNATURE_VERSION_4) return undefined
  return {
    measured: number('010001110064'),
    compensated: number('0100011100c8'),
    resistance: Number(number('00af6c6c72ff')),
    duration: Number(number('00af647572ff')),
    price: Number(number('00af707263ff')),
  }
}

/** Reads all registers of a list whose signature cannot be checked. */
function readUnsignedList({ entries, serverId, signature, notes }: SmlList): MeterRecord {
  const isSigned = signature !== undefined || entries.some((entry) => entry.signature !== undefined)
  return {
    ...PLAIN_RECORD,
    seals: [],
    unchecked: isSigned ? 'it is in no form of SML whose signature is public' : 'the SML file contains no signature',
    publicKey: undefined,
    counter: undefined,
    serials: serverId === undefined ? [] : serialsOf(serverId),
    readings: entries.flatMap(entryReading),
    notes,
  }
}

/** Returns an entry's reading if it has a number and a unit. Other entries only describe the meter. */
function entryReading({ name, value, unit, scaler, time }: SmlEntry): readonly Reading[] {
  if (typeof value !== 'bigint' || unit === undefined) return []
  const timeMs = time?.kind === 'clock' ? time.seconds * 1_000 : undefined
  return [registerReading({ obis: obisBytes(name), unit, scaler, value, timeMs, reason: undefined })]
}

const obisBytes = (name: string): Uint8Array => fromBinaryText(name) ?? new Uint8Array()
