/** Fuel dispenser surveillance: reads statements and tank logs, runs surveys, and reports their results. */

export { commitArguments, commitReading, revealArguments } from './commitments.ts'
export { writeDriver } from './invented/club.ts'
export {
  type InventedFleet,
  type InventedStation,
  inventStations,
  type PumpPicker,
  registerText,
  statementLines,
} from './invented/statements.ts'
export { pumpOf } from './readers/pumps.ts'
export { fileName } from './readers/refuel.ts'
export { LOCATED_COLUMNS, REGISTER_COLUMNS, readLocatedStations, readRegister } from './readers/register.ts'
export { readStatement, type StatementOptions } from './readers/statement.ts'
export { STATEMENT_COLUMNS } from './readers/statement-columns.ts'
export {
  dispenserReport,
  errorText,
  groupReport,
  percent,
  readingsText,
  verdictText,
} from './reports/dispenser-report.ts'
export { type FuelEvidence, fuelEvidenceOf, withMark } from './reports/evidence.ts'
export { deviationOf, flaggedPumps, hiddenPumps } from './reports/figures.ts'
export { fuelPage } from './reports/page.ts'
export {
  accuserText,
  DEVIATION_TITLE,
  deviationCell,
  deviationText,
  FINDING_TITLES,
  findingCells,
  latelyText,
  uncreditedText,
} from './reports/phrases.ts'
export { type PumpInstrument, pumpInstruments } from './reports/pump-instruments.ts'
export { notesOnPump } from './reports/pump-report.ts'
export { counted, type FuelReport, type Row, tablesOf, withCoverage } from './reports/report.ts'
export {
  earlierText,
  failedText,
  formerText,
  listingText,
  noEvidenceReport,
  stationReport,
} from './reports/station-report.ts'
export { featuresOf, listStations, planImport, readListings, surveyRules } from './surveys/listings.ts'
export { surveyPage } from './surveys/page.ts'
export { type PeriodOptions, periodOf } from './surveys/period.ts'
export { poolText, readPool } from './surveys/pool/pool.ts'
export { memberSummary, unmatchedNames } from './surveys/pool/summary.ts'
export { type Computed, prepareReport, repeatReport, submitReport } from './surveys/report.ts'
export { defaultPathOf, keepReport, type ReportFile, readReportFile, surveyIdOf } from './surveys/report-file.ts'
export { isAccused } from './surveys/station-result.ts'
export { sumOf } from './surveys/statistics.ts'
export {
  balanceTexts,
  contrastTexts,
  fileRows,
  filesJson,
  headline,
  notProven,
  placeText,
  resultJson,
  resultRows,
  sensitivityOf,
  summaryRows,
  withLeadPumps,
} from './surveys/summary.ts'
export { CURRENT_CALCULATION, calculationsFor, surveyRefuels } from './surveys/survey.ts'
export { readTankLog, type TankLog } from './tank/index.ts'
export { badLevels } from './tank/json-levels.ts'
export { readLevels, toPpmOfTank } from './tank/levels.ts'
export { TANK_LITRES_MAX } from './tank/log.ts'
export { ageWarnings, countingWarnings } from './tank/warnings.ts'
