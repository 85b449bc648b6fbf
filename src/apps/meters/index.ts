/** Reads and submits lists of instruments, reads interval data, and checks billing runs. */

export { type AnchoredFirmware, anchoredFirmware, newFirmware, type SentRecord } from './anchored-firmware.ts'
export { instrumentsOfApproval } from './approval-instruments.ts'
export { demandAnchored, demandSigned, provenReceipt, readRecords } from './batch-file.ts'
export { BILL_RESULTS } from './billing/check.ts'
export { BillFolder, MISMATCHES_FILE, RESULTS_FILE } from './billing/folder.ts'
export type { Checker } from './billing/nearby.ts'
export { countOtherUsers } from './billing/own-file.ts'
export { runBills } from './billing/run.ts'
export { CaseChoice, casesText, isCase, whyNotClosedAlone } from './case-choice.ts'
export { fieldRecords } from './field-records.ts'
export { lapsedRepair } from './lapsed-repair.ts'
export type { Action, AnyAction, EventMethod, LifeMethod, ListMethod, Located, Refusal } from './lists/action.ts'
export { DryRun } from './lists/dry-run.ts'
export { CHANGES, Edition } from './lists/edition.ts'
export { KEY_ACTIONS } from './lists/events.ts'
export { historyRows } from './lists/history-rows.ts'
export { LIFE_ACTIONS } from './lists/legal-life.ts'
export { licensing, NO_END_MS } from './lists/licences.ts'
export { type RunModules, recordsNow, runList } from './lists/list-run.ts'
export { rowsWithRecords } from './lists/prepare.ts'
export {
  nowFor,
  type Pump,
  type PumpPlan,
  planPumps,
  recentPumpOf,
} from './lists/pump-inspections.ts'
export { type KeptInspection, planWithdrawal, pumpsSince } from './lists/pump-withdrawals.ts'
export { register, registerWithoutUsers } from './lists/register.ts'
export { locateInstruments, withPrefix } from './lists/register-ids.ts'
export { Registry } from './lists/registry.ts'
export { REPORT_TITLES, Report } from './lists/report.ts'
export { type Reader, readerFor, rowsToRun, survey } from './lists/rows.ts'
export { entryFor, type Visit } from './lists/same-visit.ts'
export { resuming, suspending } from './lists/suspensions.ts'
export { LISTED_MAX, Tally } from './lists/tally.ts'
export { outrankingRejection, VisitResults } from './lists/visit-results.ts'
export { inspecting, repairing, type VisitOptions } from './lists/visits.ts'
export { isOcppLog, keysInLog, type LogKeys } from './log-keys.ts'
export { readInstrumentPublicKey, readInstrumentSigner, signDer } from './readers/instrument-key.ts'
export { DIRECTION_NAMES } from './readers/intervals/channel.ts'
export { isSeries, readIntervals } from './readers/intervals/index.ts'
export type { Intervals } from './readers/intervals/intervals.ts'
export type { IntervalOptions } from './readers/intervals/options.ts'
export { isoTime } from './readers/intervals/timeline.ts'
export { openBills } from './readers/lists/bills.ts'
export { BadRow, cellsReader } from './readers/lists/cells.ts'
export type { TimeField } from './readers/lists/fields.ts'
export { markOf } from './readers/lists/licence-cells.ts'
export { type Defaults, type Fields, type ListFile, openList, requireFields } from './readers/lists/list-file.ts'
export { OptionUse } from './readers/lists/option-use.ts'
export { NO_PERIOD, periodOf } from './readers/lists/register-cells.ts'
export { ENTRY_FIELDS, INSPECTION_FIELDS, LICENCE_FIELDS, REPAIR_FIELDS } from './readers/lists/register-columns.ts'
export { checkColumns, NO_FILE, type RegisterFile } from './readers/lists/register-file.ts'
export { expandedDate, startOfDay } from './readers/lists/times.ts'
export { instantsOf, zoneNamed } from './readers/zones.ts'
export { listRegister, parseDue, type RegisterList } from './register-list.ts'
export { type RegisterReport, readReport } from './register-report.ts'
export {
  type ApprovalQuestion,
  type ApprovalStatus,
  approvalRows,
  approvalStatus,
  approvalText,
  readApproval,
} from './type-approval.ts'
