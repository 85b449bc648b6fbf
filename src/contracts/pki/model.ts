/** The contract's records and pure rules, for code that reads its state or predicts its results. It has no handlers. */

export { qualityOf, quantityOf, readingsOf } from './anchoring/verdicts.ts'
export {
  Approval,
  BATCH_RECORDS_MAX,
  Counter,
  Instrument,
  InstrumentType,
  Reason,
  Seals,
  Serial,
  Signature,
} from './arguments.ts'
export { type InstrumentQuestion, type InstrumentStatus, instrumentStatus } from './instrument-status.ts'
export { isParty } from './instruments/callers.ts'
export { ENTRY_LENGTH, HISTORY_MAX } from './instruments/history.ts'
export { isGoneSince } from './instruments/instrument.ts'
export { measuringKey, SIGNATURE_COST } from './keys/measuring-key.ts'
export { type ApprovalRecord, type CountersRecord, instruments, type LastRecord, type RecordChain } from './records.ts'
export { Place } from './register/arguments.ts'
export { licences } from './register/records.ts'
export {
  examineAnyRecord,
  examineIsoTimedRecord,
  examineKey,
  examineRecord,
  type SigningKey,
  signingKey,
} from './tasks.ts'
