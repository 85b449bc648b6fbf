import type { BrokenLink, Message, PeerStatus, ReplicaId, Signed } from '../protocol/types/index.ts'
import type { Effect } from './interface.ts'
import { type CoreState, others } from './state/index.ts'

/**
 * Routes around broken links (rule L10). A replica that receives nothing from a member asks one peer to relay that
 * member's messages.
 */

/** Returns whether `peer` reports that it receives nothing from the member `from`. */
export const isCutOff = (state: CoreState, peer: ReplicaId, from: ReplicaId): boolean =>
  state.peers.statuses.get(peer)?.links.broken.some(({ replica }) => replica === from) === true

/** Returns whether a peer's link state is known, which it is once the peer has sent a status. */
export const reportsLinks = (state: CoreState, peer: ReplicaId): boolean => state.peers.statuses.has(peer)

/**
 * Chooses the relays to request in the next status. Each replica tries the ids after its own first, which spreads the
 * load.
 */
export function reviewLinks(state: CoreState): readonly BrokenLink[] {
  const { self } = state.options
  const peers = [...others(state).filter((id) => id > self), ...others(state).filter((id) => id < self)]
  return state.links.review(peers, (peer, source) => reportsLinks(state, peer) && !isCutOff(state, peer, source))
}

/**
 * Records the relay request in a member's status. Only one request is honoured per member, so a liar can add at most
 * one lane's traffic to this replica's uplink.
 */
export function noteLinks(state: CoreState, from: ReplicaId, status: PeerStatus): void {
  const { self, view } = state.options
  const request = status.links.broken.find(({ replica, via }) => via === self && replica !== self && replica !== from)
  state.links.hear(from)
  state.links.noteRequest(from, status.view === view.id ? request?.replica : undefined)
}

/** Returns the reachable peers that have asked this replica to relay messages from `source`. */
export function relayTargets({ links }: CoreState, source: ReplicaId): readonly ReplicaId[] {
  if (links.requested.size === 0) return []
  return [...links.requested.keys()].filter((peer) => links.requested.get(peer) === source && !links.isUnheard(peer))
}

/**
 * Forwards a message from the current regency to the peers that asked for its sender to be relayed. Callers pass only
 * messages seen for the first time, so the sender cannot flood a peer through the relay.
 */
export function relay(state: CoreState, message: Signed<Message>, out: Effect[]): void {
  const to = relayTargets(state, message.sender)
  if (to.length > 0 && message.message.regency === state.regency.number) out.push({ kind: 'relay', to, message })
}
