import { isOver, statusAt } from '../../../metrology/rules/pki/key-status.ts'
import { exchangeProblem, isExchanged } from '../../../metrology/rules/pki/legal-life.ts'
import { Name, Time } from '../../engine/argument-types.ts'
import { defineMethod } from '../../engine/contract.ts'
import { object, Type } from '../../engine/type.ts'
import { when } from '../../engine/version-table.ts'
import { organizations } from '../../identity/model.ts'
import { Instrument, Reason } from '../arguments.ts'
import { instruments } from '../records.ts'
import type { Rules } from '../versions.ts'
import { announceStatus, changeEvents, linkApproval } from './announcements.ts'
import { demandOperator } from './callers.ts'
import { causeOf, entryOf, pastTime } from './history.ts'
import { loadInstrument } from './instrument.ts'
import { append } from './room.ts'

/** The methods for operators: transferring an instrument, and exchanging it for another. */

const REFUSALS = ['pki/unknown-instrument', 'pki/other-operator', 'pki/already-recorded', 'pki/history-full'] as const

export const transfer = (rules: Rules) =>
  defineMethod({
    summary:
      'Transfers an instrument to another operator, as of the block. The caller must be an NMI, its operator, or if it has no keys, its registrar.',
    args: object({ instrument: Instrument, operator: Name, reason: Type.Optional(Reason) }),
    roles: 'any',
    signed: true,
    events: ['pki/transferred', 'pki/serial-listed', ...when(rules.linksApprovals, 'pki/approval-linked')],
    refusals: [...REFUSALS, 'pki/unknown-organization'],
    handler(ctx, { instrument, operator, reason = '' }) {
      const record = loadInstrument(ctx, instrument)
      if (operator === record.operator) return ctx.refuse('pki/already-recorded', `${operator} operates ${instrument}`)
      if (!ctx.caller.roles.includes('nmi')) {
        const registrar = rules.keepsRegister ? record.registration?.registrar : undefined
        if (registrar === undefined) demandOperator(ctx, record)
        else if (registrar !== ctx.caller.organization)
          return ctx.refuse('pki/other-operator', `${instrument} is in the register of ${registrar}`)
      }
      const next = organizations.get(ctx.other('identity'), operator)
      if (next === undefined || next.ended !== undefined) {
        return ctx.refuse('pki/unknown-organization', `${operator} is not an organization of the network`)
      }
      const change = { from: record.operator, to: operator }
      ctx.emit('pki/transferred', { ...causeOf(ctx, instrument, reason), ...change })
      append(ctx, rules, { ...record, operator }, 'operation', {
        ...entryOf(ctx, 'transferred', null, { reason }),
        ...change,
      })
      if (rules.linksApprovals) linkApproval(ctx, record)
      return { instrument, ...change, sinceMs: ctx.timeMs }
    },
  })

export const exchange = (rules: Rules) =>
  defineMethod({
    summary:
      "Records that `successor` replaced an instrument at a given time, and retires the old one's keys just after that. The caller must operate both.",
    args: object({ instrument: Instrument, successor: Instrument, sinceMs: Time, reason: Type.Optional(Reason) }),
    roles: 'any',
    signed: true,
    events: ['pki/exchanged', 'pki/retired', 'pki/installed', 'pki/serial-listed', ...changeEvents(rules)],
    refusals: [
      ...REFUSALS,
      'pki/invalid-since-in-future',
      'pki/bad-exchange',
      ...when(rules.keepsRegister, 'pki/unknown-key'),
    ],
    handler(ctx, { instrument, successor, sinceMs, reason = '' }) {
      // An operator must not take an instrument out of an authority's register.
      for (const id of when(rules.keepsRegister, instrument, successor))
        if (instruments.get(ctx.state, id)?.registration !== undefined)
          ctx.refuse('pki/unknown-key', `${id} has no keys`)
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
      const replaced = append(
        ctx,
        rules,
        old,
        'operation',
        { ...entryOf(ctx, 'exchanged', null, { sinceMs, reason }), successor },
        ...retired,
      )
      append(ctx, rules, next, 'operation', {
        ...entryOf(ctx, 'installed', null, { sinceMs, reason }),
        predecessor: instrument,
      })
      if (rules.linksApprovals) for (const record of [old, next]) linkApproval(ctx, record)
      if (rules.announcesStatus) announceStatus(ctx, replaced)
      return { instrument, successor, sinceMs }
    },
  })
