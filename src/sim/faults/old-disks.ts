import { quorumOf } from '../../consensus/index.js'
import type { Signed } from '../../protocol/types/index.js'
import { type Backup, isByzantine, type Machine, mayVote, type OldDisk } from '../machine.js'

/**
 * Whatever the first Q - 1 answers are, one of them names an ACCEPT that no log from the time of the copy can contain.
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

/** Returns whether a replica on an old disk may not send this message before it has asked. */
export const isVote = ({ message }: Signed): boolean => message.kind !== 'stop'
