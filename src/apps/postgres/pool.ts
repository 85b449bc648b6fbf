import type pg from 'pg'
import { Connector, destroy } from './connector.ts'
import { settingsOf } from './settings.ts'

export { isPermanent } from './permanent-errors.ts'

interface PoolOptions {
  /** The PostgreSQL connection URL (see docs/reference/postgres.md). */
  readonly url: string
  /** The `application_name`, unless the URL or the environment sets one. */
  readonly name: string
  /** Maximum number of connections. */
  readonly size: number
}

/** A task submitted through `use`. */
interface Loan {
  readonly run: (client: pg.Client) => Promise<void>
  readonly reject: (error: unknown) => void
  client?: pg.Client
}

const CLOSED = 'the connections to PostgreSQL are closed'

/**
 * A connection pool that connects on demand. It sets no session state, so it works behind PgBouncer.
 *
 * It never cancels a statement, because a cancelled COMMIT stops waiting for its synchronous standby and becomes
 * visible. A backend that is waiting for a lock outlives its connection, so tasks should limit that wait with
 * `SET LOCAL lock_timeout`.
 */
export class Pool {
  readonly #options: PoolOptions
  readonly #idle = new Set<pg.Client>()
  readonly #dead = new WeakSet<pg.Client>()
  /** The tasks that are waiting for a connection, in arrival order. */
  readonly #waiting = new Set<Loan>()
  readonly #running = new Set<Loan>()
  #connecting = 0
  #connector: Connector | undefined
  #isClosed = false

  constructor(options: PoolOptions) {
    this.#options = options
  }

  /**
   * Runs a task with exclusive use of a connection. If the task fails or times out, the connection is closed, which
   * rolls back any open transaction. A COMMIT that was already sent may still take effect.
   * @param timeoutMs includes the time spent queueing and connecting. The task can disable it with `liftTimeout`
   */
  async use<T>(task: (client: pg.Client, liftTimeout: () => void) => Promise<T>, timeoutMs: number): Promise<T> {
    if (this.#isClosed) throw new Error(CLOSED)
    this.#connector ??= new Connector(settingsOf(this.#options.url), this.#options.name)
    let timer: NodeJS.Timeout | undefined
    return await new Promise<T>((resolve, reject) => {
      const run = async (client: pg.Client): Promise<void> => {
        const result = await task(client, () => clearTimeout(timer))
        const wasRunning = this.#running.delete(loan)
        if (wasRunning && !this.#dead.has(client)) this.#idle.add(client)
        resolve(result)
        this.#dispatch()
      }
      const loan: Loan = { run, reject }
      timer = setTimeout(() => {
        // Drop the idle connections too. If the server has vanished without closing them, each would cause another
        // timeout.
        for (const client of this.#idle) this.#drop(client)
        this.#fail(loan, new Error(`no response from PostgreSQL within ${timeoutMs / 1_000} s`))
      }, timeoutMs)
      this.#waiting.add(loan)
      this.#dispatch()
    }).finally(() => clearTimeout(timer))
  }

  #dispatch(): void {
    if (this.#isClosed) return
    for (const loan of this.#waiting) {
      const [client] = this.#idle
      if (client === undefined) break
      this.#idle.delete(client)
      this.#waiting.delete(loan)
      this.#running.add(loan)
      loan.client = client
      loan.run(client).catch((error: unknown) => this.#fail(loan, error))
    }
    while (this.#connecting < Math.min(this.#waiting.size, this.#options.size - this.#running.size)) void this.#grow()
  }

  /**
   * Opens a new connection. The attempt continues even if the task that triggered it times out, so that tasks with
   * short timeouts can still get past an unresponsive host.
   */
  async #grow(): Promise<void> {
    this.#connecting += 1
    try {
      const client = await (this.#connector as Connector).connect()
      this.#idle.add(client.once('error', () => this.#drop(client)))
    } catch (error) {
      const [first] = this.#waiting
      if (first !== undefined) this.#fail(first, error)
    }
    this.#connecting -= 1
    this.#dispatch()
  }

  #fail(loan: Loan, error: unknown): void {
    this.#waiting.delete(loan)
    const wasRunning = this.#running.delete(loan)
    if (wasRunning && loan.client !== undefined) this.#drop(loan.client)
    loan.reject(error)
    this.#dispatch()
  }

  #drop(client: pg.Client): void {
    this.#idle.delete(client)
    this.#dead.add(client)
    destroy(client)
  }

  /** Closes all connections immediately, and rejects all running and waiting tasks. */
  close(): void {
    this.#isClosed = true
    for (const loan of [...this.#waiting, ...this.#running]) this.#fail(loan, new Error(CLOSED))
    this.#connector?.close()
  }
}
