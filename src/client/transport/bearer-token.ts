import { EtalonError } from '../../base/errors.js'

/**
 * Decides which addresses receive a bearer token. Whoever receives a token can act in its owner's name, so only the
 * caller's options count, and never what a replica says.
 */

export interface TokenOptions {
  readonly urls: readonly string[]
  readonly token?: string | undefined
  readonly tokenUrls?: readonly string[] | undefined
}

/** What a token is sent for. The two differ only without `tokenUrls`. */
export type TokenUse = 'submit' | 'read'

export const distinctUrls = (urls: readonly string[]): readonly string[] => [
  ...new Set(urls.map((url) => url.replace(/\/+$/, ''))),
]

export const NO_OTHER_REPLICA = 'the token is sent to no other replica'
const HOW_TO_NAME = 'name it with --token-url (`tokenUrls` in the SDK)'

/**
 * A 401 from a replica that was not sent the caller's token. It says nothing about the token, and the replica that
 * knows the token may still serve the request.
 */
export class TokenWithheld extends EtalonError {
  constructor(url: string) {
    super('api/unauthorized', `${url} restricts reads to members, and was not sent the token`, {
      remedy: `Sign with a member's key (--key). If that replica issued the token, ${HOW_TO_NAME}.`,
    })
  }
}

export class BearerToken {
  readonly #secret: string
  readonly #urls: Readonly<Record<TokenUse, readonly string[]>>

  static of({ token, urls, tokenUrls }: TokenOptions): BearerToken | undefined {
    if (token === undefined) return undefined
    return new BearerToken(token, distinctUrls(tokenUrls ?? urls), distinctUrls(tokenUrls ?? urls.slice(0, 1)))
  }

  private constructor(secret: string, submit: readonly string[], read: readonly string[]) {
    this.#secret = secret
    this.#urls = { submit, read }
  }

  /** The addresses that may receive the token, in order of preference. */
  urlsFor(use: TokenUse): readonly string[] {
    return this.#urls[use]
  }

  /** Returns the `authorization` header, or no header if this address may not receive the token. */
  headersFor(url: string, use: TokenUse): Record<string, string> {
    return this.#urls[use].includes(url) ? { authorization: `Bearer ${this.#secret}` } : {}
  }

  /**
   * Adds the token to a request, if this address may receive it. Such a request follows no redirect, because `fetch`
   * would take the token to any path of the same origin, which may lead to another organization's replica.
   */
  attach<Init extends RequestInit>(url: string, use: TokenUse, init: Init): Init {
    if (!this.#urls[use].includes(url)) return init
    return { ...init, headers: { ...init.headers, ...this.headersFor(url, use) }, redirect: 'manual' }
  }
}

/** Explains why a caller stops at an unreachable replica, although others may be running. */
export function stoppedByToken({ message, cause }: EtalonError): EtalonError {
  return new EtalonError('client/unreachable', `${message}, and ${NO_OTHER_REPLICA}`, {
    cause,
    remedy: `Try again when your organization's replica is running. If it has another address, ${HOW_TO_NAME}.`,
  })
}

/** Number of address lists that are remembered as having had their warning. Further lists get none. */
const WARNED_LISTS_MAX = 64
const warnedLists = new Set<string>()

/** Warns if a token may go to several addresses by default. Clients with the same addresses share one warning. */
export function warnOfDefaultTokenUrls({ token, urls, tokenUrls }: TokenOptions): void {
  if (token === undefined || tokenUrls !== undefined) return
  const addresses = distinctUrls(urls)
  const list = addresses.toSorted().join(' ')
  if (addresses.length < 2 || warnedLists.has(list) || warnedLists.size >= WARNED_LISTS_MAX) return
  warnedLists.add(list)
  console.warn(
    `etalon: this client may send its token to any of its ${addresses.length} addresses, and whoever receives it can act in your name. Set \`tokenUrls\` to your organization's replica.`,
  )
}
