import type { ReplicaOptions } from '../options.ts'
import { Auditor } from './audit/auditor.ts'
import { BatchStore } from './batch-store.ts'
import type { Dependencies } from './dependencies.ts'
import { Executor } from './executor.ts'
import { Chain } from './staged-chain.ts'

export { EVIDENCE_SAVED } from './audit/auditor.ts'
export type { BatchStore } from './batch-store.ts'
export {
  type BlockDifference,
  differenceOf,
  differenceText,
  type ExecutedBlock,
  summaryOf,
} from './block-difference.ts'
export { type CarriedBlock, type CarriedSegment, cutAtCertificates, openBlock, openChain } from './block-transfer.ts'
export { DedupWindow, pausedError } from './dedup-window.ts'
export { Diverged, executeBlock } from './executor.ts'
export type { FinalBlock } from './final-block.ts'
export { readHead, readHeads } from './lane-heads.ts'
export type { StagedBlock } from './staged-block.ts'
export type { Chain } from './staged-chain.ts'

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
