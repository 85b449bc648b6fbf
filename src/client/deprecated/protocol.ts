import type * as current from '../../protocol/types/index.js'
import type {
  Digest,
  Height,
  ReplicaId,
  ReplicaSignature,
  SealedHeader,
  TimeMs,
  ViewId,
} from '../../protocol/types/index.js'
import { LIMITS as CURRENT_LIMITS } from '../../protocol/types/index.js'

/** Protocol types and constants that `etalon` still exports for backward compatibility. Programs do not need them. */

export {
  /** @deprecated Import it from `etalon/contracts`. */
  type Authentication,
  /** @deprecated Only replicas use this name. */
  REPLICA_CLIENT,
  /** @deprecated Use the type `Role` of `etalon/client`. */
  ROLES,
  /** @deprecated Import it from `etalon/contracts`. */
  type Transaction,
} from '../../protocol/types/index.js'

/** @deprecated See docs/reference/limits.md for the limits. `stopPendingMax` no longer has any effect. @internal */
export const LIMITS = { ...CURRENT_LIMITS, stopPendingMax: 64 } as const

/** @deprecated Only replicas use it. @internal */
export type Evidence = Omit<current.Evidence, 'reason'> & {
  readonly reason: current.Evidence['reason'] | 'bad-stop-data'
}
/** @deprecated Only replicas use it. @internal */
export type ScheduledView = current.ScheduledView
/** @deprecated Only replicas use it. @internal */
export type Verified<T> = current.Verified<T>
/** @deprecated Use `Height`. @internal */
export type ConsensusId = number
/** @deprecated Use `number`. @internal */
export type Regency = number

// The types below describe the protocol of ledger format 2, which had a third vote. No replica sends these messages.

/** @deprecated Part of ledger format 2. @internal */
export type VoteKind = 'write' | 'accept' | 'persist'

/** @deprecated Part of ledger format 2. @internal */
export interface Certificate<K extends VoteKind = VoteKind> {
  readonly kind: K
  readonly view: ViewId
  readonly cid: ConsensusId
  readonly regency: Regency
  readonly digest: Digest
  readonly signatures: readonly ReplicaSignature[]
}

/** @deprecated Part of ledger format 2. @internal */
export type PreparedCertificate = Certificate<'write'>

/** @deprecated Part of ledger format 2. @internal */
export type DecisionCertificate = Certificate<'accept'>

/** @deprecated Part of ledger format 2. @internal */
export interface Batch {
  readonly digest: Digest
  readonly lane: ReplicaId
  readonly seq: number
  readonly transactions: readonly current.Transaction[]
  readonly bytes: Uint8Array
}

/** @deprecated Part of ledger format 2. @internal */
export interface Value {
  readonly digest: Digest
  readonly timestampMs: TimeMs
  readonly batches: readonly Digest[]
  readonly bytes: Uint8Array
}

/** @deprecated Part of ledger format 2. @internal */
export interface Vote<K extends VoteKind = VoteKind> {
  readonly kind: K
  readonly cid: ConsensusId
  readonly regency: Regency
  readonly digest: Digest
}

/** @deprecated Part of ledger format 2. @internal */
export interface Propose {
  readonly kind: 'propose'
  readonly cid: ConsensusId
  readonly regency: Regency
  readonly value: Value
}

/** @deprecated Part of ledger format 2. @internal */
export interface Stop {
  readonly kind: 'stop'
  readonly regency: Regency
  readonly pending: readonly Digest[]
}

/** @deprecated Part of ledger format 2. @internal */
export interface StopData {
  readonly kind: 'stop-data'
  readonly regency: Regency
  readonly finalized: Height
  readonly finality?: Certificate<'persist'>
  readonly prepared: readonly PreparedCertificate[]
}

/** @deprecated Part of ledger format 2. @internal */
export interface Sync {
  readonly kind: 'sync'
  readonly regency: Regency
  readonly stopData: readonly Signed<StopData>[]
}

/** @deprecated Part of ledger format 2. @internal */
export type Message = Vote<'write'> | Vote<'accept'> | Vote<'persist'> | Propose | Stop | StopData | Sync

/** @deprecated Part of ledger format 2. @internal */
export type MessageKind = Message['kind']

/** @deprecated Part of ledger format 2. @internal */
export interface Signed<M extends Message = Message> {
  readonly sender: ReplicaId
  readonly view: ViewId
  readonly message: M
  readonly signature: Uint8Array
  readonly bytes: Uint8Array
}

/** @deprecated Part of ledger format 2. @internal */
export type WalRecord =
  | {
      readonly kind: 'write'
      readonly cid: ConsensusId
      readonly regency: Regency
      readonly digest: Digest
      readonly value: Uint8Array
    }
  | { readonly kind: 'accept'; readonly prepared: PreparedCertificate }
  | { readonly kind: 'stop'; readonly regency: Regency }
  | { readonly kind: 'stop-data'; readonly message: StopData }
  | { readonly kind: 'view'; readonly view: ViewId }
  | { readonly kind: 'abstain'; readonly over: boolean; readonly until?: Height }
  | { readonly kind: 'sync'; readonly message: Sync }

/** @deprecated Part of ledger format 2. @internal */
export interface BlockRecord {
  readonly sealed: SealedHeader
  readonly body: Uint8Array
  readonly decision: DecisionCertificate
  readonly finality?: Certificate<'persist'>
}
