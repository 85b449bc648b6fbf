import { timeText } from '../../base/time-text.ts'
import type { NodeStatus } from '../../node/api/index.ts'

/** Number of proposals that are named, soonest expiry first. `etalon status --json` includes them all. */
const PROPOSALS_SHOWN = 8

/** Says which proposals await the votes of these replicas' organizations, and until when. */
export function voteSentences(states: readonly NodeStatus[]): readonly string[] {
  // Group by expiry too, so that a faulty replica cannot change the deadline that is shown for the others.
  const groups = new Map<string, { proposal: number; expiresMs: number; organizations: Set<string> }>()
  for (const { awaitingVote = [], organization } of states) {
    for (const { proposal, expiresMs } of awaitingVote) {
      const key = `${proposal} ${expiresMs}`
      const group = groups.get(key) ?? { proposal, expiresMs, organizations: new Set() }
      group.organizations.add(organization)
      groups.set(key, group)
    }
  }
  if (groups.size === 0) return []
  const all = [...groups.values()].sort((a, b) => a.expiresMs - b.expiresMs)
  const named = all.slice(0, PROPOSALS_SHOWN).map(({ proposal, expiresMs, organizations }) => {
    const votes = `the ${organizations.size === 1 ? 'vote' : 'votes'} of ${[...organizations].join(', ')}`
    return `Proposal ${proposal} awaits ${votes} until ${timeText(expiresMs)}.`
  })
  const more = all.length > named.length ? [`Further proposals that await a vote: ${all.length - named.length}.`] : []
  return [...named, ...more, 'Read the open proposals with `etalon org proposals --open`.']
}
