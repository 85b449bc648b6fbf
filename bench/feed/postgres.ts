import { type ChildProcess, execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { chownSync, existsSync, mkdtempSync, openSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import pg from 'pg'
import type { Row } from '../../src/apps/export/tables/rows.ts'
import { freePorts } from '../../src/node/cluster/local-ports.ts'
import { until } from '../gateway/processes.ts'

const DEBIAN = '/usr/lib/postgresql'
const BIN = process.env.POSTGRES_BIN ?? join(DEBIAN, (existsSync(DEBIAN) && readdirSync(DEBIAN).at(-1)) || '', 'bin')

export const hasPostgres = existsSync(join(BIN, 'postgres'))
export const PSQL = join(BIN, 'psql')

/** PostgreSQL refuses to run as root. */
const NOBODY = 65_534
export const AS_USER = process.getuid?.() === 0 ? { uid: NOBODY, gid: NOBODY } : {}

const { BOOL, INT4, INT8, NUMERIC, TIMESTAMPTZ } = pg.types.builtins
const PARSERS: Readonly<Record<number, (text: string) => Row[number]>> = {
  [BOOL]: (text) => text === 't',
  [INT4]: Number,
  [INT8]: Number,
  [NUMERIC]: (text) => (text.includes('.') ? text.replace(/\.?0*$/, '') : text),
  [TIMESTAMPTZ]: (text) => Date.parse(`${text.replace(' ', 'T')}:00`),
}

/** A PostgreSQL of its own, in a temporary folder and on a free port of this machine. */
export class Postgres {
  readonly #folder = mkdtempSync(join(tmpdir(), 'etalon-postgres-'))
  readonly #port: number
  #child: ChildProcess | undefined

  private constructor(port: number) {
    this.#port = port
  }

  /** @param files put into its data folder, such as `pg_hba.conf`. They must let the user `feed` in without a password. */
  static start(files: Readonly<Record<string, string>> = {}): Promise<Postgres> {
    return Postgres.#create('initdb', ['--username=feed', '--auth=trust', '--encoding=UTF8', '--locale=C'], files)
  }

  /** Starts a streaming standby of this server. `SELECT pg_promote()` makes it a primary. */
  standby(): Promise<Postgres> {
    return Postgres.#create(
      'pg_basebackup',
      [`--dbname=${this.url()}`, '--write-recovery-conf', '--checkpoint=fast'],
      {},
    )
  }

  static async #create(
    program: string,
    args: readonly string[],
    files: Readonly<Record<string, string>>,
  ): Promise<Postgres> {
    const [port = 0] = await freePorts(1)
    const server = new Postgres(port)
    const cwd = server.#folder
    if ('uid' in AS_USER) chownSync(cwd, NOBODY, NOBODY)
    execFileSync(join(BIN, program), ['--pgdata=data', '--no-sync', ...args], {
      ...AS_USER,
      cwd,
      env: { ...process.env, HOME: cwd },
    })
    for (const [name, text] of Object.entries(files)) {
      writeFileSync(join(cwd, 'data', name), text, { mode: 0o600 })
      if ('uid' in AS_USER) chownSync(join(cwd, 'data', name), NOBODY, NOBODY)
    }
    await server.run()
    return server
  }

  get port(): number {
    return this.#port
  }

  get socketFolder(): string {
    return this.#folder
  }

  url(database = 'postgres'): string {
    return `postgres://feed@127.0.0.1:${this.#port}/${database}`
  }

  /** Starts the server. Processes of a killed one may hold its memory for a moment, so it tries again. */
  async run(): Promise<void> {
    const log = join(this.#folder, 'log')
    const args = ['-D', 'data', '-h', '127.0.0.1', '-p', String(this.#port), '-k', this.#folder, '-c', 'jit=off']
    await until('PostgreSQL answers', async () => {
      if (this.#child === undefined || this.#child.exitCode !== null) {
        const out = openSync(log, 'w')
        this.#child = spawn(join(BIN, 'postgres'), args, { ...AS_USER, cwd: this.#folder, stdio: ['ignore', out, out] })
      }
      return await this.query('SELECT 1').then(
        () => true,
        () => /FATAL: .*/.exec(readFileSync(log, 'utf8'))?.[0],
      )
    })
  }

  /** Returns rows in the form of `rowsOf`. */
  async query(text: string, database?: string): Promise<Row[]> {
    const types = { getTypeParser: (type: number) => PARSERS[type] ?? String }
    const client = new pg.Client({ connectionString: this.url(database), options: '-c timezone=UTC', types })
    client.on('error', () => undefined)
    await client.connect()
    return (await client.query({ text, rowMode: 'array' }).finally(() => client.end())).rows
  }

  /** Gives the later sessions of a database each timeout for work that this version of PostgreSQL has. */
  async limitWorkToOneSecond(database: string): Promise<void> {
    const known = "SELECT name FROM pg_settings WHERE name IN ('statement_timeout', 'transaction_timeout')"
    for (const [name] of await this.query(known)) await this.query(`ALTER DATABASE ${database} SET ${name} = '1s'`)
  }

  /** Ends the server as a crash does: without a checkpoint, so that it recovers from its log. */
  async crash(): Promise<void> {
    const child = this.#child
    this.#child = undefined
    // SIGKILL would leave the processes of its connections running.
    if (child?.exitCode === null && child.kill('SIGQUIT')) await once(child, 'exit')
  }

  async remove(): Promise<void> {
    await this.crash()
    rmSync(this.#folder, { recursive: true, force: true })
  }
}
