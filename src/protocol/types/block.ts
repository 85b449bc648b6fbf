import type { FinalityCertificate } from './consensus.js'
import type { KeyType } from './transaction.js'
import type { Digest, Height, TimeMs, View } from './view.js'

/** Header of a block. Its hash identifies the block and everything before it. */
export interface BlockHeader {
  readonly height: Height
  /** Hash of the previous header. */
  readonly previous: Digest
  /** Digest of the decided value. */
  readonly value: Digest
  /** Root of the Merkle tree of the block's transactions. */
  readonly transactionRoot: Digest
  /** Root of the Merkle tree of their receipts. */
  readonly receiptRoot: Digest
  /** Root of the sparse Merkle tree after this block. */
  readonly stateRoot: Digest
  readonly timeMs: TimeMs
  /** Hash of the view for the next height. */
  readonly view: Digest
  /** Hash of the contract set that executed this block. */
  readonly contracts: Digest
  /** Number of executed transactions, which is the number of leaves in both trees. */
  readonly transactions: number
}

/** A header with its hash and the bytes that the hash covers. */
export interface SealedHeader {
  readonly header: BlockHeader
  readonly hash: Digest
  readonly bytes: Uint8Array
}

/** Event that a contract emitted. The receipt contains it. */
export interface ContractEvent {
  readonly name: string
  /** UTF-8 JSON. */
  readonly data: Uint8Array
}

/** Result of executing a transaction. A refusal produces a receipt too. */
export interface Receipt {
  /** Id of the transaction. */
  readonly transaction: Digest
  /** Whether the contract executed the call or refused it. */
  readonly status: 'done' | 'refused'
  /** Stable refusal code such as `pki/not-endorsed`; empty when the status is `done`. */
  readonly code: string
  /** Human-readable; empty when the status is `done`. */
  readonly detail: string
  /** UTF-8 JSON. */
  readonly result: Uint8Array
  readonly events: readonly ContractEvent[]
}

/**
 * Links one view to the next: the header of the last height of a view, certified by its quorum, contains the hash of
 * the next view. With a chain of links (rule V5) from the genesis, anyone who has the genesis document can verify a
 * view.
 */
export interface ViewLink {
  /** The next view. */
  readonly view: View
  readonly sealed: SealedHeader
  readonly certificate: FinalityCertificate
  /**
   * Present when the view began by a recovery statement (rule T3). The link then contains the header of the base, which
   * names the old view.
   */
  readonly recovery?: Recovery
}

/**
 * States why a view was started after the loss of too many disks, and who signed for it (rule T3). The id of the view
 * is the id of the old one + 1.
 */
export interface Recovery {
  /** Human-readable. */
  readonly reason: string
  /** When the statement was drafted. */
  readonly timeMs: TimeMs
  /**
   * Signatures of administrators from a quorum of the old view's organizations, ascending by organization, one each.
   */
  readonly signatures: readonly RecoverySignature[]
}

/**
 * Signature of an administrator, with proofs under the header of the base that the key may sign for its organization.
 */
export interface RecoverySignature {
  readonly organization: string
  readonly keyType: KeyType
  readonly publicKey: string
  /** 64 bytes. */
  readonly signature: Uint8Array
  /** The key's record in the contract `identity`. */
  readonly key: ProvenRecord
  /** The organization's record in the contract `identity`. */
  readonly standing: ProvenRecord
}

/** A state value with its proof of presence: siblings from the root down, `undefined` for an empty subtree. */
export interface ProvenRecord {
  readonly value: Uint8Array
  readonly siblings: readonly (Uint8Array | undefined)[]
}

/**
 * Proof that a header is final: its own certificate, or the certificate of a higher header with the headers in between
 * (rule N6).
 */
export interface Finality {
  readonly certificate: FinalityCertificate
  /**
   * Headers of the heights above, ascending, up to that of the certificate. Empty when the certificate is for the
   * height itself.
   */
  readonly headers: readonly SealedHeader[]
}

/** A block as stored, and as sent to replicas that catch up. */
export interface BlockRecord {
  readonly sealed: SealedHeader
  /** Encoded BlockBody: the value and its batches, exactly as received. */
  readonly body: Uint8Array
  /** The block's own certificate. If it has none, the certificate of one of the next heights covers it. */
  readonly certificate?: FinalityCertificate
}
