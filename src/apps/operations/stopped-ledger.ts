import { existsSync, renameSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { nativeSuite } from '../../base/crypto/native.ts'
import { EtalonError } from '../../base/errors.ts'
import { markedNetwork } from '../../ledger/index.ts'
import type { NodeConfig } from '../../node/config/index.ts'
import { networkOf } from '../../node/config/index.ts'
import { createBareLedger, openStoredLedger } from '../../node/storage/index.ts'
import type { Ledger } from '../../protocol/ports.ts'
import { type Genesis, type Height, nextHeight } from '../../protocol/types/index.ts'
import { contextOf, type ReplicaContext, snapshotFirstHeight } from '../../replica/index.ts'

/** Operations on the ledger of a stopped replica. */

export const hasLedger = (data: string): boolean => existsSync(join(data, 'ledger', 'CURRENT'))

/**
 * Checks that a ledger exists. Call this before opening one, because LevelDB would otherwise create it.
 * @throws EtalonError `cli/no-ledger`
 */
export function requireLedger({ data }: Pick<NodeConfig, 'data'>): void {
  if (!hasLedger(data)) throw new EtalonError('cli/no-ledger', `there is no ledger in ${join(data, 'ledger')}`)
}

/**
 * Opens the ledger for a task that executes no block, and creates it if there is none. It needs no contracts.
 * @throws EtalonError `ledger/locked` if the replica is running
 */
export async function withLedger<T>(config: NodeConfig, task: (ledger: Ledger) => T | Promise<T>): Promise<T> {
  const ledger = await (hasLedger(config.data) ? openStoredLedger(config) : createBareLedger(config))
  try {
    return await task(ledger)
  } finally {
    await ledger.close()
  }
}

/** Returns a replica's context, with the views loaded from its ledger. */
export function contextIn(
  { genesisDocument, organization = '', replica: id }: NodeConfig,
  ledger: Ledger,
): ReplicaContext {
  const context = contextOf(genesisDocument, { id, organization }, nativeSuite)
  context.views.load(ledger, ledger.tip().header.height + 1, ledger.recoveries())
  return context
}

/** Builds a ledger in a temporary folder and then moves it into place, so that no replica starts with a partial one. */
export async function installLedger<T>(
  config: NodeConfig,
  name: string,
  build: (partial: NodeConfig) => Promise<T>,
): Promise<T> {
  const data = join(config.data, name)
  rmSync(data, { recursive: true, force: true })
  try {
    const result = await build({ ...config, data })
    renameSync(join(data, 'ledger'), join(config.data, 'ledger'))
    return result
  } finally {
    rmSync(data, { recursive: true, force: true })
  }
}

/**
 * Checks that the data folder contains no replica data.
 * @throws EtalonError `ledger/locked` if the replica is running, `cli/exists`
 */
export async function refuseData(config: NodeConfig): Promise<void> {
  const { data } = config
  if (hasLedger(data)) await withLedger(config, () => undefined)
  // A leftover write-ahead log or start counter could let the replica vote although it has forgotten earlier votes.
  const found = ['ledger', 'wal', 'starts'].map((name) => join(data, name)).find((path) => existsSync(path))
  if (found === undefined) return
  throw new EtalonError('cli/exists', `${found} already exists`, {
    remedy: `Move ${data} aside. If its disk is intact, start the replica with it instead, so that no votes are lost.`,
  })
}

/** Maximum number of blocks that are removed in one write. */
const STEP_BLOCKS_MAX = 1_000

/** Returns the lowest height that pruning leaves: the newest `keep` blocks, and those that replicas may still need. */
export function firstKept(ledger: Pick<Ledger, 'header' | 'oldest' | 'tip'>, genesis: Genesis, keep: number): Height {
  const tip = ledger.tip()
  return Math.max(1, Math.min(tip.header.height - keep + 1, snapshotFirstHeight({ genesis }, ledger, tip)))
}

/**
 * Removes old blocks, keeping at least the newest `keep`. It works in steps, so that each write stays small. Backfill
 * does not fetch the removed blocks again.
 * @returns height of the oldest block that is left
 */
export async function prune(
  ledger: Pick<Ledger, 'header' | 'held' | 'oldest' | 'prune' | 'setFloor' | 'tip'>,
  genesis: Genesis,
  keep: number,
): Promise<Height> {
  const below = firstKept(ledger, genesis, keep)
  await ledger.setFloor(below)
  const lowest = (): Height => nextHeight(ledger.held(), 1)
  while (lowest() < below) await ledger.prune(Math.min(below, lowest() + STEP_BLOCKS_MAX))
  return ledger.oldest()
}

export interface CurrentKey {
  readonly view: number
  /** The key that this replica must vote with in that view, or `undefined` if it is not a member. */
  readonly key: string | undefined
}

/** Reads the replica's key from the newest view in its ledger. @throws EtalonError `ledger/locked` */
export async function currentKey(config: NodeConfig): Promise<CurrentKey | undefined> {
  if (!hasLedger(config.data)) return undefined
  const { view, members } = await withLedger(config, (ledger) => contextIn(config, ledger).views.current)
  return { view: view.id, key: members.get(config.replica)?.info.consensusKey }
}

/** The data folder of a stopped replica of any release. */
export interface DataFolder {
  readonly data: string
  /** Path of the ledger folder inside it. */
  readonly ledger: string
  readonly genesis: Genesis
  /**
   * Whether the folder comes from a replica's config. Any other folder may be a backup or evidence, and must not be
   * modified.
   */
  readonly isConfigured?: boolean
  /** The contract modules listed in the config. */
  readonly modules?: readonly string[]
}

/**
 * Checks that a data folder contains a ledger, and that it belongs to the genesis file's network.
 * @throws EtalonError `cli/no-ledger`, `ledger/other-network`, `ledger/corrupt`
 */
export async function checkedFolder(place: Omit<DataFolder, 'ledger'>): Promise<DataFolder> {
  const { data, genesis } = place
  const ledger = join(data, 'ledger')
  requireLedger(place)
  const networkId = networkOf(genesis)
  const network = await markedNetwork(ledger)
  if (network === undefined || network === networkId) return { ...place, ledger }
  throw new EtalonError(
    'ledger/other-network',
    `the ledger belongs to network ${network}, but the genesis file is for ${networkId}`,
    {
      remedy: "Use the genesis file of this ledger's network.",
    },
  )
}
