import { type InstrumentRecord, isOver, statusAt } from '../../../metrology/rules/pki/key-status.ts'
import { exchangeProblem, isExchanged } from '../../../metrology/rules/pki/legal-life.ts'
import { Name, Time } from '../../engine/argument-types.ts'
import { defineMethod, type MethodContext } from '../../engine/contract.ts'
import { object, Type } from '../../engine/type.ts'
import { organizations } from '../../identity/model.ts'
import { Instrument, Reason } from '../arguments.ts'
import { entryOf, loadInstrument, pastTime } from '../keys/new-key.ts'
import { causeOf, storeLife } from '../v2-2/life-events.ts'

/** The methods for operators: transferring an instrument, and exchanging it for another. */

const REFUSALS = ['pki/unknown-instrument', 'pki/other-operator', 'pki/already-recorded', 'pki/history-full'] as const

export function demandOperator(
  ctx: MethodContext<'pki/other-operator'>,
  { instrument, operator }: InstrumentRecord,
): void {
  if (operator !== ctx.caller.organization) ctx.refuse('pki/other-operator', `${operator} operates ${instrument}`)
}

/** @param demandRight refuses a caller that is no NMI, and may not transfer the instrument */
export const transferWith = (demandRight: typeof demandOperator) =>
  defineMethod({
    summary: 'Transfers an instrument to another operator, as of the block. The caller must be its operator or an NMI.',
    args: object({ instrument: Instrument, operator: Name, reason: Type.Optional(Reason) }),
    roles: 'any',
    signed: true,
    events: ['pki/transferred', 'pki/serial-listed'],
    refusals: [...REFUSALS, 'pki/unknown-organization'],
    handler(ctx, { instrument, operator, reason = '' }) {
      const record = loadInstrument(ctx, instrument)
      if (operator === record.operator) return ctx.refuse('pki/already-recorded', `${operator} operates ${instrument}`)
      if (!ctx.caller.roles.includes('nmi')) demandRight(ctx, record)
      const next = organizations.get(ctx.other('identity'), operator)
      if (next === undefined || next.ended !== undefined) {
        return ctx.refuse('pki/unknown-organization', `${operator} is not an organization of the network`)
      }
      const change = { from: record.operator, to: operator }
      ctx.emit('pki/transferred', { ...causeOf(ctx, instrument, reason), ...change })
      storeLife(ctx, { ...record, operator }, { ...entryOf(ctx, 'transferred', null, { reason }), ...change })
      return { instrument, ...change, sinceMs: ctx.timeMs }
    },
  })

export const transfer = transferWith(demandOperator)

export const exchange = defineMethod({
  summary:
    "Records that `successor` replaced an instrument at a given time, and retires the old one's keys just after that. The caller must operate both.",
  args: object({ instrument: Instrument, successor: Instrument, sinceMs: Time, reason: Type.Optional(Reason) }),
  roles: 'any',
  signed: true,
  events: ['pki/exchanged', 'pki/retired', 'pki/installed', 'pki/serial-listed'],
  refusals: [...REFUSALS, 'pki/invalid-since-in-future', 'pki/bad-exchange'],
  handler(ctx, { instrument, successor, sinceMs, reason = '' }) {
    const [old, next] = [loadInstrument(ctx, instrument), loadInstrument(ctx, successor)]
    demandOperator(ctx, old)
    demandOperator(ctx, next)
    if (isExchanged(old, successor, pastTime(ctx, sinceMs))) {
      return ctx.refuse('pki/already-recorded', `${successor} took the place of ${instrument} at this time`)
    }
    const problem = exchangeProblem(old, next, sinceMs)
    if (problem !== undefined) return ctx.refuse('pki/bad-exchange', problem)
    const cause = causeOf(ctx, instrument, reason)
    // Retire the keys 1 ms later, so that a final reading at the time of the exchange still counts.
    const after = { sinceMs: sinceMs + 1 }
    const keys = old.keys.filter(({ number }) => !isOver(statusAt(old, number, after.sinceMs)))
    ctx.emit('pki/exchanged', { ...cause, successor, sinceMs })
    for (const { number } of keys) ctx.emit('pki/retired', { ...cause, number, ...after })
    ctx.emit('pki/installed', { ...cause, instrument: successor, predecessor: instrument, sinceMs })
    const retired = keys.map(({ number }) => entryOf(ctx, 'retired', number, after))
    storeLife(ctx, old, { ...entryOf(ctx, 'exchanged', null, { sinceMs, reason }), successor }, ...retired)
    storeLife(ctx, next, { ...entryOf(ctx, 'installed', null, { sinceMs, reason }), predecessor: instrument })
    return { instrument, successor, sinceMs }
  },
})
