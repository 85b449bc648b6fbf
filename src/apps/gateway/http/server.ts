import fastify, { type FastifyError, type FastifyInstance, type FastifyReply } from 'fastify'
import type { ErrorCode } from '../../../base/error-catalogue.ts'
import { EtalonError } from '../../../base/errors.ts'
import { errorCode } from '../../../base/thrown.ts'
import type { Problem } from '../../../node/api/index.ts'
import {
  boundBodies,
  boundConnections,
  httpServer,
  ProblemError,
  problem,
  type RequestTrace,
  type TlsCertificate,
  type TlsFiles,
  TrustedProxies,
} from '../../../node/api/index.ts'
import type { Logger } from '../../../protocol/ports.ts'
import { DELIVERY_BYTES_MAX } from '../inbox.ts'
import { demandAccess, type Tokens } from './access.ts'
import type { TokenFile } from './token-file.ts'
import { logSensitiveRequests } from './trace.ts'

/**
 * Maximum number of open connections to a gateway. One client address may use half of them.
 * @limit connections. Beyond the limit: Further ones are closed.
 */
const CONNECTIONS_MAX = 1_024
/** Maximum length of a path parameter. It is longer than any record id, even a percent-encoded one. */
const PARAMETER_LENGTH = 512
const RETRY_AFTER_SECONDS = 2

export interface HttpOptions {
  readonly host: string
  readonly port: number
  /** `own` stands for the operator token in the data folder. */
  readonly tokens: Omit<Tokens, 'reader'> | 'own'
  /** Further tokens, which may use only the routes that change nothing. */
  readonly readerTokens?: TokenFile | undefined
  readonly tls?: TlsFiles | undefined
  /** Path of a file that gets one JSON line per request. */
  readonly accessLog?: string | undefined
  /** Addresses or ranges of reverse proxies whose header `X-Forwarded-For` names the client in the logs. */
  readonly trustedProxies?: readonly string[] | undefined
}

/** Creates a gateway's HTTP server without any routes. Request bodies reach the handlers as raw bytes. */
export function createServer(
  tokens: Tokens,
  certificate: TlsCertificate | undefined,
  trace: RequestTrace,
  logger: Logger,
): FastifyInstance {
  const app = fastify({
    bodyLimit: DELIVERY_BYTES_MAX,
    routerOptions: { maxParamLength: PARAMETER_LENGTH },
    serverFactory: (handler) => httpServer(handler, certificate),
    forceCloseConnections: true,
    frameworkErrors: (error, _request, reply) => send(reply, problem('gateway/invalid-request', error.message)),
  })
  trace.watch(app)
  logSensitiveRequests(app, trace, logger)
  boundConnections(app.server, CONNECTIONS_MAX, new TrustedProxies())
  app.removeAllContentTypeParsers()
  app.addContentTypeParser('*', { parseAs: 'buffer' }, (_request, body, done) => done(null, body))
  app.addHook('onRequest', async (request) => demandAccess(tokens, request))
  // Check again once the body has arrived, because the token may have been revoked during a slow upload.
  app.addHook('preHandler', async (request) => demandAccess(tokens, request))
  boundBodies(app)
  app.setNotFoundHandler(({ method, url }) => {
    throw new EtalonError('gateway/not-found', `there is no route ${method} ${url.slice(0, PARAMETER_LENGTH)}`)
  })
  app.setErrorHandler((error: FastifyError, request, reply) => {
    const body = problemOf(error, logger)
    trace.refused(body.code, request)
    return send(reply, body)
  })
  return app
}

/**
 * Starts listening.
 * @returns the server's URL with the actual port: `http://host:port`, or `https://host:port` with TLS
 * @throws EtalonError `api/port-in-use`
 */
export async function listen(app: FastifyInstance, { host, port, tls }: HttpOptions): Promise<string> {
  try {
    return (await app.listen({ host, port })).replace(/^https?/, tls === undefined ? 'http' : 'https')
  } catch (cause) {
    if (errorCode(cause) !== 'EADDRINUSE') throw cause
    const remedy = 'Stop that process, or choose another port with --port.'
    throw new EtalonError('api/port-in-use', `port ${port} on ${host} is in use`, { cause, remedy })
  }
}

function send(reply: FastifyReply, body: Problem): FastifyReply {
  if (body.status === 503) reply.header('retry-after', RETRY_AFTER_SECONDS)
  if (body.status === 401) reply.header('www-authenticate', 'Bearer')
  return reply.code(body.status).type('application/problem+json').send(JSON.stringify(body))
}

function problemOf(error: FastifyError | EtalonError | ProblemError, logger: Logger): Problem {
  if (error instanceof EtalonError) return problem(error.code as ErrorCode, error.message)
  if (error instanceof ProblemError) return problem('gateway/busy', error.message)
  const { statusCode = 500, message } = error
  if (statusCode === 413) return problem('api/too-large', `the body has more than ${DELIVERY_BYTES_MAX} bytes`)
  if (statusCode < 500) return problem('gateway/invalid-request', message)
  logger.error({ problem: message }, 'a request failed')
  return problem('api/internal', 'the request could not be answered')
}
