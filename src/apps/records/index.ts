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
} from './anchored-key.js'
export { type ListedArchive, listArchives, runsPki22 } from './archive-list.js'
export {
  type BatchRecordVerdict,
  newestState,
  outcomeOf,
  type ProvenKeys,
  parseRecordFile,
  readBatchRecord,
} from './batch-record.js'
export { readCorrectedRecord } from './corrected-record.js'
export {
  CLOCK_MARGIN_MS,
  type DatedState,
  isAfterProof,
  readDatedState,
  withinEvidence,
} from './coverage.js'
export { anchoredRootStateKey, entryProblem, type FleetBatch, fleetBatchOf, fleetLeaf } from './fleet-batch.js'
export { type FleetRecordVerdict, fleetRecordFile, readFleetRecord } from './fleet-record.js'
export { KEY_REASONS, keyReason, keyReasonText } from './key-reason.js'
export { qualitiesOf } from './offline/compare-records.js'
export { GivenKeys, type KeySource, parseKeyList } from './offline/given-keys.js'
export { parseKey } from './offline/loose-keys.js'
export {
  type Checked,
  check,
  checkAll,
  fileKeysOf,
  formatOf,
  isContainer,
  type OfflineVerdict,
  statedKey,
} from './offline/signatures.js'
export { entitlementOf, instrumentStateKey } from './pki.js'
export { recentProof } from './recent-proof.js'
export { anchoredRecords, recordChain } from './records.js'
export { canBeWithin, isDated, type SignedTime, signedTimeOfReceipt, signedTimeOfRecord } from './signed-time.js'
export { type ApprovalNotice, approvalNotice, type UncheckedApproval } from './type-approval.js'
export { verifyRecord } from './verify-record.js'
