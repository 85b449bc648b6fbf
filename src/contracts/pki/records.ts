import type { KeyCurve } from '../../metrology/formats/frozen/public-key.js'
import type { InstrumentRecord } from '../../metrology/rules/pki/key-status.js'
import type { RegisterValue } from '../../metrology/rules/pki/session-quality.js'
import type { Digest, TimeMs } from '../../protocol/types/index.js'
import type { Moment } from '../engine/contract.js'
import { table } from '../engine/table.js'

/**
 * State of the contract. Clients read the record of an instrument as well, so it is defined in
 * metrology/rules/pki/key-status.ts.
 */

export type LastRecord = Moment & {
  readonly counter: number
  /** Signed time of the last record whose clock was set. `null`: none. */
  readonly recordTimeMs: TimeMs | null
  /** Latest trusted time of all records. `null`: none. */
  readonly trustedTimeMs: TimeMs | null
  /** Last values of registers that only count up. */
  readonly registers: readonly RegisterValue[]
  /** Whether a transaction had begun and not ended. */
  readonly isOpen: boolean
}

/** Last anchored record of a key for each of its counters. */
export type CountersRecord = {
  readonly record?: LastRecord
  readonly 'ocmf-T'?: LastRecord
  readonly 'ocmf-F'?: LastRecord
}

/**
 * End of the chain of anchored records of an instrument. Each one names the transaction of the previous one, so all
 * records can be listed backwards without gaps.
 */
export type RecordChain = { readonly counter: number; readonly last: Digest }

/** A type approval. */
export type ApprovalRecord = {
  readonly approval: string
  readonly type: string
  /** Organization whose instruments it covers. */
  readonly manufacturer: string
  /** Organization that granted it. */
  readonly organization: string
  /** SHA-256 of the certificate. */
  readonly documentHash: string
  readonly validUntilMs: TimeMs | null
  readonly granted: Moment
  readonly withdrawn: (Moment & { readonly by: string; readonly reason: string }) | null
}

export const instruments = table<InstrumentRecord>('instruments')
/** Last counters by instrument and number of the key. Ids of instruments contain no slash. */
export const lastCounters = table<CountersRecord, [instrument: string, key: number]>('counters')
/** Ends of the chains of records, by instrument. */
export const recordChains = table<RecordChain>('records')
/** Instruments by key: a compressed point or an Ed25519 key, in lower-case hexadecimal. */
export const keyOwners = table<string, [curve: KeyCurve, compressed: string]>('keys')
export const approvals = table<ApprovalRecord>('approvals')
