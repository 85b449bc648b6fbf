import type { CryptoSuite } from '../../../base/crypto/suite.ts'
import type { Digest } from '../../../protocol/types/index.ts'
import { Hash } from '../../engine/argument-types.ts'
import { encodeCanonical } from '../../engine/canonical.ts'
import { defineMethod, type MethodContext } from '../../engine/contract.ts'
import { hashText } from '../../engine/text.ts'
import { object, Type } from '../../engine/type.ts'
import { Id } from '../arguments.ts'
import { EvidenceWriter } from '../retired/evidence.ts'
import { ListedStation, Month } from '../stations/arguments.ts'
import {
  listings,
  type ReportedResult,
  regionOf,
  type SurveyRecord,
  type SurveyResult,
  surveys,
} from '../stations/records.ts'
import { monthNumber, monthStartMs, periodProblem } from './months.ts'
import { evidenceOf, standingOf } from './odds.ts'
import type { SurveySettings } from './settings.ts'

/** The methods for fleets: reporting a survey, and withdrawing a result that was matched to the wrong station. */

/**
 * Maximum number of results per `reportSurvey` call, or stations per `withdrawResults` call.
 * @limit results. Beyond the limit: `runtime/invalid-arguments`
 */
export const REPORTED_RESULTS_MAX = 16
/**
 * Maximum number of current results per station. Each organization has at most one per product.
 * @limit results. Beyond the limit: The result does not count (`station-full`).
 */
export const STATION_RESULTS_MAX = 144
/**
 * Minimum number of vehicles that a result is based on.
 *
 * Fewer would reveal where one driver refuels.
 * @limit vehicles. Beyond the limit: The result is not published.
 */
export const RESULT_VEHICLES_MIN = 3
/** Upper bound on a result's deviation, in either direction, and on its uncertainty. */
export const RESULT_PPM_MAX = 1_000_000

/** Upper bound on the number of refuels, vehicles or results. No real fleet exceeds it. */
const COUNT_MAX = 100_000_000
/** Cost units per call, sized for a full call on stations that many fleets report on. */
const COST = 128

export const RESULT = {
  station: ListedStation,
  product: Type.Union([Type.Literal('diesel'), Type.Literal('gasoline'), Type.Literal('ethanol')]),
  method: Type.Union([Type.Literal('level'), Type.Literal('counter'), Type.Literal('odometer')]),
  deviationPpm: Type.Integer({ minimum: -RESULT_PPM_MAX, maximum: RESULT_PPM_MAX }),
  uncertaintyPpm: Type.Integer({ minimum: 1, maximum: RESULT_PPM_MAX }),
  refuels: Type.Integer({ minimum: RESULT_VEHICLES_MIN, maximum: COUNT_MAX }),
  vehicles: Type.Integer({ minimum: RESULT_VEHICLES_MIN, maximum: COUNT_MAX }),
}

/** The arguments of `reportSurvey` besides its results. */
export const REPORT = {
  survey: Hash,
  region: Id,
  from: Month,
  to: Month,
  calculation: Type.Integer({ minimum: 1, maximum: 1_000_000 }),
  /** Number of results in the whole report. */
  total: Type.Integer({ minimum: 1, maximum: COUNT_MAX }),
  /** Number of results that earlier calls have reported. */
  offset: Type.Integer({ minimum: 0, maximum: COUNT_MAX }),
}

/**
 * Extends a report's hash chain, which starts with the report's id. The digest does not depend on how the results are
 * split across calls.
 */
export const digestAfter = (crypto: CryptoSuite, digest: Digest, results: readonly ReportedResult[]): Digest =>
  results.reduce(
    (last, result) => hashText(crypto, `etalon fuel survey 1\n${last}\n${encodeCanonical(result)}`),
    digest,
  )

