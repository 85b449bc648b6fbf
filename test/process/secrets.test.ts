import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { createServer, type IncomingHttpHeaders } from 'node:http'
import { connect } from 'node:net'
import { afterEach, expect, it, onTestFinished, vi } from 'vitest'
import { nativeSuite } from '../../src/base/crypto/native.ts'
import { EtalonClient } from '../../src/entries/client.ts'
import { names } from '../../src/net/names.ts'
import { dialWebSocket } from '../../src/p2p/websocket/dial.ts'
import { inProcess, temporaryFolder } from '../cli/support.ts'
import { testGenesis } from '../support/in-process.ts'

/**
 * Each secret reaches only its owner, also if the owner redirects or a proxy lies in between. SECURITY.md lists the
 * secrets.
 */

const at = temporaryFolder()
afterEach(() => vi.unstubAllEnvs())

interface Seen extends IncomingHttpHeaders {
  readonly kind: 'request' | 'upgrade' | 'connect'
}

/** Starts a server that notes all headers. It redirects to `next`, or else answers 404, and tunnels like a proxy. */
async function recorder(next?: string) {
  const seen: Seen[] = []
  const [status, location] = next === undefined ? [404, ''] : [307, next]
  const server = createServer(({ headers, url }, response) => {
    seen.push({ ...headers, kind: 'request' })
    response.writeHead(status, { location: `${location}${url}` }).end()
  })
  server.on('upgrade', ({ headers, url }, socket) => {
    seen.push({ ...headers, kind: 'upgrade' })
    socket.on('error', () => {}).end(`HTTP/1.1 ${status} No\r\nLocation: ${location}${url}\r\n\r\n`)
  })
  server.on('connect', ({ headers, url }, socket) => {
    seen.push({ ...headers, kind: 'connect' })
    const onward = connect(Number(url.split(':')[1]), '127.0.0.1').on('error', () => socket.destroy())
    socket.on('error', () => onward.destroy()).write('HTTP/1.1 200 OK\r\n\r\n')
    socket.pipe(onward).pipe(socket)
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => server.close().closeAllConnections())
  const { port } = server.address()
  const kindsWith = (header: string) => [...new Set(seen.filter((it) => header in it).map(({ kind }) => kind))].sort()
  return { url: `http://127.0.0.1:${port}`, port, seen, kindsWith }
}

it("a replica's token does not follow a redirect to another server, in a request or in a channel", async () => {
  const stranger = await recorder()
  const own = await recorder(stranger.url)
  const identity = { organization: 'org0', client: 'service' }
  const options = { genesis: testGenesis(1), urls: [own.url], identity, token: 'secret', suite: nativeSuite }
  const client = new EtalonClient({ ...options, timeoutMs: 200_000 })
  const entry = { category: 'a', subject: 'b', payload: 'c' }
  await expect(client.submit('logbook', 'append', entry)).rejects.toThrow('redirects to')
  await expect(client.channel()).rejects.toThrow()
  expect(stranger.kindsWith('content-type')).toEqual([])
  expect(own.kindsWith('authorization')).toEqual(['request', 'upgrade'])
  expect(stranger.kindsWith('authorization')).toEqual([])
})

it("a gateway's token goes to no replica, and follows no redirect", async () => {
  const [stranger, replica] = [await recorder(), await recorder()]
  const gateway = await recorder(stranger.url)
  writeFileSync(at('token'), 'secret', { mode: 0o600 })
  writeFileSync(at('genesis.json'), JSON.stringify(testGenesis(1)))
  vi.stubEnv('ETALON_URL', replica.url)
  const period = ['--from', '2026-03-01T00:00:00Z', '--to', '2026-04-01T00:00:00Z']
  const files = ['--out', at('series.json'), '--token-file', at('token'), '--genesis', at('genesis.json')]
  await inProcess('meter', 'series', 'meter-1', '--gateway', gateway.url, ...period, ...files)
  expect(gateway.seen).toMatchObject([{ authorization: 'Bearer secret' }])
  expect([stranger.seen, replica.kindsWith('authorization')]).toEqual([[], []])
})

it("a proxy's password stops at the proxy, and a peer's ticket follows no redirect", async () => {
  const [stranger, proxy] = [await recorder(), await recorder()]
  const peer = await recorder(stranger.url)
  vi.stubEnv('NODE_USE_ENV_PROXY', '1')
  for (const name of ['http_proxy', 'HTTP_PROXY']) vi.stubEnv(name, `http://user:secret@127.0.0.1:${proxy.port}`)
  for (const name of ['no_proxy', 'NO_PROXY']) vi.stubEnv(name, '')
  const address = { scheme: 'ws', host: '127.0.0.1', port: peer.port, path: '/' }
  const options = { names, family: 0, headers: { 'etalon-ticket': 'ticket' }, signal: AbortSignal.timeout(60_000) }
  await expect(dialWebSocket(address, options)).rejects.toThrow('307')
  const secretsAt = (server: typeof peer) => [
    server.kindsWith('proxy-authorization'),
    server.kindsWith('etalon-ticket'),
  ]
  expect(secretsAt(proxy)).toEqual([['connect'], []])
  expect(secretsAt(peer)).toEqual([[], ['upgrade']])
  expect(stranger.seen).toEqual([])
})
