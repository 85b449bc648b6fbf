import { defineMethod, type MethodContext } from '../../engine/contract.ts'
import { object, Type } from '../../engine/type.ts'
import { Id } from '../arguments.ts'
import { EvidenceWriter, isExpelled } from '../retired/evidence.ts'
import { LISTING_LENGTHS_MAX, Line, ListedStation } from './arguments.ts'
import { listings, registers, type StationInspection, type StationListing, stationEvidence } from './records.ts'

/** The methods for authorities: listing stations and recording inspections. */

/**
 * Maximum number of stations per `listStations` call.
 * @limit stations. Beyond the limit: `runtime/invalid-arguments`
 */
export const LISTED_STATIONS_MAX = 16

const text = (field: keyof typeof LISTING_LENGTHS_MAX) => Type.Optional(Line(LISTING_LENGTHS_MAX[field]))

export const LISTING = {
  id: Id,
  name: Line(LISTING_LENGTHS_MAX.name),
  address: text('address'),
  city: text('city'),
  area: text('area'),
  taxId: text('taxId'),
  closed: Type.Optional(Type.Boolean()),
}

export const INSPECTION = { station: ListedStation, passed: Type.Boolean(), note: Type.Optional(Line(200)) }

type Listed = Pick<StationListing, 'name'> & Partial<Omit<StationListing, 'station'>> & { readonly id: string }

/** Stores station listings. @param onListed called after each one is stored, with the listing that it replaced */
export function storeListings<T extends Listed>(
  ctx: MethodContext<'fuel/foreign-register', 'fuel/station-listed'>,
  region: string,
  stations: readonly T[],
  onListed: (listing: StationListing, before: StationListing | undefined, given: T) => void,
): { region: string; added: number; updated: number } {
  const { organization } = ctx.caller
  const register = registers.get(ctx.state, region) ?? { region, organization, stations: 0, surveyed: 0 }
  if (register.organization !== organization && !isExpelled(ctx, register.organization)) {
    return ctx.refuse('fuel/foreign-register', `${register.organization} keeps the list of ${region}`)
  }
  let added = 0
  for (const given of stations) {
    const { id, name, address = '', city = '', area = '', taxId = '', closed = false } = given
    const station = `${region}/${id}`
    const listing: StationListing = { station, name, address, city, area, taxId, closed }
    const before = listings.get(ctx.state, station)
    if (before === undefined) added += 1
    listings.set(ctx.state, station, listing)
    ctx.emit('fuel/station-listed', { ...listing, region, organization })
    onListed(listing, before, given)
  }
  registers.set(ctx.state, region, { ...register, organization, stations: register.stations + added })
  return { region, added, updated: stations.length - added }
}

export const listStations = defineMethod({
  summary:
    'Adds or updates stations from an official register. Their owners are not involved, and existing evidence is kept.',
  args: object({ region: Id, stations: Type.Array(object(LISTING), { minItems: 1, maxItems: LISTED_STATIONS_MAX }) }),
  roles: ['nmi', 'surveillance'],
  cost: 128,
  events: ['fuel/station-listed', 'fuel/station-judged'],
  refusals: ['fuel/foreign-register'],
  handler(ctx, { region, stations }) {
    const writer = new EvidenceWriter(ctx)
    return storeListings(ctx, region, stations, (listing) => {
      if (stationEvidence.has(ctx.state, listing.station)) writer.save(writer.open(listing), {})
    })
  },
})

export const inspectStation = defineMethod({
  summary:
    'Records an inspection of a listed station. Only periods that begin later count, and an earlier accusation stays visible.',
  args: object(INSPECTION),
  roles: ['nmi', 'surveillance'],
  signed: true,
  cost: 8,
  events: ['fuel/station-inspected', 'fuel/station-judged'],
  refusals: ['fuel/unlisted-station'],
  handler(ctx, { station, passed, note = '' }) {
    const { organization, member: inspector } = ctx.caller
    const listing = listings.need(ctx, station, 'fuel/unlisted-station')
    const at = { height: ctx.height, timeMs: ctx.timeMs }
    const inspection: StationInspection = { organization, inspector, at, passed, note }
    ctx.emit('fuel/station-inspected', { station, organization, inspector, passed, note })
    const writer = new EvidenceWriter(ctx)
    const { earlier } = writer.save(writer.open(listing), { inspection })
    return { station, earlierVerdict: earlier?.finding.stationVerdict ?? null }
  },
})
