import type { ReplicaOptions } from '../options.js'
import { Auditor } from './audit/auditor.js'
import { BatchStore } from './batch-store.js'
import type { Dependencies } from './dependencies.js'
import { Executor } from './executor.js'
import { Chain } from './staged-chain.js'

export { EVIDENCE_SAVED } from './audit/auditor.js'
export type { BatchStore } from './batch-store.js'
export {
  type BlockDifference,
  differenceOf,
  differenceText,
  type ExecutedBlock,
  summaryOf,
} from './block-difference.js'
export { type CarriedBlock, type CarriedSegment, cutAtCertificates, openBlock, openChain } from './block-transfer.js'
export { DedupWindow, pausedError } from './dedup-window.js'
export { Diverged, executeBlock } from './executor.js'
export type { FinalBlock } from './final-block.js'
export { readHead, readHeads } from './lane-heads.js'
export type { StagedBlock } from './staged-block.js'
export type { Chain } from './staged-chain.js'

/** Executes blocks, and writes the final ones to the ledger. It has no periodic work. */
export interface Execution {
  /** The batches that blocks may refer to. */
  readonly store: BatchStore
  readonly chain: Chain
}

/** @param audits returns whether this replica keeps evidence of a divergence, which depends on its current role */
export function createExecution(dependencies: Dependencies, options: ReplicaOptions, audits: () => boolean): Execution {
  const { context, peering } = dependencies
  const store = new BatchStore(context)
  const modules = { ...dependencies, store }
  const auditor = new Auditor(modules, audits, options.divergence)
  const executor = new Executor(context, { ...modules, measures: peering.measures })
  return { store, chain: new Chain({ ...modules, auditor, executor }) }
}
