import { DAY_MS } from '../../../base/units.ts'
import { Time } from '../../engine/argument-types.ts'
import { defineMethod, type MethodContext } from '../../engine/contract.ts'
import { object, type Static, Type } from '../../engine/type.ts'
import { Id } from '../arguments.ts'
import { Month } from '../stations/arguments.ts'
import { type Context, Dossier } from '../stations/dossier.ts'
import { evidenceWithRecent } from '../stations/judge.ts'
import * as list from '../stations/list.ts'
import {
  listings,
  type ReportedResult,
  regionOf,
  type StationInspection,
  type StationListing,
  type SurveyResult,
  stationEvidence,
} from '../stations/records.ts'
import { monthNumber, monthStartMs, PERIOD_MONTHS_MAX, periodProblem } from '../surveys/months.ts'
import * as report from '../surveys/report.ts'
import type { SurveySettings } from '../surveys/settings.ts'
import type { Standing } from '../surveys/standing.ts'

/** The class with which a version opens a station's evidence. */
type DossierClass<Event extends string, D extends Dossier = Dossier> = new (
  ctx: Context<Event>,
  listing: StationListing,
) => D

const plainTaxId = ({ taxId }: StationListing): string => taxId.replaceAll(/[^0-9]/g, '').replace(/^0+/, '')

export const listStationsWith = <Event extends `fuel/${string}` = never>(
  Opened: DossierClass<Event>,
  events: readonly Event[] = [],
) =>
  defineMethod({
    summary:
      'Adds or updates stations from an official register. With a new tax number or `newOwner`, existing evidence is attributed to the former owner.',
    args: object({
      region: Id,
      stations: Type.Array(object({ ...list.LISTING, newOwner: Type.Optional(Type.Boolean()) }), {
        minItems: 1,
        maxItems: list.LISTED_STATIONS_MAX,
      }),
    }),
    roles: ['nmi', 'surveillance'],
    cost: 128,
    events: ['fuel/station-listed', 'fuel/station-judged', ...events],
    refusals: ['fuel/foreign-register'],
    handler: (ctx, { region, stations }) =>
      list.storeListings(ctx, region, stations, (listing, before, { newOwner }) => {
        if (before === undefined) return
        const [old, now] = [before, listing].map(plainTaxId)
        const isSold = newOwner ?? (old !== '' && now !== '' && old !== now)
        if (!isSold && !stationEvidence.has(ctx.state, listing.station)) return
        const dossier = new Opened(ctx, listing)
        if (isSold) dossier.sell(before)
        dossier.save()
      }),
  })

export const listStations = listStationsWith(Dossier)

export const INSPECTION = { ...list.INSPECTION, dateMs: Type.Optional(Time) }
const Inspection = object(INSPECTION)

/** Checks an inspection's date against the `last` one, and returns its record. */
export function inspectionFrom(
  ctx: MethodContext<'fuel/bad-date', never>,
  { station, passed, note = '', dateMs }: Static<typeof Inspection>,
  last: StationInspection | null,
): StationInspection {
  const { organization, member: inspector } = ctx.caller
  const lastMs = last?.at.timeMs ?? 0
  const givenMs = dateMs ?? ctx.timeMs
  // A date has no time of day or time zone, so allow it to be up to a day off.
  if (givenMs >= ctx.timeMs + DAY_MS) return ctx.refuse('fuel/bad-date', 'that day has not come yet')
  if (givenMs <= lastMs - DAY_MS) return ctx.refuse('fuel/bad-date', `${station} has had a later inspection`)
  const timeMs = Math.min(Math.max(givenMs, lastMs), ctx.timeMs)
  return { organization, inspector, at: { height: ctx.height, timeMs }, passed, note }
}

export function inspectWhole(
  ctx: MethodContext<'fuel/bad-date', 'fuel/station-inspected'>,
  dossier: Dossier,
  args: Static<typeof Inspection>,
) {
  const { station } = args
  const inspection = inspectionFrom(ctx, args, dossier.inspection)
  const { at, ...fields } = inspection
  ctx.emit('fuel/station-inspected', { station, ...fields, dateMs: at.timeMs })
  dossier.inspect(inspection)
  return { station, earlierVerdict: dossier.save().earlier?.finding.stationVerdict ?? null }
}

export const inspectStation = defineMethod({
  summary:
    'Records an inspection of a listed station, optionally with its own date. Only periods that begin later count, and an earlier accusation stays visible.',
  args: Inspection,
  roles: ['nmi', 'surveillance'],
  signed: true,
  cost: 8,
  events: ['fuel/station-inspected', 'fuel/station-judged'],
  refusals: ['fuel/unlisted-station', 'fuel/bad-date'],
  handler: (ctx, args) =>
    inspectWhole(ctx, new Dossier(ctx, listings.need(ctx, args.station, 'fuel/unlisted-station')), args),
})

