import { EtalonError } from '../../base/errors.ts'
import { memoize } from '../../base/memoize.ts'
import type { Genesis, Height, Transaction } from '../../protocol/types/index.ts'
import { parseValue } from './block-state.ts'
import type { Registered, Registry } from './registry.ts'
import type { DeployedCode, ReadText, SystemContracts, VersionEntry } from './system-contracts.ts'

/**
 * Creates the error for a missing version. The replica must stop, because any other version could produce different
 * blocks.
 */
const contractMissing = (message: string): EtalonError => new EtalonError('runtime/contract-missing', message)

const costIn = (registered: Registered | undefined, method: string): number =>
  registered?.methods.get(method)?.definition.cost ?? 1

const codeCostIn = (registered: Registered | undefined, method: string): number =>
  registered?.methods.get(method)?.definition.runsCode === true ? costIn(registered, method) : 0

type Costs = Readonly<Record<'initial' | 'highest' | 'code', number>>

/** Precomputes an installed contract's method costs, because they are looked up several times per transaction. */
function costsOf(versions: readonly Registered[], initial: Registered | undefined): ReadonlyMap<string, Costs> {
  const costs = new Map<string, Costs>()
  for (const method of versions.flatMap(({ methods }) => [...methods.keys()])) {
    const highest = Math.max(...versions.map((version) => costIn(version, method)))
    costs.set(method, { initial: costIn(initial, method), highest, code: codeCostIn(versions.at(-1), method) })
  }
  return costs
}

/** Determines each contract's version at a height: the latest approved version, or else the initial one (ADR 7). */
export class Versions {
  /**
   * Returns the state key of an installed contract's approved versions. Memoized, because every block reads this key
   * for every contract.
   */
  readonly #keyOf: (contract: string) => string
  readonly #deployed: DeployedCode
  readonly #registry: Registry
  /**
   * Each contract's initial version: the one listed in the genesis, or else the first one registered. The entries are
   * in the order in which the contract set is hashed.
   */
  readonly #initial: ReadonlyMap<string, Registered | undefined>
  readonly #named: ReadonlyMap<string, string>
  readonly #costs: ReadonlyMap<string, ReadonlyMap<string, Costs>>

  /**
   * @param named the versions listed in the genesis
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
    // The order affects the hash of the contract set. It is the registration order if the genesis lists no versions,
    // and otherwise the order of the names.
    const names = named === undefined ? registry.names : registry.names.toSorted()
    const initial = (name: string): Registered | undefined => {
      const version = this.#named.get(name)
      return version === undefined ? registry.versions(name)[0] : registry.get(name, version)
    }
    this.#initial = new Map(names.map((name) => [name, initial(name)]))
    this.#costs = new Map(names.map((name) => [name, costsOf(registry.versions(name), initial(name))]))
  }

  /**
   * Returns the version of an installed or deployed contract that is in effect at a height.
   * @returns `undefined` if the contract does not exist, or is not in effect yet
   * @throws EtalonError `runtime/contract-missing`
   */
  inForce(contract: string, height: Height, read: ReadText): Registered | undefined {
    const installed = this.#installed(contract, height, read)
    return installed ?? this.#deployed.inForce(height, read).find((it) => it.contract.name === contract)
  }

  /**
   * Returns the version that answers queries after a block. Newly deployed code answers immediately, because an idle
   * network produces no next block. Code that has an initial state must wait for the block that writes that state.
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

  /** Returns whether a contract takes effect only once it is added by vote. */
  needsVotes(contract: string): boolean {
    return this.#initial.get(contract)?.contract.byVotes === true && !this.#named.has(contract)
  }

  /** Returns whether a contract is added by vote at exactly this height. */
  isAddedAt(contract: string, height: Height, read: ReadText): boolean {
    return this.needsVotes(contract) && this.#approved(contract, read)[0]?.from === height
  }

  #approved(contract: string, read: ReadText): readonly VersionEntry[] {
    return parseValue<readonly VersionEntry[]>(read(this.#keyOf(contract))) ?? []
  }

  /** Returns all contracts in effect at a height, in the order in which they are hashed: installed, then deployed. */
  all(height: Height, read: ReadText): readonly Registered[] {
    const installed: Registered[] = []
    for (const name of this.#initial.keys()) {
      const registered = this.#installed(name, height, read)
      if (registered !== undefined) installed.push(registered)
    }
    return installed.concat(this.#deployed.inForce(height, read))
  }

  /**
   * Returns a transaction's cost under the initial version, which all replicas have, whatever their height and release.
   */
  initialCost({ contract, method }: Transaction): number {
    return this.#costs.get(contract)?.get(method)?.initial ?? 1
  }

  /** Returns a transaction's highest cost under any installed version of its contract, or 1 if none has its method. */
  highestCost({ contract, method }: Transaction): number {
    return this.#costs.get(contract)?.get(method)?.highest ?? 1
  }

  /** Returns a transaction's cost if its method runs deployed code, and otherwise 0. */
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
   * Returns the cost that a transaction is charged in a block. Only deployed code and versions that follow
   * another use their own costs. All others use the initial version's costs, because release 0.1.0 did so and its
   * blocks must still replay.
   */
  costUnder(inForce: Registered | undefined, transaction: Transaction): number {
    const hasOwnCosts = inForce?.contract.follows !== undefined || inForce?.engine !== undefined
    return hasOwnCosts ? costIn(inForce, transaction.method) : this.initialCost(transaction)
  }
}
