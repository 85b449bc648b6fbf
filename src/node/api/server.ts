import type { AddressInfo } from 'node:net'
import fastify, { type FastifyError, type FastifyReply, type FastifyRequest } from 'fastify'
import { damageText, isDamage } from '../../base/damage.ts'
import { EtalonError } from '../../base/errors.ts'
import { parseExactJson } from '../../base/exact-json.ts'
import { type JsonLimits, jsonExcess, SHORT_JSON_LENGTH_MAX } from '../../base/json-limits.ts'
import { errorCode, errorMessage } from '../../base/thrown.ts'
import { registerAccess } from './access.ts'
import { boundBodies, boundConnections, boundForwarded } from './bounds.ts'
import { channelServer } from './channel.ts'
import { answerClientError } from './client-errors.ts'
import { HeightGate } from './height-gate.ts'
import { hostCheck } from './host-check.ts'
import { httpServer } from './http-server.ts'
import { measured, metricsOf } from './metrics.ts'
import { type ApiModules, type ApiOptions, observerMark } from './modules.ts'
import { answerUnknownRoutes } from './not-found.ts'
import { asForwarded, ProblemError, problem, reportedProblem } from './problems.ts'
import { TrustedProxies } from './proxies.ts'
import type { Problem } from './responses.ts'
import { registerRoutes } from './routes.ts'
import { markStaleAnswers, markStaleProblem } from './stale-answers.ts'
import { loggingCertificate } from './tls-certificate.ts'
import { replicaTrace } from './trace/replica-trace.ts'

export interface Api {
  /** The API's base URL with the actual port: `http://host:port`, or `https://host:port` with TLS. */
  readonly url: string
  close(): Promise<void>
}

/**
 * Maximum size of a request body, unless the route sets its own limit.
 * @limit bytes. Beyond the limit: `api/too-large`
 */
export const REQUEST_BYTES_MAX = 4 * 1024 * 1024
/**
 * Maximum number of values in a JSON request body, which is more than the largest arguments or batch can have.
 * @limit values. Beyond the limit: `api/too-large`
 */
const REQUEST_VALUES_MAX = 65_536
/**
 * Maximum nesting depth of a JSON request body.
 * @limit levels. Beyond the limit: `api/too-large`
 */
const REQUEST_DEPTH_MAX = 64
const REQUEST_JSON: JsonLimits = {
  depthMax: REQUEST_DEPTH_MAX,
  valuesMax: REQUEST_VALUES_MAX,
  exemptLengthMax: SHORT_JSON_LENGTH_MAX,
}
/** Default connection limit. A node overrides it with a value derived from the process's open-file limit. */
const CONNECTIONS_MAX = 1_024

/**
 * Serves the API of one replica: HTTP with OpenAPI, server-sent events, and the streaming channel.
 * @throws EtalonError `api/port-in-use`, `api/bad-certificate`, `api/bad-access-log`, `config/invalid`
 */
