import { mkdtempSync, openSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
// The compiled program as it is installed. `npm test` compiles it before it runs the tests.
import { type ClusterOptions, LocalCluster } from '../../dist/src/node/local-cluster.js'
import { nativeSuite } from '../../src/base/crypto/native.js'
import { EtalonClient, type Identity } from '../../src/client/index.js'
import { createSigner } from '../../src/node/keys/signer.js'
import { backoff } from './backoff.js'
import { NodeCluster } from './node-cluster.js'

const LOG_TAIL_LENGTH = 4_000
/** Shorter than the timeout of a test, so that a test reports what it waited for. */
export const WAIT_MS_MAX = 200_000

/** The fields of GET /v1/status that tests use. */
export interface StatusDocument {
  readonly replica: number
  readonly view: number
  readonly regency: number
  readonly phase: string
  readonly leader: number
  readonly executed: number
  readonly finalized: number
  /** Height of the first stored block. 1 if no block was pruned. */
  readonly oldest: number
  readonly health: string
  readonly problem?: string
}

/** The response of GET /v1/blocks/:height. */
export interface BlockDocument {
  readonly timeMs: number
  readonly height: number
  readonly hash: string
  readonly previous: string
  readonly proof: { readonly certificate: { readonly signatures: readonly { readonly replica: number }[] } }
  readonly receipts: readonly { readonly transaction: string; readonly status: string }[]
}

/** The replicas of one test, with their folder and their log. */
abstract class Replicas<Cluster extends LocalCluster | NodeCluster> {
  readonly cluster: Cluster
  readonly #folder: string

  protected constructor(cluster: Cluster, folder: string) {
    this.cluster = cluster
    this.#folder = folder
  }

  /** @param api further fields of `api` in the config of each replica */
  protected async launch(api: object): Promise<this> {
    for (const { organization } of this.cluster.genesis.replicas) {
      const path = join(this.cluster.folder, organization, 'config.json')
      const config = JSON.parse(readFileSync(path, 'utf8')) as { readonly api: object }
      writeFileSync(path, JSON.stringify({ ...config, api: { ...config.api, ...api } }))
    }
    try {
      await this.cluster.start()
    } catch (error) {
      await this.close(true)
      throw error
    }
    return this
  }

  /** Ends every replica and removes the folder. Prints the end of the log if the test failed. */
  async close(failed: boolean): Promise<void> {
    if (failed) {
      const statuses = await Promise.allSettled(this.cluster.running().map(({ id }) => this.status(id)))
      const shown = statuses.map((status) => JSON.stringify(status.status === 'fulfilled' ? status.value : 'no answer'))
      process.stderr.write(`replicas:\n${shown.join('\n')}\nend of their log:\n${this.logTail()}\n`)
    }
    await this.cluster.stop('SIGKILL')
    rmSync(this.#folder, { recursive: true, force: true })
  }

  logTail(): string {
    return readFileSync(join(this.#folder, 'replicas.log'), 'utf8').slice(-LOG_TAIL_LENGTH)
  }

  url(id: number): string {
    const replica = this.cluster.running().find((running) => running.id === id)
    if (replica === undefined) throw new Error(`replica ${id} is not running`)
    return replica.url
  }

  /** Identity of the administrator of the organization that operates a replica. */
  identity(id: number): Identity {
    return adminIdentity(this.cluster, id)
  }

  /** A client that contacts only one replica, by default for the organization that operates it. */
  client(id: number, organization = id): EtalonClient {
    const { genesis } = this.cluster
    const identity = this.identity(organization)
    return new EtalonClient({ genesis, urls: [this.url(id)], identity, suite: nativeSuite, timeoutMs: WAIT_MS_MAX })
  }

  status(id: number): Promise<StatusDocument> {
    return this.#get(id, '/v1/status')
  }

  block(id: number, height: number): Promise<BlockDocument> {
    return this.#get(id, `/v1/blocks/${height}`)
  }

  async evidence(id: number): Promise<readonly unknown[]> {
    return (await this.#get<{ readonly evidence: readonly unknown[] }>(id, '/v1/evidence')).evidence
  }

  async #get<T>(id: number, path: string): Promise<T> {
    const response = await fetch(`${this.url(id)}${path}`, { signal: AbortSignal.timeout(WAIT_MS_MAX) })
    if (!response.ok) throw new Error(`replica ${id}: ${path} gives ${response.status} ${await response.text()}`)
    return (await response.json()) as T
  }

  /** Highest final height of the running replicas. */
  async height(): Promise<number> {
    const statuses = await Promise.all(this.cluster.running().map(({ id }) => this.status(id)))
    return Math.max(...statuses.map(({ finalized }) => finalized))
  }

  /** Waits until a height is final at the replica. */
  async reaches(id: number, height: number): Promise<void> {
    await eventually(async () => (await this.status(id)).finalized >= height, `replica ${id} at height ${height}`)
  }
}

function newFolder(): { readonly folder: string; readonly logTo: number } {
  const folder = mkdtempSync(join(tmpdir(), 'etalon-process-'))
  return { folder, logTo: openSync(join(folder, 'replicas.log'), 'a') }
}

/** Replicas in processes of their own, for tests that kill or pause them, or that are about the program. */
export class Processes extends Replicas<LocalCluster> {
  static async start(replicas: number, options: Partial<ClusterOptions> = {}, api: object = {}): Promise<Processes> {
    const place = newFolder()
    return new Processes(await LocalCluster.prepare({ ...place, replicas, ...options }), place.folder).launch(api)
  }

  override close(failed: boolean): Promise<void> {
    for (const { id } of this.cluster.running()) this.cluster.signal(id, 'SIGCONT')
    return super.close(failed)
  }
}

/** Replicas in the process of the test, for tests that only need a network. */
export class Nodes extends Replicas<NodeCluster> {
  static async start(replicas: number, options: Partial<ClusterOptions> = {}, api: object = {}): Promise<Nodes> {
    const place = newFolder()
    return new Nodes(await NodeCluster.prepare({ ...place, replicas, ...options }), place.folder).launch(api)
  }
}

function adminIdentity(cluster: LocalCluster | NodeCluster, id: number): Identity {
  const organization = cluster.genesis.organizations[id]?.id ?? ''
  const file = JSON.parse(readFileSync(cluster.adminKeyFile(organization), 'utf8')) as {
    readonly seed: string
    readonly publicKey: string
  }
  const { sign } = createSigner(Buffer.from(file.seed, 'hex'))
  return { organization, signer: { keyType: 'ed25519', publicKey: file.publicKey, sign } }
}

/** Polls until a condition holds. A rejected promise counts as false. */
export async function eventually(condition: () => boolean | Promise<boolean>, what: string): Promise<void> {
  const end = Date.now() + WAIT_MS_MAX
  const pause = backoff(20)
  let last: unknown
  for (;;) {
    try {
      if (await condition()) return
      last = undefined
    } catch (error) {
      last = error
    }
    if (Date.now() > end) throw new Error(`waited ${WAIT_MS_MAX} ms in vain: ${what}`, { cause: last })
    await pause()
  }
}
