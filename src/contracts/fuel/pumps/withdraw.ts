import { defineMethod } from '../../engine/contract.ts'
import { object, Type } from '../../engine/type.ts'
import { Line, ListedStation, Pump } from '../stations/arguments.ts'
import { Dossier } from '../stations/dossier.ts'
import { listings } from '../stations/records.ts'
import type { Rules } from '../versions.ts'
import { judgePumps } from './judge.ts'
import { WITHDRAWN_INSPECTIONS_MAX } from './limits.ts'
import { withdrawnInspections } from './records.ts'

export const withdrawInspection = (rules: Rules) =>
  defineMethod({
    summary:
      "Withdraws a pump's newest inspection, which the caller's organization recorded at `height`. The pump is judged as if it had never been recorded, and it stays visible.",
    // With the height, a repeated call cannot withdraw the inspection before the intended one.
    args: object({
      station: ListedStation,
      pump: Pump,
      height: Type.Integer({ minimum: 0, maximum: Number.MAX_SAFE_INTEGER }),
      reason: Line(200),
    }),
    roles: ['nmi', 'surveillance'],
    signed: true,
    cost: 8,
    events: ['fuel/pump-inspection-withdrawn', 'fuel/station-judged', 'fuel/pumps-judged'],
    refusals: [
      'fuel/unlisted-station',
      'fuel/not-newest-inspection',
      'fuel/foreign-inspection',
      'fuel/final-inspection',
    ],
    handler(ctx, { station, pump, height, reason }) {
      const { organization, member } = ctx.caller
      const dossier = new Dossier(ctx, rules, listings.need(ctx, station, 'fuel/unlisted-station'))
      const name = `pump ${pump} of ${station}`
      const inspection = dossier.evidence.pumpInspections?.find((it) => it.pump === pump)
      if (inspection === undefined)
        return ctx.refuse('fuel/not-newest-inspection', `${name} has no inspection of its own that counts`)
      if (inspection.at.height !== height)
        return ctx.refuse(
          'fuel/not-newest-inspection',
          `the newest inspection of ${name} has height ${inspection.at.height}`,
        )
      if (inspection.organization !== organization)
        return ctx.refuse('fuel/foreign-inspection', `${inspection.organization} recorded this inspection of ${name}`)
      const isWithdrawn = dossier.withdrawInspection(pump)
      if (!isWithdrawn) return ctx.refuse('fuel/final-inspection', `this inspection of ${name} is final`)
      const withdrawn = { member, at: { height: ctx.height, timeMs: ctx.timeMs }, reason }
      const all = [{ ...inspection, withdrawn }, ...(withdrawnInspections.get(ctx.state, station) ?? [])]
      withdrawnInspections.set(ctx.state, station, all.slice(0, WITHDRAWN_INSPECTIONS_MAX))
      const fields = { inspectionHeight: height, dateMs: inspection.at.timeMs, passed: inspection.passed }
      ctx.emit('fuel/pump-inspection-withdrawn', { station, pump, organization, member, ...fields, reason })
      dossier.save()
      const judged = judgePumps(dossier.evidence, ctx.timeMs).find((it) => it.pump === pump)
      return {
        station,
        pump,
        verdict: judged?.verdict ?? 'inconclusive',
        failedInspection: judged?.failedInspection ?? false,
      }
    },
  })
