import type { Digest, ReplicaId, TimeMs } from './view.ts'

/** Signature scheme of a key: Ed25519, or ECDSA on P-256 with SHA-256. */
export type KeyType = 'ed25519' | 'p256'

/**
 * How a transaction is authenticated: `signed` with the client's own key, or `vouched` for by its organization's
 * replica, whose batch signature covers it.
 */
export type Authentication =
  | { readonly mode: 'signed'; readonly keyType: KeyType; readonly publicKey: string }
  | { readonly mode: 'vouched'; readonly client: string }

/** The client name under which a replica submits its own transactions. No client of an organization may use it. */
export const REPLICA_CLIENT = 'replica'

/** A decoded transaction: one call of one method. */
export interface Transaction {
  /** The transaction's id: a SHA-256 hash that covers its body and the network id, but not its signature. */
  readonly id: Digest
  readonly organization: string
  readonly authentication: Authentication
  readonly contract: string
  readonly method: string
  /** UTF-8 JSON, as received. */
  readonly args: Uint8Array
  readonly validUntilMs: TimeMs
  /** The encoded envelope as received, which the block stores. */
  readonly bytes: Uint8Array
  /** The client's signature. Empty for vouched transactions. */
  readonly signature: Uint8Array
}

/** A position in a lane (rule L1). Numbers start at 1 and have no gaps within an incarnation. */
export interface LanePlace {
  /** Increases whenever the batch's author restarts or enters a new view. */
  readonly incarnation: number
  readonly number: number
}

/** Transactions that one replica collected from its clients. */
export interface Batch extends LanePlace {
  /** Digest of the body, as received. */
  readonly digest: Digest
  readonly lane: ReplicaId
  readonly transactions: readonly Transaction[]
  /** The encoded envelope, as received. */
  readonly bytes: Uint8Array
}
