import { quorumOf } from '../../consensus/index.ts'
import type { Signed } from '../../protocol/types/index.ts'
import { type Backup, isByzantine, type Machine, mayVote, type OldDisk } from '../machine.ts'

/**
 * Returns the state of a disk that was just restored from a backup. `mustBeTold` is set if the other replicas are
 * certain to reveal the restore: among any Q - 1 of their responses, where Q is the quorum size, one includes an ACCEPT
 * from this replica that is too high to be in the restored log.
 */
export function oldDiskOf(machine: Machine, { height }: Backup, machines: readonly Machine[], window: number): OldDisk {
  const holders = machines.filter(mayVote).filter((other) => {
    if (other === machine || other.running === undefined || isByzantine(other)) return false
    const accept = other.running.replica.votesHeld(machine.id).accept
    return accept !== undefined && height !== undefined && accept.message.height > height + window
  })
  const views = holders.map(({ running }) => running?.context.views.current.view)
  const n = views[0]?.replicas.length ?? 0
  const isOneView = views.every((view) => view?.id === views[0]?.id)
  return { hasVoted: false, mustBeTold: isOneView && n > 0 && holders.length > n - quorumOf(n).votes }
}

/**
 * Returns whether a message counts as a vote, which every kind except STOP does. A replica may send votes only after it
 * has asked its peers for its own earlier votes (rule T1).
 */
export const isVote = ({ message }: Signed): boolean => message.kind !== 'stop'
