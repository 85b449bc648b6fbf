/** Calls, queries and blocks for a program that hosts a replica. */

export { executedCalls, followBlocks, prunedError } from './blocks.ts'
export { PendingCall, submitCall } from './calls.ts'
export { LedgerTip } from './ledger-tip.ts'
export { type CallModules, refusalError } from './modules.ts'
export { outcomeOf } from './outcomes.ts'
export { CATCH_UP_MS_MAX, runQuery } from './queries.ts'
export type { NodeBlocksOptions } from './types.ts'
