export {
  OMITTED,
  type OpenedBody,
  omitBatches,
  openBody,
  openBodyAlone,
  openPartialBody,
  transactionTree,
} from './block-body.ts'
export {
  chainProblem,
  finalityProblem,
  isCertificateOf,
  type VoteVerifier,
  verifyCertificate,
} from './certificates.ts'
export { continues, isBehind, NO_PLACE, takeInOrder } from './lane-order.ts'
export { isSignedBy, type Member, type Members, membersOf } from './members.ts'
export {
  administratorProblem,
  isRecovery,
  isSameRecovery,
  leftBehind,
  type OldView,
  type RecoveryChecks,
  type RecoveryLink,
  recoveryProblem,
  signatureProblem,
  statementProblem,
} from './recovery.ts'
export { type Skipped, selectTransactions } from './selection.ts'
export { batchStatement, clientSignature, foreignVouching, isValidSignature } from './signatures.ts'
export { type SoleSigners, soleSigners } from './sole-signers.ts'
export { linkProblem } from './view-links.ts'
