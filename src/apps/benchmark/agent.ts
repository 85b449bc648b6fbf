import type { ChildProcess } from 'node:child_process'
import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import { mkdirSync, mkdtempSync, openSync, readFileSync, rmSync, statfsSync, writeFileSync } from 'node:fs'
import { isIPv6 } from 'node:net'
import { cpus, release, tmpdir, totalmem, type } from 'node:os'
import { dirname, join, resolve } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { nativeSuite } from '../../base/crypto/native.js'
import { EtalonError } from '../../base/errors.js'
import { RELEASE } from '../../base/release.js'
import { askReplica } from '../../client/ask.js'
import { EtalonClient, parseGenesis } from '../../client/index.js'
import type { NodeStatus } from '../../node/api/responses.js'
import type { NodeConfigFile } from '../../node/config/config.js'
import { verifyWorkersDefault } from '../../node/config/config-defaults.js'
import { forkReplica } from '../../node/fork-replica.js'
import { type LinkRelay, startLinkRelay } from '../../node/link-relay.js'
import { type Admission, admitObservers } from '../../node/local-observers.js'
import { freePorts } from '../../node/local-ports.js'
import { usableCores } from '../../node/machine/cgroup.js'
import { IS_LINUX } from '../../platform/system.js'
import { type Comparison, compare } from '../operations/compare-replicas.js'
import { Load, type Step, type Workload } from './load.js'
import type { LoadResult } from './measurement.js'
import { ownWorkload, readWorkload } from './own-workload.js'
import { processUsage } from './process-usage.js'
import { VerifyProbe } from './verify-probe.js'
import {
  fleetWorkload,
  ORDERING_CONTRACT,
  randomText,
  type Senders,
  textWorkload,
  type WorkloadName,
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
  /** One-way delays between sites, ms. Replica i is at site i, modulo their number. */
  readonly delays: readonly (readonly number[])[]
  readonly modulePath: string | undefined
}

export interface LoadOrder {
  readonly genesis: string
  readonly replicas: readonly { readonly organization: string; readonly url: string; readonly token: string }[]
  readonly auth: Senders['auth']
  readonly workload: WorkloadName
  readonly modulePath: string | undefined
  /** Number of this generator, and of its first client in a closed loop. */
  readonly generator: number
  readonly firstClient: number
  readonly payloadBytes: number
  /** This generator's part of the fleet. */
  readonly meters: { readonly first: number; readonly count: number }
}

/** A closed loop of clients, or an open loop with a rate. */
export type Demand = { readonly clients: number } | Readonly<Record<'rate' | 'turn' | 'turns', number>>

export interface Usage {
  /** CPU time of the replicas of one machine, and of an Ed25519 verification on it. */
  readonly cpuMicros: number
  readonly verifyMicros: number
  /** Peak memory of the largest replica. */
  readonly rssMiB: number
  /** The ledgers were on a file system in memory, where a sync costs nothing. */
  readonly inMemory: boolean
}

type Progress = Pick<NodeStatus, 'leader' | 'regency' | 'finalized'>

const START_TIMEOUT_MS = 180_000
const LOG_TAIL_CHARACTERS = 1_000
/** Types of tmpfs and ramfs, as `statfs` reports them. */
const IN_MEMORY = [0x01021994, 0x858458f6]
/** Time for which a slow replica runs between two pauses, ms. */
const AWAKE_MS = 50

/** Runs the replicas or a load generator of one run on one machine. The command calls its methods through `Host`. */
export class Agent {
  readonly #folder = mkdtempSync(join(tmpdir(), 'etalon-bench-'))
  readonly #replicas = new Map<number, ChildProcess>()
  /** Their CPU time and memory do not count as that of the replicas. */
  readonly #observers: ChildProcess[] = []
  #ledgers = this.#folder
  #load: Load | undefined
  #steps: readonly Step[] = []
  /** CPU time of the replicas that were killed, and of all replicas before the measured time. */
  #killedMicros = 0
  #beganMicros = 0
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

