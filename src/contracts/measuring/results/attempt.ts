import { assert } from '../../../base/assert.ts'
import { resultFindings } from '../../../metrology/rules/pki/findings/results.ts'
import { keyOf } from '../../../metrology/rules/pki/key-status.ts'
import type { MethodContext, TaskContext } from '../../engine/contract.ts'
import { versionProblem } from '../algorithms/evaluation.ts'
import { ignoredValueProblem, trackVersion } from '../calibration/correcting-versions.ts'
import { calibrationAt, valuesAt } from '../calibration/revisions.ts'
import { canRun } from '../files/keep.ts'
import { type SoftwareRecord, type SystemRecord, softwareVersions } from '../records.ts'
import { formerOperatorProblem, instrumentOf } from '../systems/operators.ts'
import * as before from '../v1-3/systems.ts'
import { refusingPrograms } from './attested.ts'
import { COUNTERS_IN_WINDOW } from './counters.ts'
import * as signing from './measure.ts'
import type { Origin } from './records.ts'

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
 * Refuses the call if it comes from a former operator, if the operator changed a device value itself, or if the chosen
 * version ignores a device value that another version applies. Otherwise returns the origin, with the findings about
 * the instrument if the raw data was signed.
 */
export function examine(ctx: MethodContext, system: SystemRecord, version: string, origin: Origin): Origin {
  const pki = ctx.other('pki')
  const transferred = formerOperatorProblem(pki, system)
  if (transferred !== undefined) return ctx.refuse('measuring/not-operator', transferred)

  const used = softwareVersions.get(ctx.state, [system.software, version])
  // An attempt with a version that is not in force must reach the log, so it is not refused here.
  if (used !== undefined && versionProblem(used, ctx.height, (it) => canRun(ctx.state, it)) === undefined) {
    const problem =
      ignoredValueProblem(ctx.state, system, used, ctx.height) ?? ownValueProblem(ctx, system, used, origin)
    if (problem !== undefined) return ctx.refuse('measuring/not-calibrated', problem)
    trackVersion(ctx, used)
  }

  if (origin.signed === null) return origin
  const instrument = instrumentOf(pki, system)
  const key = instrument && keyOf(instrument, origin.signed.key)
  assert(instrument !== undefined && key !== undefined, 'the key that signed belongs to the instrument')
  return { ...origin, quality: { findings: resultFindings(instrument, key, ctx.timeMs) } }
}

const RULES: before.ProgramRules = { counters: COUNTERS_IN_WINDOW, examine, calibrationFor: calibrationAt }

export const measure: typeof signing.measure = refusingPrograms({
  ...signing.measure,
  refusals: [...signing.measure.refusals, 'measuring/not-calibrated'],
  handler: (ctx, args) => signing.measureShipped(ctx as TaskContext, args, RULES),
})

export const measureSigned: typeof signing.measureSigned = refusingPrograms({
  ...signing.measureSigned,
  refusals: [...signing.measureSigned.refusals, 'measuring/not-calibrated'],
  handler: (ctx, args) => signing.measureShipped(ctx as TaskContext, args, RULES),
})

export const measureCode: typeof signing.measureCode = refusingPrograms({
  ...signing.measureCode,
  refusals: [...signing.measureCode.refusals, 'measuring/not-calibrated'],
  handler: (ctx, args) => signing.measureWithCode(ctx, args, RULES),
})

export const measureAttested: typeof before.measureAttested = {
  ...before.measureAttested,
  handler: (ctx, args) => before.recordAttested(ctx, args, RULES),
}
