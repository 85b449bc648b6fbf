import { type Fact, factsOf } from '../../../metrology/rules/pki/condition.ts'
import { standingEntries } from '../../../metrology/rules/pki/inspections.ts'
import { defineMethod, type MethodContext } from '../../engine/contract.ts'
import { object } from '../../engine/type.ts'
import { Instrument, Reason } from '../arguments.ts'
import { AUTHORITIES, demandIndependent, isAuthority } from '../instruments/callers.ts'
import { causeOf, entryOf } from '../instruments/history.ts'
import { loadInstrument } from '../instruments/instrument.ts'
import type { Rules } from '../versions.ts'
import { Position } from './arguments.ts'
import { appendCondition, conditionEvents, sealsWithout } from './condition.ts'
import { outcomeOf } from './inspections.ts'
import { licences } from './records.ts'

/** Returns whether an entry is a repairer's own report, and the caller is that repairer, its licence's issuer or an NMI. */
function mayWithdrawReport(ctx: MethodContext<never, never>, entry: Pick<Fact, 'repairer' | 'by' | 'height'>): boolean {
  const licence = entry.repairer === undefined ? undefined : licences.get(ctx.state, entry.repairer)
  // The reports of pki 2.4.0 are not marked as such, so the licence decides.
  if (!licence?.terms.some((it) => it.organization === entry.by && it.height <= entry.height)) return false
  const { organization, roles } = ctx.caller
  return organization === entry.by || organization === licence.issuer || roles.includes('nmi')
}

export const withdrawEntry = (rules: Rules) =>
  defineMethod({
    summary:
      "Withdraws an entry by its position in the history: an authority's own inspection, repair, period or seal entry, or a repairer's report, which the licence's issuer or an NMI may withdraw too. It stays visible, but no longer counts at any time.",
    args: object({ instrument: Instrument, entry: Position, reason: Reason }),
    roles: rules.checksReports ? 'any' : AUTHORITIES,
    signed: true,
    events: ['pki/entry-withdrawn', ...conditionEvents(rules)],
    refusals: [
      'pki/unknown-instrument',
      'pki/own-instrument',
      'pki/already-recorded',
      'pki/not-own-entry',
      'pki/history-full',
    ],
    handler(ctx, { instrument, entry, reason }) {
      const { organization } = ctx.caller
      const record = loadInstrument(ctx, instrument)
      const { history } = record
      const refuse = (): never =>
        ctx.refuse('pki/not-own-entry', `${organization} cannot withdraw entry ${entry} of ${instrument}`)
      const wanted = history[entry]
      const isReport = rules.checksReports && wanted !== undefined && mayWithdrawReport(ctx, wanted)
      if (!isReport) {
        if (!isAuthority(ctx.caller)) return refuse()
        demandIndependent(ctx, record)
      }
      if (history.some(({ withdraws }) => withdraws === entry))
        return ctx.refuse('pki/already-recorded', `entry ${entry} of ${instrument} is withdrawn`)
      const fact = (rules.knowsKinds ? standingEntries(history) : factsOf(history)).find((it) => it.position === entry)
      if (fact === undefined || (!isReport && fact.by !== organization)) return refuse()
      const { event, sinceMs } = fact
      ctx.emit('pki/entry-withdrawn', { ...causeOf(ctx, instrument, reason), entry, event, sinceMs })
      const withdrawal = { ...entryOf(ctx, 'withdrawn', null, { reason }), withdraws: entry }
      const seals = sealsWithout(rules, record, entry)
      return outcomeOf(ctx, appendCondition(ctx, rules, { ...record, seals }, withdrawal, 'withdrawal'), entry)
    },
  })
