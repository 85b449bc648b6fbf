import type { Height } from '../protocol/types/index.js'
import { abstentionOf } from './abstention.js'
import type { CoreState } from './state/index.js'

/**
 * Returns the highest height that is final here, or that may be final elsewhere with this replica's ACCEPT (rule F1).
 * Returns nothing if this member may have cast votes that it does not know of.
 */
export function readIndexOf(state: CoreState): Height | undefined {
  const { abstaining, heights, instances, members, options, regency } = state
  const abstention = abstentionOf(state)
  // A crash bars a replica, but its log has every ACCEPT.
  const knowsItsVotes = abstention === undefined || (abstention === 'barred' && abstaining.asking === undefined)
  if (members.has(options.self) && !knowsItsVotes) return undefined
  let index = heights.executedFinal
  for (const { height, ownAccept } of instances.values()) {
    if (ownAccept === undefined || height <= index) continue
    // The SYNC proves that no earlier regency decided this height (rule R7). An idle network would never fill it.
    const isVoid = regency.phase === 'normal' && ownAccept.regency < regency.number && height > regency.binding.top
    if (!isVoid) index = height
  }
  return index
}
