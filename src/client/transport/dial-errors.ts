import { EtalonError } from '../../base/errors.ts'
import { shownAddress } from './connections.ts'

/** Describes why a request got no response, and whether it may have arrived. */

/** Longest cause that is shown, in characters. Part of it can come from the server, such as a certificate's names. */
const CAUSE_LENGTH_MAX = 300

/** The request never left this machine. */
export class NotSent extends Error {
  override readonly name = 'NotSent'

  constructor(cause: unknown) {
    super('no connection was made', { cause: cause instanceof NotSent ? cause.cause : cause })
  }
}

/** The server answered with a redirect. It may have passed the request on before. */
export class Redirected extends Error {
  override readonly name = 'Redirected'

  constructor(url: string, location: string | null | undefined) {
    // A sign-in page's query may hold secrets.
    const target = location ? URL.parse(location, url) : null
    super(
      `redirects to ${target ? `${target.origin}${target.pathname}`.slice(0, CAUSE_LENGTH_MAX) : 'another address'}`,
    )
  }
}

/** The fields of Node's network errors. */
interface NetworkError {
  readonly message?: string
  readonly code?: unknown
  readonly syscall?: string
  readonly port?: number
  /** OpenSSL's description, without its file names and numbers. */
  readonly reason?: string
  readonly cause?: unknown
  readonly errors?: readonly unknown[]
}

/** Returns the innermost error. If a name has several addresses, that is the one of the first. */
function rootOf(error: unknown, depthMax = 8): NetworkError {
  const { cause, errors } = (error ?? {}) as NetworkError
  const inner = cause ?? errors?.[0]
  return inner === undefined || depthMax === 0 ? (error ?? {}) : rootOf(inner, depthMax - 1)
}

const CONNECT_FAILURE = /^(EAI_AGAIN|ECONNREFUSED|EHOSTUNREACH|ENETUNREACH|ENOTFOUND|UND_ERR_CONNECT_TIMEOUT)$/
/** The results of a failed verification. A code that begins with `ERR_SSL_` is the server's own complaint. */
const CERTIFICATE_FAILURE = /^(?!ERR_SSL_).*CERT|^(UNABLE_TO_VERIFY_LEAF_SIGNATURE|INVALID_CA|INVALID_PURPOSE)$/

const isCertificateFailure = ({ code }: NetworkError): boolean => CERTIFICATE_FAILURE.test(`${code}`)

/** `fetch` refuses the ports of other protocols, such as 25, with this message and no code. */
const isBlockedPort = ({ message }: NetworkError): boolean => message === 'bad port'

/** Returns whether an error itself proves that no connection was made. That is all one knows of a foreign `fetch`. */
export function wasNeverSent(error: unknown): boolean {
  const root = rootOf(error)
  // A host can also become unreachable in the middle of a request.
  if (root.syscall === 'read' || root.syscall === 'write') return false
  return CONNECT_FAILURE.test(`${root.code}`) || isCertificateFailure(root) || isBlockedPort(root)
}

/** Returns why a request failed, or `undefined` if "does not answer" says it all. */
function reasonOf(url: string, error: unknown): string | undefined {
  const root = rootOf(error)
  const { code, message, port, reason } = root
  if (isCertificateFailure(root)) return `its TLS certificate is not trusted (${message?.replace(/;.*/s, '')})`
  if (isBlockedPort(root)) return 'web clients refuse to use this port'
  if (`${code}`.startsWith('ERR_SSL_')) return `TLS failed (${reason ?? code})`
  // Timeouts have a number as their code. Browsers reveal no cause.
  if (typeof code === 'number' || (root === error && code === undefined)) return undefined
  if (code === 'ENOTFOUND' && shownAddress(url) !== url) return undefined
  // If the port differs, a forward proxy has refused the connection.
  const isOwnPort = port === undefined || port === portOf(url)
  return code === 'UND_ERR_CONNECT_TIMEOUT' || (code === 'ECONNREFUSED' && isOwnPort) ? undefined : message || undefined
}

function portOf(url: string): number {
  const { port, protocol } = URL.parse(url) ?? {}
  return Number(port || (/s:$/.test(`${protocol}`) ? 443 : 80))
}

const TRUST_THE_CERTIFICATE =
  "Check the certificate's name and dates. If a private authority issued it, set NODE_EXTRA_CA_CERTS to that authority's PEM file."
const NAME_THE_TARGET =
  'etalon follows no redirect. If the replica has moved, use its new address. Otherwise, check its reverse proxy.'

/** A `client/unreachable` that this client observed, as opposed to one that a server reports. */
export class Unreachable extends EtalonError {
  /** False only if no connection was made. */
  readonly mayHaveArrived: boolean
  /** The cause in words, unless the server simply does not answer. */
  readonly reason: string | undefined

  /** @param thrown what `dial` threw */
  constructor(url: string, thrown?: unknown) {
    const cause = thrown instanceof NotSent ? thrown.cause : thrown
    const reason = reasonOf(url, cause)?.slice(0, CAUSE_LENGTH_MAX)
    const address = shownAddress(url)
    const failure = thrown instanceof NotSent ? `cannot connect to ${address}` : `${address} does not answer`
    super('client/unreachable', reason === undefined ? `${address} does not answer` : `${failure}: ${reason}`, {
      cause,
      ...(isUntrusted(cause) && { remedy: TRUST_THE_CERTIFICATE }),
    })
    this.mayHaveArrived = !(thrown instanceof NotSent)
    this.reason = reason
  }
}

/**
 * Returns the error for a failure of `dial`, or of reading its response.
 * @param url the server's address, without the request's path
 */
export function dialError(url: string, thrown: unknown): EtalonError {
  if (!(thrown instanceof Redirected)) return new Unreachable(url, thrown)
  return new EtalonError('client/unexpected-answer', `${url} ${thrown.message}`, {
    cause: thrown,
    remedy: NAME_THE_TARGET,
  })
}

export const isUntrusted = (error: unknown): boolean => isCertificateFailure(rootOf(error))

/** Returns whether an error names a cause, such as a certificate or a redirect, and not just a silent server. */
export const hasCause = (error: unknown): boolean =>
  error instanceof Unreachable ? error.reason !== undefined : (error as NetworkError).cause instanceof Redirected
