/** What the dashboard uses of this application. Unlike `index.ts`, it loads no Node module. */

export { type ApprovedInstrument, instrumentsOfApproval } from './approval-instruments.ts'
export { lapsedRepair } from './lapsed-repair.ts'
export { listRegister, parseDue, type RegisterList, type RegisterSelection } from './register-list.ts'
export {
  type ApprovalStatus,
  approvalStateKey,
  approvalStatus,
  type CheckedApproval,
  readApproval,
} from './type-approval.ts'
