import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { nativeSuite } from '../../src/base/crypto/native.js'
import { encodeCall, type Identity } from '../../src/client/index.js'
import type { CoreTimings } from '../../src/consensus/index.js'
import { type NodeConfigFile, readConfig } from '../../src/node/config/config.js'
import { createDevelopmentNetwork, type MemberKeyFile } from '../../src/node/config/network-files.js'
import { type NodeParts, startNode, type TunedOptions } from '../../src/node/create-node.js'
import { createSigner } from '../../src/node/keys/signer.js'
import { freePorts } from '../../src/node/local-ports.js'
import { markerOf } from '../../src/node/startup/starts.js'
import { validityMs } from '../../src/protocol/codec/genesis.js'
import type { Logger } from '../../src/protocol/ports.js'
import type { Outcome } from '../../src/replica/index.js'
import { silent } from './in-process.js'

/** Nodes of one network in this process, with real disks and sockets. */
export class RealNetwork {
  readonly folder = mkdtempSync(join(tmpdir(), 'etalon-network-'))
  readonly #running = new Map<string, NodeParts>()
  #configs: readonly string[] = []

  readonly #timings: Partial<CoreTimings>

  private constructor(timings: Partial<CoreTimings>) {
    this.#timings = timings
  }

  static async create(replicas: number, timings: Partial<CoreTimings> = {}): Promise<RealNetwork> {
    const network = new RealNetwork(timings)
    const free = await freePorts(2 * replicas)
    const ports = Array.from({ length: replicas }, (_, i) => ({ p2p: free[2 * i] ?? 0, api: free[2 * i + 1] ?? 0 }))
    const folder = join(network.folder, 'network')
    const made = await createDevelopmentNetwork({
      folder,
      replicas,
      ports,
      createdMs: Date.now(),
      // Gives transactions the client's full validity period, which a slow machine needs.
      parameters: { dedupWindowMs: 600_000 },
    })
    network.#configs = made.replicas.map(({ config }) => config)
    // The worker is not compiled when tests run from the sources.
    for (const id of network.#configs.keys()) network.configure(id, { verifyWorkers: 0 })
    return network
  }

  #path(id: number): string {
    const config = this.#configs[id]
    if (config === undefined) throw new Error(`no replica ${id}`)
    return config
  }

  #config(id: number): NodeConfigFile {
    return JSON.parse(readFileSync(this.#path(id), 'utf8')) as NodeConfigFile
  }

  configure(id: number, changes: Readonly<Record<string, unknown>>, path = this.#path(id)): void {
    writeFileSync(path, JSON.stringify({ ...this.#config(id), ...changes }))
  }

  get(id: number): NodeParts {
    const node = this.#running.get(String(id))
    if (node === undefined) throw new Error(`replica ${id} is not running`)
    return node
  }

  async start(id: number, logger: Partial<Logger> = {}, options: Partial<TunedOptions> = {}): Promise<NodeParts> {
    const node = await startNode(readConfig(this.#path(id)), {
      logger: { ...silent, ...logger },
      timings: this.#timings,
      ...options,
    })
    this.#running.set(String(id), node)
    return node
  }

  /** A second process with the key of a replica, on a copy of its data folder. */
  async startTwin(id: number): Promise<NodeParts> {
    const [p2p = 0, api = 0] = await freePorts(2)
    this.copyData(id, 'data-of-the-twin')
    const path = join(this.#path(id), '..', 'config-of-the-twin.json')
    const listen = [`/ip4/127.0.0.1/tcp/${p2p}`]
    // With the address that the others know, it would find the first process and refuse to start.
    const peers = { [id]: listen }
    this.configure(id, { data: 'data-of-the-twin', listen, peers, api: { host: '127.0.0.1', port: api } }, path)
    const node = await startNode(readConfig(path), { logger: silent })
    this.#running.set(`twin of ${id}`, node)
    return node
  }

  async stop(id: number): Promise<void> {
    const node = this.#running.get(String(id))
    this.#running.delete(String(id))
    await node?.stop()
  }

  async stopTwin(id: number): Promise<void> {
    const node = this.#running.get(`twin of ${id}`)
    this.#running.delete(`twin of ${id}`)
    await node?.stop()
  }

  /** Copies the data folder as a nightly backup would. The replica may be running. */
  copyData(id: number, to: string): void {
    const data = readConfig(this.#path(id)).data
    cpSync(data, join(this.#path(id), '..', to), { recursive: true })
  }

  /** Replaces the data folder of a stopped replica with a copy. The count of starts is as old, so it tells nothing. */
  restoreData(id: number, from: string): void {
    const { data, keys } = readConfig(this.#path(id))
    rmSync(data, { recursive: true })
    cpSync(join(this.#path(id), '..', from), data, { recursive: true })
    cpSync(join(data, 'starts'), markerOf({ keys }))
  }

  /** The admin of the organization that operates a replica. */
  identity(id: number): Identity {
    const key = JSON.parse(readFileSync(join(this.#path(id), '..', 'admin.key.json'), 'utf8')) as MemberKeyFile
    const { organization, publicKey } = key
    const { sign } = createSigner(Buffer.from(key.seed, 'hex'))
    return { organization, signer: { keyType: 'ed25519', publicKey, sign } }
  }

  /** Submits a log entry through a replica. @returns the height of its block */
  async append(id: number, payload: string): Promise<number> {
    const { replica, context } = this.get(id)
    const validUntilMs = Date.now() + validityMs(context.genesis.parameters, 300_000)
    const args = { category: 'c', subject: 's', payload }
    const call = { contract: 'logbook', method: 'append', args, validUntilMs }
    const { bytes } = await encodeCall(
      { networkId: context.networkId, sha256: nativeSuite.sha256 },
      this.identity(id),
      call,
    )
    const outcome = await new Promise<Outcome>((resolve) => replica.submit(bytes, {}, resolve))
    if (outcome.kind === 'refused') throw new Error(`${outcome.code}: ${outcome.detail}`)
    return outcome.block.sealed.header.height
  }

  async close(): Promise<void> {
    await Promise.all([...this.#running.values()].map((node) => node.stop()))
    rmSync(this.folder, { recursive: true, force: true })
  }
}
