import { EtalonError } from '../../base/errors.ts'
import type { TransactionLocation } from '../../protocol/ports.ts'
import type { Digest, Height } from '../../protocol/types/index.ts'
import { putRow } from '../blocks/block-store.ts'
import { fillIndexKey } from '../keyspaces.ts'
import type { RowReader, WriteBatch } from '../level/database.ts'
import { malformed, readRow } from '../level/rows.ts'

/**
 * The transaction index for backfilled blocks. The main index can only grow upwards, so each backfilled transaction
 * gets its own row instead, holding its height (5 bytes) and its position in the block (3 bytes).
 */

const ROW_LENGTH = 8
const INDEX_AT = 5

export function putFilled(batch: WriteBatch, height: Height, transactions: readonly Digest[]): void {
  for (const [index, id] of transactions.entries()) {
    const row = Buffer.allocUnsafe(ROW_LENGTH)
    row.writeUIntBE(height, 0, INDEX_AT)
    row.writeUIntBE(index, INDEX_AT, ROW_LENGTH - INDEX_AT)
    putRow(batch, fillIndexKey(id), row)
  }
}

/** @throws EtalonError `ledger/corrupt` */
export function filledLocation(key: Buffer, row: Buffer): TransactionLocation {
  if (row.length !== ROW_LENGTH) throw malformed(key)
  return { height: row.readUIntBE(0, INDEX_AT), index: row.readUIntBE(INDEX_AT, ROW_LENGTH - INDEX_AT) }
}

/** @throws EtalonError `ledger/corrupt` */
export function locateFilled(reader: RowReader, id: Digest): TransactionLocation | undefined {
  const key = fillIndexKey(id)
  const row = readRow(reader, key)
  return row && filledLocation(key, row)
}

/**
 * Checks that all of a backfilled block's transactions are indexed. Returns the problem, or `undefined` if there is
 * none.
 */
export function filledProblem(reader: RowReader, height: Height, transactions: readonly Digest[]): string | undefined {
  try {
    const lost = transactions.find((id, index) => {
      const found = locateFilled(reader, id)
      return found?.height !== height || found.index !== index
    })
    return lost === undefined ? undefined : `transaction ${lost} is not in the index`
  } catch (error) {
    if (!(error instanceof EtalonError)) throw error
    return error.message
  }
}
