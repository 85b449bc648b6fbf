import { Time } from '../../engine/argument-types.ts'
import { defineQuery } from '../../engine/contract.ts'
import { object, Type } from '../../engine/type.ts'
import { Id } from '../arguments.ts'
import { judgePumps } from '../pumps/judge.ts'
import { withdrawnInspections } from '../pumps/records.ts'
import { withFirstPumps } from '../pumps/room.ts'
import { leading, lengthOf, ROWS_LENGTH_MAX } from '../room.ts'
import type { Rules } from '../versions.ts'
import { ListedStation } from './arguments.ts'
import { judged } from './judge.ts'
import {
  listings,
  registers,
  type StationAnswer,
  type StationListing,
  type StationRegister,
  stationEvidence,
} from './records.ts'

/** Maximum stations per page of a register. A page has fewer if they would exceed the answer size limit. */
const REGISTER_PAGE_MAX = 400

const NO_EVIDENCE = { finding: null, inspection: null, earlier: null }

/** The caller passes the time at which to judge the station. */
export const StationAtTime = object({ station: ListedStation, timeMs: Time })

export const stationVerdict = (rules: Rules) =>
  defineQuery({
    summary:
      'The verdicts on a listed station and its pumps, with the results of each organization, the last inspection and a former owner.',
    args: StationAtTime,
    refusals: ['fuel/unlisted-station'],
    handler(ctx, { station: id, timeMs }): StationAnswer {
      const listing = listings.need(ctx, id, 'fuel/unlisted-station')
      const evidence = stationEvidence.get(ctx.state, id)
      const station: StationAnswer =
        evidence === undefined
          ? { ...listing, ...NO_EVIDENCE, stationVerdict: 'inconclusive', failedInspection: false, results: [] }
          : { ...judged(evidence, timeMs), results: evidence.results }
      if (!rules.judgesPumps) return station
      const pumps = evidence === undefined ? [] : judgePumps(evidence, timeMs)
      const fitting = leading(pumps, ROWS_LENGTH_MAX - lengthOf(station))
      const withPumps = { ...station, ...withFirstPumps({ ...station, pumps }, fitting.length) }
      const stored = rules.withdrawsInspections ? withdrawnInspections.get(ctx.state, id) : undefined
      const withdrawn = stored && leading(stored, ROWS_LENGTH_MAX - lengthOf(withPumps))
      const answer = { ...withPumps, ...(withdrawn && { withdrawnInspections: withdrawn }) }
      const results = fitting.flatMap(({ pump }) => evidence?.pumpResults?.filter((it) => it.pump === pump) ?? [])
      return { ...answer, pumpResults: leading(results, ROWS_LENGTH_MAX - lengthOf(answer)) }
    },
  })

export const listedStations = defineQuery({
  summary: "The next page of a region's listed stations. An empty page marks the end.",
  args: object({ region: Id, after: Type.Optional(ListedStation) }),
  refusals: ['fuel/unknown-register'],
  async handler(ctx, { region, after }) {
    const register: StationRegister = registers.need(ctx, region, 'fuel/unknown-register')
    const last = after === undefined ? undefined : listings.key(after)
    const entries = await ctx.list<StationListing>(listings.key(`${region}/`), REGISTER_PAGE_MAX, last)
    const page = entries.map(({ value }) => value)
    return { register, stations: leading(page, ROWS_LENGTH_MAX) }
  },
})
