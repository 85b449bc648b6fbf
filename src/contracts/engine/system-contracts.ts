import type { Height, KeyType, Member, Role } from '../../protocol/types/index.js'
import { parseValue } from './block-state.js'
import type { Json, StateView } from './contract.js'
import type { Registered } from './registry.js'
import type { Table } from './table.js'

/**
 * State that the runtime reads before it calls a contract. The engine defines this interface, and the contracts
 * `identity` and `governance` provide it. The engine itself imports no contract.
 */
export interface SystemContracts {
  readonly identity: IdentityTables
  readonly governance: GovernanceTables
  readonly deployed: DeployedCode
}

/** The contracts whose code is in the state. Each runtime has its own. */
export interface DeployedCode {
  /** Returns those that execute a height, in the order of their names. */
  inForce(height: Height, read: ReadText): readonly Registered[]
  /** Returns those of them that start with their initial state at this height. */
  addedAt(height: Height, read: ReadText): readonly Registered[]
  /** Returns those that were last found in the state. */
  known(): Iterable<Registered>
}

/** Tables that define who may act for an organization. */
export interface IdentityTables {
  /** Name of the contract that owns the tables. */
  readonly contract: string
  readonly organizations: Table<OrganizationEntry>
  /** Ids are public keys, in lower-case hexadecimal. */
  readonly keys: Table<KeyEntry>
  /** Methods of the contract that give an organization a further key. */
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
}

/** Tables of what organizations decided by votes. Ids are names of contracts. */
export interface GovernanceTables {
  /** Name of the contract that owns the tables. */
  readonly contract: string
  readonly settings: Table<{ readonly values: Json }>
  readonly versions: Table<readonly VersionEntry[]>
}

/** A version of a contract that was approved. */
export type VersionEntry = {
  readonly version: string
  /** SHA-256 of its code. */
  readonly code: string
  /** First height that it executes. */
  readonly from: number
}

/** Reads the canonical JSON of a key of the whole state. */
export type ReadText = (key: string) => string | undefined

/** Returns the state of one contract. */
export const stateOf = (read: ReadText, contract: string): StateView => ({
  get: <T extends Json>(key: string) => parseValue<T>(read(`${contract}/${key}`)),
})
