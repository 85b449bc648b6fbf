import type { ChildProcess } from 'node:child_process'
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { resolve as absolute, dirname, join } from 'node:path'
import { toHex } from '../base/bytes.js'
import { ed25519PublicKey } from '../base/crypto/native-keys.js'
import { EtalonError } from '../base/errors.js'
import { decodeTransportKey, peerIdOf } from '../p2p/keys.js'
import { askToStop } from '../platform/processes.js'
import { refuseFormat2 } from '../protocol/codec/format-2.js'
import { parseGenesis } from '../protocol/codec/genesis.js'
import type { Genesis, Height, ReplicaInfo } from '../protocol/types/index.js'
import type { NodeConfigFile } from './config/config.js'
import { verifyWorkersDefault } from './config/config-defaults.js'
import { loadContracts } from './config/contract-modules.js'
import { createDevelopmentNetwork, type DevelopmentOptions } from './config/network-files.js'
import { forkReplica } from './fork-replica.js'
import { readReplicaKeys } from './keys/keystore.js'
import { type LinkRelay, startLinkRelay } from './link-relay.js'
import {
  admitObservers,
  type ClusterObserver,
  checkObserverCount,
  earlierObservers,
  prepareObservers,
} from './local-observers.js'
import { freePorts, releasePorts } from './local-ports.js'

/** A running replica process. */
export interface ClusterReplica {
  readonly id: number
  readonly organization: string
  readonly url: string
  readonly pid: number
  /** Final height at the start of the process. */
  readonly finalizedAtStart: number
}

/** Options of {@link LocalCluster.prepare}. */
export interface ClusterOptions {
  readonly folder: string
  readonly replicas: number
  /** By default, as many as there are replicas. Further organizations may start replicas that join. */
  readonly organizations?: number
  /**
   * Keeps the further organizations out of `peers` until their replicas have run, because `doctor` warns of unknown ones.
   * @internal
   */
  readonly listsOnlyStarted?: boolean
  /** For {@link LocalCluster.startObservers}. By default, as many as have run in the folder before. */
  readonly observers?: number
  /** First API port; free ports by default. */
  readonly apiPort?: number
  readonly members?: DevelopmentOptions['members']
  readonly parameters?: DevelopmentOptions['parameters']
  /** Paths of JavaScript modules with further contracts. Without them, an earlier network keeps its modules. */
  readonly modules?: readonly string[]
  /** All contracts of replicas that run in this process, instead of `modules`. @internal */
  readonly contracts?: DevelopmentOptions['contracts']
  readonly config?: Partial<Omit<NodeConfigFile, 'replica' | 'listen' | 'peers' | 'api'>>
  /**
   * One-way delay of every link between replicas, ms. If it is given, even as 0, their traffic passes through relays in
   * this process, and {@link LocalCluster.isolate} can interrupt it.
   */
  readonly linkDelayMs?: number
  /**
   * Command that runs a replica instead of `etalon start`, for benchmarks. Its last argument is the path of the config.
   */
  readonly program?: (id: number) => { readonly path: URL; readonly args: readonly string[] } | undefined
  /** File descriptor for the logs of the replicas. */
  readonly logTo?: number
}

const START_TIMEOUT_MS = 180_000
const STOP_TIMEOUT_MS = 15_000

interface Slot {
  readonly id: number
  readonly organization: string
  readonly configPath: string
  child: ChildProcess | undefined
  started: ClusterReplica | undefined
}

/** The ports that a cluster has claimed. It keeps them after a stop, because it may start again. */
interface Lease {
  readonly folder: string
  readonly ports: readonly number[]
  isStopped: boolean
}

const leases = new Set<Lease>()

/** Each claim takes a file descriptor, so a new cluster ends the leases of those that are stopped, removed or replaced. */
function endLeasesBefore(folder: string): void {
  for (const lease of leases) {
    if (!lease.isStopped && lease.folder !== folder && existsSync(lease.folder)) continue
    releasePorts(lease.ports)
    leases.delete(lease)
  }
}

/**
 * A network of replica processes on this machine, for trials, tests and benchmarks.
 * @example
 * const cluster = await LocalCluster.prepare({ folder: '/tmp/trial', replicas: 4 })
 * const [first] = await cluster.start()
 * console.log(first.url)
 * await cluster.stop()
 */
export class LocalCluster {
  readonly folder: string
  readonly genesis: Genesis
  /** Their ids work wherever a method takes the id of a replica. */
  readonly observers: readonly ClusterObserver[]
  /** Those of the organizations, then those of the observers. */
  readonly #slots: readonly Slot[]
  /** API addresses of the founding replicas. */
  #voterUrls: readonly string[] = []
  readonly #logTo: number | undefined
  readonly #program: NonNullable<ClusterOptions['program']>
  readonly #lease: Lease
  /** By the replica that dials, then by the one that it dials. */
  #relays: readonly (readonly LinkRelay[])[] = []

