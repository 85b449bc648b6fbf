import type { BrokenLink, Message, PeerStatus, ReplicaId, Signed } from '../protocol/types/index.js'
import type { Effect } from './interface.js'
import { type CoreState, others } from './state/index.js'

/** Bridges broken links (rule L10). A replica that does not hear a member asks one peer to relay that member's messages. */

/** Returns whether a peer reports that it does not hear a member. */
export const isCutOff = (state: CoreState, peer: ReplicaId, from: ReplicaId): boolean =>
  state.peers.statuses.get(peer)?.links?.broken.some(({ replica }) => replica === from) === true

/** Releases up to 0.7.0 report no links, and neither does a peer whose status has never arrived. */
export const reportsLinks = (state: CoreState, peer: ReplicaId): boolean =>
  state.peers.statuses.get(peer)?.links !== undefined

/** Chooses the relays for the next status. Each replica tries its successors first, which spreads the load. */
export function reviewLinks(state: CoreState): readonly BrokenLink[] {
  const { self } = state.options
  const peers = [...others(state).filter((id) => id > self), ...others(state).filter((id) => id < self)]
  return state.links.review(peers, (peer, source) => reportsLinks(state, peer) && !isCutOff(state, peer, source))
}

/** Takes at most one request from a member's status, so a liar can add only one lane to this replica's uplink. */
export function noteLinks(state: CoreState, from: ReplicaId, status: PeerStatus): void {
  const { self, view } = state.options
  const request = status.links?.broken.find(({ replica, via }) => via === self && replica !== self && replica !== from)
  state.links.hear(from)
  state.links.noteRequest(from, status.view === view.id ? request?.replica : undefined)
}

/** Returns the peers to which this replica relays a source. */
export function relayTargets({ links }: CoreState, source: ReplicaId): readonly ReplicaId[] {
  if (links.requested.size === 0) return []
  return [...links.requested.keys()].filter((peer) => links.requested.get(peer) === source && !links.isUnheard(peer))
}

/** Callers pass only messages that are new to this replica, so a source cannot flood a peer through its relay. */
export function relay(state: CoreState, message: Signed<Message>, out: Effect[]): void {
  const to = relayTargets(state, message.sender)
  if (to.length > 0 && message.message.regency === state.regency.number) out.push({ kind: 'relay', to, message })
}
