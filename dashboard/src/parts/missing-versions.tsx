import { formatNumber } from '../format.js'
import type { Status } from '../replica.js'
import { t } from '../texts.js'

/** Warns of members that would stop when a proposed or approved version of a contract takes effect. */
export function MissingVersions({ status }: { readonly status: Status | undefined }) {
  if (status === undefined || status.missingVersions.length === 0) return null
  return (
    <div class="headline bad" role="alert">
      {status.missingVersions.map(({ name, version, from, proposal, approved, lacking }) => {
        const members = lacking.map(({ organization, release }) => `${organization} (${release ?? '?'})`).join(', ')
        const values = { name, version, from: formatNumber(from), proposal, members }
        return (
          <p key={`${proposal} ${name} ${version}`}>{t(approved ? 'approvedMissing' : 'proposedMissing', values)}</p>
        )
      })}
    </div>
  )
}
