import { defineMethod } from '../../engine/contract.ts'
import { object } from '../../engine/type.ts'
import { Inspection, LISTING, listArguments } from '../stations/arguments.ts'
import { ownRegister, storeListing } from '../stations/list.ts'
import {
  listings,
  regionOf,
  registers,
  type StationInspection,
  type SurveyResult,
  stationEvidence,
} from '../stations/records.ts'
import { RESULT, reportArguments, STATION_RESULTS_MAX, Withdrawal } from '../surveys/arguments.ts'
import { monthNumber, monthStartMs } from '../surveys/months.ts'
import { evidenceOf } from '../surveys/odds.ts'
import { receive } from '../surveys/receive.ts'
import type { SurveySettings } from '../surveys/settings.ts'
import { standingOf } from '../surveys/standing.ts'
import { EvidenceWriter } from './evidence.ts'

export const listStations = defineMethod({
  summary:
    'Adds or updates stations from an official register. Their owners are not involved, and existing evidence is kept.',
  args: listArguments(LISTING),
  roles: ['nmi', 'surveillance'],
  cost: 128,
  events: ['fuel/station-listed', 'fuel/station-judged'],
  refusals: ['fuel/foreign-register'],
  handler(ctx, { region, stations }) {
    const writer = new EvidenceWriter(ctx)
    const register = ownRegister(ctx, region)
    let added = 0
    for (const given of stations) {
      const { listing, before } = storeListing(ctx, region, given)
      if (before === undefined) added += 1
      if (stationEvidence.has(ctx.state, listing.station)) writer.save(writer.open(listing), {})
    }
    registers.set(ctx.state, region, { ...register, stations: register.stations + added })
    return { region, added, updated: stations.length - added }
  },
})

export const inspectStation = defineMethod({
  summary:
    'Records an inspection of a listed station. Only periods that begin later count, and an earlier accusation stays visible.',
  args: Inspection,
  roles: ['nmi', 'surveillance'],
  signed: true,
  cost: 8,
  events: ['fuel/station-inspected', 'fuel/station-judged'],
  refusals: ['fuel/unlisted-station'],
  handler(ctx, { station, passed, note = '' }) {
    const { organization, member: inspector } = ctx.caller
    const listing = listings.need(ctx, station, 'fuel/unlisted-station')
    const at = { height: ctx.height, timeMs: ctx.timeMs }
    const inspection: StationInspection = { organization, inspector, at, passed, note }
    ctx.emit('fuel/station-inspected', { station, organization, inspector, passed, note })
    const writer = new EvidenceWriter(ctx)
    const { earlier } = writer.save(writer.open(listing), { inspection })
    return { station, earlierVerdict: earlier?.finding.stationVerdict ?? null }
  },
})

export const reportSurvey = defineMethod({
  summary:
    "Reports the next results of a fleet's survey. Each replaces the organization's result for that station and product.",
  args: reportArguments(object(RESULT)),
  roles: ['enroller'],
  signed: true,
  cost: 128,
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
  args: Withdrawal,
  roles: 'any',
  signed: true,
  cost: 128,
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
