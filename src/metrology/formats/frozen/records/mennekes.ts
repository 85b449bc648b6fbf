import { fromHex } from '../../../../base/bytes.ts'
import { isProblem, type Problem } from '../problem.ts'
import { parseIsoTime } from '../record-time.ts'
import { childOf, parseXmlText, type XmlElement } from '../xml-text.ts'
import { CUSTOMER_LENGTH, type Edl40Content, edl40Bytes, edl40Seal, readEdl40, SERVER_ID_LENGTH } from './edl40.ts'
import { type MeterFormat, type MeterRecord, PLAIN_RECORD, type Seal } from './record.ts'

/**
 * XML from Mennekes charging stations: a `ChargingProcess` with signed start and end readings. Each signature covers
 * the EDL40 bytes, which the receiver reassembles from the elements (S.A.F.E. transparency software,
 * github.com/SAFE-eV/transparenzsoftware, format/sml/EDLMennekes).
 */
export const MENNEKES: MeterFormat = {
  recognises: (text) => /<(?:\w+:)?ChargingProcess[\s>]/.test(text) && !/<(?:\w+:)?Billing[\s>]/.test(text),
  read,
}

const WATT_HOUR = 30

function read(text: string): MeterRecord | Problem {
  const document = parseXmlText(text)
  if (isProblem(document)) return document
  const charging = document.root
  if (charging.name !== 'ChargingProcess') return { problem: 'the root element is not ChargingProcess' }
  const begin = measurement(charging, 'MeasurementStart', 'B')
  if (isProblem(begin)) return begin
  const end = measurement(charging, 'MeasurementEnd', 'E')
  if (isProblem(end)) return end
  return {
    ...PLAIN_RECORD,
    seals: [begin.seal, end.seal],
    publicKey: compact(childOf(charging, 'PublicKey')) || undefined,
    counter: end.pagination,
    firstCounter: begin.pagination,
    serials: end.serials,
    readings: [begin.reading, end.reading],
  }
}

function measurement(
  charging: XmlElement,
  name: string,
  reason: 'B' | 'E',
): (Edl40Content & { readonly seal: Seal }) | Problem {
  const element = childOf(charging, name)
  const number = (child: string): bigint | undefined => integerOf(compact(childOf(element, child)))
  const time = parseIsoTime(compact(childOf(element, 'Timestamp')))
  const customerTime = parseIsoTime(
    compact(childOf(element, 'TimestampCustomerIdent')) || compact(childOf(charging, 'TimestampCustomerIdent')),
  )
  const [serverId, customer, signature] = [
    childOf(charging, 'ServerId'),
    childOf(charging, 'CustomerIdent'),
    childOf(element, 'Signature'),
  ].map((it) => fromHex(compact(it).toLowerCase()))
  const value = number('Value')
  if (isProblem(time) || isProblem(customerTime))
    return { problem: `${name} lacks a time like 2018-07-24T13:22:04+02:00` }
  if (serverId?.length !== SERVER_ID_LENGTH || customer === undefined || customer.length > CUSTOMER_LENGTH) {
    return { problem: 'ServerId or CustomerIdent is missing or invalid' }
  }
  if (value === undefined || signature === undefined || signature.length < 48) {
    return { problem: `${name} lacks its Value or its Signature` }
  }
  const events = Number(BigInt.asUintN(16, number('EventCounter') ?? 0n))
  const bytes = edl40Bytes({
    serverId,
    localSeconds: secondsOf(time.timeMs + time.offsetMs),
    status: Number(BigInt.asUintN(8, number('MeterStatus') ?? 0n)),
    secondsIndex: Number(number('SecondIndex') ?? 0n),
    pagination: Number(number('Pagination') ?? 0n),
    unit: WATT_HOUR,
    scaler: Number(number('Scaler') ?? 0n),
    value,
    log: signature.length > 48 ? signature.subarray(-2) : Uint8Array.of(events >> 8, events & 0xff),
    customer,
    customerLocalSeconds: secondsOf(customerTime.timeMs + customerTime.offsetMs),
  })
  return { ...readEdl40(bytes, secondsOf(time.offsetMs), reason), seal: edl40Seal(bytes, signature) }
}

const secondsOf = (timeMs: number): number => Math.trunc(timeMs / 1_000)

const compact = (element: XmlElement | undefined): string => (element?.text ?? '').replaceAll(/\s/g, '')

const integerOf = (text: string): bigint | undefined => (/^-?\d{1,19}$/.test(text) ? BigInt(text) : undefined)
