import { userInfo } from 'node:os'
import { unescape as decode } from 'node:querystring'
import { isLoopback } from '../../platform/loopback.ts'
import { Refused } from './permanent-errors.ts'

/**
 * Default connection timeout per PostgreSQL host; `connect_timeout` overrides it.
 * @limit s. Beyond the limit: The next host is tried.
 */
const CONNECT_SECONDS = 10

/** Maps each URL parameter to the environment variable that provides its default, if there is one. */
const VARIABLES = {
  host: 'PGHOST',
  hostaddr: 'PGHOSTADDR',
  port: 'PGPORT',
  dbname: 'PGDATABASE',
  user: 'PGUSER',
  password: 'PGPASSWORD',
  passfile: 'PGPASSFILE',
  connect_timeout: 'PGCONNECT_TIMEOUT',
  target_session_attrs: 'PGTARGETSESSIONATTRS',
  options: 'PGOPTIONS',
  application_name: 'PGAPPNAME',
  channel_binding: 'PGCHANNELBINDING',
  sslmode: 'PGSSLMODE',
  sslnegotiation: 'PGSSLNEGOTIATION',
  sslrootcert: 'PGSSLROOTCERT',
  sslcrl: 'PGSSLCRL',
  sslcert: 'PGSSLCERT',
  sslkey: 'PGSSLKEY',
  sslpassword: '',
  fallback_application_name: '',
  // These parameters belong to node-postgres, and stored URLs contain them.
  ssl: '',
  uselibpqcompat: '',
  statement_timeout: '',
  lock_timeout: '',
  idle_in_transaction_session_timeout: '',
  query_timeout: '',
} as const

export type Parameters = { readonly [Name in keyof typeof VARIABLES]?: string }

const SSL_MODES = ['disable', 'allow', 'prefer', 'require', 'verify-ca', 'verify-full', 'no-verify'] as const
const SESSIONS = ['any', 'read-write', 'read-only', 'primary', 'standby', 'prefer-standby'] as const
const MODE_OF_SSL: Readonly<Record<string, string>> = { true: 'verify-full', 1: 'verify-full', 0: 'disable' }

/** The folder in which Linux distributions' `psql` looks for the Unix socket. */
export const SOCKET_FOLDER = '/var/run/postgresql'

type SslMode = (typeof SSL_MODES)[number]

interface Place {
  /** The host name to match against the certificate and the password file. */
  readonly name: string
  /** The address to connect to: a host name, an IP address, or the folder of a Unix socket. */
  readonly address: string
  readonly port: number
}

export interface Host extends Place {
  readonly sslMode: SslMode
}

export interface Settings {
  readonly hosts: readonly Host[]
  readonly user: string
  readonly database: string
  /** Whether the URL or the environment chose the `sslmode`. Otherwise each host has its default. */
  readonly hasSslMode: boolean
  readonly negotiation: 'postgres' | 'direct'
  readonly binding: 'disable' | 'prefer' | 'require'
  readonly session: (typeof SESSIONS)[number]
  /** The connection timeout per host in ms, or 0 for none. */
  readonly connectMs: number
  readonly parameters: Parameters
  /** The names of URL parameters and environment variables that were given, but have no effect. */
  readonly ignored: readonly string[]
}

/**
 * Parses a connection URL and the environment variables in libpq's syntax. A few defaults differ from libpq's.
 * @throws Refused its message never quotes a value, which could be part of a password
 */
export function settingsOf(url: string, env: NodeJS.ProcessEnv = process.env): Settings {
  const given = parametersOf(url)
  const inherited = Object.entries(VARIABLES).flatMap(([name, it]) => (env[it] ? [[name, env[it]]] : []))
  const parameters: Parameters = { ...Object.fromEntries(inherited), ...given }
  const hosts = hostsOf(parameters)
  const user = parameters.user ?? env.USER ?? userInfo().username
  const seconds = parameters.connect_timeout ?? String(CONNECT_SECONDS)
  if (!/^-?\d{1,6}$/.test(seconds)) throw new Refused('connect_timeout is not a whole number of seconds')
  const session = parameters.target_session_attrs ?? (hosts.length > 1 ? 'read-write' : 'any')
  const unknown = Object.keys(given).filter((name) => !Object.hasOwn(VARIABLES, name))
  const places = hosts.flatMap((host) =>
    host.address === '' ? ['localhost', SOCKET_FOLDER].map((name) => ({ ...host, name, address: name })) : host,
  )
  const chosen = given.sslmode ?? MODE_OF_SSL[given.ssl ?? ''] ?? given.ssl ?? parameters.sslmode
  return {
    hosts: places.map((it) => ({
      ...it,
      sslMode: sslModeOf(chosen ?? usualSslMode(it, given, parameters), parameters),
    })),
    user,
    database: parameters.dbname ?? user,
    hasSslMode: chosen !== undefined,
    negotiation: oneOf('sslnegotiation', parameters.sslnegotiation ?? 'postgres', ['postgres', 'direct']),
    binding: oneOf('channel_binding', parameters.channel_binding ?? 'disable', ['disable', 'prefer', 'require']),
    session: oneOf('target_session_attrs', session, SESSIONS),
    connectMs: Math.max(0, Number(seconds)) * 1_000,
    parameters,
    ignored: [
      // An unencoded `&` turns the rest of a password into a parameter name, so such names must not be shown.
      ...unknown.map((name) => (url.includes('password=') ? 'an unknown parameter' : name)),
      ...['PGSERVICE', 'PGREQUIREAUTH', 'PGREQUIREPEER', 'PGREQUIRESSL'].filter((name) => env[name]),
    ],
  }
}

