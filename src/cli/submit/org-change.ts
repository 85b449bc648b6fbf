import type { ProposedChange } from '../../apps/operations/founding/admission.js'
import { timeText } from '../../base/time-text.js'
import { type Change, GOVERNANCE, type NewAdmin } from '../../contracts/governance/records.js'
import type { Takeover } from '../../contracts/governance/v2-4/records.js'
import { observerChangeOf } from '../../contracts/governance/v2-5/records.js'
import { durationText } from '../output.js'
import { boundsText } from '../text/bounds-text.js'

/** Human-readable descriptions of the governance changes that organizations vote on. */

/** Largest proposal number. */
export const PROPOSAL_MAX = 99_999_999

/** The fields of each kind of change that this release can show. */
const FIELDS: { readonly [Kind in Change['kind']]: readonly (keyof Extract<Change, { readonly kind: Kind }>)[] } = {
  add: ['replica'],
  remove: ['replica'],
  rotate: ['replica', 'consensusKey'],
  bounds: ['transactionsMax', 'bytesMax', 'costMax'],
  admit: ['organization', 'name', 'roles', 'admin', 'possession'],
  expel: ['organization'],
  roles: ['organization', 'roles'],
  parameters: ['contract', 'values'],
  contract: ['contract', 'version', 'code', 'from'],
  code: ['contract', 'version', 'code'],
  retire: ['contract'],
  'cancel-switch': ['contract'],
  'replace-admin': ['organization', 'admin', 'possession', 'delayMs'],
  'keep-admins': ['organization'],
}

/** Returns whether this release can display a change in full. A later governance version may add kinds or fields. */
export function isKnownChange({ kind, ...fields }: Change): boolean {
  if (!Object.hasOwn(FIELDS, kind)) return false
  const known: readonly string[] = FIELDS[kind]
  return Object.keys(fields).every((field) => known.includes(field))
}

/** Formats a change in a few words. */
export function changeText(change: Change | ProposedChange): string {
  switch (change.kind) {
    case 'add':
      return 'replica' in change
        ? `add replica ${change.replica.id} of ${change.replica.organization}`
        : `add a replica of ${change.organization}`
    case 'remove':
      return `remove replica ${change.replica}`
    case 'rotate':
      return `replace the consensus key of replica ${change.replica}`
    case 'bounds':
      return `set the bounds of a proposal: ${boundsText(change)}`
    case 'admit':
      return `admit ${change.organization} (${change.name}) as ${rolesText(change.roles)}`
    case 'expel':
      return `expel ${change.organization}`
    case 'roles':
      return `change the roles of ${change.organization} to ${rolesText(change.roles)}`
    case 'parameters':
      return observerText(change) ?? `set the parameters of ${change.contract}`
    case 'contract':
      return `run ${change.contract} ${change.version} ${change.from === 0 ? 'as soon as possible' : `from height ${change.from}`}`
    case 'code':
      return `deploy ${change.contract} ${change.version}`
    case 'retire':
      return `retire ${change.contract}`
    case 'cancel-switch':
      return `cancel the pending switches of ${change.contract}`
    case 'replace-admin':
      return `give ${change.organization} a new admin, and retire all its other keys`
    case 'keep-admins':
      return `cancel the new admin of ${change.organization}`
  }
}

/** Formats a change with all details that voters need. */
export function changeDetail(change: Change): string {
  if (!isKnownChange(change)) return `unknown to this release: ${JSON.stringify(change)}`
  const text = changeText(change)
  switch (change.kind) {
    case 'add':
      return `${text}, key ${change.replica.consensusKey}`
    case 'rotate':
      return `${text}: ${change.consensusKey}`
    case 'admit':
      return `${text}; ${adminText(change.admin)}`
    case 'replace-admin':
      return `${text} ${durationText(change.delayMs)} after the approval; ${adminText(change.admin)}`
    case 'parameters':
      return observerText(change) === undefined
        ? `${text} to ${JSON.stringify(change.values)}`
        : `${text}: ${JSON.stringify(change.values)}`
    case 'contract':
    case 'code':
      return `${text}, code ${change.code}`
    default:
      return text
  }
}

function observerText(change: Extract<Change | ProposedChange, { readonly kind: 'parameters' }>): string | undefined {
  // In the arguments of `propose`, the values are still a JSON string.
  const values =
    typeof change.values === 'string' && change.contract === GOVERNANCE ? JSON.parse(change.values) : change.values
  const vote = observerChangeOf({ ...change, values })
  if (vote === undefined) return undefined
  return 'addObserver' in vote ? `add an observer of ${vote.addObserver?.organization}` : 'remove an observer'
}

const adminText = ({ name, keyType, publicKey }: NewAdmin): string =>
  `its admin is ${name} with ${keyType} key ${publicKey}`

/** Formats the warning that an organization is about to lose its keys. */
export const takeoverText = ({ organization, proposal, dueMs, admin }: Takeover): string =>
  `warning: proposal ${proposal} retires all keys of ${organization} at ${timeText(dueMs)}; then ${adminText(admin)}`

export const rolesText = (roles: readonly string[]): string => (roles.length === 0 ? 'no role' : roles.join(', '))
