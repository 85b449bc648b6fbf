import { defineQuery } from '../../engine/contract.ts'
import { isFlagged, judged, judgePumps, rankOf } from '../pumps/judge.ts'
import { leading, lengthOf, ROWS_LENGTH_MAX } from '../pumps/room.ts'
import { type JudgedStation, rankingBy } from '../stations/queries.ts'
import { type PumpResult, type SurveyResult, stationEvidence } from '../stations/records.ts'
import * as before from '../v1-2/contract.ts'

function withFirstPumps(station: JudgedStation, count: number): JudgedStation {
  const { pumps = [] } = station
  return pumps.length <= count ? station : { ...station, pumps: pumps.slice(0, count), morePumps: pumps.length - count }
}

/** Lists fewer pumps per station until the rows fit in an answer, so that pumps do not crowd out stations. */
function shortened(stations: readonly JudgedStation[]): readonly JudgedStation[] {
  if (lengthOf(stations) <= ROWS_LENGTH_MAX) return stations
  for (const count of [16, 4, 1]) {
    const rows = stations.map((it) => withFirstPumps(it, count))
    if (lengthOf(rows) <= ROWS_LENGTH_MAX) return rows
  }
  return stations.map((it) => withFirstPumps(it, it.pumps?.some(isFlagged) ? 1 : 0))
}

export const stationRanking = rankingBy({
  judged,
  rankAt: (evidence, timeMs) => rankOf(judged(evidence, timeMs), timeMs),
  folded: before.folded,
  shortened,
})

/** A station with its verdict and the results behind it. */
export type StationAnswer = JudgedStation & {
  readonly results: readonly SurveyResult[]
  /** The results for the listed pumps, as far as they fit in the answer. Since 1.3.0. */
  readonly pumpResults?: readonly PumpResult[]
}

export const stationVerdict = defineQuery({
  summary:
    'The verdicts on a listed station and its pumps, with the results of each organization, the last inspection and a former owner.',
  args: before.changes.queries.stationVerdict.args,
  refusals: ['fuel/unlisted-station'],
  handler(ctx, args): StationAnswer {
    const station = before.verdictOn(ctx, args)
    const evidence = stationEvidence.get(ctx.state, args.station)
    const pumps = evidence === undefined ? [] : judgePumps(evidence, args.timeMs)
    const fitting = leading(pumps, ROWS_LENGTH_MAX - lengthOf(station))
    const answer = { ...station, ...withFirstPumps({ ...station, pumps }, fitting.length) }
    const results = fitting.flatMap(({ pump }) => evidence?.pumpResults?.filter((it) => it.pump === pump) ?? [])
    return { ...answer, pumpResults: leading(results, ROWS_LENGTH_MAX - lengthOf(answer)) }
  },
})
