import type { Json } from '../../contracts/engine/contract.ts'
import type { ObserverRecord, Takeover, VersionsRecord, ViewRecord } from '../../contracts/governance/model.ts'
import type { OrganizationRecord } from '../../contracts/identity/model.ts'

/** The part of the current state that a proposal would change. */
export interface Facts {
  /** The newest view. */
  readonly view: ViewRecord
  readonly observers: readonly ObserverRecord[]
  readonly takeovers: readonly Takeover[]
  /** The existing organizations that the changes concern. */
  readonly organizations: ReadonlyMap<string, Pick<OrganizationRecord, 'name' | 'roles'>>
  /** The contracts that the changes name. */
  readonly contracts: ReadonlyMap<string, ContractFacts>
}

export interface ContractFacts {
  /** The version that executes the next block, or `undefined` if neither the genesis nor a vote names one. */
  readonly version: string | undefined
  /** The settings that a vote has set, or `undefined` while the defaults apply. */
  readonly settings: Json | undefined
  /** Approved switches that have not taken effect. */
  readonly pending: VersionsRecord
}
