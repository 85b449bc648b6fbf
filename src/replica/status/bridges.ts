import { assert } from '../../base/assert.ts'
import type { Status, WitnessedMember } from '../../protocol/codec/peer-status.ts'
import type { Height, PeerStatus, ReplicaId, TimeMs } from '../../protocol/types/index.ts'
import { STATUS_MS_MAX } from '../peering/timing.ts'
import type { Dependencies } from './dependencies.ts'
import { hears } from './link-watch.ts'

/** What is known about a member that this replica does not hear, and the peer that does hear it. */
export interface Bridged extends WitnessedMember {
  readonly via: ReplicaId
}

type BridgesModules = Pick<Dependencies, 'clock' | 'context' | 'execution' | 'peering'>

/**
 * Tells peers whether the members that they do not hear are voting, and evaluates what they tell this replica (rule T4).
 * The result only informs operators and load balancers. No protocol rule depends on it.
 *
 * Invariants:
 * - A replica reports only what a member has told it directly, so a report cannot circulate after the member stops.
 * - Each peer's unproven word makes at most one member count as voting, just as it relays only one (rule L10).
 */
export class Bridges {
  readonly #modules: BridgesModules
  #final: Height | undefined
  /** When the final height was last seen to rise, on the monotonic clock. */
  #advancedMs: TimeMs = Number.NEGATIVE_INFINITY

  constructor(modules: BridgesModules) {
    this.#modules = modules
  }

  /** Notes whether blocks are becoming final. Called once per second. */
  check(): void {
    const { clock, execution } = this.#modules
    if (this.#final !== undefined && execution.chain.final > this.#final) this.#advancedMs = clock.monotonicMs()
    this.#final = execution.chain.final
  }

  /**
   * Returns the members that this replica hears and another member does not, which is normally none.
   * @param own the status that is about to be sent
   */
  witnessed({ links }: PeerStatus): readonly WitnessedMember[] {
    const heard = this.#heardMembers()
    const wanted = new Set<ReplicaId>()
    for (const status of heard.values()) for (const { replica } of status.links.broken) wanted.add(replica)
    for (const { replica } of links?.broken ?? []) wanted.delete(replica)
    if (wanted.size === 0) return []
    const twins = this.#modules.peering.twins.replicas(this.#modules.clock.monotonicMs())
    return [...heard].flatMap(([replica, { abstention, abstainsUntil, diskHung = false }]) =>
      wanted.has(replica)
        ? { replica, abstention: twins.includes(replica) ? 'twin' : abstention, abstainsUntil, diskHung }
        : [],
    )
  }

  /** Returns the members that this replica does not hear, but whose state it knows through a peer. */
  members(): ReadonlyMap<ReplicaId, Bridged> {
    const { self, views } = this.#modules.context
    const { members, view } = views.current
    const bridged = new Map<ReplicaId, Bridged>()
    // Only members are relayed to.
    if (!members.has(self)) return bridged
    const heard = this.#heardMembers()
    if (heard.size === members.size - 1) return bridged
    const witnesses = [...heard].filter(([, status]) => status.view === view.id)
    const signers = this.#recentSigners()
    const vouched = new Map<ReplicaId, readonly ReplicaId[]>()
    for (const { id: replica } of view.replicas) {
      if (replica === self || heard.has(replica)) continue
      const reports = witnesses.flatMap(([via, status]) => reportOn(replica, via, status))
      const vouchers = reports.filter(isVoting).map(({ via }) => via)
      const [objection] = reports
      // One report that the member votes outweighs the others, so that a liar cannot discredit it.
      if (vouchers.length === 0 && objection !== undefined) {
        bridged.set(replica, objection)
        continue
      }
      // A signature needs nobody's word.
      const hearing = signers.has(replica) ? witnesses.find(([, status]) => hears(status, replica)) : undefined
      if (hearing === undefined) vouched.set(replica, vouchers)
      else bridged.set(replica, voter(replica, vouchers[0] ?? hearing[0]))
    }
    for (const [via, replica] of assignRelays(vouched)) bridged.set(replica, voter(replica, via))
    return bridged
  }

  #heardMembers(): ReadonlyMap<ReplicaId, Status> {
    const { clock, peering } = this.#modules
    const { members } = this.#modules.context.views.current
    const nowMs = clock.monotonicMs()
    const heard = new Map<ReplicaId, Status>()
    for (const [id, { status }] of peering.peers.all)
      if (members.has(id) && peering.peers.isHeard(id, nowMs)) heard.set(id, status)
    return heard
  }

  /** Returns the signers of the newest final block, for as long after it as a status would stay valid. */
  #recentSigners(): ReadonlySet<ReplicaId> {
    const { clock, execution } = this.#modules
    if (clock.monotonicMs() - this.#advancedMs > STATUS_MS_MAX) return new Set()
    return new Set(execution.chain.certificate()?.signatures.map(({ replica }) => replica))
  }
}

function reportOn(member: ReplicaId, via: ReplicaId, { witnessed = [] }: Status): readonly Bridged[] {
  const report = witnessed.find(({ replica }) => replica === member)
  return report === undefined ? [] : [{ ...report, via }]
}

const isVoting = ({ abstention, diskHung }: WitnessedMember): boolean => abstention === undefined && !diskHung

const voter = (replica: ReplicaId, via: ReplicaId): Bridged => ({
  replica,
  abstention: undefined,
  abstainsUntil: 0,
  diskHung: false,
  via,
})

/**
 * Gives as many members as possible a relay of their own (a maximum bipartite matching).
 * @param candidates the possible relays of each member
 * @returns the member that each relay carries
 */
function assignRelays(candidates: ReadonlyMap<ReplicaId, readonly ReplicaId[]>): ReadonlyMap<ReplicaId, ReplicaId> {
  const carried = new Map<ReplicaId, ReplicaId>()
  const assign = (member: ReplicaId, tried: Set<ReplicaId>): boolean => {
    for (const relay of candidates.get(member) ?? []) {
      if (tried.has(relay)) continue
      tried.add(relay)
      const other = carried.get(relay)
      if (other !== undefined && !assign(other, tried)) continue
      carried.set(relay, member)
      return true
    }
    return false
  }
  for (const member of candidates.keys()) assign(member, new Set())
  assert(new Set(carried.values()).size === carried.size, 'each member has at most one relay')
  return carried
}
