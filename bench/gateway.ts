import { mkdtempSync, openSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { EtalonClient } from '../src/client/index.js'
import { nativeSuite } from '../src/crypto/native.js'
import { LocalCluster } from '../src/node/local-cluster.js'
import { closeNow, diskBytes, enrol } from './gateway/archive.js'
import { type Audit, audit, pathOf } from './gateway/audit.js'
import { Households, type Reading } from './gateway/meters.js'
import { hasMosquitto, Mosquitto } from './gateway/mosquitto.js'
import { argumentsAs, etalon, GatewayProcess, until } from './gateway/processes.js'
import { Publisher } from './gateway/publisher.js'
import { processUsage } from './process-usage.js'
import { BenchError } from './report/bench-error.js'
import { VerifyProbe } from './verify-probe.js'

const REPLICAS = 4
/** The replica of the organization that runs the gateway, which the gateway asks first. */
const UTILITY = 3
/** Readings by which the publisher may be ahead of what the gateway holds. It bounds the queue of the broker. */
const AHEAD = 10_000
/** Longest time for which the idle replicas are measured. */
const IDLE_SECONDS = 30

export interface GatewayBenchOptions {
  readonly meters: number
  /** Of each meter. */
  readonly readings: number
  readonly single?: boolean | undefined
  readonly kill?: boolean | undefined
  /** `--wait` of the gateway. */
  readonly wait?: string | undefined
}

/** Enrols a fleet, publishes its readings over MQTT, and checks the ledger. bench/README.md describes the method. */
export async function benchGateway(options: GatewayBenchOptions, say: (text: string) => void) {
  if (!hasMosquitto) throw new BenchError('Mosquitto is not installed; install it, or set MOSQUITTO_BIN')
  const folder = mkdtempSync(join(tmpdir(), 'etalon-bench-gateway-'))
  const logTo = openSync(join(folder, 'replicas.log'), 'a')
  const cluster = await LocalCluster.prepare({ folder: join(folder, 'network'), replicas: REPLICAS, logTo })
  const broker = await Mosquitto.start(join(folder, 'broker'))
  const run = new Run(options, folder, cluster, broker, say)
  try {
    await cluster.start()
    return await run.all()
  } catch (error) {
    say(`log of the gateway: ${readFileSync(join(folder, 'gateway.log'), 'utf8').slice(-2_000)}`)
    throw error
  } finally {
    await run.close()
    await Promise.all([broker.kill(), cluster.stop('SIGKILL')])
    rmSync(folder, { recursive: true, force: true })
  }
}

/** Returns whether every reading is anchored and closed once, nothing else is, and the proofs hold. */
export const isExact = (it: Audit & Readonly<Record<'readings' | 'setAside' | 'closedRecords', number>>): boolean =>
  (it.anchoredOnce ?? it.readings) === it.readings &&
  it.closedRecords === it.readings &&
  it.anchoredInAll === it.readings &&
  it.proofsValid === it.proofsChecked &&
  it.setAside === 0

const rounded = (value: number): number => Number(value.toPrecision(3))

class Run {
  readonly #options: GatewayBenchOptions
  readonly #folder: string
  readonly #cluster: LocalCluster
  readonly #broker: Mosquitto
  readonly #say: (text: string) => void
  readonly #households: Households
  readonly #readings: readonly Reading[]
  readonly #gateway: GatewayProcess
  readonly #publisher: Publisher
  /** CPU time of the replica that was killed, µs. */
  #killedMicros = 0

  constructor(
    options: GatewayBenchOptions,
    folder: string,
    cluster: LocalCluster,
    broker: Mosquitto,
    say: (text: string) => void,
  ) {
    this.#options = options
    this.#folder = folder
    this.#cluster = cluster
    this.#broker = broker
    this.#say = say
    say(`generating ${options.meters} meters and their readings`)
    this.#households = new Households(options.meters, options.readings)
    this.#readings = Array.from({ length: options.meters * options.readings }, (_, i) => this.#households.readingAt(i))
    const args = [
      ...argumentsAs(cluster, 'utility'),
      ...['--data', join(folder, 'gateway'), '--mqtt', broker.url, '--topic', 'meters/#', '--close-every', '0d'],
      ...(options.single === true ? ['--single'] : []),
      ...(options.wait === undefined ? [] : ['--wait', options.wait]),
    ]
    this.#gateway = new GatewayProcess(args, openSync(join(folder, 'gateway.log'), 'a'))
    this.#publisher = new Publisher(broker, this.#readings)
  }

  async all() {
    const gateway = this.#gateway
    const readings = this.#readings
    const { meters, single = false, kill = false } = this.#options
    const urls = this.#cluster.running().map(({ url }) => url)
    const client = new EtalonClient({ genesis: this.#cluster.genesis, urls, suite: nativeSuite })
    const importSeconds = await seconds(() => enrol(this.#cluster, this.#households, this.#say))
    const height = await client.height()
    const startSeconds = await seconds(() => this.#startGateway())
    const startMicros = gateway.cpuMicros()
    const replicasBefore = this.#replicaMicros()
    const probe = new VerifyProbe()
    let republished = 0
    let closed = { records: 0, seconds: 0, cpuMicros: 0 }
    this.#say(`publishing ${readings.length} readings`)
    const runSeconds = await seconds(async () => {
      if (kill) republished = await this.#killInTurn()
      await this.#publishUpTo(readings.length)
      await this.#anchored(readings.length)
      closed = await closeNow(gateway)
    }).finally(() => probe.stop())
    const inV = (micros: number): number => rounded(micros / readings.length / probe.microsPerVerify)
    const gatewayVPerRecord = inV(gateway.cpuMicros() - startMicros)
    const replicaVPerRecord = inV((this.#replicaMicros() - replicasBefore) / REPLICAS)
    const gatewayRssMiB = Math.round(gateway.rssPeakMiB)
    this.#say('checking the ledger and the proofs')
    const audited = await audit(client, height, gateway, readings)
    const { aside: setAside } = await gateway.health()
    const proof = join(this.#folder, 'proof.json')
    writeFileSync(proof, await (await fetch(`${gateway.url}${pathOf(readings.at(-1) as Reading)}/proof`)).text())
    const gatewayExit = await gateway.stop('SIGTERM')
    const diskBytesPerRecord = Math.round(diskBytes(join(this.#folder, 'gateway')) / readings.length)
    const idleShare = await this.#idleShare(Math.min(runSeconds, readings.length / 2_000, IDLE_SECONDS))
    await this.#cluster.stop('SIGKILL')
    const verdict = await etalon('verify', proof, '--genesis', join(this.#cluster.folder, 'genesis.json'), '--json')
    return {
      ...{ mode: single ? 'single' : 'batch', meters, readings: readings.length, kill, republished },
      ...audited,
      ...{ setAside, verifiedOffline: (JSON.parse(verdict) as { valid: boolean }).valid, gatewayExit },
      ...{ gatewayVPerRecord, replicaVPerRecord, verifyMicros: rounded(probe.microsPerVerify), gatewayRssMiB },
      ...{
        closedRecords: closed.records,
        closingSeconds: rounded(closed.seconds),
        closingVPerRecord: inV(closed.cpuMicros),
      },
      ...{ recordBytes: readings.at(-1)?.message.length, diskBytesPerRecord },
      replicaIdleVPerRecord: inV(idleShare * runSeconds * 1e6),
      recordsPerSecond: Math.round(readings.length / runSeconds),
      ...{ importSeconds, startSeconds, startCpuSeconds: rounded(startMicros / 1e6), runSeconds },
    }
  }

  async #startGateway(): Promise<void> {
    await this.#gateway.start()
    await until('the gateway is healthy', async () => {
      const health = await this.#gateway.health()
      return health.healthy || JSON.stringify(health)
    })
  }

  /** Each kill follows a part of the readings at once, while they are on their way. @returns readings published again */
  async #killInTurn(): Promise<number> {
    const broker = this.#broker
    const fifths = (count: number): Promise<void> => this.#publishUpTo(Math.ceil((this.#readings.length * count) / 5))
    const subscribedMs = Date.now()
    await fifths(1)
    await this.#known(this.#publisher.count / 2)
    this.#say('killing the gateway')
    await this.#gateway.stop('SIGKILL')
    await this.#gateway.start()
    await until('the broker has saved the subscription', () => broker.savedMs > subscribedMs + 1_000)
    await fifths(2)
    this.#say('killing the broker')
    await broker.kill()
    const republished = await this.#publisher.rewind()
    await broker.run()
    await fifths(3)
    await this.#known(this.#publisher.count - this.#readings.length / 10)
    this.#say('killing a replica')
    this.#killedMicros = processUsage(this.#cluster.running()[UTILITY]?.pid ?? 0).cpuMicros
    await this.#cluster.stopReplica(UTILITY, 'SIGKILL')
    await fifths(4)
    await this.#anchored(this.#publisher.count)
    await this.#cluster.startReplica(UTILITY)
    return republished
  }

  async #publishUpTo(end: number): Promise<void> {
    const publisher = this.#publisher
    while (publisher.count < end) {
      await this.#known(publisher.count - AHEAD / 2)
      await publisher.publishUpTo(Math.min(end, publisher.count + AHEAD / 2))
    }
  }

  /** Waits until the gateway has read so many readings. The broker delivers them in their order. */
  async #known(count: number): Promise<void> {
    const last = this.#readings[Math.ceil(count) - 1]
    if (last === undefined) return
    await until(`the gateway holds ${pathOf(last)}`, async () => {
      const { records } = await this.#gateway.get<{ readonly records: readonly unknown[] }>(pathOf(last))
      return records.length > 0 || JSON.stringify(await this.#gateway.health())
    })
  }

  async #anchored(count: number): Promise<void> {
    await this.#known(count)
    await until('the backlog is empty', async () => {
      const { backlog } = await this.#gateway.health()
      return backlog === 0 || backlog
    })
  }

  /** Returns the share of a core that a replica needs without a gateway. */
  async #idleShare(duration: number): Promise<number> {
    const before = this.#replicaMicros()
    const passed = await seconds(() => sleep(duration * 1_000))
    return (this.#replicaMicros() - before) / REPLICAS / (passed * 1e6)
  }

  #replicaMicros(): number {
    return this.#cluster.running().reduce((sum, { pid }) => sum + processUsage(pid).cpuMicros, this.#killedMicros)
  }

  async close(): Promise<void> {
    await Promise.all([this.#publisher.close(), this.#gateway.stop('SIGKILL')])
  }
}

async function seconds(task: () => Promise<void>): Promise<number> {
  const startMs = performance.now()
  await task()
  return rounded((performance.now() - startMs) / 1_000)
}
