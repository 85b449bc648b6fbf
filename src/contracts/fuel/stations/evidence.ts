import type { TimeMs } from '../../../protocol/types/index.ts'
import type { Json, MethodContext, MutableStateView } from '../../engine/contract.ts'
import { IDENTITY, organizations } from '../../identity/model.ts'
import type { SurveySettings } from '../surveys/settings.ts'
import {
  regionOf,
  registers,
  type StationEvidence,
  type StationFinding,
  type StationListing,
  stationRanks,
} from './records.ts'

/** Loads a station's evidence, and keeps its region's register and ranking in step with it. */

export const isExpelled = (ctx: Pick<MethodContext, 'other'>, organization: string): boolean =>
  organizations.get(ctx.other(IDENTITY), organization)?.ended !== undefined

/**
 * Returns a station's evidence under the current settings, without results that have expired or come from expelled
 * organizations.
 * @param expelled caches `isExpelled`
 */
export function openEvidence(
  ctx: MethodContext<never, never>,
  listing: StationListing,
  stored: StationEvidence | undefined,
  expelled = new Map<string, boolean>(),
): StationEvidence {
  const { height, timeMs } = ctx
  const { leftOut, odds } = ctx.settings<SurveySettings>().surveys
  const isOut = (organization: string): boolean => {
    if (!expelled.has(organization)) expelled.set(organization, isExpelled(ctx, organization))
    return expelled.get(organization) === true
  }
  return {
    listing,
    results: (stored?.results ?? []).filter((it) => it.untilMs > timeMs && !isOut(it.organization)),
    inspection: stored?.inspection ?? null,
    earlier: stored?.earlier ?? null,
    rules: { leftOut, odds },
    changed: { height, timeMs },
    rank: stored?.rank ?? null,
  }
}

/** Counts a station that is surveyed or inspected for the first time. With -1, it takes that back. */
export function countSurveyed(state: MutableStateView, station: string, change: 1 | -1 = 1): void {
  const register = registers.expect(state, regionOf(station))
  registers.set(state, regionOf(station), { ...register, surveyed: register.surveyed + change })
}

/** Moves a station in the ranking's index, from the rank that its evidence was loaded with. */
export function moveRank(state: MutableStateView, opened: StationEvidence, rank: string | null): void {
  const { station, city, area } = opened.listing
  const region = regionOf(station)
  if (opened.rank !== null) stationRanks.delete(state, `${region}/${opened.rank}/${station}`)
  if (rank !== null) stationRanks.set(state, `${region}/${rank}/${station}`, { station, city, area, rank })
}

/** The verdict that will apply from `fromMs` on, unless the evidence changes. */
export type Prospect = {
  readonly fromMs: TimeMs
  readonly finding: StationFinding | null
  readonly rank: string | null
}

/**
 * Shortens a future verdict for use in an event, because full findings could exceed the size limit for events.
 * Consumers use these entries to track the verdict as results expire.
 */
export function abridged({ fromMs, finding, rank }: Prospect): Json {
  if (finding === null) return { fromMs, rank, stationVerdict: 'inconclusive' }
  const { strongest: _, measuredMilli: __, untilMs: ___, ...figures } = finding
  return { fromMs, rank, ...figures }
}
