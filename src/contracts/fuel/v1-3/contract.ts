import type { Refusals } from '../../engine/contract.ts'
import { type ContractChanges, nextVersion } from '../../engine/next-version.ts'
import { fuel12 } from '../v1-2/contract.ts'
import { inspectStation, listStations, reportSurvey, withdrawResults } from './methods.ts'
import { stationRanking, stationVerdict } from './queries.ts'

const refusals = {
  'fuel/duplicate-pump': {
    title: 'A result names the same pump twice',
    remedy: 'Report each pump once per station and product.',
  },
} as const satisfies Refusals

/** @internal Exported so that TypeScript types can be generated for the contract's methods and queries. */
export const changes = {
  version: '1.3.0',
  methods: { listStations, reportSurvey, withdrawResults, inspectStation },
  queries: { stationRanking, stationVerdict },
  events: {
    'fuel/pumps-surveyed': "A fleet reported its results for a station's pumps.",
    'fuel/pumps-judged': "The verdicts on a station's pumps after its evidence changed. They replace all earlier ones.",
    'fuel/pump-inspected': 'An authority inspected one pump of a listed station.',
  },
  refusals,
} satisfies ContractChanges

/** Version 1.3.0: fleets report on single pumps, which are judged and inspected separately from their station. */
export const fuel13 = nextVersion(fuel12, changes)
