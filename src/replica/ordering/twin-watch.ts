import type { Status, Twin } from '../../protocol/codec/peer-status.js'
import type { Counters, Logger } from '../../protocol/ports.js'
import type { ReplicaId } from '../../protocol/types/index.js'

/** Number of returns to an earlier process number that prove two processes. Late frames alone cause fewer returns. */
const RETURNS = 3
/** Time for which a return counts, ms. */
const RETURN_MS = 60_000
/** Maximum number of remembered processes per replica. */
const INSTANCES_MAX = 4
/** Time for which the report of a peer counts, ms. */
const REPORT_MS = 5_000
/** Time without any message after which peers must be sending to another process, ms. */
const SHADOWED_MS = 10_000
/** Time for which the transport may take a dead connection for open: a ping interval and a ping timeout, ms. */
export const DEAD_LINK_MS = 15_000

/** What the operator of a shadowed process must do. */
export const SHADOWED =
  'The other replicas accept connections of this process but send nothing to it. Probably another process uses its key at the address that they know: stop both, find the data folder that was used last, and start that one alone.'

interface Seen {
  /** Process numbers, oldest first. The last one is current. */
  instances: number[]
  /** Returns that still count, oldest first. */
  returns: { readonly atMs: number; readonly instances: readonly [number, number] }[]
}

/**
 * Detects two processes that use one key (rule T5). Each process draws a number at its start and sends it in its
 * statuses. After a restart, the old number never appears again. If numbers alternate, two processes are running.
 */
export class TwinWatch {
  readonly #own: Twin
  readonly #modules: { readonly counters: Counters; readonly logger: Logger }
  readonly #seen = new Map<ReplicaId, Seen>()
  /** By peer: time of its last report that two processes use the key of this replica. */
  readonly #reports = new Map<ReplicaId, number>()
  /** By peer: time of its last status in which it abstains because of a second process. */
  readonly #admissions = new Map<ReplicaId, number>()
  /** Since when peers accept connections of this process but send nothing to it, by the monotonic clock. */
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

  /** Other replicas may notice the second process first. This one then learns of it from the peer that abstains. */
  #noteAdmission(from: ReplicaId, nowMs: number): void {
    const lastMs = this.#admissions.get(from) ?? Number.NEGATIVE_INFINITY
    this.#admissions.set(from, nowMs)
    if (nowMs - lastMs > RETURN_MS && !this.replicas(nowMs).includes(from)) this.#report(from)
  }

  #report(replica: ReplicaId): void {
    const { counters, logger } = this.#modules
    counters.add('twins-noticed')
    logger.error(
      { replica },
      'two processes use the key of this replica: its operator must stop both and start the right one',
    )
  }

  /**
   * Whether peers accept connections of this process, but send nothing to it for a while. They dial the address in the
   * view, and there another process answers with the same key.
   */
  get isShadowed(): boolean {
    return this.#isShadowed
  }

  /**
   * Called periodically.
   * @param isConnected whether a member accepts a connection of this process right now
   * @param isHeard whether this process has a recent status of any member
   */
  checkShadow(isConnected: boolean, isHeard: boolean, nowMs: number): void {
    if (isHeard) this.#heardMs = nowMs
    // A replica that is cut off hears nothing either, and its connections look open until their pings time out.
    const isAccepted = isConnected && nowMs - this.#heardMs > DEAD_LINK_MS
    if (isAccepted) this.#connectedMs = nowMs
    // Two processes with one key displace each other's connections, so short gaps do not count.
    const isUnheard = !isHeard && nowMs - this.#connectedMs < SHADOWED_MS
    this.#unheardSinceMs = isUnheard ? (this.#unheardSinceMs ?? nowMs) : undefined
    const isLongUnheard = this.#unheardSinceMs !== undefined && nowMs - this.#unheardSinceMs >= SHADOWED_MS
    const isShadowed = isLongUnheard && (isAccepted || this.#isShadowed)
    if (isShadowed && !this.#isShadowed) this.#modules.logger.error({}, SHADOWED)
    this.#isShadowed = isShadowed
  }

  /** Replicas whose key two processes use. */
  replicas(nowMs: number): readonly ReplicaId[] {
    return [...new Set(this.twins(nowMs).map(({ replica }) => replica))]
  }

  /** The processes that alternate under the key of each such replica. */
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
    return [...this.#reports].filter(([peer, atMs]) => members.has(peer) && nowMs - atMs <= REPORT_MS).length
  }
}

const current = ({ returns }: Seen, nowMs: number): Seen['returns'] =>
  returns.filter(({ atMs }) => nowMs - atMs <= RETURN_MS)
