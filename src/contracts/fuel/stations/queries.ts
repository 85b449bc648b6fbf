import type { TimeMs } from '../../../protocol/types/index.ts'
import { Hash, Limit, Name, PAGE_MAX, Time } from '../../engine/argument-types.ts'
import { OUTPUT_LENGTH_MAX } from '../../engine/call.ts'
import { encodeCanonical } from '../../engine/canonical.ts'
import { defineQuery, type Json, type QueryContext } from '../../engine/contract.ts'
import { object, Type } from '../../engine/type.ts'
import { Id } from '../arguments.ts'
import { judgeStation, rankAt } from '../surveys/odds.ts'
import { LISTING_LENGTHS_MAX, Line, ListedStation } from './arguments.ts'
import {
  type EarlierFinding,
  type FormerOwner,
  type JudgedPump,
  listings,
  registers,
  type StationEvidence,
  type StationFinding,
  type StationInspection,
  type StationListing,
  type StationRegister,
  type StationVerdict,
  type SurveyRecord,
  type SurveyResult,
  stationEvidence,
  stationRanks,
  surveys,
} from './records.ts'

/** The queries on listed stations. The caller passes the time at which to judge them. */

/** A station with its verdict. */
export type JudgedStation = StationListing & {
  readonly stationVerdict: StationVerdict
  /** `null` if there are no results that count. */
  readonly finding: StationFinding | null
  readonly inspection: StationInspection | null
  readonly earlier: EarlierFinding | null
  /** Whether the station failed its last inspection. Since 1.2.0. */
  readonly failedInspection?: boolean
  /** Who ran the station before it changed hands. Since 1.2.0. */
  readonly former?: FormerOwner
  /** The station's pumps. Those that need an inspection come first. Since 1.3.0. */
  readonly pumps?: readonly JudgedPump[]
  /** Number of further pumps that did not fit in the answer, if any. Since 1.3.0. */
  readonly morePumps?: number
}

/** The version-specific rules for judging and ranking a station. */
export interface Judge {
  judged(evidence: StationEvidence, timeMs: TimeMs): JudgedStation
  rankAt(evidence: StationEvidence, timeMs: TimeMs): string | null
  /** Normalizes a place name, so that different spellings compare equal. */
  folded(place: string): string
  /** Drops details from rows that would not all fit in an answer. */
  shortened?(stations: readonly JudgedStation[]): readonly JudgedStation[]
}

/**
 * Maximum number of stations whose verdicts one ranking query computes. It is checked after each page of the index.
 * @limit stations. Beyond the limit: The ranking has `complete: false`.
 */
const JUDGED_STATIONS_MAX = 1_000
/**
 * Maximum number of surveyed stations that one ranking query scans when filtering by place.
 * @limit stations. Beyond the limit: The ranking has `complete: false`.
 */
const SEARCHED_STATIONS_MAX = 50_000
/** Maximum stations per page of a register. A page has fewer if they would exceed the answer size limit. */
const REGISTER_PAGE_MAX = 400

function judged(evidence: StationEvidence, timeMs: TimeMs): JudgedStation {
  const { listing, inspection, earlier } = evidence
  const finding = judgeStation(evidence, timeMs)
  return { ...listing, stationVerdict: finding?.stationVerdict ?? 'inconclusive', finding, inspection, earlier }
}

/** Returns as many leading rows as fit in a query answer. */
function fitting<Row extends Json>(rows: readonly Row[]): readonly Row[] {
  let room = OUTPUT_LENGTH_MAX - 1_024
  for (const [i, row] of rows.entries()) {
    room -= encodeCanonical(row).length + 1
    if (room < 0) return rows.slice(0, i)
  }
  return rows
}

interface Search {
  readonly region: string
  readonly timeMs: TimeMs
  readonly limit: number
  readonly place: string | undefined
}

/** Lower-cases only A to Z, because the case mapping of other letters depends on the Unicode version. */
export const folded = (text: string): string => text.replaceAll(/[A-Z]/g, (letter) => letter.toLowerCase())

/**
 * Finds the `limit` most urgent stations. It scans in order of each station's best possible rank, and stops once no
 * remaining station can make the list. If it reaches a scan limit first, the result has `complete: false`.
 */
async function mostUrgent(ctx: QueryContext, { region, timeMs, limit, place }: Search, { rankAt, folded }: Judge) {
  const found = new Map<string, { readonly key: string; readonly evidence: StationEvidence }>()
  const first = () => [...found.values()].sort((a, b) => (a.key < b.key ? -1 : 1)).slice(0, limit)
  let after: string | undefined
  let read = 0
  for (let searched = 0; searched < SEARCHED_STATIONS_MAX && read < JUDGED_STATIONS_MAX; searched += PAGE_MAX) {
    const page = await stationRanks.list(ctx, { within: region, after })
    const last = first()[limit - 1]?.key
    for (const { station, rank, city, area } of page) {
      after = `${rank}/${station}`
      if (last !== undefined && after > last) return { first: first(), complete: true }
      if (place !== undefined && ![city, area].map(folded).includes(folded(place))) continue
      read += 1
      const evidence = stationEvidence.expect(ctx.state, station)
      const current = rankAt(evidence, timeMs)
      if (current !== null) found.set(station, { key: `${current}/${station}`, evidence })
    }
    if (page.length < PAGE_MAX) return { first: first(), complete: true }
  }
  return { first: first(), complete: false }
}

export const rankingBy = (judge: Judge) =>
  defineQuery({
    summary: "A region's listed stations by inspection priority, optionally filtered by city or area.",
    args: object({
      region: Id,
      timeMs: Time,
      limit: Type.Optional(Limit),
      place: Type.Optional(Line(LISTING_LENGTHS_MAX.city)),
    }),
    refusals: ['fuel/unknown-register'],
    async handler(ctx, { region, timeMs, limit = 20, place }) {
      const register: StationRegister = registers.need(ctx, region, 'fuel/unknown-register')
      const { first, complete } = await mostUrgent(ctx, { region, timeMs, limit, place }, judge)
      const rows = first.map(({ evidence }) => judge.judged(evidence, timeMs))
      const stations = fitting(judge.shortened?.(rows) ?? rows)
      return { register, stations, complete: complete && stations.length === first.length }
    },
  })

export const stationRanking = rankingBy({ judged, rankAt, folded })

export const stationVerdict = defineQuery({
  summary: 'The verdict on a listed station, with the result of each organization and the last inspection.',
  args: object({ station: ListedStation, timeMs: Time }),
  refusals: ['fuel/unlisted-station'],
  handler(ctx, { station, timeMs }): JudgedStation & { readonly results: readonly SurveyResult[] } {
    const listing = listings.need(ctx, station, 'fuel/unlisted-station')
    const evidence = stationEvidence.get(ctx.state, station)
    if (evidence !== undefined) return { ...judged(evidence, timeMs), results: evidence.results }
    return { ...listing, stationVerdict: 'inconclusive', finding: null, inspection: null, earlier: null, results: [] }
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
    return { register, stations: fitting(entries.map(({ value }) => value)) }
  },
})

export const survey = defineQuery({
  summary: "A fleet's report: its period, how much of it has arrived, and the hash of its results.",
  args: object({ organization: Name, survey: Hash }),
  refusals: ['fuel/unknown-survey'],
  handler: (ctx, args): SurveyRecord => surveys.need(ctx, [args.organization, args.survey], 'fuel/unknown-survey'),
})
