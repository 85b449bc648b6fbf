import { type KeyType, LIMITS, type Transaction } from '../../protocol/types/index.ts'
import type { Caller, StateView } from './contract.ts'
import type { RuntimeRefusalCode } from './describe.ts'
import { allows } from './rights.ts'
import { shown } from './schema.ts'
import { type IdentityTables, type OrganizationEntry, type ReadText, stateOf } from './system-contracts.ts'

/** A refusal's code and detail. */
export interface RefusalInfo {
  readonly code: string
  readonly detail: string
}

/** A refusal that comes from the runtime itself rather than from a contract's handler. */
export interface RuntimeRefusal extends RefusalInfo {
  readonly code: RuntimeRefusalCode
}

interface KeyHolder {
  readonly keyType: KeyType
  readonly allow: readonly string[] | undefined
  readonly caller: Caller
}

interface Vouching {
  readonly roles: Caller['roles']
  readonly callers: Map<string, Caller>
}

/** Maximum number of cached vouched clients per organization. */
const CALLERS_MAX = 4096
/** Maximum number of cached keys. The cache is cleared when it is full. */
const KEYS_MAX = 65_536

/** Resolves the callers of transactions, and caches them until identities change. */
export class Callers {
  readonly #identity: IdentityTables
  readonly #state: StateView
  readonly #keys = new Map<string, KeyHolder | RuntimeRefusal>()
  readonly #organizations = new Map<string, Vouching | RuntimeRefusal>()

  constructor(identity: IdentityTables, read: ReadText) {
    this.#identity = identity
    this.#state = stateOf(read, identity.contract)
  }

  /** Clears the cache. Must be called when identities have changed. */
  forget(): void {
    this.#keys.clear()
    this.#organizations.clear()
  }

  /** @param heedsLimits whether to refuse a call that is beyond a member's limits */
  of(transaction: Transaction, heedsLimits = true): Caller | RuntimeRefusal {
    const { organization, authentication, contract, method } = transaction
    const caller =
      authentication.mode === 'signed'
        ? this.#signed(authentication.publicKey, authentication.keyType, transaction, heedsLimits)
        : this.#vouched(authentication.client, organization)
    const addsKey = contract === this.#identity.contract && this.#identity.addingKeys.includes(method)
    if (!addsKey || 'code' in caller) return caller
    const frozen = this.#identity.organizations.get(this.#state, organization)?.frozen
    if (frozen === undefined) return caller
    return { code: 'identity/keys-frozen', detail: `proposal ${frozen.proposal} gives ${organization} a new admin` }
  }

  #signed(
    publicKey: string,
    keyType: KeyType,
    { organization, contract, method }: Transaction,
    heedsLimits: boolean,
  ): Caller | RuntimeRefusal {
    let holder = this.#keys.get(publicKey)
    if (holder === undefined) {
      holder = this.#holderOf(publicKey)
      if (this.#keys.size >= KEYS_MAX) this.#keys.clear()
      this.#keys.set(publicKey, holder)
    }
    if ('code' in holder) return holder
    if (holder.keyType !== keyType) return unknownKey(publicKey)
    const { caller, allow } = holder
    if (caller.organization !== organization)
      return { code: 'identity/wrong-organization', detail: `the key belongs to ${caller.organization}` }
    if (!heedsLimits || allows(allow, contract, method)) return caller
    const why = allow?.length === 0 ? 'is read-only' : `is not allowed to call ${contract}.${method}`
    return { code: 'identity/not-authorized', detail: `${caller.member} of ${organization} ${why}` }
  }

  #vouched(client: string, organization: string): Caller | RuntimeRefusal {
    let vouching = this.#organizations.get(organization)
    if (vouching === undefined) {
      const record = this.#organizationOf(organization)
      vouching = 'code' in record ? record : { roles: record.roles, callers: new Map() }
      this.#organizations.set(organization, vouching)
    }
    if ('code' in vouching) return vouching
    let caller = vouching.callers.get(client)
    if (caller === undefined) {
      if (client.length === 0 || client.length > LIMITS.nameLengthMax || !client.isWellFormed()) {
        return {
          code: 'identity/invalid-client',
          detail: `the name of a client has 1 to ${LIMITS.nameLengthMax} characters`,
        }
      }
      caller = { organization, roles: vouching.roles, member: client, kind: 'client', mode: 'vouched' }
      if (vouching.callers.size >= CALLERS_MAX) vouching.callers.clear()
      vouching.callers.set(client, caller)
    }
    return caller
  }

  #holderOf(publicKey: string): KeyHolder | RuntimeRefusal {
    const key = this.#identity.keys.get(this.#state, publicKey)
    if (key === undefined) return unknownKey(publicKey)
    const { organization, name: member, kind, keyType, allow } = key
    if (key.retired) {
      return { code: 'identity/unknown-key', detail: `the key of ${member} of ${organization} is retired` }
    }
    const record = this.#organizationOf(organization)
    if ('code' in record) return record
    return { keyType, allow, caller: { organization, roles: record.roles, member, kind, mode: 'signed' } }
  }

  #organizationOf(id: string): OrganizationEntry | RuntimeRefusal {
    const record = this.#identity.organizations.get(this.#state, id)
    if (record === undefined) {
      return { code: 'identity/unknown-organization', detail: `${shown(id)} is not in organizations` }
    }
    if (record.ended === undefined) return record
    return { code: 'identity/organization-expelled', detail: `${id} was expelled at height ${record.ended.height}` }
  }
}

function unknownKey(publicKey: string): RuntimeRefusal {
  return { code: 'identity/unknown-key', detail: `${shown(publicKey)} is not an enrolled key` }
}
