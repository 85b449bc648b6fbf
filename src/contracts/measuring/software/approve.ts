import { Hash, Name } from '../../engine/argument-types.ts'
import { encodeCanonical } from '../../engine/canonical.ts'
import { defineMethod, type MethodContext } from '../../engine/contract.ts'
import { object, Type } from '../../engine/type.ts'
import { ProgramResult } from '../algorithms/output.ts'
import { parseObject } from '../algorithms/run-code.ts'
import { completeValuesProblem } from '../calibration/device-values.ts'
import {
  type DeviceParameter,
  type DeviceTestVector,
  type DeviceValues,
  deviceParametersOf,
  NEWEST_PROFILE,
  type ProfiledRecord,
} from '../calibration/records.ts'
import { holdFiles } from '../files/drafts.ts'
import * as before from '../files/keep.ts'
import { softwareVersions } from '../records.ts'
import { ParametersText } from '../v1-1/software.ts'
import { Version, withdraw as withdrawAny } from './propose.ts'

/**
 * Maximum number of device parameters that a software version can declare.
 * @limit parameters. Beyond the limit: `runtime/invalid-arguments`
 */
const DEVICE_PARAMETERS_MAX = 64

const Value = Type.Integer({ minimum: -Number.MAX_SAFE_INTEGER, maximum: Number.MAX_SAFE_INTEGER })

export const DeviceParameters = Type.Array(
  object({
    name: Type.String({ minLength: 1, maxLength: 64, pattern: '^[A-Za-z][A-Za-z0-9_-]*$' }),
    minimum: Value,
    maximum: Value,
  }),
  { minItems: 1, maxItems: DEVICE_PARAMETERS_MAX },
)

/** Returns why the declared device parameters are invalid or clash with the version's parameters, or `undefined`. */
export function declarationProblem(declared: readonly DeviceParameter[], parameters: object): string | undefined {
  for (const [at, { name, minimum, maximum }] of declared.entries()) {
    if (minimum > maximum) return `the minimum of ${name} is above its maximum`
    if (declared.findIndex((other) => other.name === name) < at) return `${name} is declared twice`
    if (Object.hasOwn(parameters, name)) return `${name} is both a parameter and a device parameter`
  }
  return undefined
}

function valuesOfVector(
  ctx: MethodContext<'measuring/bad-parameters', never>,
  declared: readonly DeviceParameter[],
  text = '{}',
): Pick<DeviceTestVector, 'deviceValues'> {
  const parsed = parseObject(text, 'the device values of a test vector')
  if ('problem' in parsed) return ctx.refuse('measuring/bad-parameters', parsed.problem)
  const problem = completeValuesProblem(declared, parsed.value)
  if (problem !== undefined) return ctx.refuse('measuring/bad-parameters', `in a test vector, ${problem}`)
  return declared.length === 0 ? {} : { deviceValues: parsed.value as DeviceValues }
}

export const proposeProgram = defineMethod({
  summary:
    'Proposes a version whose algorithm is an uploaded program, with its profile, device parameters, test vectors and the hash of its source archive.',
  args: object({
    ...before.PROGRAM_PROPOSAL,
    vectors: Type.Array(object({ rawData: Hash, result: ProgramResult, deviceValues: Type.Optional(ParametersText) }), {
      minItems: 1,
      maxItems: before.VECTORS_MAX,
    }),
    profile: Type.Optional(Type.Literal(NEWEST_PROFILE)),
    deviceParameters: Type.Optional(DeviceParameters),
  }),
  roles: ['manufacturer'],
  signed: true,
  cost: 100,
  events: ['measuring/proposed', 'measuring/approved'],
  refusals: before.proposeProgram.refusals,
  handler(ctx, { profile, deviceParameters, ...args }) {
    const result = before.proposeProgram.handler(ctx, args as never)
    const id: [string, string] = [args.software, args.version]
    const proposed = softwareVersions.expect(ctx.state, id) as ProfiledRecord
    const declared = deviceParameters ?? []
    const problem = declarationProblem(declared, proposed.parameters)
    if (problem !== undefined) return ctx.refuse('measuring/bad-parameters', problem)
    const record: ProfiledRecord = {
      ...proposed,
      vectors: args.vectors.map(({ deviceValues, ...vector }) => ({
        ...vector,
        ...valuesOfVector(ctx, declared, deviceValues),
      })),
      ...(profile === undefined ? {} : { profile }),
      ...(deviceParameters === undefined ? {} : { deviceParameters }),
    }
    softwareVersions.set(ctx.state, id, record)
    holdFiles(ctx, record)
    // Repeat these fields in the result, because the exported SQL tables are built from receipts and cannot read the
    // state.
    return { ...result, profile: profile ?? null, deviceParameters: declared }
  },
})

export const approve = defineMethod({
  summary:
    "Approves a version on behalf of the caller's organization, citing the hashes and device parameters it examined.",
  args: object({
    software: Name,
    version: Version,
    codeHash: Hash,
    parametersHash: Hash,
    deviceParameters: Type.Optional(DeviceParameters),
  }),
  roles: before.approve.roles,
  signed: true,
  events: ['measuring/vote', 'measuring/approved'],
  refusals: before.approve.refusals,
  handler(ctx, { deviceParameters = [], ...args }) {
    const result = before.approve.handler(ctx, args as never)
    const declared = deviceParametersOf(softwareVersions.expect(ctx.state, [args.software, args.version]))
    // The approval must cite the ranges, so that an older tool cannot approve ranges that it never displayed.
    if (encodeCanonical(deviceParameters) !== encodeCanonical(declared))
      return ctx.refuse(
        'measuring/other-parameters',
        `the approval does not cite the ${declared.length} device parameters of the version`,
      )
    return result
  },
})

export const withdraw: typeof withdrawAny = {
  ...withdrawAny,
  summary: `${withdrawAny.summary} A manufacturer can withdraw its own pending proposal.`,
  roles: ['notified-body', 'nmi', 'manufacturer'],
  refusals: [...withdrawAny.refusals, 'measuring/not-maker', 'measuring/already-approved'],
  handler(ctx, args: { readonly software: string; readonly version: string }) {
    const { organization, roles } = ctx.caller
    if (roles.includes('notified-body') || roles.includes('nmi')) return withdrawAny.handler(ctx, args as never)
    const record = softwareVersions.need(ctx, [args.software, args.version], 'measuring/unknown-version')
    if (record.organization !== organization)
      return ctx.refuse('measuring/not-maker', `${record.organization} proposed it`)
    if (record.approved !== null)
      return ctx.refuse('measuring/already-approved', 'only a notified body or an NMI can withdraw an approved version')
    return withdrawAny.handler(ctx, args as never)
  },
}
