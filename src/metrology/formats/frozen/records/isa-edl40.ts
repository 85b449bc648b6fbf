import { toHex } from '../../../../base/bytes.ts'
import type { SmlEntry, SmlList } from '../sml-list.ts'
import {
  CUSTOMER_LENGTH,
  EDL40_LENGTH,
  edl40Seal,
  localTime,
  registerReading,
  SERVER_ID_LENGTH,
  serialsOf,
} from './edl40.ts'
import { type MeterRecord, PLAIN_RECORD } from './record.ts'

/**
 * SML lists from ISA-EDL40P meters. Each holds the register's value at the start of a charging process and its current
 * value. The signature covers 320 bytes, laid out differently from EDL40, using P-256 and SHA-256. The layout and
 * scheme follow the S.A.F.E. transparency software (github.com/SAFE-eV/transparenzsoftware, format/sml/IsaEDL40).
 */

const BEGIN_VALUE = '010001080080'
const VALUE = '0100010800ff'
const CUSTOMER = '8182815401ff'
const PAGINATION = '8180c7f040ff'
const SESSION = '8180816101ff'
const SESSION_LENGTH = 20

/** The reason code for the current value, keyed by list name. */
const REASONS: Readonly<Record<string, 'B' | 'C' | 'E'>> = {
  '8180816200ff': 'B',
  '8180816201ff': 'C',
  '8180816202ff': 'E',
}

/** Adjusts a register's fields before they become a reading. It does not affect the signed bytes. */
export type RegisterCorrection = (register: Register) => Register

/**
 * Reads an SML list as an ISA-EDL40P record. Returns `undefined` if the list is not from such a meter, or lacks a
 * required field. The customer and session ids are optional.
 */
export function readIsaEdl40(
  list: SmlList,
  correct: RegisterCorrection = (register) => register,
): MeterRecord | undefined {
  const { serverId, listName, signature, notes } = list
  const reason = REASONS[toHex(listName ?? new Uint8Array())]
  if (reason === undefined || listName === undefined) return undefined
  const entry = (name: string): SmlEntry | undefined => list.entries.find((it) => it.name === name)
  const [begin, now] = [registerOf(entry(BEGIN_VALUE)), registerOf(entry(VALUE))]
  const [customer, session, pagination] = [CUSTOMER, SESSION, PAGINATION].map((name) => entry(name)?.value)
  const valueSignature = entry(VALUE)?.signature
  if (begin === undefined || now === undefined || typeof pagination !== 'bigint') return undefined
  if (signature?.length !== 66 || valueSignature?.length !== 66 || serverId?.length !== SERVER_ID_LENGTH)
    return undefined
  const bytes = new Uint8Array(EDL40_LENGTH)
  const view = new DataView(bytes.buffer)
  bytes.set(serverId, 0)
  writeRegister(view, now, { time: 10, status: 14, register: 15 })
  bytes.set(signature.subarray(-2), 31)
  bytes.set(valueSignature, 33)
  if (customer instanceof Uint8Array) bytes.set(customer.subarray(0, CUSTOMER_LENGTH), 99)
  writeRegister(view, begin, { time: 227, status: 251, register: 252 })
  if (session instanceof Uint8Array) bytes.set(session.subarray(0, SESSION_LENGTH), 231)
  bytes.set(listName, 268)
  view.setUint32(274, Number(pagination), true)
  return {
    ...PLAIN_RECORD,
    seals: [edl40Seal(bytes, signature)],
    publicKey: undefined,
    counter: view.getUint32(274, true),
    serials: serialsOf(serverId),
    readings: [reading(correct(begin), 'B'), ...(reason === 'B' ? [] : [reading(correct(now), reason)])],
    notes,
  }
}

interface Register {
  readonly name: string
  readonly seconds: number
  readonly offsetSeconds: number
  readonly status: bigint
  readonly unit: number
  readonly scaler: number
  readonly value: bigint
}

function registerOf(entry: SmlEntry | undefined): Register | undefined {
  if (entry?.time?.kind !== 'clock' || typeof entry.value !== 'bigint') return undefined
  const { name, time, status = 0n, unit = 0, scaler, value } = entry
  return { name, seconds: time.seconds, offsetSeconds: time.offsetSeconds, status, unit, scaler, value }
}

interface Positions {
  readonly time: number
  readonly status: number
  /** Offset of the OBIS code. The unit, power of ten and value follow it. */
  readonly register: number
}

function writeRegister(view: DataView, it: Register, at: Positions): void {
  view.setUint32(at.time, it.seconds + it.offsetSeconds, true)
  view.setUint8(at.status, Number(BigInt.asUintN(8, it.status)))
  for (let index = 0; index < 6; index++) {
    view.setUint8(at.register + index, Number.parseInt(it.name.slice(2 * index, 2 * index + 2), 16))
  }
  view.setUint8(at.register + 6, it.unit)
  view.setInt8(at.register + 7, it.scaler)
  view.setBigUint64(at.register + 8, it.value, true)
}

/**
 * Builds the reading for the start value or the current value. Both get the same OBIS code: the meter labels the start
 * value as a stored value, but it comes from the same register.
 */
function reading({ seconds, offsetSeconds, unit, scaler, value }: Register, reason: 'B' | 'C' | 'E') {
  const time = localTime(seconds + offsetSeconds, offsetSeconds)
  return registerReading({ obis: REGISTER, unit, scaler, value, ...time, reason })
}

const REGISTER = Uint8Array.of(1, 0, 1, 8, 0, 255)
