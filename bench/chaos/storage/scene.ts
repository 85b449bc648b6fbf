import { setTimeout as pause } from 'node:timers/promises'
import type { ReplicaStatus } from '../../../src/replica/interface.ts'
import { type Network, VICTIM } from './network.ts'
import { attach, type Fault, type Trace } from './strace.ts'
import { Victim } from './victim.ts'

/** Time after which a wait counts as stuck. Long, because a machine can be slow. */
const WAIT_MS_MAX = 180_000
const POLL_MS = 50

/** Ends an episode early, because the victim died or halted. */
export class Interrupted extends Error {}

/** The steps of which episodes consist. */
export class Scene {
  readonly network: Network
  readonly victim: Victim
  trace: Trace | undefined
  /** Waits end when the victim dies or halts. */
  needsVictim = true
  isStopping = false
  readonly #fault: Fault | undefined
  #entries = 0

  constructor(network: Network, fault: Fault | undefined, planted: boolean) {
    this.network = network
    this.victim = new Victim(['start', network.files().config], planted)
    this.#fault = fault
  }

  async until(what: string, holds: () => boolean | Promise<boolean>): Promise<void> {
    for (const endMs = performance.now() + WAIT_MS_MAX; !(await holds()); await pause(POLL_MS)) {
      if (this.needsVictim && (this.victim.hasEnded || this.victim.problem !== undefined)) throw new Interrupted()
      if (performance.now() > endMs) throw new Error(`stuck: waited in vain for ${what}`)
    }
  }

  /** From here on, the calls of the victim are points. */
  async attach(kind: 'changes' | 'reads' = 'changes'): Promise<void> {
    await this.victim.waiting
    this.trace = await attach(this.victim.process.pid as number, this.network.files().folder, kind, this.#fault)
  }

  async start(): Promise<void> {
    await this.victim.start()
    await this.until('the start', () => this.victim.hasStarted)
  }

  /** Asks the victim to shut down, and waits for its exit. A second SIGTERM would abort the shutdown, so it gets only one. */
  async stop(): Promise<void> {
    if (!this.isStopping) this.victim.process.kill('SIGTERM')
    this.isStopping = true
    await this.until('the stop', () => this.victim.hasEnded)
  }

  /** Waits for a status of the victim, wherever it runs. */
  reaches(what: string, holds: (status: ReplicaStatus) => boolean): Promise<void> {
    const { host, port } = this.network.config().api
    return this.until(what, async () => {
      const status =
        this.network.nodes.get(VICTIM)?.replica.status() ??
        (await fetch(`http://${host}:${port}/v1/status`)
          .then((response) => response.json() as Promise<ReplicaStatus>)
          .catch(() => undefined))
      return status !== undefined && holds(status)
    })
  }

  async call(...call: Parameters<Network['sign']>): Promise<void> {
    await this.until(`the receipt of ${call[1]}`, await this.network.sign(...call))
  }

  /** Appends entries to the logbook at once, and waits for their receipts. */
  async append(count = 1): Promise<void> {
    const entry = (): object => ({ category: `${++this.#entries}`, subject: `${this.#entries}`, payload: 'text' })
    const all = await Promise.all(Array.from({ length: count }, () => this.network.sign('logbook', 'record', entry())))
    await this.until('receipts', () => all.filter((isFinal) => !isFinal()).length === 0)
  }

  /** Waits until the victim has written all acknowledged blocks, which shows in its snapshot. */
  written(): Promise<void> {
    const height = Math.max(...this.network.acknowledged.values())
    return this.reaches(`a snapshot of height ${height}`, ({ snapshot }) => snapshot >= height)
  }
}
