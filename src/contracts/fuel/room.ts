import { OUTPUT_LENGTH_MAX } from '../engine/call.ts'
import { encodeCanonical } from '../engine/canonical.ts'
import type { Json } from '../engine/contract.ts'

/** Characters of an answer or event that its rows may fill. The rest is for the other fields. */
export const ROWS_LENGTH_MAX = OUTPUT_LENGTH_MAX - 1_024

/** Returns the characters that a value takes as an item of a list. */
export const lengthOf = (value: Json): number => encodeCanonical(value).length + 1

/** Returns as many leading items as fit in `room` characters. */
export function leading<Item extends Json>(items: readonly Item[], room: number): readonly Item[] {
  let rest = room
  for (const [i, item] of items.entries()) {
    rest -= lengthOf(item)
    if (rest < 0) return items.slice(0, i)
  }
  return items
}
