import { assert } from '../../base/assert.ts'
import { readEach } from '../../base/read-each.ts'
import type { CoreClient } from '../../client/client.ts'
import {
  type Change,
  contractSettings,
  contractVersions,
  type Deployment,
  deployments,
  GOVERNANCE,
  governanceKeys,
  type ObserverRecord,
  observerList,
  type ParametersRecord,
  type ProposalRecord,
  type RegisterRecord,
  type Takeover,
  takeovers,
  type VersionsRecord,
  type ViewRecord,
} from '../../contracts/governance/model.ts'
import { IDENTITY, type OrganizationRecord, organizations } from '../../contracts/identity/model.ts'
import type { Height } from '../../protocol/types/index.ts'
import type { ContractFacts, Facts } from './facts.ts'
import { isKnownChange } from './summary.ts'

type Client = Pick<CoreClient, 'height' | 'light' | 'state'>

/**
 * Reads proposals, and the state that they would change, with proofs. No answer may be older than the newest block that
 * any replica has proven, because a proof alone would let a replica return values that have since changed.
 */
export class ProvenProposals {
  readonly #client: Client
  readonly #height: Height
  readonly #values = new Map<string, Promise<unknown>>()

  private constructor(client: Client, height: Height) {
    this.#client = client
    this.#height = height
  }

  static async open(client: Client): Promise<ProvenProposals> {
    return new ProvenProposals(client, await client.height())
  }

  proposal(id: number): Promise<ProposalRecord | undefined> {
    return this.#read(governanceKeys.proposal(id))
  }

  /** Returns the proposals in ascending order. `open` may include expired ones. */
  async list(which: 'all' | 'open'): Promise<readonly ProposalRecord[]> {
    const { open, proposals } = await this.#register()
    const ids = which === 'open' ? open.map(({ id }) => id) : Array.from({ length: proposals }, (_, id) => id)
    const found = await readEach(ids, (id) => this.proposal(id))
    return found.filter((it) => it !== undefined)
  }

  /** Returns the newest view. */
  async view(): Promise<ViewRecord> {
    const { view: id } = await this.#register()
    const view = await this.#read<ViewRecord>(governanceKeys.view(id))
    assert(view !== undefined, `expected view ${id}, which the register names`)
    return view
  }

  /** Returns what the description of these changes needs to know about the current state. */
  async facts(changes: readonly Change[]): Promise<Facts> {
    const known = changes.filter(isKnownChange)
    const view = await this.view()
    const observers = (await this.#read<readonly ObserverRecord[]>(`${GOVERNANCE}/${observerList.key}`)) ?? []
    const pending = (await this.#read<readonly Takeover[]>(`${GOVERNANCE}/${takeovers.key}`)) ?? []
    const records = new Map<string, OrganizationRecord>()
    const contracts = new Map<string, ContractFacts>()
    for (const change of known) {
      if ('contract' in change) contracts.set(change.contract, await this.#contract(change.contract))
      const id = organizationOf(change, view)
      const record = id && (await this.#read<OrganizationRecord>(`${IDENTITY}/${organizations.key(id)}`))
      if (record) records.set(record.id, record)
    }
    return { view, observers, takeovers: pending, organizations: records, contracts }
  }

  async #contract(name: string): Promise<ContractFacts> {
    const [settings, switches = [], deployed = []] = await Promise.all([
      this.#read<ParametersRecord>(`${GOVERNANCE}/${contractSettings.key(name)}`),
      this.#read<VersionsRecord>(`${GOVERNANCE}/${contractVersions.key(name)}`),
      this.#read<readonly Deployment[]>(`${GOVERNANCE}/${deployments.key(name)}`),
    ])
    const next = this.#height + 1
    const code = deployed.at(-1)
    const installed = switches.findLast(({ from }) => from <= next)?.version
    const founding = Object.entries(this.#client.light.genesis.contracts ?? {}).find(([it]) => it === name)?.[1]
    return {
      version: code?.code === null ? undefined : (code?.version ?? installed ?? founding),
      settings: settings?.values,
      pending: switches.filter(({ from }) => from > next),
    }
  }

  async #register(): Promise<RegisterRecord> {
    const register = await this.#read<RegisterRecord>(governanceKeys.register)
    assert(register !== undefined, 'expected the register, which the genesis writes')
    return register
  }

  #read<T>(key: string): Promise<T | undefined> {
    const value = this.#values.get(key) ?? this.#client.state(key, { minHeight: this.#height }).then((it) => it.value)
    this.#values.set(key, value)
    return value as Promise<T | undefined>
  }
}

function organizationOf(change: Change, { replicas }: ViewRecord): string | undefined {
  if ('organization' in change) return change.organization
  if (change.kind === 'add') return change.replica.organization
  return 'replica' in change ? replicas.find(({ id }) => id === change.replica)?.organization : undefined
}
