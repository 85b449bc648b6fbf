import { existsSync, readFileSync, renameSync, statSync, writeFileSync } from 'node:fs'
import { resolve as absolute, join } from 'node:path'
import { EtalonError } from '../../base/errors.ts'
import { refuseFormat2 } from '../../protocol/codec/format-2.ts'
import { parseGenesis } from '../../protocol/codec/genesis.ts'
import type { Genesis } from '../../protocol/types/index.ts'
import type { NodeConfigFile } from '../config/config.ts'
import { createDevelopmentNetwork, loadContracts, verifyWorkersDefault } from '../config/index.ts'
import type { DevelopmentOptions } from '../config/network-files.ts'
import { type LinkRelay, startLinkRelay } from './link-relay.ts'
import { type ClusterObserver, checkObserverCount, earlierObservers, prepareObservers } from './local-observers.ts'
import { freePorts, releasePorts } from './local-ports.ts'

/** Options for `LocalCluster.prepare`. */
export interface ClusterOptions {
  readonly folder: string
  readonly replicas: number
  /**
   * Number of organizations. Defaults to the number of replicas. Extra organizations can start replicas that join
   * later.
   */
  readonly organizations?: number
  /**
   * Omits the extra organizations from `peers` until their replicas have run, because `doctor` warns about unknown
   * peers.
   * @internal
   */
  readonly listsOnlyStarted?: boolean
  /** Number of observers for `startObservers`. Defaults to the number that previously ran in the folder. */
  readonly observers?: number
  /** The first API port. By default, free ports are chosen. */
  readonly apiPort?: number
  readonly members?: DevelopmentOptions['members']
  readonly parameters?: DevelopmentOptions['parameters']
  /** Paths of JavaScript modules with custom contracts. If omitted, an existing network keeps its modules. */
  readonly modules?: readonly string[]
  /** The complete contract list for replicas that run in this process. Used instead of `modules`. @internal */
  readonly contracts?: DevelopmentOptions['contracts']
  readonly config?: Partial<Omit<NodeConfigFile, 'replica' | 'listen' | 'peers' | 'api'>>
  /**
   * One-way delay on every link between replicas, in ms. If set, even to 0, their traffic passes through relays in this
   * process, and `isolate` can interrupt it.
   */
  readonly linkDelayMs?: number
  /**
   * Runs a replica with a different command than `etalon start`, for benchmarks. The config path is passed as the last
   * argument.
   */
  readonly program?: (id: number) => { readonly path: URL; readonly args: readonly string[] } | undefined
  /** File descriptor for the replicas' logs. */
  readonly logTo?: number
}

export type ReplicaSlot = Pick<ClusterObserver, 'id' | 'organization' | 'configPath'>

/** Where the replicas of a local cluster keep their files, and how they reach each other. */
export interface ClusterLayout {
  readonly genesis: Genesis
  readonly observers: readonly ClusterObserver[]
  /** The organizations' replicas, followed by the observers. */
  readonly slots: readonly ReplicaSlot[]
  /** API addresses of the founding replicas. */
  readonly voterUrls: readonly string[]
  /** The relays between replicas, indexed as `relays[dialler][target]`. */
  readonly relays: readonly (readonly LinkRelay[])[]
  readonly lease: Lease
}

/**
 * The ports that a cluster has claimed. A stopped cluster may start again, so it keeps them until this process prepares
 * another cluster.
 */
interface Lease {
  readonly folder: string
  readonly ports: readonly number[]
  isStopped: boolean
}

const leases = new Set<Lease>()

/**
 * Releases the ports of clusters that have been stopped or deleted, or that the new cluster in `folder` replaces. Each
 * claimed port uses a file descriptor.
 */
function endLeasesBefore(folder: string): void {
  for (const lease of leases) {
    if (!lease.isStopped && lease.folder !== folder && existsSync(lease.folder)) continue
    releasePorts(lease.ports)
    leases.delete(lease)
  }
}

