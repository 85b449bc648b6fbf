import type { Server } from 'node:http'
import type { Socket } from 'node:net'
import type { FastifyInstance } from 'fastify'
import { AddressQuota } from './address-quota.ts'
import { ProblemError } from './problems.ts'
import type { TrustedProxies } from './proxies.ts'

/**
 * Maximum total size of the bodies of all requests in progress. One address may use half.
 * @limit bytes. Beyond the limit: `replica/busy`
 */
export const BODIES_BYTES_MAX = 64 * 1024 * 1024
/**
 * Timeout for receiving a request's headers.
 * @limit ms. Beyond the limit: Status 408, and the connection is closed.
 */
export const HEADERS_MS_MAX = 10_000
/**
 * Timeout for receiving a whole request.
 * @limit ms. Beyond the limit: `api/request-timeout`
 */
export const REQUEST_MS_MAX = 30_000
const BUSY_RETRY_MS = 1_000

/**
 * Caps the number of client connections, so that the ledger and the peer links always have file descriptors left.
 * @returns a function that closes all current and future connections
 */
export function boundConnections(server: Server, connectionsMax: number, proxies: TrustedProxies): () => void {
  const quota = new AddressQuota(connectionsMax)
  const sockets = new Set<Socket>()
  let isClosed = false
  server.on('connection', (socket: Socket) => {
    const address = socket.remoteAddress ?? ''
    const isAdmitted = !isClosed && quota.take(address, 1, proxies.includes(address))
    if (!isAdmitted) {
      socket.destroy()
      // Close idle keep-alive connections to make room for new clients.
      server.closeIdleConnections()
      return
    }
    sockets.add(socket)
    socket.once('close', () => {
      sockets.delete(socket)
      quota.release(address, 1)
    })
  })
  return () => {
    isClosed = true
    for (const socket of sockets) socket.destroy()
  }
}

/**
 * Limits the concurrent requests of each client behind a proxy. Every request occupies one of the proxy's connections,
 * so each client is limited to the share that it would get if it connected directly.
 */
export function boundForwarded(app: FastifyInstance, connectionsMax: number): void {
  const quota = new AddressQuota(connectionsMax)
  app.addHook('onRequest', async ({ ip, socket }, reply) => {
    if (ip === socket.remoteAddress) return
    const isAdmitted = quota.take(ip, 1)
    if (!isAdmitted) throw new ProblemError('replica/busy', 'too many concurrent requests', BUSY_RETRY_MS)
    reply.raw.once('close', () => quota.release(ip, 1))
  })
}

/**
 * Limits the memory used by request bodies. A request that would exceed the limit is refused before its body is read.
 */
export function boundBodies(app: FastifyInstance): void {
  const quota = new AddressQuota(BODIES_BYTES_MAX)
  app.addHook('onRequest', async (request, reply) => {
    const { 'content-length': length, 'transfer-encoding': encoding } = request.headers
    const { bodyLimit = 0 } = request.routeOptions
    const bytes = Math.min(encoding === undefined ? Number(length ?? 0) : bodyLimit, bodyLimit)
    if (bytes === 0) return
    const { ip } = request
    const isAdmitted = quota.take(ip, bytes)
    if (!isAdmitted) {
      reply.header('connection', 'close')
      throw new ProblemError('replica/busy', 'too many concurrent large requests', BUSY_RETRY_MS)
    }
    reply.raw.once('close', () => quota.release(ip, bytes))
  })
}
