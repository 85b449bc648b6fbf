import { utf8 } from '../../base/bytes.js'
import { parseOcmf } from '../ocmf.js'
import { OCMF_UNITS, type UnitNames } from '../ocmf-readings.js'
import { isProblem, type Problem } from '../problem.js'
import type { MeterFormat, MeterRecord } from './record.js'

/** Stations also sign durations, power, current and voltage, for which the format has no units. */
const UNITS: UnitNames = {
  ...OCMF_UNITS,
  sec: '\\second',
  s: '\\second',
  W: '\\watt',
  kW: '\\kilo\\watt',
  A: '\\ampere',
  V: '\\volt',
}

/** Open Charge Metering Format. ../ocmf.ts describes it. */
export const OCMF: MeterFormat = {
  recognises: (text) => text.trimStart().startsWith('OCMF|'),
  read: (text) => readOcmf(text, UNITS),
}

export function readOcmf(text: string, units: UnitNames): MeterRecord | Problem {
  const record = parseOcmf(text, units)
  if (isProblem(record)) return record
  const { payload, signature, scheme, context, gatewaySerial, meterSerial, isDer } = record
  const { counter, readings, notes, isVersionKnown } = record
  return {
    seals: [{ bytes: utf8(payload), signature, scheme }],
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
