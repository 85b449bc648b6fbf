/** Replicated services, with their checkpoints and their replies to remote clients. */

export { CHECKPOINTS_FOLDER, CheckpointStore } from './checkpoints/store/checkpoint-store.ts'
export { type CopiedCheckpoint, copyCheckpoints, stableCheckpointsOf } from './checkpoints/store/copy.ts'
export type { ServiceModules } from './modules.ts'
export { ServiceQueries } from './queries/service-queries.ts'
export { encodeLogNotes, holdsOf, type LogNotes, readLogNotes } from './registry/log-notes.ts'
export { LogRegistry } from './registry/log-registry.ts'
export { replicate } from './replicate.ts'
export { ServiceReplies } from './replies/service-replies.ts'
