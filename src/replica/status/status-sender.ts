import type { Status } from '../../protocol/codec/peer-status.ts'
import type { Release } from '../../protocol/codec/release.ts'
import type { Height, PeerStatus, ReplicaId } from '../../protocol/types/index.ts'
import { sendFrame } from '../common/send-frame.ts'
import type { Bridges } from './bridges.ts'
import type { Dependencies } from './dependencies.ts'
import { ownRelease } from './releases.ts'
import { OBSERVER_NOTIFY_MS } from './timing.ts'

export interface StatusSenderModules extends Dependencies {
  readonly bridges: Pick<Bridges, 'witnessed'>
  readonly sandboxProblem: string | undefined
}

/**
 * Completes the core's status and sends it to every connected peer. That includes non-members, which need it to catch
 * up.
 *
 * Invariants: an attached certificate always proves the status's final height, and extra statuses to observers are at
 * least `OBSERVER_NOTIFY_MS` apart.
 */
export class StatusSender {
  readonly #modules: StatusSenderModules
  readonly #instance: number
  readonly #release: Release
  #last: Status | undefined
  /**
   * Observers that have fetched blocks from this replica and have not been notified of newer ones yet, with the last
   * height that each received.
   */
  readonly #served = new Map<ReplicaId, Height>()
  #cancelPause: (() => void) | undefined

  constructor(modules: StatusSenderModules, instance: number) {
    this.#modules = modules
    this.#instance = instance
    this.#release = ownRelease(modules)
  }

  /** @param core the status that the core reports */
  send(core: PeerStatus): void {
    const { execution, peering, transport } = this.#modules
    const status = this.#complete(core)
    this.#last = status
    const abstaining = peering.peers.abstaining()
    const connected = transport.connected()
    const others = connected.filter((peer) => !abstaining.has(peer))
    sendFrame(this.#modules, others, 'transfer', { kind: 'status', status })
    if (abstaining.size === 0) return
    const finality = execution.chain.certificate()
    const proven = finality?.cid === core.final ? { ...status, finality } : status
    sendFrame(this.#modules, [...abstaining], 'transfer', { kind: 'status', status: proven })
  }

  /** Resends the last status to one peer, with a `ping` value that the peer echoes in its pong (rule O3). */
  probe(peer: ReplicaId, ping: number): void {
    if (this.#last === undefined) return
    const { execution, ordering } = this.#modules
    // Use current values. A peer that has lost its disk may rely on this status to work out which votes it could have
    // cast (rule T2).
    const bounds = {
      final: execution.chain.final,
      requested: Math.max(this.#last.requested, ordering.cores.core.requestedRegency()),
    }
    const status = { ...this.#last, ...bounds, executed: Math.max(this.#last.executed, execution.chain.final), ping }
    sendFrame(this.#modules, [peer], 'transfer', { kind: 'status', status })
  }

  /**
   * Records that an observer has fetched the blocks up to a height, so that it is notified of newer ones. Other peers
   * are ignored.
   */
  served(peer: ReplicaId, height: Height): void {
    if (!this.#modules.ordering.roles.observers.has(peer)) return
    this.#served.set(peer, height)
    this.tellObservers()
  }

  /**
   * Notifies the observers that last fetched from this replica about new blocks, so that they need not wait for the
   * next periodic status (rule O2).
   */
  tellObservers(): void {
    if (this.#served.size === 0 || this.#cancelPause !== undefined || this.#last === undefined) return
    const { clock, execution } = this.#modules
    const { final } = execution.chain
    const behind = [...this.#served].filter(([, height]) => height < final).map(([peer]) => peer)
    if (behind.length === 0) return
    for (const peer of behind) this.#served.delete(peer)
    const { ping: _, ...last } = this.#last
    const status = { ...last, final, executed: Math.max(last.executed, final) }
    sendFrame(this.#modules, behind, 'transfer', { kind: 'status', status })
    this.#cancelPause = clock.after(OBSERVER_NOTIFY_MS, () => {
      this.#cancelPause = undefined
      this.tellObservers()
    })
  }

  stop(): void {
    this.#served.clear()
    this.#cancelPause?.()
  }

  #complete(core: PeerStatus): Status {
    const { bridges, clock, host, intake, ledger, ordering, peering, sync } = this.#modules
    const ready = intake.readiness.statement()
    // Ping more often while batches are pending, because pongs also show which batches are no longer in transit (rule
    // L9).
    const ping = peering.measures.ping(core.lanes.length > 0)
    return {
      oldest: ledger.oldest(),
      history: sync.history.claim(),
      snapshot: sync.snapshots.newest(),
      instance: this.#instance,
      release: this.#release,
      twins: peering.twins.twins(clock.monotonicMs()),
      roundTrips: peering.measures.roundTrips(),
      witnessed: bridges.witnessed(core),
      unpacks: true,
      ...core,
      ...(ordering.uplink.forwards ? { forwards: true } : {}),
      ...(host.watchdog.isHung ? { diskHung: true } : {}),
      ...(ready === undefined ? {} : { ready }),
      ...(ping === undefined ? {} : { ping }),
    }
  }
}
