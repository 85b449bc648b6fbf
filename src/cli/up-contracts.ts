import { existsSync } from 'node:fs'
import { join } from 'node:path'
import type { CodeFile } from '../apps/code/index.ts'
import { deployWith } from '../apps/operations/index.ts'
import { EtalonError } from '../base/errors.ts'
import { newestVersions } from '../contracts/engine/next-version.ts'
import { BUILT_IN_CONTRACTS, type Contract, type ContractVersion } from '../contracts/index.ts'
import { refuseTakenNames } from '../contracts/taken-names.ts'
import type { LocalCluster } from '../node/cluster/index.ts'
import { loadContracts, type NodeConfig, readConfig } from '../node/config/index.ts'
import { configuredRuntime, openConfiguredLedger } from '../node/storage/index.ts'
import { readGenesisFile } from './files/genesis-file.ts'
import { say } from './output.ts'
import { submittingClient } from './submit/submit-call.ts'

/**
 * Checks custom contract modules before `etalon up` changes the network's folder. Otherwise a bad module would make a
 * replica fail, and the cause would appear only in that replica's log.
 */

const OTHER_CONTRACTS: readonly string[] = ['runtime/contract-missing', 'ledger/other-genesis']

/**
 * Returns a line for each custom contract in a new network.
 * @throws EtalonError `config/contract-module`
 */
export async function foundingContracts(modules: readonly string[]): Promise<readonly string[]> {
  const own = await ownContracts(modules)
  refuseTakenNames(own, BUILT_IN_CONTRACTS)
  return own.map(({ name, version }) => `${name} ${version}`)
}

/**
 * Returns a line for each custom contract in an existing network.
 * @param given the paths of the contract modules. Defaults to those used in the previous run
 * @throws EtalonError `config/contract-module`, `cluster/other-contracts`, `ledger/locked`
 */
export async function resumedContracts(folder: string, given?: readonly string[]): Promise<readonly string[]> {
  const [first] = readGenesisFile(join(folder, 'genesis.json')).replicas
  const config = readConfig(join(folder, first?.organization ?? '', 'config.json'))
  const modules = given ?? config.contracts ?? []
  if (modules.length === 0) return []
  const own = await ownContracts(modules)
  const inForce = await versionsInForce({ ...config, contracts: modules }).catch((error: unknown) => {
    if (!(error instanceof EtalonError && OTHER_CONTRACTS.includes(error.code))) throw error
    const message = `the network in ${folder} was created with different contracts: one was added or removed, or its version or declaration changed (${error.message})`
    throw new EtalonError('cluster/other-contracts', message, { cause: error })
  })
  return own.map(({ name, version }) => {
    const running = inForce.find((it) => it.name === name)?.version
    return running === version
      ? `${name} ${version}`
      : `${name} ${running ?? 'is not in force'}; ${version} requires a vote or --fresh`
  })
}

/**
 * Deploys built code files with the votes of all organizations that run a voting replica. Returns one line of output
 * per file.
 */
export async function deployOn(
  cluster: LocalCluster,
  files: readonly CodeFile<'contract'>[],
): Promise<readonly string[]> {
  const lines: string[] = []
  for (const file of files) {
    const keys = cluster.genesis.replicas.map(({ organization }) => cluster.adminKeyFile(organization))
    const admins = keys.map((key) => submittingClient({ up: cluster.folder, key }).client)
    lines.push(await deployWith(admins, file, say))
  }
  return lines
}

async function ownContracts(modules: readonly string[]): Promise<readonly Contract[]> {
  const all = await loadContracts(modules)
  return newestVersions(all.slice(BUILT_IN_CONTRACTS.length))
}

async function versionsInForce(config: NodeConfig): Promise<readonly ContractVersion[]> {
  const runtime = await configuredRuntime(config)
  // Do not open a ledger that does not exist yet. Opening would create it, and only its replica may do that.
  if (!existsSync(join(config.data, 'ledger'))) return runtime.inForce(1, new Map()).versions
  const ledger = await openConfiguredLedger(config, { runtime })
  try {
    return runtime.inForce(ledger.tip().header.height + 1, ledger).versions
  } finally {
    await ledger.close()
  }
}
