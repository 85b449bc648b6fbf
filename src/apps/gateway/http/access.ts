import { randomBytes } from 'node:crypto'
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import type { FastifyRequest } from 'fastify'
import { EtalonError } from '../../../base/errors.ts'
import { isLoopback } from '../../../platform/loopback.ts'
import { replaceFile } from '../../../platform/replace-file.ts'
import type { Logger } from '../../../protocol/ports.ts'
import { fingerprintOf, TokenFile } from './token-file.ts'

/** A gateway's bearer tokens. Only the gateway of a demo has none, and serves every program on its machine. */
export interface Tokens {
  /** Grants access to all routes. */
  readonly operator?: TokenFile | undefined
  /** Grants access only to the routes that deliver records. */
  readonly sender?: TokenFile | undefined
  /** Grants access only to the routes that change nothing. */
  readonly reader?: TokenFile | undefined
  /** Set if `operator` is the data folder's own file. Programs on this machine then deliver without a token. */
  readonly isOwn?: boolean
}

export const ROLES = ['operator', 'sender', 'reader'] as const
type Role = (typeof ROLES)[number]

/** The roles that may use each kind of route. */
const DELIVERING: readonly Role[] = ['operator', 'sender']
const READING: readonly Role[] = ['operator', 'reader']
const OPERATING: readonly Role[] = ['operator']

const TOKEN_BYTES = 24

/** Returns the path of the operator token that a gateway keeps in its data folder. */
export const ownTokenPath = (folder: string): string => join(folder, 'operator.token')

/**
 * Opens the operator token of a data folder, and creates it if there is none.
 * @throws EtalonError `keys/unreadable`, `keys/too-open`, `keys/invalid`
 */
export function ownTokens(folder: string, logger: Logger): Tokens {
  const file = ownTokenPath(folder)
  if (!existsSync(file)) {
    replaceFile(file, `${randomBytes(TOKEN_BYTES).toString('hex')}\n`)
    logger.info({ file }, 'wrote an operator token')
  }
  return { operator: new TokenFile(file), isOwn: true }
}

/**
 * Checks a request's token, and names its holder for the logs.
 * @throws EtalonError `gateway/unauthorized` unless the request may use its route
 */
export function demandAccess(tokens: Tokens, request: FastifyRequest): void {
  const { operator, isOwn = false } = tokens
  const { method, headers, hostname, routeOptions } = request
  if (routeOptions.url === '/v1/health' || routeOptions.url === '/openapi.json') return
  const given = /^Bearer +(\S+)$/i.exec(headers.authorization ?? '')?.[1] ?? ''
  const isDelivery = method === 'POST' && routeOptions.url?.endsWith('/records') === true
  const holds = (role: Role): boolean => given !== '' && tokens[role]?.has(given) === true
  const granting = (isDelivery ? DELIVERING : method === 'GET' || method === 'HEAD' ? READING : OPERATING).find(holds)
  const hasToken = granting !== undefined
  const role = granting ?? ROLES.find(holds)
  if (role !== undefined) request.caller = () => `${role}:${fingerprintOf(given)}`
  if (role === 'reader' && !hasToken) throw unauthorized('the bearer token is read-only')
  if (operator !== undefined && !isOwn) {
    if (hasToken) return
    throw unauthorized('the bearer token is missing, or not valid for this route')
  }
  // Any web page can make a browser on this machine send requests to the gateway, even under the page's own host name
  // (DNS rebinding).
  if (headers.origin !== undefined) throw unauthorized('the gateway rejects requests from web pages')
  if (hasToken) return
  if (operator !== undefined && !isDelivery) {
    throw unauthorized(
      "this route needs the operator token: send the content of operator.token, in the gateway's data folder, as a bearer token",
    )
  }
  if (!isLoopback(hostname.replace(/^\[|\]$/g, '')))
    throw unauthorized('without a token, the gateway rejects requests that use a host name')
}

const unauthorized = (message: string): EtalonError => new EtalonError('gateway/unauthorized', message)
