import { Hash, Limit } from '../../engine/argument-types.ts'
import { defineQuery, type Json, type QueryContext, type StateView } from '../../engine/contract.ts'
import { object, Type } from '../../engine/type.ts'
import { emptyFinding } from '../analysis/analyse.ts'
import { Id } from '../arguments.ts'
import {
  analyses,
  type DispenserFinding,
  type DispenserRecord,
  dispensers,
  FINDINGS_SIZE,
  findingGroups,
  type HeadRecord,
  heads,
  NO_READINGS,
  type RefuelRecord,
  refuels,
  regions,
  rosters,
  type StationRecord,
  stations,
  type VehicleRecord,
  vehicles,
} from '../records.ts'
import type { Settings } from '../settings.ts'
import { findingOf } from './inspect.ts'

const headOf = (state: StateView, dispenser: string): HeadRecord => heads.get(state, dispenser) ?? NO_READINGS

/**
 * Returns a dispenser's latest finding, or an empty one if it has not been analysed yet, or has been inspected since
 * the last analysis.
 */
function currentFinding(state: StateView, dispenser: DispenserRecord, epoch: number): DispenserFinding {
  const found = findingOf(findingGroups.get(state, [dispenser.region, dispenser.number]), dispenser)
  return found?.epoch === epoch ? found : emptyFinding(dispenser.dispenser, epoch)
}

/** Sorts suspects first, then by probability of conformity, e-value, shortage and id. */
function byUrgency(a: DispenserFinding, b: DispenserFinding): number {
  return (
    Number(b.verdict === 'suspect') - Number(a.verdict === 'suspect') ||
    a.conformingPpm - b.conformingPpm ||
    b.eValueMilli - a.eValueMilli ||
    (a.errorPpm ?? 0) - (b.errorPpm ?? 0) ||
    (a.dispenser < b.dispenser ? -1 : 1)
  )
}

/** Lists a station's dispensers by scanning its region's rosters, whose number is small and bounded. */
async function dispensersAt(ctx: QueryContext, { station: id, region }: StationRecord): Promise<Json> {
  const groups = await rosters.list(ctx, { within: region })
  return groups
    .flat()
    .map((dispenserId) => dispensers.get(ctx.state, dispenserId))
    .filter((record) => record?.station === id)
    .map((record) => ({ dispenser: record?.dispenser ?? '', status: record?.status ?? '' }))
}

export const queries = {
  verdict: defineQuery({
    summary: 'The verdict on a dispenser with its evidence, its last inspection, and the analysis.',
    args: object({ dispenser: Id }),
    refusals: ['fuel/unknown-dispenser', 'fuel/not-analysed'],
    handler(ctx, { dispenser: id }) {
      const dispenser = dispensers.need(ctx, id, 'fuel/unknown-dispenser')
      const analysis = analyses.need(ctx, dispenser.region, 'fuel/not-analysed')
      const { epoch } = headOf(ctx.state, id)
      const { station, region, status, inspection } = dispenser
      return { station, region, status, ...currentFinding(ctx.state, dispenser, epoch), inspection, analysis }
    },
  }),

  ranking: defineQuery({
    summary: "A region's dispensers by inspection priority, least likely to conform first.",
    args: object({ region: Id, limit: Type.Optional(Limit) }),
    refusals: ['fuel/unknown-region', 'fuel/not-analysed'],
    handler(ctx, { region: id, limit = 20 }) {
      const region = regions.need(ctx, id, 'fuel/unknown-region')
      const analysis = analyses.need(ctx, id, 'fuel/not-analysed')
      const findings: DispenserFinding[] = []
      for (let from = 0; from < region.dispensers; from += FINDINGS_SIZE) {
        for (const finding of findingGroups.get(ctx.state, [id, from])?.findings ?? []) {
          if (finding !== null && headOf(ctx.state, finding.dispenser).epoch === finding.epoch) findings.push(finding)
        }
      }
      findings.sort(byUrgency)
      return {
        analysis,
        dispensers: findings.slice(0, limit).map((finding, i) => ({
          rank: i + 1,
          dispenser: finding.dispenser,
          verdict: finding.verdict,
          errorPpm: finding.errorPpm,
          deviationPpm: finding.deviationPpm,
          conformingPpm: finding.conformingPpm,
          eValueMilli: finding.eValueMilli,
          readings: finding.readings,
          vehicles: finding.vehicles,
          organizations: finding.organizations,
        })),
      }
    },
  }),

  dispenser: defineQuery({
    summary: 'A dispenser: its station, pulser, status, last inspection, and number of counted readings.',
    args: object({ dispenser: Id }),
    refusals: ['fuel/unknown-dispenser'],
    handler(ctx, { dispenser: id }) {
      const record = dispensers.need(ctx, id, 'fuel/unknown-dispenser')
      const { epoch, counted } = headOf(ctx.state, id)
      return { ...record, epoch, counted }
    },
  }),

  vehicle: defineQuery({
    summary: 'A vehicle: its organization, tank, sensor, key, and the sequence number of its last refuel.',
    args: object({ vehicle: Id }),
    refusals: ['fuel/unknown-vehicle'],
    handler(ctx, { vehicle: id }): VehicleRecord {
      return vehicles.need(ctx, id, 'fuel/unknown-vehicle')
    },
  }),

  station: defineQuery({
    summary: 'A station and its dispensers.',
    args: object({ station: Id }),
    refusals: ['fuel/unknown-station'],
    async handler(ctx, { station: id }) {
      const record = stations.need(ctx, id, 'fuel/unknown-station')
      return { ...record, dispensers: await dispensersAt(ctx, record) }
    },
  }),

  refuel: defineQuery({
    summary: 'An unsettled refuel. For a settled one, see the fuel/refuelled event in the receipt of its reveal.',
    args: object({ commitment: Hash }),
    refusals: ['fuel/not-committed'],
    handler(ctx, { commitment }): RefuelRecord {
      return refuels.need(ctx, commitment, 'fuel/not-committed')
    },
  }),

  region: defineQuery({
    summary: 'A region: its country, number of dispensers, and last analysis.',
    args: object({ region: Id }),
    refusals: ['fuel/unknown-region'],
    handler(ctx, { region: id }) {
      const record = regions.need(ctx, id, 'fuel/unknown-region')
      return { ...record, analysis: analyses.get(ctx.state, id) ?? null }
    },
  }),

  parameters: defineQuery({
    summary: "The current settings, including each country's limits.",
    args: object({}),
    refusals: [],
    handler: (ctx): Settings => ctx.settings<Settings>(),
  }),
}
