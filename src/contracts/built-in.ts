import type { CryptoSuite } from '../crypto/suite.js'
import type { Digest } from '../types/index.js'
import { CODE_HASHES } from './code-hashes.js'
import type { Contract } from './engine/contract.js'
import type { Runtime, RuntimeOptions } from './engine/interface.js'
import { declarationHash } from './engine/registry.js'
import { createEngine } from './engine/runtime.js'
import type { SystemContracts } from './engine/system-contracts.js'
import { fuel } from './fuel/contract.js'
import { governance } from './governance/contract.js'
import { contractSettings, contractVersions } from './governance/records.js'
import { identity } from './identity/contract.js'
import { memberKeys, organizations } from './identity/records.js'
import { logbook } from './logbook/contract.js'
import { measuring } from './measuring/contract.js'
import { pki } from './pki/contract.js'
import { privacy } from './privacy/contract.js'

/** The contracts that every node has, in the order of their names. */
export const BUILT_IN_CONTRACTS: readonly Contract[] = [fuel, governance, identity, logbook, measuring, pki, privacy]

const SYSTEM: SystemContracts = {
  identity: { contract: identity.name, organizations, keys: memberKeys },
  governance: { contract: governance.name, settings: contractSettings, versions: contractVersions },
}

/**
 * Creates the runtime that executes a set of contracts. Nodes create one themselves; call it to test a contract without a network.
 * @throws AssertionFailed if the definition of a contract breaks a rule of `Contract`
 * @example
 * const runtime = createRuntime({ contracts: [...BUILT_IN_CONTRACTS, weights], suite, genesis })
 * const { receipts, changes } = runtime.execute({ height: 1, timeMs }, [transaction], state)
 */
export const createRuntime = (options: RuntimeOptions): Runtime =>
  createEngine({ ...options, system: SYSTEM, codeHashes: CODE_HASHES })

/**
 * Returns the hash of a contract that organizations name when they vote for one of its versions. For built-in contracts it covers the
 * sources, for others the version and the declaration.
 * @example
 * const change = { kind: 'contract', contract: 'weights', version: '1.1.0', code: codeHashOf(weights, nobleSuite), from: 120_000 }
 */
export const codeHashOf = (contract: Contract, suite: CryptoSuite): Digest =>
  CODE_HASHES[`${contract.name}@${contract.version}`] ?? declarationHash(contract, suite)
