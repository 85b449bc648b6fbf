/** The contract's records and pure rules, for code that reads its state or predicts its results. It has no handlers. */

export { ALLOWED_CALLS_MAX, AllowedCall, allows, EVERY_CALL } from '../engine/rights.ts'
export { memberEntries, organizationEntries } from './entries.ts'
export { callsOf, isJob, JOBS, jobOf, memberRightsText, rightsText } from './jobs.ts'
export { keyProblem } from './keys.ts'
export {
  IDENTITY,
  type KeyRecord,
  type MemberRecord,
  memberKeys,
  members,
  type OrganizationRecord,
  organizations,
} from './records.ts'
