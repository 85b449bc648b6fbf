import { once } from 'node:events'
import { createServer } from 'node:http'
import { createServer as createSecureServer } from 'node:https'
import { connect } from 'node:net'
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest'
import WebSocket, { WebSocketServer } from 'ws'
import { listenAddresses } from '../../../src/apps/operations/founding/listen-addresses.ts'
import { RELEASE } from '../../../src/base/release.ts'
import { names } from '../../../src/net/names.ts'
import { webSocketAddress } from '../../../src/net/peer-address.ts'
import { TrustedProxies } from '../../../src/node/api/proxies.ts'
import { checkLinks } from '../../../src/node/checkup/link-checkup.ts'
import { freePorts } from '../../../src/node/cluster/local-ports.ts'
import { generateTransportKey, peerIdOf } from '../../../src/p2p/keys.ts'
import { createLibp2pTransport } from '../../../src/p2p/libp2p-transport.ts'
import { proxyFor } from '../../../src/p2p/websocket/proxy-settings.ts'
import { Tickets } from '../../../src/p2p/websocket/tickets.ts'
import { newSigner } from '../../support/signed-dcc.ts'
import { transportCompliance } from '../compliance.ts'
import { NETWORK_ID, sendAll, silentLogger, TestNode, until } from '../harness.ts'
import { Libp2pFabric } from '../libp2p-fabric.ts'

transportCompliance('libp2p over WebSocket', () => new Libp2pFabric('both', {}, names, '/ws'))

beforeEach(() => {
  for (const name of Object.keys(process.env).filter((it) => /proxy/i.test(it))) vi.stubEnv(name, undefined)
})
afterEach(() => {
  vi.unstubAllEnvs()
  vi.restoreAllMocks()
})

const local = (port, suffix = 'ws') => `/ip4/127.0.0.1/tcp/${port}/${suffix}`
const portOf = (node) => webSocketAddress(node.transport.addresses()[0]).port

async function open(id, options = {}) {
  const privateKey = await generateTransportKey()
  const transport = createLibp2pTransport({
    privateKey,
    self: id,
    networkId: NETWORK_ID,
    listen: [local(0)],
    peers: [],
    security: 'both',
    logger: silentLogger,
    ...options,
  })
  const node = new TestNode(id, peerIdOf(privateKey), transport)
  onTestFinished(() => transport.stop())
  await node.start()
  return node
}

/** Connects a new replica that only dials out. */
async function dial(listener, address = local(portOf(listener))) {
  const dialler = await open(9, { listen: [] })
  listener.transport.setPeers([dialler.info()])
  dialler.transport.setPeers([{ ...listener.info(), addresses: [address] }])
  await until('both are connected', () => [listener, dialler].every((it) => it.transport.connected().length === 1))
  return dialler
}

async function serve(server) {
  onTestFinished(() => void server.close())
  await once(server.listen(0, '127.0.0.1'), 'listening')
  return server.address().port
}

/** Starts a forward proxy that knows only the name `peer.test` and demands a `User-Agent`, and uses it. */
async function useProxy(credentials) {
  const server = createServer().on('connect', ({ url, headers }, socket) => {
    const [host, port] = url.split(':')
    socket.on('error', () => {})
    if (headers['proxy-authorization'] !== `Basic ${btoa('user:a/b')}`) return socket.end('HTTP/1.1 407 No\r\n\r\n')
    if (headers['user-agent'] !== `etalon/${RELEASE}`) return socket.end('HTTP/1.1 403 No\r\n\r\n')
    if (host !== 'peer.test') return socket.end('HTTP/1.1 503 No\r\nX-Squid-Error: ERR_DNS_FAIL 0\r\n\r\n')
    socket.write('HTTP/1.1 200 OK\r\n\r\n')
    socket.pipe(connect(port, '127.0.0.1').on('error', () => socket.destroy())).pipe(socket)
  })
  vi.stubEnv('NODE_USE_ENV_PROXY', '1')
  vi.stubEnv('HTTP_PROXY', `http://${credentials}@127.0.0.1:${await serve(server)}`)
}

async function stranger(node, headers = {}) {
  const socket = new WebSocket(`ws://127.0.0.1:${portOf(node)}`, { headers })
  const closed = once(socket, 'close')
  await once(socket, 'open')
  return { socket, closed }
}

