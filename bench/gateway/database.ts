import { execFile } from 'node:child_process'
import { appendFileSync, readFileSync, rmSync, statSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { promisify } from 'node:util'
import { hasPostgres, Postgres } from '../feed/postgres.ts'
import { familyMicros } from '../process-family.ts'
import { BenchError } from '../report/bench-error.ts'
import { until } from './processes.ts'

interface Server {
  readonly postgres: Postgres
  /** Its data directory. */
  readonly data: string
}

const ask = async (postgres: Postgres, text: string): Promise<string> => String((await postgres.query(text))[0]?.[0])

/** The PostgreSQL of some gateways: a primary, and perhaps a synchronous standby. */
export class Database {
  /** The primary comes first. */
  readonly #servers: Server[] = []
  readonly #log: string

  /** @param log file that gets the log of each server when it ends */
  constructor(log: string) {
    this.#log = log
  }

  get #primary(): Server {
    return this.#servers[0] as Server
  }

  /** Names all servers. */
  get url(): string {
    const hosts = this.#servers.map(({ postgres }) => new URL(postgres.url()).host)
    return this.#primary.postgres.url().replace(hosts[0] as string, hosts.join(','))
  }

  /** Starts the primary, and on the second call the standby. */
  async addServer(): Promise<void> {
    if (!hasPostgres) throw new BenchError('PostgreSQL is not installed; install it, or set POSTGRES_BIN')
    const postgres = await Postgres.start()
    const server = { postgres, data: await ask(postgres, 'SHOW data_directory') }
    if (this.#servers.push(server) === 1) return
    await this.#primary.postgres.query("ALTER SYSTEM SET synchronous_standby_names = 'walreceiver'")
    await this.#primary.postgres.query("ALTER SYSTEM SET wal_keep_size = '256MB'")
    await this.#primary.postgres.query('SELECT pg_reload_conf()')
    await this.#crash(server)
    await this.#makeStandby(server)
  }

  /** Crashes the primary and promotes the standby. Commits wait until a new standby runs at the old address. */
  async failOver(): Promise<void> {
    const old = this.#primary
    await this.#crash(old)
    this.#servers.reverse()
    await this.#primary.postgres.query('SELECT pg_promote(true, 600)')
    await this.#makeStandby(old)
  }

  async #makeStandby({ postgres, data }: Server): Promise<void> {
    const primary = this.#primary.postgres
    const program = join(await ask(primary, "SELECT setting FROM pg_config WHERE name = 'BINDIR'"), 'pg_basebackup')
    const { uid, gid } = statSync(data)
    rmSync(data, { recursive: true })
    const args = ['-d', primary.url(), '-D', data, '--write-recovery-conf', '--checkpoint=fast', '--no-sync']
    await promisify(execFile)(program, args, { uid, gid, cwd: dirname(data) })
    await postgres.run()
    const count = "SELECT count(*) FROM pg_stat_replication WHERE state = 'streaming' AND sync_state = 'sync'"
    await until('the standby is synchronous', async () => (await ask(primary, count)) === '1')
  }

  async #crash({ postgres, data }: Server): Promise<void> {
    await postgres.crash()
    appendFileSync(this.#log, readFileSync(join(dirname(data), 'log')))
  }

  /** Returns the CPU time of all processes of the primary so far, µs. */
  cpuMicros(): number {
    return familyMicros(Number.parseInt(readFileSync(join(this.#primary.data, 'postmaster.pid'), 'utf8'), 10))
  }

  /** Does the work that a bulk load leaves to the background, so that it is not measured later. */
  async settle(): Promise<void> {
    for (const text of ['VACUUM ANALYZE', 'CHECKPOINT']) await this.#primary.postgres.query(text)
  }

  /** Returns the bytes of each table after a plain VACUUM, with its indexes and partitions. */
  async tableBytes(): Promise<readonly (readonly [table: string, bytes: number])[]> {
    const { postgres } = this.#primary
    await postgres.query('VACUUM')
    const rows = await postgres.query(`
      SELECT coalesce(pg_partition_root(oid), oid::regclass)::text, sum(pg_total_relation_size(oid))
      FROM pg_class WHERE relkind = 'r' AND relname LIKE 'etalon_gateway%' GROUP BY 1 ORDER BY 2 DESC`)
    return rows.map(([table, bytes]) => [String(table), Number(bytes)])
  }

  async remove(): Promise<void> {
    for (const server of this.#servers) await this.#crash(server).finally(() => server.postgres.remove())
  }
}
