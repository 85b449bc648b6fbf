import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { nativeSuite } from '../../base/crypto/native.ts'
import { EtalonError } from '../../base/errors.ts'
import type { Identity } from '../../client/calls/transaction.ts'
import { readMemberKey } from '../../client/keys.ts'
import { CODE_HASHES } from '../../contracts/code-hashes.ts'
import { assertNotAsync } from '../../contracts/engine/promises.ts'
import { Registry } from '../../contracts/engine/registry.ts'
import { BUILT_IN_CONTRACTS, type Contract } from '../../contracts/index.ts'
import { pollUntil } from '../../platform/timers.ts'
import type { Logger } from '../../protocol/ports.ts'
import { type Genesis, LIMITS } from '../../protocol/types/index.ts'
import type { CreateAttester } from '../api/attester.ts'
import { readConfig } from '../config/index.ts'
import { type NodeParts, startNode } from '../create-node.ts'
import type { Node } from '../interface.ts'
import { createLogger } from '../monitoring/index.ts'
import { contractFileOf, deployOnNodes, reached } from './built-contracts.ts'
import { type ClusterOptions, LocalCluster } from './local-cluster.ts'
import { checkObserverCount } from './local-observers.ts'

/** Options for `startNetwork`. */
export interface NetworkOptions extends Pick<ClusterOptions, 'config' | 'parameters'> {
  /**
   * Number of replicas. Default: 4. Their organizations are the same as in `etalon up`: `nmi`, `notified`, `maker`,
   * `utility`, `nmi-2` and so on.
   */
  readonly replicas?: number
  /**
   * Number of observers, which verify the ledger but never vote. Defaults to the number that previously ran in
   * `folder`, or 0.
   */
  readonly observers?: number
  /**
   * Custom contracts to run in addition to the built-in ones. A string is treated as the contents of a file from
   * `etalon code build`, and is deployed.
   */
  readonly contracts?: readonly (Contract | string)[]
  /**
   * Folder for keys and ledgers. If it already holds a network, that network resumes. Defaults to a temporary folder,
   * which `stop` deletes.
   */
  readonly folder?: string
  /** Logger for all replicas. By default, errors and contract warnings go to standard error. */
  readonly logger?: Logger
}

/** A network whose replicas run in this process. */
export interface Network {
  /** The voting replicas, ordered by id. */
  readonly nodes: readonly [Node, ...Node[]]
  /** The observers, already admitted and caught up. */
  readonly observers: readonly Node[]
  /** The network's genesis. Pass it to `EtalonClient` along with a node's `url`. */
  readonly genesis: Genesis
  /** The folder that contains `genesis.json`, and a subfolder with each organization's config and keys. */
  readonly folder: string
  /** Returns an organization's admin key, for methods that require a signature. */
  readonly adminKey: (organization: string) => Identity
  /** Shuts down all replicas gracefully. */
  readonly stop: () => Promise<void>
}

/**
 * Always create at least this many organizations, as `etalon up` does, so that every role has a key even in a smaller
 * network.
 */
const ORGANIZATIONS_MIN = 4
/**
 * Timeout for the replicas of `startNetwork` to connect to each other.
 * @limit ms. Beyond the limit: `cluster/start-failed`
 */
const CONNECT_MS_MAX = 120_000
const POLL_MS = 20

/** Implements `startNetwork`. */
export async function startReplicas(options: NetworkOptions, createAttester: CreateAttester): Promise<Network> {
  const { replicas = 4, contracts: given = [], parameters = {}, config } = options
  if (!Number.isInteger(replicas) || replicas < 1 || replicas > LIMITS.replicasMax) {
    const remedy = `Pass a whole number from 1 to ${LIMITS.replicasMax}.`
    throw new EtalonError('client/bad-arguments', `invalid \`replicas\` "${replicas}"`, { remedy })
  }
  checkObserverCount(options.observers ?? 0)
  const files = given.filter((it) => typeof it === 'string').map(contractFileOf)
  const own = given.filter((it) => typeof it !== 'string')
  const contracts = [...new Set([...BUILT_IN_CONTRACTS, ...own])]
  // Validate the definitions first, so that an invalid contract does not end up in a genesis on disk.
  new Registry(contracts, nativeSuite, CODE_HASHES)
  for (const contract of own) assertNotAsync(contract)
  const folder = options.folder ?? mkdtempSync(join(tmpdir(), 'etalon-network-'))
  const nodes: NodeParts[] = []
  const observers: NodeParts[] = []
  let prepared: LocalCluster | undefined
  const stop = async (): Promise<void> => {
    const results = await Promise.allSettled([...observers, ...nodes].flatMap((node) => node?.stop() ?? []))
    // The replicas run in this process, so stopping the cluster only lets its claimed ports be released.
    await prepared?.stop()
    if (options.folder === undefined) rmSync(folder, { recursive: true, force: true })
    throwFirst(results)
  }
  try {
    const cluster = await LocalCluster.prepare({
      folder,
      replicas,
      ...(options.observers === undefined ? {} : { observers: options.observers }),
      organizations: ORGANIZATIONS_MIN,
      contracts,
      parameters,
      config: { verifyWorkers: 0, checkContracts: true, ...config },
    })
    prepared = cluster
    const { genesis } = cluster
    const start = (id: number, configPath: string): Promise<NodeParts> =>
      startNode(readConfig(configPath), { logger: options.logger ?? quietLogger(id), contracts, createAttester })
    const starts = genesis.replicas.map(async ({ id, organization }) => {
      nodes[id] = await start(id, join(folder, organization, 'config.json'))
    })
    throwFirst(await Promise.allSettled(starts))
    await connected(nodes, genesis.replicas.length - 1)
    const adminKey = (organization: string): Identity =>
      readMemberKey(readFileSync(cluster.adminKeyFile(organization), 'utf8')) as Identity
    const started = nodes as [NodeParts, ...NodeParts[]]
    for (const file of files) {
      const keys = genesis.replicas.map(({ organization }) => adminKey(organization))
      await deployOnNodes(started, genesis, keys, file)
    }
    const height = await cluster.admitObservers()
    for (const { id, configPath } of cluster.observers) observers.push(await start(id, configPath))
    await connected(observers, genesis.replicas.length)
    await Promise.all(observers.map((observer) => reached(observer, height)))
    return { nodes: started, observers, genesis, folder, adminKey, stop }
  } catch (error) {
    await stop().catch(() => undefined)
    throw error
  }
}

function throwFirst(results: readonly PromiseSettledResult<unknown>[]): void {
  for (const result of results) if (result.status === 'rejected') throw result.reason
}

/**
 * Creates a logger that only shows errors and contract warnings. Replicas warn about each other as they start and stop,
 * which is just noise to a contract author.
 */
function quietLogger(replica: number): Logger {
  const logger = createLogger('warn', { replica })
  const ignore = (): void => undefined
  return {
    debug: ignore,
    info: ignore,
    warn: (fields, message) => ('contract' in fields ? logger.warn(fields, message) : undefined),
    error: (fields, message) => logger.error(fields, message),
  }
}

async function connected(nodes: readonly NodeParts[], peers: number): Promise<void> {
  const areConnected = (): boolean => nodes.every(({ transport }) => transport.connected().length >= peers)
  if (await pollUntil(areConnected, { intervalMs: POLL_MS, timeoutMs: CONNECT_MS_MAX })) return
  const remedy = 'Pass a `logger` to see what the replicas report.'
  throw new EtalonError('cluster/start-failed', `the replicas did not connect in ${CONNECT_MS_MAX} ms`, { remedy })
}
