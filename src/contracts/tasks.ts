import type { Contract, Task } from './engine/contract.ts'
import { isCommitSigned, judgeDeclaration } from './fuel/model.ts'
import { evaluateMeasurement } from './measuring/model.ts'
import { examineAnyRecord, examineIsoTimedRecord, examineKey, examineRecord } from './pki/model.ts'

/**
 * The built-in contracts' tasks. They are listed separately, because loading the whole contracts would take a worker
 * thread much longer.
 */
const BUILT_IN_TASKS: readonly Task[] = [
  examineRecord,
  examineAnyRecord,
  examineIsoTimedRecord,
  examineKey,
  isCommitSigned,
  judgeDeclaration,
  evaluateMeasurement,
]

/** Returns the built-in tasks and those of the given contracts, in the same order in every thread. */
export function tasksOf(contracts: readonly Contract[]): readonly Task[] {
  const declared = contracts.flatMap(({ methods }) => Object.values(methods).flatMap(({ ahead }) => ahead?.task ?? []))
  return [...new Set([...BUILT_IN_TASKS, ...declared])]
}
