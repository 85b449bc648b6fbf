import { EtalonError } from '../../base/errors.js'
import { memoize } from '../../base/memoize.js'
import type { Genesis, Height, Transaction } from '../../protocol/types/index.js'
import { parseValue } from './block-state.js'
import type { Registered, Registry } from './registry.js'
import type { DeployedCode, ReadText, SystemContracts, VersionEntry } from './system-contracts.js'

/** Any other version could produce different blocks, so a replica must stop. */
const contractMissing = (message: string): EtalonError => new EtalonError('runtime/contract-missing', message)

const costIn = (registered: Registered | undefined, method: string): number =>
  registered?.methods.get(method)?.definition.cost ?? 1

const codeCostIn = (registered: Registered | undefined, method: string): number =>
  registered?.methods.get(method)?.definition.runsCode === true ? costIn(registered, method) : 0

type Costs = Readonly<Record<'initial' | 'highest' | 'code', number>>

/** Returns the costs of the methods of an installed contract. Each transaction is asked for them several times. */
function costsOf(versions: readonly Registered[], initial: Registered | undefined): ReadonlyMap<string, Costs> {
  const costs = new Map<string, Costs>()
  for (const method of versions.flatMap(({ methods }) => [...methods.keys()])) {
    const highest = Math.max(...versions.map((version) => costIn(version, method)))
    costs.set(method, { initial: costIn(initial, method), highest, code: codeCostIn(versions.at(-1), method) })
  }
  return costs
}

/** Determines the version of each contract at a height: the approved one, else the initial one (ADR 7). */
export class Versions {
  /** Returns the key of the approved versions of an installed contract. Each block reads them all. */
  readonly #keyOf: (contract: string) => string
  readonly #deployed: DeployedCode
  readonly #registry: Registry
  /** The version that the genesis names, else the first one. In the order of the contract set. */
  readonly #initial: ReadonlyMap<string, Registered | undefined>
  readonly #named: ReadonlyMap<string, string>
  readonly #costs: ReadonlyMap<string, ReadonlyMap<string, Costs>>

  /**
   * @param named versions that the genesis names
   * @throws EtalonError `runtime/contract-missing`
   */
  constructor({ governance, deployed }: SystemContracts, registry: Registry, named: Genesis['contracts']) {
    this.#keyOf = memoize((contract: string) => `${governance.contract}/${governance.versions.key(contract)}`)
    this.#deployed = deployed
    this.#registry = registry
    this.#named = new Map(Object.entries(named ?? {}))
    for (const [name, version] of this.#named) {
      if (registry.get(name, version) === undefined)
        throw contractMissing(`the contract ${name} ${version} is missing, which the genesis names`)
    }
    // Networks whose genesis names no versions have hashed their set in the order of registration.
    const names = named === undefined ? registry.names : registry.names.toSorted()
    const initial = (name: string): Registered | undefined => {
      const version = this.#named.get(name)
      return version === undefined ? registry.versions(name)[0] : registry.get(name, version)
    }
    this.#initial = new Map(names.map((name) => [name, initial(name)]))
    this.#costs = new Map(names.map((name) => [name, costsOf(registry.versions(name), initial(name))]))
  }

  /**
   * @returns `undefined` if the contract does not exist, or is not in force yet
   * @throws EtalonError `runtime/contract-missing`
   */
  inForce(contract: string, height: Height, read: ReadText): Registered | undefined {
    const installed = this.#installed(contract, height, read)
    return installed ?? this.#deployed.inForce(height, read).find((it) => it.contract.name === contract)
  }

  /**
   * Returns the version that answers queries after a block. Deployed code does so at once, because an idle network makes
   * no next block. Only code with an initial state waits for the block that writes it.
   */
  answering(contract: string, height: Height, read: ReadText): Registered | undefined {
    const installed = this.#installed(contract, height, read)
    if (installed !== undefined) return installed
    const deployed = this.#deployed.inForce(height + 1, read).find((it) => it.contract.name === contract)
    if (deployed?.contract.genesis === undefined) return deployed
    return this.#deployed.addedAt(height + 1, read).includes(deployed) ? undefined : deployed
  }

  #installed(contract: string, height: Height, read: ReadText): Registered | undefined {
    const initial = this.#initial.get(contract)
    if (initial === undefined) return undefined
    const last = this.#approved(contract, read).findLast(({ from }) => from <= height)
    if (last === undefined) return this.needsVotes(contract) ? undefined : initial
    const found = this.#registry.get(contract, last.version)
    if (found?.code === last.code) return found
    const approval = `which was approved from height ${last.from} on`
    throw contractMissing(
      found === undefined
        ? `this release has no ${contract} ${last.version}, ${approval}`
        : `this release has no ${contract} ${last.version} with code ${last.code}, ${approval}; its own has ${found.code}`,
    )
  }

  /** Returns whether a contract is not in force until votes add it. */
  needsVotes(contract: string): boolean {
    return this.#initial.get(contract)?.contract.byVotes === true && !this.#named.has(contract)
  }

  /** Returns whether votes add a contract at exactly this height. */
  isAddedAt(contract: string, height: Height, read: ReadText): boolean {
    return this.needsVotes(contract) && this.#approved(contract, read)[0]?.from === height
  }

  #approved(contract: string, read: ReadText): readonly VersionEntry[] {
    return parseValue<readonly VersionEntry[]>(read(this.#keyOf(contract))) ?? []
  }

  /** Returns all contracts in force, in the order of the contract set. */
  all(height: Height, read: ReadText): readonly Registered[] {
    const installed: Registered[] = []
    for (const name of this.#initial.keys()) {
      const registered = this.#installed(name, height, read)
      if (registered !== undefined) installed.push(registered)
    }
    return installed.concat(this.#deployed.inForce(height, read))
  }

  /** Returns the cost in the initial version. All replicas have this version, whatever their height and release. */
  initialCost({ contract, method }: Transaction): number {
    return this.#costs.get(contract)?.get(method)?.initial ?? 1
  }

  /** Returns the highest cost in any version. */
  highestCost({ contract, method }: Transaction): number {
    return this.#costs.get(contract)?.get(method)?.highest ?? 1
  }

  /** Returns the cost of a method that runs code from the ledger, and 0 for any other. */
  codeCost({ contract, method }: Transaction, read: ReadText): number {
    if (this.#initial.has(contract) && !this.needsVotes(contract))
      return this.#costs.get(contract)?.get(method)?.code ?? 0
    const deployed = this.#deployed.inForce(Number.MAX_SAFE_INTEGER, read)
    return codeCostIn(
      deployed.findLast((it) => it.contract.name === contract),
      method,
    )
  }

  /**
   * Returns the cost in a block. Only deployed code and a version that states its changes have costs of their own: release 0.1.0 charged those
   * of the initial version for every other, and its blocks must replay.
   */
  costUnder(inForce: Registered | undefined, transaction: Transaction): number {
    const hasOwnCosts = inForce?.contract.follows !== undefined || inForce?.engine !== undefined
    return hasOwnCosts ? costIn(inForce, transaction.method) : this.initialCost(transaction)
  }
}
