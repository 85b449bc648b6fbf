import type { RoundTrip } from '../../protocol/codec/peer-status.js'
import type { Height, Regency, ReplicaId } from '../../protocol/types/index.js'
import type { ReplicaParts } from '../wiring.js'
import { releaseIn } from './releases.js'

/** Another member of the view, as this replica sees it. */
export interface PeerSummary {
  readonly replica: ReplicaId
  readonly organization: string
  readonly connected: boolean
  /** Time since its last status, ms. Absent if none has arrived. */
  readonly silentForMs?: number
  /** The release that its last status claims. */
  readonly release?: string
  readonly finalized?: Height
  readonly regency?: Regency
  /** Highest height for which its ACCEPT arrived since this replica started; 0 if none has. */
  readonly accepted: Height
  /** Median round trip, ms. Absent if the peer has not answered lately. */
  readonly roundTripMs?: number
  /** Round trips to the members of the view, as its last status claims. They are as old as `silentForMs`. */
  readonly roundTrips?: readonly RoundTrip[]
}

export function peersOf({ context, measures, peers, transport }: ReplicaParts): readonly PeerSummary[] {
  const connected = transport.connected()
  const { members, view } = context.views.current
  const others = view.replicas.filter(({ id }) => id !== context.self)
  return others.map(({ id, organization }) => {
    const heard = peers.all.get(id)
    const roundTripMs = measures.roundTripTo(id)
    return {
      replica: id,
      organization,
      connected: connected.includes(id),
      accepted: peers.acceptedBy(id),
      ...(heard === undefined
        ? {}
        : {
            silentForMs: measures.nowMs() - heard.atMs,
            release: releaseIn(heard).version,
            finalized: heard.status.final,
            regency: heard.status.regency,
            roundTrips: heard.status.roundTrips.filter(({ replica }) => members.has(replica)),
          }),
      ...(roundTripMs === undefined ? {} : { roundTripMs }),
    }
  })
}