it.each([
  ['', '/'],
  ['/http-path/etalon%2Fpeers', '/etalon/peers'],
])('a peer link and a probe of doctor send a User-Agent, and upgrade at the path of "%s"', async (suffix, path) => {
  const requests = new Set()
  const listener = await open(0, {
    clientOf({ url, headers }) {
      requests.add(`${url} ${headers['user-agent']}`)
      return ''
    },
  })
  const addresses = [`${local(portOf(listener))}${suffix}`]
  await dial(listener, addresses[0])
  expect((await checkLinks({}, [{ ...listener.info(), addresses }])).working).toEqual(addresses)
  expect([...requests]).toEqual([`${path} etalon/${RELEASE}`])
})

describe('a forward proxy', () => {
  it("tunnels the connection, and resolves the peer's host name", async () => {
    const lookups = [vi.spyOn(names, 'find').mockResolvedValue([]), vi.spyOn(names, 'current').mockResolvedValue([])]
    const listener = await open(0)
    await useProxy('user:a%2Fb')
    await dial(listener, `/dns4/peer.test/tcp/${portOf(listener)}/ws`)
    for (const lookup of lookups) expect(lookup).not.toHaveBeenCalled()
  })

  it.each([
    [{}, 'outer'],
    [{ NODE_USE_ENV_PROXY: undefined }, undefined],
    [{ HTTPS_PROXY: undefined, HTTP_PROXY: 'http://plain:1' }, 'plain'],
    [{ https_proxy: 'https://lower' }, 'lower'],
    ...['*', 'other, EXAMPLE.org', '.example.org', '*.example.org', 'ledger.example.org:443'].map((it) => [
      { NO_PROXY: it },
      undefined,
    ]),
    ...['', 'ample.org', 'example.org:80', '::1'].map((it) => [{ NO_PROXY: it }, 'outer']),
  ])('is chosen according to the environment variables %j (proxy host: %s)', (env, host) => {
    for (const [name, value] of Object.entries({ NODE_USE_ENV_PROXY: '1', HTTPS_PROXY: 'http://outer:3128', ...env }))
      vi.stubEnv(name, value)
    expect(proxyFor(webSocketAddress('/dns4/ledger.example.org/tcp/443/wss'))?.host).toBe(host)
  })
})

it.each(['tls', 'noise'])(
  'a proxy that inspects the WebSocket can neither read nor change a frame that is encrypted with %s',
  async (security) => {
    const listener = await open(0, { security })
    const seen = []
    let isTampering = false
    const server = createServer()
    new WebSocketServer({ server }).on('connection', (near) => {
      const far = new WebSocket(`ws://127.0.0.1:${portOf(listener)}`).on('error', () => {})
      near.pause()
      far
        .on('open', () => near.resume())
        .on('message', (data) => near.send(data))
        .on('close', () => near.terminate())
      near
        .on('close', () => far.terminate())
        .on('message', (data) => {
          seen.push(data)
          far.send(isTampering && data.length > 5_000 ? data.with(4_000, data[4_000] ^ 1) : data)
        })
    })
    const dialler = await dial(listener, local(await serve(server)))
    const frame = Buffer.alloc(9_000, 'secret')
    await sendAll(dialler, 0, 'batch', [frame])
    await until('the frame arrives', () => listener.inbox.length === 1)
    isTampering = true
    await sendAll(dialler, 0, 'batch', [frame])
    await until('the link is closed', () => listener.count('connectionsClosed') > 0)
    expect([Buffer.concat(seen).includes('secret'), listener.inbox.length]).toEqual([false, 1])
  },
)

