import type { Status, Twin } from '../../protocol/codec/peer-status.ts'
import type { Counters, Logger } from '../../protocol/ports.ts'
import type { ReplicaId } from '../../protocol/types/index.ts'
import { DEAD_LINK_MS, INSTANCE_RETURN_MS, SHADOWED_MS, STATUS_MS_MAX } from './timing.ts'

/**
 * How many times a peer's process id must switch back to an earlier one before the peer counts as two processes.
 * Delayed frames alone cause fewer switches.
 */
const RETURNS = 3
/** Maximum number of remembered processes per replica. */
const INSTANCES_MAX = 4

/** Advice for the operator when the peers appear to be talking to another process with this key. */
export const SHADOWED =
  "The other replicas accept this process's connections but send it nothing. Another process is probably using its key at the address they know: stop both, find the data folder that was used last, and start that one alone."

interface Seen {
  /** The peer's recent process ids, oldest first. The last one is current. */
  instances: number[]
  /** The recent occasions on which the peer returned to an earlier process id, oldest first. */
  returns: { readonly atMs: number; readonly instances: readonly [number, number] }[]
}

/**
 * Detects "twins": two processes that use the same key (rule T5). Each process picks a random id at startup and
 * includes it in its statuses. A restart changes the id for good, so ids that alternate reveal two live processes.
 *
 * Invariants: the history kept per peer is bounded, and a twin is reported only after `RETURNS` alternations within
 * `INSTANCE_RETURN_MS`, or if the peer itself reports having one.
 */
export class TwinWatch {
  readonly #own: Twin
  readonly #modules: { readonly counters: Counters; readonly logger: Logger }
  readonly #seen = new Map<ReplicaId, Seen>()
  /** When each peer last reported that two processes are using this replica's key. */
  readonly #reports = new Map<ReplicaId, number>()
  /** When each peer last reported that it is abstaining because a second process is using its key. */
  readonly #admissions = new Map<ReplicaId, number>()
  /** The monotonic time since which peers have accepted this process's connections without sending it anything. */
  #unheardSinceMs: number | undefined
  #connectedMs = Number.NEGATIVE_INFINITY
  #heardMs = Number.NEGATIVE_INFINITY
  #isShadowed = false

  constructor(
    own: { readonly self: ReplicaId; readonly instance: number },
    modules: { readonly counters: Counters; readonly logger: Logger },
  ) {
    this.#own = { replica: own.self, instance: own.instance }
    this.#modules = modules
  }

  note(from: ReplicaId, status: Pick<Status, 'instance' | 'twins' | 'abstention'>, nowMs: number): void {
    const { instance, twins, abstention } = status
    if (instance !== 0) this.#noteInstance(from, instance, nowMs)
    if (abstention === 'twin') this.#noteAdmission(from, nowMs)
    const { replica, instance: own } = this.#own
    const isReported = twins.some((twin) => twin.replica === replica && twin.instance === own)
    if (isReported) this.#reports.set(from, nowMs)
    else this.#reports.delete(from)
  }

  #noteInstance(from: ReplicaId, instance: number, nowMs: number): void {
    const seen = this.#seen.get(from) ?? { instances: [], returns: [] }
    this.#seen.set(from, seen)
    const before = seen.instances.at(-1)
    if (before === instance) return
    if (before !== undefined && seen.instances.includes(instance)) {
      const known = current(seen, nowMs)
      seen.returns = [...known, { atMs: nowMs, instances: [before, instance] as const }].slice(-RETURNS)
      if (known.length < RETURNS && seen.returns.length === RETURNS) this.#report(from)
    }
    seen.instances = [...seen.instances.filter((one) => one !== instance), instance].slice(-INSTANCES_MAX)
  }

  /**
   * Handles a peer that says it is abstaining because it has a twin. Other replicas may have detected the twin before
   * this one did.
   */
  #noteAdmission(from: ReplicaId, nowMs: number): void {
    const lastMs = this.#admissions.get(from) ?? Number.NEGATIVE_INFINITY
    this.#admissions.set(from, nowMs)
    if (nowMs - lastMs > INSTANCE_RETURN_MS && !this.replicas(nowMs).includes(from)) this.#report(from)
  }

  #report(replica: ReplicaId): void {
    const { counters, logger } = this.#modules
    counters.add('twins-noticed')
    logger.error(
      { replica },
      "two processes are using this replica's key: its operator must stop both and start the right one",
    )
  }

  /**
   * Whether peers accept this process's connections, but have sent it nothing for a while. That suggests that another
   * process with the same key is listening at the address that they dial.
   */
  get isShadowed(): boolean {
    return this.#isShadowed
  }

  /**
   * Updates `isShadowed`. Called periodically.
   * @param isConnected whether this process is currently connected to any member
   * @param isHeard whether it has a recent status from any member
   */
  checkShadow(isConnected: boolean, isHeard: boolean, nowMs: number): void {
    if (isHeard) this.#heardMs = nowMs
    // A replica that is merely cut off also receives nothing, and its connections look open until their pings time out.
    // Wait until that can be ruled out.
    const isAccepted = isConnected && nowMs - this.#heardMs > DEAD_LINK_MS
    if (isAccepted) this.#connectedMs = nowMs
    // Tolerate short disconnections, because two processes with one key keep displacing each other's connections.
    const isUnheard = !isHeard && nowMs - this.#connectedMs < SHADOWED_MS
    this.#unheardSinceMs = isUnheard ? (this.#unheardSinceMs ?? nowMs) : undefined
    const isLongUnheard = this.#unheardSinceMs !== undefined && nowMs - this.#unheardSinceMs >= SHADOWED_MS
    const isShadowed = isLongUnheard && (isAccepted || this.#isShadowed)
    if (isShadowed && !this.#isShadowed) this.#modules.logger.error({}, SHADOWED)
    this.#isShadowed = isShadowed
  }

  /** Returns the replicas whose key is in use by two processes. */
  replicas(nowMs: number): readonly ReplicaId[] {
    return [...new Set(this.twins(nowMs).map(({ replica }) => replica))]
  }

  /** Returns the alternating process ids of each replica whose key is in use twice. */
  twins(nowMs: number): readonly Twin[] {
    const twins: Twin[] = []
    for (const [replica, seen] of this.#seen) {
      const returns = current(seen, nowMs)
      if (returns.length < RETURNS) continue
      const instances = new Set(returns.flatMap(({ instances }) => instances))
      for (const instance of [...instances].slice(-2)) twins.push({ replica, instance })
    }
    return twins
  }

  /** Returns how many of these members report that two processes use the key of this replica. */
  reporters(members: Pick<ReadonlySet<ReplicaId>, 'has'>, nowMs: number): number {
    if (this.#reports.size === 0) return 0
    return [...this.#reports].filter(([peer, atMs]) => members.has(peer) && nowMs - atMs <= STATUS_MS_MAX).length
  }
}

const current = ({ returns }: Seen, nowMs: number): Seen['returns'] =>
  returns.filter(({ atMs }) => nowMs - atMs <= INSTANCE_RETURN_MS)
