import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import type { Registry } from 'prom-client'
import { hostAndPort } from '../net/host-and-port.ts'
import { readInteger, usage } from './output.ts'

/**
 * Serves `GET /metrics`, and `GET /health` if `healthOf` is given, until the process ends.
 * @returns the metrics URL, or `null` if no port is given
 * @throws EtalonError `cli/usage`
 */
export async function serveMetrics(
  { metricsHost: host, metricsPort }: { readonly metricsHost: string; readonly metricsPort?: string },
  createRegistry: () => Registry,
  healthOf?: () => { readonly healthy: boolean },
): Promise<string | null> {
  if (metricsPort === undefined) return null
  const port = readInteger('--metrics-port', metricsPort, 0, 65_535)
  const registry = createRegistry()
  const server = createServer(async ({ url }, response) => {
    const path = url?.split('?')[0]
    const health = path === '/health' ? healthOf?.() : undefined
    if (health !== undefined)
      response.writeHead(health.healthy ? 200 : 503, { 'content-type': 'application/json' }).end(JSON.stringify(health))
    else if (path === '/metrics')
      response.writeHead(200, { 'content-type': registry.contentType }).end(await registry.metrics())
    else response.writeHead(404).end()
  })
  await once(server.listen(port, host).unref(), 'listening').catch(({ message }: Error) => {
    throw usage(`cannot serve metrics: ${message}`, 'Choose another --metrics-port or --metrics-host.')
  })
  return `http://${hostAndPort(host, (server.address() as AddressInfo).port)}/metrics`
}
