import type { FormerTexts } from '../../engine/version-table.ts'
import { inspectStation, reportSurvey } from './methods.ts'
import { stationVerdict } from './queries.ts'

export const FORMER_TEXTS: readonly FormerTexts[] = [
  { until: '1.0.0', summary: 'Field surveillance of fuel dispensers, using the vehicles that refuel at them.' },
  {
    // Without this entry, the next one would also apply to the retired handlers.
    until: '1.1.0',
    summaries: {
      reportSurvey: reportSurvey.summary,
      inspectStation: inspectStation.summary,
      stationVerdict: stationVerdict.summary,
    },
  },
  {
    until: '1.2.0',
    summaries: {
      reportSurvey:
        "Reports the next results of a fleet's survey. Each replaces the organization's result for that station and product, unless the existing one is better evidence.",
      inspectStation:
        'Records an inspection of a listed station, optionally with its own date. Only periods that begin later count, and an earlier accusation stays visible.',
      stationVerdict:
        'The verdict on a listed station, with the result of each organization, the last inspection and a former owner.',
    },
  },
]
