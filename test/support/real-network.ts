import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { nativeSuite } from '../../src/base/crypto/native.ts'
import { EtalonClient, type Identity } from '../../src/entries/client.ts'
import { type ClusterOptions, LocalCluster } from '../../src/node/cluster/local-cluster.ts'
import { admitObservers } from '../../src/node/cluster/local-observers.ts'
import { freePorts } from '../../src/node/cluster/local-ports.ts'
import type { MemberKeyFile } from '../../src/node/config/network-files.ts'
import { createObserver } from '../../src/node/config/observer-files.ts'
import { readReplicaKeys } from '../../src/node/keys/keystore.ts'
import { publicPartOfReplica } from '../../src/node/keys/replica-part.ts'
import { createSigner } from '../../src/node/keys/signer.ts'
import type { Genesis } from '../../src/protocol/types/index.ts'
import { WAIT_MS_MAX } from './eventually.ts'
import { type ConfigChanges, etalonStart, RealNode } from './real-node.ts'

const LOG_TAIL_LENGTH = 2_000

/** Gives transactions the client's full validity period, which a slow machine needs. */
export const LONG_VALIDITY = { parameters: { dedupWindowMs: 600_000 } }

export const addressAt = (port: number | undefined): string => `/ip4/127.0.0.1/tcp/${port}`
export const publicPartOf = (node: RealNode) => publicPartOfReplica(readReplicaKeys(node.path('keys.json')))

export interface NetworkOptions extends Pick<ClusterOptions, 'organizations' | 'parameters' | 'modules' | 'contracts'> {
  /** By default a temporary one. A network that is already in it keeps its files and data, and gets new ports. */
  readonly folder?: string
  /** Whether `start` runs the nodes as child processes, for tests that kill or pause them, or that are about the program. */
  readonly processes?: boolean
  /** Options of every node. The founders' configs list each other in `peers`, unless this removes it. */
  readonly config?: ConfigChanges
  /** Further fields of `api` in the founders' configs. */
  readonly api?: object
  /** The class that writes the founders' files, to use that of a release. */
  readonly founder?: typeof LocalCluster
}

/**
 * A network of nodes with real disks and sockets, in this process or in child processes.
 * @example
 * const network = await RealNetwork.start(4)
 * onTestFinished(() => network.close())
 * await network.stop(3)
 * const { height } = await network.node(0).append('without replica 3')
 * await network.start(3)
 * await network.node(3).reaches(height)
 */
export class RealNetwork {
  readonly folder: string
  readonly genesis: Genesis
  readonly genesisPath: string
  /** One for each organization, followed by those that were added. */
  readonly nodes: RealNode[] = []
  readonly #files: LocalCluster
  readonly #options: NetworkOptions

  constructor(files: LocalCluster, options: NetworkOptions) {
    this.folder = files.folder
    this.genesis = files.genesis
    this.genesisPath = join(files.folder, 'genesis.json')
    this.#files = files
    this.#options = options
    for (const { id } of this.genesis.organizations) {
      const node = this.add(join(this.folder, id, 'config.json'), id)
      node.configure({ api: { ...node.config().api, ...options.api } })
    }
  }

  /** Writes the files of a network, as `etalon up` does, and starts nothing. */
  static async found<Network extends RealNetwork>(
    this: new (
      files: LocalCluster,
      options: NetworkOptions,
    ) => Network,
    replicas: number,
    options: NetworkOptions = {},
  ): Promise<Network> {
    const { founder = LocalCluster, folder = mkdtempSync(join(tmpdir(), 'etalon-network-')) } = options
    return new this(await founder.prepare({ ...options, config: {}, folder, replicas }), options)
  }

  /** Founds a network, starts its voters, and waits until each one answers reads. */
  static async start(replicas: number, options: NetworkOptions = {}): Promise<RealNetwork> {
    const network = await RealNetwork.found(replicas, options)
    try {
      await network.start()
      // A voter counts as cut off until it hears its peers, and on a busy machine for longer than a read waits.
      for (const node of replicas > 1 ? network.running() : [])
        await node.until(({ stale }) => stale === undefined, 'hears its peers')
    } catch (error) {
      await network.close(true)
      throw error
    }
    return network
  }

  /** Takes charge of a node whose files exist. */
  add(configPath: string, organization: string): RealNode {
    const { processes, config } = this.#options
    const node = new RealNode(this, configPath, organization)
    if (processes) node.program = etalonStart()
    // The worker is not compiled when tests run from the sources.
    this.nodes.push(node.configure({ ...(processes ? {} : { verifyWorkers: 0 }), ...config }))
    return node
  }

