import { DAY_MS } from '../../../base/units.ts'
import { defineMethod } from '../../engine/contract.ts'
import { when } from '../../engine/version-table.ts'
import { judgePumps } from '../pumps/judge.ts'
import type { Rules } from '../versions.ts'
import { Inspection } from './arguments.ts'
import { Dossier } from './dossier.ts'
import { listings } from './records.ts'

export const inspectStation = (rules: Rules) =>
  defineMethod({
    summary:
      'Records an inspection of a listed station, or of only one of its pumps. Only periods that begin later count, and an earlier accusation stays visible.',
    args: Inspection,
    roles: ['nmi', 'surveillance'],
    signed: true,
    cost: 8,
    events: [
      'fuel/station-inspected',
      ...when(rules.judgesPumps, 'fuel/pump-inspected'),
      'fuel/station-judged',
      ...when(rules.judgesPumps, 'fuel/pumps-judged'),
    ],
    refusals: ['fuel/unlisted-station', 'fuel/bad-date'],
    handler(ctx, { station, passed, note = '', dateMs = ctx.timeMs, pump }) {
      const dossier = new Dossier(ctx, rules, listings.need(ctx, station, 'fuel/unlisted-station'))
      const last = pump === undefined ? dossier.evidence.inspection : dossier.pumps?.inspectionOf(pump)
      const lastMs = last?.at.timeMs ?? 0
      // A date has no time of day or time zone, so allow it to be up to a day off.
      if (dateMs >= ctx.timeMs + DAY_MS) return ctx.refuse('fuel/bad-date', 'that day has not come yet')
      if (dateMs <= lastMs - DAY_MS) return ctx.refuse('fuel/bad-date', `${station} has had a later inspection`)
      const at = { height: ctx.height, timeMs: Math.min(Math.max(dateMs, lastMs), ctx.timeMs) }
      const fields = { organization: ctx.caller.organization, inspector: ctx.caller.member, passed, note }
      if (pump === undefined) {
        ctx.emit('fuel/station-inspected', { station, ...fields, dateMs: at.timeMs })
        dossier.inspect({ ...fields, at })
        return { station, earlierVerdict: dossier.save().earlier?.finding.stationVerdict ?? null }
      }
      ctx.emit('fuel/pump-inspected', { station, ...fields, pump, dateMs: at.timeMs })
      dossier.inspectPump({ ...fields, pump, at })
      dossier.save()
      const judged = judgePumps(dossier.evidence, ctx.timeMs).find((it) => it.pump === pump)
      return { station, earlierVerdict: judged?.earlier?.stationVerdict ?? null }
    },
  })
