import type pg from 'pg'

/**
 * Overrides the timeouts configured for the role or database, because a statement that exceeds them once would exceed
 * them again on every retry. The pool's deadlines limit the work instead.
 */

export interface Waits {
  /** How long a statement may wait for a lock, in ms. */
  readonly lockMs: number
  /** How long the client may be idle within a transaction, in ms. 0 means no limit. */
  readonly idleMs: number
}

const limitsByClient = new WeakMap<pg.Client, readonly string[]>()

/** Returns the names of this server's execution timeouts. `transaction_timeout` exists only from PostgreSQL 17 on. */
async function limitsOf(client: pg.Client): Promise<readonly string[]> {
  const known = limitsByClient.get(client)
  if (known !== undefined) return known
  const { rowCount } = await client.query("SELECT WHERE current_setting('transaction_timeout', true) IS NOT NULL")
  const limits = rowCount === 1 ? ['transaction_timeout', 'statement_timeout'] : ['statement_timeout']
  limitsByClient.set(client, limits)
  return limits
}

/**
 * Returns SQL that overrides all timeouts for the current transaction. It takes no snapshot, so a LOCK may follow it.
 */
export async function ownTimeouts(client: pg.Client, { lockMs, idleMs }: Waits): Promise<string> {
  const lifted = (await limitsOf(client)).map((name) => `${name} = 0`)
  const settings = [...lifted, `lock_timeout = ${lockMs}`, `idle_in_transaction_session_timeout = ${idleMs}`]
  return settings.map((it) => `SET LOCAL ${it}`).join(';')
}

/**
 * Runs a statement that cannot run in a transaction, such as VACUUM, with the session's statement and transaction
 * timeouts disabled. Behind a pooler the timeouts are left alone, because other clients would inherit the change. After
 * a failure, the caller must close the connection.
 */
export async function queryWithoutTimeouts(client: pg.Client, statement: string): Promise<void> {
  const lifted = (await hasOwnSession(client)) ? await limitsOf(client) : []
  for (const name of lifted) await client.query(`SET ${name} = 0`)
  await client.query(statement)
  for (const name of lifted) await client.query(`RESET ${name}`)
}

/** Returns whether the connection is direct. A pooler reports a process id that differs from the backend's. */
async function hasOwnSession(client: pg.Client): Promise<boolean> {
  const { processID } = client as pg.Client & { readonly processID: number }
  return (await client.query('SELECT WHERE pg_backend_pid() = $1', [processID])).rowCount === 1
}
