import type { ReplicaId } from '../protocol/types/index.js'
import { isCutOff, reportsLinks } from './relay.js'
import type { CoreState } from './state/index.js'

/**
 * Returns the round, from 0, in which this replica starts to send a peer something that many could send (rule L6). One
 * member goes first, and each round doubles their number, so faulty ones cause few rounds. All help a peer that reports no
 * links, because nobody knows whom it hears.
 * @param subject a number that the members agree on, such as a height. It rotates their order
 * @param isAble whether another member could send it too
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
