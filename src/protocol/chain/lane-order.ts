import type { LanePlace, ReplicaId } from '../types/index.ts'

/** The head of a lane before its first batch is executed. */
export const NO_PLACE: LanePlace = { incarnation: 0, number: 0 }

/** Returns whether a batch at this position directly follows the lane's `head` (rule L1). */
export function continues(head: LanePlace, { incarnation, number }: LanePlace): boolean {
  if (incarnation === head.incarnation) return number === head.number + 1
  return incarnation > head.incarnation && number === 1
}

/** Returns whether a position is at or before the lane's `head`, so that a batch there can no longer be executed. */
export function isBehind(head: LanePlace, { incarnation, number }: LanePlace): boolean {
  return incarnation < head.incarnation || (incarnation === head.incarnation && number <= head.number)
}

/**
 * Selects the batches that advance their lanes, in order (rule L1). Execution ignores the others.
 * @param heads updated in place with the new heads. Takes precedence over `headOf`
 * @param headOf returns a lane's previous head. If it returns `undefined`, any batch is accepted as the next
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
