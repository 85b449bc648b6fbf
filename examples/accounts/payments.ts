import { setTimeout } from 'node:timers/promises'
import type { DuckDBConnection } from '@duckdb/node-api'
import type { CallOptions } from 'etalon'
import type { EtalonError, VerifiedReceipt } from 'etalon/client'

const VALIDITY_MS = 45_000

/** One row per payment. `call` is set once its receipt has arrived. */
export const PAYMENTS = 'CREATE TABLE IF NOT EXISTS payments (id TEXT PRIMARY KEY, valid_until BIGINT, call TEXT)'

/**
 * Executes a call exactly once, however often the program crashes and runs this again.
 * @param call must pass the same arguments whenever `id` is the same
 */
export async function payOnce(
  database: DuckDBConnection,
  id: string,
  call: (options: CallOptions) => Promise<VerifiedReceipt>,
): Promise<VerifiedReceipt> {
  for (;;) {
    // The deadline is stored before the first attempt, so every retry is the same transaction.
    await database.run('INSERT OR IGNORE INTO payments VALUES (?, ?, NULL)', [id, BigInt(Date.now() + VALIDITY_MS)])
    const stored = await database.runAndReadAll('SELECT valid_until FROM payments WHERE id = ?', [id])
    try {
      const receipt = await call({ idempotencyKey: id, validUntil: Number(stored.value(0, 0)) })
      await database.run('UPDATE payments SET call = ? WHERE id = ?', [receipt.transaction, id])
      return receipt
    } catch (error) {
      const { code, message } = error as EtalonError
      if (code !== 'transaction/expired' && code !== 'transaction/outcome-unknown') throw error
      console.error(`retrying ${id}: ${message}`)
      // Only this error proves that the call never executed, which permits a new deadline.
      if (code === 'transaction/expired') await database.run('DELETE FROM payments WHERE id = ?', [id])
      await setTimeout(1_000)
    }
  }
}
