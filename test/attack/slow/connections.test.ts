import { connect, type Socket } from 'node:net'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { nativeSuite } from '../../../src/base/crypto/native.ts'
import { EtalonClient } from '../../../src/entries/client.ts'
import { EVENT_STREAMS_MAX } from '../../../src/node/api/events.ts'
import { eventually } from '../../support/eventually.ts'
import { expectProblem } from '../../support/http.ts'
import { InProcessNetwork } from '../../support/in-process.ts'

let network: InProcessNetwork
let url: string
let client: EtalonClient

beforeAll(async () => {
  network = await InProcessNetwork.start(1)
  url = await network.serve(0)
  const identity = network.identity(0)
  client = new EtalonClient({ genesis: network.genesis, urls: [url], identity, suite: nativeSuite, timeoutMs: 200_000 })
})

afterAll(() => network.close())

const works = async (): Promise<void> => {
  const receipt = await client.submit('logbook', 'append', { category: 'c', subject: 's', payload: 'p' })
  expect(receipt.status).toBe('done')
}

/** Opens a socket to the API and writes a text. Ignores later errors of the socket. */
function dial(text: string): Promise<Socket> {
  const { hostname, port } = new URL(url)
  const socket = connect(Number(port), hostname)
  socket.on('error', () => undefined)
  return new Promise((resolve) => socket.write(text, () => resolve(socket)))
}

const upgrade = (path: string, more = '') =>
  `GET ${path} HTTP/1.1\r\nHost: localhost\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n` +
  `Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: MDEyMzQ1Njc4OWFiY2RlZg==\r\n${more}\r\n`

it.each([
  ['a channel refused because of its token', upgrade('/v1/channel', 'Authorization: Bearer wrong\r\n')],
  ['an upgrade request for an unknown path', upgrade('/v1/nothing')],
  ['an upgrade request without a key', upgrade('/v1/channel').replace(/Sec-WebSocket-Key.*\r\n/, '')],
  ['an open channel', upgrade('/v1/channel')],
  ['an event stream', 'GET /v1/events?from=1 HTTP/1.1\r\nHost: localhost\r\n\r\n'],
  ['an incomplete submission', 'POST /v1/transactions HTTP/1.1\r\nHost: localhost\r\nContent-Length: 100\r\n\r\n1'],
  ['a request that is not HTTP', '\0\x01\x02\r\n\r\n'],
])('a replica survives a client that resets its connection during %s', async (_, text) => {
  for (let i = 0; i < 40; i++) {
    const socket = await dial(text)
    if (i % 2 === 0) await new Promise((resolve) => setImmediate(resolve))
    socket.resetAndDestroy()
  }
  await works()
})

it('a replica refuses an event stream above the limit with a retry hint, and accepts one again after other streams have ended', async () => {
  await works()
  const streams = await Promise.all(
    Array.from({ length: EVENT_STREAMS_MAX }, async () => {
      const controller = new AbortController()
      const response = await fetch(`${url}/v1/events`, { signal: controller.signal })
      return { controller, response }
    }),
  )
  const refused = await fetch(`${url}/v1/events`)
  expect(Number(refused.headers.get('retry-after'))).toBeGreaterThan(0)
  await expectProblem(refused, 429, 'replica/busy')
  // Until here the responses must be referenced: `fetch` closes the connection of one that is garbage-collected.
  for (const { controller, response } of streams) {
    expect(response.status).toBe(200)
    controller.abort()
  }
  await eventually(async () => {
    const controller = new AbortController()
    const { status } = await fetch(`${url}/v1/events`, { signal: controller.signal })
    controller.abort()
    return status === 200
  }, 'room for a stream')
  await works()
})
