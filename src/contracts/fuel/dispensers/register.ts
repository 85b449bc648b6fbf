import { defineMethod } from '../../engine/contract.ts'
import { object, Type } from '../../engine/type.ts'
import { Instrument, measuringKey } from '../../pki/model.ts'
import { Id } from '../arguments.ts'
import {
  type DispenserRecord,
  dispensers,
  REGION_DISPENSERS_MAX,
  type RegionRecord,
  regions,
  rosters,
  type StationRecord,
  stations,
} from '../records.ts'
import { Country, limitsOf, type Settings } from '../settings.ts'

export const openRegion = defineMethod({
  summary: "Opens a region. Its dispensers are analysed together, under one country's limits.",
  args: object({ region: Id, country: Country }),
  roles: ['nmi', 'surveillance'],
  events: ['fuel/registered'],
  refusals: ['fuel/already-registered', 'fuel/unknown-country'],
  handler(ctx, { region, country }) {
    const { organization } = ctx.caller
    regions.needFree(ctx, region, 'fuel/already-registered')
    if (limitsOf(ctx.settings<Settings>(), country) === undefined) {
      return ctx.refuse('fuel/unknown-country', `${country} has no limits`)
    }
    const record: RegionRecord = { region, country, organization, dispensers: 0 }
    regions.set(ctx.state, region, record)
    ctx.emit('fuel/registered', { kind: 'region', id: region, organization })
    return { region, country }
  },
})

export const registerStation = defineMethod({
  summary: "Registers one of the calling organization's stations in a region.",
  args: object({ station: Id, region: Id }),
  roles: ['owner'],
  events: ['fuel/registered'],
  refusals: ['fuel/already-registered', 'fuel/unknown-region'],
  handler(ctx, { station, region }) {
    const { organization: owner } = ctx.caller
    stations.needFree(ctx, station, 'fuel/already-registered')
    regions.need(ctx, region, 'fuel/unknown-region')
    const record: StationRecord = {
      station,
      region,
      owner,
      registered: { height: ctx.height, timeMs: ctx.timeMs },
    }
    stations.set(ctx.state, station, record)
    ctx.emit('fuel/registered', { kind: 'station', id: station, organization: owner })
    return { station, region }
  },
})

export const registerDispenser = defineMethod({
  summary:
    "Registers a dispenser at one of the owner's stations. If the pulser has a key in pki, it must sign declarations.",
  args: object({ dispenser: Id, station: Id, instrument: Type.Optional(Instrument) }),
  roles: ['owner'],
  events: ['fuel/registered'],
  refusals: [
    'fuel/already-registered',
    'fuel/unknown-station',
    'fuel/foreign-organization',
    'fuel/unknown-instrument',
    'fuel/region-full',
  ],
  handler(ctx, { dispenser, station: id, instrument }) {
    const { organization } = ctx.caller
    dispensers.needFree(ctx, dispenser, 'fuel/already-registered')
    const station = stations.need(ctx, id, 'fuel/unknown-station')
    if (station.owner !== organization) return ctx.refuse('fuel/foreign-organization', `${station.owner} owns ${id}`)
    if (instrument !== undefined && measuringKey(ctx.other('pki'), instrument, ctx.timeMs)?.status !== 'active') {
      return ctx.refuse('fuel/unknown-instrument', `pki has no active key for ${instrument}`)
    }
    const region = regions.expect(ctx.state, station.region)
    const number = region.dispensers
    if (number >= REGION_DISPENSERS_MAX) {
      return ctx.refuse('fuel/region-full', `${station.region} already has ${REGION_DISPENSERS_MAX} dispensers`)
    }
    const record: DispenserRecord = {
      dispenser,
      station: id,
      region: station.region,
      owner: organization,
      number,
      instrument: instrument ?? null,
      status: 'in-service',
      registered: { height: ctx.height, timeMs: ctx.timeMs },
      inspection: null,
    }
    const roster: [string, number] = [station.region, number]
    dispensers.set(ctx.state, dispenser, record)
    rosters.set(ctx.state, roster, [...(rosters.get(ctx.state, roster) ?? []), dispenser])
    regions.set(ctx.state, station.region, { ...region, dispensers: number + 1 })
    ctx.emit('fuel/registered', { kind: 'dispenser', id: dispenser, organization })
    return { dispenser, number, status: record.status }
  },
})

export const withdrawDispenser = defineMethod({
  summary: 'Takes a dispenser out of service permanently.',
  args: object({ dispenser: Id }),
  roles: ['owner'],
  events: ['fuel/status-changed'],
  refusals: ['fuel/unknown-dispenser', 'fuel/foreign-organization', 'fuel/withdrawn'],
  handler(ctx, { dispenser: id }) {
    const dispenser = dispensers.need(ctx, id, 'fuel/unknown-dispenser')
    if (dispenser.owner !== ctx.caller.organization) {
      return ctx.refuse('fuel/foreign-organization', `${dispenser.owner} owns ${id}`)
    }
    if (dispenser.status === 'withdrawn') return ctx.refuse('fuel/withdrawn', `${id} is already withdrawn`)
    dispensers.set(ctx.state, id, { ...dispenser, status: 'withdrawn' })
    ctx.emit('fuel/status-changed', { dispenser: id, status: 'withdrawn' })
    return { dispenser: id, status: 'withdrawn' }
  },
})
