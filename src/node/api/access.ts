import cors from '@fastify/cors'
import rateLimit from '@fastify/rate-limit'
import type { FastifyInstance } from 'fastify'
import { STALE_HEADER } from '../../protocol/codec/stale-header.js'
import { PROBES } from './health.js'
import { type ApiModules, type ApiOptions, clientNamed } from './modules.js'
import { ProblemError } from './problems.js'
import { RequestCounts } from './request-counts.js'

/**
 * Default rate per client, identified by its bearer token or else its address.
 * @limit requests per second: `api/too-many-requests`
 */
export const REQUESTS_PER_SECOND_MAX = 2_000

/** Limits the requests of each client, and the web pages that may use the API. */
export async function registerAccess(app: FastifyInstance, options: ApiOptions, modules: ApiModules): Promise<void> {
  const { origins = [], requestsPerSecond = REQUESTS_PER_SECOND_MAX } = options
  // Without this, browsers let no page of another site read an answer.
  if (origins.length > 0)
    await app.register(cors, { origin: [...origins], exposedHeaders: ['retry-after', STALE_HEADER] })
  await app.register(rateLimit, {
    timeWindow: 1_000,
    store: RequestCounts,
    // A supervisor would restart a replica whose clients have used up the limit of its address.
    allowList: (request) => PROBES.includes(request.routeOptions.url ?? ''),
    max: (request) => modules.quotaOf?.(clientNamed(modules, request.headers.authorization) ?? '') ?? requestsPerSecond,
    keyGenerator: (request) => clientNamed(modules, request.headers.authorization) ?? `address ${request.ip}`,
    errorResponseBuilder: (_request, { max, ttl }) =>
      new ProblemError('api/too-many-requests', `more than ${max} requests in a second`, ttl),
  })
}
