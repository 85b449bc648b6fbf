import type { Digest, Height, Regency, ReplicaId, TimeMs, ViewId } from './view.ts'

/** The two kinds of votes. A quorum of equal votes of one kind forms a certificate. */
export type VoteKind = 'write' | 'accept'

/** Signature of one replica. */
export interface ReplicaSignature {
  readonly replica: ReplicaId
  readonly signature: Uint8Array
}

interface SignedByQuorum {
  readonly view: ViewId
  /** The height. The name comes from BFT-SMaRt's "consensus id", and is kept for compatibility. */
  readonly cid: Height
  readonly regency: Regency
  /** Digest of the value. */
  readonly digest: Digest
  /** One signature per replica, sorted by replica id. */
  readonly signatures: readonly ReplicaSignature[]
}

/** A quorum of WRITEs: the value is prepared in this regency (rule N3). */
export interface PreparedCertificate extends SignedByQuorum {
  readonly kind: 'write'
}

/**
 * A quorum of ACCEPTs, which serves as decision, finality proof and checkpoint (rule N6). It also covers all lower
 * heights.
 */
export interface FinalityCertificate extends SignedByQuorum {
  readonly kind: 'accept'
  /** Hash of the header that the signers computed. */
  readonly header: Digest
}

/** A quorum of signed votes that a third party can verify. */
export type Certificate = PreparedCertificate | FinalityCertificate

/**
 * What one consensus instance decides: an ordered list of batches, and the leader's timestamp. An empty block has no
 * batches.
 */
export interface Value {
  readonly digest: Digest
  readonly timestampMs: TimeMs
  readonly batches: readonly Digest[]
  /** The encoded value, as received. */
  readonly bytes: Uint8Array
}

export interface Propose {
  readonly kind: 'propose'
  readonly height: Height
  readonly regency: Regency
  readonly value: Value
}

/** The first vote (rule N2a). It states that the sender has the value and all its batches, and has verified them. */
export interface Write {
  readonly kind: 'write'
  readonly height: Height
  readonly regency: Regency
  readonly digest: Digest
}

/**
 * The second vote (rule N5). It states that the sender has prepared, executed and durably logged the value. It also
 * covers all open heights below.
 */
export interface Accept {
  readonly kind: 'accept'
  readonly height: Height
  readonly regency: Regency
  readonly digest: Digest
  readonly header: Digest
}

export type Vote = Write | Accept

/**
 * Why a replica requests a new regency. `unserved`: the leader is slow or faulty. `barred`: the replica cannot vote in
 * the current regency. `resign`: the leader is shutting down.
 */
export type StopReason = 'unserved' | 'barred' | 'resign'

/** A request for a new leader (rules R1 and R2). The sender can keep voting, and can withdraw the request. */
export interface Stop {
  readonly kind: 'stop'
  /** The requested regency; 0 withdraws an earlier request. */
  readonly regency: Regency
  readonly reason: StopReason
  /**
   * The sender's start counter, and a sequence number within that run. Together they order its STOPs, and only the
   * latest counts.
   */
  readonly start: number
  readonly number: number
}

/** The sender's ledger tip, as reported in STOPDATA. Its locks cover the window above this height. */
export interface Base {
  readonly height: Height
  /**
   * The regency, digest and header from the tip's certificate. All are zero if the tip is the last block before the
   * view starts, because that base needs no proof.
   */
  readonly regency: Regency
  readonly digest: Digest
  readonly header: Digest
}

/** A value that was prepared in a regency, for one height. */
export interface Lock {
  readonly height: Height
  readonly regency: Regency
  readonly digest: Digest
}

/**
 * A promise not to vote in any lower regency, together with the sender's locks (rule R4). The certificates that prove
 * the base and the locks are attached to the message, but its signature does not cover them.
 */
export interface StopData {
  readonly kind: 'stop-data'
  readonly regency: Regency
  readonly base: Base
  /**
   * The sender's locks for the window of heights above `base`, in ascending order. Heights without a lock are omitted.
   */
  readonly locks: readonly Lock[]
}

/**
 * Starts a regency. It contains the STOPDATA that the new leader collected, and the certificates needed to work out
 * which values must be re-proposed (rule R6).
 */
export interface Sync {
  readonly kind: 'sync'
  readonly regency: Regency
  /** n - f signed STOPDATA, ascending by sender, without their proofs. */
  readonly stopData: readonly Signed<StopData>[]
  /** Certificates for the highest base, and for the highest-regency lock of each height above it. */
  readonly proofs: readonly Certificate[]
}

export type Message = Vote | Propose | Stop | StopData | Sync

export type MessageKind = Message['kind']

/** A message with its sender's signature and the bytes as received. */
export interface Signed<M extends Message = Message> {
  readonly sender: ReplicaId
  readonly view: ViewId
  readonly message: M
  readonly signature: Uint8Array
  /** The encoded envelope, as received. */
  readonly bytes: Uint8Array
  /** Certificates attached to a STOPDATA. The signature does not cover them. */
  readonly proofs?: readonly Certificate[]
}

/** Signed messages that no correct replica would send. */
export interface Evidence {
  readonly replica: ReplicaId
  /** The kind of misbehaviour. */
  readonly reason: 'equivocation' | 'bad-sync' | 'bad-batch'
  /** The signed messages as received: encoded envelopes, or the encoded batch for `bad-batch`. */
  readonly messages: readonly Uint8Array[]
}

/** Records that must survive a crash of this replica. Each belongs to the view given by the preceding `view` record. */
export type WalRecord =
  /** Starts a view. All records up to the next `view` record belong to it. */
  | {
      readonly kind: 'view'
      readonly view: ViewId
      /**
       * The ledger height when this record was written. Votes up to that height may have been compacted away. Absent in
       * logs from older releases.
       */
      readonly height?: Height
    }
  /** The replica has entered this regency. It will not vote in a lower one, and may have voted in this one. */
  | { readonly kind: 'regency'; readonly regency: Regency }
  /** A regency that this replica requested. */
  | { readonly kind: 'stop'; readonly regency: Regency }
  /**
   * An ACCEPT with everything needed to serve the block again: the lock, its value and the header. The value's batches
   * are logged before this record.
   */
  | {
      readonly kind: 'accept'
      readonly prepared: PreparedCertificate
      readonly value: Uint8Array
      readonly header: Digest
      /** Hash of the previous block's header. Absent for the first height of a view. */
      readonly previous?: Digest
    }
  /**
   * Records that the disk with this replica's earlier votes was lost. `bounds` is set once a quorum of peers has
   * responded (rule T2).
   */
  | { readonly kind: 'lost'; readonly bounds?: LostBounds }
  /**
   * The clean-shutdown record, written last. It lists what the replica sent in the current regency without logging it
   * (rule D4).
   */
  | {
      readonly kind: 'mark'
      readonly regency: Regency
      readonly writes: readonly { readonly height: Height; readonly digest: Digest }[]
      /** The highest height that this replica proposed, or 0. */
      readonly proposed: Height
      readonly synced: boolean
      /**
       * The ledger height at shutdown, used only to detect a ledger that has since lost blocks. Absent in logs from
       * older releases.
       */
      readonly height?: Height
    }

/**
 * Bounds on the votes that this replica may have lost with its disk, derived from what a quorum of its peers reported.
 */
export interface LostBounds {
  readonly view: ViewId
  /** The highest final height of this replica or of any peer in that quorum. The protocol specification calls it H. */
  readonly height: Height
  /**
   * The highest regency that any peer in that quorum had requested or installed. The protocol specification calls it G.
   */
  readonly regency: Regency
}
