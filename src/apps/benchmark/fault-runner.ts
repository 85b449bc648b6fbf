import { setTimeout as pause } from 'node:timers/promises'
import type { CatchUp, FaultReport, ScheduledFault, TimelineEvent } from './fault-schedule.ts'
import type { Host } from './host.ts'
import type { RunningReplica } from './network.ts'

/** Interval at which a replica is sampled while it catches up. */
const SAMPLE_MS = 500

/** Injects the scheduled faults of one measurement, and tracks how the affected replicas catch up afterwards. */
export class FaultRunner {
  readonly #replicas: readonly RunningReplica[]
  readonly #hosts: readonly Host[]
  readonly #forMs: number
  readonly #beganMs = performance.now()
  readonly #events: TimelineEvent[] = []
  readonly #catchUps: Promise<CatchUp>[] = []
  readonly #partitions = new Set<ScheduledFault>()
  /**
   * Serializes each replica's kills and restarts, because a restart may still be in progress when the replica's next
   * fault is due.
   */
  readonly #turns = new Map<number, Promise<void>>()
  /** The replicas that are currently killed or restarting. */
  readonly down = new Set<number>()
  /** The replicas that have been killed or restarted, which resets their counters. */
  readonly restarted = new Set<number>()

  /**
   * @param replicas the correct replicas
   * @param hosts all hosts that run replicas
   */
  constructor(replicas: readonly RunningReplica[], hosts: readonly Host[], forMs: number) {
    this.#replicas = replicas
    this.#hosts = hosts
    this.#forMs = forMs
  }

  get #nowMs(): number {
    return Math.round(performance.now() - this.#beganMs)
  }

  /** Resolves when the measurement is over, after healing all partitions so that the ledgers can be compared. */
  async run(faults: readonly ScheduledFault[]): Promise<FaultReport> {
    await Promise.all([...faults.map((fault) => this.#strike(fault)), this.#until(this.#forMs)])
    this.#partitions.clear()
    await this.#partition()
    const catchUps = await Promise.all(this.#catchUps)
    return { events: this.#events, catchUps }
  }

  #until(atMs: number): Promise<void> {
    return pause(Math.max(0, atMs - this.#nowMs), undefined, { ref: false })
  }

  #note(text: string): void {
    this.#events.push({ atMs: this.#nowMs, text })
  }

  async #strike(fault: ScheduledFault): Promise<void> {
    const { kind, replicas, atMs, untilMs } = fault
    await this.#until(atMs)
    if (kind === 'heal') return await this.#heal([...this.#partitions])
    if (kind !== 'partition') {
      await Promise.all(replicas.map((id) => this.#inTurn(id, kind)))
      return
    }
    this.#note(`partition ${replicas.join('+')}`)
    this.#partitions.add(fault)
    await this.#partition()
    if (untilMs === undefined) return
    await this.#until(untilMs)
    await this.#heal([fault])
  }

  #inTurn(id: number, kind: 'kill' | 'restart'): Promise<void> {
    const replica = this.#replicas.find((it) => it.id === id) as RunningReplica
    const act = async (): Promise<void> => {
      const sinceMs = this.#nowMs
      this.#note(`${kind} ${id}`)
      this.down.add(id)
      this.restarted.add(id)
      await replica.host.call(kind, id)
      if (kind === 'kill') return
      this.down.delete(id)
      this.#catchUps.push(this.#follow(replica, sinceMs))
    }
    const turn = (this.#turns.get(id) ?? Promise.resolve()).then(act)
    this.#turns.set(id, turn)
    return turn
  }

  async #partition(): Promise<void> {
    const groups = [...this.#partitions].map(({ replicas }) => replicas)
    await Promise.all(this.#hosts.map((host) => host.call('partition', groups)))
  }

  async #heal(partitions: readonly ScheduledFault[]): Promise<void> {
    const healed = partitions.filter((it) => this.#partitions.delete(it)).flatMap(({ replicas }) => replicas)
    if (healed.length === 0) return
    const sinceMs = this.#nowMs
    this.#note('heal')
    await this.#partition()
    const returning = this.#replicas.filter(({ id }) => healed.includes(id) && !this.#isAway(id))
    this.#catchUps.push(...returning.map((replica) => this.#follow(replica, sinceMs)))
  }

  #isAway(id: number): boolean {
    return this.down.has(id) || [...this.#partitions].some(({ replicas }) => replicas.includes(id))
  }

  /**
   * Samples a replica until it has caught up. That is when it is voting, and has reached the regency and the final
   * height that the other replicas had one sample earlier.
   */
  async #follow({ id, host, url }: RunningReplica, sinceMs: number): Promise<CatchUp> {
    const rates: [number, number][] = []
    let last: { readonly atMs: number; readonly transactions: number } | undefined
    // A fault may hit a replica just before the request, so a missing response is not an error.
    const statusOf = (it: RunningReplica) => it.host.call('status', it.url).catch(() => undefined)
    while (this.#nowMs < this.#forMs && !this.#isAway(id)) {
      const others = await Promise.all(
        this.#replicas.filter((it) => it.id !== id && !this.down.has(it.id)).map(statusOf),
      )
      const counters = await host.call('counters', url).catch(() => undefined)
      const sample = counters && { atMs: this.#nowMs, transactions: counters.transactions }
      if (last !== undefined && sample !== undefined)
        rates.push([
          sample.atMs,
          Math.round((1_000 * (sample.transactions - last.transactions)) / (sample.atMs - last.atMs)),
        ])
      last = sample
      await pause(SAMPLE_MS, undefined, { ref: false })
      const own = await host.call('status', url).catch(() => undefined)
      const isBehind = others.some((it) => it && own && (it.finalized > own.finalized || it.regency > own.regency))
      if (own?.votes !== true || isBehind) continue
      this.#note(`${id} votes again`)
      return { replica: id, ms: this.#nowMs - sinceMs, rates }
    }
    return { replica: id, ms: null, rates }
  }
}
