import { fromBase64, fromHex } from '../../../base/bytes.ts'
import {
  type Attested,
  attestationStatement,
  attestersNeeded,
  inputHashStatement,
} from '../../../metrology/rules/attestation.ts'
import { LIMITS } from '../../../protocol/types/index.ts'
import { Count, Hash } from '../../engine/argument-types.ts'
import { defineMethod, type Json, type MethodContext } from '../../engine/contract.ts'
import { parametersHash } from '../../engine/settings.ts'
import { object, type Static, Type } from '../../engine/type.ts'
import { fieldsIf, when } from '../../engine/version-table.ts'
import { GOVERNANCE, register, type ViewRecord, views } from '../../governance/model.ts'
import { SIGNATURE_COST } from '../../pki/model.ts'
import { findingHash, findingWith } from '../algorithms/evaluation.ts'
import { ProgramResult, Result } from '../algorithms/output.ts'
import { System, Version } from '../arguments.ts'
import { calibrationFor, mergedParameters } from '../calibration/device-values.ts'
import type { Calibration } from '../calibration/records.ts'
import { calibrationAt } from '../calibration/revisions.ts'
import type { Settings } from '../settings.ts'
import { isProgram } from '../software/records.ts'
import type { Rules } from '../versions.ts'
import {
  type Attempt,
  checkAttempt,
  logRefusedVersion,
  logResult,
  MEASUREMENT_EVENTS,
  SYSTEM_REFUSALS,
} from './attempt.ts'
import { SIGNATURE_REFUSALS, Signed } from './origin.ts'
import type { Attestation } from './records.ts'

/** Results of programs, which voters compute outside consensus and sign. */

/** The length of an Ed25519 signature in base64. */
const SIGNATURE_LENGTH = 88

const Signatures = Type.Array(
  object({ replica: Count, signature: Type.String({ minLength: SIGNATURE_LENGTH, maxLength: SIGNATURE_LENGTH }) }),
  { maxItems: LIMITS.replicasMax },
)
const signedResult = (rules: Rules) =>
  object({ view: Count, result: rules.hasProfiles ? ProgramResult : Result, signatures: Signatures })

export const measureAttested = (rules: Rules) =>
  defineMethod({
    summary: "Records a program's result that voters have attested, or an attempt with a version that is not in force.",
    args: object({
      system: System,
      version: Version,
      inputHash: Hash,
      signed: Type.Optional(Signed),
      attested: Type.Optional(signedResult(rules)),
    }),
    roles: 'any',
    // Covers the instrument's signature and one signature per voter. Verifying a voter's signature costs about one unit.
    cost: SIGNATURE_COST + LIMITS.replicasMax,
    events: MEASUREMENT_EVENTS,
    refusals: [
      ...SYSTEM_REFUSALS,
      'measuring/other-method',
      'measuring/unsigned',
      ...SIGNATURE_REFUSALS,
      'measuring/not-attested',
      'measuring/other-view',
      ...when(rules.appliesDeviceValues, 'measuring/not-calibrated'),
    ],
    handler(ctx, args) {
      const { system, version, inputHash, signed, attested } = args
      const attempt = checkAttempt(ctx, rules, args, (about) => inputHashStatement({ ...about, inputHash }))
      if ('reason' in attempt) return logRefusedVersion(ctx, attempt, inputHash)
      const { used } = attempt
      if (!isProgram(used)) return ctx.refuse('measuring/other-method', `${version} is not a program`)
      const calibration = rules.appliesDeviceValues ? calibrationOf(ctx, rules, attempt) : null
      if (attested === undefined) return ctx.refuse('measuring/not-attested', 'no voter signed')

      // The voters sign the hash of the merged parameters, so their signatures also cover the device values.
      const hash = parametersHash(ctx.crypto, mergedParameters(used.parameters, calibration?.values) as Json)
      const run = { codeHash: used.codeHash, parametersHash: hash, inputHash }
      const verified = verifyAttestation(ctx, { system, version, counter: signed?.counter, ...run }, attested)
      const attestation = rules.checksIndependence ? withIndependence(ctx, attempt, verified) : verified

      const finding = findingWith({ ...used, parametersHash: hash }, inputHash, attested.result)
      // The published type of the result allows `null`, although every result has an attestation.
      const more = {
        attestation: attestation as Attestation | null,
        ...fieldsIf(rules.appliesDeviceValues, { calibration }),
      }
      return { ...logResult(ctx, rules, attempt, { finding, hash: findingHash(ctx.crypto, finding) }, more) }
    },
  })

/** Returns the device values for the raw data, or `null` if the version declares no device parameters. */
function calibrationOf(ctx: MethodContext, rules: Rules, { system, used, origin }: Attempt): Calibration | null {
  const found = rules.keepsTimelines
    ? calibrationAt(ctx.state, system, used, origin.signed?.counter)
    : calibrationFor(ctx.state, system, used)
  return found !== null && 'problem' in found ? ctx.refuse('measuring/not-calibrated', found.problem) : found
}

/** Notes whether an attester is independent. Refuses the call if none is, and the settings require one. */
function withIndependence(ctx: MethodContext, { system, used }: Attempt, attestation: Attestation): Attestation {
  const parties = [system.operator, used.organization]
  const independent = attestation.attesters.some(({ organization }) => !parties.includes(organization))
  if (!independent && ctx.settings<Settings>().independentAttester === true)
    return ctx.refuse(
      'measuring/not-attested',
      'the network demands a voter of neither the operator nor the manufacturer',
    )
  return { ...attestation, independent }
}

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
function verifyAttestation(
  ctx: MethodContext,
  measurement: Omit<Attested, 'network' | 'view' | 'result'>,
  { view: signedView, result, signatures }: Static<ReturnType<typeof signedResult>>,
): Attestation {
  const view = viewInForce(ctx)
  if (signedView !== view.id)
    return ctx.refuse('measuring/other-view', `the signatures are for view ${signedView}, but ${view.id} is in force`)
  const signers = new Set(signatures.map(({ replica }) => replica))
  if (signers.size < signatures.length) return ctx.refuse('measuring/not-attested', 'a replica signed twice')
  const needed = attestersNeeded(view.replicas.length, ctx.settings<Settings>().attestersMin)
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
