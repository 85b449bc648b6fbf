import type { DuckDBConnection } from '@duckdb/node-api'
import type { FinalCallOf, Node, NodeBlocksOptions } from 'etalon'
import { bank } from './bank.js'

const TABLES = `
  CREATE TABLE IF NOT EXISTS entries (height BIGINT, call TEXT, account TEXT, cents BIGINT);
  CREATE TABLE IF NOT EXISTS progress AS SELECT 0::BIGINT AS height;`

/** Returns what a call has added to each account. A refused call has changed nothing. */
function entriesOf(call: FinalCallOf<typeof bank>): readonly (readonly [account: string, cents: number])[] {
  if (call.receipt.status !== 'done' || call.method === 'open') return []
  const credit = [call.args.to, call.args.cents] as const
  return call.method === 'issue' ? [credit] : [[call.args.from, -call.args.cents], credit]
}

/**
 * Copies the blocks into the table `entries`. The rows of a block and its height are stored in
 * one transaction. So after a crash the database has all of a block or nothing of it, and knows where to continue.
 * @param end a last height or a signal. Without them, the feed runs until the node stops
 */
export async function feed(
  node: Node,
  database: DuckDBConnection,
  end: Omit<NodeBlocksOptions, 'from'> = {},
): Promise<void> {
  await database.run(TABLES)
  const progress = await database.runAndReadAll('SELECT height FROM progress')
  const from = Number(progress.value(0, 0)) + 1
  for await (const { height, calls } of node.blocks({ ...end, from, contract: bank })) {
    await database.run('BEGIN')
    for (const call of calls) {
      for (const [account, cents] of entriesOf(call)) {
        await database.run('INSERT INTO entries VALUES (?, ?, ?, ?)', [
          height,
          call.receipt.transaction,
          account,
          cents,
        ])
      }
    }
    await database.run('UPDATE progress SET height = ?', [height])
    await database.run('COMMIT')
  }
}
