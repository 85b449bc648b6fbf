import type { RulesOf, VersionRow } from '../engine/version-table.ts'

export const VERSIONS = [
  { version: '1.0.0' },
  {
    version: '1.1.0',
    rules: {
      /** Authorities list stations, and fleets report on them without involving the station owners. */
      takesSurveys: true,
    },
    methods: ['listStations', 'reportSurvey', 'withdrawResults', 'inspectStation'],
    queries: ['stationRanking', 'stationVerdict', 'listedStations', 'survey'],
  },
  {
    version: '1.2.0',
    rules: {
      /** Verdicts account for inspection dates, changes of owner, repeated reports, and fraud that starts late. */
      keepsDossiers: true,
    },
    arguments: { reportSurvey: ['replace'], inspectStation: ['dateMs'] },
  },
  {
    version: '1.3.0',
    rules: {
      /** Fleets report on single pumps, which are judged and inspected separately from their station. */
      judgesPumps: true,
    },
    arguments: { inspectStation: ['pump'] },
  },
] as const satisfies readonly VersionRow[]

export type Rules = RulesOf<typeof VERSIONS>