  private constructor(options: ClusterOptions, genesis: Genesis, observers: ClusterObserver[], lease: Lease) {
    this.#lease = lease
    this.folder = options.folder
    this.genesis = genesis
    this.observers = observers
    this.#logTo = options.logTo
    this.#program = options.program ?? (() => undefined)
    const own = genesis.organizations.map(({ id: organization }, id) => ({
      id,
      organization,
      configPath: join(options.folder, organization, 'config.json'),
    }))
    this.#slots = [...own, ...observers].map((it) => ({ ...it, child: undefined, started: undefined }))
  }

  /**
   * Creates the files of the network, or reuses those of an earlier run with their data, and assigns ports to every
   * replica.
   */
  static async prepare(options: ClusterOptions): Promise<LocalCluster> {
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
    const cluster = new LocalCluster(options, genesis, observers, lease)
    cluster.#voterUrls = api.slice(0, count).map((port) => `http://127.0.0.1:${port}`)
    const { linkDelayMs: delayMs } = options
    if (delayMs !== undefined) {
      const relaysOf = (): Promise<readonly LinkRelay[]> =>
        Promise.all(p2p.map((port) => startLinkRelay(port, delayMs)))
      cluster.#relays = await Promise.all(cluster.#slots.map(relaysOf))
    }
    const contracts = options.modules?.map((path) => absolute(path))
    const hasRun = ({ organization }: Slot): boolean => existsSync(join(options.folder, organization, 'data'))
    const listed = cluster.#slots
      .slice(0, genesis.organizations.length)
      .filter((slot) => !options.listsOnlyStarted || slot.id < count || hasRun(slot))
    cluster.#setPorts(p2p, api, listed, { ...(contracts === undefined ? {} : { contracts }), ...options.config })
    return cluster
  }

