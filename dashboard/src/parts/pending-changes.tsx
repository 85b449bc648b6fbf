import type { NodeStatus } from '../../../src/node/api/responses.ts'
import { formatNumber, formatTime } from '../format.ts'
import { nameOf } from '../names.ts'
import { t } from '../texts.ts'

/**
 * Shows changes that were voted for but are not yet in effect, and warns about members that would halt when a version
 * takes effect.
 */
export function PendingChanges({ status }: { readonly status: NodeStatus | undefined }) {
  if (status === undefined) return null
  const spareMembers = status.voting + status.silentMembers.length - status.votesNeeded
  const missing = status.missingVersions.map(({ approved, lacking, engine, ...version }) => {
    const members = lacking.map(({ organization, release }) => `${nameOf(organization)} (${release ?? '?'})`).join(', ')
    const installed = approved ? 'approvedMissing' : 'proposedMissing'
    const text = t(engine === undefined ? installed : 'sandboxMissing', {
      ...version,
      from: formatNumber(version.from),
      members,
    })
    return lacking.length > spareMembers ? `${text} ${t('noQuorumHasIt')}` : text
  })
  const takeovers = status.takeovers.map(({ organization, proposal, dueMs }) =>
    t('takeover', { organization: nameOf(organization), proposal, time: formatTime(dueMs) }),
  )
  const switches = status.pendingSwitches.map(({ name, version, proposal, from }) => {
    const blocks = formatNumber(Math.max(0, from - status.finalized))
    return t('pendingSwitch', { name, version, proposal, from: formatNumber(from), blocks })
  })
  return (
    <>
      <Notes texts={[...takeovers, ...missing]} kind="bad" role="alert" />
      <Notes texts={switches} kind="" role="note" />
    </>
  )
}

function Notes(properties: {
  readonly texts: readonly string[]
  readonly kind: string
  readonly role: 'alert' | 'note'
}) {
  const { texts, kind, role } = properties
  if (texts.length === 0) return null
  return (
    <div class={`headline ${kind}`} role={role}>
      {texts.map((text) => (
        <p key={text}>{text}</p>
      ))}
    </div>
  )
}
