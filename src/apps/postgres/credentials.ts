import { existsSync, readFileSync } from 'node:fs'
import { isIP } from 'node:net'
import { homedir } from 'node:os'
import { join } from 'node:path'
import { type ConnectionOptions, checkServerIdentity, type PeerCertificate } from 'node:tls'
import { errorCode } from '../../base/thrown.ts'
import { remedyIfShared } from '../../platform/private-files.ts'
import { Refused } from './permanent-errors.ts'
import { type Host, type Settings, SOCKET_FOLDER } from './settings.ts'

/**
 * Loads passwords and certificates. Their files are reread for each connection, so they can be rotated without a
 * restart.
 */

function read(path: string): string {
  try {
    return readFileSync(path, 'utf8')
  } catch (cause) {
    const code = errorCode(cause)
    throw code === 'EMFILE' || code === 'ENFILE' ? cause : new Refused(`${path} cannot be read (${code})`)
  }
}

/**
 * Returns the path of a file in the home directory, or `undefined` if it does not exist. In a container, the user may
 * have no home directory at all.
 */
function atHome(name: string): string | undefined {
  try {
    return [join(homedir(), name)].find(existsSync)
  } catch {
    return undefined
  }
}

/** Returns the password from the parameters or the password file. @throws Refused if there is none */
export function passwordOf({ parameters, database, user }: Settings, { name, port }: Host): string {
  const { password, passfile = atHome('.pgpass') } = parameters
  if (password !== undefined) return password
  if (passfile === undefined) throw new Refused('the server requires a password, but none was given')
  const lines = read(passfile).split(/\r?\n/)
  const remedy = remedyIfShared(passfile)
  if (remedy !== undefined) throw new Refused(`${passfile} is accessible to other users: ${remedy}`)
  const wanted = [name === SOCKET_FOLDER ? 'localhost' : name, String(port), database, user]
  const plain = (field = ''): string => field.replace(/\\(.)/g, '$1')
  const found = lines
    .map((line) => [...`:${line}`.matchAll(/:((?:\\.?|[^:\\])*)/g)].map(([, field]) => field))
    .find((fields) => fields[4] && wanted.every((it, i) => fields[i] === '*' || plain(fields[i]) === it))
  if (found === undefined) throw new Refused(`the server requires a password, but ${passfile} has no matching entry`)
  return plain(found[4])
}

/** Returns which check of the server's certificate these settings skip, or `undefined` if it is fully verified. */
function uncheckedOf({ parameters }: Settings, { sslMode }: Host): 'certificate' | 'name' | undefined {
  if (sslMode === 'no-verify') return 'certificate'
  // Anyone can get a certificate from a public CA, so with the system's roots the host name is checked too.
  if (sslMode === 'verify-full' || parameters.sslrootcert === 'system') return undefined
  if ((parameters.sslrootcert ?? atHome('.postgresql/root.crt')) !== undefined) return 'name'
  return sslMode === 'verify-ca' ? undefined : 'certificate'
}

/**
 * Returns a warning if the chosen `sslmode` lets another server impersonate the right one, unless it disables TLS or
 * only Unix sockets are used.
 */
export function tlsWarningOf(settings: Settings): string | undefined {
  const host = settings.hosts.find(({ address }) => !address.startsWith('/'))
  if (host === undefined || !settings.hasSslMode) return undefined
  const { sslMode } = host
  const unchecked = uncheckedOf(settings, host)
  if (unchecked === undefined || sslMode === 'disable') return undefined
  const what = unchecked === 'name' ? "the name in the server's certificate" : "the server's certificate"
  const plain = sslMode === 'allow' || sslMode === 'prefer' ? ', and may use plain text' : ''
  return `the connection to PostgreSQL does not check ${what}${plain}; write sslmode=verify-full in its URL`
}

/** Returns the TLS options for a host. @throws Refused if a certificate or key file is unreadable or empty */
export function tlsOf(settings: Settings, host: Host): ConnectionOptions {
  const { name } = host
  const { parameters } = settings
  const file = (named: string | undefined, usual: string): string | undefined => {
    const path = named ?? atHome(`.postgresql/${usual}`)
    const text = path && read(path)
    // Reject an empty file, because with an empty CA list Node would fall back to its built-in CAs.
    if (text === '') throw new Refused(`${path} is empty`)
    return text
  }
  const isSystem = parameters.sslrootcert === 'system'
  const ca = isSystem ? undefined : file(parameters.sslrootcert, 'root.crt')
  const cert = file(parameters.sslcert, 'postgresql.crt')
  const unchecked = uncheckedOf(settings, host)
  return {
    ca,
    crl: ca && file(parameters.sslcrl, 'root.crl'),
    cert,
    key: cert && file(parameters.sslkey, 'postgresql.key'),
    passphrase: parameters.sslpassword,
    servername: isIP(name) === 0 ? name : undefined,
    rejectUnauthorized: unchecked !== 'certificate',
    checkServerIdentity: (_, certificate) => (unchecked === undefined ? nameProblem(name, certificate) : undefined),
  }
}

/**
 * Checks the host name as libpq does. Unlike Node, it accepts an IP address as the common name, provided that no
 * subject alternative name is an IP address.
 */
function nameProblem(name: string, certificate: PeerCertificate): Error | undefined {
  const { subject, subjectaltname = '' } = certificate
  const isCommonName = isIP(name) !== 0 && subject?.CN === name && !subjectaltname.includes('IP Address:')
  return isCommonName ? undefined : checkServerIdentity(name, certificate)
}
