import type { FastifyInstance, FastifyRequest } from 'fastify'
import { fromBase64 } from '../../base/bytes.ts'
import { withoutStateKey } from '../../replica/index.ts'
import { PROBES } from './health.ts'
import { hasOpenReads, type RouteModules } from './modules.ts'
import { isPublicRead, isPublicRecord } from './public-instruments.ts'
import { requireReader } from './readers.ts'
import { REPLY_ROUTE } from './replies.ts'
import type { ProvenValue } from './responses.ts'
import { SERVICE_QUERY_ROUTE } from './service-queries.ts'

/** Routes whose responses can include free-text problem descriptions. */
const REPORTS = [...PROBES, '/v1/status']

/**
 * API routes that need no read permission, because they expose no data of other users. All others are restricted to
 * members and token holders.
 */
const OPEN_ROUTES = [
  ...REPORTS,
  ...['/metrics', '/v1/snapshots'],
  // A client needs the genesis and the view links to verify its receipts.
  ...['/v1/genesis', '/v1/views'],
  ...['/v1/contracts', '/openapi.json'],
  // Submissions need no read permission. A transaction identifies its own sender, and the response contains only the
  // receipts of the submitted transactions.
  ...['/v1/transactions', '/v1/transactions/batch', '/v1/calls/:contract/:method'],
  // Preflight requests of browsers never have credentials.
  '*',
]

/** Routes that require a member's signature themselves, even if reads are open. */
const SIGNED_ROUTES = [REPLY_ROUTE, SERVICE_QUERY_ROUTE]

/**
 * Restricts all routes except the known public ones to members and token holders, unless reads are open. The hooks take
 * callbacks, so that they cost a submission no promise.
 * @param pages the routes of the dashboard's files
 */
export function restrictReads(app: FastifyInstance, modules: RouteModules, pages: readonly string[]): void {
  const open = new Set([...OPEN_ROUTES, ...SIGNED_ROUTES, ...pages])
  const publicReads = new WeakSet<FastifyRequest>()
  const isRestricted = ({ routeOptions }: FastifyRequest): boolean =>
    !hasOpenReads(modules) && !open.has(routeOptions.url ?? '')
  // `preParsing` runs after rate limiting, which bounds the signature checks, and before the body is read.
  app.addHook('preParsing', (request, _reply, _body, done) => {
    if (!isRestricted(request)) return done()
    if (modules.publicInstruments && isPublicRead(modules, request)) {
      publicReads.add(request)
      return done()
    }
    requireReader(modules, request).then(() => done(), done)
  })
  app.addHook('onSend', (request, reply, _body, done) => {
    // Disable caching, or the response would stay in the browser's cache after the user signs out.
    if (isRestricted(request)) reply.header('cache-control', 'no-store')
    done()
  })
  app.addHook('preSerialization', (request, _reply, answer: object, done) => {
    if (hasOpenReads(modules)) return done(null, answer)
    if (REPORTS.includes(request.routeOptions.url ?? '')) return done(null, withoutStateKeys(answer))
    if (!publicReads.has(request) || isPublicRecord(fromBase64((answer as ProvenValue).value ?? '')))
      return done(null, answer)
    // The instrument became private while the read waited for a block.
    requireReader(modules, request).then(() => done(null, answer), done)
  })
}

/** Redacts state keys, which may identify an instrument or a person. They remain in the replica's log. */
const withoutStateKeys = (report: object): object =>
  Object.fromEntries(
    Object.entries(report).map(([name, it]) => [name, typeof it === 'string' ? withoutStateKey(it) : it]),
  )
