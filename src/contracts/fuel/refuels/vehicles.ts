import { defineMethod, defineQuery } from '../../engine/contract.ts'
import { object, Type } from '../../engine/type.ts'
import { Ed25519Key, Id } from '../arguments.ts'
import { ENROLLERS_MAX, enrollerList, type VehicleRecord, vehicleCount, vehicles } from '../records.ts'
import type { Settings } from '../settings.ts'

export const registerVehicle = defineMethod({
  summary: 'Enrolls a vehicle under a pseudonym, with its tank, sensor class and first key.',
  args: object({
    vehicle: Id,
    tankMicrolitre: Type.Integer({ minimum: 1_000_000, maximum: 2_000_000_000 }),
    sensorClass: Type.Union([Type.Literal('obd'), Type.Literal('can'), Type.Literal('flow-meter')]),
    key: Ed25519Key,
  }),
  roles: ['enroller'],
  events: ['fuel/registered'],
  refusals: ['fuel/already-registered', 'fuel/too-many-enrollers'],
  handler(ctx, { vehicle, tankMicrolitre, sensorClass, key }) {
    const { organization } = ctx.caller
    vehicles.needFree(ctx, vehicle, 'fuel/already-registered')
    const enrollers = enrollerList.get(ctx.state)
    let enroller = enrollers.indexOf(organization)
    if (enroller < 0) {
      enroller = enrollers.length
      if (enroller >= ENROLLERS_MAX) {
        return ctx.refuse('fuel/too-many-enrollers', `${ENROLLERS_MAX} organizations already enroll vehicles`)
      }
      enrollerList.set(ctx.state, [...enrollers, organization])
    }
    const number = vehicleCount.get(ctx.state)
    const record: VehicleRecord = {
      vehicle,
      number,
      organization,
      enroller,
      tankMicrolitre,
      sensorClass,
      key,
      keyUntilMs: ctx.timeMs + ctx.settings<Settings>().keyMs,
      sequence: 0,
      open: [],
      window: 0,
      visits: [],
      counted: 0,
      withheld: 0,
    }
    vehicles.set(ctx.state, vehicle, record)
    vehicleCount.set(ctx.state, number + 1)
    ctx.emit('fuel/registered', { kind: 'vehicle', id: vehicle, organization })
    return { vehicle, number, keyUntilMs: record.keyUntilMs }
  },
})

export const rotateKey = defineMethod({
  summary: "Replaces a vehicle's pseudonym key. Commitments made with the old key stay valid.",
  args: object({ vehicle: Id, key: Ed25519Key }),
  roles: ['enroller'],
  events: ['fuel/key-rotated'],
  refusals: ['fuel/unknown-vehicle', 'fuel/foreign-organization', 'fuel/key-in-use'],
  handler(ctx, { vehicle: id, key }) {
    const vehicle = vehicles.need(ctx, id, 'fuel/unknown-vehicle')
    if (vehicle.organization !== ctx.caller.organization) {
      return ctx.refuse('fuel/foreign-organization', `${vehicle.organization} enrolled ${id}`)
    }
    if (vehicle.key === key) return ctx.refuse('fuel/key-in-use', `${id} already has this key`)
    const keyUntilMs = ctx.timeMs + ctx.settings<Settings>().keyMs
    vehicles.set(ctx.state, id, { ...vehicle, key, keyUntilMs })
    ctx.emit('fuel/key-rotated', { vehicle: id, key, keyUntilMs })
    return { vehicle: id, keyUntilMs }
  },
})

export const vehicle = defineQuery({
  summary: 'A vehicle: its organization, tank, sensor, key, and the sequence number of its last refuel.',
  args: object({ vehicle: Id }),
  refusals: ['fuel/unknown-vehicle'],
  handler: (ctx, { vehicle: id }): VehicleRecord => vehicles.need(ctx, id, 'fuel/unknown-vehicle'),
})
