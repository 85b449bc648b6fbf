/** The contract's records and pure rules, for code that reads its state or predicts its results. It has no handlers. */

export { Id } from './arguments.ts'
export { type Judgement, judge } from './judge.ts'
export { type Counting, readingsOf } from './reading.ts'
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
  OPEN_REFUELS_MAX,
  pages,
  READING_WIDTH,
  type RefuelRecord,
  type RegionRecord,
  type SuspicionBasis,
  type VehicleRecord,
} from './records.ts'
export { settings } from './settings.ts'
export { fitEffects } from './statistics/fit.ts'
export { lnRatioPpm } from './statistics/integers.ts'
export type { Anchor } from './statistics/level.ts'
export type { Readings } from './statistics/readings.ts'
export { isCommitSigned, judgeDeclaration } from './tasks.ts'
export { LISTING_LENGTHS_MAX } from './v1-1/arguments.ts'
export { evidenceOf, type Judged, lnMilli, standingOf, URGENCY } from './v1-1/judge.ts'
export { LISTED_STATIONS_MAX } from './v1-1/list.ts'
export {
  MONTH_PATTERN,
  monthNumber,
  monthStartMs,
  PERIOD_MONTHS_MAX,
  PERIOD_MONTHS_MIN,
  periodProblem,
} from './v1-1/months.ts'
export type { JudgedStation } from './v1-1/queries.ts'
export {
  type EarlierFinding,
  type FormerOwner,
  type FuelProduct,
  type JudgedPump,
  listings,
  type PumpInspection,
  type PumpResult,
  type ReportedPump,
  type ReportedResult,
  regionOf,
  registers,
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
} from './v1-1/records.ts'
export { digestAfter, REPORTED_RESULTS_MAX, RESULT_PPM_MAX, RESULT_VEHICLES_MIN } from './v1-1/report.ts'
export { SURVEY_RULES, type SurveyRules } from './v1-1/settings.ts'
export { evidenceWithRecent, failedUntilMs, figuresOf, judgeStation, periodOf, unexpired } from './v1-2/judge.ts'
export { blindPpm, sinceMsOf, standingBeside } from './v1-2/standing.ts'
export { isAccusing, isFlagged, judged, judgePumps, type PumpEvidence } from './v1-3/judge.ts'
export { PUMPS_MAX } from './v1-3/limits.ts'
export type { StationAnswer } from './v1-3/queries.ts'
