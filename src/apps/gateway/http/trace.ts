import type { FastifyInstance } from 'fastify'
import { RequestTrace, TrustedProxies } from '../../../node/api/index.ts'
import type { Logger } from '../../../protocol/ports.ts'

/** The routes that return single records. A portal may call them all day, so the log only summarizes their use. */
const LOOKUP_ROUTES = [
  ...['/v1/records/:id', '/v1/records/:id/proof', '/v1/aside/:number'],
  ...['/v1/instruments/:instrument/records/:counter', '/v1/instruments/:instrument/records/:counter/proof'],
]

/** The log message of each route that exports, deletes or protects the records of a period. */
const MESSAGES: Readonly<Record<string, string>> = {
  'GET /v1/instruments/:instrument/records': 'served an export',
  'GET /v1/instruments/:instrument/series': 'served an export',
  'DELETE /v1/instruments/:instrument/records': 'served an erasure',
  'DELETE /v1/aside': 'served an erasure',
  'DELETE /v1/aside/:number': 'served an erasure',
  'DELETE /v1/findings': 'served a change',
  'PUT /v1/instruments/:instrument/holds': 'served a change',
  'DELETE /v1/instruments/:instrument/holds': 'served a change',
  'POST /v1/archive': 'served a change',
}
/** A request that failed early may have unchecked values, so the log cuts them. */
const VALUE_LENGTH_MAX = 128

/** @throws EtalonError `api/bad-access-log`, `config/invalid` */
export function gatewayTrace(
  accessLog: string | undefined,
  trustedProxies: readonly string[] | undefined,
  logger: Logger,
): RequestTrace {
  const proxies = new TrustedProxies(trustedProxies, '--trusted-proxy')
  return new RequestTrace(
    { accessLog, proxies, refusalCodes: ['gateway/unauthorized'], exportRoutes: LOOKUP_ROUTES },
    logger,
  )
}

/** Logs each export, erasure and change of the archive, with who asked for it. Call it before adding the routes. */
export function logSensitiveRequests(app: FastifyInstance, trace: RequestTrace, logger: Logger): void {
  app.addHook('onRoute', (options) => {
    const route = `${options.method} ${options.url}`
    const message = MESSAGES[route]
    if (message === undefined) return
    // Unlike `onResponse`, this hook also runs if the client has hung up, which does not stop an erasure.
    options.onSend = [options.onSend ?? []].flat().concat((request, { statusCode: status }, _payload, done) => {
      // A change that ends with a server error may still take effect.
      const isServed = status < 400 || (status >= 500 && request.method !== 'GET')
      if (isServed) {
        const { instrument, number } = request.params as Readonly<Record<string, unknown>>
        const { from, to } = request.query as Readonly<Record<string, unknown>>
        const subject = Object.entries({ instrument, number, from, to })
          .filter(([, value]) => value !== undefined)
          .map(([name, value]) => [name, String(value).slice(0, VALUE_LENGTH_MAX)])
        logger.info({ ...trace.clientOf(request), route, ...Object.fromEntries(subject), status }, message)
      }
      done()
    })
  })
}
