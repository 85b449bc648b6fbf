/** Reads and submits lists of instruments, reads interval data, and checks billing runs. */

export { type AnchoredFirmware, anchoredFirmware, newFirmware, type SentRecord } from './anchored-firmware.js'
export { instrumentsOfApproval } from './approval-instruments.js'
export { demandAnchored, demandSigned, provenReceipt, readRecords } from './batch-file.js'
export { BILL_RESULTS } from './billing/check.js'
export { BillFolder, MISMATCHES_FILE, RESULTS_FILE } from './billing/folder.js'
export type { Checker } from './billing/nearby.js'
export { countOtherUsers } from './billing/own-file.js'
export { runBills } from './billing/run.js'
export { CaseChoice, casesText, isCase, whyNotClosedAlone } from './case-choice.js'
export { fieldRecords } from './field-records.js'
export type { Action, AnyAction, EventMethod, LifeMethod, ListMethod, Located, Refusal } from './lists/action.js'
export { DryRun } from './lists/dry-run.js'
export { CHANGES, Edition } from './lists/edition.js'
export { KEY_ACTIONS } from './lists/events.js'
export { historyRows } from './lists/history-rows.js'
export { LIFE_ACTIONS } from './lists/legal-life.js'
export { licensing } from './lists/licences.js'
export { type RunModules, recordsNow, runList } from './lists/list-run.js'
export { rowsWithRecords } from './lists/prepare.js'
export {
  evidenceOn,
  lastOfPump,
  nowFor,
  type Pump,
  type PumpPlan,
  planPumps,
  recentPumpOf,
} from './lists/pump-inspections.js'
export { register, registerWithoutUsers } from './lists/register.js'
export { locateInstruments, withPrefix } from './lists/register-ids.js'
export { Registry } from './lists/registry.js'
export { REPORT_TITLES, Report } from './lists/report.js'
export { METHODS, type Reader, readerFor, rowsToRun, survey } from './lists/rows.js'
export { resuming, suspending } from './lists/suspensions.js'
export { Tally } from './lists/tally.js'
export { outrankingRejection, VisitResults } from './lists/visit-results.js'
export { entryFor, inspecting, repairing, type Visit, type VisitOptions } from './lists/visits.js'
export { isOcppLog, keysInLog, type LogKeys } from './log-keys.js'
export { readInstrumentPublicKey, readInstrumentSigner, signDer } from './readers/instrument-key.js'
export { DIRECTION_NAMES } from './readers/intervals/channel.js'
export { isSeries, readIntervals } from './readers/intervals/index.js'
export type { Intervals } from './readers/intervals/intervals.js'
export type { IntervalOptions } from './readers/intervals/options.js'
export { isoTime } from './readers/intervals/timeline.js'
export { openBills } from './readers/lists/bills.js'
export { BadRow, cellsReader } from './readers/lists/cells.js'
export type { TimeField } from './readers/lists/fields.js'
export { type Defaults, type Fields, type ListFile, openList, requireFields } from './readers/lists/list-file.js'
export { NO_PERIOD, periodOf } from './readers/lists/register-cells.js'
export {
  checkColumns,
  ENTRY_FIELDS,
  INSPECTION_FIELDS,
  LICENCE_FIELDS,
  NO_FILE,
  REPAIR_FIELDS,
  type RegisterFile,
} from './readers/lists/register-columns.js'
export { expandedDate } from './readers/lists/times.js'
export { listRegister, parseDue, type RegisterList } from './register-list.js'
export {
  type ApprovalQuestion,
  type ApprovalStatus,
  approvalRows,
  approvalStatus,
  approvalText,
  readApproval,
} from './type-approval.js'
