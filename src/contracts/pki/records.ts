import type { KeyCurve } from '../../metrology/formats/frozen/public-key.ts'
import type { InstrumentRecord } from '../../metrology/rules/pki/key-status.ts'
import type { RegisterValue } from '../../metrology/rules/pki/session-quality.ts'
import type { Digest, TimeMs } from '../../protocol/types/index.ts'
import type { Moment } from '../engine/contract.ts'
import { table } from '../engine/table.ts'

/**
 * The contract's state. `InstrumentRecord` is defined in metrology/rules/pki/key-status.ts, because clients read it
 * too.
 */

/** The last record that was anchored in one of a key's counter streams. */
export type LastRecord = Moment & {
  readonly counter: number
  /**
   * Signed time of the last record whose clock was set and whose time was not in the future, or `null` if there is
   * none.
   */
  readonly recordTimeMs: TimeMs | null
  /** The latest signed time in this stream that came from a trusted clock, or `null` if none did. See `LastKnown`. */
  readonly trustedTimeMs: TimeMs | null
  /** Latest values of the cumulative registers. */
  readonly registers: readonly RegisterValue[]
  /** Whether a metering transaction, such as a charging session, had started but not yet ended. */
  readonly isOpen: boolean
}

/** A key's last anchored record in each counter stream. OCMF has two streams, and all other formats use `record`. */
export type CountersRecord = {
  readonly record?: LastRecord
  readonly 'ocmf-T'?: LastRecord
  readonly 'ocmf-F'?: LastRecord
}

/**
 * The end of an instrument's chain of anchored records. Each record references the previous one's transaction, so they
 * can all be listed backwards without gaps.
 */
export type RecordChain = { readonly counter: number; readonly last: Digest }

/** A type approval. */
export type ApprovalRecord = {
  readonly approval: string
  readonly type: string
  /** The organization whose instruments the approval covers. */
  readonly manufacturer: string
  /** The organization that granted the approval. */
  readonly organization: string
  /** SHA-256 of the certificate. */
  readonly documentHash: string
  readonly validUntilMs: TimeMs | null
  readonly granted: Moment
  readonly withdrawn: (Moment & { readonly by: string; readonly reason: string }) | null
}

export const instruments = table<InstrumentRecord>('instruments')
/** Last counters, keyed by instrument and key number. Instrument ids contain no slashes. */
export const lastCounters = table<CountersRecord, [instrument: string, key: number]>('counters')
/** The tail of each instrument's record chain. */
export const recordChains = table<RecordChain>('records')
/** Instrument ids, indexed by public key: a compressed point or an Ed25519 key, in lower-case hexadecimal. */
export const keyOwners = table<string, [curve: KeyCurve, compressed: string]>('keys')
export const approvals = table<ApprovalRecord>('approvals')
