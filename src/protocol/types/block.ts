import type { FinalityCertificate } from './consensus.ts'
import type { KeyType } from './transaction.ts'
import type { Digest, Height, TimeMs, View } from './view.ts'

/** A block header. Its hash identifies the block and everything before it. */
export interface BlockHeader {
  readonly height: Height
  /** Hash of the previous header. */
  readonly previous: Digest
  /** Digest of the decided value. */
  readonly value: Digest
  /** Merkle root of the block's executed transactions. */
  readonly transactionRoot: Digest
  /** Merkle root of the block's receipts. */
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

/** An event emitted by a contract, as included in the receipt. */
export interface ContractEvent {
  readonly name: string
  /** The data that the contract attached to the event, as UTF-8 JSON. */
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
  /** Human-readable explanation of the refusal; empty when the status is `done`. */
  readonly detail: string
  /** The method's return value, as UTF-8 JSON. */
  readonly result: Uint8Array
  readonly events: readonly ContractEvent[]
}

/**
 * Links one view to the next. A view's last header, certified by its quorum, contains the hash of the next view, so
 * anyone with the genesis document can verify a view by following the chain of links (rule V5).
 */
export interface ViewLink {
  /** The next view. */
  readonly view: View
  readonly sealed: SealedHeader
  readonly certificate: FinalityCertificate
  /**
   * Present if the view was started by a recovery statement (rule T3). `sealed` is then the header of the block from
   * which the recovery continues (its base), and does not contain the new view's hash.
   */
  readonly recovery?: Recovery
}

/**
 * Records why a view was started after too many disks were lost, and who signed for it (rule T3). The new view's id is
 * the old one's plus 1.
 */
export interface Recovery {
  /** Human-readable reason for the recovery. */
  readonly reason: string
  /** When the statement was drafted. */
  readonly timeMs: TimeMs
  /** Admin signatures from a quorum of the old view's organizations, one each, sorted by organization. */
  readonly signatures: readonly RecoverySignature[]
}

/** An admin's signature, with proofs under the base header that the key may sign for its organization. */
export interface RecoverySignature {
  readonly organization: string
  readonly keyType: KeyType
  readonly publicKey: string
  /** The admin's signature on the recovery statement, 64 bytes. */
  readonly signature: Uint8Array
  /** The key's record in the `identity` contract. */
  readonly key: ProvenRecord
  /** The organization's record in the `identity` contract. */
  readonly standing: ProvenRecord
}

/** A state value with its inclusion proof: siblings from the root down, with `undefined` for an empty subtree. */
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
   * The headers above this one in ascending order, up to the certified one. Empty if the certificate is for this
   * height.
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
