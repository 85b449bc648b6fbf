import type { ChildProcess } from 'node:child_process'
import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { isIPv6 } from 'node:net'
import { cpus, release, tmpdir, totalmem, type } from 'node:os'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { compiledFile } from '../../base/compiled-file.ts'
import { nativeSuite } from '../../base/crypto/native.ts'
import { EtalonError } from '../../base/errors.ts'
import { RELEASE } from '../../base/release.ts'
import { CoreClient } from '../../client/index.ts'
import { askReplica } from '../../client/transport/ask.ts'
import { dial } from '../../client/transport/dial.ts'
import type { NodeStatus } from '../../node/api/index.ts'
import { type Admission, admitObservers, forkReplica, freePorts } from '../../node/cluster/index.ts'
import type { NodeConfigFile } from '../../node/config/index.ts'
import { verifyWorkersDefault } from '../../node/config/index.ts'
import { usableCores } from '../../node/machine/index.ts'
import { parseGenesis } from '../../protocol/codec/genesis.ts'
import { type Comparison, compare } from '../operations/index.ts'
import { type Behaviour, CONTROL } from './behaviours.ts'
import { Links, type LinksOrder } from './links.ts'
import { Load, type MixedWorkload, type Step } from './load.ts'
import type { LoadResult } from './measurement.ts'
import { ownWorkload, readWorkload } from './own-workload.ts'
import { ReplicaProcess, START_TIMEOUT_MS } from './replica-process.ts'
import { VerifyProbe } from './verify-probe.ts'
import {
  fleetWorkload,
  ORDERING_CONTRACT,
  randomText,
  type Senders,
  textWorkload,
  type WorkloadName,
} from './workloads.ts'

export interface Machine {
  readonly etalon: string
  readonly node: string
  readonly system: string
  readonly processor: string
  readonly cores: number
  readonly memoryGiB: number
}

export interface ReplicasOrder extends LinksOrder {
  readonly genesis: string
  readonly replicas: readonly {
    readonly config: NodeConfigFile
    readonly keys: string
    /** Set for the replicas that `--byzantine` selects as faulty. */
    readonly behaviour?: Behaviour | typeof CONTROL | undefined
  }[]
  readonly modulePath: string | undefined
}

export interface LoadOrder {
  readonly genesis: string
  readonly replicas: readonly { readonly organization: string; readonly url: string; readonly token: string }[]
  readonly auth: Senders['auth']
  readonly workload: WorkloadName
  readonly modulePath: string | undefined
  /** `generator` is this load generator's index, and `firstClient` is the index of its first closed-loop client. */
  readonly generator: number
  readonly firstClient: number
  readonly payloadBytes: number
  /** The range of meters that this generator simulates. */
  readonly meters: { readonly first: number; readonly count: number }
}

/** The load to generate: a closed loop with a number of clients, or an open loop with a fixed rate. */
export type Demand = { readonly clients: number } | Readonly<Record<'rate' | 'turn' | 'turns', number>>

export interface Usage {
  /**
   * CPU time in µs that the machine's correct voters used during the measurement. `verifyMicros` is the CPU time of one
   * Ed25519 verification on that machine.
   */
  readonly cpuMicros: number
  readonly verifyMicros: number
  /** Total CPU time of the machine's faulty replicas in µs, and how often they misbehaved. */
  readonly faultyMicros: number
  readonly faultActions: number
  /** The highest peak memory use of any correct voter, in MiB. */
  readonly rssMiB: number
  /** Whether any correct voter's ledger was on an in-memory file system, where a sync costs nothing. */
  readonly inMemory: boolean
}

type Progress = Pick<NodeStatus, 'leader' | 'regency' | 'finalized'> & { readonly votes: boolean }

/** Counters of a replica since its process started. */
export type Counters = Readonly<Record<'bytesSent' | 'transactions', number>>

const ATTACKER = compiledFile('bundle/cli/attacker.js')
/** How long a slow replica runs between two pauses. */
const AWAKE_MS = 50

export function describeMachine(): Machine {
  return {
    etalon: RELEASE,
    node: process.versions.node,
    system: `${type()} ${release()}`,
    processor: cpus()[0]?.model ?? 'unknown',
    cores: usableCores(),
    memoryGiB: Math.round(totalmem() / 2 ** 30),
  }
}

