import type { Refusals } from '../../engine/contract.ts'
import { type ContractChanges, nextVersion } from '../../engine/next-version.ts'
import { IDENTITY } from '../../identity/model.ts'
import { fuel } from '../contract.ts'
import { inspectStation, listStations } from '../stations/list.ts'
import { listedStations, stationRanking, stationVerdict, survey } from '../stations/queries.ts'
import { reportSurvey, withdrawResults } from '../surveys/report.ts'
import { settings } from '../surveys/settings.ts'

const refusals = {
  'fuel/unknown-register': {
    title: 'No authority has listed stations in this region',
    remedy: 'Check the region with `etalon fuel ranking`, or have an authority run `etalon fuel import`.',
  },
  'fuel/foreign-register': {
    title: "Another authority maintains this region's station list",
    remedy: 'Ask the authority named in the detail to update it, or choose another region.',
  },
  'fuel/unlisted-station': {
    title: 'No authority has listed a station with this id',
    remedy: 'Write the id as REGION/ID, or have the authority list the station.',
  },
  'fuel/bad-period': {
    title: 'A report must cover 3 to 12 whole past months, and be no older than the `lifeMonths` setting',
    remedy: 'Choose another period, or use a newer statement.',
  },
  'fuel/survey-mismatch': {
    title: 'The results do not continue the report with this id',
    remedy: 'Read the report with `etalon query fuel survey`, and resume after the results already received.',
  },
  'fuel/unknown-survey': {
    title: 'The organization has no report with this id',
    remedy: 'Check the organization and the id. The report may never have been submitted.',
  },
  'fuel/no-result': {
    title: 'The organization has no current result at the station',
    remedy: 'Check the id with `etalon fuel verdict`. The result may have expired.',
  },
} as const satisfies Refusals

/** @internal Exported so that TypeScript types can be generated for the contract's methods and queries. */
export const changes = {
  version: '1.1.0',
  summary: "Monitors fuel stations using fleets' statements, and dispensers using the vehicles that refuel at them.",
  reads: [...fuel.reads, IDENTITY],
  methods: { listStations, reportSurvey, withdrawResults, inspectStation },
  queries: { stationRanking, stationVerdict, listedStations, survey },
  events: {
    'fuel/station-listed': 'An authority listed a station, or updated it.',
    'fuel/surveyed': 'A fleet reported its result for a station and product.',
    'fuel/results-withdrawn': 'A fleet withdrew its results at a station.',
    'fuel/station-inspected': 'An authority inspected a listed station on site.',
    'fuel/station-judged': 'The verdict on a listed station after its evidence changed.',
  },
  refusals,
  settings,
} satisfies ContractChanges<keyof typeof refusals>

/** Adds surveys: authorities list stations, and fleets report on them without involving the station owners. */
export const fuel11 = nextVersion(fuel, changes)
