import { defineMethod } from '../../engine/contract.ts'
import { object, Type } from '../../engine/type.ts'
import { PumpDossier } from '../pumps/dossier.ts'
import { judgePumps } from '../pumps/judge.ts'
import { PUMP_PATTERN, PUMPS_MAX } from '../pumps/limits.ts'
import { Month } from '../stations/arguments.ts'
import { listings, type PumpResult } from '../stations/records.ts'
import { monthNumber, PERIOD_MONTHS_MIN } from '../surveys/months.ts'
import { evidenceOf } from '../surveys/odds.ts'
import { REPORT, REPORTED_RESULTS_MAX, RESULT } from '../surveys/report.ts'
import type { SurveySettings } from '../surveys/settings.ts'
import * as before from '../v1-2/methods.ts'

const Pump = Type.String({ minLength: 1, maxLength: 3, pattern: PUMP_PATTERN })

export const listStations = before.listStationsWith(PumpDossier, ['fuel/pumps-judged'])
export const withdrawResults = before.withdrawResultsWith(PumpDossier, ['fuel/pumps-judged'])

export const inspectStation = defineMethod({
  summary:
    'Records an inspection of a listed station, or of only one of its pumps. Only periods that begin later count, and an earlier accusation stays visible.',
  args: object({ ...before.INSPECTION, pump: Type.Optional(Pump) }),
  roles: ['nmi', 'surveillance'],
  signed: true,
  cost: 8,
  events: ['fuel/station-inspected', 'fuel/pump-inspected', 'fuel/station-judged', 'fuel/pumps-judged'],
  refusals: ['fuel/unlisted-station', 'fuel/bad-date'],
  handler(ctx, { pump, ...args }) {
    const { station } = args
    const dossier = new PumpDossier(ctx, listings.need(ctx, station, 'fuel/unlisted-station'))
    if (pump === undefined) return before.inspectWhole(ctx, dossier, args)
    const inspection = { ...before.inspectionFrom(ctx, args, dossier.inspectionOf(pump)), pump }
    const { at, ...fields } = inspection
    ctx.emit('fuel/pump-inspected', { station, ...fields, dateMs: at.timeMs })
    dossier.inspectPump(inspection)
    dossier.save()
    const judged = judgePumps(dossier.evidence, ctx.timeMs).find((it) => it.pump === pump)
    return { station, earlierVerdict: judged?.earlier?.stationVerdict ?? null }
  },
})

const { method, deviationPpm, uncertaintyPpm, refuels, vehicles } = RESULT
const uncreditedPpm = Type.Optional(deviationPpm)
const FIGURES = { method, deviationPpm, uncertaintyPpm, refuels, vehicles, uncreditedPpm }

const Result = object({
  ...before.RESULT,
  uncreditedPpm,
  pumps: Type.Optional(
    Type.Array(object({ pump: Pump, ...FIGURES, from: Type.Optional(Month) }), { maxItems: PUMPS_MAX }),
  ),
})

export const reportSurvey = defineMethod({
  summary:
    "Reports the next results of a fleet's survey, optionally with single pumps. Each replaces the organization's result and pumps for that station and product, unless the existing one is better evidence.",
  args: object({
    ...REPORT,
    results: Type.Array(Result, { minItems: 1, maxItems: REPORTED_RESULTS_MAX }),
    replace: Type.Optional(Type.Boolean()),
  }),
  roles: ['enroller'],
  signed: true,
  cost: 128,
  events: ['fuel/surveyed', 'fuel/pumps-surveyed', 'fuel/station-judged', 'fuel/pumps-judged'],
  refusals: ['fuel/bad-period', 'fuel/survey-mismatch', 'fuel/unlisted-station', 'fuel/duplicate-pump'],
  handler: (ctx, args) =>
    before.receiveResults(ctx, args, PumpDossier, (dossier, result, standing, { station, pumps = [] }) => {
      const { organization, survey, product, to, untilMs } = result
      const { marginsPpm } = ctx.settings<SurveySettings>().surveys
      const results = pumps.map(({ from = result.from, ...reported }, i): PumpResult => {
        const name = `pump ${reported.pump} of ${station}`
        if (pumps.findIndex(({ pump }) => pump === reported.pump) < i) {
          return ctx.refuse('fuel/duplicate-pump', `${name} appears twice in one result`)
        }
        if (from < result.from || monthNumber(to) - monthNumber(from) + 1 < PERIOD_MONTHS_MIN) {
          return ctx.refuse('fuel/bad-period', `${name} needs ${PERIOD_MONTHS_MIN} months within the station's period`)
        }
        const evidenceMilli = evidenceOf(reported, marginsPpm[reported.method])
        return { ...reported, organization, product, from, to, untilMs, evidenceMilli, among: pumps.length }
      })
      dossier.addPumps(result, results, standing)
      before.saveUnlessUnchanged(dossier, standing)
      if (results.length === 0) return
      const items = results.map((it) => {
        const { organization: _, product: __, to: ___, untilMs: ____, among: _____, ...own } = it
        return { ...own, standing: dossier.standingOf(it, standing) }
      })
      ctx.emit('fuel/pumps-surveyed', { station, organization, survey, product, to, untilMs, pumps: items })
    }),
})
