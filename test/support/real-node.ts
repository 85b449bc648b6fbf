import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { nativeSuite } from '../../src/base/crypto/native.js'
import { EtalonClient, parseGenesis } from '../../src/client/index.js'
import { type NodeConfigFile, readConfig } from '../../src/node/config/config.js'
import { createDevelopmentNetwork } from '../../src/node/config/network-files.js'
import { type NodeParts, startNode, type TunedOptions } from '../../src/node/create-node.js'
import { createSigner } from '../../src/node/keys/signer.js'
import { freePorts } from '../../src/node/local-ports.js'
import { silent } from './in-process.js'

/** The files of a network with one replica, and its node in this process, with a real disk and real sockets. */
export class RealNode {
  readonly folder = mkdtempSync(join(tmpdir(), 'etalon-node-'))
  readonly #running: NodeParts[] = []

  static async create(): Promise<RealNode> {
    const files = new RealNode()
    const [p2p = 0, api = 0] = await freePorts(2)
    const folder = join(files.folder, 'network')
    await createDevelopmentNetwork({ folder, replicas: 1, ports: [{ p2p, api }], createdMs: Date.now() })
    // The worker is not compiled when tests run from the sources.
    files.configure({ verifyWorkers: 0 })
    return files
  }

  path(...names: string[]): string {
    return join(this.folder, 'network', 'nmi', ...names)
  }

  get genesisPath(): string {
    return join(this.folder, 'network', 'genesis.json')
  }

  config(): NodeConfigFile {
    return JSON.parse(readFileSync(this.path('config.json'), 'utf8')) as NodeConfigFile
  }

  configure(changes: Readonly<Record<string, unknown>>): void {
    writeFileSync(this.path('config.json'), JSON.stringify({ ...this.config(), ...changes }))
  }

  async start(options: Partial<TunedOptions> = {}): Promise<NodeParts> {
    const node = await startNode(readConfig(this.path('config.json')), { logger: silent, ...options })
    this.#running.push(node)
    return node
  }

  async stop(): Promise<void> {
    await Promise.all(this.#running.splice(0).map((node) => node.stop()))
  }

  client(node: NodeParts): EtalonClient {
    const key = JSON.parse(readFileSync(this.path('admin.key.json'), 'utf8')) as { seed: string; publicKey: string }
    const { sign } = createSigner(Buffer.from(key.seed, 'hex'))
    const identity = {
      organization: 'nmi',
      signer: { keyType: 'ed25519' as const, publicKey: key.publicKey, sign },
    }
    const genesis = parseGenesis(readFileSync(this.genesisPath, 'utf8'))
    return new EtalonClient({ genesis, urls: [node.url], identity, suite: nativeSuite, timeoutMs: 200_000 })
  }

  async append(node: NodeParts, payload: string) {
    return this.client(node).submit('logbook', 'append', { category: 'c', subject: 's', payload })
  }

  async close(): Promise<void> {
    await this.stop()
    rmSync(this.folder, { recursive: true, force: true })
  }
}
