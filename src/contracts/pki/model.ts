/** The contract's records and pure rules, for code that reads its state or predicts its results. It has no handlers. */

export { Approval, Counter, Instrument, InstrumentType, Reason, Seals, Serial, Signature } from './arguments.ts'
export { isParty } from './instrument.ts'
export { type InstrumentQuestion, type InstrumentStatus, instrumentStatus } from './instrument-status.ts'
export { measuringKey, SIGNATURE_COST } from './measuring-key.ts'
export { BATCH_RECORDS_MAX } from './methods/anchor.ts'
export { type ApprovalRecord, type CountersRecord, instruments, type LastRecord, type RecordChain } from './records.ts'
export {
  examineAnyRecord,
  examineIsoTimedRecord,
  examineKey,
  examineRecord,
  type SigningKey,
  signingKey,
} from './tasks.ts'
export { Place } from './v2-4/arguments.ts'
export { isGoneSince } from './v2-4/cases.ts'
export { enter } from './v2-4/entries.ts'
export { licences } from './v2-4/licences.ts'
export { qualityOf, quantityOf, readingsOf } from './verdicts.ts'
