import { slabUtf8 } from '../../../../base/slab.ts'
import { parseOcmf } from '../ocmf.ts'
import { type OcmfDialect, PLAIN_OCMF } from '../ocmf-readings.ts'
import { isProblem, type Problem } from '../problem.ts'
import type { MeterFormat, MeterRecord } from './record.ts'

/**
 * The dialect of OCMF that real stations use. They also sign durations, power, current and voltage, for which the
 * specification defines no units.
 */
export const FIELD_OCMF: OcmfDialect = {
  ...PLAIN_OCMF,
  units: {
    ...PLAIN_OCMF.units,
    sec: '\\second',
    s: '\\second',
    W: '\\watt',
    kW: '\\kilo\\watt',
    A: '\\ampere',
    V: '\\volt',
  },
}

/** Open Charge Metering Format. ../ocmf.ts describes it. */
export const OCMF: MeterFormat = {
  recognises: (text) => text.trimStart().startsWith('OCMF|'),
  read: (text) => readOcmf(text, FIELD_OCMF),
}

export function readOcmf(text: string, dialect: OcmfDialect): MeterRecord | Problem {
  const record = parseOcmf(text, dialect)
  if (isProblem(record)) return record
  const { payload, signature, scheme, context, gatewaySerial, meterSerial, isDer } = record
  const { counter, readings, notes, isVersionKnown } = record
  return {
    seals: [{ bytes: slabUtf8(payload), signature, scheme }],
    publicKey: undefined,
    stream: `ocmf-${context}`,
    counter,
    serials: [gatewaySerial, meterSerial].filter((serial) => serial !== undefined),
    readings,
    notes,
    isVersionKnown,
    isStrict: isDer,
  }
}