export async function createApi(options: ApiOptions, modules: ApiModules): Promise<Api> {
  const certificate = options.tls && loggingCertificate(options.tls, modules.logger)
  const proxies = new TrustedProxies(options.trustedProxies)
  const trace = replicaTrace(options, modules, proxies)
  const app = fastify({
    bodyLimit: REQUEST_BYTES_MAX,
    serverFactory: (handler) => httpServer(handler, certificate, options.requestMs),
    trustProxy: !proxies.isEmpty && proxies.includes,
    clientErrorHandler: answerClientError,
    forceCloseConnections: true,
    // Reject wrong types instead of coercing them. Do not validate the schemas themselves, because they are constants
    // and compiling the meta-schema would slow down every startup.
    ajv: { customOptions: { coerceTypes: false, removeAdditional: false, validateSchema: false } },
    frameworkErrors: (error, _request, reply) => send(reply, problem('api/invalid-request', error.message)),
  })
  trace.watch(app)
  const { connectionsMax = CONNECTIONS_MAX } = options
  const closeConnections = boundConnections(app.server, connectionsMax, proxies)
  // Close the sockets explicitly. Node's HTTP server only tracks connections that have finished their TLS handshake,
  // and would wait for the rest.
  app.addHook('preClose', async () => closeConnections())
  if (!proxies.isEmpty) boundForwarded(app, connectionsMax)
  boundBodies(app)
  // Use a strict JSON parser that rejects duplicate keys, and numbers that would change if parsed as doubles.
  app.removeContentTypeParser('application/json')
  app.addContentTypeParser('application/json', { parseAs: 'string' }, (_request, body, done) => {
    const excess = jsonExcess(body, REQUEST_JSON)
    if (excess !== undefined) return done(new ProblemError('api/too-large', `the body has ${excess}`))
    try {
      done(null, parseExactJson(body as string))
    } catch (error) {
      done(new ProblemError('api/invalid-request', `the body is not JSON: ${errorMessage(error)}`))
    }
  })
  app.setErrorHandler((error: FastifyError, request, reply) => {
    const body = problemOf(error, request, modules)
    trace.refused(body.code, request)
    return send(reply, { ...markStaleProblem(reply, body, modules), ...observerMark(modules) })
  })
  const { reads = () => options.reads ?? 'members' } = modules
  const checkHost = hostCheck(
    options,
    reads,
    () => (app.server.address() as AddressInfo | null)?.address ?? '::1',
    certificate,
  )
  app.addHook('onRequest', (request, _reply, done) => done(checkHost(request.raw)))
  markStaleAnswers(app, modules)
  answerUnknownRoutes(app)
  const gate = new HeightGate(modules.replica, modules.ledger)
  await registerAccess(app, options, modules)
  const metrics = metricsOf({ ...modules, trace }, certificate)
  const serving = { ...modules, trace, replica: measured(modules.replica, metrics) }
  const { publicInstruments } = options
  await registerRoutes(app, { ...serving, gate, metrics, reads, publicInstruments })
  const channel = channelServer(app.server, serving, proxies, checkHost)
  try {
    const { host, port } = options
    const url = (await app.listen({ host, port })).replace(/^https?/, options.tls === undefined ? 'http' : 'https')
    return {
      url,
      async close() {
        channel.close()
        gate.close()
        await app.close()
      },
    }
  } catch (error) {
    gate.close()
    await app.close()
    throw listenError(error, options)
  }
}

function send(reply: FastifyReply, body: Problem): FastifyReply {
  if (body.retryAfterMs !== undefined) reply.header('retry-after', Math.ceil(body.retryAfterMs / 1_000))
  if (body.status === 401) reply.header('www-authenticate', 'Bearer, Etalon')
  return reply.code(body.status).type('application/problem+json').send(JSON.stringify(body))
}

function problemOf(
  error: FastifyError | ProblemError,
  request: FastifyRequest,
  { logger, runtime }: ApiModules,
): Problem {
  if (error instanceof ProblemError) {
    const reported = reportedProblem(error.code, error.message, error.retryAfterMs, runtime.explain(error.code))
    const { forwarded, remedy = reported.remedy, caution, transaction } = error
    return {
      ...(forwarded === true ? asForwarded(reported) : reported),
      remedy: caution === undefined ? remedy : `${remedy} ${caution}`,
      ...(transaction === undefined ? {} : { transaction }),
    }
  }
  const thrown: unknown = error
  if (isDamage(thrown))
    return { ...problem('ledger/corrupt', damageText(thrown)), remedy: 'Ask another replica, or try again later.' }
  if (error.statusCode === 413) return problem('api/too-large', excessOf(request))
  if (error.statusCode !== undefined && error.statusCode < 500) return problem('api/invalid-request', error.message)
  logger.error({ problem: error.message }, 'a request failed')
  return problem('api/internal', 'the request could not be answered')
}

function excessOf({ headers, routeOptions }: FastifyRequest): string {
  const { bodyLimit } = routeOptions
  // A chunked body is not read to the end, so its full size is unknown.
  const bytes = headers['content-length'] ?? `more than ${bodyLimit}`
  return `the body has ${bytes} bytes, and the limit is ${bodyLimit}`
}

function listenError(error: unknown, { host, port }: ApiOptions): unknown {
  const code = errorCode(error)
  if (code === 'EADDRINUSE') {
    return new EtalonError('api/port-in-use', `port ${port} of ${host} is in use`, { cause: error })
  }
  return error
}
