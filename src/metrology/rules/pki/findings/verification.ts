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

/** Adds `verification-expired` if it applies. */
export const withVerification: MoreFindings = (findings, instrument, signed, otherMs) =>
  withVerificationAt(findings, instrument, judgedTime(signed) ?? otherMs, signed.readings.at(-1)?.localMs)

/**
 * Like `withVerification`, but takes the record's times.
 * @param localMs the signed local time, if the zone is not signed. It must be past the period's end in every time zone
 */
export function withVerificationAt(
  findings: readonly RecordFinding[],
  instrument: InstrumentRecord,
  timeMs: TimeMs | undefined,
  localMs: number | undefined,
): readonly RecordFinding[] {
  const times = localMs === undefined ? [timeMs] : [localMs - ZONES.east, localMs - ZONES.west]
  const isOver = times.every((it) => it !== undefined && isVerificationOver(instrument, it))
  return isOver ? [...findings, 'verification-expired'] : findings
}
