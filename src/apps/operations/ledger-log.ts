import { join } from 'node:path'
import { EtalonError } from '../../base/errors.ts'
import { readLogRecords } from '../../ledger/index.ts'
import { decodeLogRecord } from '../../protocol/codec/wal.ts'
import type { Height, WalRecord } from '../../protocol/types/index.ts'
import { highestAccept, reachedHeight } from '../../replica/index.ts'

/** A problem in a data folder's ledger or write-ahead log. */
export interface DataProblem {
  readonly code: string
  readonly height?: Height
  readonly detail: string
}

/** What the write-ahead log shows about the height that the ledger should have reached. */
export interface LogWitness {
  /**
   * A height that the ledger must have reached, or 0 if the log proves none. Absent if the log is missing or damaged.
   */
  readonly reached?: Height
  /**
   * The highest height for which this replica logged an ACCEPT. After a crash, the ledger may be a few blocks short of
   * it.
   */
  readonly accepted?: Height
  readonly problem?: DataProblem
}

/**
 * Reads the write-ahead log of a data folder without changing it.
 * @param window the number of heights that may be open at once
 * @throws EtalonError `wal/format`
 */
export async function readWitness(data: string, window: number): Promise<LogWitness> {
  try {
    const records = await readLogRecords(join(data, 'wal'))
    if (records === undefined) return {}
    const votes = records.flatMap(voteIn)
    return { reached: reachedHeight(votes, window), accepted: highestAccept(votes) }
  } catch (error) {
    // A log in another format is not damaged, so it is not reported as a problem.
    if (!(error instanceof EtalonError) || error.code === 'wal/format') throw error
    return { problem: { code: error.code, detail: error.message } }
  }
}

function voteIn(bytes: Uint8Array): readonly WalRecord[] {
  const record = decodeLogRecord(bytes)
  return record === undefined || record.kind === 'batch' ? [] : [record]
}

/**
 * Returns a problem if the ledger has lost its newest blocks. The remaining blocks still form a valid chain, so only
 * the write-ahead log reveals the loss.
 * @param blocks height of the ledger's newest block
 */
export function lostBlocks(blocks: Height, { reached = 0 }: LogWitness): DataProblem | undefined {
  const missing = reached - blocks
  if (missing <= 0) return undefined
  const count = `at least ${missing} ${missing === 1 ? 'block is' : 'blocks are'}`
  const detail = `the ledger ends at height ${blocks}, but its write-ahead log reached height ${reached}: ${count} missing`
  return { code: 'ledger/lost-blocks', height: blocks + 1, detail }
}
