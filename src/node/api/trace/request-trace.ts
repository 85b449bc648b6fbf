import type { IncomingMessage } from 'node:http'
import { isIP, type Socket } from 'node:net'
import type { FastifyInstance, FastifyRequest } from 'fastify'
import type { Logger } from '../../../protocol/ports.ts'
import type { TrustedProxies } from '../proxies.ts'
import { AccessLog } from './access-log.ts'
import { RefusedCredentials } from './refused-credentials.ts'
import { type Client, SummaryLog } from './summary-log.ts'

declare module 'fastify' {
  interface FastifyRequest {
    /** Names the holder of a credential that has been verified. It is a function, because most names are never needed. */
    caller: (() => string | undefined) | undefined
  }
}

export interface TraceOptions {
  /** Path of the access log. Without it, there is none. */
  readonly accessLog?: string | undefined
  readonly proxies: TrustedProxies
  /** The error codes that refuse a credential. */
  readonly refusalCodes: readonly string[]
  /** Patterns of the GET routes that return records, whose use is summarized in the log. */
  readonly exportRoutes: readonly string[]
  /** Names the holder of the request's bearer token, for routes that do not set `caller`. */
  readonly holderOf?: (request: IncomingMessage) => string | undefined
}

/** The result of a request, for its line in the access log. */
export interface Served {
  /** The route's pattern. A URL could contain a token or personal data. */
  route: string | null
  /** `null` if the connection ended before the response began. */
  status: number | null
}

/** A request of Fastify, or one that it does not see. */
type Traced = Pick<FastifyRequest, 'raw'> & Partial<Pick<FastifyRequest, 'caller'>>

/** The longest IPv6 address with a zone. */
const ADDRESS_LENGTH_MAX = 64

/** What a replica or gateway records about its HTTP clients: refused credentials, exports and the access log. */
export class RequestTrace {
  readonly refusals: RefusedCredentials
  readonly #options: TraceOptions
  readonly #accessLog: AccessLog | undefined
  readonly #exports: SummaryLog

  /** @throws EtalonError `api/bad-access-log` */
  constructor(options: TraceOptions, logger: Logger) {
    this.#options = options
    this.#accessLog = options.accessLog === undefined ? undefined : new AccessLog(options.accessLog, logger)
    this.refusals = new RefusedCredentials(options.refusalCodes, logger)
    this.#exports = new SummaryLog(({ kinds, ...fields }, isTotal) =>
      logger.info({ ...fields, routes: kinds }, isTotal ? 'exported records in the last minute' : 'exported records'),
    )
  }

  get droppedLines(): number {
    return this.#accessLog?.dropped ?? 0
  }

  /** Traces a server's requests. Call it before adding routes, and before adding hooks that may refuse a request. */
  watch(app: FastifyInstance): void {
    app.decorateRequest('caller', undefined)
    // A socket remembers its peer once it is asked. Otherwise a client that hangs up early would leave no address.
    for (const event of ['connection', 'secureConnection'])
      app.server.on(event, (socket: Socket) => void socket.remoteAddress)
    app.addHook('onClose', async () => {
      this.refusals.flush()
      this.#exports.flush()
      await this.#accessLog?.close()
    })
    // Hook only these routes, so that the others pay nothing.
    app.addHook('onRoute', (route) => {
      if (route.method !== 'GET' || !this.#options.exportRoutes.includes(route.url)) return
      route.onSend = [route.onSend ?? []].flat().concat((request, reply, _payload, done) => {
        if (reply.statusCode === 200) this.#exports.add(this.clientOf(request), route.url)
        done()
      })
    })
    if (this.#accessLog !== undefined) this.#logRequests(app)
  }

  clientOf({ raw, caller }: Traced): Client {
    return { address: this.#addressOf(raw), caller: this.#callerOf(raw, caller) }
  }

  /** Records an error response or a refused transaction, if its code refuses a credential. */
  refused(code: string, request: Traced): void {
    if (!this.refusals.covers(code)) return
    const isMissing = code.endsWith('/unauthorized') && request.raw.headers.authorization === undefined
    this.refusals.add(code, this.clientOf(request), isMissing)
  }

  /** Traces a WebSocket request, which Fastify does not see. Its line has the returned fields once the socket closes. */
  upgrade(request: IncomingMessage, socket: Socket): Served {
    const served: Served = { route: null, status: null }
    if (this.#accessLog === undefined) return served
    const end = this.#begin(request)
    socket.once('close', () => end(served, undefined))
    return served
  }

  /** Listens to the server itself, because Fastify runs no hooks for a malformed URL. */
  #logRequests(app: FastifyInstance): void {
    const routed = new WeakMap<IncomingMessage, FastifyRequest>()
    app.addHook('onRequest', (request, _reply, done) => {
      routed.set(request.raw, request)
      done()
    })
    app.server.prependListener('request', (raw, response) => {
      const end = this.#begin(raw)
      response.once('close', () => {
        const request = routed.get(raw)
        const status = response.headersSent ? response.statusCode : null
        end({ route: request?.routeOptions.url ?? null, status }, request?.caller)
      })
    })
  }

  /** Returns the function that writes a request's line. */
  #begin(request: IncomingMessage): (served: Served, caller: FastifyRequest['caller']) => void {
    const time = new Date().toISOString()
    const startMs = performance.now()
    // Name the token's holder now, because the token may be revoked before the request ends.
    const { address, caller: holder } = this.clientOf({ raw: request })
    return ({ route, status }, named) => {
      const caller = (named === undefined ? holder : this.#callerOf(request, named)) ?? null
      const durationMs = Math.round((performance.now() - startMs) * 10) / 10
      this.#accessLog?.write({ time, address, caller, method: request.method, route, status, durationMs })
    }
  }

  #callerOf(request: IncomingMessage, named: FastifyRequest['caller']): string | undefined {
    try {
      return named?.() ?? this.#options.holderOf?.(request)
    } catch {
      // A member's name comes from the ledger, which may be damaged or closed by now.
      return undefined
    }
  }

  /** Returns an IP address or `unknown`, because a proxy may pass on any text in `X-Forwarded-For`. */
  #addressOf(request: IncomingMessage): string {
    const address: string | undefined = this.#options.proxies.clientOf(request)
    return address !== undefined && address.length <= ADDRESS_LENGTH_MAX && isIP(address) !== 0 ? address : 'unknown'
  }
}
