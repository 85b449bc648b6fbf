import type { ConnectionOptions, TLSSocket } from 'node:tls'
import pg from 'pg'
import { errorCode, errorMessage } from '../../base/thrown.ts'
import { passwordOf, tlsOf } from './credentials.ts'
import { isPermanent, Refused } from './permanent-errors.ts'
import type { Host, Settings } from './settings.ts'

/** Idle time after which TCP starts sending keep-alive probes. */
const KEEP_ALIVE_MS = 10_000
/** node-postgres's error message for a server without TLS. The error has no code, so it is recognized by this text. */
const NO_TLS = 'The server does not support SSL connections'

const UNVERIFIED =
  'without an sslmode, this host needs verify-full: add sslrootcert=FILE to the URL, or sslmode=disable for a private network'

const CONDITIONS = {
  'read-write': "current_setting('transaction_read_only') = 'off'",
  'read-only': "current_setting('transaction_read_only') = 'on'",
  primary: 'NOT pg_is_in_recovery()',
  standby: 'pg_is_in_recovery()',
} as const

type Session = keyof typeof CONDITIONS | 'any'

/** Closes a connection without waiting for the server. It does not cancel a running statement. */
export function destroy(client: pg.Client): void {
  void client.end()
  client.connection.stream.destroy()
}

/** Opens connections the way libpq does: it tries each host in turn, with or without TLS depending on `sslmode`. */
export class Connector {
  readonly #settings: Settings
  readonly #name: string
  readonly #open = new Set<pg.Client>()
  /** The hosts to try. The last one that worked comes first, so that a dead machine delays only one connection. */
  #hosts: readonly Host[]
  #isClosed = false

  constructor(settings: Settings, name: string) {
    this.#settings = settings
    this.#name = name
    this.#hosts = settings.hosts
    if (settings.ignored.length > 0)
      process.emitWarning(`the connection to PostgreSQL ignores ${settings.ignored.join(', ')}`)
  }

  /**
   * Connects to the first suitable host.
   * @throws an error that lists each host's problem. It is a `Refused` if any of them is permanent
   */
  async connect(): Promise<pg.Client> {
    const { session } = this.#settings
    const errors = new Map<Host, NodeJS.ErrnoException>()
    for (const wanted of session === 'prefer-standby' ? (['standby', 'any'] as const) : [session]) {
      for (const host of this.#hosts) {
        try {
          const client = await this.#negotiate(host, wanted)
          this.#hosts = [...new Set([host, ...this.#hosts])]
          return client
        } catch (error) {
          errors.set(host, error as Error)
        }
      }
    }
    const text = [...errors].map(([{ name, port }, { message, code }]) => `${name}:${port}: ${message || code}`)
    throw new ([...errors.values()].some(isPermanent) ? Refused : Error)(text.join('; '))
  }

  async #negotiate(host: Host, session: Session): Promise<pg.Client> {
    const { sslMode } = host
    if (sslMode === 'disable' || host.address.startsWith('/')) return this.#attempt(host, session, false)
    const tls = tlsOf(this.#settings, host)
    if (sslMode !== 'allow' && sslMode !== 'prefer') return this.#attempt(host, session, tls)
    return this.#attempt(host, session, sslMode === 'prefer' && tls).catch(async (first: Error) => {
      const isAfterLogin = first instanceof pg.DatabaseError && !/^(08|28)/.test(first.code ?? '')
      if (!isPermanent(first) || isAfterLogin) throw first
      return this.#attempt(host, session, sslMode === 'allow' && tls).catch((second: Error) => {
        const problems = [...new Set([first.message, second.message])].filter((it) => it !== NO_TLS)
        throw isPermanent(second) ? new Refused(problems.join(', then ')) : second
      })
    })
  }

  async #attempt(host: Host, session: Session, ssl: ConnectionOptions | false): Promise<pg.Client> {
    if (this.#isClosed) throw new Error('the connections are closed')
    const { connectMs, binding } = this.#settings
    const scram = { isBound: false, isDone: false }
    const demandBinding = (isMet: boolean): void => {
      if (binding === 'require' && !isMet) throw new Refused('the server does not use channel binding')
    }
    const password = (): string => {
      demandBinding(scram.isBound)
      return passwordOf(this.#settings, host)
    }
    const client = new pg.Client({ ...this.#config(host, ssl), password })
    const { connection } = client
    connection.once('authenticationSASL', ({ mechanisms }: { mechanisms: string[] }) => {
      scram.isBound = ssl !== false && mechanisms.includes('SCRAM-SHA-256-PLUS')
    })
    connection.once('authenticationSASLFinal', () => {
      scram.isDone = true
    })
    this.#open.add(client)
    // Ignore the error event: a lost connection also fails the next query, which reports it.
    client.on('error', () => undefined).once('end', () => this.#open.delete(client))
    const expire = (): unknown => connection.stream.destroy(new Error(`no connection within ${connectMs / 1_000} s`))
    const timer = connectMs === 0 ? undefined : setTimeout(expire, connectMs).unref()
    try {
      await client.connect()
      demandBinding(scram.isDone)
      if (session !== 'any' && (await client.query(`SELECT WHERE ${CONDITIONS[session]}`)).rowCount !== 1)
        throw new Error(`the server is not ${session}`)
      return client
    } catch (error) {
      const message = errorMessage(error)
      const code = errorCode(error) ?? ''
      const isOfTls = ssl !== false && ssl.rejectUnauthorized && (connection.stream as TLSSocket).authorizationError
      destroy(client)
      const isRefusal =
        isOfTls || /^ERR_(O?SSL|CRYPTO)_/.test(code) || message === NO_TLS || message.startsWith('SASL:')
      const isByDefault = !this.#settings.hasSslMode && host.sslMode === 'verify-full'
      if (isByDefault && (isOfTls || message === NO_TLS)) throw new Refused(`${message.trim()} (${UNVERIFIED})`)
      throw isRefusal ? new Refused(message.trim()) : error
    } finally {
      clearTimeout(timer)
    }
  }

  #config({ address, port }: Host, ssl: ConnectionOptions | false): pg.ClientConfig {
    const { user, database, negotiation, binding, parameters: given } = this.#settings
    return {
      host: address,
      port,
      user,
      database,
      ssl,
      sslnegotiation: ssl ? negotiation : 'postgres',
      enableChannelBinding: binding !== 'disable',
      application_name: given.application_name ?? given.fallback_application_name ?? this.#name,
      options: given.options,
      statement_timeout: Number.parseInt(given.statement_timeout ?? '0', 10),
      lock_timeout: Number.parseInt(given.lock_timeout ?? '0', 10),
      idle_in_transaction_session_timeout: Number.parseInt(given.idle_in_transaction_session_timeout ?? '0', 10),
      query_timeout: Number.parseInt(given.query_timeout ?? '0', 10),
      keepAlive: true,
      keepAliveInitialDelayMillis: KEEP_ALIVE_MS,
    }
  }

  /** Closes all connections, including those that are still being opened. */
  close(): void {
    this.#isClosed = true
    for (const client of this.#open) destroy(client)
  }
}
