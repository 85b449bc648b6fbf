import type { Problem } from './frozen/problem.ts'
import type { RegisterCorrection } from './frozen/records/isa-edl40.ts'
import { readWithIsoTimes } from './frozen/records/iso-times.ts'
import { type MeterFormatName, type MeterRecord, RECORD_LENGTH_MAX } from './frozen/records/record.ts'
import { readSml } from './frozen/records/sml.ts'

/**
 * Truncates each field of an ISA-EDL40P register to the width that the meter signs. SML allows wider integers, so anyone
 * could otherwise move a time by 2^32 seconds, or make a value unreadable, without breaking the signature.
 */
const asSigned: RegisterCorrection = (register) => ({
  ...register,
  seconds: ((register.seconds + register.offsetSeconds) >>> 0) - register.offsetSeconds,
  unit: register.unit & 0xff,
  scaler: (register.scaler << 24) >> 24,
  value: BigInt.asIntN(64, register.value),
})

/**
 * Parses a record for offline verification. Never throws.
 *
 * Released contracts depend on the parsers in frozen/, so their results must never change, and parsing mistakes are
 * corrected here instead. There are two corrections: `readWithIsoTimes`, which pki 2.2.0 also uses, and `asSigned`,
 * which no contract version uses.
 */
export function readCorrected(format: MeterFormatName, text: string): MeterRecord | Problem {
  if (format === 'sml' && text.length <= RECORD_LENGTH_MAX) return readSml(text, asSigned)
  return readWithIsoTimes(format, text)
}
