import cors from '@fastify/cors'
import rateLimit from '@fastify/rate-limit'
import type { FastifyInstance, FastifyRequest } from 'fastify'
import { STALE_CODE_HEADER, STALE_HEADER } from '../../protocol/codec/stale-header.ts'
import { PROBES } from './health.ts'
import { type ApiModules, type ApiOptions, clientNamed } from './modules.ts'
import { ProblemError } from './problems.ts'
import { RequestCounts } from './request-counts.ts'

/**
 * Default rate limit per client. A client is identified by its bearer token, or else by its address.
 * @limit requests per second. Beyond the limit: `api/too-many-requests`
 */
export const REQUESTS_PER_SECOND_MAX = 2_000

const WINDOW_MS = 1_000

declare module 'fastify' {
  interface FastifyRequest {
    /**
     * Counts further requests against this client's rate limit. Once half of it is used, returns the time until it is
     * renewed, in ms, and otherwise 0. The other half is left for the client's short requests.
     */
    charge(requests: number): number
  }
}

/** Sets up per-client rate limiting and CORS. */
export async function registerAccess(app: FastifyInstance, options: ApiOptions, modules: ApiModules): Promise<void> {
  const { origins = [], requestsPerSecond = REQUESTS_PER_SECOND_MAX } = options
  // Without CORS headers, browsers do not let pages from other origins read a response.
  if (origins.length > 0)
    await app.register(cors, { origin: [...origins], exposedHeaders: ['retry-after', STALE_HEADER, STALE_CODE_HEADER] })
  const counts = new RequestCounts()
  const nameOf = (request: FastifyRequest): string | undefined => clientNamed(modules, request.headers.authorization)
  const max = (request: FastifyRequest): number => modules.quotaOf?.(nameOf(request) ?? '') ?? requestsPerSecond
  const keyGenerator = (request: FastifyRequest): string => nameOf(request) ?? `address ${request.ip}`
  app.decorateRequest('charge', function (requests: number) {
    const { current, ttl } = counts.add(keyGenerator(this), requests, WINDOW_MS)
    return current < max(this) / 2 ? 0 : ttl
  })
  await app.register(rateLimit, {
    timeWindow: WINDOW_MS,
    // The library instantiates the store itself.
    store: class {
      incr = counts.incr.bind(counts)
      child = () => counts.child()
    },
    // Exempt health probes, or a supervisor would restart the replica whenever clients at its address used up the
    // limit.
    allowList: (request) => PROBES.includes(request.routeOptions.url ?? ''),
    max,
    keyGenerator,
    errorResponseBuilder: (_request, { max, ttl }) =>
      new ProblemError('api/too-many-requests', `more than ${max} requests per second`, ttl),
  })
}
