/** The contract's records and pure rules, for code that reads its state or predicts its results. It has no handlers. */

export { BATCH_RECORDS_MAX } from './anchoring/batches.ts'
export { qualityOf, quantityOf, readingsOf } from './anchoring/verdicts.ts'
export { Approval, Counter, Instrument, InstrumentType, Reason, Seals, Serial, Signature } from './arguments.ts'
export { type InstrumentQuestion, type InstrumentStatus, instrumentStatus } from './instrument-status.ts'
export { measuringKey, SIGNATURE_COST } from './keys/measuring-key.ts'
export { isParty } from './keys/new-key.ts'
export { type ApprovalRecord, type CountersRecord, instruments, type LastRecord, type RecordChain } from './records.ts'
export { Place } from './register/arguments.ts'
export { enter } from './register/entries.ts'
export { licences } from './register/licences.ts'
export { isGoneSince } from './suspensions/cases.ts'
export {
  examineAnyRecord,
  examineIsoTimedRecord,
  examineKey,
  examineRecord,
  type SigningKey,
  signingKey,
} from './tasks.ts'
