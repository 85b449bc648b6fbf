import type { Digest } from '../../../protocol/types/index.ts'
import type { Json, MethodContext } from '../../engine/contract.ts'
import type { Static } from '../../engine/type.ts'
import { fieldsIf } from '../../engine/version-table.ts'
import { type Evaluated, type VersionProblem, versionProblem } from '../algorithms/evaluation.ts'
import type { Problem } from '../arguments.ts'
import { ignoredValueProblem, trackVersion } from '../calibration/correcting-versions.ts'
import { unretiredValueProblem } from '../calibration/ignored-values.ts'
import { valuesAt } from '../calibration/revisions.ts'
import { canRunUnder } from '../software/can-run.ts'
import { type SoftwareRecord, softwareVersions } from '../software/records.ts'
import { log } from '../systems/log.ts'
import { formerOperatorProblem, instrumentOf } from '../systems/operators.ts'
import { type SystemRecord, systems } from '../systems/records.ts'
import type { Rules } from '../versions.ts'
import { useCounter } from './counters.ts'
import { originOf, type Signed, type StatementOf, withQuality } from './origin.ts'
import type { Origin } from './records.ts'

/** The steps that all measuring methods share: the checks before a result is computed, and the entry in the log. */

export const MEASUREMENT_EVENTS = ['measuring/measured', 'measuring/version-refused'] as const
export const SYSTEM_REFUSALS = ['measuring/unknown-system', 'measuring/retired', 'measuring/not-operator'] as const

export interface Measurement {
  readonly system: string
  readonly version: string
  readonly signed?: Static<typeof Signed>
}

/** Raw data from an accepted sender, under a version that is in force. */
export interface Attempt {
  readonly system: SystemRecord
  readonly used: SoftwareRecord
  readonly origin: Origin
}

/** Raw data from an accepted sender, under a version that is not in force. */
interface RefusedAttempt {
  readonly system: SystemRecord
  readonly version: string
  readonly reason: VersionProblem
}

/**
 * Checks the system, its operator, the instrument's signature, the version and the device values. Every measuring
 * method calls this function, so none can bypass a check.
 */
export function checkAttempt(
  ctx: MethodContext,
  rules: Rules,
  { system: name, version, signed }: Measurement,
  statementOf: StatementOf,
): Attempt | RefusedAttempt {
  const system = systems.need(ctx, name, 'measuring/unknown-system')
  if (system.retired !== null) return ctx.refuse('measuring/retired', system.retired.reason)
  if (ctx.caller.organization !== system.operator)
    return ctx.refuse('measuring/not-operator', `${system.operator} operates ${name}`)
  const origin = originOf(ctx, rules, system, signed, statementOf)
  const transferred = rules.blocksFormerOperators ? formerOperatorProblem(ctx.other('pki'), system) : undefined
  if (transferred !== undefined) return ctx.refuse('measuring/not-operator', transferred)

  const used = softwareVersions.get(ctx.state, [system.software, version])
  const reason = versionProblem(used, ctx.height, (it) => canRunUnder(rules, ctx.state, it))
  if (used === undefined || reason !== undefined) return { system, version, reason: reason ?? 'unknown' }

  if (rules.guardsDeviceValues) {
    const problem =
      ignoredValueProblem(ctx.state, system, used, ctx.height) ?? ownValueProblem(ctx, system, used, origin)
    if (problem !== undefined) return ctx.refuse('measuring/not-calibrated', problem)
    trackVersion(ctx, used)
  }
  const unretired = rules.retiresParameters ? unretiredValueProblem(ctx.state, system, used, ctx.height) : undefined
  if (unretired !== undefined) return ctx.refuse('measuring/not-calibrated', unretired)
  return { system, used, origin: rules.reportsQuality ? withQuality(ctx, system, origin) : origin }
}

/**
 * Returns a problem if the operator of the system or of the instrument changed a device value. Operators may not do
 * that, but the change may have been made under 1.3.0, through another system, or before the organization became the
 * operator.
 */
function ownValueProblem(
  ctx: MethodContext,
  system: SystemRecord,
  used: SoftwareRecord,
  { signed }: Origin,
): string | undefined {
  const operators = [system.operator, instrumentOf(ctx.other('pki'), system)?.operator]
  for (const [name, value] of valuesAt(ctx.state, system, used, signed?.counter)) {
    // Values that the manufacturer set are exempt. It can set only first values, and must do so even for an instrument
    // that it operates itself.
    if (value !== undefined && value.organization !== used.organization && operators.includes(value.organization))
      return `${name} was set by the operator ${value.organization}, so another body must set it again`
  }
  return undefined
}

/**
 * Logs an attempt with a version that is not in force. The transaction still succeeds, because a refusal would leave no
 * trace in the log, and WELMEC 7.2 (extension D) requires one. The counter stays unused, so that the raw data can be
 * submitted again.
 */
export function logRefusedVersion(
  ctx: MethodContext<never, 'measuring/version-refused'>,
  { system: { system, software }, version, reason }: RefusedAttempt,
  inputHash: Digest,
) {
  const { organization, member } = ctx.caller
  const facts = { software, version, organization, by: member, reason, inputHash }
  const place = log(ctx, system, 'measuring/version-refused', facts)
  return { outcome: 'refused-version' as const, entry: ctx.transaction, system, ...place, ...facts }
}

/**
 * Logs a result, and uses up the instrument's counter.
 * @param more extra fields for the result and its event
 */
export function logResult<M extends { readonly [key: string]: Json }>(
  ctx: MethodContext<never, 'measuring/measured'>,
  rules: Rules,
  { system: { system, software }, used: { version }, origin }: Attempt,
  { finding, hash: findingHash }: Exclude<Evaluated, Problem>,
  more: M,
) {
  const { organization, member } = ctx.caller
  const { verdict, inputHash } = finding
  const facts = { ...fieldsIf(rules.checksOrigin, origin), ...more }
  const event = { software, version, organization, by: member, inputHash, findingHash, verdict, ...facts }
  const place = log(ctx, system, 'measuring/measured', event)
  if (origin.signed !== null) useCounter(ctx.state, rules, origin.signed.instrument, origin.signed.counter)
  const producer = ctx.producer()
  return {
    outcome: 'measured' as const,
    entry: ctx.transaction,
    system,
    ...place,
    finding,
    findingHash,
    producer,
    ...facts,
  }
}
