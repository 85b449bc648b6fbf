import type { ReplicaId } from '../../protocol/types/index.ts'

/**
 * Maximum number of steps in the search for a quorum whose voters are all connected to each other. This suffices for
 * any pattern of missing links among 40 voters.
 * @bound steps. Beyond the limit: `status --safe-to-stop` fails as if no such quorum existed.
 */
const SEARCH_STEPS_MAX = 10_000

export type Pair = readonly [ReplicaId, ReplicaId]

/**
 * Returns whether `size` of the replicas are all linked to each other. It searches for the few replicas to leave out (a
 * vertex cover of the missing links), so the cost grows with f and not with the number of possible quorums. It also
 * returns false if the search exceeds `SEARCH_STEPS_MAX`.
 */
export function hasClique(replicas: readonly ReplicaId[], missing: readonly Pair[], size: number): boolean {
  let steps = 0
  const canCover = (links: readonly Pair[], spare: number): boolean => {
    steps += 1
    if (spare < 0 || steps > SEARCH_STEPS_MAX) return false
    if (links.length <= spare) return true
    const [worst, count] = mostFrequent(links.flat())
    if (links.length > spare * count) return false
    // Either this replica is left out, or all the replicas that it cannot reach are.
    const unreached = links.filter((link) => link.includes(worst)).map(([a, b]) => (a === worst ? b : a))
    return [[worst], unreached].some((dropped) => {
      const rest = links.filter((link) => !link.some((id) => dropped.includes(id)))
      return canCover(rest, spare - dropped.length)
    })
  }
  const relevant = missing.filter((link) => link.every((id) => replicas.includes(id)))
  return canCover(relevant, replicas.length - size)
}

function mostFrequent(ids: readonly ReplicaId[]): readonly [id: ReplicaId, count: number] {
  const counts = new Map<ReplicaId, number>()
  for (const id of ids) counts.set(id, (counts.get(id) ?? 0) + 1)
  return [...counts].reduce((best, next) => (next[1] > best[1] ? next : best))
}