export async function prepareCluster(options: ClusterOptions): Promise<ClusterLayout> {
  const { observers: observerCount = earlierObservers(options.folder) } = options
  checkObserverCount(observerCount)
  const genesisPath = join(options.folder, 'genesis.json')
  const earlier = existsSync(genesisPath)
  const stored = earlier ? parseGenesis(readFileSync(genesisPath, 'utf8')) : undefined
  if (stored !== undefined) refuseFormat2(stored)
  const count = stored?.replicas.length ?? options.replicas
  if (earlier && count !== options.replicas) {
    throw new EtalonError(
      'cluster/other-size',
      `the network in ${options.folder} has ${count} replicas, not ${options.replicas}`,
    )
  }
  const organizations = Math.max(count, options.organizations ?? 0, stored?.organizations.length ?? 0)
  endLeasesBefore(absolute(options.folder))
  const { p2p, api, claimed } = await choosePorts(options, organizations, observerCount)
  if (!earlier) {
    const ports = p2p.map((port, i) => ({ p2p: port, api: api[i] ?? 0 }))
    const { folder, replicas, members, parameters } = options
    await createDevelopmentNetwork({
      folder,
      replicas,
      organizations,
      ports,
      createdMs: Date.now(),
      contracts: options.contracts ?? (await loadContracts(options.modules)),
      ...(members === undefined ? {} : { members }),
      ...(parameters === undefined ? {} : { parameters }),
    })
  }
  const lease: Lease = { folder: absolute(options.folder), ports: claimed, isStopped: false }
  leases.add(lease)
  const genesis = parseGenesis(readFileSync(genesisPath, 'utf8'))
  const observers = await prepareObservers(options.folder, genesis, observerCount)
  const own = genesis.organizations.map(({ id: organization }, id) => ({
    id,
    organization,
    configPath: join(options.folder, organization, 'config.json'),
  }))
  const slots = [...own, ...observers]
  const voterUrls = api.slice(0, count).map((port) => `http://127.0.0.1:${port}`)
  const { linkDelayMs: delayMs } = options
  const relays =
    delayMs === undefined
      ? []
      : await Promise.all(slots.map(() => Promise.all(p2p.map((port) => startLinkRelay(port, delayMs)))))
  const layout = { genesis, observers, slots, voterUrls, relays, lease }
  writeConfigs(options, layout, p2p, api)
  return layout
}

function writeConfigs(options: ClusterOptions, layout: ClusterLayout, p2p: readonly number[], api: readonly number[]) {
  const { genesis, observers, slots, voterUrls, relays } = layout
  const contracts = options.modules?.map((path) => absolute(path))
  const changes = { ...(contracts === undefined ? {} : { contracts }), ...options.config }
  const hasRun = ({ organization }: ReplicaSlot): boolean => existsSync(join(options.folder, organization, 'data'))
  const listed = slots
    .slice(0, genesis.organizations.length)
    .filter((slot) => !options.listsOnlyStarted || slot.id < genesis.replicas.length || hasRun(slot))
  const address = (port: number | undefined): string => `/ip4/127.0.0.1/tcp/${port}`
  for (const [i, { id: self, configPath }] of slots.entries()) {
    const reachedAt = relays[i]?.map(({ port }) => port) ?? p2p
    const peers = Object.fromEntries(listed.map(({ id }) => [String(id), [address(reachedAt[id])]]))
    const config = JSON.parse(readFileSync(configPath, 'utf8')) as NodeConfigFile
    const role = observers.some(({ id }) => id === self)
      ? { observer: { ...config.observer, ...changes.observer, forwardTo: voterUrls } }
      : { listen: [address(p2p[i])] }
    const changed = {
      verifyWorkers: verifyWorkersDefault(slots.length),
      ...config,
      ...changes,
      ...role,
      peers,
      // Folders from releases up to 0.9.0 do not set `reads`.
      api: { reads: 'open', ...config.api, host: '127.0.0.1', port: api[i] ?? 0 },
    }
    // Write a temporary file and rename it, so that the old config stays intact if the process is killed.
    writeFileSync(`${configPath}.new`, `${JSON.stringify(changed, undefined, 2)}\n`, {
      mode: statSync(configPath).mode,
    })
    renameSync(`${configPath}.new`, configPath)
  }
}

async function choosePorts({ apiPort }: ClusterOptions, count: number, observers: number) {
  // Claim all ports in one call, so that the same port cannot be chosen twice.
  const ports = await freePorts(2 * count + observers)
  const api =
    apiPort === undefined ? ports.slice(count) : Array.from({ length: count + observers }, (_, i) => apiPort + i)
  return { p2p: ports.slice(0, count), api, claimed: ports }
}
