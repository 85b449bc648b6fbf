import type { Logger } from '../../../protocol/ports.js'
import type { ServiceReplies } from '../../api/index.js'
import type { CallModules } from '../modules.js'
import type { CheckpointFiles } from './checkpoints/files.js'
import type { LogRegistry } from './registry/log-registry.js'

/** What a replicated service uses of its node. */
export interface ServiceModules extends CallModules {
  readonly logger: Logger
  readonly checkpoints: CheckpointFiles
  readonly replies: ServiceReplies
  readonly logs: LogRegistry
}

/** Describes what a program's function threw. */
export const textOf = (error: unknown): string =>
  error instanceof Error ? error.message : 'a value that is not an error'
