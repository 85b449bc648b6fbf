import { isIP } from 'node:net'
import cors from '@fastify/cors'
import rateLimit from '@fastify/rate-limit'
import type { FastifyInstance } from 'fastify'
import { EtalonError } from '../base/errors.js'
import { type ApiModules, type ApiOptions, clientNamed } from './modules.js'
import { ProblemError } from './problems.js'

/** Maximum number of requests per second of one client, which is identified by its bearer token or else its address. */
export const REQUESTS_PER_SECOND_MAX = 2_000

/** Returns the option `trustProxy` of Fastify. @throws EtalonError `config/invalid` */
export function trustedProxies({ trustedProxies: proxies = [] }: ApiOptions): string[] | false {
  const wrong = proxies.find((it) => !isRange(it))
  if (wrong === undefined) return proxies.length > 0 && [...proxies]
  throw new EtalonError('config/invalid', `api.trustedProxies: ${wrong} is neither an IP address nor a range`, {
    remedy: 'Write the address of the proxy, such as 127.0.0.1, or a range, such as 10.0.0.0/8.',
  })
}

function isRange(text: string): boolean {
  const [, address = '', bits = '1'] = /^([\d.:a-f]+)(?:\/([1-9]\d*))?$/i.exec(text) ?? []
  const version = isIP(address)
  return version !== 0 && Number(bits) <= (version === 4 ? 32 : 128)
}

/** Limits the requests of each client, and the web pages that may use the API. */
export async function registerAccess(app: FastifyInstance, options: ApiOptions, modules: ApiModules): Promise<void> {
  const { origins = [], requestsPerSecond = REQUESTS_PER_SECOND_MAX } = options
  // Without this, browsers let no page of another site read an answer.
  if (origins.length > 0) await app.register(cors, { origin: [...origins], exposedHeaders: ['retry-after'] })
  await app.register(rateLimit, {
    timeWindow: 1_000,
    // A supervisor would restart a replica whose clients have used up the limit of its address.
    allowList: (request) => request.routeOptions.url === '/v1/health',
    max: (request) => modules.quotaOf?.(clientNamed(modules, request.headers.authorization) ?? '') ?? requestsPerSecond,
    keyGenerator: (request) => clientNamed(modules, request.headers.authorization) ?? `address ${request.ip}`,
    errorResponseBuilder: (_request, { max, ttl }) =>
      new ProblemError('api/too-many-requests', `more than ${max} requests in a second`, ttl),
  })
}
