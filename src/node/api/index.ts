/** The replica's HTTP API. */

export { REQUESTS_PER_SECOND_MAX } from './access.ts'
export {
  ATTESTATION_DEFAULTS,
  type AttestationOptions,
  type AttestationRequest,
  type Attester,
  type AttesterModules,
  type CreateAttester,
  type ProgramLimits,
} from './attester.ts'
export { boundBodies, boundConnections } from './bounds.ts'
export { attributionAt, contractVersionAt } from './call-attribution.ts'
export {
  type Answer,
  COMPONENTS,
  count,
  described,
  flag,
  hash,
  headOf,
  type Json,
  listOf,
  type Operation,
  object,
  type Schema,
  text,
} from './description.ts'
export { SCHEMAS } from './generated/schemas.ts'
export { httpServer } from './http-server.ts'
export type { ApiOptions, BlockTimes, Readers, TokenHolder } from './modules.ts'
export { FORWARDED_HEADER, type LinkCertificate, type RouteModules, type Whereabouts } from './modules.ts'
export { nodeStatus, type StatusModules } from './node-status.ts'
export { ProblemError, problem, reportedProblem } from './problems.ts'
export { TrustedProxies } from './proxies.ts'
export { QueryScheduler } from './query-scheduler.ts'
export type { AskService, QuerySource, ServiceAnswers, ServiceQuery } from './query-source.ts'
/** @internal */
export { readRoutes } from './reads.ts'
export type { ReplyRequest, ReplySource } from './reply-source.ts'
export type {
  AttestationAnswer,
  BlockSummary,
  Entries,
  NodeStatus,
  Problem,
  QueryResult,
  Snapshots,
} from './responses.ts'
export { explainExpiry } from './retries/invalid-calls.ts'
export { findReceipt, settleExpired } from './retries/settlement.ts'
export { type Api, createApi } from './server.ts'
export type { LogCheckpoints, LogsStatus, ServiceStatus } from './service-status.ts'
export { TimeShare } from './time-share.ts'
export { loggingCertificate, TlsCertificate, type TlsFiles } from './tls-certificate.ts'
export { RequestTrace } from './trace/request-trace.ts'
/** @internal */
export { provenReceipt, transactionRoutes } from './transactions.ts'
export { viewsAnswer } from './views.ts'
