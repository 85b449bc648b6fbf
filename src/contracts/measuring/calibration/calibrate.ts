import { defineMethod, type MethodContext } from '../../engine/contract.ts'
import { object, Type } from '../../engine/type.ts'
import { when } from '../../engine/version-table.ts'
import { Counter } from '../../pki/model.ts'
import { versionProblem } from '../algorithms/evaluation.ts'
import { ParametersText, parseParameters, Reason, System, Version } from '../arguments.ts'
import { lastCounters } from '../results/records.ts'
import { type SoftwareRecord, softwareVersions } from '../software/records.ts'
import { log } from '../systems/log.ts'
import { hasOperated } from '../systems/operators.ts'
import { type SystemRecord, systems } from '../systems/records.ts'
import type { Rules } from '../versions.ts'
import { isApplied, trackVersion } from './correcting-versions.ts'
import { valuesProblem } from './device-values.ts'
import { preparedFor } from './ignored-values.ts'
import { calibrationId, calibrations, type DeviceValues, deviceParametersOf } from './records.ts'
import { addRevision, currentSinceCounter } from './revisions.ts'

/**
 * Maximum number of device values per instrument and software, counted across all versions of that software.
 * @limit values. Beyond the limit: `measuring/bad-parameters`
 */
const STORED_VALUES_MAX = 256

const RECALIBRATING_ROLES = ['notified-body', 'nmi', 'surveillance'] as const

const CalibrationArguments = object({
  system: System,
  version: Version,
  values: ParametersText,
  reason: Reason,
  fromCounter: Type.Optional(Counter),
})

export const calibrate = (rules: Rules) =>
  defineMethod({
    summary:
      "Sets device values of a system's instrument, within the ranges of an approved version. The values are a JSON object, encoded as a string. Changing an instrument's values requires `fromCounter`, its first counter with the new ones.",
    args: CalibrationArguments,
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
      ...when(rules.keepsTimelines, 'measuring/no-instrument'),
      ...when(rules.needsFromCounter, 'measuring/no-counter'),
    ],
    handler(ctx, { system: name, version, values: text, reason, fromCounter: stated }) {
      const { transaction: entry, height, timeMs } = ctx
      const { organization, member } = ctx.caller
      const system = systems.need(ctx, name, 'measuring/unknown-system')
      if (system.retired !== null) return ctx.refuse('measuring/retired', system.retired.reason)
      const { software, instrument = null } = system
      const used = softwareVersions.need(ctx, [software, version], 'measuring/unknown-version')
      const given = parseValues(ctx, used, text)
      const names = Object.keys(given).sort()

      const before = calibrations.get(ctx.state, calibrationId(system))
      const oldValues = new Map(Object.entries(before?.values ?? {}))
      for (const parameter of names) demandRight(ctx, used, parameter, oldValues.has(parameter))
      const values = { ...before?.values, ...given }
      if (Object.keys(values).length > STORED_VALUES_MAX)
        return ctx.refuse('measuring/bad-parameters', `an instrument holds at most ${STORED_VALUES_MAX} values`)
      // The manufacturer can only set first values, and anyone else can only change values.
      const isChange = organization !== used.organization
      // Former operators count too. Otherwise an operator could transfer the instrument, change the values, and take it
      // back.
      if (rules.guardsDeviceValues && isChange && hasOperated(ctx.other('pki'), system, organization))
        return ctx.refuse('measuring/sealed', `${organization} operates or has operated ${instrument ?? name}`)

      const revision = (before?.revision ?? 0) + 1
      const fromCounter = rules.keepsTimelines ? firstCounter(ctx, system, isChange, stated) : undefined
      if (fromCounter !== undefined)
        addRevision(ctx.state, system, before, given, { revision, entry, organization, fromCounter })
      if (rules.guardsDeviceValues) trackVersion(ctx, used)
      const dated: { readonly fromCounter?: number } = fromCounter === undefined ? {} : { fromCounter }
      const record = { values, revision, entry, organization, height, timeMs, ...dated }
      calibrations.set(ctx.state, calibrationId(system), record)
      const changes = names.map((it) => ({ name: it, from: oldValues.get(it) ?? null, to: given[it] as number }))
      const facts = { software, version, instrument, organization, by: member, reason, changes, revision, ...dated }
      const { counter } = log(ctx, name, 'measuring/calibrated', { ...facts, previousChange: before?.entry ?? null })

      // The ledger cannot tell how much raw data from before the adjustment the operator has not submitted yet.
      if (rules.needsFromCounter && instrument !== null && isChange && stated === undefined)
        return ctx.refuse(
          'measuring/no-counter',
          `read the next counter off ${instrument}, and pass it as fromCounter or with --from-counter`,
        )
      if (rules.retiresParameters && !isChange) notePrepared(ctx, system, used, names)
      return { system: name, entry, counter, revision, changes, ...dated }
    },
  })

/** Parses the values of a calibration. Refuses the call unless the version's ranges apply, and permit them. */
function parseValues(
  ctx: MethodContext<'measuring/bad-parameters', never>,
  used: SoftwareRecord,
  text: string,
): DeviceValues {
  // Instruments can be prepared for a version before its first allowed height.
  const status = versionProblem(used, Math.max(ctx.height, used.allowedFrom), () => true)
  if (status !== undefined)
    return ctx.refuse('measuring/bad-parameters', `the ranges of ${used.version} do not apply: ${status}`)
  const values = parseParameters(ctx, text, 'the values')
  const isEmpty = Object.keys(values).length === 0
  const problem = isEmpty ? 'no value is given' : valuesProblem(deviceParametersOf(used), values)
  return problem === undefined ? (values as DeviceValues) : ctx.refuse('measuring/bad-parameters', problem)
}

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

/** Returns the first counter to which a calibration applies. */
function firstCounter(
  ctx: MethodContext<'measuring/bad-parameters' | 'measuring/no-instrument', never>,
  system: SystemRecord,
  isChange: boolean,
  stated: number | undefined,
): number {
  if (stated !== undefined && system.instrument === undefined)
    return ctx.refuse('measuring/no-instrument', `${system.system} names no instrument, so it has no counters`)
  if (stated !== undefined && !isChange)
    return ctx.refuse('measuring/bad-parameters', 'first values apply to every counter')
  if (system.instrument === undefined || !isChange) return 0
  if (stated !== undefined) return stated
  const highest = lastCounters.get(ctx.state, system.instrument)
  const firstUnrecorded = highest === undefined ? 0 : Math.min(highest + 1, Number.MAX_SAFE_INTEGER)
  // Do not start below the counter from which the previous calibration applies. Raw data with a lower counter predates
  // that calibration, and so this one too, even if it has not been recorded yet.
  return Math.max(firstUnrecorded, currentSinceCounter(ctx.state, system))
}

/** Notes the first values that are meant only for a version that is not in force yet. */
function notePrepared(
  { state, height }: Pick<MethodContext, 'state' | 'height'>,
  system: SystemRecord,
  { software, version, allowedFrom }: SoftwareRecord,
  names: readonly string[],
): void {
  if (allowedFrom <= height) return
  for (const name of names) {
    if (!isApplied(state, software, name, height)) preparedFor.set(state, [...calibrationId(system), name], version)
  }
}
