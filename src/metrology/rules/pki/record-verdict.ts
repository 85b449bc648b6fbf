import type { CryptoSuite } from '../../../base/crypto/suite.ts'
import type { Height, TimeMs } from '../../../protocol/types/index.ts'
import { isProblem, type Problem } from '../../formats/frozen/problem.ts'
import {
  defaultKey,
  type InstrumentKey,
  type InstrumentRecord,
  invalidSinceMs,
  type KeyStatus,
  type KeyUsage,
  keyOf,
  NOW_KNOWN,
  standingOf,
  statusAt,
} from './key-status.ts'
import {
  type CryptographicVerdict,
  checkRecord,
  type RecordInput,
  type RecordReader,
  readRecord,
  type SignedRecord,
} from './signed-record.ts'

/**
 * Computes a record's cryptographic and legal verdicts from its instrument's keys. The contract and offline
 * verification share these functions.
 */

/** Whether a key was entitled to sign a record. */
export interface LegalVerdict {
  /** `undecided` if the evidence is inconclusive, for example for a local time whose zone is not signed. */
  readonly verdict: 'entitled' | 'not-entitled' | 'undecided'
  readonly status: KeyStatus
  readonly usages: readonly KeyUsage[]
  /** The time at which the key is evaluated, or `null` if its current status is used. */
  readonly timeMs: TimeMs | null
  /** The height up to which events were considered, or `null` if the whole known history was. */
  readonly knownAtHeight: Height | null
  readonly invalidSinceMs: TimeMs | null
}

export interface RecordJudgement {
  readonly key: InstrumentKey
  readonly signed: SignedRecord
  readonly cryptographic: CryptographicVerdict
  readonly legal: LegalVerdict
}

export interface RecordQuestion {
  /** The key number. Defaults to the key that made the signature. */
  readonly number?: number | undefined
  /** Time at which to judge the key, for records without a trustworthy time. */
  readonly timeMs?: TimeMs | undefined
  /** Time of the block that contains the record. */
  readonly anchoredMs?: TimeMs | undefined
  /** Only events recorded up to this block height are considered. */
  readonly knownAtHeight?: Height | undefined
}

/** Returns the time at which the key must have been entitled: the signed time of the record, if its clock was set. */
export function judgedTime({ timeMs, clock }: Pick<SignedRecord, 'timeMs' | 'clock'>): TimeMs | undefined {
  return clock === 'unknown' ? undefined : timeMs
}

/**
 * Judges a record against its instrument's keys. Unless `question` names a key, uses the key that made the signature,
 * or the default key if none did.
 * @param read the parser, which determines the accepted formats
 * @returns a problem if the record cannot be parsed, or if the instrument has no such key
 */
export function judgeRecord(
  crypto: CryptoSuite,
  record: InstrumentRecord,
  input: RecordInput,
  question: RecordQuestion = {},
  read: RecordReader = readRecord,
): RecordJudgement | Problem {
  const { number } = question
  const candidates = number === undefined ? [...record.keys].reverse() : [keyOf(record, number)]
  const tried = candidates
    .filter((key) => key !== undefined)
    .map((key) => ({ key, ...tryKey(crypto, key, read(key.curve, input)) }))
  const chosen =
    tried.find(({ cryptographic }) => cryptographic === 'good') ??
    tried.find(({ key }) => key.number === defaultKey(record)) ??
    tried[0]
  if (chosen === undefined) return { problem: `${record.instrument} has no key ${number ?? ''}`.trim() }
  const { key, signed, cryptographic } = chosen
  if (isProblem(signed)) return signed
  const timeMs = judgedTime(signed) ?? question.timeMs ?? question.anchoredMs
  return { key, signed, cryptographic, legal: judgeKey(record, key, { ...question, timeMs }) }
}

function tryKey(crypto: CryptoSuite, key: InstrumentKey, signed: SignedRecord | Problem) {
  return { signed, cryptographic: isProblem(signed) ? ('malformed' as const) : checkRecord(crypto, key, signed) }
}

/** Judges a key at the time of a record. */
export function judgeKey(
  record: InstrumentRecord,
  { number, usages }: InstrumentKey,
  { timeMs, anchoredMs, knownAtHeight = NOW_KNOWN }: Omit<RecordQuestion, 'number'>,
): LegalVerdict {
  // Whoever holds a stolen key can claim any time, so a record that was anchored at or after the revocation's effective
  // time does not count, whatever time it states.
  const isLate = anchoredMs !== undefined && statusAt(record, number, anchoredMs, knownAtHeight) === 'revoked'
  const status = isLate
    ? 'revoked'
    : timeMs === undefined
      ? standingOf(record, number, knownAtHeight)
      : statusAt(record, number, timeMs, knownAtHeight)
  return {
    verdict: status === 'active' && usages.includes('measure') ? 'entitled' : 'not-entitled',
    status,
    usages,
    timeMs: timeMs ?? null,
    knownAtHeight: knownAtHeight === NOW_KNOWN ? null : knownAtHeight,
    invalidSinceMs: invalidSinceMs(record, number, knownAtHeight) ?? null,
  }
}
