import { codeFiles } from '../../code/store.ts'
import type { StateView } from '../../engine/contract.ts'
import { isShipped } from '../algorithms/evaluation.ts'
import { files } from '../files/records.ts'
import type { Rules } from '../versions.ts'
import { isCode, isProgram, type SoftwareRecord } from './records.ts'

/**
 * Returns whether a version's code is available. A code file or program that was approved while the network ran a
 * contract version that does not support it is not stored permanently. It could be deleted at any time, so it must not
 * run.
 */
export function canRun(state: StateView, record: SoftwareRecord): boolean {
  if (isProgram(record)) return files.get(state, [record.organization, record.codeHash])?.status === 'kept'
  return isCode(record) ? codeFiles.get(state, record.codeHash)?.isApproved === true : isShipped(record)
}

/** Like `canRun`, but false for a kind of algorithm that the rules do not support. */
export function canRunUnder(rules: Rules, state: StateView, record: SoftwareRecord): boolean {
  const isSupported = isProgram(record) ? rules.runsPrograms : rules.runsCode || !isCode(record)
  return isSupported && canRun(state, record)
}
