import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { processUsage } from '../src/apps/benchmark/process-usage.ts'
import type { LocalCluster } from '../src/node/cluster/local-cluster.ts'
import { enrol, rounded } from './gateway/archive.ts'
import { Anchorings, type Audit, audit, pathOf } from './gateway/audit.ts'
import { costsOf, diskOf } from './gateway/costs.ts'
import { Households, type Reading } from './gateway/meters.ts'
import type { Mosquitto } from './gateway/mosquitto.ts'
import { etalon, type GatewayProcess, until } from './gateway/processes.ts'
import { Publisher } from './gateway/publisher.ts'
import { REPLICAS, type Say, Site, type SiteOptions } from './gateway/site.ts'

/** The replica of the organization that runs the gateway, which the gateway asks first. */
const UTILITY = 3
/** Readings by which the publisher may be ahead of what the gateway holds. It bounds the queue of the broker. */
const AHEAD = 10_000
/** Longest time for which the idle replicas are measured. */
const IDLE_SECONDS = 30

export interface GatewayBenchOptions extends SiteOptions {
  readonly meters: number
  /** Of each meter. */
  readonly readings: number
  readonly gateways?: number | undefined
  readonly kill?: boolean | undefined
}

/** Enrols a fleet, publishes its readings over MQTT, and checks the ledger. bench/README.md describes the method. */
export function benchGateway(options: GatewayBenchOptions, say: Say) {
  return Site.run(options, say, async (site) => {
    const run = new Run(options, site, await site.startBroker(), say)
    return await run.all().finally(() => run.close())
  })
}

/** Returns whether every reading is anchored and closed once, nothing else is, and the proofs hold. */
export const isExact = (it: Audit & Readonly<Record<'readings' | 'setAside' | 'closedRecords', number>>): boolean =>
  (it.anchoredOnce ?? it.readings) === it.readings &&
  it.closedRecords === it.readings &&
  it.anchoredInAll === it.readings &&
  it.proofsValid === it.proofsChecked &&
  it.setAside === 0

class Run {
  readonly #options: GatewayBenchOptions
  readonly #site: Site
  readonly #cluster: LocalCluster
  readonly #broker: Mosquitto
  readonly #say: Say
  readonly #households: Households
  readonly #readings: readonly Reading[]
  readonly #gateway: GatewayProcess
  readonly #publisher: Publisher
  /** CPU time of the replica that was killed, µs. */
  #killedMicros = 0

  constructor(options: GatewayBenchOptions, site: Site, broker: Mosquitto, say: Say) {
    this.#options = options
    this.#site = site
    this.#cluster = site.cluster
    this.#broker = broker
    this.#say = say
    say(`generating ${options.meters} meters and their readings`)
    this.#households = new Households(options.meters, options.readings)
    this.#readings = Array.from({ length: options.meters * options.readings }, (_, i) => this.#households.readingAt(i))
    this.#gateway = site.addGateway()
    this.#publisher = new Publisher(broker, this.#readings)
  }

  async all() {
    const gateway = this.#gateway
    const readings = this.#readings
    const site = this.#site
    const { meters, gateways = 1, single = false, kill = false } = this.#options
    const importSeconds = await seconds(() => site.prepare(() => enrol(this.#cluster, this.#households, this.#say)))
    const ledger = await Anchorings.fromNow(site.client())
    const startSeconds = await seconds(() => gateway.startHealthy())
    const startCpuSeconds = rounded(gateway.cpuMicros() / 1e6)
    while (site.gateways.length < gateways) await site.addGateway().startHealthy()
    const secondStartCpuSeconds = site.gateways[1] && rounded(site.gateways[1].cpuMicros() / 1e6)
    const replicasBefore = this.#replicaMicros()
    let republished = 0
    this.#say(`publishing ${readings.length} readings`)
    const costs = await costsOf(site, readings.length, async () => {
      if (kill) republished = await this.#killInTurn()
      await this.#publishUpTo(readings.length)
      await this.#anchored(readings.length)
      // A shared subscription keeps no order, so earlier readings may still be with the broker.
      if (site.database !== undefined) await ledger.reach(readings.length)
    })
    const { runSeconds, verifyMicros } = costs
    const inV = (micros: number): number => rounded(micros / readings.length / verifyMicros)
    const replicaVPerRecord = inV((this.#replicaMicros() - replicasBefore) / REPLICAS)
    this.#say('checking the ledger and the proofs')
    const audited = await audit(ledger, gateway, readings)
    const { aside: setAside } = await gateway.health()
    const proof = join(site.folder, 'proof.json')
    writeFileSync(proof, await (await gateway.fetch(`${pathOf(readings.at(-1) as Reading)}/proof`)).text())
    const disk = await diskOf(site, readings.length)
    const idleShare = await this.#idleShare(Math.min(runSeconds, readings.length / 2_000, IDLE_SECONDS))
    await this.#cluster.stop('SIGKILL')
    const verdict = await etalon('verify', proof, '--genesis', join(this.#cluster.folder, 'genesis.json'), '--json')
    return {
      ...{ mode: single ? 'single' : 'batch', meters, readings: readings.length, gateways, kill, republished },
      ...audited,
      ...{ setAside, verifiedOffline: (JSON.parse(verdict) as { valid: boolean }).valid },
      ...costs,
      ...disk,
      recordBytes: readings.at(-1)?.message.length,
      ...{ replicaVPerRecord, replicaIdleVPerRecord: inV(idleShare * runSeconds * 1e6) },
      ...{ importSeconds, startSeconds, startCpuSeconds, secondStartCpuSeconds },
    }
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
    // Mosquitto does not save shared subscriptions, and drops messages until a gateway has subscribed again.
    const isShared = this.#site.database !== undefined
    if (isShared)
      await until('the gateway misses the broker', async () => 'mqtt' in (await this.#gateway.health()).problems)
    await broker.run()
    if (isShared) await until('the gateway has subscribed', async () => (await this.#gateway.health()).healthy)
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
      return (await this.#gateway.holds(pathOf(last))) || JSON.stringify(await this.#gateway.health())
    })
  }

  async #anchored(count: number): Promise<void> {
    await this.#known(count)
    await this.#gateway.drained()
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

  close(): Promise<void> {
    return this.#publisher.close()
  }
}

async function seconds(task: () => Promise<void>): Promise<number> {
  const startMs = performance.now()
  await task()
  return rounded((performance.now() - startMs) / 1_000)
}
