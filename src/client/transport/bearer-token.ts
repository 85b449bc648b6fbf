import { EtalonError } from '../../base/errors.ts'

/**
 * Decides which addresses receive a bearer token. Whoever receives a token can act in its owner's name, so only the
 * caller's options count, and never what a replica says.
 */

export interface TokenOptions {
  readonly urls: readonly string[]
  readonly token?: string | undefined
  readonly tokenUrls?: readonly string[] | undefined
}

export const distinctUrls = (urls: readonly string[]): readonly string[] => [
  ...new Set(urls.map((url) => url.replace(/\/+$/, ''))),
]

export const NO_OTHER_REPLICA = 'the token is sent to no other replica'
export const REPLACE_SHARED_TOKEN =
  'If you have used this token with several addresses before, replace it: another organization may have received it.'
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
  /** The addresses that may receive the token, in order of preference. */
  readonly urls: readonly string[]
  readonly #secret: string

  /** @throws EtalonError `client/bad-arguments` if there are several addresses, and none is named for the token */
  static of({ token, urls, tokenUrls }: TokenOptions): BearerToken | undefined {
    if (token === undefined) return undefined
    const receivers = distinctUrls(tokenUrls ?? urls)
    if (tokenUrls !== undefined || receivers.length <= 1) return new BearerToken(token, receivers)
    throw new EtalonError(
      'client/bad-arguments',
      `\`tokenUrls\` is required with a token and ${receivers.length} addresses`,
      {
        remedy: `Set \`tokenUrls\` to your organization's replica. ${REPLACE_SHARED_TOKEN}`,
      },
    )
  }

  private constructor(secret: string, urls: readonly string[]) {
    this.#secret = secret
    this.urls = urls
  }

  /** Returns the `authorization` header, or no header if this address may not receive the token. */
  headersFor(url: string): Record<string, string> {
    return this.urls.includes(url) ? { authorization: `Bearer ${this.#secret}` } : {}
  }

  /** Adds the token to a request, if this address may receive it. */
  attach<Init extends RequestInit>(url: string, init: Init): Init {
    if (!this.urls.includes(url)) return init
    return { ...init, headers: { ...init.headers, ...this.headersFor(url) } }
  }
}

/** Explains why a caller stops at an unreachable replica, although others may be running. */
export function stoppedByToken({ message, cause }: EtalonError): EtalonError {
  return new EtalonError('client/unreachable', `${message}, and ${NO_OTHER_REPLICA}`, {
    cause,
    remedy: `Try again when your organization's replica is running. If it has another address, ${HOW_TO_NAME}.`,
  })
}
