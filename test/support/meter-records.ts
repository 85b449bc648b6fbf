import { base32, base32nopad } from '@scure/base'
import { concatBytes, fromBase64, fromHex, toHex, utf8 } from '../../src/base/bytes.ts'
import type { TestKey } from '../contracts/pki-support.ts'

/**
 * Signed records as meters and charging stations write them, with values and keys of our own. Layouts are written here
 * as a sequence of fields, and not with the code under test.
 */

export const bytesOf = (hex: string): Uint8Array => fromHex(hex.replaceAll(' ', '')) as Uint8Array

/** Little-endian hexadecimal text of a number. */
const little = (value: number | bigint, bytes: number): string =>
  Array.from({ length: bytes }, (_, index) =>
    Number(BigInt.asUintN(8, BigInt(value) >> BigInt(8 * index)))
      .toString(16)
      .padStart(2, '0'),
  ).join('')

const pad = (hex: string, bytes: number): string => hex.padEnd(2 * bytes, '0')

export const LOCAL_2026 = Date.UTC(2026, 2, 1, 10) / 1_000

interface AlfenValues {
  /** Four characters. */
  readonly firmware?: string
  /** Number of records before this one, each a minute apart. */
  readonly later?: number
  readonly value?: number
  readonly session?: number
  readonly status?: number
  readonly version?: string
}

/** A record of an Alfen station, signed with secp192r1. */
export function alfenRecord(
  key: TestKey,
  { value = 123_456, status = 0, version = '3', later = 0, session = 7, firmware = 'v001' }: AlfenValues = {},
): string {
  const data = bytesOf(
    [
      '0a01545354000000a001', // adapter
      toHex(utf8(firmware)),
      'beef',
      '0a01545354000000b002', // meter
      little(status, 4),
      little(1_000, 4),
      little(LOCAL_2026 + 60 * later, 4),
      '0100010800ff',
      '1e',
      'ff',
      little(value, 8),
      pad(toHex(utf8('CARD-1')), 20),
      little(session, 4),
      little(42 + later, 4),
    ].join(''),
  )
  const point = base32nopad.encode(bytesOf(key.compressed))
  return `AP;0;${version};${point};${base32.encode(data)};${base32.encode(key.signRaw(data))};`
}

const PCDF_FIELDS = {
  ST: '260301100000',
  CT: '260301104500',
  CD: '004500',
  TV: '1',
  BV: '1',
  CSC: '42',
  SP: '1',
  RV: '0012.345*kWh',
  SI: 'CARD-1*1*tx-42',
  CS: '0123abcd',
  HW: 'PDCM0000042',
  DT: '0',
}

/** A record in PCDF, signed with P-256 in DER. */
export function pcdfRecord(key: TestKey, changed: Partial<Record<keyof typeof PCDF_FIELDS, string>> = {}): string {
  const fields = Object.entries({ ...PCDF_FIELDS, ...changed, PK: key.key })
  const text = `128.8.0${fields.map(([name, value]) => `(${name}:${value})`).join('')}`
  return `${text}(SG:${toHex(fromBase64(key.sign(text)) as Uint8Array)})`
}

const SERVER = '0901545354000000002a'
const LOG = '0007'

interface Edl40Values {
  readonly value?: number
  readonly pagination?: number
  /** Local time in seconds since 1970. */
  readonly seconds?: number
  /** Value after compensation for the resistance of the cable. */
  readonly compensated?: number | undefined
}

/** The 320 bytes that EDL40 signs. */
export function edl40Data(values: Edl40Values = {}, status = '08'): Uint8Array {
  const { value = 327_500, pagination = 33, seconds = LOCAL_2026, compensated } = values
  const fields = [
    SERVER,
    little(seconds, 4),
    status,
    little(5_000, 4),
    little(pagination, 4),
    '0100011100ff',
    '1e',
    'ff',
    little(value, 8),
    LOG,
    pad('cafe', 128),
    little(LOCAL_2026 - 60, 4),
    ...(compensated === undefined ? [] : [little(value, 8), little(compensated, 8), little(1_000, 2)]),
  ]
  return bytesOf(pad(fields.join(''), 320))
}

