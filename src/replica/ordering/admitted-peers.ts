import {
  disconnected,
  GOVERNANCE,
  type ObserverRecord,
  observerList,
  proposals,
} from '../../contracts/governance/model.ts'
import { IDENTITY, organizations } from '../../contracts/identity/model.ts'
import type { StateChange, StateReader } from '../../protocol/ports.ts'
import type { ReplicaInfo } from '../../protocol/types/index.ts'
import { observerId } from '../../protocol/types/observer.ts'
import { expulsionOf } from '../common/expulsion.ts'
import { readRecord } from '../common/view-schedule.ts'
import type { ReplicaContext } from '../context.ts'
import type { Candidate } from './candidates.ts'

/**
 * Maximum number of former members that a replica still serves.
 * @bound replicas. Beyond the limit: Those that left first cannot connect.
 */
const FORMER_PEERS_MAX = 32

const OBSERVERS_KEY = `${GOVERNANCE}/${observerList.key}`
const DISCONNECTED = `${GOVERNANCE}/${disconnected.prefix}`
const PROPOSALS = `${GOVERNANCE}/${proposals.prefix}`
const ORGANIZATIONS = `${IDENTITY}/${organizations.prefix}`

/** Returns the observers admitted by governance votes, except those of expelled organizations. */
export function observersIn(state: StateReader): readonly ObserverRecord[] {
  const listed = readRecord<readonly ObserverRecord[]>(state.get(OBSERVERS_KEY)) ?? []
  return listed.filter(({ organization }) => expulsionOf(state, organization) === undefined)
}

/** Returns whether a governance vote has revoked the observer access of this transport key. */
export const isDisconnected = (state: StateReader, peerId: string): boolean =>
  state.get(DISCONNECTED + peerId) !== undefined

/** Returns whether the changes of a block may admit or remove a peer, other than through views and candidates. */
export const concernsPeers = (changes: readonly StateChange[]): boolean =>
  changes.some(
    ({ key }) =>
      key === OBSERVERS_KEY ||
      key.startsWith(PROPOSALS) ||
      key.startsWith(DISCONNECTED) ||
      key.startsWith(ORGANIZATIONS),
  )

/**
 * Returns the replicas to connect with: members, approved candidates (rule V4), former members (rule V3) and observers
 * (rule O1). Observers, and members that left before the previous view, are listed without addresses: they
 * may dial in, but are never dialled.
 *
 * If view links prove a newer view, its members come first, and override the ids and keys in the ledger (rule V5).
 *
 * Each transport key appears only once. Otherwise an organization could propose a candidate with another replica's key,
 * and the transport would mistake that replica for the candidate.
 */
export function admittedPeers(
  { self, views }: ReplicaContext,
  state: StateReader,
  candidates: readonly Candidate[],
): readonly ReplicaInfo[] {
  const hasLeft = ({ id }: ReplicaInfo): boolean => !views.isVoter(id) && views.lastViewOf(id) !== undefined
  const approved = candidates.filter(({ isApproved }) => isApproved)
  const admittedObservers = observersIn(state)
  // An observer has the ledger anyway, so it may take the id of its promotion before the vote.
  const isPromoted = (peerId: string): boolean =>
    admittedObservers.some((it) => it.peerId === peerId) && !approved.some((it) => it.peerId === peerId)
  const isAdmitted = (info: ReplicaInfo): boolean =>
    info.id === self || hasLeft(info) || approved.some(({ id }) => id === info.id) || isPromoted(info.peerId)
  const isBarred = ({ id, organization, peerId }: ReplicaInfo): boolean =>
    expulsionOf(state, organization) !== undefined ||
    isDisconnected(state, peerId) ||
    candidates.some((it) => it.id === id && it.isOrphan)
  const isServed = (info: ReplicaInfo): boolean => views.isVoter(info.id) || (isAdmitted(info) && !isBarred(info))
  const former = views.former().filter(isServed).slice(-FORMER_PEERS_MAX)
  // Members come first, then future members in the order of their proposals, then those that left.
  const rank = (info: ReplicaInfo): number => (views.current.members.has(info.id) ? 0 : hasLeft(info) ? 2 : 1)
  const known = [...views.peers().filter(isServed), ...former.map((info) => ({ ...info, addresses: [] }))]
  // View links carry no addresses, so reuse any that the ledger has.
  const newest = (views.isOutdated ? views.newest.replicas : []).map((info) => ({
    ...info,
    addresses: known.find(({ id }) => id === info.id)?.addresses ?? [],
  }))
  const replicas = known.filter(({ id }) => !newest.some((voter) => voter.id === id))
  const observers = admittedObservers
    .map(({ organization, peerId }) => ({
      id: observerId(peerId),
      organization,
      peerId,
      consensusKey: '',
      addresses: [],
    }))
    .filter(({ id }) => !replicas.some((replica) => replica.id === id))
  return [...newest, ...replicas.sort((a, b) => rank(a) - rank(b) || a.id - b.id), ...observers].filter(
    ({ peerId }, i, all) => all.findIndex((other) => other.peerId === peerId) === i,
  )
}
