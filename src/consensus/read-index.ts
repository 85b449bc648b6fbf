import type { Height } from '../protocol/types/index.ts'
import { abstentionOf } from './abstention.ts'
import type { CoreState } from './state/index.ts'

/**
 * Returns the read index: the highest height that this replica has either executed as final, or accepted. An accepted
 * height counts because it may already be final elsewhere (rule F1). Returns `undefined` if this replica is a member
 * that abstains, because it may not know all the ACCEPTs signed with its key. A member that is merely barred still gets
 * an index.
 */
export function readIndexOf(state: CoreState): Height | undefined {
  const { abstaining, heights, instances, members, options, regency } = state
  const abstention = abstentionOf(state)
  // A replica that is barred after a crash still knows its ACCEPTs, because all of them are logged.
  const knowsItsVotes = abstention === undefined || (abstention === 'barred' && abstaining.asking === undefined)
  if (members.has(options.self) && !knowsItsVotes) return undefined
  let index = heights.executedFinal
  for (const { height, ownAccept } of instances.values()) {
    if (ownAccept === undefined || height <= index) continue
    // Ignore an old ACCEPT if the SYNC proves that its height was not decided (rule R7). Otherwise, a read in an idle
    // network would wait for that height forever.
    const isVoid = regency.phase === 'normal' && ownAccept.regency < regency.number && height > regency.binding.top
    if (!isVoid) index = height
  }
  return index
}
