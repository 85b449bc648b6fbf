/** Fuel dispenser surveillance: reads statements and tank logs, runs surveys, and reports their results. */

export { commitArguments, commitReading, revealArguments } from './commitments.js'
export { writeDriver } from './invented/club.js'
export {
  type InventedFleet,
  type InventedStation,
  inventStations,
  type PumpPicker,
  registerText,
  statementLines,
} from './invented/statements.js'
export { pumpOf } from './readers/pumps.js'
export { fileName } from './readers/refuel.js'
export { LOCATED_COLUMNS, REGISTER_COLUMNS, readLocatedStations, readRegister } from './readers/register.js'
export { readStatement, type StatementOptions } from './readers/statement.js'
export { STATEMENT_COLUMNS } from './readers/statement-columns.js'
export {
  dispenserReport,
  errorText,
  groupReport,
  percent,
  readingsText,
  verdictText,
} from './reports/dispenser-report.js'
export { type FuelEvidence, fuelEvidenceOf, withMark } from './reports/evidence.js'
export { deviationOf, flaggedPumps, hiddenPumps } from './reports/figures.js'
export { fuelPage } from './reports/page.js'
export {
  accuserText,
  DEVIATION_TITLE,
  deviationCell,
  deviationText,
  FINDING_TITLES,
  findingCells,
  latelyText,
  uncreditedText,
} from './reports/phrases.js'
export { type PumpInstrument, pumpInstruments } from './reports/pump-instruments.js'
export { notesOnPump } from './reports/pump-report.js'
export { counted, type FuelReport, type Row, tablesOf, withCoverage } from './reports/report.js'
export {
  earlierText,
  failedText,
  formerText,
  listingText,
  noEvidenceReport,
  stationReport,
} from './reports/station-report.js'
export { featuresOf, listStations, planImport, readListings, surveyRules } from './surveys/listings.js'
export { surveyPage } from './surveys/page.js'
export { type PeriodOptions, periodOf } from './surveys/period.js'
export { poolText, readPool } from './surveys/pool/pool.js'
export { memberSummary, unmatchedNames } from './surveys/pool/summary.js'
export { type Computed, prepareReport, repeatReport, submitReport } from './surveys/report.js'
export { defaultPathOf, keepReport, type ReportFile, readReportFile, surveyIdOf } from './surveys/report-file.js'
export { isAccused } from './surveys/station-result.js'
export { sumOf } from './surveys/statistics.js'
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
} from './surveys/summary.js'
export { CURRENT_CALCULATION, calculationsFor, surveyRefuels } from './surveys/survey.js'
export { readTankLog, type TankLog } from './tank/index.js'
export { badLevels } from './tank/json-levels.js'
export { readLevels, toPpmOfTank } from './tank/levels.js'
export { TANK_LITRES_MAX } from './tank/log.js'
export { ageWarnings, countingWarnings } from './tank/warnings.js'
