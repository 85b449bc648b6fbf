/** The contract's records and pure rules, for code that reads its state or predicts its results. It has no handlers. */

export { memberEntries, organizationEntries } from './entries.ts'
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
