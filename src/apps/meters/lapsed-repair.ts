import { factsOf, phasesOf } from '../../metrology/rules/pki/condition.ts'
import { withEffectiveEnds } from '../../metrology/rules/pki/effective-ends.ts'
import { type InstrumentRecord, NOW_KNOWN } from '../../metrology/rules/pki/key-status.ts'
import type { LegalStanding } from '../../metrology/rules/pki/legal-status.ts'
import type { Height, TimeMs } from '../../protocol/types/index.ts'

interface LapsedRepair {
  readonly sinceMs: TimeMs
  /** Whether the instrument could be used after the repair. Otherwise its period had ended before. */
  readonly wasUsable: boolean
}

/**
 * Returns the repair in spite of which an instrument is expired, or `undefined` if it is not expired, or not for that
 * reason. It only explains `standing`, which is the instrument's legal status at `timeMs`.
 */
export function lapsedRepair(
  record: InstrumentRecord,
  { status, untilMs }: LegalStanding,
  timeMs: TimeMs,
  knownAtHeight: Height = NOW_KNOWN,
): LapsedRepair | undefined {
  if (status !== 'expired' || untilMs === null) return undefined
  const history = withEffectiveEnds(record.history.filter(({ height }) => height <= knownAtHeight))
  const phase = phasesOf(factsOf(history)).findLast(({ atMs }) => atMs <= timeMs)
  // The ends differ if the instrument's key expired first.
  if (phase?.condition !== 'repaired' || phase.untilMs !== untilMs || phase.sinceMs === null) return undefined
  return { sinceMs: phase.sinceMs, wasUsable: untilMs > phase.sinceMs }
}
