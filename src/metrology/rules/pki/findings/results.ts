import type { TimeMs } from '../../../../protocol/types/index.ts'
import type { InstrumentKey, InstrumentRecord } from '../key-status.ts'
import { isVerificationOver } from '../legal-life.ts'
import { isWeakCurve } from '../record-quality.ts'

/** The findings on signed records that concern the instrument or its key, and so also apply to a measuring result. */
export type ResultFinding = 'weak-curve' | 'verification-expired'

/**
 * Returns the findings on a result whose raw data this key signed. Raw data has no signed time, so the time of the
 * result's block is used, as it is for a signed record that has no time.
 */
export function resultFindings(
  instrument: InstrumentRecord,
  { curve }: InstrumentKey,
  blockTimeMs: TimeMs,
): readonly ResultFinding[] {
  const findings: ResultFinding[] = []
  if (isWeakCurve(curve)) findings.push('weak-curve')
  if (isVerificationOver(instrument, blockTimeMs)) findings.push('verification-expired')
  return findings
}
