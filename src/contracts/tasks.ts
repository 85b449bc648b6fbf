import type { Contract, Task } from './engine/contract.js'
import { isCommitSigned, judgeDeclaration } from './fuel/tasks.js'
import { evaluateMeasurement } from './measuring/evaluation.js'
import { examineAnyRecord, examineIsoTimedRecord, examineKey, examineRecord } from './pki/tasks.js'

/** They are apart from their contracts, which a worker would need much longer to load. */
const BUILT_IN_TASKS: readonly Task[] = [
  examineRecord,
  examineAnyRecord,
  examineIsoTimedRecord,
  examineKey,
  isCommitSigned,
  judgeDeclaration,
  evaluateMeasurement,
]

/** Returns the built-in tasks and those of the contracts, in an order that is equal in all threads. */
export function tasksOf(contracts: readonly Contract[]): readonly Task[] {
  const declared = contracts.flatMap(({ methods }) => Object.values(methods).flatMap(({ ahead }) => ahead?.task ?? []))
  return [...new Set([...BUILT_IN_TASKS, ...declared])]
}
