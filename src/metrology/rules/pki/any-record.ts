import { CLOCK_STATES } from '../../formats/frozen/reading.js'
import { METER_FORMAT_NAMES, readMeterRecord } from '../../formats/frozen/records/formats.js'
import { readWithIsoTimes } from '../../formats/frozen/records/iso-times.js'
import type { MeterFormatName } from '../../formats/frozen/records/record.js'
import {
  type BareRecord,
  CONTRACT_FORMATS,
  type RecordFormat,
  type RecordReader,
  readRecord,
  withReadings,
} from './signed-record.js'

/** All formats of records. Replicas read them from pki 2.1.0 on. */
export const RECORD_FORMATS: readonly RecordFormat[] = [...new Set([...CONTRACT_FORMATS, ...METER_FORMAT_NAMES])]

/** Returns a reader of all formats, given one for the formats of meters. */
export const anyRecordReader =
  (readMeter: typeof readMeterRecord): RecordReader =>
  (curve, input) => {
    const { format, message } = input
    return isMeterFormat(format) ? withReadings(input, readMeter(format, message)) : readRecord(curve, input)
  }

/** Reads a record in any format as pki 2.1.0 does. Offline verdicts use `readCorrectedRecord`. */
export const readAnyRecord: RecordReader = anyRecordReader(readMeterRecord)
/** Reads a record in any format as pki 2.2.0 does. */
export const readIsoTimedRecord: RecordReader = anyRecordReader(readWithIsoTimes)

const isMeterFormat = (format: RecordFormat): format is MeterFormatName =>
  METER_FORMAT_NAMES.some((name) => name === format)

/**
 * Returns whether a value from a file has the types of a record. The leaf of a batch is a text, so it does not show
 * whether a counter was a number.
 */
export function isBareRecord(value: unknown): value is BareRecord {
  if (typeof value !== 'object' || value === null) return false
  const { format, message, signature, counter, timeMs, clock } = value as Readonly<Record<keyof BareRecord, unknown>>
  return (
    RECORD_FORMATS.some((known) => known === format) &&
    typeof message === 'string' &&
    (signature === undefined || typeof signature === 'string') &&
    [counter, timeMs].every((it) => it === undefined || (Number.isSafeInteger(it) && (it as number) >= 0)) &&
    (clock === undefined || CLOCK_STATES.some((known) => known === clock))
  )
}
