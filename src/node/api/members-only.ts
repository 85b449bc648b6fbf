import type { FastifyInstance } from 'fastify'
import { withoutStateKey } from '../../replica/index.js'
import { PROBES } from './health.js'
import type { RouteModules } from './modules.js'
import { requireReader } from './readers.js'

/** Routes that report problems of the replica in words. */
const REPORTS = [...PROBES, '/v1/status']

/** Routes that hold no data of users. A route that is not listed here is for members only. */
const OPEN_ROUTES = [
  ...REPORTS,
  ...['/metrics', '/v1/snapshots'],
  // A client needs these to verify a receipt that it has.
  ...['/v1/genesis', '/v1/views'],
  ...['/v1/contracts', '/openapi.json'],
  // A submission identifies its sender, and returns only the receipts of the bytes that were sent.
  ...['/v1/transactions', '/v1/transactions/batch', '/v1/calls/:contract/:method'],
  // Preflight requests of browsers never have credentials.
  '*',
]

/**
 * Lets only members and token holders use the routes that are not known to be harmless.
 * @param pages routes of the dashboard's files
 */
export function restrictReads(app: FastifyInstance, modules: RouteModules, pages: readonly string[]): void {
  const open = new Set([...OPEN_ROUTES, ...pages])
  // This phase follows the rate limit, which so bounds the signatures to verify, and precedes the reading of the body.
  app.addHook('preParsing', async (request) => {
    if (!open.has(request.routeOptions.url ?? '')) await requireReader(modules, request)
  })
  app.addHook('onSend', async (request, reply) => {
    // Otherwise the answer stays on the disk of a browser after its reader has signed out.
    if (!open.has(request.routeOptions.url ?? '')) reply.header('cache-control', 'no-store')
  })
  app.addHook('preSerialization', async ({ routeOptions }, _reply, answer: object) => {
    if (!REPORTS.includes(routeOptions.url ?? '')) return answer
    // A state key may name an instrument or a person. The log of the replica has it.
    const fields = Object.entries(answer).map(([name, it]) => [name, typeof it === 'string' ? withoutStateKey(it) : it])
    return Object.fromEntries(fields)
  })
}
