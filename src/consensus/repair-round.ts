import type { ReplicaId } from '../protocol/types/index.ts'
import { isCutOff, reportsLinks } from './relay.ts'
import type { CoreState } from './state/index.ts'

/**
 * Staggers retransmissions that many members could make, so that a peer is not flooded with copies (rule L6). Returns
 * the zero-based retry round from which this replica takes part.
 *
 * One member sends in round 0, and the number of senders doubles each round, so faulty members add only a few rounds.
 * If the peer does not report its links, everyone sends at once, because nobody knows who can reach it.
 * @param subject a number that all members agree on, such as a height. It rotates the order of senders
 * @param isAble whether another member also has the data
 */
export function repairRound(
  state: CoreState,
  peer: ReplicaId,
  subject: number,
  isAble: (member: ReplicaId) => boolean = () => true,
): number {
  if (!reportsLinks(state, peer)) return 0
  const { self } = state.options
  const senders = [...state.members].filter(
    (id) => id === self || (id !== peer && !isCutOff(state, peer, id) && isAble(id)),
  )
  const rank = (senders.indexOf(self) + peer + subject) % senders.length
  return Math.ceil(Math.log2(rank + 1))
}
