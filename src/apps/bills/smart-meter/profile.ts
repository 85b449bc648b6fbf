import { EtalonError } from '../../../base/errors.ts'
import { parseTime } from '../../../base/time-text.ts'
import { type Decimal, parseDecimal } from '../../../metrology/formats/frozen/decimal.ts'
import { formatObis, isAccumulating, parseObis } from '../../../metrology/formats/frozen/obis.ts'
import { isProblem } from '../../../metrology/formats/frozen/problem.ts'
import { XML_TEXT_DEPTH_MAX } from '../../../metrology/formats/frozen/xml-text.ts'
import { exportTooLarge, PROFILE_NAMESPACE, SMART_METER_BYTES_MAX } from './container.ts'

/**
 * Parses the XML that PPC's smart meter gateways export. The format was inferred from few real samples, so it is not
 * among the frozen formats that contracts read. A year of data has a million elements, so no tree is built.
 */

/** The text of each child of an element, keyed by the child's name. */
type Fields = Record<string, string>

/** The entries of one energy register of one meter. */
export interface Column {
  readonly logicalName: string
  readonly meter: string
  readonly register: string
  readonly entries: readonly Fields[]
}

/** A reading that the file marks as valid. It has not been verified yet. */
export interface StatedReading {
  readonly timeMs: number
  readonly kWh: Decimal
  readonly signedText: string
  /** The signature (r and s), followed by the public key (x and y), in hexadecimal. */
  readonly seal: string
}

/**
 * The gateway signs the logical name and these fields, concatenated without separators. These patterns ensure that the
 * signed text can be split in only one way: the name ends in `.sm`, the year has four digits, the time ends in its
 * zone, the scaler has one digit, and the unit has two (30 means Wh).
 */
const SIGNED_FIELDS = Object.entries({
  status: /^0{1,16}$/,
  capture_time: /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(?:\.\d{1,9})?(?:Z|[+-]\d\d:\d\d)$/,
  value: /^\d{1,20}$/,
  scaler: /^-?\d$/,
  unit: /^30$/,
})
const LOGICAL_NAME = /^([\da-f]{12})\.([\w-]{1,64})\.sm$/i

const FIELD_NAMES = new Set([...SIGNED_FIELDS.map(([name]) => name), 'smgw_signature', 'logical_name'])
const INVALID_STATUS = /^0*[1-9a-f][\da-f]{0,15}$/i

/**
 * Maximum number of entries, columns and capture objects in the smart meter gateway exports for one bill.
 * @limit elements. Beyond the limit: `receipt/not-a-receipt`
 */
const EXPORT_ELEMENTS_MAX = 500_000
const KEPT_ELEMENTS = new Set(['entry_gateway_signed', 'capture_object', 'column'])

const unreadable = (cause: string): EtalonError =>
  new EtalonError('receipt/not-a-receipt', `the smart meter gateway export cannot be read: ${cause}`, {
    remedy: 'Download it from the gateway again, and do not edit it.',
  })

const quoted = (text: string): string => JSON.stringify(text.slice(0, 96))

/**
 * Returns the energy registers of each export for one bill. Other registers, such as voltages, are ignored.
 * @throws EtalonError `receipt/not-a-receipt`
 */
export function readProfiles(texts: readonly string[]): readonly (readonly Column[])[] {
  if (texts.reduce((sum, text) => sum + text.length, 0) > SMART_METER_BYTES_MAX) throw exportTooLarge()
  let elements = 0
  const count = (): void => {
    elements += 1
    if (elements > EXPORT_ELEMENTS_MAX) throw unreadable(`it has more than ${EXPORT_ELEMENTS_MAX} entries and columns`)
  }
  return texts.map((text, index) => {
    try {
      return readProfile(text, count)
    } catch (error) {
      if (error instanceof EtalonError && texts.length > 1) error.message += ` (export ${index + 1} of ${texts.length})`
      throw error
    }
  })
}

/** Throws if an entry lacks a signed field. An entry that the gateway marks as invalid only needs its status. */
function requireComplete(fields: Fields, number: number): void {
  if (INVALID_STATUS.test(fields.status ?? '')) return
  const missing = SIGNED_FIELDS.find(([name]) => !Object.hasOwn(fields, name))
  if (missing !== undefined) throw unreadable(`entry ${number} of a column has no ${missing[0]}`)
}