  /** Writes the files of an observer. It can join after `admit`. */
  async addObserver(): Promise<RealNode> {
    const { organization } = this.node(0)
    return this.add(await this.#createFiles(organization), organization)
  }

  /** Writes the files of a voter with new keys, a new number and a new address. It can join after a vote. */
  async addVoter(organization: string): Promise<RealNode> {
    const path = await this.#createFiles(organization)
    const replica = this.nodes.filter((node) => node.config().observer === undefined).length
    const listen = (await freePorts(1)).map(addressAt)
    new RealNode(this, path, organization).configure({ replica, listen, observer: undefined })
    return this.add(path, organization)
  }

  async #createFiles(organization: string): Promise<string> {
    const [port = 0] = await freePorts(1)
    const api = { host: '127.0.0.1', port, reads: 'open' } as const
    const settings = { organization, api, observer: {}, genesis: '../genesis.json' }
    return (await createObserver(join(this.folder, `node-${this.nodes.length}`), settings)).config
  }

  /** Lets the founders vote for an observer. */
  async admit(observer: RealNode): Promise<void> {
    const { genesis } = this
    const adminKeys = genesis.replicas.map(({ organization }) => readFileSync(this.adminKeyFile(organization), 'utf8'))
    const observers = [{ organization: observer.organization, ...(await publicPartOf(observer)) }]
    await admitObservers({ genesis, urls: this.urls(), adminKeys, observers })
  }

  node(id: number): RealNode {
    const node = this.nodes.find((it) => it.id === id)
    if (node === undefined) throw new Error(`no replica ${id}`)
    return node
  }

  running(): readonly RealNode[] {
    return this.nodes.filter(({ isRunning }) => isRunning)
  }

  /** Returns the API addresses of the running voters. */
  urls(): string[] {
    return this.running().flatMap((node) => (node.config().observer === undefined ? node.url : []))
  }

  /** Starts some nodes, by default the founders. */
  async start(...ids: number[]): Promise<void> {
    const nodes = (ids.length > 0 ? ids : this.genesis.replicas.map(({ id }) => id)).map((id) => this.node(id))
    await Promise.all(nodes.map((node) => (node.program === undefined ? node.start() : node.spawn(node.program))))
  }

  /** Stops some nodes in order, by default all. */
  stop(...ids: number[]): Promise<void> {
    return this.#stop(ids, 'SIGTERM')
  }

  /** Kills some child processes, by default all. */
  kill(...ids: number[]): Promise<void> {
    return this.#stop(ids, 'SIGKILL')
  }

  async #stop(ids: number[], signal: 'SIGTERM' | 'SIGKILL'): Promise<void> {
    await Promise.all((ids.length > 0 ? ids.map((id) => this.node(id)) : this.nodes).map((node) => node.stop(signal)))
  }

  adminKeyFile(organization: string): string {
    return this.#files.adminKeyFile(organization)
  }

  token(organization: string): string {
    return this.#files.token(organization)
  }

  /** Returns what a proposal needs to add the replica of an organization that has none in the genesis. */
  publicInfo(id: number) {
    return this.#files.publicInfo(id)
  }

  /** Returns the admin of an organization, given its id or its position in the genesis. */
  identity(of: number | string): Identity {
    const path = this.adminKeyFile(typeof of === 'string' ? of : this.node(of).organization)
    const { organization, publicKey, seed } = JSON.parse(readFileSync(path, 'utf8')) as MemberKeyFile
    return {
      organization,
      signer: { keyType: 'ed25519', publicKey, sign: createSigner(Buffer.from(seed, 'hex')).sign },
    }
  }

  /**
   * Returns the client of an admin.
   * @param at the only node that it contacts, or API addresses
   * @param organization by default the one that operates that node, or else the first
   */
  client(at: number | readonly string[] = this.urls(), organization?: number | string, timeoutMs = WAIT_MS_MAX) {
    const node = typeof at === 'number' ? this.node(at) : undefined
    const urls = node === undefined ? (at as readonly string[]) : [node.url]
    const identity = this.identity(organization ?? node?.organization ?? 0)
    return new EtalonClient({ genesis: this.genesis, urls, identity, suite: nativeSuite, timeoutMs })
  }

  /** Returns the highest final height of the running nodes. */
  async height(): Promise<number> {
    const statuses = await Promise.all(this.running().map((node) => node.status()))
    return Math.max(...statuses.map(({ finalized }) => finalized))
  }

  /** Ends every node, and removes a temporary folder. After a failure, it first prints their statuses and logs. */
  async close(hasFailed = false): Promise<void> {
    for (const node of hasFailed ? this.nodes : []) {
      node.child?.kill('SIGCONT')
      const status = node.isRunning ? JSON.stringify(await node.status().catch(String)) : 'stopped'
      process.stderr.write(`== replica ${node.id}: ${status}\n${node.log.slice(-LOG_TAIL_LENGTH)}\n`)
    }
    await this.kill()
    if (this.#options.folder === undefined) rmSync(this.folder, { recursive: true, force: true })
  }
}

/** Founds a network with one voter, and returns that node, which has not started. */
export const soleNode = async ({ parameters }: Pick<NetworkOptions, 'parameters'> = {}): Promise<RealNode> =>
  (await RealNetwork.found(1, { parameters, config: { peers: undefined } })).node(0)
