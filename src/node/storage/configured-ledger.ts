import { join } from 'node:path'
import { nativeSuite } from '../../base/crypto/native.ts'
import { EtalonError } from '../../base/errors.ts'
import { BUILT_IN_CONTRACTS, type Contract, createRuntime, type Runtime } from '../../contracts/index.ts'
import {
  isPlaceholder,
  type LedgerOptions,
  linkedCopy,
  openLedger,
  placeholderOf,
  type StoreLock,
} from '../../ledger/index.ts'
import type { Ledger, Logger } from '../../protocol/ports.ts'
import type { Genesis } from '../../protocol/types/index.ts'
import type { NodeConfig } from '../config/index.ts'
import { loadContracts, networkOf } from '../config/index.ts'
import { genesisBlock } from './genesis-block.ts'
import { hasContractsAt, hasContractsOf, isBuiltInName, missingContractsText } from './missing-contracts.ts'

/** The part of a config that says where a ledger is, and how to execute it. */
export type LedgerConfig = Pick<NodeConfig, 'data' | 'genesisDocument' | 'contracts' | 'sync'>

/** Extra options for a replica that is starting. */
interface Starting {
  readonly runtime?: Runtime
  readonly logger?: Logger
  readonly openFilesMax?: number
  /** Verifies all of LevelDB's tables first, and not only the newest. */
  readonly checksAll?: boolean
  /** Continues from before a hole in LevelDB's log, because the newest blocks can be fetched or imported again. */
  readonly canRefetch?: boolean
  readonly lock?: StoreLock
}

/**
 * Creates the runtime with the built-in contracts and those of the modules that a config names.
 * @throws EtalonError `config/contract-module`, `runtime/contract-missing`
 */
export async function configuredRuntime(config: Pick<NodeConfig, 'genesisDocument' | 'contracts'>): Promise<Runtime> {
  const contracts = await loadContracts(config.contracts)
  return createRuntime({ contracts, suite: nativeSuite, genesis: config.genesisDocument })
}

/**
 * Creates a runtime for a task that can do without the custom contracts that the genesis names.
 * @throws EtalonError `runtime/contract-missing` if this release lacks a built-in version
 */
export function partialRuntime(genesis: Genesis, contracts: readonly Contract[] = BUILT_IN_CONTRACTS): Runtime {
  const named = Object.entries(genesis.contracts ?? {})
  const kept = named.filter(
    ([name, version]) => isBuiltInName(name) || contracts.some((it) => it.name === name && it.version === version),
  )
  const reduced = kept.length === named.length ? genesis : { ...genesis, contracts: Object.fromEntries(kept) }
  return createRuntime({ contracts, suite: nativeSuite, genesis: reduced })
}

/**
 * Opens the ledger of a replica that is not running, to execute blocks. Creates it if there is none, and replaces a
 * placeholder for block 0.
 * @throws EtalonError `ledger/locked` while the replica runs, `runtime/contract-missing`, and as `openLedger`
 */
export async function openConfiguredLedger(config: LedgerConfig, starting: Starting = {}): Promise<Ledger> {
  const { data } = config
  const { runtime = await configuredRuntime(config), ...options } = starting
  const ledger = await openAt(join(data, 'ledger'), config, runtime, {
    ...options,
    fitsTip: (tip, state) => hasContractsAt(tip, state, runtime),
  })
  try {
    if (!isPlaceholder(ledger.header(0)) && hasContractsOf(ledger, runtime)) return ledger
    // If the caller's runtime differs from block 0's contracts, report `ledger/other-genesis`, because embedding
    // programs rely on that code.
    const isOtherStart =
      starting.runtime !== undefined && ledger.header(0)?.header.contracts !== runtime.contractSetHash
    const message = await missingContractsText(data, ledger, runtime)
    throw new EtalonError(isOtherStart ? 'ledger/other-genesis' : 'runtime/contract-missing', message)
  } catch (error) {
    await ledger.close()
    throw error
  }
}

/**
 * Opens an existing ledger for a task that executes no block. It needs no contracts, because a program that embeds a
 * replica passes them as objects, and its config names no modules.
 * @throws EtalonError as `openLedger`
 */
export function openStoredLedger(config: LedgerConfig, path = join(config.data, 'ledger')): Promise<Ledger> {
  const { genesisDocument, sync = true } = config
  return openLedger({ path, networkId: networkOf(genesisDocument), genesis: 'stored', suite: nativeSuite, sync })
}

/**
 * Creates a ledger without the contracts. Its block 0 is a placeholder until the replica starts.
 * @throws EtalonError as `openLedger`
 */
export function createBareLedger({ data, genesisDocument, sync = true }: LedgerConfig): Promise<Ledger> {
  const genesis = { sealed: placeholderOf(nativeSuite.sha256, genesisDocument), changes: [] }
  const networkId = networkOf(genesisDocument)
  return openLedger({ path: join(data, 'ledger'), networkId, genesis, suite: nativeSuite, sync })
}

/**
 * Opens an existing ledger, which need not fit the runtime. Block 0 is compared only if their contracts are the same.
 * @throws EtalonError as `openLedger`
 */
export const openComparedLedger = (config: LedgerConfig, runtime: Runtime): Promise<Ledger> =>
  openAt(join(config.data, 'ledger'), config, runtime)

/**
 * Runs a task on a temporary copy of a ledger, without checking that its contracts are available. The original is not
 * modified.
 */
export async function withLedgerCopy<T>(
  config: LedgerConfig,
  runtime: Runtime,
  task: (ledger: Ledger) => Promise<T>,
): Promise<T> {
  const copy = linkedCopy(join(config.data, 'ledger'))
  try {
    const ledger = await openAt(copy.path, config, runtime)
    return await task(ledger).finally(() => ledger.close())
  } finally {
    copy.remove()
  }
}

function openAt(
  path: string,
  config: LedgerConfig,
  runtime: Runtime,
  options: Omit<Starting, 'runtime'> & Pick<LedgerOptions, 'fitsTip'> = {},
): Promise<Ledger> {
  const { genesisDocument: genesis, sync = true } = config
  return openLedger({
    path,
    networkId: networkOf(genesis),
    genesis: genesisBlock(genesis, runtime),
    anyContracts: true,
    suite: nativeSuite,
    sync,
    ...options,
  })
}
