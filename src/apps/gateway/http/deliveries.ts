import { randomUUID } from 'node:crypto'
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify'
import { EtalonError } from '../../../base/errors.ts'
import { recordFileText } from '../../../metrology/formats/containers/file-text.ts'
import type { InputModules } from '../inputs/input.ts'
import type { Outcome } from '../sorting/placer.ts'

/**
 * Time a gateway waits for the outcomes of the records in a request.
 * @limit ms. Beyond the limit: It answers 202 without these outcomes, once the body is safely stored.
 */
const OUTCOME_WAIT_MS_MAX = 5_000

/**
 * Callbacks for the requests that are waiting for the outcomes of their delivery, indexed by ticket. Calling one
 * without outcomes makes its request respond with 202 as soon as the delivery is stored.
 */
export type Tickets = Map<string, (outcomes?: readonly Outcome[]) => void>

type Request = FastifyRequest<{ Params: { instrument?: string }; Querystring: { wait?: string }; Body?: Buffer }>

/** Registers the routes that receive records. */
export function deliveryRoutes(
  app: FastifyInstance,
  { inbox, health }: InputModules,
  tickets: Tickets,
  waitMs = OUTCOME_WAIT_MS_MAX,
): void {
  const onRequest = async (): Promise<void> => {
    const why = inbox.failure?.message ?? (await inbox.whyFull())
    if (why !== undefined) throw new EtalonError('gateway/busy', why)
  }
  const handler = async ({ body, params, query, ip }: Request, reply: FastifyReply): Promise<unknown> => {
    if (body === undefined || body.length === 0) throw new EtalonError('gateway/invalid-request', 'the body is empty')
    const { instrument } = params
    const delivery = { source: `http ${ip}`, receivedMs: Date.now(), text: recordFileText(body), instrument }
    const ticket = query.wait === 'false' || health.problems.has('network') ? undefined : randomUUID()
    const sorted = ticket === undefined ? undefined : outcomesOf(tickets, ticket, waitMs)
    await inbox.offer('http', { ...delivery, ticket })
    const records = await sorted
    return records === undefined ? reply.code(202).send({ records: null }) : { records }
  }
  app.post('/v1/records', { onRequest }, handler)
  app.post('/v1/instruments/:instrument/records', { onRequest }, handler)
}

function outcomesOf(tickets: Tickets, ticket: string, waitMs: number): Promise<readonly Outcome[] | undefined> {
  return new Promise((resolve) => {
    const end = (outcomes?: readonly Outcome[]): void => {
      clearTimeout(timer)
      tickets.delete(ticket)
      resolve(outcomes)
    }
    const timer = setTimeout(end, waitMs)
    tickets.set(ticket, end)
  })
}