function readProfile(text: string, count: () => void): readonly Column[] {
  const names = new Map<string, string>()
  const columns: (readonly [id: string, entries: Fields[]])[] = []
  let entries: Fields[] = []
  let fields: Fields = {}
  forEachElement(text, ({ name, attributes, content }, parents) => {
    const id = (): string => /\sid\s*=\s*["']([^"']*)/.exec(attributes)?.[1] ?? ''
    const parent = parents.at(-1)?.name
    if (KEPT_ELEMENTS.has(name)) count()
    if (parent === 'entry_gateway_signed' || parent === 'capture_object') {
      if (Object.hasOwn(fields, name)) throw unreadable(`an element ${parent} has more than one ${quoted(name)}`)
      if (FIELD_NAMES.has(name)) fields[name] = content.trim()
    } else if (name === 'entry_gateway_signed') {
      requireComplete(fields, entries.length + 1)
      entries.push(fields)
      fields = {}
    } else if (name === 'capture_object') {
      if (names.has(id())) throw unreadable(`two capture objects have the id ${quoted(id())}`)
      names.set(id(), fields.logical_name ?? '')
      fields = {}
    } else if (name === 'column') {
      columns.push([id(), entries])
      entries = []
    }
  })
  return columns.flatMap(([id, own]) => {
    const logicalName = names.get(id)
    if (logicalName === undefined) throw unreadable(`the column ${quoted(id)} has no capture object`)
    const obis = parseObis(logicalName.slice(0, 12))
    if (isProblem(obis) || !isAccumulating(obis)) return []
    const meter = LOGICAL_NAME.exec(logicalName)?.[2]?.toUpperCase()
    if (meter === undefined) throw unreadable(`the logical name ${quoted(logicalName)} is not like OBIS.METER.sm`)
    return { logicalName, meter, register: formatObis(obis), entries: own }
  })
}

/**
 * Returns the valid readings, and the times of all entries whose time is readable, both in time order. Status 3 repeats
 * an old value and status 4 marks an invalid one, so only status 0 counts.
 * @throws EtalonError `receipt/not-a-receipt`
 */
export function readingsOf(columns: readonly Column[]): { readings: StatedReading[]; timesMs: number[] } {
  const readings: StatedReading[] = []
  const timesMs: number[] = []
  for (const { logicalName, register, entries } of columns) {
    for (const [index, fields] of entries.entries()) {
      const text = (name: string): string => fields[name] ?? ''
      const bad = (name: string): EtalonError =>
        unreadable(`entry ${index + 1} of register ${register} cannot have the ${name} ${quoted(text(name))}`)
      const timeMs = parseTime(text('capture_time').replace(/(?<=\.\d{3})\d+/, ''))
      if (timeMs !== undefined) timesMs.push(timeMs)
      if (INVALID_STATUS.test(text('status'))) continue
      if (timeMs === undefined) throw bad('capture_time')
      for (const [name, form] of SIGNED_FIELDS) if (!form.test(text(name))) throw bad(name)
      const kWh = parseDecimal(`${BigInt(text('value'))}e${Number(text('scaler')) - 3}`)
      if (kWh === undefined) throw bad('value')
      const signedText = logicalName + SIGNED_FIELDS.map(([name]) => text(name)).join('')
      readings.push({ timeMs, kWh, signedText, seal: text('smgw_signature') })
    }
  }
  // Break ties by the signature. Exports may overlap, and the order in which they are given must not decide which copy
  // of a reading is checked.
  readings.sort((a, b) => a.timeMs - b.timeMs || Number(a.seal < b.seal) - Number(a.seal > b.seal))
  return { readings, timesMs: timesMs.sort((a, b) => a - b) }
}

interface Element {
  /** The name without its namespace prefix, because exports use different prefixes. */
  readonly name: string
  readonly attributes: string
  /** The element's text. In `value` and `status`, the text is inside a single child named after the data type. */
  content: string
  children: number
}

/** No valid field is longer, so further text is not collected. */
const FIELD_LENGTH_MAX = 4_096

/** Appends to an element's text. Unlike `+`, `join` leaves no chain of parts, which would take 32 bytes for each. */
function joined(content: string, text: string, literal: string): string {
  if (content.length > FIELD_LENGTH_MAX || (text === '' && literal === '')) return content
  if (content === '' && literal === '') return text
  return [content, text.slice(0, FIELD_LENGTH_MAX), literal.slice(0, FIELD_LENGTH_MAX)].join('')
}

/** Text, followed by a comment, an instruction, a CDATA section or a tag. */
const MARKUP =
  /([^<]*)<(?:!--[\s\S]*?-->|\?[\s\S]*?\?>|!\[CDATA\[([\s\S]*?)\]\]>|(\/?)(?:[\w.-]+:)?([\w.-]+)(?=[\s/>])([^<>]*)>)/y

/**
 * Calls `onEnd` at the end of each element except the root. Text around the root, such as the rest of a container, is
 * ignored.
 */
function forEachElement(text: string, onEnd: (element: Element, parents: readonly Element[]) => void): void {
  const open: Element[] = []
  for (let at = 0; ;) {
    MARKUP.lastIndex = at
    const match = MARKUP.exec(text)
    if (match === null) throw unreadable(`the XML is cut off or damaged after character ${at}`)
    at = MARKUP.lastIndex
    const [, before = '', literal = '', slash, name, attributes = ''] = match
    const current = open.at(-1)
    if (current !== undefined) current.content = joined(current.content, before.trim(), literal)
    if (name === undefined) continue
    if (slash === '') open.push({ name, attributes, content: '', children: 0 })
    if (open.length > XML_TEXT_DEPTH_MAX) throw unreadable(`the XML has more than ${XML_TEXT_DEPTH_MAX} levels`)
    if (slash === '' && !attributes.endsWith('/')) continue
    const element = open.pop()
    if (element?.name !== name) throw unreadable(`the end tag before character ${at} has no start`)
    const parent = open.at(-1)
    if (parent === undefined) {
      if (text.includes(PROFILE_NAMESPACE, at)) throw unreadable('the file holds more than one export')
      return
    }
    onEnd(element, open)
    if (parent.name !== 'value' && parent.name !== 'status') continue
    parent.children += 1
    if (parent.children > 1) throw unreadable(`the ${parent.name} before character ${at} has several parts`)
    parent.content += element.content
  }
}
