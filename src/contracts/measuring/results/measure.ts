import { rawDataStatement } from '../../../metrology/rules/raw-data-statement.ts'
import { codeText } from '../../code/store.ts'
import type { Call } from '../../engine/call.ts'
import { type Ahead, defineMethod, type StateView, type TaskContext } from '../../engine/contract.ts'
import type { Refusing } from '../../engine/table.ts'
import { object, Type } from '../../engine/type.ts'
import { when } from '../../engine/version-table.ts'
import { SIGNATURE_COST } from '../../pki/model.ts'
import { evaluateMeasurement, evaluating, inputHash } from '../algorithms/evaluation.ts'
import { evaluateCode } from '../algorithms/run-code.ts'
import { INPUTS_LENGTH_MAX, parseObject, System, Version } from '../arguments.ts'
import { Inputs, type InputsOf } from '../schemas.ts'
import { isCode, isProgram, type SoftwareRecord, softwareVersions } from '../software/records.ts'
import { measuringKeys, systems } from '../systems/records.ts'
import type { Rules } from '../versions.ts'
import {
  checkAttempt,
  logRefusedVersion,
  logResult,
  MEASUREMENT_EVENTS,
  type Measurement,
  SYSTEM_REFUSALS,
} from './attempt.ts'
import { SIGNATURE_REFUSALS, Signed } from './origin.ts'

/** Measurements whose result every replica computes as part of the block. */

/** The cost of `measureCode`, which covers the algorithm's fuel and one signature check. */
const CODE_COST = 1_000

const REFUSALS = [...SYSTEM_REFUSALS, 'measuring/bad-input'] as const

type BuiltInMeasurement = Measurement & { readonly inputs: InputsOf }

/** Returns the version that a measurement names, or `undefined` if there is no such system or version. */
function versionOf(state: StateView, { system, version }: Measurement): SoftwareRecord | undefined {
  const software = systems.get(state, system)?.software
  return software === undefined ? undefined : softwareVersions.get(state, [software, version])
}

/** Refuses a program before anything else is checked, even one that is not in force. */
function refuseProgram(ctx: Refusing<'measuring/other-method'>, args: Measurement): void {
  const used = versionOf(ctx.state, args)
  if (used !== undefined && isProgram(used))
    ctx.refuse('measuring/other-method', `${args.version} is a program, so it needs measureAttested`)
}

const ahead: Ahead<BuiltInMeasurement> = {
  task: evaluateMeasurement,
  keys: ({ system }) => [measuringKeys.system(system)],
  input({ state }, args) {
    const used = versionOf(state, args)
    return used && evaluating(used)
  },
}

function measureBuiltIn(ctx: TaskContext, rules: Rules, args: BuiltInMeasurement) {
  const { inputs } = args
  if (rules.runsPrograms) refuseProgram(ctx, args)
  const attempt = checkAttempt(ctx, rules, args, (about) => rawDataStatement({ ...about, inputs }))
  if ('reason' in attempt) return logRefusedVersion(ctx, attempt, inputHash(ctx.crypto, inputs))
  const { used } = attempt
  if (isCode(used)) return ctx.refuse('measuring/other-method', `${used.version} is code, so it needs measureCode`)
  const evaluated = ctx.run(evaluateMeasurement, evaluating(used))
  if ('problem' in evaluated) return ctx.refuse('measuring/bad-input', evaluated.problem)
  return { ...logResult(ctx, rules, attempt, evaluated, {}) }
}

export const measure = (rules: Rules) =>
  defineMethod({
    summary: "Computes a result from a measuring system's raw data, using one version of its software.",
    args: object({ system: System, version: Version, inputs: Inputs }),
    roles: 'any',
    ahead,
    events: MEASUREMENT_EVENTS,
    refusals: [
      ...REFUSALS,
      ...when(rules.runsCode, 'measuring/other-method'),
      ...when(rules.checksOrigin, 'measuring/unsigned'),
      ...when(rules.guardsDeviceValues, 'measuring/not-calibrated'),
    ],
    handler: (ctx, args) => measureBuiltIn(ctx, rules, args),
  })

export const measureSigned = (rules: Rules) =>
  defineMethod({
    summary: "Computes a result with a built-in algorithm, from raw data signed by the system's instrument.",
    args: object({ system: System, version: Version, inputs: Inputs, signed: Signed }),
    roles: 'any',
    cost: SIGNATURE_COST + 1,
    ahead,
    events: MEASUREMENT_EVENTS,
    refusals: [
      ...REFUSALS,
      'measuring/other-method',
      ...SIGNATURE_REFUSALS,
      ...when(rules.guardsDeviceValues, 'measuring/not-calibrated'),
    ],
    handler: (ctx, args) => measureBuiltIn(ctx, rules, args),
  })

export const measureCode = (rules: Rules) =>
  defineMethod({
    summary: 'Computes a result with a custom algorithm. The raw data is a JSON object, encoded as a string.',
    args: object({
      system: System,
      version: Version,
      inputs: Type.String({ maxLength: INPUTS_LENGTH_MAX }),
      signed: Type.Optional(Signed),
    }),
    roles: 'any',
    cost: CODE_COST,
    runsCode: true,
    events: MEASUREMENT_EVENTS,
    refusals: [
      ...REFUSALS,
      'measuring/other-method',
      'measuring/unsigned',
      ...SIGNATURE_REFUSALS,
      ...when(rules.guardsDeviceValues, 'measuring/not-calibrated'),
    ],
    handler(ctx, args) {
      if (rules.runsPrograms) refuseProgram(ctx, args)
      const parsed = parseObject(args.inputs, 'the raw data')
      if ('problem' in parsed) return ctx.refuse('measuring/bad-input', parsed.problem)
      const inputs = parsed.value
      const attempt = checkAttempt(ctx, rules, args, (about) => rawDataStatement({ ...about, inputs }))
      if ('reason' in attempt) return logRefusedVersion(ctx, attempt, inputHash(ctx.crypto, inputs))
      const { used } = attempt
      if (!isCode(used))
        return ctx.refuse('measuring/other-method', `${used.version} is no code, so it needs measure or measureSigned`)
      const text = (): string => codeText(ctx.state, used.codeHash) as string
      const evaluated = evaluateCode(ctx.crypto, used, inputs, text, (fuel) => (ctx as unknown as Call).noteFuel(fuel))
      if ('problem' in evaluated) return ctx.refuse('measuring/bad-input', evaluated.problem)
      return { ...logResult(ctx, rules, attempt, evaluated, {}) }
    },
  })
