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
  {
    version: '1.4.0',
    rules: {
      /** Each change to a station also keeps what its pumps would have without their newest inspections. */
      withdrawsInspections: true,
      /** By default, a pump in Brazil may deliver 0.5 % too little, instead of 0.3 %. */
      followsPortaria227: true,
    },
    methods: ['withdrawInspection'],
  },
] as const satisfies readonly VersionRow[]

export type Rules = RulesOf<typeof VERSIONS>
