import { cpSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { nativeSuite } from '../../src/base/crypto/native.js'
import { EtalonClient } from '../../src/client/index.js'
import { readConfig } from '../../src/node/config/config.js'
import { LiveOptions } from '../../src/node/config/live-options.js'
import { type NodeParts, startNode } from '../../src/node/create-node.js'
import { freePorts } from '../../src/node/local-ports.js'
import { inProcess } from '../cli/support.js'
import { silent, until } from './in-process.js'
import { VOTERS } from './observed-network.js'
import { RealNetwork } from './real-network.js'

/** Four voters and an admitted observer in this process, with real disks and sockets. */
export class RealObserver {
  readonly network: RealNetwork
  readonly url: string
  readonly warnings: string[] = []
  node: NodeParts | undefined
  #forwardTo: readonly string[] = []
  #live: LiveOptions | undefined
  readonly #logger = { ...silent, level: 'warn', warn: (_: object, text: string) => void this.warnings.push(text) }

  private constructor(network: RealNetwork, port: number) {
    this.network = network
    this.url = `http://127.0.0.1:${port}`
  }

  static async create() {
    const network = await RealNetwork.create(4)
    await Promise.all(VOTERS.map((id) => network.start(id)))
    const [port = 0] = await freePorts(1)
    const made = new RealObserver(network, port)
    await inProcess('init', 'observer', '--organization', 'nmi', '--api-port', String(port), '--out', made.path())
    cpSync(join(network.folder, 'network', 'genesis.json'), made.path('genesis.json'))
    const access = ['--url', network.get(0).url, '--genesis', made.path('genesis.json')]
    const key = ['--key', join(network.folder, 'network', 'nmi', 'admin.key.json')]
    await inProcess('org', 'propose', 'add-observer', made.path('public.json'), ...access, ...key)
    for (const id of [0, 1, 2])
      await made.client(made.voters, id).submit('governance', 'vote', { proposal: 0, approve: true })
    return made
  }

  get voters() {
    return VOTERS.map((id) => this.network.get(id).url)
  }

  path(...names: string[]) {
    return join(this.network.folder, 'observer', ...names)
  }

  /** Like `launch`, but waits until the observer has caught up. */
  async start(forwardTo: readonly string[]) {
    const node = await this.launch(forwardTo)
    await until(() => node.replica.status().observer?.lagMs === 0, 'the observer keeps up')
    return node
  }

  /** Starts the observer, unless it already runs with these addresses. */
  async launch(forwardTo: readonly string[]) {
    if (this.node !== undefined && String(forwardTo) === String(this.#forwardTo)) return this.node
    await this.node?.stop()
    const config = readConfig(this.#configure(forwardTo))
    this.#live = new LiveOptions(config)
    this.node = await startNode(config, { logger: this.#logger, live: this.#live })
    return this.node
  }

  /** Changes the addresses of the running observer. */
  reload(forwardTo: readonly string[]) {
    this.#live?.reload(this.#configure(forwardTo), this.#logger)
  }

  #configure(forwardTo: readonly string[]) {
    this.#forwardTo = forwardTo
    const path = this.path('config.json')
    const config = JSON.parse(readFileSync(path, 'utf8'))
    writeFileSync(path, JSON.stringify({ ...config, verifyWorkers: 0, observer: { forwardTo } }))
    return path
  }

  client(urls = [this.url], admin = 0) {
    const { genesis } = this.network.get(0).context
    return new EtalonClient({ genesis, urls, identity: this.network.identity(admin), suite: nativeSuite })
  }

  async close() {
    await this.node?.stop()
    await this.network.close()
  }
}