  #setPorts(
    p2p: readonly number[],
    api: readonly number[],
    listed: readonly Slot[],
    changes: ClusterOptions['config'],
  ): void {
    const address = (port: number | undefined): string => `/ip4/127.0.0.1/tcp/${port}`
    for (const [i, { id: self, configPath }] of this.#slots.entries()) {
      const reachedAt = this.#relays[i]?.map(({ port }) => port) ?? p2p
      const peers = Object.fromEntries(listed.map(({ id }) => [String(id), [address(reachedAt[id])]]))
      const config = JSON.parse(readFileSync(configPath, 'utf8')) as NodeConfigFile
      const role = this.#isObserver(self)
        ? { observer: { ...config.observer, ...changes?.observer, forwardTo: this.#voterUrls } }
        : { listen: [address(p2p[i])] }
      const changed = {
        verifyWorkers: verifyWorkersDefault(this.#slots.length),
        ...config,
        ...changes,
        ...role,
        peers,
        api: { ...config.api, host: '127.0.0.1', port: api[i] ?? 0 },
      }
      writeFileSync(configPath, `${JSON.stringify(changed, undefined, 2)}\n`)
    }
  }

  /** Starts all founding replicas concurrently. @throws EtalonError `cluster/start-failed` */
  async start(): Promise<readonly ClusterReplica[]> {
    return Promise.all(this.genesis.replicas.map(({ id }) => this.startReplica(id)))
  }

  /**
   * Admits the observers by votes unless they are admitted, and starts them. The founding replicas must be running.
   * Resolves when their APIs answer, which may be before they have caught up.
   * @throws EtalonError `cluster/start-failed`, or `org/needs-governance` if `governance` is older than 2.5.0
   */
  async startObservers(): Promise<readonly ClusterReplica[]> {
    await this.admitObservers()
    return Promise.all(this.observers.map(({ id }) => this.startReplica(id)))
  }

  /** Returns a height at which all observers are admitted. @internal */
  async admitObservers(): Promise<Height> {
    const { genesis, observers } = this
    if (observers.length === 0) return 0
    const adminKeys = genesis.replicas.map(({ organization }) => readFileSync(this.adminKeyFile(organization), 'utf8'))
    return admitObservers({ genesis, urls: this.#voterUrls, adminKeys, observers })
  }

  /**
   * Starts one replica, and resolves when its API answers.
   * @throws EtalonError `cluster/start-failed`
   */
  startReplica(id: number): Promise<ClusterReplica> {
    const slot = this.#slot(id)
    this.#lease.isStopped = false
    const child = forkReplica(slot.configPath, this.#logTo ?? 'ignore', this.#program(id))
    slot.child = child
    return new Promise((resolve, reject) => {
      const fail = (why: string) => {
        clearTimeout(timer)
        reject(
          new EtalonError('cluster/start-failed', `replica ${id}: ${why}`, {
            remedy: `see the log, or run: etalon start ${slot.configPath}`,
          }),
        )
      }
      const timer = setTimeout(() => fail(`not up within ${START_TIMEOUT_MS} ms`), START_TIMEOUT_MS)
      child.once('exit', (code, signal) => {
        slot.child = undefined
        fail(`ended with ${signal ?? `status ${code}`}`)
      })
      child.once('message', (message) => {
        clearTimeout(timer)
        const { url, finalized } = message as { url: string; finalized: number }
        const { organization } = slot
        slot.started = { id, organization, url, pid: child.pid ?? 0, finalizedAtStart: finalized }
        resolve(slot.started)
      })
    })
  }

  /** The running replicas, apart from observers. */
  running(): readonly ClusterReplica[] {
    return this.#running().filter(({ id }) => !this.#isObserver(id))
  }

  /** The running observers. */
  runningObservers(): readonly ClusterReplica[] {
    return this.#running().filter(({ id }) => this.#isObserver(id))
  }

  #running(): readonly ClusterReplica[] {
    return this.#slots.flatMap(({ child, started }) => (child === undefined || started === undefined ? [] : [started]))
  }

  /** Stops the process of a replica, with SIGKILL if requested. Resolves when it has exited. */
  stopReplica(id: number, signal: 'SIGTERM' | 'SIGKILL' = 'SIGTERM'): Promise<void> {
    const { child } = this.#slot(id)
    if (child === undefined) return Promise.resolve()
    return new Promise((resolve) => {
      const timer = setTimeout(() => child.kill('SIGKILL'), STOP_TIMEOUT_MS)
      child.once('exit', () => {
        clearTimeout(timer)
        resolve()
      })
      if (signal === 'SIGTERM') askToStop(child)
      else child.kill(signal)
    })
  }

  /** Pauses or resumes a process. */
  signal(id: number, signal: 'SIGSTOP' | 'SIGCONT'): void {
    this.#slot(id).child?.kill(signal)
  }

  /**
   * Interrupts all links of a replica, or mends them. Needs `linkDelayMs`, because only relays can be interrupted.
   * @throws EtalonError `cluster/no-relays`
   */
  isolate(id: number, isolated: boolean): void {
    if (this.#relays.length === 0) {
      throw new EtalonError('cluster/no-relays', 'the replicas connect directly, so their links cannot be interrupted')
    }
    const at = this.#slots.indexOf(this.#slot(id))
    const links = [...(this.#relays[at] ?? []), ...this.#relays.flatMap((relays) => relays[at] ?? [])]
    for (const link of links) {
      if (isolated) link.cut()
      else link.mend()
    }
  }

  /** Closes all connections between replicas that pass through relays. @internal */
  resetLinks(): void {
    for (const link of this.#relays.flat()) link.reset()
  }

  /** Stops all replicas. Resolves when their processes have exited. */
  async stop(signal: 'SIGTERM' | 'SIGKILL' = 'SIGTERM'): Promise<void> {
    await Promise.all(this.#slots.map(({ id }) => this.stopReplica(id, signal)))
    this.#lease.isStopped = true
  }

  /** The replica data for a proposal to add an organization's replica. */
  async publicInfo(id: number): Promise<Omit<ReplicaInfo, 'id'>> {
    const { organization, configPath } = this.#slot(id)
    const keys = readReplicaKeys(join(dirname(configPath), 'keys.json'))
    const { peers } = JSON.parse(readFileSync(configPath, 'utf8')) as NodeConfigFile
    return {
      organization,
      consensusKey: toHex(ed25519PublicKey(keys.consensusSeeds[0] as Uint8Array)),
      peerId: peerIdOf(await decodeTransportKey(keys.transportSeed)),
      addresses: peers?.[String(id)] ?? [],
    }
  }

  /** Port on which a replica listens for other replicas. */
  peerPort(id: number): number {
    const { listen } = JSON.parse(readFileSync(this.#slot(id).configPath, 'utf8')) as NodeConfigFile
    return Number(listen[0]?.split('/').at(-1))
  }

  /** Bearer token of the organization's development client. */
  token(organization: string): string {
    return readFileSync(join(this.folder, organization, 'client.token'), 'utf8').trim()
  }

  /** Returns the path of the key file of an organization's admin. */
  adminKeyFile(organization: string): string {
    return join(this.folder, organization, 'admin.key.json')
  }

  #isObserver(id: number): boolean {
    return this.observers.some((observer) => observer.id === id)
  }

  #slot(id: number): Slot {
    const slot = this.#slots.find((candidate) => candidate.id === id)
    if (slot === undefined) throw new EtalonError('cluster/no-replica', `no replica ${id}`)
    return slot
  }
}

async function choosePorts({ apiPort }: ClusterOptions, count: number, observers: number) {
  // All at once, because a released port may be assigned again.
  const ports = await freePorts(2 * count + observers)
  const api =
    apiPort === undefined ? ports.slice(count) : Array.from({ length: count + observers }, (_, i) => apiPort + i)
  return { p2p: ports.slice(0, count), api, claimed: ports }
}
