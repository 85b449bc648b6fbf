import { defined } from '../../base/defined.js'
import { quorumOf } from '../../consensus/index.js'
import type { Status } from '../../protocol/codec/frame.js'
import { observerId } from '../../protocol/types/observer.js'
import type { ReplicaContext, ReplicaModules } from '../context.js'
import type { Chain } from '../execution/staged-chain.js'
import type { ClockWatch } from '../maintenance/clock-watch.js'
import type { ReplicaOptions } from '../options.js'
import type { CurrentCore } from '../ordering/current-core.js'
import type { PeerRoles } from '../ordering/peer-roles.js'
import type { ObserverStatus, ObserverSummary } from './observer-status.js'
import type { PeerStatuses } from './peer-statuses.js'

/**
 * Lag of an observer behind the voters.
 * @limit ms: The observer is unhealthy.
 */
export const OBSERVER_LAG_MS_MAX = 5_000

const HOW_TO = '(docs/how-to/run-an-observer.md)'

interface ObservingModules extends Pick<ReplicaModules, 'clock' | 'ledger' | 'transport'> {
  readonly chain: Pick<Chain, 'final'>
  readonly clocks: Pick<ClockWatch, 'networkMs'>
  readonly cores: Pick<CurrentCore, 'signer'>
  readonly peers: PeerStatuses
  readonly roles: PeerRoles
}

/** Knows whether this replica is an observer, and how well it keeps up. */
export class Observing {
  readonly #context: ReplicaContext
  readonly #modules: ObservingModules
  readonly #peerId: string
  readonly #options: ReplicaOptions['observer']
  /** When this replica last had every block that the voters reported, on the monotonic clock. */
  #levelMs = Number.NEGATIVE_INFINITY

  constructor(context: ReplicaContext, modules: ObservingModules, { peerId = '', observer }: ReplicaOptions) {
    this.#context = context
    this.#modules = modules
    this.#peerId = peerId
    this.#options = observer
  }

  /** Whether it does not vote, and was created, admitted or removed as an observer. */
  get isObserver(): boolean {
    const { cores, roles } = this.#modules
    const isCreated = this.#context.self === observerId(this.#peerId)
    return cores.signer === undefined && (isCreated || roles.own !== undefined)
  }

  /** Whether it must execute and check every block itself. Its config counts too, because a new ledger knows no votes. */
  get audits(): boolean {
    return this.isObserver || (this.#options !== undefined && this.#modules.cores.signer === undefined)
  }

  get maySkipBlocks(): boolean {
    return !this.audits || this.#options?.allowSnapshots === true
  }

  /** Returns nothing if this replica is not an observer. Called at least once per second. */
  status(): ObserverStatus | undefined {
    if (!this.isObserver) return undefined
    const { chain, clock, clocks, ledger } = this.#modules
    // One of f + 1 voters is correct.
    const heights = this.#heardVoters().map(({ final }) => final)
    const confirmed = heights.sort((a, b) => b - a)[quorumOf(this.#context.views.newest.replicas.length).f]
    const executed = defined({ executedFrom: ledger.executedFrom() })
    if (confirmed === undefined) return executed
    const nowMs = clock.monotonicMs()
    if (chain.final >= confirmed) this.#levelMs = nowMs
    // Both are upper bounds. The first is too high under constant load, and the second after a quiet period.
    const ageMs = clocks.networkMs() - ledger.tip().header.timeMs
    return { lagMs: Math.max(0, Math.round(Math.min(nowMs - this.#levelMs, ageMs))), ...executed }
  }

  /** Whether a vote has disconnected this replica. */
  get isRemoved(): boolean {
    return this.#modules.roles.own === 'removed'
  }

  /** Explains why this observer does not keep up. Returns nothing if it does. */
  advice(): string | undefined {
    const { lagMs } = this.status() ?? {}
    if (lagMs === undefined) {
      return `This observer hears too few voters. They accept it once the organizations have approved it: etalon org propose add-observer ${HOW_TO}. If they have, check that it can reach the voters.`
    }
    const { self, views } = this.#context
    const seat = views.current.view.replicas.find(({ id, peerId }) => peerId === this.#peerId && id !== self)
    if (seat !== undefined)
      return `This observer was promoted. Set "replica": ${seat.id} in its config, and restart it.`
    return lagMs <= OBSERVER_LAG_MS_MAX ? undefined : (this.prunedText() ?? 'This observer is catching up.')
  }

  /** Explains why this replica cannot catch up, if it may not skip blocks that the voters no longer have. */
  prunedText(): string | undefined {
    const { final } = this.#modules.chain
    const ahead = this.#heardVoters().filter((status) => status.final > final)
    if (this.maySkipBlocks || ahead.length === 0 || ahead.some(({ oldest }) => oldest <= final + 1)) return undefined
    return `This replica needs block ${final + 1}, which the voters have pruned. Start a voter that keeps all blocks, or set observer.allowSnapshots to skip them ${HOW_TO}.`
  }

  /** Describes the observers that this replica serves. */
  others(): readonly ObserverSummary[] {
    const { clock, peers, roles, transport } = this.#modules
    const connected = roles.observers.size === 0 ? [] : transport.connected()
    return [...roles.observers.values()].map(({ id, organization }) => {
      const finalized = peers.isHeard(id, clock.monotonicMs()) ? peers.all.get(id)?.status.final : undefined
      const summary = { replica: id, organization, connected: connected.includes(id) }
      return finalized === undefined ? summary : { ...summary, finalized }
    })
  }

  #heardVoters(): readonly Status[] {
    const { clock, peers } = this.#modules
    const heard = this.#context.views.newest.replicas
      .map(({ id }) => id)
      .filter((id) => peers.isHeard(id, clock.monotonicMs()))
    return heard.flatMap((id) => peers.all.get(id)?.status ?? [])
  }
}
