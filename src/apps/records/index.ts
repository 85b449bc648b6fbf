/** Verifies instruments' signed records: offline, and against the keys and anchors on the ledger. */

export {
  type AnchoringReceipt,
  type CurrentVerdict,
  currentVerdict,
  type JudgedRecord,
  judgeAnchored,
  judgedRecords,
  judgeReceipt,
  resultSigner,
} from './anchored-key.ts'
export { type ListedArchive, listArchives, runsPki22 } from './archive-list.ts'
export {
  type BatchRecordVerdict,
  newestState,
  outcomeOf,
  type ProvenKeys,
  parseRecordFile,
  readBatchRecord,
} from './batch-record.ts'
export { readCorrectedRecord } from './corrected-record.ts'
export {
  CLOCK_MARGIN_MS,
  type DatedState,
  isAfterProof,
  lastRecordedMs,
  readDatedState,
  withinEvidence,
} from './coverage.ts'
export { anchoredRootStateKey, entryProblem, type FleetBatch, fleetBatchOf, fleetLeaf } from './fleet-batch.ts'
export { type FleetRecordVerdict, fleetRecordFile, readFleetRecord } from './fleet-record.ts'
export { KEY_REASONS, keyReason, keyReasonText } from './key-reason.ts'
export { qualitiesOf } from './offline/compare-records.ts'
export { GivenKeys, type KeySource, parseKeyList } from './offline/given-keys.ts'
export { parseKey } from './offline/loose-keys.ts'
export {
  type Checked,
  check,
  checkAll,
  fileKeysOf,
  formatOf,
  isContainer,
  type OfflineVerdict,
  statedKey,
} from './offline/signatures.ts'
export { entitlementOf, instrumentStateKey } from './pki.ts'
export { recentProof } from './recent-proof.ts'
export { anchoredRecords, recordChain } from './records.ts'
export { canBeWithin, isDated, type SignedTime, signedTimeOfReceipt, signedTimeOfRecord } from './signed-time.ts'
export { type ApprovalNotice, approvalNotice, type UncheckedApproval } from './type-approval.ts'
export { verifyRecord } from './verify-record.ts'
