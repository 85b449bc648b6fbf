import type { BatchLegalVerdict } from '../../metrology/rules/pki/batch-verdict.ts'
import type { InstrumentRecord } from '../../metrology/rules/pki/key-status.ts'
import { causeOfStatus } from '../../metrology/rules/pki/legal-status.ts'

/** The reasons for a verdict on a key. The Python client and the SQL in the how-to guide use the same wording. */
export const KEY_REASONS = {
  entitled: 'the key was entitled at the time of the record',
  late: 'the record is dated before the revocation, but was not anchored by then; a stolen key can state any time',
  revoked: 'the key was already revoked at the time of the record',
  retired: 'the key was already retired at the time of the record',
  expired: 'the key had expired at the time of the record',
  suspended: 'the key was suspended at the time of the record',
  'seal-broken': 'the seal was broken at the time of the record',
  rejected: 'the instrument had been rejected at the time of the record',
  'not-yet-active': 'the key was not yet active at the time of the record',
  'wrong-usage': 'the key may not sign measurements',
  'in-no-zone': 'the time zone is not signed, and the key was entitled at none of the possible times',
  'zone-not-signed': 'the time zone is not signed, and the key was entitled only at some of the possible times',
  'proof-too-old': 'the state of the instrument is older than the batch',
  'not-anchored':
    'the key is revoked, and nothing shows that the record was anchored by then; a stolen key can state any time',
  'dated-after-proof': 'the record is dated later than what is known about its key',
} as const

/** Marks a verdict whose key has the status `seal-broken` because the instrument had been rejected. */
export function markingRejection(record: InstrumentRecord, legal: BatchLegalVerdict): BatchLegalVerdict {
  const { status, timeMs, knownAtHeight } = legal
  const isRejected = timeMs !== null && causeOfStatus(record, status, timeMs, knownAtHeight ?? undefined) === 'rejected'
  return isRejected ? { ...legal, rejected: true } : legal
}

/** Returns the name of the reason for a verdict. */
export function keyReason(legal: BatchLegalVerdict): keyof typeof KEY_REASONS {
  const { verdict, status, undecided, timeMs, possibleMs, invalidSinceMs } = legal
  if (verdict === 'entitled') return 'entitled'
  if (verdict === 'undecided') return undecided ?? 'zone-not-signed'
  if (status === 'revoked') {
    const statedMs = timeMs ?? possibleMs?.[0]
    return statedMs !== undefined && invalidSinceMs !== null && statedMs < invalidSinceMs ? 'late' : 'revoked'
  }
  if (status === 'active') return 'wrong-usage'
  if (possibleMs !== undefined) return 'in-no-zone'
  if (legal.rejected) return 'rejected'
  return status === 'unknown' || status === 'proposed' ? 'not-yet-active' : status
}

/**
 * Explains the verdict on a record's key in English. The text is meant for display, and its wording may change.
 * @example
 * if (legal !== null && legal.verdict !== 'entitled') console.error(keyReasonText(legal))
 */
export const keyReasonText = (legal: BatchLegalVerdict): string => KEY_REASONS[keyReason(legal)]