  /** Returns the address from which this machine would reach another. Connecting a UDP socket sends nothing. */
  async addressTowards(other: string): Promise<string> {
    const socket = createSocket(isIPv6(other) ? 'udp6' : 'udp4')
    try {
      socket.connect(9, other)
      await once(socket, 'connect')
      return socket.address().address
    } catch {
      throw new EtalonError(
        'cluster/host-failed',
        `there is no route to ${other}; name its address, as in localhost=10.0.0.1`,
      )
    } finally {
      socket.close()
    }
  }

  ports(count: number): Promise<readonly number[]> {
    return freePorts(count)
  }

  /** Returns the process id of each replica, by its number. */
  async startReplicas({
    genesis,
    replicas,
    peers,
    delays,
    modulePath,
  }: ReplicasOrder): Promise<Record<number, number>> {
    writeFileSync(join(this.#folder, 'genesis.json'), genesis)
    const relays = new Map<string, Promise<LinkRelay>>()
    // A replica sends on the connections that it dials, so the two directions of a link may have different delays.
    const addressOf = async (from: number, peer: Endpoint, to: number): Promise<readonly [number, string[]]> => {
      const delayMs = delays[from % delays.length]?.[to % delays.length] ?? 0
      if (delayMs === 0) return [to, [multiaddrOf(peer)]]
      const relay = relays.get(`${to} ${delayMs}`) ?? startLinkRelay(peer.port, delayMs, peer.address)
      relays.set(`${to} ${delayMs}`, relay)
      return [to, [multiaddrOf({ address: '127.0.0.1', port: (await relay).port })]]
    }
    const local = {
      contracts: modulePath === undefined ? [ORDERING_CONTRACT] : [ORDERING_CONTRACT, modulePath],
      verifyWorkers: verifyWorkersDefault(replicas.length),
    }
    const start = async ({ config, keys }: ReplicasOrder['replicas'][number]): Promise<void> => {
      const addresses = await Promise.all(peers.map((peer, to) => addressOf(config.replica, peer, to)))
      await this.#start(this.configOf({ ...config, ...local, peers: Object.fromEntries(addresses) }), keys)
    }
    await Promise.all(replicas.map(start))
    return Object.fromEntries([...this.#replicas].map(([id, { pid }]) => [id, pid as number]))
  }

  async admitObservers(admission: Admission): Promise<void> {
    await admitObservers(admission)
  }

  protected configOf(config: NodeConfigFile): NodeConfigFile {
    return config
  }

  protected fork(_id: number, configPath: string, log: number): ChildProcess {
    return forkReplica(configPath, log)
  }

  async #start(config: NodeConfigFile, keys: string): Promise<void> {
    if (!IS_LINUX) {
      const remedy = 'Run the benchmark on Linux, or list Linux machines in `--hosts`.'
      throw new EtalonError('cluster/start-failed', 'the benchmark reads the CPU time of replicas from /proc', {
        remedy,
      })
    }
    const path = join(this.#folder, `${config.replica}`, 'config.json')
    mkdirSync(dirname(path))
    writeFileSync(join(dirname(path), config.keys), keys, { mode: 0o600 })
    writeFileSync(path, JSON.stringify(config))
    const log = openSync(join(dirname(path), 'log'), 'a')
    this.#ledgers = resolve(dirname(path), config.data)
    const child = this.fork(config.replica, path, log)
    if (config.observer === undefined) this.#replicas.set(config.replica, child)
    else this.#observers.push(child)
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

  /** Returns the CPU time of all replicas so far. */
  cpuMicros(): number {
    return [...this.#replicas.keys()].reduce((sum, id) => sum + this.#usageOf(id).cpuMicros, this.#killedMicros)
  }

  beginUsage(): void {
    this.#beganMicros = this.cpuMicros()
    this.#probe = new VerifyProbe()
  }

  endUsage(): Usage {
    const probe = this.#probe as VerifyProbe
    probe.stop()
    const rssMiB = Math.max(0, ...[...this.#replicas.keys()].map((id) => this.#usageOf(id).rssPeakMiB))
    const inMemory = IN_MEMORY.includes(statfsSync(this.#ledgers).type)
    return { cpuMicros: this.cpuMicros() - this.#beganMicros, verifyMicros: probe.microsPerVerify, rssMiB, inMemory }
  }

  kill(id: number): void {
    this.#killedMicros += this.#usageOf(id).cpuMicros
    this.#replicas.get(id)?.kill('SIGKILL')
    this.#replicas.delete(id)
  }

  /** Stops a replica's process again and again, as an overloaded machine would. It runs again at the end. */
  async slow({ id, pauseMs, forMs }: Readonly<Record<'id' | 'pauseMs' | 'forMs', number>>): Promise<void> {
    const endMs = performance.now() + forMs
    while (performance.now() < endMs) {
      this.#replicas.get(id)?.kill('SIGSTOP')
      await pause(Math.min(pauseMs, endMs - performance.now()))
      this.#replicas.get(id)?.kill('SIGCONT')
      await pause(AWAKE_MS)
    }
  }

  async status(url: string): Promise<Progress> {
    const status = await askReplica(url, '/v1/status', { signal: AbortSignal.timeout(START_TIMEOUT_MS) })
    const { leader, regency, finalized } = status as Progress
    return { leader, regency, finalized }
  }

  /** Returns the lag of an observer in ms, or `null` while it hears too few voters. */
  async observerLag(url: string): Promise<number | null> {
    const status = await askReplica(url, '/v1/status', { signal: AbortSignal.timeout(START_TIMEOUT_MS) })
    return (status as NodeStatus).observer?.lagMs ?? null
  }

  compare(urls: readonly string[]): Promise<Comparison> {
    return compare(urls.map((url) => ({ url })))
  }

  /** Connects a load generator. Returns the steps that must be final before the load. */
  async connectLoad(order: LoadOrder): Promise<readonly Omit<Step, 'at'>[]> {
    const { replicas, auth } = order
    const genesis = parseGenesis(order.genesis)
    const clients = replicas.map(
      ({ url, token }) => new EtalonClient({ genesis, urls: [url], token, suite: nativeSuite }),
    )
    const { networkId } = (clients[0] as EtalonClient).light
    const senders = { networkId, organizations: replicas.map(({ organization }) => organization), auth }
    const workload = await this.workloadOf(senders, order)
    this.#load = await Load.connect(clients, workload, order.firstClient)
    this.#steps = workload.preparation ?? []
    return this.#steps.map(({ at: _, ...step }) => step)
  }

  /** The first step shows that the network makes transactions final. */
  protected async workloadOf(senders: Senders, order: LoadOrder): Promise<Workload> {
    const workload = await namedWorkload(senders, order)
    const first = { count: order.replicas.length, at: textWorkload(senders, 'order', () => '').next }
    return { ...workload, preparation: [first, ...(workload.preparation ?? [])] }
  }

  prepareLoad(step: number): Promise<void> {
    return (this.#load as Load).prepare(this.#steps[step] as Step)
  }

  demand(demand: Demand): void {
    const load = this.#load as Load
    if ('rate' in demand) load.setRate(demand.rate, demand.turn, demand.turns)
    else load.setClients(demand.clients)
  }

  drain(): Promise<void> {
    return (this.#load as Load).drain()
  }

  finalized(): number {
    return (this.#load as Load).finalized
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
    for (const child of [...this.#replicas.values(), ...this.#observers]) {
      const wasRunning = child.kill('SIGKILL')
      if (wasRunning) exits.push(once(child, 'exit'))
    }
    await Promise.all(exits)
    rmSync(this.#folder, { recursive: true, force: true })
  }
}

async function namedWorkload(senders: Senders, order: LoadOrder): Promise<Workload> {
  const { workload: name, modulePath = '', generator, meters, payloadBytes } = order
  if (name === 'module') return ownWorkload(senders, await readWorkload(modulePath), generator)
  if (name !== 'readings') return textWorkload(senders, name, () => randomText(payloadBytes))
  return fleetWorkload(senders, { first: meters.first, meters: meters.count, curve: 'p256', format: 'ocmf' })
}

export const multiaddrOf = ({ address, port }: Endpoint): string =>
  `/${address.includes(':') ? 'ip6' : 'ip4'}/${address}/tcp/${port}`
