import { parseOcmfTime } from './civil-time.ts'
import { parseDecimal } from './decimal.ts'
import { isJsonNumber, isJsonObject, type JsonObject, type JsonText } from './json-text.ts'
import { formatObis, isAccumulating, parseObis } from './obis.ts'
import { isProblem } from './problem.ts'
import type { ClockState, Reading } from './reading.ts'

/**
 * Parses a charging station's readings (OCMF, "Readings"). A reading inherits missing fields, except its value, from
 * the previous one. Anything that cannot be interpreted becomes a note rather than an error, because it does not affect
 * the signature.
 */

/**
 * Maximum number of readings per OCMF record.
 * @limit readings. Beyond the limit: The rest are not read (`partly-unreadable`).
 */
export const OCMF_READINGS_MAX = 512

const INHERITED_FIELDS = ['TM', 'TX', 'ST', 'EF', 'RI', 'RU']
/**
 * Maximum length of an inherited field's value. Longer values are treated as unreadable, because every reading that
 * inherited one would have to parse it again.
 */
const INHERITED_LENGTH_MAX = 64

const CLOCKS: Readonly<Record<string, ClockState>> = {
  U: 'unknown',
  I: 'informative',
  R: 'relative',
  S: 'synchronized',
}

/** The parts of OCMF parsing that differ between contract versions. */
export interface OcmfDialect {
  /** Units in D-SI notation, by their names in records. */
  readonly units: Readonly<Record<string, string>>
  readonly parseTime: typeof parseOcmfTime
}

/** OCMF exactly as specified, with the units from table 20. */
export const PLAIN_OCMF: OcmfDialect = {
  units: { kWh: '\\kilo\\watt\\hour', Wh: '\\watt\\hour', mOhm: '\\milli\\ohm', uOhm: '\\micro\\ohm' },
  parseTime: parseOcmfTime,
}

const REASONS = /^[BCXELRAPST]$/
const METER_STATES = /^[NGTDRMXIOSEF]$/

export interface ReadReadings {
  readonly readings: readonly Reading[]
  /** Parts that could not be interpreted, each as a sentence without a full stop. */
  readonly notes: readonly string[]
}

export function parseReadings(list: JsonText | undefined, dialect: OcmfDialect = PLAIN_OCMF): ReadReadings {
  if (!Array.isArray(list) || list.length === 0) return { readings: [], notes: ['the record has no readings RD'] }
  const notes: string[] = []
  const readings: Reading[] = []
  const inherited = new Map<string, JsonText>()
  for (const [index, item] of (list as readonly JsonText[]).slice(0, OCMF_READINGS_MAX).entries()) {
    const note = (text: string): void => {
      notes.push(`reading ${index + 1}: ${text}`)
    }
    if (isJsonObject(item)) {
      inherit(inherited, item)
      readings.push(parseReading(inherited, item.get('RV'), dialect, note))
    } else note('it is not an object')
  }
  if (list.length > OCMF_READINGS_MAX) notes.push(`the readings after number ${OCMF_READINGS_MAX} are not read`)
  return { readings, notes }
}

function inherit(inherited: Map<string, JsonText>, item: JsonObject): void {
  for (const name of INHERITED_FIELDS) {
    const value = item.get(name)
    const isOverlong = typeof value === 'string' && value.length > INHERITED_LENGTH_MAX
    if (value !== undefined) inherited.set(name, isOverlong ? '?' : value)
  }
}

type Note = (text: string) => void

/**
 * Parses one reading from its own and its inherited fields.
 * @param raw the reading's value, from the field RV, which is never inherited
 */
function parseReading(members: JsonObject, raw: JsonText | undefined, dialect: OcmfDialect, note: Note): Reading {
  const reason = textOf(members, 'TX')
  if (reason !== '' && !REASONS.test(reason)) note(`the reason TX ${shown(reason)} is unknown`)
  const meter = textOf(members, 'ST')
  if (!METER_STATES.test(meter)) note(`the state of the meter ST ${shown(meter)} is unknown`)
  const errors = textOf(members, 'EF')
  if (!/^[Et]{0,2}$/.test(errors)) note(`the error flags EF ${shown(errors)} are unknown`)
  const { timeMs, clock } = parseTime(members.get('TM'), dialect, note)
  const { value, obis, accumulating, unit } =
    raw === undefined ? NOTHING_MEASURED : parseMeasured(members, raw, dialect, note)
  return { timeMs, clock, reason: reason === '' ? undefined : reason, meter, errors, value, obis, accumulating, unit }
}

/** Maximum length kept of the fields TX, ST and EF, which normally hold codes of one or two letters. */
const LETTERS_LENGTH_MAX = 8

function textOf(members: JsonObject, name: string): string {
  const value = members.get(name) ?? ''
  return typeof value === 'string' ? value.slice(0, LETTERS_LENGTH_MAX) : '?'
}

const shown = (text: string): string => (/^[\x20-\x7e]+$/.test(text) ? text.slice(0, 40) : '(not shown)')

type Measured = Pick<Reading, 'value' | 'obis' | 'accumulating' | 'unit'>

const NOTHING_MEASURED: Measured = { value: undefined, obis: undefined, accumulating: false, unit: undefined }

function parseMeasured(members: JsonObject, raw: JsonText, { units }: OcmfDialect, note: Note): Measured {
  // Some manufacturers write the number as a string padded with spaces.
  const text = isJsonNumber(raw) ? raw.number : typeof raw === 'string' ? raw.trim() : ''
  const value = parseDecimal(text) === undefined ? undefined : text
  if (value === undefined) note('the value RV is not a decimal number')
  const unitName = members.get('RU')
  const unit = typeof unitName === 'string' && Object.hasOwn(units, unitName) ? units[unitName] : undefined
  const code = members.get('RI')
  if (code === undefined) return { value, obis: undefined, accumulating: false, unit }
  const obis = typeof code === 'string' ? parseObis(code) : { problem: '' }
  if (isProblem(obis)) {
    note(`the register RI ${shown(typeof code === 'string' ? code : '')} is not an OBIS code`)
    return { value, obis: undefined, accumulating: false, unit }
  }
  return { value, obis: formatObis(obis), accumulating: isAccumulating(obis), unit }
}

function parseTime(value: JsonText | undefined, dialect: OcmfDialect, note: Note): Pick<Reading, 'timeMs' | 'clock'> {
  const [text = '', letter = '', ...rest] = typeof value === 'string' ? value.split(' ') : []
  const clock = Object.hasOwn(CLOCKS, letter) && rest.length === 0 ? CLOCKS[letter] : undefined
  const time = dialect.parseTime(text)
  if (clock === undefined) note('the time TM does not end in a blank and one of the states U, I, R, S')
  if (isProblem(time)) note('the time TM is not like 2018-07-24T13:22:04,000+0200')
  return { timeMs: isProblem(time) ? undefined : time.timeMs, clock: clock ?? 'unknown' }
}
