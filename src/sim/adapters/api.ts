import type { FastifyInstance } from 'fastify'
import type { Runtime } from '../../contracts/index.ts'
import type { RouteModules } from '../../node/api/index.ts'
import { ProblemError, readRoutes, reportedProblem, transactionRoutes } from '../../node/api/index.ts'
import type { Running } from '../machine.ts'

export interface SimRequest {
  readonly method: string
  /** The request path, including the query string. */
  readonly path: string
  readonly body: unknown
}

export interface SimAnswer {
  readonly status: number
  readonly text: string
}

export const refusal = (code: string, detail = code, retryAfterMs?: number): SimAnswer => {
  const document = reportedProblem(code, detail, retryAfterMs)
  return { status: document.status, text: JSON.stringify(document) }
}

type Handler = (request: object, reply: object) => Promise<unknown>

const WAIT_MS = 5_000
const POLL_MS = 50

/**
 * Serves the real transaction and read routes from a simulated replica. The HTTP server, the status route and the wait
 * for a height are simulated.
 */
export function simApi(running: Running, runtime: Runtime): (request: SimRequest) => Promise<SimAnswer> {
  const { replica, ledger, context, process } = running
  const reached = async (height: number, code: 'state/not-final' | 'read/behind') => {
    for (let waitedMs = 0; ledger.tip().header.height < height; waitedMs += POLL_MS) {
      if (waitedMs >= WAIT_MS) throw new ProblemError(code, `height ${height} is not final here yet`, 1_000)
      replica.flush()
      await process.delay(POLL_MS)
    }
  }
  const gate = { reached, written: () => reached(replica.status().finalized, 'read/behind') }
  const routes: { method: string; pattern: RegExp; handler: Handler }[] = []
  const route = (method: string) => (url: string, _options: object, handler: Handler) =>
    routes.push({ method, pattern: new RegExp(`^${url.replace(/:(\w+)/g, '(?<$1>[^/]+)')}$`), handler })
  const app = { get: route('GET'), post: route('POST'), addContentTypeParser() {} }
  const modules = {
    replica,
    ledger,
    context,
    runtime,
    gate,
    nextTurn: () => process.delay(1),
  } as unknown as RouteModules
  transactionRoutes(app as unknown as FastifyInstance, modules)
  readRoutes(app as unknown as FastifyInstance, modules)
  app.get('/v1/status', {}, async () => {
    const { voting, needed, quorum } = replica.network()
    return { ...replica.status(), voting, votesNeeded: needed, quorum }
  })

  return async ({ method, path, body }) => {
    const { pathname, searchParams } = new URL(path, 'http://replica')
    const found = routes.find((one) => one.method === method && one.pattern.test(pathname))
    if (found === undefined) throw new Error(`no route ${method} ${path}`)
    const request = {
      params: found.pattern.exec(pathname)?.groups,
      query: Object.fromEntries(searchParams),
      headers: {},
      body: typeof body === 'string' ? JSON.parse(body) : body,
      charge: () => 0,
      socket: { destroyed: false },
    }
    const reply = { header: () => reply, type: () => reply, send: (text: string) => text }
    try {
      const answer = await found.handler(request, reply)
      return { status: 200, text: typeof answer === 'string' ? answer : JSON.stringify(answer) }
    } catch (error) {
      if (!(error instanceof ProblemError)) throw error
      return refusal(error.code, error.message, error.retryAfterMs)
    }
  }
}
