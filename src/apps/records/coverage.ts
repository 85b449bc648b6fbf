import type { CryptoSuite } from '../../base/crypto/index.ts'
import type { LightClient } from '../../client/light-client.ts'
import { blockTimeOf, type ProvenState, readStateFile } from '../../client/reads/state-file.ts'
import type { BatchLegalVerdict } from '../../metrology/rules/pki/batch-verdict.ts'
import type { HistoryEntry, KeyStatus } from '../../metrology/rules/pki/key-status.ts'
import type { LegalStatus } from '../../metrology/rules/pki/legal-status.ts'
import type { TimeMs } from '../../protocol/types/index.ts'

/**
 * Limits a verdict to what its evidence covers. The rules that the contracts share with us believe a record's own time,
 * and take an instrument's history to be complete. They are frozen, so their results pass through here.
 */

/**
 * How far a time may lie after a proof's block, and still be covered by the proof. It allows for clocks that differ.
 * @limit ms. Beyond the limit: The verdict is undecided, unless the proof rules that time out.
 */
export const CLOCK_MARGIN_MS = 300_000

/** A proven state that may come from a file. */
export interface DatedState extends ProvenState {
  /** The time of a file's block, after which it knows no events. A state without it is taken to be current. */
  readonly provenAtMs?: TimeMs
}

/**
 * Verifies a state file. The proof must cover everything in it, except white space and key order.
 * @throws EtalonError `proof/not-a-proof`, `proof/other-network`, `proof/not-proven`, `release/newer`
 * @example
 * const { key, value, height, provenAtMs } = readStateFile(new LightClient(genesis), nobleSuite.sha256, text)
 */
export const readDatedState = (
  light: LightClient,
  sha256: CryptoSuite['sha256'],
  text: string,
): DatedState & { readonly provenAtMs: TimeMs } => ({
  ...readStateFile(light, sha256, text),
  provenAtMs: blockTimeOf(sha256, text),
})

/** Returns the block time of a history's newest entry. Derived entries are skipped, because they are not in block order. */
export const lastRecordedMs = (history: readonly Pick<HistoryEntry, 'timeMs' | 'derived'>[]): TimeMs =>
  history.findLast(({ derived }) => !derived)?.timeMs ?? 0

/** Returns the time up to which a state is known. A slow clock must not hide the events that it already contains. */
export function knownUntilMs({ provenAtMs, value }: DatedState): TimeMs {
  const { history = [] } = (value ?? {}) as { readonly history?: readonly HistoryEntry[] }
  return provenAtMs ?? Math.max(Date.now(), lastRecordedMs(history))
}

export const isAfterProof = (timeMs: TimeMs, provenAtMs: TimeMs): boolean => timeMs > provenAtMs + CLOCK_MARGIN_MS

/** Whether a status rules out later times too. A suspension, a rejection or a broken seal may have ended since. */
export const isLasting = (status: KeyStatus | LegalStatus): boolean =>
  status === 'revoked' || status === 'retired' || status === 'removed' || status === 'expired'

/** What is proven about the times of a record and of its key's history. */
interface Evidence {
  /** The time of the block that anchored the record, or `undefined` if none is known. */
  readonly anchoredMs: TimeMs | undefined
  /** The time up to which the key's history is known. */
  readonly provenAtMs: TimeMs
}

/** Makes a verdict on a record's key `undecided` if it says more than the evidence shows. */
export function withinEvidence(legal: BatchLegalVerdict, { anchoredMs, provenAtMs }: Evidence): BatchLegalVerdict {
  const { verdict, status, usages, invalidSinceMs } = legal
  if (verdict === 'not-entitled' && (isLasting(status) || !usages.includes('measure'))) return legal
  // A stolen key can sign any time, so only an anchoring shows that a record is older than the theft.
  if (verdict !== 'not-entitled' && invalidSinceMs !== null && anchoredMs === undefined)
    return { ...legal, verdict: 'undecided', undecided: 'not-anchored' }
  const earliestMs = legal.possibleMs?.[0] ?? legal.timeMs
  const isLater = earliestMs !== null && isAfterProof(earliestMs, provenAtMs)
  return isLater ? { ...legal, verdict: 'undecided', undecided: 'dated-after-proof' } : legal
}
