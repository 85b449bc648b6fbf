import { parseOcmfTime } from '../civil-time.ts'
import type { OcmfDialect } from '../ocmf-readings.ts'
import type { Problem } from '../problem.ts'
import { readMeterRecord } from './formats.ts'
import { FIELD_OCMF, readOcmf } from './ocmf.ts'
import { type MeterFormatName, type MeterRecord, RECORD_LENGTH_MAX } from './record.ts'

/**
 * OCMF specifies `10:00:00,000+0100`. Stations also write a decimal point, a different number of decimals or none, and
 * the offset as `+01:00`, `+01` or `Z`.
 */
const ISO_TIME = /^(.{19})(?:[.,](\d{1,9}))?(?:Z|([+-]\d\d)(?::?(\d\d))?)$/

const OCMF: OcmfDialect = {
  ...FIELD_OCMF,
  parseTime(text) {
    const [, local = '', decimals = '', hours = '+00', minutes = '00'] = ISO_TIME.exec(text) ?? []
    return parseOcmfTime(`${local},${decimals.padEnd(3, '0').slice(0, 3)}${hours}${minutes}`)
  },
}

/**
 * Parses a record as pki 2.2.0 does. In OCMF records, it accepts all the ISO 8601 time notations in `ISO_TIME`, not
 * only the one that OCMF specifies. Never throws.
 */
export const readWithIsoTimes = (format: MeterFormatName, text: string): MeterRecord | Problem =>
  format === 'ocmf' && text.length <= RECORD_LENGTH_MAX ? readOcmf(text, OCMF) : readMeterRecord(format, text)
