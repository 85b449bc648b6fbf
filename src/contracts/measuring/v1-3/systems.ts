import { inputHashStatement } from '../../../metrology/rules/attestation.ts'
import { LIMITS } from '../../../protocol/types/index.ts'
import { Hash } from '../../engine/argument-types.ts'
import { defineMethod, type Json, type MethodContext, type StateView, type TaskContext } from '../../engine/contract.ts'
import { parametersHash } from '../../engine/settings.ts'
import { object, type Static, Type } from '../../engine/type.ts'
import { SIGNATURE_COST } from '../../pki/model.ts'
import type { Computed } from '../algorithms/built-in.ts'
import { versionProblem } from '../algorithms/evaluation.ts'
import { ProgramResult } from '../algorithms/output.ts'
import { calibrationFor, mergedParameters } from '../calibration/device-values.ts'
import type { Calibration } from '../calibration/records.ts'
import { canRun } from '../files/keep.ts'
import { type Attestation, isProgram } from '../files/records.ts'
import { type SoftwareRecord, type SystemRecord, softwareVersions } from '../records.ts'
import * as before from '../results/attested.ts'
import { COUNTERS_IN_WINDOW } from '../results/counters.ts'
import * as signing from '../results/measure.ts'
import { Version } from '../software/propose.ts'
import { logMeasurement, operatedSystem, System } from '../systems/register.ts'

/** Settings that organizations change by vote. */
export const Settings = object({
  attestersMin: Type.Integer({ minimum: 1, maximum: LIMITS.replicasMax }),
  /** Whether at least one attester must belong to an organization other than the operator and the manufacturer. */
  independentAttester: Type.Optional(Type.Boolean()),
})

const RULES: signing.MeasurementRules = { counters: COUNTERS_IN_WINDOW }

export const measureSigned: typeof signing.measureSigned = before.refusingPrograms({
  ...signing.measureSigned,
  handler: (ctx, args) => signing.measureShipped(ctx as TaskContext, args, RULES),
})

export const measureCode: typeof signing.measureCode = before.refusingPrograms({
  ...signing.measureCode,
  handler: (ctx, args) => signing.measureWithCode(ctx, args, RULES),
})

const Measurement = object({
  system: System,
  version: Version,
  inputHash: Hash,
  signed: Type.Optional(signing.Signed),
  attested: Type.Optional(before.signedResultOf(ProgramResult)),
})

/** The rules for a program's result that differ between versions of the contract. */
export interface ProgramRules extends signing.MeasurementRules {
  /**
   * Returns the device values that apply to raw data with this counter. `counter` is `undefined` for unsigned raw data.
   */
  readonly calibrationFor: (
    state: StateView,
    system: SystemRecord,
    used: SoftwareRecord,
    counter: number | undefined,
  ) => ReturnType<typeof calibrationFor>
}

interface Verified {
  /** The version, with the hash of the parameters that the program received. */
  readonly run: SoftwareRecord
  readonly attestation: Attestation
  readonly calibration: Calibration | null
}

/**
 * Verifies the attestation of a program's result. The voters sign the hash of the merged parameters, so their
 * signatures also cover the device values that apply to this measurement.
 */
function verifyRun(
  ctx: MethodContext,
  record: SystemRecord,
  used: SoftwareRecord,
  args: Static<typeof Measurement>,
  rules: ProgramRules,
): Verified {
  const { system, version, inputHash, signed, attested } = args
  if (!isProgram(used)) return ctx.refuse('measuring/other-method', `${version} is not a program`)
  const calibration = rules.calibrationFor(ctx.state, record, used, signed?.counter)
  if (calibration !== null && 'problem' in calibration)
    return ctx.refuse('measuring/not-calibrated', calibration.problem)
  if (attested === undefined) return ctx.refuse('measuring/not-attested', 'no voter signed')
  const hash = parametersHash(ctx.crypto, mergedParameters(used.parameters, calibration?.values) as Json)
  const measurement = {
    system,
    version,
    counter: signed?.counter,
    codeHash: used.codeHash,
    parametersHash: hash,
    inputHash,
  }
  const attestation = before.verifyAttestation(ctx, measurement, attested)
  const parties = [record.operator, used.organization]
  const independent = attestation.attesters.some(({ organization }) => !parties.includes(organization))
  if (!independent && ctx.settings<Static<typeof Settings>>().independentAttester === true)
    return ctx.refuse(
      'measuring/not-attested',
      'the network demands a voter of neither the operator nor the manufacturer',
    )
  return { run: { ...used, parametersHash: hash }, attestation: { ...attestation, independent }, calibration }
}

export function recordAttested(ctx: MethodContext, args: Static<typeof Measurement>, rules: ProgramRules) {
  const { system, version, inputHash, signed, attested } = args
  const record = operatedSystem(ctx, system)
  const statementOf: signing.StatementOf = (about) => inputHashStatement({ ...about, inputHash })
  const stated = signing.originOf(ctx, record, signed, statementOf, rules.counters)
  const origin = rules.examine?.(ctx, record, version, stated) ?? stated
  const isRunnable = (used: SoftwareRecord): boolean => canRun(ctx.state, used)
  const used = softwareVersions.get(ctx.state, [record.software, version])
  const isInForce = used !== undefined && versionProblem(used, ctx.height, isRunnable) === undefined
  const verified = isInForce ? verifyRun(ctx, record, used, args, rules) : undefined
  const compute = () => before.attestedFinding(ctx, (verified as Verified).run, inputHash, attested?.result as Computed)
  const facts = { ...origin, attestation: verified?.attestation ?? null, calibration: verified?.calibration ?? null }
  const result = logMeasurement(ctx, record, { version, inputs: {} }, { canRun: isRunnable, compute, inputHash }, facts)
  if (result.outcome === 'measured') signing.useCounter(ctx, origin, rules.counters)
  return { ...result }
}

export const measureAttested = defineMethod({
  summary: before.measureAttested.summary,
  args: Measurement,
  roles: 'any',
  cost: SIGNATURE_COST + LIMITS.replicasMax,
  events: ['measuring/measured', 'measuring/version-refused'],
  refusals: [...before.measureAttested.refusals, 'measuring/not-calibrated'],
  handler: (ctx, args) => recordAttested(ctx, args, { ...RULES, calibrationFor }),
})
