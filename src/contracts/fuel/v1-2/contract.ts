import { defineQuery, type Refusals } from '../../engine/contract.js'
import { type ContractChanges, nextVersion } from '../../engine/next-version.js'
import { fuel11 } from '../v1-1/contract.js'
import * as queries from '../v1-1/queries.js'
import { listings, type SurveyResult, stationEvidence } from '../v1-1/records.js'
import { judged, rankOf } from './judge.js'
import { inspectStation, listStations, reportSurvey, withdrawResults } from './methods.js'

/** The Latin letters with accents. Unicode never changes how they decompose, whereas it adds others. */
const ACCENTED = /[\u00c0-\u017f\u0218-\u021b]/g

const stationRanking = queries.rankingBy({
  judged,
  rankAt: (evidence, timeMs) => rankOf(judged(evidence, timeMs), timeMs),
  folded: (place) =>
    queries.folded(place.replaceAll(ACCENTED, (letter) => letter.normalize('NFD')).replaceAll(/[\u0300-\u036f]/g, '')),
})

const stationVerdict = defineQuery({
  summary:
    'The verdict on a listed station, with the result of each organization, the last inspection and a former owner.',
  args: queries.stationVerdict.args,
  refusals: ['fuel/unlisted-station'],
  handler(ctx, { station, timeMs }): queries.JudgedStation & { readonly results: readonly SurveyResult[] } {
    const listing = listings.need(ctx, station, 'fuel/unlisted-station')
    const evidence = stationEvidence.get(ctx.state, station)
    if (evidence !== undefined) return { ...judged(evidence, timeMs), results: evidence.results }
    const nothing = { finding: null, inspection: null, earlier: null }
    return { ...listing, ...nothing, stationVerdict: 'inconclusive', failedInspection: false, results: [] }
  },
})

const refusals = {
  'fuel/bad-date': {
    title: 'The date of an inspection lies in the future, or before the last inspection',
    remedy: 'Check the date, and the last inspection with `etalon fuel verdict`. Enter inspections in their order.',
  },
} as const satisfies Refusals

/** @internal The types of calls are generated from this export. */
export const changes = {
  version: '1.2.0',
  methods: { listStations, reportSurvey, withdrawResults, inspectStation },
  queries: { stationRanking, stationVerdict },
  refusals,
} satisfies ContractChanges

/** Keeps verdicts true over the years: through inspections, new owners, further reports and fraud that begins late. */
export const fuel12 = nextVersion(fuel11, changes)