/** Encodes a list of values in SML. */
const list = (...items: readonly string[]): string => `7${items.length.toString(16)}${items.join('')}`
const big = (value: number, bytes: number): string => value.toString(16).padStart(2 * bytes, '0')
const u8 = (value: number): string => `62${big(value, 1)}`
const u16 = (value: number): string => `63${big(value, 2)}`
const u32 = (value: number): string => `65${big(value, 4)}`
const i64 = (value: number): string => `59${big(value, 8)}`
const NONE = '01'

/** Texts of up to 14 bytes have a head of one byte, longer ones of two. The length includes the head. */
function octets(hex: string): string {
  const bytes = hex.length / 2
  if (bytes < 15) return `0${(bytes + 1).toString(16)}${hex}`
  const length = bytes + 2
  return `8${(length >> 4).toString(16)}0${(length & 15).toString(16)}${hex}`
}

/** A local time in an hour east of UTC. */
const localTime = (seconds: number): string => list(u8(3), list(u32(seconds - 3_600), '53003c', '530000'))

function entry(obis: string, more: { status?: string; time?: string; unit?: string; scaler?: string; value: string }) {
  const { status = NONE, time = NONE, unit = NONE, scaler = NONE, value } = more
  return list(octets(obis), status, time, unit, scaler, value, NONE)
}

function message(kind: number, body: string): string {
  return list(octets('0001'), u8(0), u8(0), list(u16(kind), body), u16(0), '00')
}

/** CRC-16/X-25 bit by bit, low byte first. */
function crc(bytes: Uint8Array): string {
  let sum = 0xffff
  for (const byte of bytes) {
    for (let bit = 0; bit < 8; bit++) {
      const isOdd = ((sum ^ (byte >> bit)) & 1) === 1
      sum = isOdd ? (sum >> 1) ^ 0x8408 : sum >> 1
    }
  }
  return little(~sum & 0xffff, 2)
}

/** Puts messages into the transport frame. */
export function smlFile(...messages: readonly string[]): string {
  const content = messages.join('').replaceAll('1b1b1b1b', '1b1b1b1b1b1b1b1b')
  const fill = (4 - ((content.length / 2) % 4)) % 4
  const file = `1b1b1b1b01010101${content}${'00'.repeat(fill)}1b1b1b1b1a0${fill}`
  return file + crc(bytesOf(file))
}

const listMessage = (listName: string, entries: string, signature: string): string =>
  message(0x0701, list(NONE, octets(SERVER), octets(listName), list(u8(1), u32(5_000)), entries, signature, NONE))

/** An SML file of an EDL40 meter, in hexadecimal. */
export function edl40Sml(key: TestKey, values: Edl40Values = {}, shown: Edl40Values = values): string {
  const { value = 327_500, pagination = 33, seconds = LOCAL_2026, compensated } = shown
  const compensation =
    compensated === undefined
      ? []
      : [
          entry('010001110064', { value: i64(value) }),
          entry('0100011100c8', { value: i64(compensated) }),
          entry('00af6c6c72ff', { value: u16(1_000) }),
          entry('00af737672ff', { value: u8(4) }),
        ]
  const entries = list(
    entry('0100011100ff', {
      status: u32(0x108),
      time: localTime(seconds),
      unit: u8(30),
      scaler: '52ff',
      value: i64(value),
    }),
    entry('810060080001', { value: list(u8(1), list(u8(1), u32(5_000))) }),
    entry('8180817101ff', { value: u32(pagination) }),
    entry('8182815401ff', { time: localTime(LOCAL_2026 - 60), value: octets('cafe') }),
    ...compensation,
  )
  // Meters with P-256 sign bit 8 of the status word as bit 7, and not bit 3.
  const signature = toHex(key.signRaw(edl40Data(values, key.curve === 'p256' ? '80' : '08'))) + LOG
  const open = message(0x0101, list(NONE, NONE, octets('01'), octets(SERVER), NONE, NONE))
  return smlFile(open, listMessage('0100011100ff', entries, octets(signature)), message(0x0201, list(NONE)))
}

