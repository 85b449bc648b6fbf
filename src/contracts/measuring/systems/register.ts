import { Name } from '../../engine/argument-types.ts'
import { defineMethod } from '../../engine/contract.ts'
import { object, Type } from '../../engine/type.ts'
import { when } from '../../engine/version-table.ts'
import { organizations } from '../../identity/model.ts'
import { Instrument, instruments, isParty } from '../../pki/model.ts'
import { Reason, System } from '../arguments.ts'
import { makers } from '../software/records.ts'
import type { Rules } from '../versions.ts'
import { log } from './log.ts'
import { type SystemRecord, systems } from './records.ts'

const Registration = object({
  system: System,
  software: Name,
  operator: Type.Optional(Name),
  instrument: Type.Optional(Instrument),
})

export const register = (rules: Rules) =>
  defineMethod({
    summary:
      'Registers a measuring system with its software, its operator, and the instrument that must sign its raw data.',
    args: Registration,
    roles: ['manufacturer', 'owner', 'utility', 'laboratory', 'nmi', 'notified-body'],
    signed: true,
    events: ['measuring/registered'],
    refusals: [
      'measuring/system-exists',
      'measuring/unknown-software',
      'measuring/unknown-organization',
      ...when(rules.checksOrigin, 'measuring/unknown-instrument', 'measuring/foreign-instrument'),
    ],
    handler(ctx, { system, software, operator = ctx.caller.organization, instrument }) {
      const { organization } = ctx.caller
      if (instrument !== undefined) {
        const found = instruments.get(ctx.other('pki'), instrument)
        if (found === undefined) return ctx.refuse('measuring/unknown-instrument', `${instrument} is not registered`)
        if (!isParty(found, organization))
          return ctx.refuse(
            'measuring/foreign-instrument',
            `${found.organization} made it and ${found.operator} operates it`,
          )
      }
      const existing = systems.get(ctx.state, system)
      if (existing !== undefined) {
        return ctx.refuse('measuring/system-exists', `${existing.organization} registered ${system}`)
      }
      if (!makers.has(ctx.state, software)) {
        return ctx.refuse('measuring/unknown-software', `no version of ${software} was proposed`)
      }
      if (!organizations.has(ctx.other('identity'), operator)) {
        return ctx.refuse('measuring/unknown-organization', `${operator} is not in organizations`)
      }
      const named: Pick<SystemRecord, 'instrument'> = instrument === undefined ? {} : { instrument }
      const registered = { height: ctx.height, timeMs: ctx.timeMs }
      const record: SystemRecord = { system, software, organization, operator, registered, retired: null, ...named }
      systems.set(ctx.state, system, record)
      const { counter } = log(ctx, system, 'measuring/registered', { software, organization, operator, ...named })
      return { system, software, operator, counter, ...named }
    },
  })

export const retire = defineMethod({
  summary: 'Retires a measuring system. It accepts no new measurements, but its log is kept.',
  args: object({ system: System, reason: Reason }),
  roles: 'any',
  signed: true,
  events: ['measuring/retired'],
  refusals: ['measuring/unknown-system', 'measuring/retired', 'measuring/not-keeper'],
  handler(ctx, { system, reason }) {
    const { organization, roles, member } = ctx.caller
    const record = systems.need(ctx, system, 'measuring/unknown-system')
    if (organization !== record.organization && organization !== record.operator && !roles.includes('nmi')) {
      return ctx.refuse(
        'measuring/not-keeper',
        `${record.organization} registered it and ${record.operator} operates it`,
      )
    }
    if (record.retired !== null) return ctx.refuse('measuring/retired', record.retired.reason)
    const retired = { organization, reason, height: ctx.height, timeMs: ctx.timeMs }
    systems.set(ctx.state, system, { ...record, retired })
    const { counter } = log(ctx, system, 'measuring/retired', { organization, reason, by: member })
    return { system, status: 'retired', counter }
  },
})
