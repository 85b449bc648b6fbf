import type { FastifyInstance } from 'fastify'
import Type from 'typebox'
import { toHex } from '../../base/bytes.ts'
import { COMMAND_BYTES_MAX } from '../../protocol/codec/commands.ts'
import { encodeQueryAnswers, QUERY_WINDOW_MS_MAX } from '../../protocol/codec/query-answers.ts'
import { encrypted, Recipient } from './encrypt-reply.ts'
import { observerMark, type RouteModules } from './modules.ts'
import { ProblemError } from './problems.ts'
import { memberOf, requireSignature } from './readers.ts'
import type { CommandReply } from './responses.ts'

export const SERVICE_QUERY_ROUTE = '/v1/logs/:log/query'

interface Route {
  readonly Reply: CommandReply
  readonly Params: { readonly log: string }
  readonly Querystring: { readonly digest: string; readonly recipient: string; readonly windowMs?: string }
}

const schema = {
  summary: "Runs a query of a log's service on its current state, and returns the answers encrypted",
  consumes: ['application/octet-stream'],
  params: Type.Object({ log: Type.String({ maxLength: 64 }) }),
  querystring: Type.Object({
    digest: Type.String({ pattern: '^[0-9a-f]{64}$', description: 'SHA-256 of the body' }),
    recipient: Recipient,
    windowMs: Type.Optional(
      Type.String({
        pattern: '^[0-9]{1,4}$',
        description: `answer again at the next two multiples of this period of block time; up to ${QUERY_WINDOW_MS_MAX}`,
      }),
    ),
  }),
}

/** Registers the route for queries. A member signs the URL, which names the log, the body's hash and the reply's key. */
export function serviceQueryRoutes(app: FastifyInstance, modules: RouteModules): void {
  app.post<Route>(SERVICE_QUERY_ROUTE, { schema, bodyLimit: COMMAND_BYTES_MAX }, async (request, response) => {
    const { params, query, body: bytes = new Uint8Array() } = request
    const hangUp = new AbortController()
    response.raw.once('close', () => response.raw.writableFinished || hangUp.abort())
    response.header('cache-control', 'no-store')
    const read = requireSignature(modules, request)
    const windowMs = Number(query.windowMs ?? 0)
    if (windowMs > QUERY_WINDOW_MS_MAX)
      throw new ProblemError('api/invalid-request', `windowMs must be at most ${QUERY_WINDOW_MS_MAX}`)
    if (!(bytes instanceof Uint8Array) || toHex(modules.context.sha256(bytes)) !== query.digest)
      throw new ProblemError('api/invalid-request', 'the body must be the bytes that `digest` names, as octet-stream')
    const ask = await modules.queries?.current(params.log, hangUp.signal)
    // Only now does the ledger have every enrolment and retirement that preceded the request.
    const { organization, name: member } = memberOf(modules, read)
    if (ask === undefined)
      throw new ProblemError('reply/no-service', `no service of ${params.log} with a \`query\` function runs here`)
    const { recipient } = query
    const sender = { organization, member, address: request.ip, signal: hangUp.signal }
    const { height, answers } = await ask({ ...sender, bytes, windowMs, recipient })
    const reply = encrypted(encodeQueryAnswers(answers), Buffer.from(recipient, 'hex'))
    return { height, ...reply, ...observerMark(modules) }
  })
}
