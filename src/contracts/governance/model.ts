/** The contract's records and pure rules, for code that reads its state or predicts its results. It has no handlers. */

export {
  DeployingChangeArgument,
  REPLICA_ID_MAX,
  TAKEOVER_DELAY_MS_MAX,
  TAKEOVER_DELAY_MS_MIN,
} from './change-arguments.ts'
export { changedBounds, changedReplicas } from './change-view.ts'
export { DeploymentHistory } from './deployment-history.ts'
export { CHANGES_MAX } from './methods/propose.ts'
export {
  type ApprovedVersion,
  type CandidateRecord,
  type CandidatesRecord,
  type Change,
  contractSettings,
  contractVersions,
  GOVERNANCE,
  governanceKeys,
  type NewAdmin,
  type ParametersRecord,
  type ProposalRecord,
  type ProposalStatus,
  proposals,
  type RegisterRecord,
  type ReplicaRecord,
  register,
  scheduledView,
  usedKeyKey,
  type VersionsRecord,
  type ViewRecord,
  views,
} from './records.ts'
export { versionsBefore } from './switches.ts'
export {
  type Deployment,
  deployedNow,
  deployments,
  inForceAt,
  RETIRED_PER_CALL_MAX,
  type Takeover,
  takeovers,
} from './v2-4/records.ts'
export { OBSERVERS_MAX } from './v2-5/observers.ts'
export { disconnected, type ObserverRecord, observerChangeOf, observerList, observerProposal } from './v2-5/records.ts'
export { isInForce } from './version-in-force.ts'
export { governanceState, type WantedVersion, wantedCode, wantedVersions } from './wanted-versions.ts'
