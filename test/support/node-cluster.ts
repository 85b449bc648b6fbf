import { writeSync } from 'node:fs'
import { join } from 'node:path'
import { readConfig } from '../../src/node/config/config.js'
import { type NodeParts, startNode } from '../../src/node/create-node.js'
import { type ClusterOptions, type ClusterReplica, LocalCluster } from '../../src/node/local-cluster.js'
import type { Logger } from '../../src/protocol/ports.js'
import type { Genesis } from '../../src/protocol/types/index.js'

/**
 * The network of a `LocalCluster`, with the same files, disks and sockets, whose nodes run in this process. A node starts
 * in a tenth of the time of a process. It cannot be killed or paused, and whatever blocks this process blocks it too.
 */
export class NodeCluster {
  readonly folder: string
  readonly genesis: Genesis
  readonly #files: LocalCluster
  readonly #logTo: number | undefined
  readonly #nodes = new Map<number, { readonly node: NodeParts; readonly replica: ClusterReplica }>()

  private constructor(files: LocalCluster, logTo: number | undefined) {
    this.folder = files.folder
    this.genesis = files.genesis
    this.#files = files
    this.#logTo = logTo
  }

  static async prepare(options: ClusterOptions): Promise<NodeCluster> {
    const files = await LocalCluster.prepare({ ...options, config: { verifyWorkers: 0, ...options.config } })
    return new NodeCluster(files, options.logTo)
  }

  start(): Promise<readonly ClusterReplica[]> {
    return Promise.all(this.genesis.replicas.map(({ id }) => this.startReplica(id)))
  }

  async startReplica(id: number): Promise<ClusterReplica> {
    const organization = this.genesis.organizations[id]?.id ?? ''
    const config = readConfig(join(this.folder, organization, 'config.json'))
    const node = await startNode(config, { logger: this.#logger(id) })
    const finalizedAtStart = node.replica.status().finalized
    const replica = { id, organization, url: node.url, pid: process.pid, finalizedAtStart }
    this.#nodes.set(id, { node, replica })
    return replica
  }

  running(): readonly ClusterReplica[] {
    return [...this.#nodes.values()].map(({ replica }) => replica).sort((a, b) => a.id - b.id)
  }

  async stopReplica(id: number): Promise<void> {
    const running = this.#nodes.get(id)
    this.#nodes.delete(id)
    await running?.node.stop()
  }

  async stop(): Promise<void> {
    await Promise.all(this.running().map(({ id }) => this.stopReplica(id)))
  }

  adminKeyFile(organization: string): string {
    return this.#files.adminKeyFile(organization)
  }

  #logger(replica: number): Logger {
    const write = (fields: object, message: string): void => {
      if (this.#logTo !== undefined) writeSync(this.#logTo, `${JSON.stringify({ replica, message, ...fields })}\n`)
    }
    return { debug: () => undefined, info: () => undefined, warn: write, error: write }
  }
}
