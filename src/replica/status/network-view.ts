import { type ChangedExecution, type HeaderConflict, quorumOf } from '../../consensus/index.ts'
import type { Abstention, Height, ReplicaId, View } from '../../protocol/types/index.ts'
import { changedError, conflictError, problemText } from '../common/problem-text.ts'
import type { AbstainingMember, NetworkView, RelayedMember } from '../common/status-types.ts'
import { type BlockDifference, differenceText } from '../execution/index.ts'
import { type HeardStatus, SHADOWED } from '../peering/index.ts'
import { STATUS_MS_MAX } from '../peering/timing.ts'
import type { Bridged } from './bridges.ts'
import { TWIN_REMEDY } from './core-notices.ts'

/** This replica's information about its peers. */
export interface Heard {
  readonly statuses: ReadonlyMap<ReplicaId, HeardStatus>
  /** Members without a recent status, whose state is known through a peer. */
  readonly bridged?: ReadonlyMap<ReplicaId, Bridged>
  /** Peers that run another network or protocol version. */
  readonly strangers?: readonly ReplicaId[]
  /** Peers whose key is in use by two processes, so that their statuses alternate (rule T5). */
  readonly twins?: readonly ReplicaId[]
}

/** State of this replica. */
export interface OwnState {
  readonly id: ReplicaId
  readonly silent?: Abstention
  readonly silentUntil: Height
  /**
   * Why this replica is not voting (see `followingText`). Absent if there is nothing to explain, as for a voter or an
   * observer that is keeping up.
   */
  readonly following?: string
  /** Set if the other members are sending to another process that has this replica's key (rule T5). */
  readonly isShadowed?: boolean
  /** Set if this replica has just started, so that some peers' statuses may still be missing. */
  readonly isStarting?: boolean
  readonly isDiskHung?: boolean
  readonly conflict?: HeaderConflict
  readonly changed?: ChangedExecution
  /** The first difference between the conflicting headers, once a peer has answered. */
  readonly difference?: BlockDifference
}

export function networkView(view: View, own: OwnState, heard: Heard, nowMs: number): NetworkView {
  const abstaining: AbstainingMember[] = []
  const relayed: RelayedMember[] = []
  for (const { id, organization } of view.replicas) {
    const state = id === own.id ? ownAbstention(own) : peerAbstention(id, heard, nowMs)
    if (state !== undefined) abstaining.push({ replica: id, organization, ...state })
    const via = heard.bridged?.get(id)?.via
    if (state === undefined && via !== undefined) relayed.push({ replica: id, organization, via })
  }
  const { n, votes } = quorumOf(view.replicas.length)
  const voting = n - abstaining.length
  // Only a member's own word counts here, or one liar could make the operators start a recovery.
  const lost = abstaining.filter(({ why, via }) => why === 'lost' && via === undefined).length
  const quorum = voting >= votes ? 'present' : n - lost < votes ? 'lost' : 'forming'
  const seen: NetworkView = {
    voting,
    needed: votes,
    silent: abstaining,
    ...(relayed.length === 0 ? {} : { relayed }),
    quorum,
  }
  return { ...seen, ...adviceOf(seen, own) }
}

type State = Pick<AbstainingMember, 'why' | 'until' | 'via'> | undefined

const ownAbstention = ({ isDiskHung, silent, silentUntil }: OwnState): State => stateOf(silent, silentUntil, isDiskHung)

function peerAbstention(peer: ReplicaId, heard: Heard, nowMs: number): State {
  const { bridged, statuses, strangers = [], twins = [] } = heard
  if (twins.includes(peer)) return { why: 'twin' }
  const last = statuses.get(peer)
  if (last === undefined || nowMs - last.atMs > STATUS_MS_MAX) {
    if (strangers.includes(peer)) return { why: 'other-network' }
    const report = bridged?.get(peer)
    if (report === undefined) return { why: 'away' }
    const state = stateOf(report.abstention, report.abstainsUntil, report.diskHung)
    return state && { ...state, via: report.via }
  }
  const { abstention, abstainsUntil, diskHung } = last.status
  return stateOf(abstention, abstainsUntil, diskHung)
}

function stateOf(why: Abstention | undefined, until: Height, isDiskHung = false): State {
  // A hung disk must not mask the reasons `lost` and `twin`: `lost` determines whether a recovery is needed, and `twin`
  // is more urgent.
  if (isDiskHung && why !== 'lost' && why !== 'twin') return { why: 'disk-hung' }
  if (why === undefined) return undefined
  return until > 0 ? { why, until } : { why }
}

function adviceOf(
  { voting, needed, silent, quorum }: NetworkView,
  own: OwnState,
): Pick<NetworkView, 'advice' | 'shortage'> {
  const { changed, conflict, difference, following } = own
  if (own.silent === 'twin') return { advice: TWIN_REMEDY }
  if (own.isShadowed === true) return { advice: SHADOWED }
  const strangers = silent.filter(({ why }) => why === 'other-network')
  // If a quorum is voting, this replica's genesis is the right one. Without a quorum, this replica may be the
  // misconfigured one, so report the peers that run another network.
  if (quorum !== 'present' && strangers.length > 0) return { advice: strangersText(strangers) }
  if (following !== undefined) return { advice: following }
  if (changed !== undefined) return { advice: problemText(changedError(changed)) }
  if (conflict !== undefined) {
    const text = problemText(conflictError(conflict))
    return { advice: difference === undefined ? text : `${text} ${differenceText(difference)}` }
  }
  if (quorum === 'present' || (quorum === 'forming' && own.isStarting === true)) return {}
  const shortage = `${voting} of ${needed} needed replicas can vote; ${nonVotersText(silent)}.`
  const remedy =
    quorum === 'forming'
      ? 'Start the missing replicas and check that they can reach each other.'
      : 'This will not resolve itself: bring back a surviving data folder, or have the organizations sign a statement that starts a new view: etalon recovery (docs/how-to/recover.md).'
  return { shortage, advice: `${shortage} ${remedy}` }
}

/**
 * Lists the members that are not voting. Unreachable ones are shown as missing rather than abstaining, since they may
 * simply be stopped.
 */
function nonVotersText(members: readonly AbstainingMember[]): string {
  const missing = members.filter(({ why }) => why === 'away').map(({ organization }) => organization)
  const others = members.filter(({ why }) => why !== 'away').map(({ organization, why }) => `${organization} (${why})`)
  const groups = [
    ['missing', missing],
    ['abstaining', others],
  ] as const
  return groups.flatMap(([name, members]) => (members.length === 0 ? [] : `${name}: ${members.join(', ')}`)).join('; ')
}

function strangersText(strangers: readonly AbstainingMember[]): string {
  const names = strangers.map(({ organization }) => organization).join(', ')
  const fact = strangers.length === 1 ? '1 peer runs' : `${strangers.length} peers run`
  return `${fact} another network or protocol version (${names}): compare the network id and the release of all replicas. \`etalon genesis\` shows the id of a genesis file.`
}
