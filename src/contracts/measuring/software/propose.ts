import { codeFiles } from '../../code/store.ts'
import { Hash, Name } from '../../engine/argument-types.ts'
import { defineMethod } from '../../engine/contract.ts'
import type { Refusing } from '../../engine/table.ts'
import { object, Type } from '../../engine/type.ts'
import { fieldsIf } from '../../engine/version-table.ts'
import { ALGORITHMS } from '../algorithms/built-in.ts'
import { ProgramResult, Result } from '../algorithms/output.ts'
import {
  DeviceParameters,
  ParametersText,
  parseParameters,
  RetiredParameters,
  VECTORS_MAX,
  Version,
} from '../arguments.ts'
import { trackVersion } from '../calibration/correcting-versions.ts'
import { completeValuesProblem, declarationProblem } from '../calibration/device-values.ts'
import type { DeviceParameter, DeviceTestVector, DeviceValues, ProfiledRecord } from '../calibration/records.ts'
import { holdFiles } from '../files/drafts.ts'
import { KEEP_REFUSALS, keepCode, keepProgram, needComplete } from '../files/keep.ts'
import { Parameters } from '../schemas.ts'
import type { Rules } from '../versions.ts'
import { addVersion, PROPOSAL_REFUSALS, proposalResult, retireParameters, TERMS } from './add-version.ts'
import {
  CODE_PREFIX,
  NEWEST_PROFILE,
  PROGRAM_PREFIX,
  type ProgramRecord,
  softwareVersions,
  type TestVector,
} from './records.ts'

/** Proposals, one method for each kind of algorithm. */

const RETIRING = 'It may ignore stored values only of its `retiredParameters`.'
const EVENTS = ['measuring/proposed', 'measuring/approved'] as const

const BuiltInProposal = object({
  software: Name,
  version: Version,
  algorithm: Name,
  codeHash: Hash,
  parameters: Parameters,
  ...TERMS,
  retiredParameters: Type.Optional(RetiredParameters),
})

export const propose = (rules: Rules) =>
  defineMethod({
    summary: `Proposes a version of legally relevant software: a built-in algorithm and its parameters. ${RETIRING}`,
    args: BuiltInProposal,
    roles: ['manufacturer'],
    signed: true,
    events: EVENTS,
    refusals: ['measuring/unknown-algorithm', 'measuring/other-code', 'measuring/bad-parameters', ...PROPOSAL_REFUSALS],
    handler(ctx, args) {
      const { algorithm, codeHash, parameters } = args
      const shipped = ALGORITHMS.get(algorithm)
      if (shipped === undefined) {
        return ctx.refuse('measuring/unknown-algorithm', `expected one of ${[...ALGORITHMS.keys()].join(', ')}`)
      }
      if (shipped.codeHash !== codeHash) {
        return ctx.refuse('measuring/other-code', `the code of ${algorithm} has the hash ${shipped.codeHash}`)
      }
      const problem = shipped.parametersProblem(parameters)
      if (problem !== undefined) return ctx.refuse('measuring/bad-parameters', problem)
      const record = addVersion(ctx, args)
      retireParameters(ctx, record, args.retiredParameters)
      return proposalResult(ctx, rules, record, args.retiredParameters)
    },
  })

const CodeProposal = object({
  software: Name,
  version: Version,
  codeHash: Hash,
  parameters: ParametersText,
  ...TERMS,
  retiredParameters: Type.Optional(RetiredParameters),
})

export const proposeCode = (rules: Rules) =>
  defineMethod({
    summary: `Proposes a version whose algorithm is an uploaded code file. Its parameters are a JSON object, encoded as a string. ${RETIRING}`,
    args: CodeProposal,
    roles: ['manufacturer'],
    signed: true,
    cost: 10,
    events: EVENTS,
    refusals: [...KEEP_REFUSALS, 'measuring/bad-parameters', ...PROPOSAL_REFUSALS],
    handler(ctx, args) {
      const { name } = codeFiles.need(ctx, args.codeHash, 'measuring/unknown-code')
      const parameters = parseParameters(ctx, args.parameters, 'the parameters')
      const record = addVersion(ctx, { ...args, algorithm: CODE_PREFIX + name, parameters })
      keepCode(ctx, record)
      retireParameters(ctx, record, args.retiredParameters)
      return proposalResult(ctx, rules, record, args.retiredParameters)
    },
  })

