import type { NodeStatus } from '../../../src/node/api/responses.ts'
import type { OperatedReplica } from '../../../src/protocol/types/index.ts'
import { formatAgo, formatNumber } from '../format.ts'
import { nameOf } from '../names.ts'
import { t } from '../texts.ts'
import { isAway } from './health.ts'
import { Scroll } from './scroll.tsx'

/**
 * A matrix of round-trip times between all members. This replica measures its own row, and its peers report the others.
 */
export function RoundTrips({
  status,
  members,
}: {
  readonly status: NodeStatus
  readonly members: readonly OperatedReplica[]
}) {
  const rows = status.observer === undefined ? members : [...members, status]
  return (
    <Scroll label={t('roundTrips')}>
      <table class="round-trips">
        <thead>
          <tr>
            <th scope="col">{t('replica')}</th>
            {members.map(({ replica, organization }) => (
              <th key={replica} scope="col">
                <abbr title={nameOf(organization)}>{replica}</abbr>
              </th>
            ))}
            <th scope="col">{t('claimed')}</th>
          </tr>
        </thead>
        <tbody>
          {rows.map(({ replica, organization }) => {
            const row = rowOf(status, replica)
            return (
              <tr key={replica}>
                <th scope="row">{`${replica} ${nameOf(organization)}`}</th>
                {members.map((other) => (
                  <Cell key={other.replica} isOwn={other.replica === replica} ms={row.get(other.replica)} />
                ))}
                <td class="age">{ageText(status, replica)}</td>
              </tr>
            )
          })}
        </tbody>
      </table>
    </Scroll>
  )
}

function Cell({ isOwn, ms }: { readonly isOwn: boolean; readonly ms: number | undefined }) {
  if (isOwn) return <td />
  if (ms === undefined) return <td>–</td>
  return (
    <td class="measured" style={{ '--share': shareOf(ms) }}>
      {formatNumber(Math.ceil(ms))}
    </td>
  )
}

/** Logarithmic: 0 for 1 ms, 1 for 1 s and more. */
const shareOf = (ms: number): number => Math.min(1, Math.log10(Math.max(1, ms)) / 3)

function rowOf(status: NodeStatus, replica: number): ReadonlyMap<number, number> {
  const { replica: self, peers } = status
  const row =
    replica === self
      ? peers.map((peer) => ({ replica: peer.replica, ms: peer.roundTripMs }))
      : (peers.find((peer) => peer.replica === replica)?.roundTrips ?? [])
  return new Map(
    row.flatMap((one) => (one.ms === undefined || isAway(status, one.replica) ? [] : [[one.replica, one.ms]])),
  )
}

function ageText({ replica: self, peers }: NodeStatus, replica: number): string {
  if (replica === self) return t('measuredHere')
  const silentForMs = peers.find((peer) => peer.replica === replica)?.silentForMs
  return silentForMs === undefined ? '–' : formatAgo(0, silentForMs)
}
