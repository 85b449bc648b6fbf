import type { FastifyInstance, FastifyReply } from 'fastify'
import Type from 'typebox'
import { STALE_CODE_HEADER, STALE_HEADER } from '../../protocol/codec/stale-header.ts'
import { type ApiModules, atLeast, MinHeight, type MinHeightQuery, type RouteModules } from './modules.ts'
import { ProblemError } from './problems.ts'
import type { Problem } from './responses.ts'

/** Routes whose responses depend on the newest block. */
const AT_TIP: ReadonlySet<string> = new Set([
  '/v1/state/*',
  '/v1/query/:contract/:query',
  '/v1/entries',
  '/v1/contracts',
  '/v1/views',
])

/** Errors whose cause may simply be that this replica lacks newer blocks. */
const OF_MISSING_BLOCKS: ReadonlySet<string> = new Set([
  'block/unknown',
  'read/behind',
  'state/not-final',
  'transaction/expired',
  'transaction/not-held',
  'transaction/outcome-unknown',
  'transaction/unknown',
])

/** Refusals of a call that depend on the members and contracts of the newest block. */
const BY_STATE = /^(identity|runtime)\//

/** The parameters of every route that reads the state. */
export const StateParameters = Type.Object({
  ...MinHeight.properties,
  allowStale: Type.Optional(
    Type.Literal('true', { description: 'answer from old state if this replica is behind or cut off' }),
  ),
})

export interface StateQuery extends MinHeightQuery {
  readonly allowStale?: 'true'
}

const RETRY_AFTER_MS = 1_000

/**
 * Waits until the state is as new as the request demands. Every route that reads the state calls this first.
 * @throws ProblemError `read/behind`, or `replica/busy` if too many reads are waiting
 */
export async function demandState(modules: RouteModules, query: StateQuery): Promise<void> {
  await atLeast(modules, query)
  if (query.allowStale === 'true' || modules.replica.status().stale === undefined) return
  // `markStaleProblem` adds the reason and the headers.
  throw ProblemError.reported({
    code: 'read/behind',
    detail: 'the request does not allow old state',
    remedy: 'Use another replica, or retry later. To read old state anyway, as in an audit, add `allowStale=true`.',
    retryAfterMs: RETRY_AFTER_MS,
  })
}

/**
 * Adds the stale headers to the responses of the `AT_TIP` routes and to the latest block, while the replica is behind or
 * cut off.
 */
export function markStaleAnswers(app: FastifyInstance, modules: ApiModules): void {
  app.addHook('onSend', (request, reply, payload, done) => {
    const isLatest = (request.params as { readonly height?: string } | undefined)?.height === 'latest'
    if (isLatest || AT_TIP.has(request.routeOptions.url ?? '')) markIfStale(reply, modules)
    done(null, payload)
  })
}

/**
 * Marks an error as stale if the replica is behind or cut off, and newer blocks could change the error. The reason is
 * also added to `detail`, which every client displays.
 */
export function markStaleProblem(reply: FastifyReply, problem: Problem, modules: ApiModules): Problem {
  // A query's refusal stays as it is, because clients compare it between replicas.
  const isCall = !AT_TIP.has(reply.request.routeOptions.url ?? '')
  const mayChange = OF_MISSING_BLOCKS.has(problem.code) || (isCall && BY_STATE.test(problem.code))
  const stale = mayChange ? markIfStale(reply, modules) : undefined
  if (stale === undefined) return problem
  return { ...problem, detail: `${problem.detail}; this replica may be behind the network: ${stale}` }
}

/** Sets the stale headers if the replica is behind or cut off, and returns the reason. */
function markIfStale(reply: FastifyReply, { replica }: ApiModules): string | undefined {
  const { stale, staleCode } = replica.status()
  if (stale !== undefined) reply.header(STALE_HEADER, stale).header(STALE_CODE_HEADER, staleCode)
  return stale
}
