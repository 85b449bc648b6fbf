import { expulsionOf } from '../common/expulsion.ts'
import type { Dependencies } from './dependencies.ts'
import type { QuorumWatch } from './quorum-watch.ts'

const ADMISSION =
  'The other replicas will accept it once the organizations have approved it: etalon org proposals --open (docs/how-to/change-replicas.md).'
const LOST_CANDIDATE =
  'This replica cannot join: its data folder was replaced, or seeded by an earlier release, so it would have to abstain. Give it new keys, and propose it again (docs/how-to/change-replicas.md).'

/**
 * Explains why this replica is not voting, and what to do about it. Returns `undefined` for a voter in the newest known
 * view, for an observer that is keeping up, and while a recovery leaves the replica's role unknown.
 */
export function followingText(parts: Omit<Dependencies, 'logger'>): string | undefined {
  const { context, execution, ledger, ordering, peering } = parts
  const { genesis, organization, self, views } = context
  if (ordering.cores.signer !== undefined && !views.isOutdated) return undefined
  if (parts.host.watchdog.isHung) return 'This replica cannot follow the network while its disk is hung.'
  // A recovery has replaced the current view, so neither the view nor the state shows this replica's actual role.
  if (views.isLeftBehind && !views.isOutdated)
    return ordering.observing.isObserver ? ordering.observing.advice() : undefined
  const expelled = expulsionOf(ledger, organization)
  if (expelled !== undefined) {
    return `This replica does not vote: ${organization} was expelled at height ${expelled.height}. Stop it.`
  }
  if (ordering.observing.isRemoved)
    return 'This replica was removed as an observer. It gets no more blocks unless a vote admits it again.'
  if (views.isOutdated)
    return (
      ordering.observing.prunedText() ?? `This replica must catch up: the network has reached view ${views.newest.id}.`
    )
  if (ordering.observing.isObserver) return ordering.observing.advice()
  // Until a peer has sent a status, there is no way to tell whether the ledger is up to date.
  if (peering.peers.all.size === 0) {
    const isMember = views.current.members.has(self)
    return `This replica does not vote yet: it has not heard from any other replica.${isMember ? '' : ` ${ADMISSION}`}`
  }
  if (peering.peers.highest() > execution.chain.final + genesis.parameters.window) {
    return ordering.observing.prunedText() ?? 'This replica does not vote yet: it is still catching up.'
  }
  const { id } = views.current.view
  const member = views.current.members.get(self)
  if (member !== undefined) {
    return `This replica does not vote: its key file lacks the key ${member.info.consensusKey} of view ${id}. Restore the latest backup of the key file. If there is none, replace the key: etalon keys add (docs/how-to/rotate-keys.md).`
  }
  const last = views.lastViewOf(self)
  if (last !== undefined) {
    return `This replica does not vote: it was removed after view ${last}. It follows the network and serves blocks until you stop it.`
  }
  if (ordering.cores.isLostCandidate && !views.isVoter(self)) return LOST_CANDIDATE
  return `This replica does not vote yet: it is not in view ${id}. It will join once the organizations have approved it: etalon org proposals --open (docs/how-to/change-replicas.md).`
}

/**
 * Logs why this replica is not voting, and warns when it may have fallen behind. It remembers the previous state, so
 * that each change is logged only once.
 */
export class FollowingWatch {
  #logged: string | undefined
  #wasStale = false

  /** Logs any problem that is new since the previous call. Called periodically. */
  check(parts: Dependencies & { readonly quorums: Pick<QuorumWatch, 'isStarting'> }): void {
    const text = followingText(parts)
    if (text !== undefined && text !== this.#logged) parts.logger.warn({}, text)
    this.#logged = text
    const reason = parts.ordering.observing.staleness()?.text
    // Do not warn about staleness if `text` is set, because it already explains why this replica is not voting.
    const isStale = reason !== undefined && text === undefined && !parts.quorums.isStarting
    if (isStale && !this.#wasStale) parts.logger.warn({ reason }, 'this replica may be behind the network')
    this.#wasStale = isStale
  }
}
