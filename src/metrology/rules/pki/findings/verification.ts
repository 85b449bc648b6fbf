import type { TimeMs } from '../../../../protocol/types/index.ts'
import type { InstrumentRecord } from '../key-status.ts'
import { isVerificationOver } from '../legal-life.ts'
import { judgedTime } from '../record-verdict.ts'
import type { SignedRecord } from '../signed-record.ts'
import type { RecordFinding } from './findings.ts'
import { ZONES } from './times.ts'

/**
 * Adds the findings that depend on the instrument's history.
 * @param otherMs the time to use if the record has no usable one
 */
export type MoreFindings = (
  findings: readonly RecordFinding[],
  instrument: InstrumentRecord,
  signed: SignedRecord,
  otherMs: TimeMs | undefined,
) => readonly RecordFinding[]

/** Adds `verification-expired` if it applies. A local time must be past the period's end in every time zone. */
export const withVerification: MoreFindings = (findings, instrument, signed, otherMs) => {
  const localMs = signed.readings.at(-1)?.localMs
  const times = localMs === undefined ? [judgedTime(signed) ?? otherMs] : [localMs - ZONES.east, localMs - ZONES.west]
  const isOver = times.every((timeMs) => timeMs !== undefined && isVerificationOver(instrument, timeMs))
  return isOver ? [...findings, 'verification-expired'] : findings
}
