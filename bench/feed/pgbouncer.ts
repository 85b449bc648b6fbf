import { type ChildProcess, spawn } from 'node:child_process'
import { chmodSync, existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { freePorts } from '../../src/node/cluster/local-ports.ts'
import { end, until } from '../gateway/processes.ts'
import { AS_USER, type Postgres } from './postgres.ts'

const BIN = process.env.PGBOUNCER_BIN ?? '/usr/sbin/pgbouncer'

export const hasPgBouncer = existsSync(BIN)

/** A PgBouncer in transaction mode, in front of all databases of one server. */
export class PgBouncer {
  static readonly PASSWORD = 'pooled'
  readonly #folder = mkdtempSync(join(tmpdir(), 'etalon-pgbouncer-'))
  readonly #port: number
  #child: ChildProcess | undefined

  private constructor(port: number) {
    this.#port = port
  }

  /** @param users the roles that may log in, all with `PASSWORD` */
  static async start(server: Pick<Postgres, 'url'>, users: readonly string[] = ['feed']): Promise<PgBouncer> {
    const [port = 0] = await freePorts(1)
    const pooler = new PgBouncer(port)
    const cwd = pooler.#folder
    chmodSync(cwd, 0o755)
    writeFileSync(join(cwd, 'users'), users.map((user) => `"${user}" "${PgBouncer.PASSWORD}"\n`).join(''))
    // The reset after each transaction exposes a client that relies on the state of its session.
    const settings = `[databases]
* = host=127.0.0.1 port=${new URL(server.url()).port}
[pgbouncer]
listen_addr = 127.0.0.1
listen_port = ${port}
unix_socket_dir =
auth_type = md5
auth_file = users
pool_mode = transaction
server_reset_query_always = 1
server_login_retry = 1
`
    writeFileSync(join(cwd, 'ini'), settings)
    const child = spawn(BIN, ['ini'], { ...AS_USER, cwd, stdio: ['ignore', 'ignore', 'pipe'] })
    pooler.#child = child
    let log = ''
    child.stderr.on('data', (text) => {
      if (!log.includes('process up')) log += text
    })
    await until('PgBouncer listens', () => log.includes('process up') || log)
    return pooler
  }

  url(database = 'postgres', user = 'feed', password = PgBouncer.PASSWORD): string {
    return `postgres://${user}:${password}@127.0.0.1:${this.#port}/${database}`
  }

  async remove(): Promise<void> {
    await end(this.#child, 'SIGKILL')
    rmSync(this.#folder, { recursive: true, force: true })
  }
}
