import { Hash, Name } from '../../engine/argument-types.ts'
import { defineMethod, defineQuery, type MethodContext } from '../../engine/contract.ts'
import { object } from '../../engine/type.ts'
import { when } from '../../engine/version-table.ts'
import { Dossier } from '../stations/dossier.ts'
import {
  listings,
  type PumpResult,
  type ReportedPump,
  regionOf,
  type SurveyRecord,
  type SurveyResult,
  surveys,
} from '../stations/records.ts'
import type { Rules } from '../versions.ts'
import { Result, ResultWithoutPumps, reportArguments, Withdrawal } from './arguments.ts'
import { monthNumber, monthStartMs, PERIOD_MONTHS_MAX, PERIOD_MONTHS_MIN, periodProblem } from './months.ts'
import { evidenceOf, evidenceWithRecent } from './odds.ts'
import { receive } from './receive.ts'
import type { SurveySettings } from './settings.ts'

/** The methods for fleets: reporting a survey, and withdrawing a result that was matched to the wrong station. */

/** Cost units per call, sized for a full call on stations that many fleets report on. */
const COST = 128

export const reportSurvey = (rules: Rules) =>
  defineMethod({
    summary:
      "Reports the next results of a fleet's survey, optionally with single pumps. Each replaces the organization's result and pumps for that station and product, unless the existing one is better evidence.",
    args: reportArguments(rules.judgesPumps ? Result : ResultWithoutPumps),
    roles: ['enroller'],
    signed: true,
    cost: COST,
    events: [
      'fuel/surveyed',
      ...when(rules.judgesPumps, 'fuel/pumps-surveyed'),
      'fuel/station-judged',
      ...when(rules.judgesPumps, 'fuel/pumps-judged'),
    ],
    refusals: [
      'fuel/bad-period',
      'fuel/survey-mismatch',
      'fuel/unlisted-station',
      ...when(rules.judgesPumps, 'fuel/duplicate-pump'),
    ],
    handler(ctx, { offset, results, replace = false, ...head }) {
      const { organization } = ctx.caller
      const { survey, region, total } = head
      const { marginsPpm, lifeMonths } = ctx.settings<SurveySettings>().surveys
      const { received } = receive(ctx, head, offset, results)
      let counted = 0
      for (const { station, from = head.from, to = head.to, pumps = [], ...reported } of results) {
        if (regionOf(station) !== region) return ctx.refuse('fuel/unlisted-station', `${station} is not in ${region}`)
        // Results from the early part of a valid report may have expired. That must not get the whole report refused.
        const problem = periodProblem(from, to, lifeMonths + PERIOD_MONTHS_MAX, ctx.timeMs)
        if (problem !== undefined || from < head.from || to > head.to) {
          return ctx.refuse('fuel/bad-period', problem ?? `the period of ${station} is not within that of the report`)
        }
        const dossier = new Dossier(ctx, rules, listings.need(ctx, station, 'fuel/unlisted-station'))
        const evidenceMilli = evidenceWithRecent(reported, marginsPpm[reported.method])
        const untilMs = monthStartMs(monthNumber(to) + 1 + lifeMonths)
        const result: SurveyResult = { ...reported, organization, survey, from, to, evidenceMilli, untilMs }
        const standing = dossier.add(result, replace)
        if (standing === 'counts') counted += 1
        ctx.emit('fuel/surveyed', { station, ...result, standing })
        const ofPumps = pumpResultsOf(ctx, station, result, pumps)
        dossier.pumps?.add(result, ofPumps, standing)
        if (standing !== 'station-full' && standing !== 'expired') dossier.save()
        if (dossier.pumps === undefined || ofPumps.length === 0) continue
        const items = dossier.pumps.withStandings(ofPumps, standing)
        const { product } = result
        ctx.emit('fuel/pumps-surveyed', { station, organization, survey, product, to, untilMs, pumps: items })
      }
      return { survey, received, total, counted }
    },
  })

/** Checks the pumps that were reported with a station's result, and computes their evidence. */
function pumpResultsOf(
  ctx: MethodContext<'fuel/duplicate-pump' | 'fuel/bad-period', never>,
  station: string,
  result: SurveyResult,
  pumps: readonly ReportedPump[],
): readonly PumpResult[] {
  const { organization, product, to, untilMs } = result
  return pumps.map(({ from = result.from, ...reported }, i) => {
    const name = `pump ${reported.pump} of ${station}`
    if (pumps.findIndex(({ pump }) => pump === reported.pump) < i) {
      return ctx.refuse('fuel/duplicate-pump', `${name} appears twice in one result`)
    }
    if (from < result.from || monthNumber(to) - monthNumber(from) + 1 < PERIOD_MONTHS_MIN) {
      return ctx.refuse('fuel/bad-period', `${name} needs ${PERIOD_MONTHS_MIN} months within the station's period`)
    }
    const { marginsPpm } = ctx.settings<SurveySettings>().surveys
    const evidenceMilli = evidenceOf(reported, marginsPpm[reported.method])
    return { ...reported, organization, product, from, to, untilMs, evidenceMilli, among: pumps.length }
  })
}

export const withdrawResults = (rules: Rules) =>
  defineMethod({
    summary: "Withdraws the calling organization's results at the given stations, including from earlier accusations.",
    args: Withdrawal,
    roles: 'any',
    signed: true,
    cost: COST,
    events: ['fuel/results-withdrawn', 'fuel/station-judged', ...when(rules.judgesPumps, 'fuel/pumps-judged')],
    refusals: ['fuel/unlisted-station', 'fuel/no-result'],
    handler(ctx, { stations }) {
      const { organization } = ctx.caller
      for (const station of stations) {
        const dossier = new Dossier(ctx, rules, listings.need(ctx, station, 'fuel/unlisted-station'))
        const hadResults = dossier.withdraw(organization)
        if (!hadResults) return ctx.refuse('fuel/no-result', `${organization} has no result at ${station}`)
        ctx.emit('fuel/results-withdrawn', { station, organization })
        dossier.save()
      }
      return { stations: stations.length }
    },
  })

export const survey = defineQuery({
  summary: "A fleet's report: its period, how much of it has arrived, and the hash of its results.",
  args: object({ organization: Name, survey: Hash }),
  refusals: ['fuel/unknown-survey'],
  handler: (ctx, args): SurveyRecord => surveys.need(ctx, [args.organization, args.survey], 'fuel/unknown-survey'),
})
