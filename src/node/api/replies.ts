import type { FastifyInstance } from 'fastify'
import Type from 'typebox'
import { parseSignedRead } from '../../protocol/codec/signed-read.ts'
import { encrypted, Recipient } from './encrypt-reply.ts'
import { observerMark, type RouteModules } from './modules.ts'
import { ProblemError } from './problems.ts'
import { requireReader } from './readers.ts'
import type { CommandReply } from './responses.ts'

export const REPLY_ROUTE = '/v1/logs/:log/replies/:id'

interface Route {
  readonly Reply: CommandReply
  readonly Params: { readonly log: string; readonly id: string }
  readonly Querystring: { readonly minHeight: string; readonly recipient: string; readonly command?: string }
}

const schema = {
  summary: "Returns a service's reply to a signed command, encrypted, to the key that signed the command",
  params: Type.Object({
    log: Type.String({ maxLength: 64 }),
    id: Type.String({ pattern: '^[0-9a-f]{64}$', description: 'transaction id' }),
  }),
  querystring: Type.Object({
    minHeight: Type.String({ pattern: '^[1-9][0-9]{0,14}$', description: "height in the transaction's receipt" }),
    recipient: Recipient,
    command: Type.Optional(
      Type.String({ pattern: '^[0-9]{1,4}$', description: 'index of the command in its transaction; defaults to 0' }),
    ),
  }),
}

/**
 * Registers the route for replies. The signer signs the URL, which names the key that the reply is encrypted to. Binding
 * the signature to a replica's id would not do, because a faulty replica can claim another's id.
 */
export function replyRoutes(app: FastifyInstance, modules: RouteModules): void {
  app.get<Route>(REPLY_ROUTE, { schema }, async (request, response) => {
    const { params, query, headers } = request
    const hangUp = new AbortController()
    response.raw.once('close', () => hangUp.abort())
    response.header('cache-control', 'no-store')
    const signer = parseSignedRead(headers.authorization ?? '')?.publicKey
    if (signer === undefined) throw new ProblemError('api/unauthorized', "a reply needs its command's signer to sign")
    const height = Number(query.minHeight)
    // This also waits until the replica has the block, in case it is behind.
    const organization = await requireReader(modules, request)
    if (modules.replies === undefined) throw new ProblemError('reply/no-service', 'this API runs no services')
    const command = Number(query.command ?? 0)
    const wanted = { log: params.log, transaction: params.id, command, height, organization, signer }
    const reply = await modules.replies.get(wanted, hangUp.signal)
    return { height, ...encrypted(reply, Buffer.from(query.recipient, 'hex')), ...observerMark(modules) }
  })
}
