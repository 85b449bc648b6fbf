import { defineMethod, type Json, type Method, type MethodContext } from '../../engine/contract.ts'
import { object, Type } from '../../engine/type.ts'
import { Counter } from '../../pki/model.ts'
import * as before from '../calibration/calibrate.ts'
import { trackVersion } from '../calibration/correcting-versions.ts'
import { addRevision, currentSinceCounter } from '../calibration/revisions.ts'
import { softwareVersions } from '../records.ts'
import { lastCounters } from '../results/measure.ts'
import * as software from '../software/approve.ts'
import { hasOperated } from '../systems/operators.ts'

/** Returns the first counter to which a calibration applies. */
function firstCounter(
  ctx: MethodContext<'measuring/bad-parameters' | 'measuring/no-instrument', never>,
  { system }: before.CheckedCalibration,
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

export const calibrate = defineMethod({
  summary: `${before.calibrate.summary} A change applies from \`fromCounter\`, by default above the instrument's highest recorded counter.`,
  args: object({ ...before.CALIBRATION, fromCounter: Type.Optional(Counter) }),
  roles: before.calibrate.roles,
  signed: true,
  cost: 10,
  events: ['measuring/calibrated'],
  refusals: [...before.CALIBRATION_REFUSALS, 'measuring/no-instrument'],
  handler: (ctx, { fromCounter: stated, ...args }) =>
    before.storeCalibration(ctx, args, (checked): { readonly fromCounter?: number } => {
      const { system, used, given, revision } = checked
      const { organization } = ctx.caller
      // The manufacturer can only set first values, and anyone else can only change values.
      const isChange = organization !== used.organization
      // Former operators count too. Otherwise an operator could transfer the instrument, change the values, and take it
      // back.
      if (isChange && hasOperated(ctx.other('pki'), system, organization)) {
        const owner = system.instrument ?? system.system
        return ctx.refuse('measuring/sealed', `${organization} operates or has operated ${owner}`)
      }
      const fromCounter = firstCounter(ctx, checked, isChange, stated)
      const added = { revision, entry: ctx.transaction, organization, fromCounter }
      addRevision(ctx.state, system, checked.before, given, added)
      trackVersion(ctx, used)
      return { fromCounter }
    }),
})

/**
 * Wraps a method that can complete a version's approval, so that it also calls `trackVersion`. This includes proposing,
 * which approves the version immediately if the network requires no endorsements.
 */
const trackingApproval = <M extends Method<unknown, Json>>(method: M): M => ({
  ...method,
  handler(ctx, args: { readonly software: string; readonly version: string }) {
    const result = method.handler(ctx, args as never)
    trackVersion(ctx, softwareVersions.expect(ctx.state, [args.software, args.version]))
    return result
  },
})

export const proposeProgram = trackingApproval(software.proposeProgram)
export const approve = trackingApproval(software.approve)
