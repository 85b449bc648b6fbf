import type { KeyType } from './transaction.ts'
import type { Digest, ReplicaInfo, TimeMs } from './view.ts'

/** Roles that an organization may hold. Contracts name the roles that may call a method. */
export const ROLES = [
  'nmi',
  'notified-body',
  'manufacturer',
  'utility',
  'owner',
  'laboratory',
  'surveillance',
  'enroller',
] as const

/** An organization's role, as agreed by the network. */
export type Role = (typeof ROLES)[number]

/** A key that may sign transactions for an organization. */
export interface Member {
  /** Name within the organization. */
  readonly name: string
  readonly keyType: KeyType
  /** 64 hex characters (Ed25519) or 66 (P-256, compressed point). */
  readonly publicKey: string
  /** An `admin` may register more keys for its organization. */
  readonly kind: 'admin' | 'operator' | 'client'
}

/** A founding organization with its initial members. */
export interface GenesisOrganization {
  /** Short id, such as `nmi`. */
  readonly id: string
  /** Full name. */
  readonly name: string
  readonly roles: readonly Role[]
  readonly members: readonly Member[]
}

/** Parameters shared by all replicas. They are part of the genesis, and therefore affect the network id. */
export interface NetworkParameters {
  /** Maximum number of open consensus instances. */
  readonly window: number
  /**
   * How far ahead of block time a transaction's expiry may be, in ms. Executed ids are remembered for the same period.
   */
  readonly dedupWindowMs: number
  /** Maximum difference between a proposal's timestamp and a voter's own clock, in ms. */
  readonly clockDriftMsMax: number
  /** Number of endorsements from notified bodies or NMIs that a meter key needs to become active. */
  readonly endorsements: number
  /**
   * Maximum transactions per proposal in the first view (rule N1). This limit and the next two can be changed by vote.
   */
  readonly proposalTransactionsMax: number
  /** Maximum encoded size of a proposal's batches, in bytes. */
  readonly proposalBytesMax: number
  /** Maximum total cost of a proposal's transactions, in cost units. */
  readonly proposalCostMax: number
}

/** The founding document of a network. Its hash is the network id. */
export interface Genesis {
  /** Name and version of the file format. */
  readonly format: 'etalon-genesis-1'
  /** Name of the network. */
  readonly network: string
  readonly createdMs: TimeMs
  readonly organizations: readonly GenesisOrganization[]
  readonly replicas: readonly ReplicaInfo[]
  readonly parameters: NetworkParameters
  /**
   * The initial version of each contract, keyed by name. An unlisted contract starts with the first version that a
   * replica has, which for built-in contracts is the one from release 0.1.0.
   */
  readonly contracts?: Readonly<Record<string, string>>
}

/** Identifies a contract version. */
export interface ContractVersion {
  /** Name of the contract. */
  readonly name: string
  /** Its version, such as `2.1.0`. */
  readonly version: string
  /** The hash that votes and receipts refer to. */
  readonly code: Digest
  /** The sandbox engine number. Present only for code deployed from the ledger. */
  readonly engine?: number
}

export const CONTRACT_NAME = /^[a-z][a-z0-9-]{0,31}$/
export const CONTRACT_VERSION = /^\d+\.\d+\.\d+$/
/**
 * Maximum length of a contract's or a release's version string.
 * @limit characters. Beyond the limit: `config/contract-module` or `genesis/invalid`
 */
export const VERSION_LENGTH_MAX = 64
/**
 * Maximum number of contract versions installed on one replica.
 * @limit versions. Beyond the limit: `config/contract-module`
 */
export const CONTRACT_VERSIONS_MAX = 256
