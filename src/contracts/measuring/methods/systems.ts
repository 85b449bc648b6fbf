import { Name } from '../../engine/argument-types.js'
import { defineMethod, type Json, type MethodContext } from '../../engine/contract.js'
import { object, Type } from '../../engine/type.js'
import { organizations } from '../../identity/records.js'
import { evaluateMeasurement, evaluating, inputHash, versionProblem } from '../evaluation.js'
import { logs, makers, type SystemRecord, softwareVersions, systems } from '../records.js'
import { Inputs } from '../schemas.js'
import { Version } from './software.js'

export const System = Type.String({ minLength: 1, maxLength: 96, pattern: '^[A-Za-z0-9][A-Za-z0-9._:-]*$' })

/**
 * Appends an event to the log of a system. The log is complete, ordered and permanent (WELMEC 7.2, extension L): the
 * counter grows by one, and each event names the transaction of the previous one.
 */
function log<E extends string>(
  ctx: MethodContext<string, E>,
  system: string,
  name: E,
  data: { readonly [key: string]: Json },
): { readonly counter: number; readonly previous: string | null } {
  const end = logs.get(ctx.state, system)
  const counter = (end?.counter ?? 0) + 1
  const previous = end?.last ?? null
  logs.set(ctx.state, system, { counter, last: ctx.transaction, height: ctx.height, timeMs: ctx.timeMs })
  ctx.emit(name, { ...data, system, counter, previous })
  return { counter, previous }
}

export const register = defineMethod({
  summary: 'Registers a measuring system with its software and its operator.',
  args: object({ system: System, software: Name, operator: Type.Optional(Name) }),
  roles: ['manufacturer', 'owner', 'utility', 'laboratory', 'nmi', 'notified-body'],
  signed: true,
  events: ['measuring/registered'],
  refusals: ['measuring/system-exists', 'measuring/unknown-software', 'measuring/unknown-organization'],
  handler(ctx, { system, software, operator = ctx.caller.organization }) {
    const { organization } = ctx.caller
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
    const registered = { height: ctx.height, timeMs: ctx.timeMs }
    const record: SystemRecord = { system, software, organization, operator, registered, retired: null }
    systems.set(ctx.state, system, record)
    const { counter } = log(ctx, system, 'measuring/registered', { software, organization, operator })
    return { system, software, operator, counter }
  },
})

export const retire = defineMethod({
  summary: 'Retires a measuring system. No new measurement is possible, and its log is kept.',
  args: object({ system: System, reason: Type.String({ minLength: 1, maxLength: 256 }) }),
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

/**
 * An attempt with a version that is not allowed ends with an outcome, not with a refusal. A refused transaction changes
 * nothing, so the attempt would be missing from the log of the system, which WELMEC 7.2 (extension D) does not permit.
 */
export const measure = defineMethod({
  summary: 'Computes a result from the raw data of a measuring system with one version of its software.',
  args: object({ system: System, version: Version, inputs: Inputs }),
  roles: 'any',
  ahead: {
    task: evaluateMeasurement,
    keys: ({ system }) => [`measuring/${systems.key(system)}`],
    input({ state }, { system, version }) {
      const software = systems.get(state, system)?.software
      const used = software === undefined ? undefined : softwareVersions.get(state, [software, version])
      return used && evaluating(used)
    },
  },
  events: ['measuring/measured', 'measuring/version-refused'],
  refusals: ['measuring/unknown-system', 'measuring/retired', 'measuring/not-operator', 'measuring/bad-input'],
  handler(ctx, { system, version, inputs }) {
    const { organization, member } = ctx.caller
    const record = systems.need(ctx, system, 'measuring/unknown-system')
    if (record.retired !== null) return ctx.refuse('measuring/retired', record.retired.reason)
    if (organization !== record.operator) {
      return ctx.refuse('measuring/not-operator', `${record.operator} operates ${system}`)
    }
    const { software } = record
    const used = softwareVersions.get(ctx.state, [software, version])
    const reason = versionProblem(used, ctx.height)
    const attempt = { software, version, organization, by: member }
    if (used === undefined || reason !== undefined) {
      const hash = inputHash(ctx.crypto, inputs)
      const facts = { ...attempt, reason: reason ?? 'unknown', inputHash: hash }
      const place = log(ctx, system, 'measuring/version-refused', facts)
      return { outcome: 'refused-version' as const, entry: ctx.transaction, system, ...place, ...facts }
    }
    const evaluated = ctx.run(evaluateMeasurement, evaluating(used))
    if ('problem' in evaluated) return ctx.refuse('measuring/bad-input', evaluated.problem)
    const { finding, hash } = evaluated
    const { verdict, inputHash: input } = finding
    const place = log(ctx, system, 'measuring/measured', { ...attempt, inputHash: input, findingHash: hash, verdict })
    return {
      outcome: 'measured' as const,
      entry: ctx.transaction,
      system,
      ...place,
      finding,
      findingHash: hash,
      producer: ctx.producer(),
    }
  },
})
