import type { Height, TimeMs } from '../../../protocol/types/index.ts'
import { type Condition, type ConditionAt, conditionsOf, earlierOf } from './condition.ts'
import { withEffectiveEnds } from './effective-ends.ts'
import { type InstrumentRecord, isOver, isSuspended, type KeyStatus, NOW_KNOWN, statusAt } from './key-status.ts'

/** An instrument's legal status at any time. It applies to instruments with and without keys, of every version. */

/** The legal statuses. If several apply, the first one counts. */
export const LEGAL_STATUSES = [
  'removed',
  'suspended',
  'rejected',
  'seal-broken',
  'expired',
  'repaired',
  'verified',
  'unknown',
] as const

/**
 * An instrument's legal status. It may be used if it is `verified`, or `repaired` and awaiting verification. `unknown`
 * means that no verification is recorded. An instrument with keys is `removed` once all are retired or revoked, and
 * `expired` also when its key is.
 */
export type LegalStatus = Condition | 'suspended' | 'removed'

/** A number of instruments for each legal status. */
export type StatusCounts = { [Status in LegalStatus]: number }

/** An instrument's legal status at one time. `condition` is what it would be without a suspension or removal. */
export type LegalStanding = ConditionAt & { readonly status: LegalStatus }

/** Evaluates a record once, and returns a function that gives its legal status at any time. */
export function standingsOf(
  record: InstrumentRecord,
  knownAtHeight: Height = NOW_KNOWN,
): (timeMs: TimeMs) => LegalStanding {
  const history = record.history.filter(({ height }) => height <= knownAtHeight)
  // The stored ends follow from the whole history.
  const conditionAt = conditionsOf(history.length < record.history.length ? withEffectiveEnds(history) : history)
  const known = record.keys.filter(({ number }) => history.some(({ key }) => key === number))
  const measuring = known.filter(({ usages }) => usages.includes('measure'))
  const keys = measuring.length > 0 ? measuring : known
  return (timeMs) => {
    const holding = history.filter(({ sinceMs }) => sinceMs <= timeMs)
    const judged = keys.map((key) => ({ key, status: statusAt(record, key.number, timeMs, knownAtHeight) }))
    const inUse = judged.filter(({ status }) => !isOver(status) && status !== 'unknown' && status !== 'proposed')
    const keyEndMs = Math.max(...inUse.map(({ key }) => key.validUntilMs ?? Number.POSITIVE_INFINITY))
    const standing = withKeyExpiry(conditionAt(timeMs), Number.isFinite(keyEndMs) ? keyEndMs : null, timeMs)
    const isRemoved =
      keys.length > 0
        ? judged.every(({ status }) => isOver(status))
        : holding.findLast(({ event }) => event === 'entered' || event === 'removed')?.event === 'removed'
    const areKeysSuspended = inUse.length > 0 && inUse.every(({ key }) => isSuspended(holding, key.number))
    if (isRemoved) return { ...standing, status: 'removed' }
    return { ...standing, status: isSuspended(holding, null) || areKeysSuspended ? 'suspended' : standing.condition }
  }
}

function withKeyExpiry(at: ConditionAt, keyEndMs: TimeMs | null, timeMs: TimeMs): ConditionAt {
  const untilMs = earlierOf(at.untilMs, keyEndMs)
  const hasExpired = untilMs !== null && timeMs >= untilMs && !isBarred(at.condition)
  return hasExpired ? { ...at, condition: 'expired', sinceMs: untilMs, untilMs } : { ...at, untilMs }
}

/** Whether a condition also keeps the instrument's measuring keys from signing. */
export const isBarred = (condition: Condition): boolean => condition === 'rejected' || condition === 'seal-broken'

/**
 * Returns an instrument's legal status at a given time.
 * @param knownAtHeight only events recorded up to this height count
 * @example
 * const { value } = await client.state(instrumentStateKey('office::4711'))
 * const { status, untilMs } = legalStatusAt(value as InstrumentRecord, Date.now())
 */
export const legalStatusAt = (record: InstrumentRecord, timeMs: TimeMs, knownAtHeight?: Height): LegalStanding =>
  standingsOf(record, knownAtHeight)(timeMs)

/** Returns a key's status at a time, or `rejected` if that is why it counts as `seal-broken`. */
export const causeOfStatus = (
  record: InstrumentRecord,
  status: KeyStatus,
  timeMs: TimeMs,
  knownAtHeight?: Height,
): KeyStatus | 'rejected' =>
  status === 'seal-broken' && legalStatusAt(record, timeMs, knownAtHeight).condition === 'rejected'
    ? 'rejected'
    : status

/** Returns whether an instrument needs a repair or a verification now, or will be expired at `byMs`. */
export const isDue = ({ status, condition, untilMs }: LegalStanding, byMs: TimeMs): boolean =>
  status !== 'removed' && (isBarred(condition) || condition === 'repaired' || (untilMs !== null && untilMs <= byMs))

/** A legal status that holds from `fromMs` until the next change. */
export type StatusChange = LegalStanding & { readonly fromMs: TimeMs }

/** Returns every change of an instrument's legal status, past and future. Before the first, it is `unknown`. */
export function statusChanges(record: InstrumentRecord): readonly StatusChange[] {
  const standingAt = standingsOf(record)
  const times = [
    ...record.history.flatMap(({ sinceMs, untilMs, dueMs }) => [sinceMs, untilMs ?? 0, dueMs ?? 0]),
    ...record.keys.map(({ validUntilMs }) => validUntilMs ?? 0),
  ]
  const changes: StatusChange[] = []
  let last: LegalStanding = { status: 'unknown', condition: 'unknown', sinceMs: null, untilMs: null, dueMs: null }
  for (const fromMs of [...new Set(times)].sort((a, b) => a - b)) {
    const next = standingAt(fromMs)
    const differs = (['status', 'condition', 'untilMs', 'dueMs'] as const).some((it) => next[it] !== last[it])
    if (differs) changes.push({ ...next, fromMs })
    last = next
  }
  return changes
}
