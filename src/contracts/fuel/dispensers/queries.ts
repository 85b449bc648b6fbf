import { defineQuery, type Json, type QueryContext } from '../../engine/contract.ts'
import { object } from '../../engine/type.ts'
import { Id } from '../arguments.ts'
import { analyses, dispensers, regions, rosters, type StationRecord, stations } from '../records.ts'
import { headOf } from '../refuels/reading.ts'
import type { Settings } from '../settings.ts'

/** Lists a station's dispensers by scanning its region's rosters, whose number is small and bounded. */
async function dispensersAt(ctx: QueryContext, { station: id, region }: StationRecord): Promise<Json> {
  const groups = await rosters.list(ctx, { within: region })
  return groups
    .flat()
    .map((dispenserId) => dispensers.get(ctx.state, dispenserId))
    .filter((record) => record?.station === id)
    .map((record) => ({ dispenser: record?.dispenser ?? '', status: record?.status ?? '' }))
}

export const dispenser = defineQuery({
  summary: 'A dispenser: its station, pulser, status, last inspection, and number of counted readings.',
  args: object({ dispenser: Id }),
  refusals: ['fuel/unknown-dispenser'],
  handler(ctx, { dispenser: id }) {
    const record = dispensers.need(ctx, id, 'fuel/unknown-dispenser')
    const { epoch, counted } = headOf(ctx.state, id)
    return { ...record, epoch, counted }
  },
})

export const station = defineQuery({
  summary: 'A station and its dispensers.',
  args: object({ station: Id }),
  refusals: ['fuel/unknown-station'],
  async handler(ctx, { station: id }) {
    const record = stations.need(ctx, id, 'fuel/unknown-station')
    return { ...record, dispensers: await dispensersAt(ctx, record) }
  },
})

export const region = defineQuery({
  summary: 'A region: its country, number of dispensers, and last analysis.',
  args: object({ region: Id }),
  refusals: ['fuel/unknown-region'],
  handler(ctx, { region: id }) {
    const record = regions.need(ctx, id, 'fuel/unknown-region')
    return { ...record, analysis: analyses.get(ctx.state, id) ?? null }
  },
})

export const parameters = defineQuery({
  summary: "The current settings, including each country's limits.",
  args: object({}),
  refusals: [],
  handler: (ctx): Settings => ctx.settings<Settings>(),
})
