import { defineMethod } from '../../engine/contract.ts'
import { CALIBRATION_REFUSALS, calibrate as first } from '../calibration/calibrate.ts'
import { notePrepared } from '../calibration/ignored-values.ts'
import { softwareVersions, systems } from '../records.ts'
import * as before from '../v1-4/calibration.ts'

export const calibrate = defineMethod({
  summary: `${first.summary} Changing an instrument's values requires \`fromCounter\`, its first counter with the new ones.`,
  args: before.calibrate.args,
  roles: before.calibrate.roles,
  signed: true,
  cost: 10,
  events: ['measuring/calibrated'],
  refusals: [...CALIBRATION_REFUSALS, 'measuring/no-instrument', 'measuring/no-counter'],
  handler(ctx, args) {
    const result = before.calibrate.handler(ctx, args as never)
    const system = systems.expect(ctx.state, args.system)
    const added = result.changes.filter(({ from }) => from === null).map(({ name }) => name)
    // The ledger cannot tell how much raw data from before the adjustment the operator has not submitted yet.
    if (system.instrument !== undefined && added.length < result.changes.length && args.fromCounter === undefined)
      return ctx.refuse(
        'measuring/no-counter',
        `read the next counter off ${system.instrument}, and pass it as fromCounter or with --from-counter`,
      )
    notePrepared(ctx, system, softwareVersions.expect(ctx.state, [system.software, args.version]), added)
    return result
  },
})
