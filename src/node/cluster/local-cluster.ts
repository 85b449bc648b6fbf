import type { ChildProcess } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { toHex } from '../../base/bytes.ts'
import { ed25519PublicKey } from '../../base/crypto/native-keys.ts'
import { EtalonError } from '../../base/errors.ts'
import { decodeTransportKey, peerIdOf } from '../../p2p/keys.ts'
import { askToStop } from '../../platform/processes.ts'
import type { Genesis, Height, ReplicaInfo } from '../../protocol/types/index.ts'
import type { NodeConfigFile } from '../config/index.ts'
import { readReplicaKeys } from '../keys/index.ts'
import { forkReplica } from './fork-replica.ts'
import { type ClusterLayout, type ClusterOptions, prepareCluster, type ReplicaSlot } from './layout.ts'
import { admitObservers, type ClusterObserver } from './local-observers.ts'

export type { ClusterOptions }

/** A running replica process. */
export interface ClusterReplica {
  readonly id: number
  readonly organization: string
  readonly url: string
  readonly pid: number
  /** The final height when the process started. */
  readonly finalizedAtStart: number
}

const START_TIMEOUT_MS = 180_000
const STOP_TIMEOUT_MS = 15_000

interface ProcessSlot extends ReplicaSlot {
  child: ChildProcess | undefined
  started: ClusterReplica | undefined
}

/**
 * A network of replica processes on this machine, for experiments, tests and benchmarks.
 * @example
 * const cluster = await LocalCluster.prepare({ folder: '/tmp/trial', replicas: 4 })
 * const [first] = await cluster.start()
 * console.log(first.url)
 * await cluster.stop()
 */
export class LocalCluster {
  readonly folder: string
  readonly genesis: Genesis
  /** The cluster's observers. Their ids can be passed to the methods that start, stop, signal or isolate a replica. */
  readonly observers: readonly ClusterObserver[]
  /** Called when the process of a running replica ends, with its signal or exit status. @internal */
  onExit: ((replica: ClusterReplica, cause: string) => void) | undefined
  readonly #slots: readonly ProcessSlot[]
  readonly #voterUrls: readonly string[]
  readonly #logTo: number | undefined
  readonly #program: NonNullable<ClusterOptions['program']>
  readonly #lease: ClusterLayout['lease']
  readonly #relays: ClusterLayout['relays']

  private constructor(options: ClusterOptions, { genesis, observers, slots, voterUrls, relays, lease }: ClusterLayout) {
    this.folder = options.folder
    this.genesis = genesis
    this.observers = observers
    this.#slots = slots.map((it) => ({ ...it, child: undefined, started: undefined }))
    this.#voterUrls = voterUrls
    this.#logTo = options.logTo
    this.#program = options.program ?? (() => undefined)
    this.#lease = lease
    this.#relays = relays
  }

  /**
   * Creates the network's files, or reuses the files and data from an earlier run, and assigns ports to every replica.
   */
  static async prepare(options: ClusterOptions): Promise<LocalCluster> {
    return new LocalCluster(options, await prepareCluster(options))
  }

  /** Starts all founding replicas concurrently. @throws EtalonError `cluster/start-failed` */
  async start(): Promise<readonly ClusterReplica[]> {
    return Promise.all(this.genesis.replicas.map(({ id }) => this.startReplica(id)))
  }

  /**
   * Admits the observers by vote if necessary, and starts them. The founding replicas must be running. Resolves once
   * the observers' APIs respond, which may be before they have caught up.
   * @throws EtalonError `cluster/start-failed`, or `org/needs-governance` if `governance` is older than 2.5.0
   */
  async startObservers(): Promise<readonly ClusterReplica[]> {
    await this.admitObservers()
    return Promise.all(this.observers.map(({ id }) => this.startReplica(id)))
  }

  /** Admits the observers by vote if necessary, and returns a height at which all are admitted. @internal */
  async admitObservers(): Promise<Height> {
    const { genesis, observers } = this
    if (observers.length === 0) return 0
    const adminKeys = genesis.replicas.map(({ organization }) => readFileSync(this.adminKeyFile(organization), 'utf8'))
    return admitObservers({ genesis, urls: this.#voterUrls, adminKeys, observers })
  }

  /**
   * Starts one replica, and resolves once its API responds.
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
        const cause = signal ?? `status ${code}`
        if (slot.started !== undefined && slot.started.pid === child.pid) this.onExit?.(slot.started, cause)
        fail(`ended with ${cause}`)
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

  /** Returns the running replicas, excluding observers. */
  running(): readonly ClusterReplica[] {
    return this.#running().filter(({ id }) => !this.#isObserver(id))
  }

  /** Returns the running observers. */
  runningObservers(): readonly ClusterReplica[] {
    return this.#running().filter(({ id }) => this.#isObserver(id))
  }

  #running(): readonly ClusterReplica[] {
    return this.#slots.flatMap(({ child, started }) => (child === undefined || started === undefined ? [] : [started]))
  }

  /**
   * Stops a replica's process, and resolves once it has exited. Uses SIGKILL if requested, or if a graceful shutdown
   * takes more than 15 s.
   */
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
   * Cuts or restores all of a replica's links. Requires `linkDelayMs`, because only relayed links can be cut.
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

  /** Returns the details needed for a proposal to add an organization's replica. */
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

  /** Returns the port on which a replica listens for peers. */
  peerPort(id: number): number {
    const { listen } = JSON.parse(readFileSync(this.#slot(id).configPath, 'utf8')) as NodeConfigFile
    return Number(listen[0]?.split('/').at(-1))
  }

  /** Returns the path of a replica's config file. @internal */
  configFile(id: number): string {
    return this.#slot(id).configPath
  }

  /** Returns the bearer token of an organization's development client. */
  token(organization: string): string {
    return readFileSync(join(this.folder, organization, 'client.token'), 'utf8').trim()
  }

  /** Returns the path of an organization's admin key file. */
  adminKeyFile(organization: string): string {
    return join(this.folder, organization, 'admin.key.json')
  }

  #isObserver(id: number): boolean {
    return this.observers.some((observer) => observer.id === id)
  }

  #slot(id: number): ProcessSlot {
    const slot = this.#slots.find((candidate) => candidate.id === id)
    if (slot === undefined) throw new EtalonError('cluster/no-replica', `no replica ${id}`)
    return slot
  }
}
