/** The contract's records and pure rules, for code that reads its state or predicts its results. It has no handlers. */

export {
  type CohortRecord,
  type ContributionRecord,
  type DocumentRecord,
  type Holder,
  type PaillierKeyRecord,
  privacyKeys,
  type RecipientRecord,
} from './records.ts'
