/** What the dashboard uses of this application. Unlike `index.ts`, it loads no Node module. */

export { type FuelEvidence, fuelEvidenceOf, type StationWithResults } from './reports/evidence.ts'
export {
  asOf,
  deviationOf,
  flaggedPumps,
  flaggedResults,
  hasWorsePump,
  hiddenPumps,
  holdsUntilMs,
  isAlarming,
  ODDS_MAX,
  type PumpResultWithStatus,
  type ResultStatus,
  roundedOdds,
  statusOf,
  worseLately,
} from './reports/figures.ts'
export { type PumpInstrument, pumpInstruments } from './reports/pump-instruments.ts'
