import { join } from 'node:path'
import { EtalonError } from '../../base/errors.js'
import { readLogRecords } from '../../ledger/index.js'
import { decodeLogRecord } from '../../protocol/codec/wal.js'
import type { Height, WalRecord } from '../../protocol/types/index.js'
import { highestAccept, reachedHeight } from '../../replica/index.js'

/** A problem of the ledger or of the log beside it. */
export interface DataProblem {
  readonly code: string
  readonly height?: Height
  readonly detail: string
}

/** What the write-ahead log tells about the ledger beside it. */
export interface LogWitness {
  /** A height that the ledger had reached; 0 if the log shows none. Absent without a log. */
  readonly reached?: Height
  /** Highest height with an ACCEPT of this replica. After a crash, the ledger may lack the last ones. */
  readonly accepted?: Height
  readonly problem?: DataProblem
}

/**
 * Reads the write-ahead log of a data folder without changing it.
 * @param window W, the number of instances that may be open
 * @throws EtalonError `wal/format`
 */
export async function readWitness(data: string, window: number): Promise<LogWitness> {
  try {
    const records = await readLogRecords(join(data, 'wal'))
    if (records === undefined) return {}
    const votes = records.flatMap(voteIn)
    return { reached: reachedHeight(votes, window), accepted: highestAccept(votes) }
  } catch (error) {
    // A log of another format is not damaged.
    if (!(error instanceof EtalonError) || error.code === 'wal/format') throw error
    return { problem: { code: error.code, detail: error.message } }
  }
}

function voteIn(bytes: Uint8Array): readonly WalRecord[] {
  const record = decodeLogRecord(bytes)
  return record === undefined || record.kind === 'batch' ? [] : [record]
}

/**
 * Returns the problem of a ledger that lost its newest blocks. The rest is still a valid chain, so only the log shows
 * the loss.
 * @param blocks height of the newest block
 */
export function lostBlocks(blocks: Height, { reached = 0 }: LogWitness): DataProblem | undefined {
  const missing = reached - blocks
  if (missing <= 0) return undefined
  const count = `at least ${missing} ${missing === 1 ? 'block is' : 'blocks are'}`
  const detail = `the ledger ends at height ${blocks}, but its write-ahead log reached height ${reached}: ${count} missing`
  return { code: 'ledger/lost-blocks', height: blocks + 1, detail }
}
