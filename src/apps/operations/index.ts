/** Founds networks, and backs up, audits, compares and recovers replicas. */

export { advance, refuseStop, switchesOnTheWay } from './advance.js'
export { auditLedger, progress, type Report } from './audit-ledger.js'
export { BACKUP } from './backup/files.js'
export { writeBackup } from './backup/folder.js'
export { checkCopy, copyArchive, copyGateway, GATEWAY_FILES, restoreGateway } from './backup/gateway.js'
export { backupDamage, missingManifest } from './backup/manifest-check.js'
export { copyReplica, REPLICA_FILES, restoreReplica } from './backup/replica.js'
export { type BlockRange, BlockReader } from './block-reader.js'
export { type Comparison, compare, finalizedHeight, SETTLE_MS } from './compare-replicas.js'
export { checkDeployment, deployWith, findCode, lastDeployment, proposedCode, uploadContract } from './deployment.js'
export { type Difference, differenceAt, type Field, findFork, type Pair } from './diff.js'
export { adminReplacement, admission, type ProposedChange, replicaAddition } from './founding/admission.js'
export { ADDRESS_EXAMPLE, addressProblem, givenAddresses, readFounder } from './founding/founder.js'
export { assemble, checkGenesis } from './founding/genesis.js'
export { readAnyMemberPart } from './founding/member-part.js'
export { createOrganization, type FounderFiles, type Settings } from './founding/organization.js'
export { badPublic, publicPart, readMemberPart, readReplicaPart } from './founding/public-part.js'
export { allPages, membersOf, replicasOf, resolveDid, runsGovernance, runsVersion } from './governance.js'
export { importLedger } from './import-ledger.js'
export { type LogWitness, lostBlocks, readWitness } from './ledger-log.js'
export { observerAddition, observerRemoval, observersOf } from './observers.js'
export { pruneStopped } from './prune-stopped.js'
export { candidateOf } from './recovery/candidate.js'
export { checkFirst, checkKey, checkLedger, votesAbove } from './recovery/checks.js'
export type { CandidateDocument } from './recovery/documents.js'
export { draftOf } from './recovery/draft.js'
export {
  checkStatement,
  combineCopies,
  openStatement,
  type Statement,
  signedLink,
  signStatement,
} from './recovery/statement.js'
export {
  areHealthy,
  failureText,
  healthOf,
  isHealthy,
  type Row,
  rowDocument,
  statesIn,
  statusOf,
  twinsIn,
  unansweredMembers,
} from './replica-states.js'
export { runningFindings } from './running-checkup.js'
export { installSnapshot, writeSnapshot } from './snapshot-file.js'
export { StopCheck, type StopVerdict } from './stop-check.js'
export {
  type CurrentKey,
  checkedFolder,
  currentKey,
  type DataFolder,
  requireLedger,
  withLedger,
} from './stopped-ledger.js'
export { reportedStalls, sayTolerance } from './tolerance.js'
export {
  builtInCode,
  checkVersions,
  MISSING_REMEDY,
  missingWarnings,
  pendingTexts,
  refuseEmptyStart,
  reportedCodes,
  reportedReleases,
  sandboxWarnings,
  switchNotes,
  warnOfMissingSandbox,
} from './versions.js'
