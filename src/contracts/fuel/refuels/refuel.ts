import { readingStatement } from '../../../metrology/rules/fuel/statements.ts'
import { Hash } from '../../engine/argument-types.ts'
import { defineMethod, defineQuery, type MutableStateView } from '../../engine/contract.ts'
import { hashText } from '../../engine/text.ts'
import { object, Type } from '../../engine/type.ts'
import { measuringKey, SIGNATURE_COST, Signature, signingKey } from '../../pki/model.ts'
import { lnRatioPpm } from '../analysis/statistics/integers.ts'
import { Ed25519Signature, Id, Sequence, Volume } from '../arguments.ts'
import { dispensers, OPEN_REFUELS_MAX, type RefuelRecord, refuels, type VehicleRecord, vehicles } from '../records.ts'
import type { Settings } from '../settings.ts'
import { addReading, type Counting, countingOf, windowOf } from './reading.ts'
import { isCommitSigned, judgeDeclaration } from './tasks.ts'

/**
 * Maximum deviation of a reading from the declared volume, in either direction.
 *
 * A larger deviation shows that something is wrong, but its exact size is not informative.
 * @limit ppm. Beyond the limit: It is clipped.
 */
const LOG_RATIO_PPM_MAX = 300_000

export const commit = defineMethod({
  summary:
    'Commits a vehicle to its reading of a refuel before the dispenser declares the volume. The vehicle signs it.',
  args: object({ vehicle: Id, dispenser: Id, sequence: Sequence, commitment: Hash, signature: Ed25519Signature }),
  roles: ['enroller'],
  ahead: {
    task: isCommitSigned,
    keys: ({ vehicle, commitment }) => [`fuel/${vehicles.key(vehicle)}`, `fuel/${refuels.key(commitment)}`],
    input: ({ state }, { vehicle }) => vehicles.get(state, vehicle)?.key,
  },
  events: [],
  refusals: [
    'fuel/unknown-vehicle',
    'fuel/foreign-organization',
    'fuel/unknown-dispenser',
    'fuel/not-in-service',
    'fuel/sequence-replayed',
    'fuel/key-expired',
    'fuel/commitment-reused',
    'fuel/too-many-open',
    'fuel/bad-signature',
  ],
  handler(ctx, { vehicle: id, dispenser: at, sequence, commitment }) {
    const vehicle = vehicles.need(ctx, id, 'fuel/unknown-vehicle')
    if (vehicle.organization !== ctx.caller.organization) {
      return ctx.refuse('fuel/foreign-organization', `${vehicle.organization} enrolled ${id}`)
    }
    const dispenser = dispensers.need(ctx, at, 'fuel/unknown-dispenser')
    if (dispenser.status !== 'in-service') return ctx.refuse('fuel/not-in-service', `${at} is ${dispenser.status}`)
    if (sequence <= vehicle.sequence) {
      return ctx.refuse('fuel/sequence-replayed', `the last sequence number of ${id} is ${vehicle.sequence}`)
    }
    if (ctx.timeMs > vehicle.keyUntilMs) {
      return ctx.refuse('fuel/key-expired', `the key of ${id} expired at ${vehicle.keyUntilMs}`)
    }
    refuels.needFree(ctx, commitment, 'fuel/commitment-reused')
    const open = vehicle.open.filter(({ staleMs }) => ctx.timeMs <= staleMs)
    if (open.length >= OPEN_REFUELS_MAX) {
      return ctx.refuse('fuel/too-many-open', `${id} has ${open.length} unsettled refuels`)
    }
    if (!ctx.run(isCommitSigned, vehicle.key)) {
      return ctx.refuse('fuel/bad-signature', `the key of ${id} did not sign this commitment`)
    }
    const { declareMs, revealMs } = ctx.settings<Settings>()
    for (const stale of vehicle.open) {
      if (!open.includes(stale)) refuels.delete(ctx.state, stale.commitment)
    }
    vehicles.set(ctx.state, id, {
      ...vehicle,
      sequence,
      open: [...open, { commitment, staleMs: ctx.timeMs + declareMs + revealMs }],
      withheld: vehicle.withheld + vehicle.open.length - open.length,
    })
    const committed = { height: ctx.height, timeMs: ctx.timeMs }
    const refuel: RefuelRecord = { commitment, vehicle: id, dispenser: at, sequence, committed, declared: null }
    refuels.set(ctx.state, commitment, refuel)
    return { commitment, declareUntilMs: ctx.timeMs + declareMs }
  },
})

