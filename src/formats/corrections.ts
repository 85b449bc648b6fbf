import { parseOcmfTime } from './frozen/civil-time.js'
import type { OcmfDialect } from './frozen/ocmf-readings.js'
import type { Problem } from './frozen/problem.js'
import { readMeterRecord } from './frozen/records/formats.js'
import { FIELD_OCMF, readOcmf } from './frozen/records/ocmf.js'
import type { MeterFormatName, MeterRecord } from './frozen/records/record.js'

/**
 * Released contracts reach the parsers in frozen/, so their results never change. Offline verification reads records
 * through this file, which passes those parsers the parts that it corrects.
 */

const OCMF: OcmfDialect = {
  ...FIELD_OCMF,
  // Some stations write the offset as `+01:00`, where the format has `+0100`.
  parseTime: (text) => parseOcmfTime(text.replace(/([+-]\d\d):(\d\d)$/, '$1$2')),
}

/** Reads a record of a format by today's rules. Never throws. */
export const readCorrected = (format: MeterFormatName, text: string): MeterRecord | Problem =>
  format === 'ocmf' ? readOcmf(text, OCMF) : readMeterRecord(format, text)
