import type { Problem } from '../problem.ts'
import { ALFEN } from './alfen.ts'
import { MENNEKES } from './mennekes.ts'
import { OCMF } from './ocmf.ts'
import { PCDF } from './pcdf.ts'
import { type MeterFormat, type MeterFormatName, type MeterRecord, RECORD_LENGTH_MAX } from './record.ts'
import { SIGNED_METER_VALUE } from './signed-meter-value.ts'
import { SML } from './sml.ts'

const FORMATS: Readonly<Record<MeterFormatName, MeterFormat>> = {
  ocmf: OCMF,
  alfen: ALFEN,
  pcdf: PCDF,
  sml: SML,
  mennekes: MENNEKES,
  'signed-meter-value': SIGNED_METER_VALUE,
}

export const METER_FORMAT_NAMES = Object.keys(FORMATS) as readonly MeterFormatName[]

/** Detects a record's format from its content. Returns `undefined` if no format matches. */
export const meterFormatOf = (text: string): MeterFormatName | undefined =>
  METER_FORMAT_NAMES.find((name) => FORMATS[name].recognises(text))

/** Parses a record in the given format. Never throws. */
export function readMeterRecord(format: MeterFormatName, text: string): MeterRecord | Problem {
  if (text.length > RECORD_LENGTH_MAX) return { problem: `the record has more than ${RECORD_LENGTH_MAX} characters` }
  return FORMATS[format].read(text)
}
