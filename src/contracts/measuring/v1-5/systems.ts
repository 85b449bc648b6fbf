import type { MethodContext, TaskContext } from '../../engine/contract.ts'
import { versionProblem } from '../algorithms/evaluation.ts'
import { unretiredValueProblem } from '../calibration/ignored-values.ts'
import { calibrationAt } from '../calibration/revisions.ts'
import { canRun } from '../files/keep.ts'
import { type SystemRecord, softwareVersions } from '../records.ts'
import * as before from '../results/attempt.ts'
import { refusingPrograms } from '../results/attested.ts'
import { COUNTERS_IN_WINDOW } from '../results/counters.ts'
import { measureShipped, measureWithCode } from '../results/measure.ts'
import type { Origin } from '../results/records.ts'
import { type ProgramRules, recordAttested } from '../v1-3/systems.ts'

/** Applies the rules of 1.4.0, and also refuses a version that ignores a stored value without retiring it. */
function examine(ctx: MethodContext, system: SystemRecord, version: string, origin: Origin): Origin {
  const examined = before.examine(ctx, system, version, origin)
  const used = softwareVersions.get(ctx.state, [system.software, version])
  // An attempt with a version that is not in force must reach the log, so it is not refused here.
  if (used === undefined || versionProblem(used, ctx.height, (it) => canRun(ctx.state, it)) !== undefined)
    return examined
  const problem = unretiredValueProblem(ctx.state, system, used, ctx.height)
  return problem === undefined ? examined : ctx.refuse('measuring/not-calibrated', problem)
}

const RULES: ProgramRules = { counters: COUNTERS_IN_WINDOW, examine, calibrationFor: calibrationAt }

export const measure: typeof before.measure = refusingPrograms({
  ...before.measure,
  handler: (ctx, args) => measureShipped(ctx as TaskContext, args, RULES),
})

export const measureSigned: typeof before.measureSigned = refusingPrograms({
  ...before.measureSigned,
  handler: (ctx, args) => measureShipped(ctx as TaskContext, args, RULES),
})

export const measureCode: typeof before.measureCode = refusingPrograms({
  ...before.measureCode,
  handler: (ctx, args) => measureWithCode(ctx, args, RULES),
})

export const measureAttested: typeof before.measureAttested = {
  ...before.measureAttested,
  handler: (ctx, args) => recordAttested(ctx, args, RULES),
}
