import type { TimeMs } from '../../../protocol/types/index.ts'
import { ZONES } from './findings/times.ts'
import type { InstrumentRecord } from './key-status.ts'
import { judgeKey, type LegalVerdict, type RecordJudgement } from './record-verdict.ts'

/** Computes the legal verdict for a record whose signature may cover a local time but not its time zone. */

/** A legal verdict, with the reason if it is undecided. */
export interface BatchLegalVerdict extends LegalVerdict {
  /**
   * Why it is undecided. `proof-too-old`: the instrument's state was read before the batch was anchored.
   * `zone-not-signed`: the key was entitled at only some of the possible times. `not-anchored`: the key is revoked, and
   * no earlier anchoring is shown. `dated-after-proof`: the record's time is later than what is known about the key.
   */
  readonly undecided?: 'proof-too-old' | 'zone-not-signed' | 'not-anchored' | 'dated-after-proof'
  /**
   * The earliest and latest times at which the record could have been made, if its time zone is not signed. In that
   * case, `timeMs` is `null`.
   */
  readonly possibleMs?: readonly [TimeMs, TimeMs]
  /** Set if the status is `seal-broken` because an authority had rejected the instrument. */
  readonly rejected?: true
}

/**
 * Judges a record's key at the time of the record. If the time zone is not signed, anyone could have changed it to move
 * the record out of a suspension, so the key must have been entitled at every possible time.
 * @param anchoredMs time of the block that contains the record. The record cannot be newer than that
 */
export const judgeInAllZones = (
  keys: InstrumentRecord,
  judged: Omit<RecordJudgement, 'cryptographic'>,
  anchoredMs: TimeMs | undefined,
): BatchLegalVerdict => judgeLocalTime(keys, judged, judged.signed.readings.at(-1)?.localMs, anchoredMs)

/**
 * Like `judgeInAllZones`, but takes the local time instead of the record.
 * @param localMs the signed local time, or `undefined` if the time zone is signed too
 */
export function judgeLocalTime(
  keys: InstrumentRecord,
  { key, legal }: Pick<RecordJudgement, 'key' | 'legal'>,
  localMs: number | undefined,
  anchoredMs: TimeMs | undefined,
): BatchLegalVerdict {
  if (localMs === undefined) return legal
  const firstMs = localMs - ZONES.east
  const lastMs = Math.max(firstMs, Math.min(localMs - ZONES.west, anchoredMs ?? Number.POSITIVE_INFINITY))
  // Check the times at which the key's status can change. The list lacks an activation time that was corrected after
  // `knownAtHeight` (`previousActiveMs`). Released contracts depend on that, so only a new version may add it.
  const changes = [...keys.history.map(({ sinceMs }) => sinceMs), key.validUntilMs ?? firstMs]
  const verdicts = [firstMs, ...changes.filter((timeMs) => timeMs > firstMs && timeMs <= lastMs)].map((timeMs) =>
    judgeKey(keys, key, { timeMs, anchoredMs, knownAtHeight: legal.knownAtHeight ?? undefined }),
  )
  const possible = { timeMs: null, possibleMs: [firstMs, lastMs] } as const
  const against = verdicts.find(({ verdict }) => verdict !== 'entitled')
  if (against === undefined) return { ...legal, verdict: 'entitled', status: 'active', ...possible }
  if (verdicts.every(({ verdict }) => verdict !== 'entitled')) return { ...against, ...possible }
  return { ...against, verdict: 'undecided', undecided: 'zone-not-signed', ...possible }
}