describe('P4: when all connections come from one address', () => {
  const patient = { handshakeMsMax: 600_000 }

  it('a known peer can connect even while the rate limit refuses all handshakes from unknown hosts', async () => {
    const listener = await open(0, { limits: { ...patient, strangersPerSecondMax: 0 } })
    await dial(listener)
    await (await stranger(listener, { 'etalon-ticket': 'guessed' })).closed
    expect(listener.count('refused.socketRate')).toBe(1)
  })

  it('the ticket that a dialling peer presents identifies that peer, and is valid only at the peer that it was made for', async () => {
    const keys = await Promise.all([0, 1, 2].map(() => generateTransportKey()))
    const [ids, [a, b, c]] = [keys.map(peerIdOf), keys.map((key) => new Tickets(key))]
    const owners = [b.forDialling(ids[0]), c.forDialling(ids[0]), b.forDialling(ids[2]), a.forDialling(ids[1]), '']
    expect(owners.map((ticket) => a.ownerOf(ticket, ['malformed', ...ids]))).toEqual([
      ids[1],
      ids[2],
      undefined,
      undefined,
      undefined,
    ])
  })

  it.each([
    [['127.0.0.1'], 1],
    [[], 2],
  ])('X-Forwarded-For is honoured only if the proxy is trusted (trusted proxies: %j)', async (trusted, refused) => {
    vi.spyOn(performance, 'now').mockReturnValue(performance.now())
    const proxies = new TrustedProxies(trusted)
    const listener = await open(0, {
      limits: { ...patient, strangerHostPerSecondMax: 1 },
      clientOf: (request) => proxies.clientOf(request),
    })
    for (const client of ['192.0.2.1', '192.0.2.2']) await stranger(listener, { 'x-forwarded-for': client })
    await (await stranger(listener, { 'x-forwarded-for': '192.0.2.1' })).closed
    expect(listener.count('refused.socketRate')).toBe(refused)
  })

  it('idle sockets are closed to make room for newer ones', async () => {
    const listener = await open(0, { limits: patient })
    for (let i = 0; i < 128; i++) await once(connect(portOf(listener), '127.0.0.1').resume(), 'connect')
    await dial(listener)
    expect(listener.count('refused.pendingSocket')).toBe(1)
  })

  it.each([
    ['pings', (socket) => socket.ping()],
    ['empty messages', (socket) => socket.send(Buffer.alloc(0))],
    ['fragments', (socket) => socket.send(Buffer.of(1), { fin: false })],
  ])('a connection that sends a flood of %s is closed', async (_, send) => {
    const listener = await open(0, { limits: patient })
    const { socket, closed } = await stranger(listener)
    for (let i = 0; i < 5_000; i++) send(socket)
    await closed
    await until('it is counted', () => listener.count('refused.handshake') === 1)
  })
})

describe('etalon doctor', () => {
  const viaProxy = (credentials, name) => async () => (await useProxy(credentials)) ?? `/dns4/${name}/tcp/443/wss`
  const untrusted = async () => {
    const { certificate, privateKey: key } = await newSigner('peer.test')
    return local(await serve(createSecureServer({ cert: certificate.toString('pem'), key })), 'wss')
  }

  it.each([
    ['DNS: the name gone.test does not resolve', () => '/dns4/gone.test/tcp/443/wss'],
    ['DNS: the proxy cannot resolve', viaProxy('user:a%2Fb', 'gone.test')],
    ['DNS: the host is not a valid name', viaProxy('user:a%2Fb', 'a@peer.test')],
    ['connection: .*ECONNREFUSED', async () => local((await freePorts(1))[0])],
    ['proxy: .*status 407', viaProxy('user:hunter', 'peer.test')],
    ['proxy: HTTP_PROXY is not a URL', viaProxy('hunter:12/34', 'peer.test')],
    ['certificate: .*certificate', untrusted],
    ['upgrade: .*502', async () => local(await serve(createServer((_, response) => response.writeHead(502).end())))],
    ['peer key: 12D3\\w+ answered instead', async () => local(portOf(await open(1)))],
  ])('reports the step at which a connection to a peer fails: %s', async (step, addressOf) => {
    vi.spyOn(names, 'find').mockResolvedValue([])
    const { findings, working } = await checkLinks({}, [
      { id: 0, organization: 'nmi', peerId: 'another', addresses: [await addressOf()] },
    ])
    expect([working, findings]).toMatchObject([
      [],
      [{ isWarning: true, text: expect.stringMatching(`fails at the step ${step}`) }],
    ])
    expect(JSON.stringify(findings)).not.toContain('hunter')
  })

  it('reports an address from the `peers` option as working if the expected peer answers there', async () => {
    const node = await open(0)
    const peers = { 0: [local(portOf(node))] }
    expect((await checkLinks({ peers }, [{ ...node.info(), addresses: [] }])).working).toEqual(peers[0])
  })
})

it('listenAddresses maps a public wss address to a local ws port for a reverse proxy, and keeps the ports of TCP and ws addresses', () => {
  expect(listenAddresses(['/dns4/a.test/tcp/443/wss', '/dns4/a.test/tcp/4001', '/dns6/a.test/tcp/4002/ws'])).toEqual([
    local(4011),
    '/ip4/0.0.0.0/tcp/4001',
    '/ip6/::/tcp/4002/ws',
  ])
})
