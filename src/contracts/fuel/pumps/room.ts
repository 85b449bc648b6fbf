import { OUTPUT_LENGTH_MAX } from '../../engine/call.ts'
import { encodeCanonical } from '../../engine/canonical.ts'
import type { Json } from '../../engine/contract.ts'
import { urgencyOf } from '../stations/judge.ts'
import type { PumpInspection, PumpResult, StationEvidence } from '../stations/records.ts'
import { findingOf } from './judge.ts'
import { PUMP_INSPECTIONS_MAX, STATION_PUMP_RESULTS_MAX } from './limits.ts'

/** Decides what to keep when pumps do not fit in a state value, an event or an answer. */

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

/** Returns the inspections that fit: failed ones first, and then the newest. */
export function keptInspections(inspections: readonly PumpInspection[], room: number): readonly PumpInspection[] {
  const sorted = inspections.toSorted((a, b) => Number(a.passed) - Number(b.passed) || b.at.timeMs - a.at.timeMs)
  return leading(sorted.slice(0, PUMP_INSPECTIONS_MAX), room)
}

/**
 * Returns the results that fit, in their original order. Those behind a suspicion are kept first. The rest of the room
 * is shared equally between the organizations, so that none can crowd out the others. Each keeps its results for leads
 * first, then current ones, then those with the most refuels.
 */
export function keptResults(results: readonly PumpResult[], rules: StationEvidence['rules'], room: number) {
  if (results.length <= STATION_PUMP_RESULTS_MAX && lengthOf(results) <= room) return results
  const cases = Map.groupBy(results, ({ pump, product, past }) => `${pump} ${product} ${past}`)
  const rated = [...cases.values()].flatMap((some) => {
    const urgency = urgencyOf(findingOf(some, rules))
    return some.map((result) => ({ result, urgency, age: result.past === undefined ? 0 : 1 }))
  })
  rated.sort((a, b) => a.urgency - b.urgency || a.age - b.age || b.result.refuels - a.result.refuels)
  const turns = [...Map.groupBy(rated, ({ result }) => result.organization).values()].flatMap((own) =>
    own.map(({ result, urgency }, i) => ({ result, turn: urgency === 0 ? -1 : i })),
  )
  const ordered = turns.sort((a, b) => a.turn - b.turn).map(({ result }) => result)
  const kept = new Set(leading(ordered.slice(0, STATION_PUMP_RESULTS_MAX), room))
  return results.filter((it) => kept.has(it))
}
