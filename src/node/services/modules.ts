import type { Clock, Logger } from '../../protocol/ports.ts'
import type { CallModules } from '../embedded/index.ts'
import type { CheckpointFiles } from './checkpoints/files.ts'
import type { ServiceQueries } from './queries/service-queries.ts'
import type { LogRegistry } from './registry/log-registry.ts'
import type { ServiceReplies } from './replies/service-replies.ts'

/** What a replicated service uses of its node. */
export interface ServiceModules extends CallModules {
  readonly clock: Clock
  readonly logger: Logger
  readonly checkpoints: CheckpointFiles
  readonly replies: ServiceReplies
  readonly queries: ServiceQueries
  readonly logs: LogRegistry
}