/** Checks that the results are the next ones in their report, and adds them to the report's record. */
export function receive(
  ctx: MethodContext<'fuel/bad-period' | 'fuel/survey-mismatch', never>,
  head: Pick<SurveyRecord, 'survey' | 'region' | 'from' | 'to' | 'calculation' | 'total'>,
  offset: number,
  results: readonly ReportedResult[],
): SurveyRecord {
  const { organization } = ctx.caller
  const { survey, from, to, total } = head
  const problem = periodProblem(from, to, ctx.settings<SurveySettings>().surveys.lifeMonths, ctx.timeMs)
  if (problem !== undefined) return ctx.refuse('fuel/bad-period', problem)
  const begun = { height: ctx.height, timeMs: ctx.timeMs }
  const empty: SurveyRecord = { ...head, organization, received: 0, digest: survey, begun }
  const record = surveys.get(ctx.state, [organization, survey]) ?? empty
  if (encodeCanonical({ ...record, ...head }) !== encodeCanonical(record)) {
    return ctx.refuse('fuel/survey-mismatch', 'the report began with another region, period, calculation or total')
  }
  const received = offset + results.length
  if (offset !== record.received || received > total) {
    return ctx.refuse('fuel/survey-mismatch', `the ledger has ${record.received} of its ${total} results`)
  }
  const continued = { ...record, received, digest: digestAfter(ctx.crypto, record.digest, results) }
  surveys.set(ctx.state, [organization, survey], continued)
  return continued
}

export const reportSurvey = defineMethod({
  summary:
    "Reports the next results of a fleet's survey. Each replaces the organization's result for that station and product.",
  args: object({ ...REPORT, results: Type.Array(object(RESULT), { minItems: 1, maxItems: REPORTED_RESULTS_MAX }) }),
  roles: ['enroller'],
  signed: true,
  cost: COST,
  events: ['fuel/surveyed', 'fuel/station-judged'],
  refusals: ['fuel/bad-period', 'fuel/survey-mismatch', 'fuel/unlisted-station'],
  handler(ctx, { offset, results, ...head }) {
    const { organization } = ctx.caller
    const { survey, region, from, to, total } = head
    const { marginsPpm, lifeMonths } = ctx.settings<SurveySettings>().surveys
    const { received } = receive(ctx, head, offset, results)
    const untilMs = monthStartMs(monthNumber(to) + 1 + lifeMonths)
    const writer = new EvidenceWriter(ctx)
    let counted = 0
    for (const { station, ...reported } of results) {
      if (regionOf(station) !== region) return ctx.refuse('fuel/unlisted-station', `${station} is not in ${region}`)
      const evidence = writer.open(listings.need(ctx, station, 'fuel/unlisted-station'))
      const evidenceMilli = evidenceOf(reported, marginsPpm[reported.method])
      const result: SurveyResult = { ...reported, organization, survey, from, to, evidenceMilli, untilMs }
      const others = evidence.results.filter((it) => it.organization !== organization || it.product !== result.product)
      const isFull = others.length >= STATION_RESULTS_MAX
      const standing = isFull ? 'station-full' : standingOf(result, evidence, ctx.timeMs)
      if (standing === 'counts') counted += 1
      ctx.emit('fuel/surveyed', { station, ...result, standing })
      if (!isFull) writer.save(evidence, { results: [...others, result] })
    }
    return { survey, received, total, counted }
  },
})

export const withdrawResults = defineMethod({
  summary: "Withdraws the calling organization's results at the given stations, for example after a wrong match.",
  args: object({ stations: Type.Array(ListedStation, { minItems: 1, maxItems: REPORTED_RESULTS_MAX }) }),
  roles: 'any',
  signed: true,
  cost: COST,
  events: ['fuel/results-withdrawn', 'fuel/station-judged'],
  refusals: ['fuel/unlisted-station', 'fuel/no-result'],
  handler(ctx, { stations }) {
    const { organization } = ctx.caller
    const writer = new EvidenceWriter(ctx)
    for (const station of stations) {
      const evidence = writer.open(listings.need(ctx, station, 'fuel/unlisted-station'))
      const results = evidence.results.filter((it) => it.organization !== organization)
      if (results.length === evidence.results.length) {
        return ctx.refuse('fuel/no-result', `${organization} has no result at ${station}`)
      }
      ctx.emit('fuel/results-withdrawn', { station, organization })
      writer.save(evidence, { results })
    }
    return { stations: stations.length }
  },
})
