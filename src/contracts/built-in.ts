import type { CryptoSuite } from '../base/crypto/suite.ts'
import type { Digest, Genesis } from '../protocol/types/index.ts'
import { Deployments } from './code/deployments.ts'
import { CODE_HASHES } from './code-hashes.ts'
import type { Contract } from './engine/contract.ts'
import type { Runtime, RuntimeOptions } from './engine/interface.ts'
import { newestVersions } from './engine/next-version.ts'
import { declarationHash } from './engine/registry.ts'
import { createEngine } from './engine/runtime.ts'
import type { DeployedCode, SystemContracts } from './engine/system-contracts.ts'
import { FUEL_VERSIONS } from './fuel/index.ts'
import { GOVERNANCE_VERSIONS } from './governance/index.ts'
import { contractSettings, contractVersions, GOVERNANCE } from './governance/model.ts'
import { IDENTITY_VERSIONS } from './identity/index.ts'
import { IDENTITY, memberKeys, organizations } from './identity/model.ts'
import { logbook } from './logbook/index.ts'
import { MEASURING_VERSIONS } from './measuring/index.ts'
import { PKI_VERSIONS } from './pki/index.ts'
import { privacy } from './privacy/index.ts'
import { refuseTakenNames, takenNames } from './taken-names.ts'

/** Networks founded with release 0.1.0 hashed the first seven in this order, so later contracts are appended. */
const VERSIONS_BY_CONTRACT = [
  FUEL_VERSIONS,
  GOVERNANCE_VERSIONS,
  IDENTITY_VERSIONS,
  [logbook],
  MEASURING_VERSIONS,
  PKI_VERSIONS,
  [privacy],
]

/** The first version of each built-in contract, followed by the later versions of each, oldest first. */
export const BUILT_IN_CONTRACTS: readonly Contract[] = [
  ...VERSIONS_BY_CONTRACT.flatMap((versions): readonly Contract[] => versions.slice(0, 1)),
  ...VERSIONS_BY_CONTRACT.flatMap((versions): readonly Contract[] => versions.slice(1)),
]

const SYSTEM: Omit<SystemContracts, 'deployed'> = {
  identity: { contract: IDENTITY, organizations, keys: memberKeys, addingKeys: ['enroll', 'rotate'] },
  governance: { contract: GOVERNANCE, settings: contractSettings, versions: contractVersions },
}

/**
 * Creates the runtime that executes a set of contracts. Nodes create one themselves, and so does `TestNetwork`.
 * @throws AssertionFailed if the definition of a contract breaks a rule of `Contract`
 * @throws EtalonError `runtime/contract-missing` if the genesis names a version that is not among the contracts
 * @example
 * const runtime = createRuntime({ contracts: [...BUILT_IN_CONTRACTS, weights], suite, genesis })
 * const { receipts, changes } = runtime.execute({ height: 1, timeMs }, [transaction], state)
 */
export function createRuntime(options: RuntimeOptions): Runtime {
  return runtimeWith(options, new Deployments(options.suite))
}

/** Like `createRuntime`, but the caller provides the source of deployed contracts. */
export function runtimeWith(options: RuntimeOptions, deployed: DeployedCode): Runtime {
  const contracts = withAllVersions(options.contracts)
  const initial = initialVersions(contracts, options.genesis)
  for (const warning of takenNames(contracts, BUILT_IN_CONTRACTS)) options.onWarning?.(warning)
  const system = { ...SYSTEM, deployed }
  return createEngine({
    ...options,
    contracts,
    system,
    codeHashes: CODE_HASHES,
    builtIn: BUILT_IN_CONTRACTS,
    initial,
  })
}

/**
 * Expands each built-in contract to all its versions, because an embedding program cannot list the versions that later
 * releases add. If the program defines its own upgrade of a built-in contract, that takes precedence over a built-in
 * upgrade with the same version number.
 */
function withAllVersions(chosen: readonly Contract[]): readonly Contract[] {
  const isBuiltIn = (contract: Contract): boolean => BUILT_IN_CONTRACTS.includes(contract)
  const own = chosen.filter((contract) => !isBuiltIn(contract))
  const available = BUILT_IN_CONTRACTS.filter((it) => it.follows === undefined || !has(own, it.name, it.version))
  return chosen.flatMap((contract) => {
    if (!isBuiltIn(contract)) return contract
    const isFirst = chosen.find((it) => it.name === contract.name && isBuiltIn(it)) === contract
    return isFirst ? available.filter(({ name }) => name === contract.name) : []
  })
}

const has = (list: readonly Contract[], name: string, version?: string): boolean =>
  list.some((contract) => contract.name === name && contract.version === (version ?? contract.version))

/**
 * Returns the contract versions that the genesis names, without the built-in ones that the embedding program has left
 * out or replaced with its own contract.
 */
function initialVersions(contracts: readonly Contract[], genesis: Genesis): Genesis['contracts'] {
  const isLeftOut = ([name, version]: readonly [string, string]): boolean =>
    !has(contracts, name, version) && has(BUILT_IN_CONTRACTS, name, has(contracts, name) ? version : undefined)
  return genesis.contracts && Object.fromEntries(Object.entries(genesis.contracts).filter((it) => !isLeftOut(it)))
}

/**
 * Returns the `contracts` field for a new genesis: the newest version of each contract, sorted by name.
 * @throws EtalonError `config/contract-module` if an unrelated contract has the name of a built-in one
 * @example
 * const genesis = { ...founders, contracts: foundingVersions([...BUILT_IN_CONTRACTS, weights]) }
 */
export const foundingVersions = (
  contracts: readonly Contract[] = BUILT_IN_CONTRACTS,
): Readonly<Record<string, string>> => {
  refuseTakenNames(contracts, BUILT_IN_CONTRACTS)
  return Object.fromEntries(
    newestVersions(contracts)
      .toSorted((a, b) => (a.name < b.name ? -1 : 1))
      .map(({ name, version }) => [name, version]),
  )
}

/**
 * Returns the hash that organizations vote on to approve a contract version. For the built-in versions of release
 * 0.1.0, it is a constant. For all others, it covers the version and the declaration.
 * @example
 * const code = codeHashOf(weights, nobleSuite)
 * const change = { kind: 'contract', contract: 'weights', version: '1.1.0', code, from: 120_000 }
 */
export const codeHashOf = (contract: Contract, suite: CryptoSuite): Digest =>
  CODE_HASHES[`${contract.name}@${contract.version}`] ?? declarationHash(contract, suite)
