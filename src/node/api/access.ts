import cors from '@fastify/cors'
import rateLimit from '@fastify/rate-limit'
import type { FastifyInstance } from 'fastify'
import { STALE_CODE_HEADER, STALE_HEADER } from '../../protocol/codec/stale-header.js'
import { PROBES } from './health.js'
import { type ApiModules, type ApiOptions, clientNamed } from './modules.js'
import { ProblemError } from './problems.js'
import { RequestCounts } from './request-counts.js'

/**
 * Default rate limit per client. A client is identified by its bearer token, or else by its address.
 * @limit requests per second. Beyond the limit: `api/too-many-requests`
 */
export const REQUESTS_PER_SECOND_MAX = 2_000

/** Sets up per-client rate limiting and CORS. */
export async function registerAccess(app: FastifyInstance, options: ApiOptions, modules: ApiModules): Promise<void> {
  const { origins = [], requestsPerSecond = REQUESTS_PER_SECOND_MAX } = options
  // Without CORS headers, browsers do not let pages from other origins read a response.
  if (origins.length > 0)
    await app.register(cors, { origin: [...origins], exposedHeaders: ['retry-after', STALE_HEADER, STALE_CODE_HEADER] })
  await app.register(rateLimit, {
    timeWindow: 1_000,
    store: RequestCounts,
    // Exempt health probes, or a supervisor would restart the replica whenever clients at its address used up the
    // limit.
    allowList: (request) => PROBES.includes(request.routeOptions.url ?? ''),
    max: (request) => modules.quotaOf?.(clientNamed(modules, request.headers.authorization) ?? '') ?? requestsPerSecond,
    keyGenerator: (request) => clientNamed(modules, request.headers.authorization) ?? `address ${request.ip}`,
    errorResponseBuilder: (_request, { max, ttl }) =>
      new ProblemError('api/too-many-requests', `more than ${max} requests per second`, ttl),
  })
}
