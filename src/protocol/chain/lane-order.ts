import type { LanePlace, ReplicaId } from '../types/index.js'

/** Head of a lane of which no batch was executed yet. */
export const NO_PLACE: LanePlace = { incarnation: 0, number: 0 }

/** Returns whether a batch at this place continues a lane with this head (rule L1). */
export function continues(head: LanePlace, { incarnation, number }: LanePlace): boolean {
  if (incarnation === head.incarnation) return number === head.number + 1
  return incarnation > head.incarnation && number === 1
}

/** Returns whether a batch at this place can no longer be executed. */
export function isBehind(head: LanePlace, { incarnation, number }: LanePlace): boolean {
  return incarnation < head.incarnation || (incarnation === head.incarnation && number <= head.number)
}

/**
 * Selects the batches of a value that continue their lanes, in order (rule L1). The others have no effect.
 * @param heads receives the new heads. Takes precedence over `headOf`
 * @param headOf returns the head of a lane below the value, or nothing if it is unknown: then any batch continues it
 */
export function takeInOrder<T extends LanePlace & { readonly lane: ReplicaId }>(
  batches: readonly T[],
  heads: Map<ReplicaId, LanePlace>,
  headOf: (lane: ReplicaId) => LanePlace | undefined = () => NO_PLACE,
): readonly T[] {
  return batches.filter((batch) => {
    const { lane, incarnation, number } = batch
    const head = heads.get(lane) ?? headOf(lane)
    if (head !== undefined && !continues(head, batch)) return false
    heads.set(lane, { incarnation, number })
    return true
  })
}