/** Parses a connection URL by hand, because the `URL` class rejects multiple ports, and a user without a host. */
function parametersOf(url: string): Parameters {
  const parts = /^postgres(?:ql)?:\/\/(?:([^:/?#]*)(?::([^/?#]*))?@)?([^/?#]*)\/?([^?#]*)(?:\?([^#]*))?(?:#[^@]*)?$/
  const [all, user = '', password = '', list = '', dbname = '', query = ''] = parts.exec(url) ?? []
  const hosts = list.split(',').map((it) => /^(?:\[(.+)\]|([^:[\]]*))(?::(\d*))?$/.exec(it))
  // Detect a password with an unencoded `/` or `?`. Parts of it would be parsed as the database name or a parameter
  // name, and then appear in error messages.
  const isCutInPassword =
    (user === '' && list.includes(':') ? /@/ : /@.*[/:]/).test(dbname) ||
    query.split('&').some((it) => dbname === '' && it.includes('@') && !Object.hasOwn(VARIABLES, it.replace(/=.*/, '')))
  if (all === undefined || hosts.includes(null) || isCutInPassword)
    throw new Refused('the database address is not a valid PostgreSQL URL')
  const host = hosts.map((it) => it?.[1] ?? it?.[2]).join()
  const port = hosts.map((it) => it?.[3]).join()
  const named = Object.entries({ user, password, host, port, dbname }).map(([name, text]) => [name, decode(text)])
  return Object.fromEntries([...named, ...new URLSearchParams(query)].filter(([, value]) => value !== ''))
}

function hostsOf({ host, hostaddr, port = '' }: Parameters): readonly Place[] {
  const names = (host ?? hostaddr ?? '').split(',')
  const addresses = hostaddr?.split(',') ?? names
  const ports = port.split(',').map((it) => Number(it || 5432))
  if (ports.some((it) => !Number.isInteger(it) || it < 1 || it > 65_535))
    throw new Refused('a port is not a number from 1 to 65535')
  if (addresses.length !== names.length || (ports.length > 1 && ports.length !== names.length))
    throw new Refused('the lists of hosts, addresses and ports differ in length')
  return names.map((name, i) => ({ name, address: addresses[i] || name, port: ports[i % ports.length] as number }))
}

function sslModeOf(text: string, all: Parameters): SslMode {
  const mode = oneOf('sslmode', text, SSL_MODES)
  // If a root certificate is given, upgrade `allow` and `prefer` to `require`. In those two modes, libpq could use an
  // unencrypted connection even though the server's certificate fails verification.
  return all.sslrootcert !== undefined && (mode === 'allow' || mode === 'prefer') ? 'require' : mode
}

/** Both must be local, because `hostaddr` can lead a remote name to a local tunnel, or a local name to a remote address. */
const isLocal = ({ name, address }: Place): boolean =>
  [name || address, address].every((it) => it.startsWith('/') || isLoopback(it))

function usualSslMode(place: Place, given: Parameters, all: Parameters): SslMode {
  // With any weaker mode, whatever answers at that address could ask for the password.
  if (!isLocal(place) || all.sslrootcert === 'system') return 'verify-full'
  // Default to `require` if there is a client certificate or `sslnegotiation` is `direct`, because both make sense
  // only with TLS.
  return given.sslcert || all.sslnegotiation === 'direct' ? 'require' : 'prefer'
}

function oneOf<const T extends string>(name: string, value: string, allowed: readonly T[]): T {
  if (!allowed.includes(value as T)) throw new Refused(`${name} must be one of ${allowed.join(', ')}`)
  return value as T
}
