/** The contract's records and pure rules, for code that reads its state or predicts its results. It has no handlers. */

export { type Judgement, judge } from './analysis/judge.ts'
export { fitEffects } from './analysis/statistics/fit.ts'
export { lnRatioPpm } from './analysis/statistics/integers.ts'
export type { Anchor } from './analysis/statistics/level.ts'
export type { Readings } from './analysis/statistics/readings.ts'
export { Id } from './arguments.ts'
export { isAccusing, isFlagged, judgedWithPumps, judgePumps, type PumpEvidence } from './pumps/judge.ts'
export { PUMPS_MAX } from './pumps/limits.ts'
export { currentUndo, type UndoRecord, undoRecords, withdrawnInspections } from './pumps/records.ts'
export {
  type AnalysisRecord,
  type DispenserFinding,
  type DispenserRecord,
  type DispenserStatus,
  type DispenserVerdict,
  FINDINGS_SIZE,
  type FindingsRecord,
  findingGroups,
  type HeadRecord,
  heads,
  type InconclusiveReason,
  type InspectionRecord,
  /** @internal Only the benchmarks import it from here. */
  OPEN_REFUELS_MAX,
  pages,
  READING_WIDTH,
  type RefuelRecord,
  type RegionRecord,
  type SuspicionBasis,
  type VehicleRecord,
} from './records.ts'
export { type Counting, readingsOf } from './refuels/reading.ts'
export { isCommitSigned, judgeDeclaration } from './refuels/tasks.ts'
export { LISTED_STATIONS_MAX, LISTING_LENGTHS_MAX } from './stations/arguments.ts'
export { failedUntilMs, figuresOf, judgeStation, periodOf, unexpired } from './stations/judge.ts'
export {
  type EarlierFinding,
  type FormerOwner,
  type FuelProduct,
  type Judged,
  type JudgedPump,
  type JudgedStation,
  listings,
  type PumpInspection,
  type PumpResult,
  type ReportedPump,
  type ReportedResult,
  regionOf,
  registers,
  type StationAnswer,
  type StationEvidence,
  type StationFinding,
  type StationInspection,
  type StationListing,
  type StationRegister,
  type StationVerdict,
  type SurveyMethod,
  type SurveyRecord,
  type SurveyResult,
  stationEvidence,
  surveys,
  type WithdrawnInspection,
} from './stations/records.ts'
export { REPORTED_RESULTS_MAX, RESULT_PPM_MAX, RESULT_VEHICLES_MIN } from './surveys/arguments.ts'
export {
  MONTH_PATTERN,
  monthNumber,
  monthStartMs,
  PERIOD_MONTHS_MAX,
  PERIOD_MONTHS_MIN,
  periodProblem,
} from './surveys/months.ts'
export { evidenceOf, evidenceWithRecent, lnMilli, URGENCY } from './surveys/odds.ts'
export { digestAfter } from './surveys/receive.ts'
export { SURVEY_RULES, type SurveyRules, settingsFor } from './surveys/settings.ts'
export { blindPpm, sinceMsOf, standingBeside, standingOf } from './surveys/standing.ts'
