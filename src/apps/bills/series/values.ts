import { fromUtf8 } from '../../../base/bytes.ts'
import {
  addDecimals,
  type Decimal,
  decimalOf,
  formatDecimal,
  parseDecimal,
} from '../../../metrology/formats/frozen/decimal.ts'
import { isJsonNumber, isJsonObject, parseJsonText } from '../../../metrology/formats/frozen/json-text.ts'
import { parseJws } from '../../../metrology/formats/frozen/jws.ts'
import { formatObis, isAccumulating, parseObis } from '../../../metrology/formats/frozen/obis.ts'
import { isProblem } from '../../../metrology/formats/frozen/problem.ts'
import { type Reading, reportsError } from '../../../metrology/formats/frozen/reading.ts'
import { withSignedReason } from '../../../metrology/formats/user.ts'
import { isBegin, isEnd } from '../../../metrology/rules/pki/findings/transaction.ts'
import type { BareRecord, SignedRecord } from '../../../metrology/rules/pki/signed-record.ts'
import type { TimeMs } from '../../../protocol/types/index.ts'
import { readCorrectedRecord } from '../../records/index.ts'

/** Extracts the energy values from a signed record. */

/** A reading of a cumulative energy register. */
export interface EnergyValue {
  /** OBIS code with all groups. Empty if the meter does not name the register. */
  readonly register: string
  readonly timeMs: TimeMs
  readonly kWh: Decimal
  /** Whether it begins or ends a transaction. */
  readonly marks: 'begin' | 'end' | undefined
  /** Whether it belongs to no transaction. */
  readonly isPlain: boolean
  /** Whether it ends a transaction at a power failure, after which the transaction may go on. */
  readonly isInterrupted: boolean
  /** Whether its own reading has an error flag. */
  readonly isFlagged: boolean
}

/** For each unit, the number of places to shift the decimal point left to get kWh. */
const UNITS = new Map([
  ['\\kilo\\watt\\hour', 0],
  ['\\watt\\hour', 3],
])

/**
 * Returns a record's values sorted by time, and whether and when the meter reported an error in it. A flag that
 * concerns only the time does not count as an error.
 */
export function energyValuesOf(
  record: BareRecord,
  signed: SignedRecord,
): { readonly values: readonly EnergyValue[]; readonly hasError: boolean; readonly errorsMs: readonly TimeMs[] } {
  const values: EnergyValue[] = []
  const faulty: Reading[] = []
  for (const reading of readingsOf(record, signed)) {
    const { obis, accumulating, timeMs, unit = '', value = '', meter, errors, reason } = reading
    if (!['G', 'unread', ''].includes(meter) || !['', 't'].includes(errors)) faulty.push(reading)
    const decimal = parseDecimal(value)
    const places = UNITS.get(unit)
    if (decimal === undefined || places === undefined || timeMs === undefined) continue
    if (obis !== undefined && !accumulating) continue
    // Treat an energy value without a meter status as faulty, because such a reading is required to state one.
    if (meter === '') faulty.push(reading)
    const kWh = { unscaled: decimal.unscaled, places: decimal.places + places }
    const marks = isBegin(reading) ? 'begin' : isEnd(reading) ? 'end' : undefined
    values.push({
      register: obis ?? '',
      timeMs,
      kWh,
      marks,
      isPlain: reason === undefined,
      isInterrupted: reason === 'P',
      isFlagged: reportsError(reading),
    })
  }
  values.sort((a, b) => a.timeMs - b.timeMs)
  return { values, hasError: faulty.length > 0, errorsMs: faulty.flatMap(({ timeMs }) => timeMs ?? []) }
}

function readingsOf(record: BareRecord, signed: SignedRecord): readonly Reading[] {
  if (record.format === 'pcdf') return fromZero(signed.readings)
  if (record.format === 'alfen') return withSignedReason(signed)
  return signed.readings.length > 0 ? withShortCodes(signed) : statedReading(record, signed)
}

/** PCDF signs only the transaction's energy and no start value, so this adds a start value of zero. */
function fromZero([begin, end]: readonly Reading[]): readonly Reading[] {
  if (begin === undefined || end === undefined) return []
  const last = { ...end, accumulating: true }
  return [{ ...last, timeMs: begin.timeMs, reason: 'B', value: '0' }, last]
}

const SHORT_CODE = /"RI"\s*:\s*"(?=\d{1,3}\.\d{1,3}\.\d{1,3}")/g

/**
 * Resolves short OBIS codes such as `2.8.0`. The released OCMF parser leaves such registers unnamed, which would mix up
 * import and export.
 */
function withShortCodes({ stream, seals, readings }: SignedRecord): readonly Reading[] {
  const isUnnamed = readings.some(({ value, obis }) => value !== undefined && obis === undefined)
  if (!isUnnamed || !stream.startsWith('ocmf')) return readings
  const payload = fromUtf8(seals[0]?.bytes ?? new Uint8Array()) ?? ''
  const message = `OCMF|${payload.replaceAll(SHORT_CODE, (start) => `${start}1-0:`)}|{"SD":"00"}`
  const named = readCorrectedRecord('p256', { format: 'ocmf', instrument: '', message })
  return isProblem(named) ? readings : named.readings
}

/**
 * Extracts the reading from an `etalon-2` message or a JWS payload, such as `{"obis": "1-0:1.8.0", "value": 12, "unit":
 * "\\watt\\hour"}`.
 */
function statedReading(
  { format, message }: BareRecord,
  { timeMs, clock = 'unknown' }: SignedRecord,
): readonly Reading[] {
  const jws = format === 'jws' ? parseJws(message) : { payload: format === 'etalon-2' ? message : '' }
  const read = isProblem(jws) || !jws.payload.startsWith('{') ? undefined : parseJsonText(jws.payload)
  if (read === undefined || isProblem(read) || !isJsonObject(read.value)) return []
  const members = read.value
  const [code = '', value, unit] = ['obis', 'value', 'unit'].map((name) => {
    const member = members.get(name)
    return isJsonNumber(member) ? member.number : typeof member === 'string' ? member : undefined
  })
  const obis = parseObis(code)
  if (isProblem(obis)) return []
  const register = { obis: formatObis(obis), accumulating: isAccumulating(obis) }
  return [{ timeMs, clock, reason: undefined, value, unit, meter: 'G', errors: '', ...register }]
}

/** Formats a number exactly, without trailing zeros after the decimal point. */
export const exactText = (value: Decimal): string =>
  value.places === 0 ? formatDecimal(value) : formatDecimal(value).replace(/\.?0*$/, '')

/** Parses the output of `exactText`. Signed values may have more digits than `parseDecimal` accepts. */
export function exactDecimal(text: string): Decimal {
  const [whole = '', fraction = ''] = text.split('.')
  return { unscaled: BigInt(whole + fraction), places: fraction.length }
}

export const sumOf = (parts: readonly Decimal[]): Decimal => parts.reduce(addDecimals, decimalOf(0))
