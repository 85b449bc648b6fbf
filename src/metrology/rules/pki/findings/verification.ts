import type { TimeMs } from '../../../../protocol/types/index.js'
import type { InstrumentRecord } from '../key-status.js'
import { isVerificationOver } from '../legal-life.js'
import { judgedTime } from '../record-verdict.js'
import type { SignedRecord } from '../signed-record.js'
import type { RecordFinding } from './findings.js'
import { ZONES } from './times.js'

/**
 * Completes the findings on a record by the history of its instrument.
 * @param otherMs time that counts if the record has no usable one
 */
export type MoreFindings = (
  findings: readonly RecordFinding[],
  instrument: InstrumentRecord,
  signed: SignedRecord,
  otherMs: TimeMs | undefined,
) => readonly RecordFinding[]

/** Adds `verification-expired`. A local time must be after the period in every zone. */
export const withVerification: MoreFindings = (findings, instrument, signed, otherMs) => {
  const localMs = signed.readings.at(-1)?.localMs
  const times = localMs === undefined ? [judgedTime(signed) ?? otherMs] : [localMs - ZONES.east, localMs - ZONES.west]
  const isOver = times.every((timeMs) => timeMs !== undefined && isVerificationOver(instrument, timeMs))
  return isOver ? [...findings, 'verification-expired'] : findings
}
