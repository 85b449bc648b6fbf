import { defineMethod, defineQuery, type Json, type MethodContext } from '../../engine/contract.ts'
import { type ObjectOf, object, Type } from '../../engine/type.ts'
import { versionProblem } from '../algorithms/evaluation.ts'
import { parseObject } from '../algorithms/run-code.ts'
import { logs, type SoftwareRecord, type SystemRecord, softwareVersions, systems } from '../records.ts'
import { Version } from '../software/propose.ts'
import { log, System } from '../systems/register.ts'
import { ParametersText } from '../v1-1/software.ts'
import { valuesProblem } from './device-values.ts'
import {
  type CalibrationRecord,
  calibrationId,
  calibrations,
  type DeviceValues,
  deviceParametersOf,
} from './records.ts'

/**
 * Maximum number of device values per instrument and software, counted across all versions of that software.
 * @limit values. Beyond the limit: `measuring/bad-parameters`
 */
const STORED_VALUES_MAX = 256

const RECALIBRATING_ROLES = ['notified-body', 'nmi', 'surveillance'] as const

/**
 * Refuses the call unless the caller may set this parameter. Only the manufacturer can set the first value. After that
 * the parameter is sealed: only another organization with one of the `RECALIBRATING_ROLES` can change it.
 */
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

export const CALIBRATION = {
  system: System,
  version: Version,
  values: ParametersText,
  reason: Type.String({ minLength: 1, maxLength: 256 }),
}

export const CALIBRATION_REFUSALS = [
  'measuring/unknown-system',
  'measuring/retired',
  'measuring/unknown-version',
  'measuring/bad-parameters',
  'measuring/sealed',
] as const

/** A calibration that has passed the checks of 1.3.0, and is about to be stored. */
export interface CheckedCalibration {
  readonly system: SystemRecord
  readonly used: SoftwareRecord
  /** The stored values before this calibration, or `undefined` if there are none. */
  readonly before: CalibrationRecord | undefined
  /** The values that this call sets, without the stored values that it leaves unchanged. */
  readonly given: DeviceValues
  readonly revision: number
}

/**
 * Checks, stores and logs a calibration.
 * @param extend applies a later version's rules, and returns further fields for the record, the event and the result
 */
export function storeCalibration<M extends { readonly [key: string]: Json }>(
  ctx: MethodContext<(typeof CALIBRATION_REFUSALS)[number], 'measuring/calibrated'>,
  { system, version, values: text, reason }: ObjectOf<typeof CALIBRATION>,
  extend: (calibration: CheckedCalibration) => M,
) {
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
  const more = extend({ system: record, used, before, given, revision })
  calibrations.set(ctx.state, calibrationId(record), { values, revision, entry, organization, height, timeMs, ...more })
  const changes = names.map((name) => ({ name, from: oldValues.get(name) ?? null, to: given[name] as number }))
  const facts = {
    ...{ software, version, instrument: record.instrument ?? null, organization, by: member, reason },
    ...{ changes, revision, previousChange: before?.entry ?? null },
  }
  const { counter } = log(ctx, system, 'measuring/calibrated', { ...facts, ...more })
  return { system, entry, counter, revision, changes, ...more }
}

export const calibrate = defineMethod({
  summary:
    "Sets device values of a system's instrument, within the ranges of an approved version. The values are a JSON object, encoded as a string.",
  args: object(CALIBRATION),
  roles: ['manufacturer', ...RECALIBRATING_ROLES],
  signed: true,
  cost: 10,
  events: ['measuring/calibrated'],
  refusals: CALIBRATION_REFUSALS,
  handler: (ctx, args) => storeCalibration(ctx, args, () => ({})),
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
