import type { TimeMs } from '../../../protocol/types/index.ts'
import { defineQuery } from '../../engine/contract.ts'
import { leading, ROWS_LENGTH_MAX } from '../room.ts'
import { StationAtTime } from '../stations/queries.ts'
import { mostUrgent, RANKING, withoutCase } from '../stations/ranking.ts'
import {
  type JudgedStation,
  listings,
  registers,
  type StationAnswer,
  type StationEvidence,
  stationEvidence,
} from '../stations/records.ts'
import { judgeStation, rankAt } from './judge.ts'

function judged(evidence: StationEvidence, timeMs: TimeMs): JudgedStation {
  const { listing, inspection, earlier } = evidence
  const finding = judgeStation(evidence, timeMs)
  return { ...listing, stationVerdict: finding?.stationVerdict ?? 'inconclusive', finding, inspection, earlier }
}

export const stationRanking = defineQuery({
  ...RANKING,
  async handler(ctx, { region, timeMs, limit = 20, place }) {
    const register = registers.need(ctx, region, 'fuel/unknown-register')
    const search = { region, limit, place, fold: withoutCase }
    const { first, complete } = await mostUrgent(ctx, search, (it) => rankAt(it, timeMs))
    const rows = first.map(({ evidence }) => judged(evidence, timeMs))
    const stations = leading(rows, ROWS_LENGTH_MAX)
    return { register, stations, complete: complete && stations.length === first.length }
  },
})

export const stationVerdict = defineQuery({
  summary: 'The verdict on a listed station, with the result of each organization and the last inspection.',
  args: StationAtTime,
  refusals: ['fuel/unlisted-station'],
  handler(ctx, { station, timeMs }): StationAnswer {
    const listing = listings.need(ctx, station, 'fuel/unlisted-station')
    const evidence = stationEvidence.get(ctx.state, station)
    if (evidence !== undefined) return { ...judged(evidence, timeMs), results: evidence.results }
    return { ...listing, stationVerdict: 'inconclusive', finding: null, inspection: null, earlier: null, results: [] }
  },
})
