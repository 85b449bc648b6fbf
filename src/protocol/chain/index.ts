export {
  OMITTED,
  type OpenedBody,
  omitBatches,
  openBody,
  openBodyAlone,
  openPartialBody,
  transactionTree,
} from './block-body.js'
export {
  chainProblem,
  finalityProblem,
  isCertificateOf,
  type VoteVerifier,
  verifyCertificate,
} from './certificates.js'
export { continues, isBehind, NO_PLACE, takeInOrder } from './lane-order.js'
export { isSignedBy, type Member, type Members, membersOf } from './members.js'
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
} from './recovery.js'
export { type Skipped, selectTransactions } from './selection.js'
export { batchStatement, clientSignature, foreignVouching, isValidSignature } from './signatures.js'
export { type SoleSigners, soleSigners } from './sole-signers.js'
export { linkProblem } from './view-links.js'
