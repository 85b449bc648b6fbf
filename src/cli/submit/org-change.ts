import type { ProposedChange } from '../../apps/operations/index.ts'
import { phrase, phraseText, summaryOf } from '../../apps/proposals/index.ts'
import { timeText } from '../../base/time-text.ts'
import type { Takeover } from '../../contracts/governance/model.ts'
import { boundsText } from '../text/bounds-text.ts'

/** Largest proposal number. */
export const PROPOSAL_MAX = 99_999_999

/** Returns a change's part of the default title. A new replica has no number yet, and settings are still a string. */
export function titleOf(change: ProposedChange): string {
  if (change.kind === 'add') return `add a replica of ${change.organization}`
  if (change.kind === 'bounds') return `set the bounds of a proposal: ${boundsText(change)}`
  return phraseText(summaryOf(change.kind === 'parameters' ? { ...change, values: JSON.parse(change.values) } : change))
}

/** Formats the warning that an organization is about to lose its keys. */
export const takeoverText = ({ organization, proposal, dueMs, admin }: Takeover): string =>
  `warning: proposal ${proposal} retires all keys of ${organization} at ${timeText(dueMs)}; then ${phraseText(phrase('admin', { ...admin }))}`

export const rolesText = (roles: readonly string[]): string => (roles.length === 0 ? 'no role' : roles.join(', '))
