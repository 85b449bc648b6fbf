/** Founds networks, and backs up, audits, compares and recovers replicas. */

export { advance, refuseStop, switchesOnTheWay } from './advance.ts'
export { auditLedger, progress, type Report } from './audit-ledger.ts'
export { hasWhole } from './backup/checkpoints.ts'
export { BACKUP } from './backup/files.ts'
export { writeBackup } from './backup/folder.ts'
export { checkCopy, copyArchive, copyGateway, GATEWAY_FILES, restoreGateway } from './backup/gateway.ts'
export { backupDamage, missingManifest } from './backup/manifest-check.ts'
export { copyReplica, REPLICA_FILES, restoreReplica } from './backup/replica.ts'
export { type BlockRange, BlockReader } from './block-reader.ts'
export { type Comparison, compare, finalizedHeight, SETTLE_MS } from './compare-replicas.ts'
export { checkDeployment, deployWith, findCode, lastDeployment, proposedCode, uploadContract } from './deployment.ts'
export { type Difference, differenceAt, type Field, findFork, type Pair } from './diff.ts'
export { adminReplacement, admission, type ProposedChange, replicaAddition } from './founding/admission.ts'
export { ADDRESS_EXAMPLE, addressProblem, givenAddresses, readFounder } from './founding/founder.ts'
export { assemble, checkGenesis } from './founding/genesis.ts'
export { readAnyMemberPart } from './founding/member-part.ts'
export { createOrganization, type FounderFiles, type Settings } from './founding/organization.ts'
export { badPublic, publicPart, readMemberPart, readReplicaPart } from './founding/public-part.ts'
export { allPages, membersOf, replicasOf, resolveDid, runsGovernance, runsVersion } from './governance.ts'
export { importLedger } from './import-ledger.ts'
export { type LogWitness, lostBlocks, readWitness } from './ledger-log.ts'
export { observerAddition, observerRemoval, observersOf } from './observers.ts'
export { pruneStopped } from './prune-stopped.ts'
export { candidateOf } from './recovery/candidate.ts'
export { checkFirst, checkKey, checkLedger, votesAbove } from './recovery/checks.ts'
export type { CandidateDocument } from './recovery/documents.ts'
export { draftOf } from './recovery/draft.ts'
export {
  checkStatement,
  combineCopies,
  openStatement,
  type Statement,
  signedLink,
  signStatement,
} from './recovery/statement.ts'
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
} from './replica-states.ts'
export { runningFindings } from './running-checkup.ts'
export { installSnapshot, writeSnapshot } from './snapshot-file.ts'
export { StopCheck, type StopVerdict } from './stop-check.ts'
export {
  type CurrentKey,
  checkedFolder,
  currentKey,
  type DataFolder,
  requireLedger,
  withLedger,
} from './stopped-ledger.ts'
export { reportedStalls, sayTolerance } from './tolerance.ts'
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
} from './versions.ts'
