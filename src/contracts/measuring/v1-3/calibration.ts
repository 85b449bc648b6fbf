import { defineMethod, defineQuery, type MethodContext } from '../../engine/contract.js'
import { object, Type } from '../../engine/type.js'
import { versionProblem } from '../evaluation.js'
import { Version } from '../methods/software.js'
import { log, System } from '../methods/systems.js'
import { logs, type SoftwareRecord, softwareVersions, systems } from '../records.js'
import { parseObject } from '../v1-1/run.js'
import { ParametersText } from '../v1-1/software.js'
import { valuesProblem } from './device-values.js'
import { calibrationId, calibrations, type DeviceValues, deviceParametersOf } from './records.js'

/**
 * Device values that an instrument holds for one software, across all its versions.
 * @limit values: `measuring/bad-parameters`
 */
const STORED_VALUES_MAX = 256

const RECALIBRATING_ROLES = ['notified-body', 'nmi', 'surveillance'] as const

/** The manufacturer sets each parameter's first value. From then on the parameter is sealed, also against the manufacturer. */
function demandRight(
  ctx: MethodContext<'measuring/sealed', never>,
  { organization: maker }: SoftwareRecord,
  name: string,
  hasValue: boolean,
): void {
  const { organization, roles } = ctx.caller
  if (!hasValue && organization !== maker)
    ctx.refuse('measuring/sealed', `only ${maker} can set the first value of ${name}`)
  const mayChange = organization !== maker && RECALIBRATING_ROLES.some((role) => roles.includes(role))
  if (hasValue && !mayChange)
    ctx.refuse('measuring/sealed', `${name} has a value, which only a notified body or an authority can change`)
}

export const calibrate = defineMethod({
  summary:
    "Sets device values of a system's instrument, within the ranges of an approved version. The values are a JSON object, encoded as a string.",
  args: object({
    system: System,
    version: Version,
    values: ParametersText,
    reason: Type.String({ minLength: 1, maxLength: 256 }),
  }),
  roles: ['manufacturer', ...RECALIBRATING_ROLES],
  signed: true,
  cost: 10,
  events: ['measuring/calibrated'],
  refusals: [
    'measuring/unknown-system',
    'measuring/retired',
    'measuring/unknown-version',
    'measuring/bad-parameters',
    'measuring/sealed',
  ],
  handler(ctx, { system, version, values: text, reason }) {
    const record = systems.need(ctx, system, 'measuring/unknown-system')
    if (record.retired !== null) return ctx.refuse('measuring/retired', record.retired.reason)
    const { software } = record
    const used = softwareVersions.need(ctx, [software, version], 'measuring/unknown-version')
    // Instruments can be prepared for a version before its first allowed height.
    const status = versionProblem(used, Math.max(ctx.height, used.allowedFrom), () => true)
    if (status !== undefined)
      return ctx.refuse('measuring/bad-parameters', `the ranges of ${version} do not apply: ${status}`)
    const parsed = parseObject(text, 'the values')
    if ('problem' in parsed) return ctx.refuse('measuring/bad-parameters', parsed.problem)
    const names = Object.keys(parsed.value).sort()
    const problem = names.length === 0 ? 'no value is given' : valuesProblem(deviceParametersOf(used), parsed.value)
    if (problem !== undefined) return ctx.refuse('measuring/bad-parameters', problem)

    const before = calibrations.get(ctx.state, calibrationId(record))
    const oldValues = new Map(Object.entries(before?.values ?? {}))
    for (const name of names) demandRight(ctx, used, name, oldValues.has(name))
    const given = parsed.value as DeviceValues
    const values = { ...before?.values, ...given }
    if (Object.keys(values).length > STORED_VALUES_MAX)
      return ctx.refuse('measuring/bad-parameters', `an instrument holds at most ${STORED_VALUES_MAX} values`)

    const { organization, member } = ctx.caller
    const revision = (before?.revision ?? 0) + 1
    const { transaction: entry, height, timeMs } = ctx
    calibrations.set(ctx.state, calibrationId(record), { values, revision, entry, organization, height, timeMs })
    const changes = names.map((name) => ({ name, from: oldValues.get(name) ?? null, to: given[name] as number }))
    const facts = {
      ...{ software, version, instrument: record.instrument ?? null, organization, by: member, reason },
      ...{ changes, revision, previousChange: before?.entry ?? null },
    }
    const { counter } = log(ctx, system, 'measuring/calibrated', facts)
    return { system, entry, counter, revision, changes }
  },
})

export const system = defineQuery({
  summary: 'A measuring system, its device values, and the end of its event log.',
  args: object({ system: System }),
  refusals: ['measuring/unknown-system'],
  handler(ctx, { system: name }) {
    const record = systems.need(ctx, name, 'measuring/unknown-system')
    const calibration = calibrations.get(ctx.state, calibrationId(record)) ?? null
    return { ...record, log: logs.get(ctx.state, name) ?? null, calibration }
  },
})
