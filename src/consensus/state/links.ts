import { assert } from '../../base/assert.ts'
import type { BrokenLink, ReplicaId } from '../../protocol/types/index.ts'

/** A member counts as unreachable once this replica has sent this many statuses without receiving anything from it. */
const UNHEARD_PERIODS = 3
/** A relay is replaced after this many status periods in which it forwarded nothing useful. */
const RELAY_PERIODS = 3

interface Relay {
  readonly via: ReplicaId
  idlePeriods: number
}

/**
 * Tracks which members this replica receives messages from, and the relays that bridge broken links (rule L10). Time is
 * measured in statuses sent by this replica, so neither a local pause nor an idle network makes a peer look offline.
 *
 * Invariant: this replica relays at most one member's messages to each peer, and asks each peer to relay at most one
 * member's.
 */
export class Links {
  /** For each peer, the member whose messages it has asked this replica to relay. */
  readonly requested = new Map<ReplicaId, ReplicaId>()
  /** For each unreachable member, the peer that relays its messages to this replica. */
  relays = new Map<ReplicaId, Relay>()
  #period = 0
  readonly #heardIn = new Map<ReplicaId, number>()

  hear(member: ReplicaId): void {
    this.#heardIn.set(member, this.#period)
  }

  isUnheard(member: ReplicaId): boolean {
    return this.#period - (this.#heardIn.get(member) ?? 0) >= UNHEARD_PERIODS
  }

  /**
   * Records that `from` delivered a useful message or batch that originated at `source`. The two may be the same
   * member.
   */
  noteDelivery(source: ReplicaId, from: ReplicaId): void {
    this.hear(from)
    const relay = this.relays.get(source)
    if (relay?.via === from) relay.idlePeriods = 0
  }

  noteRequest(peer: ReplicaId, source: ReplicaId | undefined): void {
    if (source === undefined) this.requested.delete(peer)
    else this.requested.set(peer, source)
  }

  /**
   * Begins the next status period, and returns the broken links to report.
   * @param hears whether `peer` reports that it receives messages from `source`
   */
  review(peers: readonly ReplicaId[], hears: (peer: ReplicaId, source: ReplicaId) => boolean): readonly BrokenLink[] {
    this.#period += 1
    const before = this.relays
    const taken = new Set<ReplicaId>()
    this.relays = new Map()
    const unheard = peers.filter((peer) => this.isUnheard(peer))
    for (const source of unheard) {
      const able = peers.filter((peer) => !unheard.includes(peer) && !taken.has(peer) && hears(peer, source))
      const relay = nextRelay(before.get(source), able)
      if (relay === undefined) continue
      taken.add(relay.via)
      this.relays.set(source, relay)
    }
    assert(taken.size === this.relays.size, 'each relay carries one source')
    return unheard.map((replica) => ({ replica, via: this.relays.get(replica)?.via ?? replica }))
  }
}

/**
 * Keeps the current relay if it is still in `able` and has delivered something recently. Otherwise returns the next
 * peer in `able`, or `undefined` if that list is empty.
 */
function nextRelay(current: Relay | undefined, able: readonly ReplicaId[]): Relay | undefined {
  const index = current === undefined ? -1 : able.indexOf(current.via)
  if (current !== undefined && index >= 0 && current.idlePeriods < RELAY_PERIODS)
    return { via: current.via, idlePeriods: current.idlePeriods + 1 }
  const via = able[(index + 1) % able.length]
  return via === undefined ? undefined : { via, idlePeriods: 0 }
}
