import { leading, lengthOf, ROWS_LENGTH_MAX } from '../room.ts'
import { urgencyOf } from '../stations/judge.ts'
import type { JudgedStation, PumpInspection, PumpResult, StationEvidence } from '../stations/records.ts'
import { findingOf, isFlagged } from './judge.ts'
import { PUMP_INSPECTIONS_MAX, STATION_PUMP_RESULTS_MAX } from './limits.ts'

/** Decides what to keep when pumps do not fit in a state value or an answer. */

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

export function withFirstPumps(station: JudgedStation, count: number): JudgedStation {
  const { pumps = [] } = station
  return pumps.length <= count ? station : { ...station, pumps: pumps.slice(0, count), morePumps: pumps.length - count }
}

/** Lists fewer pumps per station until the rows fit in an answer, so that pumps do not crowd out stations. */
export function shortened(stations: readonly JudgedStation[]): readonly JudgedStation[] {
  if (lengthOf(stations) <= ROWS_LENGTH_MAX) return stations
  for (const count of [16, 4, 1]) {
    const rows = stations.map((it) => withFirstPumps(it, count))
    if (lengthOf(rows) <= ROWS_LENGTH_MAX) return rows
  }
  return stations.map((it) => withFirstPumps(it, it.pumps?.some(isFlagged) ? 1 : 0))
}