/** An SML file of a household meter, which signs nothing. */
export function householdSml(): string {
  const entries = list(
    entry('010000000900', { value: octets(SERVER) }),
    entry('0100010800ff', { status: u32(0x180), unit: u8(30), scaler: '52ff', value: i64(12_345_678) }),
    entry('0100100700ff', { unit: u8(27), scaler: '5200', value: '55fffffe0c' }),
  )
  return smlFile(listMessage('0100620affff', entries, NONE))
}

/** An SML file of an ISA-EDL40P meter at the end of a charging process. */
export function isaSml(key: TestKey, end = 25_000): string {
  const valueSignature = `${'11'.repeat(64)}${LOG}`
  const name = '8180816202ff'
  const register = (seconds: number, status: string, obis: string, value: number): string =>
    `${little(seconds, 4)}${status}${obis}1eff${little(value, 8)}`
  const data = [
    SERVER,
    register(LOCAL_2026 + 600, '18', '0100010800ff', end),
    LOG,
    valueSignature,
    pad('cafe', 128),
    little(LOCAL_2026, 4),
    pad('80818283', 20),
    register(0, '18', '010001080080', 20_000).slice(8),
    name,
    little(24, 4),
  ]
  const status = '690000040000000018'
  const time = (seconds: number): string => list(u8(2), u32(seconds))
  const common = { status, unit: u8(30), scaler: '52ff' }
  const current = [octets('0100010800ff'), status, time(LOCAL_2026 + 600), u8(30), '52ff', i64(end)]
  const entries = list(
    entry('8182815401ff', { time: time(LOCAL_2026), value: octets('cafe') }),
    entry('010001080080', { ...common, time: time(LOCAL_2026), value: i64(20_000) }),
    entry('8180c7f040ff', { value: u32(24) }),
    entry('8180816101ff', { value: octets('80818283') }),
    list(...current, octets(valueSignature)),
  )
  const signature = toHex(key.signRaw(bytesOf(pad(data.join(''), 320)))) + LOG
  return smlFile(listMessage(name, entries, octets(signature)))
}

/** XML of a Mennekes station with the readings of a begin and an end. */
export function mennekesXml(
  key: TestKey,
  end = 330_000,
  [first, last] = [33, 34],
  begin = 327_500,
  minute = 0,
  day = 1,
): string {
  const measurement = (name: string, minute: number, value: number, pagination: number): string => {
    const data = edl40Data({ value, pagination, seconds: LOCAL_2026 + 60 * minute + 86_400 * (day - 1) })
    return `<${name}>
      <Timestamp>2026-03-0${day}T10:${`${minute}`.padStart(2, '0')}:00+01:00</Timestamp>
      <Signature>${toHex(key.signRaw(data)).toUpperCase()}</Signature>
      <EventCounter>7</EventCounter><MeterStatus>65800</MeterStatus><Value>${value}</Value><Scaler>-1</Scaler>
      <Pagination>${pagination}</Pagination><SecondIndex>5000</SecondIndex>
    </${name}>`
  }
  return `<ChargingProcess xmlns="http://www.mennekes.de/Mennekes.EdlVerification.xsd">
    <ServerId>${SERVER.toUpperCase()}</ServerId>
    <PublicKey>${key.key.slice(2).toUpperCase()}</PublicKey>
    <CustomerIdent>CAFE</CustomerIdent>
    <TimestampCustomerIdent>2026-03-01T09:59:00+01:00</TimestampCustomerIdent>
    ${measurement('MeasurementStart', minute, begin, first)}
    ${measurement('MeasurementEnd', minute + 30, end, last)}
  </ChargingProcess>`
}

/** The element that EMH meters write. */
export function signedMeterValue(key: TestKey): string {
  const data = edl40Data()
  const base64 = (name: string, bytes: Uint8Array): string =>
    `<${name} encoding="base64">${Buffer.from(bytes).toString('base64')}</${name}>`
  const signature = concatBytes(key.signRaw(data), bytesOf(LOG))
  return `<?xml version="1.0"?><signedMeterValue>${base64('publicKey', bytesOf(key.key.slice(2)))}
    ${base64('meterValueSignature', signature)}<encodingMethod>EDL</encodingMethod>
    ${base64('encodedMeterValue', data)}</signedMeterValue>`
}