const cpuMicrosOf = (replicas: readonly ReplicaProcess[]): number =>
  replicas.reduce((sum, it) => sum + it.cpuMicros(), 0)

/**
 * Runs the replicas or a load generator for one benchmark run on one machine. The benchmark command calls its methods
 * remotely through `Host`.
 */
export class Agent {
  readonly #folder = mkdtempSync(join(tmpdir(), 'etalon-bench-'))
  readonly #links = new Links()
  readonly #processes = new Map<number, ReplicaProcess>()
  /**
   * `#correct` holds the voters whose CPU time and memory are reported, and `#faulty` those chosen by `--byzantine`.
   */
  readonly #correct: ReplicaProcess[] = []
  readonly #faulty: ReplicaProcess[] = []
  /** The faulty replicas that actually attack. Empty in the control run. */
  readonly #attackers: ReplicaProcess[] = []
  #load: Load | undefined
  #steps: readonly Step[] = []
  /** CPU time used before the measurement began, in µs. */
  #began = { correct: 0, faulty: 0 }
  #probe: VerifyProbe | undefined
  #isStopped = false

  /** Describes this machine. `address` is the IP address at which ssh reached it. */
  hello(): { readonly machine: Machine; readonly address: string | undefined; readonly nowMs: number } {
    return { machine: describeMachine(), address: process.env.SSH_CONNECTION?.split(' ')[2], nowMs: Date.now() }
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

  /** Starts this machine's replicas. @returns their process ids, indexed by replica number */
  async startReplicas(order: ReplicasOrder): Promise<Record<number, number>> {
    const { genesis, replicas, modulePath } = order
    writeFileSync(join(this.#folder, 'genesis.json'), genesis)
    const local = {
      contracts: modulePath === undefined ? [ORDERING_CONTRACT] : [ORDERING_CONTRACT, modulePath],
      verifyWorkers: verifyWorkersDefault(replicas.length),
    }
    const start = async ({ config, keys, behaviour }: ReplicasOrder['replicas'][number]): Promise<[number, number]> => {
      const { replica: id, observer } = config
      const peers = await this.#links.addressesOf(id, order)
      const attacks = behaviour !== undefined && behaviour !== CONTROL
      const replica = new ReplicaProcess(
        this.#folder,
        this.configOf({ ...config, ...local, peers }),
        keys,
        (path, log) =>
          attacks ? forkReplica(path, log, { path: ATTACKER, args: [behaviour] }) : this.fork(id, path, log),
      )
      this.#processes.set(id, replica)
      if (behaviour !== undefined) this.#faulty.push(replica)
      else if (observer === undefined) this.#correct.push(replica)
      if (attacks) this.#attackers.push(replica)
      await replica.start()
      return [id, replica.child?.pid as number]
    }
    return Object.fromEntries(await Promise.all(replicas.map(start)))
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

  /** Returns the total CPU time that this machine's correct voters have used so far, in µs. */
  cpuMicros(): number {
    return cpuMicrosOf(this.#correct)
  }

  /** Starts measuring resource usage, and tells the attackers to begin. */
  beginUsage(): void {
    this.#began = { correct: this.cpuMicros(), faulty: cpuMicrosOf(this.#faulty) }
    this.#probe = new VerifyProbe()
    for (const { child } of this.#attackers) child?.send('begin')
  }

  async endUsage(): Promise<Usage> {
    const probe = this.#probe as VerifyProbe
    probe.stop()
    const usage = {
      cpuMicros: this.cpuMicros() - this.#began.correct,
      faultyMicros: cpuMicrosOf(this.#faulty) - this.#began.faulty,
      verifyMicros: probe.microsPerVerify,
      rssMiB: Math.max(0, ...this.#correct.map((it) => it.rssPeakMiB())),
      inMemory: this.#correct.some((it) => it.isInMemory()),
    }
    const actions = await Promise.all(this.#attackers.map((it) => it.ask('actions')))
    return { ...usage, faultActions: actions.reduce((sum: number, it) => sum + Number(it), 0) }
  }

  async kill(id: number): Promise<void> {
    await this.#processes.get(id)?.end('SIGKILL')
  }

  /** Restarts a replica. If it is still running, it is shut down gracefully first. */
  async restart(id: number): Promise<void> {
    const replica = this.#processes.get(id)
    await replica?.end('SIGTERM')
    if (!this.#isStopped) await replica?.start()
  }

  /** Cuts each group off from the other replicas, and heals all earlier partitions. */
  partition(groups: readonly (readonly number[])[]): void {
    this.#links.partition(groups)
  }

  /** Returns the logs of this machine's replicas and observers, indexed by replica number. */
  logs(): Record<number, string> {
    return Object.fromEntries([...this.#processes].map(([id, replica]) => [id, replica.log()]))
  }

  /** Repeatedly suspends a replica's process, as an overloaded machine would, and leaves it running at the end. */
  async slow({ id, pauseMs, forMs }: Readonly<Record<'id' | 'pauseMs' | 'forMs', number>>): Promise<void> {
    const endMs = performance.now() + forMs
    while (performance.now() < endMs) {
      this.#processes.get(id)?.child?.kill('SIGSTOP')
      await pause(Math.min(pauseMs, endMs - performance.now()))
      this.#processes.get(id)?.child?.kill('SIGCONT')
      await pause(AWAKE_MS)
    }
  }

  async status(url: string): Promise<Progress> {
    const status = await askReplica(url, '/v1/status', { signal: AbortSignal.timeout(START_TIMEOUT_MS) })
    const { leader, regency, finalized, silent, phase } = status as NodeStatus
    return { leader, regency, finalized, votes: silent === undefined && phase === 'normal' }
  }

  async counters(url: string): Promise<Counters> {
    const response = await dial(`${url}/metrics`, { signal: AbortSignal.timeout(START_TIMEOUT_MS) })
    const lines = (await response.text()).split('\n')
    const counter = (name: string): number => Number(lines.find((it) => it.startsWith(`${name} `))?.split(' ')[1] ?? 0)
    return { bytesSent: counter('etalon_bytes_total{kind="sent"}'), transactions: counter('etalon_transactions_total') }
  }

  /** Returns an observer's lag in ms, or `null` while it is in contact with too few voters to measure it. */
  async observerLag(url: string): Promise<number | null> {
    const status = await askReplica(url, '/v1/status', { signal: AbortSignal.timeout(START_TIMEOUT_MS) })
    return (status as NodeStatus).observer?.lagMs ?? null
  }

  compare(urls: readonly string[]): Promise<Comparison> {
    return compare(urls.map((url) => ({ url })))
  }

  /** Connects a load generator. Returns the preparation steps, which must be final before the load starts. */
  async connectLoad(order: LoadOrder): Promise<readonly Omit<Step, 'at'>[]> {
    const { replicas, auth } = order
    const genesis = parseGenesis(order.genesis)
    const clients = replicas.map(
      ({ url, token }) => new CoreClient({ genesis, urls: [url], token, suite: nativeSuite }),
    )
    const urls = replicas.map(({ url }) => url)
    const freshReaders = urls.map(
      (_, home) => new CoreClient({ genesis, urls: [...urls.slice(home), ...urls.slice(0, home)], suite: nativeSuite }),
    )
    const { networkId } = (clients[0] as CoreClient).light
    const senders = { networkId, organizations: replicas.map(({ organization }) => organization), auth }
    const workload = await this.workloadOf(senders, order)
    this.#load = await Load.connect(clients, workload, order.firstClient, freshReaders)
    this.#steps = workload.preparation ?? []
    return this.#steps.map(({ at: _, ...step }) => step)
  }

  /** Builds the workload, adding a first preparation step that checks that the network finalizes transactions. */
  protected async workloadOf(senders: Senders, order: LoadOrder): Promise<MixedWorkload> {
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
    this.#isStopped = true
    await Promise.all([...this.#processes.values()].map((it) => it.end('SIGKILL')))
    rmSync(this.#folder, { recursive: true, force: true })
  }
}

async function namedWorkload(senders: Senders, order: LoadOrder): Promise<MixedWorkload> {
  const { workload: name, modulePath = '', generator, meters, payloadBytes } = order
  if (name === 'module') return ownWorkload(senders, await readWorkload(modulePath), generator)
  if (name !== 'readings') return textWorkload(senders, name, () => randomText(payloadBytes))
  return fleetWorkload(senders, { first: meters.first, meters: meters.count, curve: 'p256', format: 'ocmf' })
}
