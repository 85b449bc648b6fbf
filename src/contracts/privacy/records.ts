import type { Height } from '../../protocol/types/index.ts'
import type { Moment } from '../engine/contract.ts'
import { cell, table } from '../engine/table.ts'

/** The contract's state. Numbers modulo N and N² are stored as fixed-length lower-case hexadecimal. */

/** A public Paillier key. G is N + 1. */
export type PaillierKeyRecord = {
  readonly key: string
  readonly n: string
  readonly organization: string
  readonly registered: Moment
}

/** A group of meters whose sum is published while the individual values stay private. */
export type CohortRecord = {
  readonly cohort: string
  readonly key: string
  /** The organization that owns the key. Only this organization can close the cohort and open (publish) its sum. */
  readonly organization: string
  readonly minimum: number
  /**
   * Declared maximum of one contribution, in the cohort's unit. Contributions are encrypted, so the contract can check
   * only their sum against it.
   */
  readonly valueMax: number
  /** The unit of the contributions, in D-SI notation. */
  readonly unit: string
  readonly created: Moment
  readonly contributions: number
  /** Product of all ciphertexts modulo N². */
  readonly product: string
  readonly closed: Moment | null
  readonly opened: (Moment & { readonly sum: string; readonly randomness: string }) | null
}

/** A meter's contribution to a cohort. */
export type ContributionRecord = Moment & { readonly ciphertextHash: string }

/** The number of expensive checks (key registrations and sum openings) in the last block that had any. */
export type WorkRecord = { readonly height: Height; readonly used: number }

/** An X25519 key used to encrypt document keys. */
export type RecipientRecord = {
  readonly organization: string
  readonly member: string
  readonly publicKey: string
  /** Starts at 1 and increases with each new key. */
  readonly version: number
  readonly registered: Moment
}

/** A member that holds a key to a document. */
export type Holder = { readonly organization: string; readonly member: string }

/** Public data of a confidential document. */
export type DocumentRecord = {
  readonly document: string
  readonly organization: string
  readonly member: string
  /** SHA-256 of the ciphertext. */
  readonly ciphertextHash: string
  /** Root of the Merkle tree (RFC 6962) over the salted fields, and the number of fields. */
  readonly root: string
  readonly fields: number
  readonly recipients: readonly (Holder & { readonly version: number })[]
  readonly published: Moment
  /** Holders that have declared their keys destroyed. */
  readonly destroyed: readonly (Holder & Moment)[]
}

export const paillierKeys = table<PaillierKeyRecord>('keys')
/** Key names, indexed by the SHA-256 of N. */
export const moduli = table<string>('moduli')
export const cohorts = table<CohortRecord>('cohorts')
export const contributions = table<ContributionRecord, [cohort: string, meter: string]>('contributions')
export const recipientKeys = table<RecipientRecord, [organization: string, member: string]>('recipients')
export const documents = table<DocumentRecord>('documents')
export const work = cell<WorkRecord>('work', { height: 0, used: 0 })

/**
 * Returns everyone who can open a document: its publisher and its recipients, without duplicates. The document counts
 * as erased once they have all declared their keys destroyed.
 */
export function holdersOf({ organization, member, recipients }: DocumentRecord): readonly Holder[] {
  const all = [
    { organization, member },
    ...recipients.map((it) => ({ organization: it.organization, member: it.member })),
  ]
  const names = all.map((it) => `${it.organization}/${it.member}`)
  return all.filter((_, i) => names.indexOf(names[i] ?? '') === i)
}

export function isErased(record: DocumentRecord): boolean {
  return record.destroyed.length >= holdersOf(record).length
}

/** Full state keys, for proven reads by clients. */
export const privacyKeys = {
  /** Returns the state key of a Paillier key. */
  key: (key: string): string => `privacy/${paillierKeys.key(key)}`,
  /** Returns the state key of a cohort. */
  cohort: (cohort: string): string => `privacy/${cohorts.key(cohort)}`,
  /** Returns the state key of a member's encryption key. */
  recipient: (organization: string, member: string): string => `privacy/${recipientKeys.key([organization, member])}`,
  /** Returns the state key of a document. */
  document: (document: string): string => `privacy/${documents.key(document)}`,
}