const { deviationPpm, uncertaintyPpm } = report.RESULT

export const RESULT = {
  ...report.RESULT,
  from: Type.Optional(Month),
  to: Type.Optional(Month),
  recent: Type.Optional(object({ deviationPpm, uncertaintyPpm })),
}

type Report = Parameters<typeof report.receive>[1] & {
  readonly offset: number
  readonly results: readonly ReportedResult[]
  readonly replace?: boolean
}

export function saveUnlessUnchanged(dossier: Dossier, standing: Standing): void {
  if (standing !== 'station-full' && standing !== 'expired') dossier.save()
}

/** Adds a report's next results to their stations. @param finish saves the dossier after a result has been added */
export function receiveResults<D extends Dossier, Event extends string = never>(
  ctx: MethodContext<
    'fuel/bad-period' | 'fuel/survey-mismatch' | 'fuel/unlisted-station',
    'fuel/surveyed' | 'fuel/station-judged' | NoInfer<Event>
  >,
  { offset, results, replace = false, ...head }: Report,
  Opened: DossierClass<Event, D>,
  finish: (dossier: D, result: SurveyResult, standing: Standing, given: ReportedResult) => void,
): { survey: string; received: number; total: number; counted: number } {
  const { organization } = ctx.caller
  const { survey, region, total } = head
  const { marginsPpm, lifeMonths } = ctx.settings<SurveySettings>().surveys
  const { received } = report.receive(ctx, head, offset, results)
  let counted = 0
  for (const given of results) {
    const { station, from = head.from, to = head.to, pumps: _, ...reported } = given
    if (regionOf(station) !== region) return ctx.refuse('fuel/unlisted-station', `${station} is not in ${region}`)
    // Results from the early part of a valid report may have expired. That must not get the whole report refused.
    const problem = periodProblem(from, to, lifeMonths + PERIOD_MONTHS_MAX, ctx.timeMs)
    if (problem !== undefined || from < head.from || to > head.to) {
      return ctx.refuse('fuel/bad-period', problem ?? `the period of ${station} is not within that of the report`)
    }
    const dossier = new Opened(ctx, listings.need(ctx, station, 'fuel/unlisted-station'))
    const evidenceMilli = evidenceWithRecent(reported, marginsPpm[reported.method])
    const untilMs = monthStartMs(monthNumber(to) + 1 + lifeMonths)
    const result: SurveyResult = { ...reported, organization, survey, from, to, evidenceMilli, untilMs }
    const standing = dossier.add(result, replace)
    if (standing === 'counts') counted += 1
    ctx.emit('fuel/surveyed', { station, ...result, standing })
    finish(dossier, result, standing, given)
  }
  return { survey, received, total, counted }
}

export const reportSurvey = defineMethod({
  summary:
    "Reports the next results of a fleet's survey. Each replaces the organization's result for that station and product, unless the existing one is better evidence.",
  args: object({
    ...report.REPORT,
    results: Type.Array(object(RESULT), { minItems: 1, maxItems: report.REPORTED_RESULTS_MAX }),
    replace: Type.Optional(Type.Boolean()),
  }),
  roles: ['enroller'],
  signed: true,
  cost: 128,
  events: ['fuel/surveyed', 'fuel/station-judged'],
  refusals: ['fuel/bad-period', 'fuel/survey-mismatch', 'fuel/unlisted-station'],
  handler: (ctx, args) =>
    receiveResults(ctx, args, Dossier, (dossier, _, standing) => saveUnlessUnchanged(dossier, standing)),
})

export const withdrawResultsWith = <Event extends `fuel/${string}` = never>(
  Opened: DossierClass<Event>,
  events: readonly Event[] = [],
) =>
  defineMethod({
    summary: "Withdraws the calling organization's results at the given stations, including from earlier accusations.",
    args: report.withdrawResults.args,
    roles: 'any',
    signed: true,
    cost: 128,
    events: ['fuel/results-withdrawn', 'fuel/station-judged', ...events],
    refusals: ['fuel/unlisted-station', 'fuel/no-result'],
    handler(ctx, { stations }) {
      const { organization } = ctx.caller
      for (const station of stations) {
        const dossier = new Opened(ctx, listings.need(ctx, station, 'fuel/unlisted-station'))
        const hadResults = dossier.withdraw(organization)
        if (!hadResults) return ctx.refuse('fuel/no-result', `${organization} has no result at ${station}`)
        ctx.emit('fuel/results-withdrawn', { station, organization })
        dossier.save()
      }
      return { stations: stations.length }
    },
  })

export const withdrawResults = withdrawResultsWith(Dossier)
