import type { Height, ReplicaId, ReplicaInfo } from '../../protocol/types/index.ts'
import { hasObserverId } from '../../protocol/types/observer.ts'
import { admittedPeers, isDisconnected, observersIn } from './admitted-peers.ts'
import { candidatesIn } from './candidates.ts'
import type { Dependencies } from './dependencies.ts'
import { REMOVED_PEER_GRACE_MS } from './timing.ts'

type PeerRoleModules = Pick<Dependencies, 'clock' | 'context' | 'execution' | 'ledger' | 'transport'>

interface Leaving {
  readonly info: ReplicaInfo
  readonly height: Height
  readonly untilMs: number
}

/**
 * Keeps the transport's peer list in sync with the final state, and tracks which peers are observers (rule O1).
 *
 * Invariant: the transport's peers are the admitted ones plus those in `#leaving`, and no peer is in both sets.
 */
export class PeerRoles {
  readonly #modules: PeerRoleModules
  #admitted: readonly ReplicaInfo[] = []
  #observers: ReadonlyMap<ReplicaId, ReplicaInfo> = new Map()
  readonly #peerId: string
  #own: 'admitted' | 'removed' | undefined
  readonly #leaving = new Map<ReplicaId, Leaving>()
  /** Time of the newest final block, which the ledger may not have written yet. */
  #blockTimeMs = 0
  /** Block time after which the first approved candidate's proposal has expired. */
  #expiresMs = Number.POSITIVE_INFINITY

  /** @param peerId the peer id of this replica's transport key */
  constructor(modules: PeerRoleModules, peerId = '') {
    this.#peerId = peerId
    this.#modules = modules
  }

  /** Recomputes the admitted peers from the views and the final state, and updates the transport's peer list. */
  update(): void {
    const { clock, execution, ledger, transport } = this.#modules
    const { self, views } = this.#modules.context
    const keys = new Set(observersIn(execution.chain.finalState).map(({ peerId }) => peerId))
    const timeMs = Math.max(this.#blockTimeMs, ledger.tip().header.timeMs)
    const candidates = candidatesIn(execution.chain.finalState, (views.all.at(-1) ?? views.current).view, timeMs)
    this.#expiresMs = Math.min(...candidates.filter((it) => it.isApproved).map((it) => it.expiresMs))
    const all = admittedPeers(this.#modules.context, execution.chain.finalState, candidates)
    // Observers do not connect to each other.
    const isObserver = all.some((info) => info.id === self && hasObserverId(info))
    const admitted = isObserver ? all.filter((info) => !hasObserverId(info)) : all
    const nowMs = clock.monotonicMs()
    for (const info of this.#admitted)
      this.#leaving.set(info.id, { info, height: execution.chain.final, untilMs: nowMs + REMOVED_PEER_GRACE_MS })
    for (const [id, { info, untilMs }] of this.#leaving) {
      const stays = all.some((other) => other.id === id || other.peerId === info.peerId)
      if (stays || nowMs >= untilMs) this.#leaving.delete(id)
    }
    const observers = admitted.filter(({ id, peerId }) => keys.has(peerId) && !views.current.members.has(id))
    this.#admitted = admitted
    this.#own = keys.has(this.#peerId) ? 'admitted' : undefined
    if (isDisconnected(execution.chain.finalState, this.#peerId)) this.#own = 'removed'
    this.#observers = new Map(observers.map((info) => [info.id, info]))
    transport.setPeers([...admitted, ...[...this.#leaving.values()].map(({ info }) => info)])
  }

  /** Notes the time of a final block. @returns whether an approved candidate's proposal has now expired */
  noteBlockTime(timeMs: number): boolean {
    this.#blockTimeMs = timeMs
    return timeMs > this.#expiresMs
  }

  /** Disconnects removed peers whose time is up. Called periodically. */
  check(): void {
    if (this.#leaving.size > 0) this.update()
  }

  /** The admitted observers, by replica id. A demoted voter keeps its old id. */
  get observers(): ReadonlyMap<ReplicaId, ReplicaInfo> {
    return this.#observers
  }

  /**
   * This replica's observer access, as decided by governance votes. `undefined` if it is neither admitted nor removed.
   */
  get own(): 'admitted' | 'removed' | undefined {
    return this.#own
  }

  /**
   * Returns whether a peer has read-only access. Such a peer may send only statuses, pongs and requests, and cannot
   * influence consensus (rule O1).
   */
  onlyReads(peer: ReplicaId): boolean {
    const info = this.#observers.get(peer) ?? this.#leaving.get(peer)?.info
    return info !== undefined && hasObserverId(info)
  }

  /** Returns the last height that a recently removed peer may fetch, or `undefined` for any other peer. */
  lastHeightFor(peer: ReplicaId): Height | undefined {
    return this.#leaving.get(peer)?.height
  }
}
