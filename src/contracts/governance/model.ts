/** The contract's records and pure rules, for code that reads its state or predicts its results. It has no handlers. */

export {
  CHANGES_MAX,
  type changeArgument,
  REPLICA_ID_MAX,
  TAKEOVER_DELAY_MS_MAX,
  TAKEOVER_DELAY_MS_MIN,
} from './arguments.ts'
export { DeploymentHistory } from './code/deployment-history.ts'
export { type Deployment, deployedNow, deployments, inForceAt } from './code/records.ts'
export { versionsBefore } from './code/switches.ts'
export { isInForce } from './code/version-in-force.ts'
export { governanceState, type WantedVersion, wantedCode, wantedVersions } from './code/wanted-versions.ts'
export {
  disconnected,
  type ObserverRecord,
  observerChangeOf,
  observerList,
  observerProposal,
} from './observers/records.ts'
export { OBSERVERS_MAX } from './observers/votes.ts'
export { RETIRED_PER_CALL_MAX, type Takeover, takeovers } from './organizations/records.ts'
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
export { changedBounds, changedReplicas } from './views/change-view.ts'
