import type { ChildProcess } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync, mkdtempSync, openSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { cpus, release, tmpdir, totalmem, type } from 'node:os'
import { dirname, join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { nativeSuite } from '../../base/crypto/native.js'
import { EtalonError } from '../../base/errors.js'
import { RELEASE } from '../../base/release.js'
import { askReplica } from '../../client/ask.js'
import { EtalonClient, parseGenesis } from '../../client/index.js'
import type { NodeConfigFile } from '../../node/config/config.js'
import { verifyWorkersDefault } from '../../node/config/config-defaults.js'
import { forkReplica } from '../../node/fork-replica.js'
import { startLinkRelay } from '../../node/link-relay.js'
import { freePorts } from '../../node/local-cluster.js'
import { usableCores } from '../../node/machine/cgroup.js'
import { type Comparison, compare } from '../operations/compare-replicas.js'
import { Load, USUAL_CLIENTS, type Workload } from './load.js'
import type { LoadResult } from './measurement.js'
import { processUsage } from './process-usage.js'
import { VerifyProbe } from './verify-probe.js'
import {
  fleetWorkload,
  ORDERING_CONTRACT,
  randomText,
  type Senders,
  textWorkload,
  type WORKLOADS,
} from './workloads.js'

export interface Machine {
  readonly etalon: string
  readonly node: string
  readonly system: string
  readonly processor: string
  readonly cores: number
  readonly memoryGiB: number
}

export interface Endpoint {
  readonly address: string
  readonly port: number
}

export interface ReplicasOrder {
  readonly genesis: string
  readonly replicas: readonly { readonly config: NodeConfigFile; readonly keys: string }[]
  /** Where each replica of the network listens for the others. */
  readonly peers: readonly Endpoint[]
  readonly delayMs: number
}

export interface LoadOrder {
  readonly genesis: string
  readonly replicas: readonly { readonly organization: string; readonly url: string; readonly token: string }[]
  readonly auth: Senders['auth']
  readonly workload: (typeof WORKLOADS)[number]
  readonly payloadBytes: number
  /** This generator's part of the fleet. */
  readonly meters: { readonly first: number; readonly meters: number }
}

/** A closed loop of clients, or an open loop with a rate. */
export type Demand = { readonly clients: number } | { readonly rate: number }

export interface Usage {
  /** CPU time of the replicas of one machine, and of an Ed25519 verification on it. */
  readonly cpuMicros: number
  readonly verifyMicros: number
  /** Peak memory of the largest replica. */
  readonly rssMiB: number
}

const START_TIMEOUT_MS = 180_000
const LOG_TAIL_CHARACTERS = 1_000
/** The last part of a warm-up already has the measured load, ms. */
const SETTLE_MS = 2_000

/** Runs the replicas or a load generator of one run on one machine. The command calls its methods through `Host`. */
export class Agent {
  readonly #folder = mkdtempSync(join(tmpdir(), 'etalon-bench-'))
  readonly #replicas = new Map<number, ChildProcess>()
  #load: Load | undefined
  /** CPU time of the measured time that the running replicas do not report: negative at first. */
  #cpuOffsetMicros = 0
  #probe: VerifyProbe | undefined

  /** Describes this machine. The address is the one at which ssh reached it. */
  hello(): { readonly machine: Machine; readonly address: string | undefined; readonly nowMs: number } {
    const machine = {
      etalon: RELEASE,
      node: process.versions.node,
      system: `${type()} ${release()}`,
      processor: cpus()[0]?.model ?? 'unknown',
      cores: usableCores(),
      memoryGiB: Math.round(totalmem() / 2 ** 30),
    }
    return { machine, address: process.env.SSH_CONNECTION?.split(' ')[2], nowMs: Date.now() }
  }

  ports(count: number): Promise<readonly number[]> {
    return freePorts(count)
  }

  async startReplicas({ genesis, replicas, peers, delayMs }: ReplicasOrder): Promise<void> {
    writeFileSync(join(this.#folder, 'genesis.json'), genesis)
    const delayed = async ({ address, port }: Endpoint): Promise<Endpoint> => {
      const relay = await startLinkRelay(port, delayMs, address)
      return { address: '127.0.0.1', port: relay.port }
    }
    const reached = delayMs === 0 ? peers : await Promise.all(peers.map(delayed))
    const local = {
      peers: Object.fromEntries(reached.map((peer, id) => [id, [multiaddrOf(peer)]])),
      contracts: [ORDERING_CONTRACT],
      verifyWorkers: verifyWorkersDefault(replicas.length),
    }
    await Promise.all(replicas.map(({ config, keys }) => this.#start({ ...config, ...local }, keys)))
  }

  async #start(config: NodeConfigFile, keys: string): Promise<void> {
    const path = join(this.#folder, `${config.replica}`, 'config.json')
    mkdirSync(dirname(path))
    writeFileSync(join(dirname(path), config.keys), keys, { mode: 0o600 })
    writeFileSync(path, JSON.stringify(config))
    const log = openSync(join(dirname(path), 'log'), 'a')
    const child = forkReplica(path, log)
    this.#replicas.set(config.replica, child)
    const hasStarted = await Promise.race([
      once(child, 'message').then(() => true),
      once(child, 'exit').then(() => false),
      pause(START_TIMEOUT_MS, false, { ref: false }),
    ])
    if (!hasStarted) throw this.#failure(config.replica, 'did not start')
  }

  #failure(id: number, what: string): EtalonError {
    const log = readFileSync(join(this.#folder, `${id}`, 'log'), 'utf8').slice(-LOG_TAIL_CHARACTERS)
    return new EtalonError('cluster/start-failed', `replica ${id} ${what}; its last words: ${log.trim()}`)
  }

  #usageOf(id: number): ReturnType<typeof processUsage> {
    const { pid, exitCode, signalCode } = this.#replicas.get(id) as ChildProcess
    if (exitCode !== null || signalCode !== null) throw this.#failure(id, `ended with ${signalCode ?? exitCode}`)
    return processUsage(pid as number)
  }

  #cpuMicros(): number {
    return [...this.#replicas.keys()].reduce((sum, id) => sum + this.#usageOf(id).cpuMicros, 0)
  }

  beginUsage(): void {
    this.#cpuOffsetMicros = -this.#cpuMicros()
    this.#probe = new VerifyProbe()
  }

  endUsage(): Usage {
    const probe = this.#probe as VerifyProbe
    probe.stop()
    const rssMiB = Math.max(0, ...[...this.#replicas.keys()].map((id) => this.#usageOf(id).rssPeakMiB))
    return { cpuMicros: this.#cpuOffsetMicros + this.#cpuMicros(), verifyMicros: probe.microsPerVerify, rssMiB }
  }

  kill(id: number): void {
    this.#cpuOffsetMicros += this.#usageOf(id).cpuMicros
    this.#replicas.get(id)?.kill('SIGKILL')
    this.#replicas.delete(id)
  }

  async status(url: string): Promise<{ readonly leader: number; readonly finalized: number }> {
    const status = await askReplica(url, '/v1/status', { signal: AbortSignal.timeout(START_TIMEOUT_MS) })
    const { leader, finalized } = status as { readonly leader: number; readonly finalized: number }
    return { leader, finalized }
  }

  compare(urls: readonly string[]): Promise<Comparison> {
    return compare(urls.map((url) => ({ url })))
  }

  /** Connects a load generator, and resolves when the network has made a first transaction final. */
  async prepareLoad({ replicas, auth, workload: name, payloadBytes, meters, ...order }: LoadOrder): Promise<void> {
    const genesis = parseGenesis(order.genesis)
    const clients = replicas.map(
      ({ url, token }) => new EtalonClient({ genesis, urls: [url], token, suite: nativeSuite }),
    )
    const { networkId } = (clients[0] as EtalonClient).light
    const senders = { networkId, organizations: replicas.map(({ organization }) => organization), auth }
    const workload: Workload =
      name === 'readings'
        ? fleetWorkload(senders, { ...meters, curve: 'p256', format: 'ocmf' })
        : textWorkload(senders, name, () => randomText(payloadBytes))
    this.#load = await Load.connect(clients, workload)
    const first = textWorkload(senders, 'order', () => '')
    await this.#load.prepare({ count: replicas.length, at: (client) => first.next(client) })
    for (const step of workload.preparation ?? []) await this.#load.prepare(step)
  }

  /** Saturates the replicas first, so that V8 compiles as much at a low rate as at a high one. */
  async warmUp({ demand, forMs }: { readonly demand: Demand; readonly forMs: number }): Promise<void> {
    const load = this.#load as Load
    if (forMs > SETTLE_MS) {
      load.setClients(USUAL_CLIENTS)
      await pause(forMs - SETTLE_MS)
    }
    if ('rate' in demand) load.setRate(demand.rate)
    else load.setClients(demand.clients)
    await pause(Math.min(forMs, SETTLE_MS))
  }

  async measure(forMs: number): Promise<LoadResult> {
    const load = this.#load as Load
    load.begin()
    await pause(forMs)
    return await load.end()
  }

  /** Kills the replicas, and deletes their files. */
  async stop(): Promise<void> {
    const exits: Promise<unknown>[] = []
    for (const child of this.#replicas.values()) {
      const wasRunning = child.kill('SIGKILL')
      if (wasRunning) exits.push(once(child, 'exit'))
    }
    await Promise.all(exits)
    rmSync(this.#folder, { recursive: true, force: true })
  }
}

export const multiaddrOf = ({ address, port }: Endpoint): string =>
  `/${address.includes(':') ? 'ip6' : 'ip4'}/${address}/tcp/${port}`
