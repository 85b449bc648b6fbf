import type { TimeMs } from '../../../protocol/types/index.ts'
import { defineQuery, type QueryContext, type Refusals } from '../../engine/contract.ts'
import { type ContractChanges, nextVersion } from '../../engine/next-version.ts'
import { judged, rankOf } from '../stations/judge.ts'
import * as queries from '../stations/queries.ts'
import { listings, type SurveyResult, stationEvidence } from '../stations/records.ts'
import { fuel11 } from '../v1-1/contract.ts'
import { inspectStation, listStations, reportSurvey, withdrawResults } from './methods.ts'

/**
 * Each Latin letter, followed by its accented forms. The table is hard-coded, because Unicode data varies by version.
 */
const LETTERS = [
  'aÀÁÂÃÄÅàáâãäåĀāĂăĄą cÇçĆćĈĉĊċČč dĎďĐđ eÈÉÊËèéêëĒēĔĕĖėĘęĚě gĜĝĞğĠġĢģ hĤĥ iÌÍÎÏìíîïĨĩĪīĬĭĮįİı jĴĵ kĶķ lĹĺĻļĽľŁł',
  'nÑñŃńŅņŇň oÒÓÔÕÖØòóôõöøŌōŎŏŐő rŔŕŖŗŘř sŚśŜŝŞşŠšȘș tŢţŤťȚț uÙÚÛÜùúûüŨũŪūŬŭŮůŰűŲų wŴŵ yÝýÿŶŷŸ zŹźŻżŽž',
].flatMap((line) => line.split(' '))

const withoutAccent = (letter: string): string => LETTERS.find((forms) => forms.includes(letter))?.[0] ?? letter

export const folded = (place: string): string =>
  queries.folded(place.replaceAll(/[\u0300-\u036f]/g, '').replaceAll(/[\u00c0-\u021b]/g, withoutAccent))

const stationRanking = queries.rankingBy({
  judged,
  rankAt: (evidence, timeMs) => rankOf(judged(evidence, timeMs), timeMs),
  folded,
})

export function verdictOn(
  ctx: QueryContext<'fuel/unlisted-station'>,
  { station, timeMs }: { readonly station: string; readonly timeMs: TimeMs },
): queries.JudgedStation & { readonly results: readonly SurveyResult[] } {
  const listing = listings.need(ctx, station, 'fuel/unlisted-station')
  const evidence = stationEvidence.get(ctx.state, station)
  if (evidence !== undefined) return { ...judged(evidence, timeMs), results: evidence.results }
  const nothing = { finding: null, inspection: null, earlier: null }
  return { ...listing, ...nothing, stationVerdict: 'inconclusive', failedInspection: false, results: [] }
}

const stationVerdict = defineQuery({
  summary:
    'The verdict on a listed station, with the result of each organization, the last inspection and a former owner.',
  args: queries.stationVerdict.args,
  refusals: ['fuel/unlisted-station'],
  handler: verdictOn,
})

const refusals = {
  'fuel/bad-date': {
    title: 'The inspection date is in the future, or before the last inspection',
    remedy:
      'Check the date against the last inspection in `etalon fuel verdict`. Enter inspections in chronological order.',
  },
} as const satisfies Refusals

/** @internal Exported so that TypeScript types can be generated for the contract's methods and queries. */
export const changes = {
  version: '1.2.0',
  methods: { listStations, reportSurvey, withdrawResults, inspectStation },
  queries: { stationRanking, stationVerdict },
  refusals,
} satisfies ContractChanges

/**
 * Version 1.2.0: verdicts account for inspection dates, changes of owner, repeated reports, and fraud that starts late
 * in a report's period.
 */
export const fuel12 = nextVersion(fuel11, changes)
