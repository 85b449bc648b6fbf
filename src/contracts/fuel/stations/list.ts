import { defineMethod, type MethodContext } from '../../engine/contract.ts'
import { type ObjectOf, Type } from '../../engine/type.ts'
import { when } from '../../engine/version-table.ts'
import type { Rules } from '../versions.ts'
import { LISTING, listArguments } from './arguments.ts'
import { Dossier } from './dossier.ts'
import { isExpelled } from './evidence.ts'
import { listings, registers, type StationListing, type StationRegister, stationEvidence } from './records.ts'

const Listings = listArguments({ ...LISTING, newOwner: Type.Optional(Type.Boolean()) })

export const listStations = (rules: Rules) =>
  defineMethod({
    summary:
      'Adds or updates stations from an official register. With a new tax number or `newOwner`, existing evidence is attributed to the former owner.',
    args: Listings,
    roles: ['nmi', 'surveillance'],
    cost: 128,
    events: ['fuel/station-listed', 'fuel/station-judged', ...when(rules.judgesPumps, 'fuel/pumps-judged')],
    refusals: ['fuel/foreign-register'],
    handler(ctx, { region, stations }) {
      const register = ownRegister(ctx, region)
      let added = 0
      for (const given of stations) {
        const { listing, before } = storeListing(ctx, region, given)
        if (before === undefined) {
          added += 1
          continue
        }
        const [old, now] = [before, listing].map(plainTaxId)
        const isSold = given.newOwner ?? (old !== '' && now !== '' && old !== now)
        if (!isSold && !stationEvidence.has(ctx.state, listing.station)) continue
        const dossier = new Dossier(ctx, rules, listing)
        if (isSold) dossier.sell(before)
        dossier.save()
      }
      registers.set(ctx.state, region, { ...register, stations: register.stations + added })
      return { region, added, updated: stations.length - added }
    },
  })

const plainTaxId = ({ taxId }: StationListing): string => taxId.replaceAll(/[^0-9]/g, '').replace(/^0+/, '')

/** Returns a region's register as the caller's, which may take it over from an expelled authority. */
export function ownRegister(ctx: MethodContext<'fuel/foreign-register', never>, region: string): StationRegister {
  const { organization } = ctx.caller
  const register = registers.get(ctx.state, region) ?? { region, organization, stations: 0, surveyed: 0 }
  if (register.organization === organization || isExpelled(ctx, register.organization))
    return { ...register, organization }
  return ctx.refuse('fuel/foreign-register', `${register.organization} keeps the list of ${region}`)
}

/** Stores a listing, and returns it with the one that it replaced. */
export function storeListing(
  ctx: MethodContext<never, 'fuel/station-listed'>,
  region: string,
  { id, name, address = '', city = '', area = '', taxId = '', closed = false }: ObjectOf<typeof LISTING>,
): { readonly listing: StationListing; readonly before: StationListing | undefined } {
  const listing: StationListing = { station: `${region}/${id}`, name, address, city, area, taxId, closed }
  const before = listings.get(ctx.state, listing.station)
  listings.set(ctx.state, listing.station, listing)
  ctx.emit('fuel/station-listed', { ...listing, region, organization: ctx.caller.organization })
  return { listing, before }
}
