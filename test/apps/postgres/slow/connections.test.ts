import { execFile, execFileSync, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { chmodSync, cpSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { type AddressInfo, createServer } from 'node:net'
import { promisify } from 'node:util'
import type pg from 'pg'
import { afterAll, afterEach, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest'
import { hasPostgres, Postgres, PSQL } from '../../../../bench/feed/postgres.ts'
import { isPermanent, Pool } from '../../../../src/apps/postgres/pool.ts'
import { temporaryFolder } from '../../../cli/support.ts'
import { eventually } from '../../../support/eventually.ts'

const OPENSSL = process.env.OPENSSL ?? 'openssl'
const hasOpenssl = /^OpenSSL [3-9]/.test(spawnSync(OPENSSL, ['version'], { encoding: 'utf8' }).stdout ?? '')
const LONG_MS = 300_000
const ACCESS = `host all,replication feed 127.0.0.1/32 trust
local all either scram-sha-256
host all either 127.0.0.1/32 scram-sha-256
hostssl all secure 127.0.0.1/32 scram-sha-256
hostnossl all plain 127.0.0.1/32 scram-sha-256
hostssl all holder 127.0.0.1/32 cert
`
const OUTCOME = `SELECT CASE WHEN pg_is_in_recovery() THEN 'standby' WHEN ssl THEN 'tls' ELSE 'plain' END AS outcome
  FROM pg_stat_ssl WHERE pid = pg_backend_pid()`

/** What happens, the URL, and variables. The certificate of the primary names `localhost`, and the standby has no TLS. */
const LIKE_PSQL = `
tls      either@$primary
plain    either@$primary?sslmode=disable
plain    either@$primary?sslmode=allow
tls      secure@$primary?sslmode=allow
refused  secure@$primary?sslmode=disable
plain    plain@$primary
refused  plain@$primary?sslmode=require
standby  either@$standby?sslmode=prefer
refused  either@$standby?sslmode=require
tls      either@$primary?sslmode=require                                    PGSSLMODE=disable
refused  either@$primary?sslmode=require                                    PGSSLROOTCERT=$dir/other.crt
tls      either@$primary?sslmode=verify-ca                                  PGSSLROOTCERT=$dir/ca.crt
refused  either@$primary?sslmode=verify-ca
refused  either@$primary?sslmode=verify-ca&sslrootcert=$dir/missing
refused  either@$primary?sslmode=verify-ca&sslrootcert=$dir/ca.crt          PGSSLCRL=$dir/revoked.crl
refused  either@$primary?sslmode=verify-full&sslrootcert=$dir/ca.crt
tls      either@localhost:$port?sslrootcert=$dir/ca.crt                     PGSSLMODE=verify-full
tls      either@localhost:$port?sslrootcert=$dir/ca.crt&hostaddr=127.0.0.1  PGSSLMODE=verify-full
tls      holder@localhost:$port?sslmode=verify-full                         HOME=$dir/home
tls      holder@$primary?sslcert=$dir/holder.crt&sslkey=$dir/holder.key
tls      holder@$primary?sslkey=$dir/locked.key&sslpassword=phrase          PGSSLCERT=$dir/holder.crt
refused  holder@$primary?sslkey=$dir/locked.key&sslpassword=wrong           PGSSLCERT=$dir/holder.crt
refused  holder@$primary?sslcert=$dir/holder.crt&sslkey=$dir/other.key
refused  holder@$primary
tls      either@$primary?channel_binding=require
refused  plain@$primary?channel_binding=require
refused  feed@$primary?channel_binding=require
tls      either:se%3Acret@$primary                                          PGPASSWORD=wrong
refused  either:wrong-secret@$primary
refused  either@$primary                                                    PGPASSWORD=
tls      either@$primary                                                    PGPASSWORD= HOME=$dir/home
refused  either@$primary                                                    PGPASSWORD= PGPASSFILE=$dir/open
refused  either@$primary/missing
tls      /                                                                  PGHOST=127.0.0.1 PGPORT=$port PGUSER=either
plain    either@/?host=$socket&port=$port&sslmode=require
away     either@/?host=$dir/esslingen
tls      either@/?host=$dir/esslingen,127.0.0.1&port=$port
tls      either@$silent,$primary?connect_timeout=2
tls      either@$standby,$primary?target_session_attrs=read-write
tls      either@$standby,$primary                                           PGTARGETSESSIONATTRS=primary
standby  either@$standby,$primary?target_session_attrs=any
standby  either@$primary,$standby?target_session_attrs=read-only
standby  either@$primary,$standby?target_session_attrs=prefer-standby
tls      either@$primary?target_session_attrs=prefer-standby
away     either@$standby?target_session_attrs=read-write`

/** With a named root, psql goes on in plain text in all these cases. */
const UNLIKE_PSQL = `
refused  either@$primary                                                    PGSSLROOTCERT=$dir/other.crt
refused  either@$primary?sslmode=prefer&sslrootcert=$dir/other.crt
refused  plain@$primary?sslmode=prefer&sslrootcert=$dir/ca.crt
tls      either@$primary?sslmode=allow&sslrootcert=$dir/ca.crt`

const linesOf = (table: string): string[] => table.trim().replace(/ +/g, ' ').split('\n')

describe.skipIf(!hasPostgres || !existsSync(PSQL) || !hasOpenssl)('connections to PostgreSQL', () => {
  const at = temporaryFolder()
  const silent = createServer((socket) => socket.resume().on('error', () => undefined))
  let primary: Postgres
  let standby: Postgres

  function writeCredentials(): void {
    const openssl = (line: string) => execFileSync(OPENSSL, line.split(' '), { cwd: at(), stdio: 'pipe' })
    const issue = (name: string, by = '') =>
      openssl(
        `req -x509 -newkey ec -pkeyopt group:P-256 -nodes -subj /CN=${name} -keyout ${name}.key -out ${name}.crt${by}`,
      )
    for (const name of ['ca', 'other']) issue(name)
    for (const name of ['localhost', 'holder']) issue(name, ' -CA ca.crt -CAkey ca.key')
    openssl('pkey -in holder.key -aes128 -passout pass:phrase -out locked.key')
    writeFileSync(at('index'), '')
    writeFileSync(
      at('ca.cnf'),
      '[own]\ndatabase = index\ndefault_md = sha256\ncertificate = ca.crt\nprivate_key = ca.key\n',
    )
    openssl('ca -config ca.cnf -name own -revoke localhost.crt')
    openssl('ca -config ca.cnf -name own -gencrl -crldays 2 -out revoked.crl')
    mkdirSync(at('home/.postgresql'), { recursive: true })
    const usual = { 'root.crt': 'ca.crt', 'postgresql.crt': 'holder.crt', 'postgresql.key': 'holder.key' }
    for (const [name, source] of Object.entries(usual)) cpSync(at(source), at('home/.postgresql', name))
    const passwords = '# a comment\n*:1:*:*:wrong\n127.0.0.1:*:postgres:either:se\\:cret\n*:*:*:*:wrong\n'
    writeFileSync(at('home/.pgpass'), passwords, { mode: 0o600 })
    writeFileSync(at('open'), passwords)
    chmodSync(at('open'), 0o644)
  }

  beforeAll(async () => {
    writeCredentials()
    await once(silent.listen(0, '127.0.0.1'), 'listening')
    const text = (name: string) => readFileSync(at(name), 'utf8')
    primary = await Postgres.start({
      'pg_hba.conf': ACCESS,
      'postgresql.auto.conf': "ssl = on\nssl_ca_file = 'ca.crt'\n",
      'ca.crt': text('ca.crt'),
      'server.crt': text('localhost.crt'),
      'server.key': text('localhost.key'),
    })
    await primary.query(
      ['either', 'secure', 'plain', 'holder'].map((it) => `CREATE USER ${it} PASSWORD 'se:cret';`).join(''),
    )
    await primary.query('ALTER SYSTEM SET ssl = off')
    standby = await primary.standby()
  })
  afterEach(() => vi.unstubAllEnvs())
  afterAll(async () => {
    silent.close()
    await Promise.all([primary?.remove(), standby?.remove()])
  })

  const filled = (text: string): string =>
    text
      .replaceAll('$primary', '127.0.0.1:$port')
      .replaceAll('$standby', `127.0.0.1:${standby.port}`)
      .replaceAll('$silent', `127.0.0.1:${(silent.address() as AddressInfo).port}`)
      .replaceAll('$port', String(primary.port))
      .replaceAll('$socket', primary.socketFolder)
      .replaceAll('$dir', at())

  function poolOf(rest = 'feed@$primary/postgres', size = 1): Pool {
    const pool = new Pool({ url: filled(`postgres://${rest}`), name: 'pool', size })
    onTestFinished(() => pool.close())
    return pool
  }
  const cell = (sql: string) => async (client: pg.Client) => Object.values((await client.query(sql)).rows[0])[0]
  const backend = cell('SELECT pg_backend_pid()')
  const never = () => new Promise<never>(() => undefined)
  const backends = async () =>
    (await primary.query("SELECT 1 FROM pg_stat_activity WHERE application_name = 'pool'")).length

  /** Connects as a line of a table says, with the pool and with psql. */
  async function tryBoth(line: string): Promise<{ expected: string; own: unknown; psql: string }> {
    const [expected = '', rest = '', ...variables] = line.split(' ')
    for (const name of Object.keys(process.env)) if (name.startsWith('PG')) vi.stubEnv(name, undefined)
    for (const it of ['HOME=$dir', 'PGPASSWORD=se:cret', 'PGDATABASE=postgres', 'PGGSSENCMODE=disable', ...variables])
      vi.stubEnv(...(filled(it).split('=') as [string, string]))
    const psql = promisify(execFile)(PSQL, ['-XAtw', '-c', OUTCOME, filled(`postgres://${rest}`)]).then(
      ({ stdout }) => stdout.trim(),
      () => 'failed',
    )
    const own = await poolOf(rest)
      .use(cell(OUTCOME), LONG_MS)
      .catch((error: Error) => {
        expect(error.message).not.toContain('cret')
        return isPermanent(error) ? 'refused' : 'away'
      })
    return { expected, own, psql: await psql }
  }

  it.each(linesOf(LIKE_PSQL))('have the same outcome as with psql (outcome, URL, environment): %s', async (line) => {
    const { expected, own, psql } = await tryBoth(line)
    expect([own, psql]).toEqual([expected, expected.replace(/refused|away/, 'failed')])
  })

  it.each(linesOf(UNLIKE_PSQL))(
    'do not fall back to plain text if a root certificate is given, unlike psql: %s',
    async (line) => {
      const { expected, own, psql } = await tryBoth(line)
      expect([own, psql]).toEqual([expected, 'plain'])
    },
  )

  it('are limited to the pool size, and are reused by queued tasks', async () => {
    const pool = poolOf(undefined, 2)
    let lent = 0
    const task = async (client: pg.Client) => {
      lent += 1
      await eventually(async () => lent >= 2, 'two tasks at the same time')
      return backend(client)
    }
    expect(new Set(await Promise.all(Array.from({ length: 9 }, () => pool.use(task, LONG_MS)))).size).toBe(2)
  })

  it('are replaced if they die, or after a task fails or times out', async () => {
    const pool = poolOf()
    const seen = [await pool.use(backend, LONG_MS)]
    await expect(pool.use(cell('BEGIN; SELECT 1 / 0'), LONG_MS)).rejects.toSatisfy(isPermanent)
    seen.push(await pool.use(backend, LONG_MS))
    await expect(pool.use(never, 1)).rejects.not.toSatisfy(isPermanent)
    seen.push(await pool.use(backend, LONG_MS))
    await primary.query(`SELECT pg_terminate_backend(${seen.at(-1)})`)
    await eventually(async () => (await backends()) === 0, 'the end of all backends')
    expect(new Set([...seen, await pool.use(backend, LONG_MS)]).size).toBe(4)
  })

  it('are closed with the pool, which then rejects running, queued and connecting tasks', async () => {
    const [pool, connecting] = [poolOf(), poolOf('feed@$silent?connect_timeout=0')]
    await pool.use(backend, LONG_MS)
    const calls = [pool, pool, connecting].map((it) => it.use(never, LONG_MS))
    const [socket] = await once(silent, 'connection')
    const closed = new Promise((resolve) => socket.once('close', resolve))
    pool.close()
    connecting.close()
    await Promise.all([...calls, pool.use(backend, LONG_MS)].map((it) => expect(it).rejects.toThrow('closed')))
    await Promise.all([closed, eventually(async () => (await backends()) === 0, 'the end of all backends')])
  })

  it('go to the writable host, even after a failover', async () => {
    const pool = poolOf('feed@$standby,$primary/postgres')
    const port = () => pool.use(cell('SELECT inet_server_port()'), LONG_MS)
    expect(await port()).toBe(primary.port)
    await primary.crash()
    await expect(port()).rejects.not.toSatisfy(isPermanent)
    await standby.query('SELECT pg_promote()')
    expect(await port()).toBe(standby.port)
  })
})
