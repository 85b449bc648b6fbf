import type { Digest, Height, Regency, ReplicaId, TimeMs, ViewId } from './view.js'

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

/** The subject of a decision: an order of batches and the leader's timestamp. An empty block has no batches. */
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

/** The first vote (rule N2a): the sender holds the value and its batches, verified. */
export interface Write {
  readonly kind: 'write'
  readonly height: Height
  readonly regency: Regency
  readonly digest: Digest
}

/**
 * The second vote (rule N5): the value is prepared, executed and durable at the sender. It includes every open height
 * below.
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
 * Why a replica votes for another regency. `unserved`: the leader does not serve the network. `barred`: the replica cannot
 * vote in the current regency. `resign`: the leader is about to stop.
 */
export type StopReason = 'unserved' | 'barred' | 'resign'

/** A request for another leader (rules R1 and R2). It does not bind the sender. */
export interface Stop {
  readonly kind: 'stop'
  /** The requested regency; 0 withdraws an earlier request. */
  readonly regency: Regency
  readonly reason: StopReason
  /**
   * Start counter of the sender, and a number that grows with every STOP since that start. The later of two STOPs
   * counts.
   */
  readonly start: number
  readonly number: number
}

/** The height from which a replica counts its locks and window. */
export interface Base {
  readonly height: Height
  /**
   * Regency, digest and header of the certificate. Zero for the height below the view, which needs no proof in the
   * view.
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
 * The promise not to vote in any lower regency, with the locks of the sender (rule R4). Certificates are sent beside
 * it.
 */
export interface StopData {
  readonly kind: 'stop-data'
  readonly regency: Regency
  readonly base: Base
  /** Locks of the heights from base + 1 to base + W, ascending; heights without a lock are left out. */
  readonly locks: readonly Lock[]
}

/** The input from which the new leader chose, with one certificate per relevant statement (rule R6). */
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
  /** Certificates beside a STOPDATA, not covered by the signature. */
  readonly proofs?: readonly Certificate[]
}

/** Signed messages that no correct replica would send. */
export interface Evidence {
  readonly replica: ReplicaId
  /** The kind of misbehaviour. */
  readonly reason: 'equivocation' | 'bad-sync' | 'bad-batch'
  /** Encoded envelopes. */
  readonly messages: readonly Uint8Array[]
}

/** Records that must survive a crash of this replica. They belong to the view of the last `view` record. */
export type WalRecord =
  /** The records up to the next one of this kind belong to this view. */
  | {
      readonly kind: 'view'
      readonly view: ViewId
      /** Tip of the ledger at this record. Votes for heights up to it may be missing. Absent in logs of older versions. */
      readonly height?: Height
    }
  /** This regency is in force: the replica votes in no lower one, and may have voted in this one. */
  | { readonly kind: 'regency'; readonly regency: Regency }
  /** A regency that this replica requested. */
  | { readonly kind: 'stop'; readonly regency: Regency }
  /**
   * An ACCEPT with everything needed to serve the block again: the lock, its value and the header. The batches precede
   * it.
   */
  | {
      readonly kind: 'accept'
      readonly prepared: PreparedCertificate
      readonly value: Uint8Array
      readonly header: Digest
      /** Header of the block below; absent for the first height of a view. */
      readonly previous?: Digest
    }
  /** The disk with earlier votes is lost. Holds the bounds of rule T2 once a quorum of others has answered. */
  | { readonly kind: 'lost'; readonly bounds?: LostBounds }
  /**
   * Last record of an orderly stop: every message of the current regency that was sent without being logged (rule D4).
   */
  | {
      readonly kind: 'mark'
      readonly regency: Regency
      readonly writes: readonly { readonly height: Height; readonly digest: Digest }[]
      /** The highest instance proposed; 0 if there is none. */
      readonly proposed: Height
      readonly synced: boolean
      /** Tip of the ledger. Absent in the logs of older versions. It binds no vote, but shows a ledger that lost blocks. */
      readonly height?: Height
    }

/** The state of a quorum of other replicas of a view when this replica asked them. */
export interface LostBounds {
  readonly view: ViewId
  /** H: the highest final height. */
  readonly height: Height
  /** G: the highest regency that any of them had requested or installed. */
  readonly regency: Regency
}
