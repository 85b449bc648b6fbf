import { fromBase64, fromHex } from '../../../base/bytes.ts'
import {
  type Attested,
  attestationStatement,
  attestersNeeded,
  inputHashStatement,
} from '../../../metrology/rules/attestation.ts'
import { type Digest, LIMITS } from '../../../protocol/types/index.ts'
import type { Computed } from '../../../sealed/contracts/measuring/algorithms/algorithm.ts'
import { Count, Hash } from '../../engine/argument-types.ts'
import { defineMethod, type Json, type Method, type MethodContext } from '../../engine/contract.ts'
import { object, type Schema, type Static, Type } from '../../engine/type.ts'
import { GOVERNANCE, register, type ViewRecord, views } from '../../governance/model.ts'
import { SIGNATURE_COST } from '../../pki/model.ts'
import { type Evaluated, findingHash, findingWith, versionProblem } from '../algorithms/evaluation.ts'
import { canRun, ProgramResult } from '../files/keep.ts'
import { type Attestation, isProgram } from '../files/records.ts'
import { type SoftwareRecord, softwareVersions, systems } from '../records.ts'
import { Version } from '../software/propose.ts'
import { logMeasurement, operatedSystem, System } from '../systems/register.ts'
import * as before from './measure.ts'

/** The length of an Ed25519 signature in base64. */
const SIGNATURE_LENGTH = 88

/** Settings that organizations change by vote. */
export const Settings = object({
  /** The number of voters that must attest a program's result. It is clamped between f + 1 and the number of voters. */
  attestersMin: Type.Integer({ minimum: 1, maximum: LIMITS.replicasMax }),
})

export const signedResultOf = (result: Schema<Computed>) =>
  object({
    view: Count,
    result,
    signatures: Type.Array(
      object({ replica: Count, signature: Type.String({ minLength: SIGNATURE_LENGTH, maxLength: SIGNATURE_LENGTH }) }),
      { maxItems: LIMITS.replicasMax },
    ),
  })
const SignedResult = signedResultOf(ProgramResult)

/** Returns the view that orders this block. This is not always the newest view, which may start at a later height. */
function viewInForce(ctx: MethodContext): ViewRecord {
  const governance = ctx.other(GOVERNANCE)
  let view = views.expect(governance, register.get(governance).view)
  while (view.from > ctx.height) view = views.expect(governance, view.id - 1)
  return view
}

/**
 * Refuses a result unless enough voters signed it. Every submitted signature must be valid, even beyond the required
 * number, because the result lists all signers as attesters.
 */
export function verifyAttestation(
  ctx: MethodContext,
  measurement: Omit<Attested, 'network' | 'view' | 'result'>,
  { view: signedView, result, signatures }: Static<typeof SignedResult>,
): Attestation {
  const view = viewInForce(ctx)
  if (signedView !== view.id)
    return ctx.refuse('measuring/other-view', `the signatures are for view ${signedView}, but ${view.id} is in force`)
  const signers = new Set(signatures.map(({ replica }) => replica))
  if (signers.size < signatures.length) return ctx.refuse('measuring/not-attested', 'a replica signed twice')
  const needed = attestersNeeded(view.replicas.length, ctx.settings<Static<typeof Settings>>().attestersMin)
  if (signers.size < needed)
    return ctx.refuse('measuring/not-attested', `${signers.size} of ${needed} required voters signed`)
  const statement = attestationStatement({ ...measurement, network: ctx.network, view: view.id, result })
  const attesters = signatures.map(({ replica, signature }) => {
    const voter = view.replicas.find(({ id }) => id === replica)
    if (voter === undefined)
      return ctx.refuse('measuring/not-attested', `replica ${replica} does not vote in view ${view.id}`)
    const [key, bytes] = [fromHex(voter.consensusKey), fromBase64(signature)]
    if (key === undefined || bytes === undefined || !ctx.crypto.verifyEd25519(key, statement, bytes))
      return ctx.refuse('measuring/not-attested', `replica ${replica} did not sign this result`)
    return { replica, organization: voter.organization }
  })
  return { view: view.id, attesters: attesters.sort((a, b) => a.replica - b.replica) }
}

export function attestedFinding(
  ctx: MethodContext,
  used: SoftwareRecord,
  inputHash: Digest,
  result: Computed,
): Evaluated {
  const finding = findingWith(used, inputHash, result)
  return { finding, hash: findingHash(ctx.crypto, finding) }
}

export const measureAttested = defineMethod({
  summary: "Records a program's result that voters have attested, or an attempt with a version that is not in force.",
  args: object({
    system: System,
    version: Version,
    inputHash: Hash,
    signed: Type.Optional(before.Signed),
    attested: Type.Optional(SignedResult),
  }),
  roles: 'any',
  // Covers the instrument's signature and one signature per voter. Verifying a voter's signature costs about one unit.
  cost: SIGNATURE_COST + LIMITS.replicasMax,
  events: before.measureCode.events as readonly ('measuring/measured' | 'measuring/version-refused')[],
  refusals: [
    ...before.measureCode.refusals.filter((code) => code !== 'measuring/bad-input'),
    'measuring/not-attested',
    'measuring/other-view',
  ],
  handler(ctx, { system, version, inputHash, signed, attested }) {
    const record = operatedSystem(ctx, system)
    const origin = before.originOf(ctx, record, signed, (about) => inputHashStatement({ ...about, inputHash }))
    const isRunnable = (used: SoftwareRecord): boolean => canRun(ctx.state, used)
    const used = softwareVersions.get(ctx.state, [record.software, version])
    const attestationOf = (inForce: SoftwareRecord): Attestation => {
      if (!isProgram(inForce)) return ctx.refuse('measuring/other-method', `${version} is not a program`)
      if (attested === undefined) return ctx.refuse('measuring/not-attested', 'no voter signed')
      const { codeHash, parametersHash } = inForce
      const measurement = { system, version, counter: signed?.counter, codeHash, parametersHash, inputHash }
      return verifyAttestation(ctx, measurement, attested)
    }
    const isInForce = used !== undefined && versionProblem(used, ctx.height, isRunnable) === undefined
    const attestation = isInForce ? attestationOf(used) : null
    const compute = (inForce: SoftwareRecord): Evaluated =>
      attestedFinding(ctx, inForce, inputHash, attested?.result as Computed)
    const computer = { canRun: isRunnable, compute, inputHash }
    const result = logMeasurement(ctx, record, { version, inputs: {} }, computer, { ...origin, attestation })
    if (result.outcome === 'measured') before.useCounter(ctx, origin)
    return { ...result }
  },
})

/**
 * Wraps a measuring method from 1.1.0 so that it refuses programs. Otherwise it would log the attempt with the
 * misleading reason `code-changed`.
 */
export const refusingPrograms = <M extends Method<unknown, Json>>(method: M): M => ({
  ...method,
  handler(ctx, args: { readonly system: string; readonly version: string }) {
    const software = systems.get(ctx.state, args.system)?.software
    const used = software === undefined ? undefined : softwareVersions.get(ctx.state, [software, args.version])
    if (used !== undefined && isProgram(used))
      return ctx.refuse('measuring/other-method', `${args.version} is a program, so it needs measureAttested`)
    return method.handler(ctx, args as never)
  },
})
