import { closeSync, mkdirSync, openSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { compiledFile } from '../../../src/base/compiled-file.ts'
import { readMemberKey } from '../../../src/entries/client.ts'
import type { NodeStatus } from '../../../src/node/api/responses.ts'
import { type ClusterReplica, LocalCluster } from '../../../src/node/cluster/local-cluster.ts'
import { Load } from '../clients.ts'

export const IDS = [0, 1, 2, 3] as const
/** Short, so that the history has blocks inside and outside of it, ms. */
const DEDUP_WINDOW_MS = 6_000
/** Long, because a machine can be slow, ms. */
const WAIT_MS = 180_000

export async function waitFor(what: string, isDone: () => boolean | Promise<boolean>): Promise<void> {
  for (const startedMs = performance.now(); !(await isDone()); await setTimeout(200)) {
    if (performance.now() - startedMs > WAIT_MS) throw new Error(`timed out waiting for ${what}`)
  }
}

/** Four replica processes in one folder. */
export class Site {
  readonly cluster: LocalCluster
  readonly #log: number

  private constructor(cluster: LocalCluster, log: number) {
    this.cluster = cluster
    this.#log = log
  }

  static async prepare(folder: string): Promise<Site> {
    mkdirSync(folder, { recursive: true })
    const log = openSync(join(folder, 'log'), 'w')
    const cluster = await LocalCluster.prepare({
      folder: join(folder, 'network'),
      replicas: IDS.length,
      logTo: log,
      parameters: { dedupWindowMs: DEDUP_WINDOW_MS },
      program: () => ({ path: compiledFile('bench/chaos/disks/replica.js'), args: ['start'] }),
      config: { logLevel: 'info', verifyWorkers: 0 },
    })
    return new Site(cluster, log)
  }

  path(id: number, ...names: readonly string[]): string {
    return join(this.cluster.folder, this.cluster.genesis.organizations[id]?.id ?? '', ...names)
  }

  process(id: number): ClusterReplica | undefined {
    return this.cluster.running().find((replica) => replica.id === id)
  }

  startLoad(clientsEach: number): Load {
    const targets = this.cluster.running().flatMap(({ url, organization }) => {
      const identity = readMemberKey(readFileSync(this.cluster.adminKeyFile(organization), 'utf8'))
      return identity === undefined ? [] : { url, identity }
    })
    return new Load(this.cluster.genesis, targets, clientsEach)
  }

  /** Returns nothing if the replica does not answer. */
  async get<T>(id: number, path: string): Promise<(T & { readonly code?: string }) | undefined> {
    try {
      const response = await fetch(`${this.process(id)?.url}/v1/${path}`, { signal: AbortSignal.timeout(10_000) })
      return (await response.json()) as T & { readonly code?: string }
    } catch {
      return undefined
    }
  }

  status(id: number): Promise<Partial<NodeStatus> | undefined> {
    return this.get(id, 'status')
  }

  /** Waits until each replica has compacted its databases, or died of it. */
  async compact(ids: readonly number[]): Promise<void> {
    const count = (pid: number): number =>
      readFileSync(join(this.cluster.folder, '../log'), 'utf8').split(`compacted ${pid}\n`).length
    for (const id of ids) {
      const pid = this.process(id)?.pid
      if (pid === undefined) continue
      const before = count(pid)
      process.kill(pid, 'SIGUSR2')
      await waitFor('a compaction', () => this.process(id)?.pid !== pid || count(pid) > before)
    }
  }

  async close(): Promise<void> {
    await this.cluster.stop('SIGKILL')
    closeSync(this.#log)
  }
}
