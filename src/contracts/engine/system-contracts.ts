import type { Height, KeyType, Member, Role } from '../../protocol/types/index.ts'
import { parseValue } from './block-state.ts'
import type { Json, StateView } from './contract.ts'
import type { Registered } from './registry.ts'
import type { Table } from './table.ts'

/**
 * State that the runtime reads before it calls a contract. The engine defines this interface, and the contracts
 * `identity` and `governance` provide it. The engine itself imports no contract.
 */
export interface SystemContracts {
  readonly identity: IdentityTables
  readonly governance: GovernanceTables
  readonly deployed: DeployedCode
}

/** Access to the contracts whose code is stored in the state. Each runtime has its own instance. */
export interface DeployedCode {
  /** Returns the deployed contracts in effect at a height, sorted by name. */
  inForce(height: Height, read: ReadText): readonly Registered[]
  /** Returns the deployed contracts that are first added at this height, and so need their initial state. */
  addedAt(height: Height, read: ReadText): readonly Registered[]
  /** Returns the deployed contracts that are cached from earlier state reads. */
  known(): Iterable<Registered>
}

/** Tables that define who may act for an organization. */
export interface IdentityTables {
  /** Name of the contract that owns the tables. */
  readonly contract: string
  readonly organizations: Table<OrganizationEntry>
  /** The members' keys. Each record's id is the public key in lower-case hexadecimal. */
  readonly keys: Table<KeyEntry>
  /** The contract's methods that add a key to an organization. */
  readonly addingKeys: readonly string[]
}

export type OrganizationEntry = {
  readonly roles: readonly Role[]
  /** Set when the organization was expelled. */
  readonly ended?: { readonly height: number }
  /** Set while the organization waits for a new admin. */
  readonly frozen?: { readonly proposal: number }
}

export type KeyEntry = {
  readonly organization: string
  /** Name of the member. */
  readonly name: string
  readonly kind: Member['kind']
  readonly keyType: KeyType
  readonly retired: boolean
  /** The calls that the key may sign. Missing if it may sign all. */
  readonly allow?: readonly string[]
}

/** Tables that hold the results of votes. Their ids are contract names. */
export interface GovernanceTables {
  /** Name of the contract that owns the tables. */
  readonly contract: string
  readonly settings: Table<{ readonly values: Json }>
  readonly versions: Table<readonly VersionEntry[]>
}

/** An approved contract version. */
export type VersionEntry = {
  readonly version: string
  /** The version's code hash: its fixed hash if it has one, and otherwise the SHA-256 of its declaration. */
  readonly code: string
  /** The first height at which the version is in effect. */
  readonly from: number
}

/** Returns the canonical JSON stored under a full state key, including its `<contract>/` prefix. */
export type ReadText = (key: string) => string | undefined

/** Returns a read-only view of one contract's state. */
export const stateOf = (read: ReadText, contract: string): StateView => ({
  get: <T extends Json>(key: string) => parseValue<T>(read(`${contract}/${key}`)),
})