export const declare = defineMethod({
  summary: 'Declares the volume that the dispenser sold in a refuel. The pulser signs it if it has a key in pki.',
  args: object({ dispenser: Id, commitment: Hash, volumeMicrolitre: Volume, signature: Type.Optional(Signature) }),
  roles: ['owner'],
  cost: SIGNATURE_COST,
  ahead: {
    task: judgeDeclaration,
    input({ state, other }, { dispenser, signature }) {
      const instrument = signature === undefined ? null : (dispensers.get(state, dispenser)?.instrument ?? null)
      // Pass 0 as the time. It affects only the key's status, which is not needed here.
      const found = instrument === null ? undefined : measuringKey(other('pki'), instrument, 0)
      return found && signingKey(found.key)
    },
  },
  events: [],
  refusals: [
    'fuel/not-committed',
    'fuel/other-dispenser',
    'fuel/unknown-dispenser',
    'fuel/foreign-organization',
    'fuel/not-in-service',
    'fuel/already-declared',
    'fuel/stale',
    'fuel/zero-volume',
    'fuel/beyond-tank',
    'fuel/unknown-instrument',
    'fuel/bad-signature',
  ],
  handler(ctx, { dispenser: at, commitment, volumeMicrolitre }) {
    const dispenser = dispensers.need(ctx, at, 'fuel/unknown-dispenser')
    if (dispenser.owner !== ctx.caller.organization) {
      return ctx.refuse('fuel/foreign-organization', `${dispenser.owner} owns ${at}`)
    }
    if (dispenser.status !== 'in-service') return ctx.refuse('fuel/not-in-service', `${at} is ${dispenser.status}`)
    const refuel = refuels.need(ctx, commitment, 'fuel/not-committed')
    if (refuel.dispenser !== at) return ctx.refuse('fuel/other-dispenser', `the refuel belongs to ${refuel.dispenser}`)
    if (refuel.declared !== null) {
      return ctx.refuse('fuel/already-declared', `the declared volume is ${refuel.declared.volumeMicrolitre} uL`)
    }
    const { declareMs, tankMarginPpm, revealMs } = ctx.settings<Settings>()
    if (ctx.timeMs > refuel.committed.timeMs + declareMs) {
      return ctx.refuse('fuel/stale', `the deadline was ${declareMs} ms after ${refuel.committed.timeMs}`)
    }
    if (volumeMicrolitre === 0) return ctx.refuse('fuel/zero-volume', 'the declared volume is zero')
    const vehicle = vehicles.expect(ctx.state, refuel.vehicle)
    const most = tankfulOf(vehicle, tankMarginPpm)
    if (volumeMicrolitre > most) {
      return ctx.refuse('fuel/beyond-tank', `the tank accepts ${most} uL, got ${volumeMicrolitre} uL`)
    }
    const { instrument } = dispenser
    if (instrument !== null) {
      const key = measuringKey(ctx.other('pki'), instrument, ctx.timeMs)
      if (key?.status !== 'active')
        return ctx.refuse('fuel/unknown-instrument', `pki has no active key for ${instrument}`)
      if (ctx.run(judgeDeclaration, signingKey(key.key)) !== 'good') {
        return ctx.refuse('fuel/bad-signature', `the pulser ${instrument} did not sign this declaration`)
      }
    }
    const declared = { height: ctx.height, timeMs: ctx.timeMs, volumeMicrolitre, signed: instrument !== null }
    refuels.set(ctx.state, commitment, { ...refuel, declared })
    return { commitment, volumeMicrolitre, signed: declared.signed, revealUntilMs: ctx.timeMs + revealMs }
  },
})

/** Returns the largest volume that a tank accepts, including its margin, rounded down. */
function tankfulOf({ tankMicrolitre }: VehicleRecord, marginPpm: number): number {
  return Math.trunc((tankMicrolitre * (1_000_000 + marginPpm)) / 1_000_000)
}

