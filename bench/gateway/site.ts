import { cpSync, existsSync, mkdtempSync, openSync, readFileSync, renameSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { nativeSuite } from '../../src/base/crypto/native.ts'
import { defined } from '../../src/base/defined.ts'
import { EtalonClient } from '../../src/entries/client.ts'
import { LocalCluster } from '../../src/node/cluster/local-cluster.ts'
import { BenchError } from '../report/bench-error.ts'
import { Database } from './database.ts'
import { hasMosquitto, Mosquitto } from './mosquitto.ts'
import { argumentsAs, GatewayProcess } from './processes.ts'

export const REPLICAS = 4

export type Say = (text: string) => void

export interface SiteOptions {
  readonly postgres?: boolean | undefined
  /** These three are options of the gateway. */
  readonly single?: boolean | undefined
  readonly wait?: string | undefined
  readonly workers?: number | undefined
  /** Paths of modules with further contracts. */
  readonly modules?: readonly string[]
  /** Folder with a copy of what `prepare` made. */
  readonly keep?: string | undefined
}

/** The processes of one run, in a temporary folder. */
export class Site {
  readonly folder: string
  /** The data folder of a gateway without PostgreSQL. */
  readonly data: string
  readonly cluster: LocalCluster
  readonly database: Database | undefined
  readonly gateways: GatewayProcess[] = []
  readonly #options: SiteOptions
  #broker: Mosquitto | undefined

  private constructor(options: SiteOptions, folder: string, cluster: LocalCluster) {
    this.#options = options
    this.folder = folder
    this.data = join(folder, 'state', 'gateway')
    this.cluster = cluster
    this.database = options.postgres === true ? new Database(join(folder, 'postgres.log')) : undefined
  }

  /** Runs a task, and ends all processes. The logs remain if it fails. */
  static async run<T>(options: SiteOptions, say: Say, task: (site: Site) => Promise<T>): Promise<T> {
    const folder = mkdtempSync(join(tmpdir(), 'etalon-bench-gateway-'))
    const state = join(folder, 'state')
    if (options.keep !== undefined && existsSync(options.keep)) cpSync(options.keep, state, { recursive: true })
    const logTo = openSync(join(folder, 'replicas.log'), 'a')
    const network = { folder: join(state, 'network'), replicas: REPLICAS, logTo }
    const cluster = await LocalCluster.prepare({ ...network, ...defined({ modules: options.modules }) })
    const site = new Site(options, folder, cluster)
    let removed = folder
    try {
      await cluster.start()
      await site.database?.addServer()
      return await task(site)
    } catch (error) {
      removed = state
      for (const gateway of site.gateways) say(`log of a gateway: ${site.logOf(gateway).slice(-2_000)}`)
      say(`the logs are in ${folder}`)
      throw error
    } finally {
      await Promise.all(site.gateways.map((gateway) => gateway.stop('SIGKILL')))
      await Promise.all([site.#broker?.kill(), site.database?.remove(), cluster.stop('SIGKILL')])
      rmSync(removed, { recursive: true, force: true })
    }
  }

  /** Runs a task that fills the ledger and the data folder, unless an earlier run has kept them. */
  async prepare(task: () => Promise<void>): Promise<void> {
    const { keep } = this.#options
    if (keep !== undefined && existsSync(keep)) return
    await task()
    if (keep === undefined) return
    await this.cluster.stop()
    rmSync(`${keep}.new`, { recursive: true, force: true })
    cpSync(join(this.folder, 'state'), `${keep}.new`, { recursive: true })
    renameSync(`${keep}.new`, keep)
    await this.cluster.start()
  }

  client(): EtalonClient {
    const urls = this.cluster.running().map(({ url }) => url)
    return new EtalonClient({ genesis: this.cluster.genesis, urls, suite: nativeSuite })
  }

  /** Gateways that are added later subscribe to it. */
  async startBroker(): Promise<Mosquitto> {
    if (!hasMosquitto) throw new BenchError('Mosquitto is not installed; install it, or set MOSQUITTO_BIN')
    this.#broker = await Mosquitto.start(join(this.folder, 'broker'))
    return this.#broker
  }

  /** Returns a further gateway, which is not started yet. */
  addGateway(): GatewayProcess {
    const { single, wait, workers } = this.#options
    const topic = this.database === undefined ? 'meters/#' : '$share/etalon/meters/#'
    const args = [
      ...argumentsAs(this.cluster, 'utility'),
      ...['--data', this.database?.url ?? this.data, '--close-every', '0d'],
      ...(this.#broker === undefined ? [] : ['--mqtt', this.#broker.url, '--topic', topic]),
      ...(single === true ? ['--single'] : []),
      ...(wait === undefined ? [] : ['--wait', wait]),
      ...(workers === undefined ? [] : ['--workers', String(workers)]),
    ]
    const gateway = new GatewayProcess(args, openSync(join(this.folder, `gateway-${this.gateways.length}.log`), 'a'))
    this.gateways.push(gateway)
    return gateway
  }

  logOf(gateway: GatewayProcess): string {
    return readFileSync(join(this.folder, `gateway-${this.gateways.indexOf(gateway)}.log`), 'utf8')
  }
}
