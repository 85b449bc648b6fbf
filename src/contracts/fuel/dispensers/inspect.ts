import { Time } from '../../engine/argument-types.ts'
import { defineMethod } from '../../engine/contract.ts'
import { object, Type } from '../../engine/type.ts'
import { Id } from '../arguments.ts'
import {
  type DispenserFinding,
  type DispenserRecord,
  dispensers,
  FINDINGS_SIZE,
  type FindingsRecord,
  findingGroups,
  type InspectionRecord,
  regions,
} from '../records.ts'
import { newEpoch } from '../refuels/reading.ts'
import { limitsOf, type Settings } from '../settings.ts'

/**
 * Maximum size of the error that an inspection reports, in either direction.
 * @limit ppm. Beyond the limit: `runtime/invalid-arguments`
 */
const ERROR_PPM_MAX = 500_000

export const inspect = defineMethod({
  summary:
    'Records an on-site inspection. It clears or confirms a suspicion, and makes the dispenser a reference (anchor) until it expires.',
  args: object({
    dispenser: Id,
    errorPpm: Type.Integer({ minimum: -ERROR_PPM_MAX, maximum: ERROR_PPM_MAX }),
    uncertaintyPpm: Type.Integer({ minimum: 1, maximum: 100_000 }),
    passed: Type.Boolean(),
    untilMs: Time,
  }),
  roles: ['nmi', 'notified-body', 'surveillance'],
  signed: true,
  events: ['fuel/inspected', 'fuel/status-changed'],
  refusals: [
    'fuel/unknown-dispenser',
    'fuel/withdrawn',
    'fuel/foreign-organization',
    'fuel/bad-expiry',
    'fuel/inconsistent-inspection',
    'fuel/unknown-country',
  ],
  handler(ctx, { dispenser: id, errorPpm, uncertaintyPpm, passed, untilMs }) {
    const { organization } = ctx.caller
    const dispenser = dispensers.need(ctx, id, 'fuel/unknown-dispenser')
    if (dispenser.status === 'withdrawn') return ctx.refuse('fuel/withdrawn', `${id} is withdrawn`)
    if (dispenser.owner === organization) {
      return ctx.refuse('fuel/foreign-organization', `${organization} owns ${id} and cannot inspect it`)
    }
    const settings = ctx.settings<Settings>()
    if (untilMs <= ctx.timeMs || untilMs > ctx.timeMs + settings.anchorMs) {
      return ctx.refuse('fuel/bad-expiry', `expected a time after ${ctx.timeMs}, within ${settings.anchorMs} ms`)
    }
    const region = regions.expect(ctx.state, dispenser.region)
    const limits = limitsOf(settings, region.country)
    if (limits === undefined) return ctx.refuse('fuel/unknown-country', `${region.country} has no limits`)
    const within = errorPpm >= -limits.shortMpePpm && errorPpm <= limits.overMpePpm
    if (passed !== within) {
      const allowed = `-${limits.shortMpePpm} to +${limits.overMpePpm} ppm`
      return ctx.refuse('fuel/inconsistent-inspection', `the error is ${errorPpm} ppm; the limits are ${allowed}`)
    }
    const inspection: InspectionRecord = {
      errorPpm,
      uncertaintyPpm,
      passed,
      organization,
      at: { height: ctx.height, timeMs: ctx.timeMs },
      untilMs,
    }
    const status = passed ? 'in-service' : 'condemned'
    const before = findingOf(findingGroups.get(ctx.state, [region.region, dispenser.number]), dispenser)
    dispensers.set(ctx.state, id, { ...dispenser, status, inspection })
    const epoch = newEpoch(ctx.state, id)
    const outcome = before?.verdict === 'suspect' ? (passed ? 'cleared' : 'confirmed') : passed ? 'passed' : 'failed'
    ctx.emit('fuel/inspected', { dispenser: id, organization, errorPpm, uncertaintyPpm, passed, untilMs, outcome })
    if (status !== dispenser.status) ctx.emit('fuel/status-changed', { dispenser: id, status })
    return { dispenser: id, status, outcome, epoch, producer: ctx.producer() }
  },
})

export function findingOf(
  record: FindingsRecord | undefined,
  { number }: Pick<DispenserRecord, 'number'>,
): DispenserFinding | undefined {
  return record?.findings[number % FINDINGS_SIZE] ?? undefined
}