export const reveal = defineMethod({
  summary:
    "Reveals a vehicle's reading after the declaration. This settles the refuel, and the reading counts if it meets the conditions.",
  args: object({
    commitment: Hash,
    volumeMicrolitre: Volume,
    samples: Type.Integer({ minimum: 0, maximum: 1_000_000 }),
    stationary: Type.Boolean(),
    levelAfterPpm: Type.Optional(Type.Integer({ minimum: 0, maximum: 1_000_000 })),
    nonce: Hash,
  }),
  roles: ['enroller'],
  events: ['fuel/refuelled'],
  refusals: [
    'fuel/not-committed',
    'fuel/foreign-organization',
    'fuel/not-declared',
    'fuel/stale',
    'fuel/commitment-mismatch',
    'fuel/zero-volume',
    'fuel/beyond-tank',
  ],
  handler(ctx, { commitment, volumeMicrolitre, samples, stationary, levelAfterPpm, nonce }) {
    const refuel = refuels.need(ctx, commitment, 'fuel/not-committed')
    const { sequence, declared } = refuel
    const vehicle = vehicles.expect(ctx.state, refuel.vehicle)
    if (vehicle.organization !== ctx.caller.organization) {
      return ctx.refuse('fuel/foreign-organization', `${vehicle.organization} enrolled ${refuel.vehicle}`)
    }
    if (declared === null) return ctx.refuse('fuel/not-declared', `the volume of ${commitment} is not declared`)
    const settings = ctx.settings<Settings>()
    if (ctx.timeMs > declared.timeMs + settings.revealMs) {
      return ctx.refuse('fuel/stale', `the deadline was ${settings.revealMs} ms after ${declared.timeMs}`)
    }
    const reading = {
      vehicle: refuel.vehicle,
      dispenser: refuel.dispenser,
      sequence,
      volumeMicrolitre,
      samples,
      stationary,
      ...(levelAfterPpm === undefined ? {} : { levelAfterPpm }),
    }
    if (hashText(ctx.crypto, readingStatement(reading, nonce)) !== commitment) {
      return ctx.refuse('fuel/commitment-mismatch', 'the SHA-256 of the documented text differs')
    }
    if (volumeMicrolitre === 0) return ctx.refuse('fuel/zero-volume', 'the measured volume is zero')
    const most = tankfulOf(vehicle, settings.tankMarginPpm)
    if (volumeMicrolitre > most) {
      return ctx.refuse('fuel/beyond-tank', `the tank accepts ${most} uL, got ${volumeMicrolitre} uL`)
    }
    const dispenser = dispensers.expect(ctx.state, refuel.dispenser)
    const logRatioPpm = clamped(lnRatioPpm(volumeMicrolitre, declared.volumeMicrolitre))
    const counting = countingOf({ reading, declared, committed: refuel.committed, vehicle, dispenser, settings })
    if (counting === 'counted') addReading(ctx.state, dispenser.dispenser, vehicle, logRatioPpm)
    settle(ctx.state, vehicle, refuel, counting, settings)
    ctx.emit('fuel/refuelled', {
      commitment,
      vehicle: refuel.vehicle,
      dispenser: refuel.dispenser,
      declaredMicrolitre: declared.volumeMicrolitre,
      volumeMicrolitre,
      logRatioPpm,
      counting,
    })
    return { commitment, logRatioPpm, counting }
  },
})

const clamped = (value: number): number => Math.max(-LOG_RATIO_PPM_MAX, Math.min(LOG_RATIO_PPM_MAX, value))

/**
 * Closes the refuel. If the reading counted, adds the dispenser to the vehicle's `visits`, so that no other reading by
 * this vehicle counts there in the same voting window.
 */
function settle(
  state: MutableStateView,
  vehicle: VehicleRecord,
  { commitment, dispenser, committed }: RefuelRecord,
  counting: Counting,
  settings: Settings,
): void {
  const window = windowOf(committed.timeMs, settings)
  const visits = vehicle.window === window ? vehicle.visits : []
  const counted = counting === 'counted'
  refuels.delete(state, commitment)
  vehicles.set(state, vehicle.vehicle, {
    ...vehicle,
    open: vehicle.open.filter((open) => open.commitment !== commitment),
    counted: vehicle.counted + (counted ? 1 : 0),
    ...(counted && window >= vehicle.window ? { window, visits: [...visits, dispenser] } : {}),
  })
}

export const refuel = defineQuery({
  summary: 'An unsettled refuel. For a settled one, see the fuel/refuelled event in the receipt of its reveal.',
  args: object({ commitment: Hash }),
  refusals: ['fuel/not-committed'],
  handler: (ctx, { commitment }): RefuelRecord => refuels.need(ctx, commitment, 'fuel/not-committed'),
})
