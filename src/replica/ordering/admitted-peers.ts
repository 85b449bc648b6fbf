import type { Ledger } from '../../protocol/ports.js'
import type { ReplicaInfo } from '../../protocol/types/index.js'
import type { ReplicaContext } from '../context.js'
import { expulsionOf } from '../expulsion.js'

/**
 * Former members of the view that are still served.
 * @limit replicas: Those that left first cannot connect.
 */
const FORMER_PEERS_MAX = 32

/**
 * Returns the replicas to connect with. They include former members, which follow the network as long as they run (rule
 * V3), unless their organization was expelled. Former members have no addresses: they connect, and nobody looks for them.
 *
 * Each transport key occurs once. Any organization can propose a candidate with the key of another replica, and the
 * transport would then take that replica for the candidate.
 */
export function admittedPeers({ views }: ReplicaContext, ledger: Ledger): readonly ReplicaInfo[] {
  const former = views
    .former()
    .filter(({ organization }) => expulsionOf(ledger, organization) === undefined)
    .slice(-FORMER_PEERS_MAX)
  // Members come first, then future members in the order of their proposals, then those that left.
  const rank = ({ id }: ReplicaInfo): number =>
    views.current.members.has(id) ? 0 : views.lastViewOf(id) === undefined ? 1 : 2
  return [...views.peers(), ...former.map((info) => ({ ...info, addresses: [] }))]
    .sort((a, b) => rank(a) - rank(b) || a.id - b.id)
    .filter(({ peerId }, i, all) => all.findIndex((other) => other.peerId === peerId) === i)
}