const testVector = (rules: Rules) => {
  const fields = { rawData: Hash, result: rules.hasProfiles ? ProgramResult : Result }
  return object({ ...fields, ...fieldsIf(rules.appliesDeviceValues, { deviceValues: Type.Optional(ParametersText) }) })
}

export const proposeProgram = (rules: Rules) =>
  defineMethod({
    summary: `Proposes a version whose algorithm is an uploaded program, with its profile, device parameters, test vectors and the hash of its source archive. ${RETIRING}`,
    args: object({
      software: Name,
      version: Version,
      codeHash: Hash,
      parameters: ParametersText,
      sourceHash: Hash,
      vectors: Type.Array(testVector(rules), { minItems: 1, maxItems: VECTORS_MAX }),
      ...TERMS,
      profile: Type.Optional(Type.Literal(NEWEST_PROFILE)),
      deviceParameters: Type.Optional(DeviceParameters),
      retiredParameters: Type.Optional(RetiredParameters),
    }),
    roles: ['manufacturer'],
    signed: true,
    cost: rules.hasProfiles ? 100 : 10,
    events: EVENTS,
    refusals: [...KEEP_REFUSALS, 'measuring/bad-file', 'measuring/bad-parameters', ...PROPOSAL_REFUSALS],
    handler(ctx, args) {
      const { software, version, codeHash, sourceHash, vectors, profile, deviceParameters = [] } = args
      const { kind } = needComplete(ctx, ctx.caller.organization, codeHash)
      if (kind === null)
        return ctx.refuse('measuring/bad-file', `${codeHash} is neither WebAssembly nor a built algorithm`)
      const parameters = parseParameters(ctx, args.parameters, 'the parameters')
      const added = addVersion(ctx, { ...args, algorithm: PROGRAM_PREFIX + kind, parameters })
      // This write is replaced below, but it makes an oversized proposal fail before any of the following refusals.
      const program: ProgramRecord = { ...added, sourceHash, vectors }
      softwareVersions.set(ctx.state, [software, version], program)
      keepProgram(ctx, program)

      const problem = declarationProblem(deviceParameters, parameters)
      if (problem !== undefined) return ctx.refuse('measuring/bad-parameters', problem)
      const record: ProfiledRecord = {
        ...program,
        vectors: vectors.map((vector) => parseVector(ctx, deviceParameters, vector)),
        ...(profile === undefined ? {} : { profile }),
        ...(deviceParameters.length === 0 ? {} : { deviceParameters }),
      }
      softwareVersions.set(ctx.state, [software, version], record)
      if (rules.holdsPendingFiles) holdFiles(ctx, record)
      if (rules.guardsDeviceValues) trackVersion(ctx, record)
      retireParameters(ctx, record, args.retiredParameters)
      return {
        ...proposalResult(ctx, rules, record, args.retiredParameters),
        sourceHash,
        ...fieldsIf(rules.hasProfiles, { profile: profile ?? null }),
        ...fieldsIf(rules.appliesDeviceValues, { deviceParameters }),
      }
    },
  })

/** Parses a test vector's device values. Refuses the call unless each declared parameter has a valid one. */
function parseVector(
  ctx: Refusing<'measuring/bad-parameters'>,
  declared: readonly DeviceParameter[],
  { deviceValues = '{}', ...vector }: TestVector & { readonly deviceValues?: string },
): DeviceTestVector {
  const values = parseParameters(ctx, deviceValues, 'the device values of a test vector')
  const problem = completeValuesProblem(declared, values)
  if (problem !== undefined) return ctx.refuse('measuring/bad-parameters', `in a test vector, ${problem}`)
  return declared.length === 0 ? vector : { ...vector, deviceValues: values as DeviceValues }
}
