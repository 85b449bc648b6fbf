import { CLOCK_STATES } from '../../formats/frozen/reading.ts'
import { METER_FORMAT_NAMES, readMeterRecord } from '../../formats/frozen/records/formats.ts'
import { readWithIsoTimes } from '../../formats/frozen/records/iso-times.ts'
import type { MeterFormatName } from '../../formats/frozen/records/record.ts'
import {
  type BareRecord,
  CONTRACT_FORMATS,
  type RecordFormat,
  type RecordReader,
  readRecord,
  withReadings,
} from './signed-record.ts'

/** All record formats. Replicas accept all of them from pki 2.1.0 on. */
export const RECORD_FORMATS: readonly RecordFormat[] = [...new Set([...CONTRACT_FORMATS, ...METER_FORMAT_NAMES])]

/** Builds a reader for all formats from a reader for the meter formats. */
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
 * Checks that a value read from a file has a record's field types. A valid Merkle proof does not guarantee this,
 * because a batch's leaves encode the fields as text, in which the counters `7` and `"7"` look the same.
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
