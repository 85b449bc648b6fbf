import type { KeyType } from './transaction.js'
import type { Digest, ReplicaInfo, TimeMs } from './view.js'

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

/** Role of an organization, as the network agreed on it. */
export type Role = (typeof ROLES)[number]

/** A key that may sign transactions for an organization. */
export interface Member {
  /** Name within the organization. */
  readonly name: string
  readonly keyType: KeyType
  /** 64 hex characters (Ed25519) or 66 (P-256, compressed point). */
  readonly publicKey: string
  /** An `admin` may register further keys of its organization. */
  readonly kind: 'admin' | 'operator' | 'client'
}

/** A founding organization with its first members. */
export interface GenesisOrganization {
  /** Short id, such as `nmi`. */
  readonly id: string
  /** Full name. */
  readonly name: string
  readonly roles: readonly Role[]
  readonly members: readonly Member[]
}

/** Parameters shared by all replicas. They are part of the genesis, and so of the network id. */
export interface NetworkParameters {
  /** Maximum number of open consensus instances. */
  readonly window: number
  /** How far a transaction's expiry may lie ahead of block time, ms. Executed ids are remembered for the same time. */
  readonly dedupWindowMs: number
  /** Maximum difference between the timestamp of a proposal and a voter's own clock, ms. */
  readonly clockDriftMsMax: number
  /** Endorsements by notified bodies or NMIs that a meter key needs to become active. */
  readonly endorsements: number
  /** Transactions per proposal in the first view (rule N1). Votes change this bound and the next two. */
  readonly proposalTransactionsMax: number
  /** Encoded bytes of a proposal's batches. */
  readonly proposalBytesMax: number
  /** Cost units of a proposal's transactions. */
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
   * Version with which each contract starts, by name. A contract that is not named starts with the first version that a
   * replica has. For built-in contracts, that is the version of release 0.1.0.
   */
  readonly contracts?: Readonly<Record<string, string>>
}

/** Identity of a version of a contract. */
export interface ContractVersion {
  /** Name of the contract. */
  readonly name: string
  /** Its version, such as `2.1.0`. */
  readonly version: string
  /** The hash that votes and receipts name. */
  readonly code: Digest
  /** Only code that is deployed from the ledger has it: the number of the engine of its sandbox. */
  readonly engine?: number
}

export const CONTRACT_NAME = /^[a-z][a-z0-9-]{0,31}$/
export const CONTRACT_VERSION = /^\d+\.\d+\.\d+$/
/**
 * Contract or release version.
 * @limit characters: `config/contract-module` or `genesis/invalid`
 */
export const VERSION_LENGTH_MAX = 64
/**
 * Contract versions in one replica.
 * @limit versions: `config/contract-module`
 */
export const CONTRACT_VERSIONS_MAX = 256
