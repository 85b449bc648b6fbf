import type pg from 'pg'

/**
 * The timeouts of a role or a database do not apply to etalon, because work that they end would be no faster the next
 * time. The deadlines of the pool bound it instead.
 */

export interface Waits {
  /** Time for which a statement may wait for a lock. */
  readonly lockMs: number
  /** Time for which the client may be silent within a transaction. 0 means no limit. */
  readonly idleMs: number
}

const limitsByClient = new WeakMap<pg.Client, readonly string[]>()

/** Returns the settings by which this server limits the time of work. `transaction_timeout` exists since PostgreSQL 17. */
async function limitsOf(client: pg.Client): Promise<readonly string[]> {
  const known = limitsByClient.get(client)
  if (known !== undefined) return known
  const { rowCount } = await client.query("SELECT WHERE current_setting('transaction_timeout', true) IS NOT NULL")
  const limits = rowCount === 1 ? ['transaction_timeout', 'statement_timeout'] : ['statement_timeout']
  limitsByClient.set(client, limits)
  return limits
}

/** Returns the SQL that replaces all timeouts until a transaction ends. It takes no snapshot, so a LOCK may follow it. */
export async function ownTimeouts(client: pg.Client, { lockMs, idleMs }: Waits): Promise<string> {
  const lifted = (await limitsOf(client)).map((name) => `${name} = 0`)
  const settings = [...lifted, `lock_timeout = ${lockMs}`, `idle_in_transaction_session_timeout = ${idleMs}`]
  return settings.map((it) => `SET LOCAL ${it}`).join(';')
}

/**
 * Runs a statement that cannot be in a transaction, such as VACUUM. Only the settings of the session reach it. Behind a
 * pooler, other clients would inherit those, so the timeouts stay in force there. After a failure, end the connection.
 */
export async function queryWithoutTimeouts(client: pg.Client, statement: string): Promise<void> {
  const lifted = (await hasOwnSession(client)) ? await limitsOf(client) : []
  for (const name of lifted) await client.query(`SET ${name} = 0`)
  await client.query(statement)
  for (const name of lifted) await client.query(`RESET ${name}`)
}

/** Returns whether no pooler stands between. A pooler gives its client a process id that differs from that of the backend. */
async function hasOwnSession(client: pg.Client): Promise<boolean> {
  const { processID } = client as pg.Client & { readonly processID: number }
  return (await client.query('SELECT WHERE pg_backend_pid() = $1', [processID])).rowCount === 1
}
