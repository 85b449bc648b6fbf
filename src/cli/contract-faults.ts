import { existsSync, statSync } from 'node:fs'
import { join } from 'node:path'
import type { Digest } from '../protocol/types/index.ts'
import { chunksOf, entryOf, linesOf } from './files/log-file.ts'
import { say, sayError } from './output.ts'

/**
 * Finds the causes of contract faults in a development network's log. A receipt cannot contain the cause, because error
 * messages may differ between replicas.
 */

interface LoggedFault {
  readonly msg: string
  readonly replica: number
  readonly contract: string
  readonly method: string
  /** The id of the transaction. Absent for a query. */
  readonly transaction?: Digest
  readonly problem: string
}

/** Maps a replica's log messages about contracts to the wording that `etalon up` prints. */
const VERBS: ReadonlyMap<unknown, string> = new Map([
  ['a contract failed', 'failed'],
  ['a contract may be wrong', 'may be wrong'],
  ['a contract does not return', 'is stuck'],
])

/** Returns the path of the log that the replicas of `etalon up` share. */
export const logIn = (folder: string): string => join(folder, 'replicas.log')

async function* faultsIn(chunks: AsyncIterable<string>): AsyncGenerator<LoggedFault> {
  for await (const line of linesOf(chunks)) {
    const entry = entryOf(line)
    if (VERBS.has(entry?.msg)) yield entry as unknown as LoggedFault
  }
}

/** Returns why a contract failed on a transaction, or `undefined` if the log in that folder has no such fault. */
export async function causeOfFault(folder: string, id: Digest): Promise<string | undefined> {
  const log = logIn(folder)
  if (!existsSync(log)) return undefined
  for await (const { transaction, problem } of faultsIn(chunksOf(log, () => false))) {
    if (transaction === id) return problem
  }
  return undefined
}

/** Follows the log, and prints each new contract fault or warning. Returns a function that stops following. */
export function reportFaults(folder: string): () => Promise<void> {
  const log = logIn(folder)
  let follows = true
  const warnings = new Set<string>()
  const report = async (): Promise<void> => {
    for await (const fault of faultsIn(chunksOf(log, () => follows, statSync(log).size))) {
      const text = `${fault.contract} ${fault.method} ${VERBS.get(fault.msg)}: ${fault.problem}`
      // Avoid duplicates. Every replica logs a transaction's fault, so print only replica 0's entry, and print each
      // warning once. A query runs on a single replica, so its fault is printed from any.
      const isRepeated = warnings.has(text) || (fault.transaction !== undefined && fault.replica !== 0)
      if (!isRepeated) say(text)
      if (fault.msg !== 'a contract failed') warnings.add(text)
    }
  }
  const reported = report().catch(sayError)
  return () => {
    follows = false
    return reported
  }
}
