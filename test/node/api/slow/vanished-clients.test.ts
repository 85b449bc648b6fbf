import { once } from 'node:events'
import { get, type IncomingMessage } from 'node:http'
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import WebSocket from 'ws'
import { nativeSuite } from '../../../../src/base/crypto/native.ts'
import { CHANNEL_PING_MS, CHANNELS_MAX, MISSED_PINGS_MAX } from '../../../../src/node/api/channel.ts'
import { EVENT_STREAMS_MAX, HEARTBEAT_MS, PROTECTED_HEARTBEATS_MAX } from '../../../../src/node/api/events.ts'
import { decodeChannelAnswer, encodeChannelRequest } from '../../../../src/protocol/codec/channel.ts'
import { eventually } from '../../../support/eventually.ts'
import { InProcessNetwork, until } from '../../../support/in-process.ts'

const PROXY = { trustedProxies: ['127.0.0.1'], connectionsMax: 4_096 }
const [ONE, OTHER, THIRD] = ['10.0.0.1', '10.0.0.2', '10.0.0.3']

let network: InProcessNetwork

beforeEach(async () => {
  network = await InProcessNetwork.start(1)
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] })
})
afterEach(async () => {
  vi.useRealTimers()
  await network.close()
})

const many = <T>(length: number, make: () => Promise<T>): Promise<T[]> => Promise.all(Array.from({ length }, make))

async function channel(url: string, address: string, autoPong = true): Promise<WebSocket> {
  const headers = { 'x-forwarded-for': address }
  const socket = new WebSocket(`${url.replace('http', 'ws')}/v1/channel`, { headers, autoPong })
  await once(socket, 'open')
  return socket
}

async function emptyRequest(socket: WebSocket) {
  socket.send(encodeChannelRequest([]))
  const [data] = await once(socket, 'message')
  return decodeChannelAnswer(nativeSuite.sha256, data)
}

function listen(url: string, address: string): Promise<IncomingMessage> {
  return new Promise((resolve, reject) => {
    const options = { headers: { 'x-forwarded-for': address }, agent: false }
    get(`${url}/v1/events`, options, (response) => resolve(response.resume())).on('error', reject)
  })
}

describe('a WebSocket channel', () => {
  it('sends an empty response to an empty request', async () => {
    const socket = await channel(await network.serve(0), ONE)
    expect(await emptyRequest(socket)).toMatchObject({ blocks: [], refusals: [] })
  })

  it('is closed if its client stops answering pings, and stays open otherwise', async () => {
    const url = await network.serve(0, PROXY)
    const present = await channel(url, ONE)
    const vanished = await many(CHANNELS_MAX - 1, () => channel(url, ONE, false))
    await expect(channel(url, ONE)).rejects.toThrow('503')
    await channel(url, OTHER)
    for (let ping = 0; ping <= MISSED_PINGS_MAX; ping++) {
      vi.advanceTimersByTime(CHANNEL_PING_MS)
      await once(present, 'ping')
      // The answer to this ping shows that the replica has read the client's pong.
      present.ping()
      await once(present, 'pong')
    }
    await until(() => vanished.every(({ readyState }) => readyState === WebSocket.CLOSED), 'closed channels')
    expect(await emptyRequest(present)).toBeDefined()
    await eventually(() => channel(url, ONE).then(Boolean, () => false), 'a free place')
  })

  it("counts towards the limit of the socket's address, not the forwarded address, if the proxy is not trusted", async () => {
    const url = await network.serve(0)
    await many(CHANNELS_MAX, () => channel(url, ONE))
    await expect(channel(url, OTHER)).rejects.toThrow('503')
  })
})

describe('a new event stream', () => {
  it('replaces the oldest stream of the same address if that address is at its limit, and the oldest stream overall if the server is at its limit', async () => {
    const url = await network.serve(0, PROXY)
    const oldest = await listen(url, OTHER)
    const oldestOfOne = await listen(url, ONE)
    const rest = await many(EVENT_STREAMS_MAX - 1, () => listen(url, ONE))
    expect((await listen(url, ONE)).statusCode).toBe(429)
    rest.push(...(await many(EVENT_STREAMS_MAX - 1, () => listen(url, OTHER))))
    expect((await listen(url, THIRD)).statusCode).toBe(429)

    vi.advanceTimersByTime(PROTECTED_HEARTBEATS_MAX * HEARTBEAT_MS)
    expect((await listen(url, ONE)).statusCode).toBe(200)
    await until(() => oldestOfOne.destroyed, 'the end of the oldest stream of the address')
    expect(oldest.destroyed).toBe(false)
    expect((await listen(url, THIRD)).statusCode).toBe(200)
    await until(() => oldest.destroyed, 'the end of the oldest stream')
    expect(rest.filter((it) => it.destroyed || it.statusCode !== 200)).toEqual([])
  })
})

describe('a trusted proxy', () => {
  it('may use more than half of the connections, while each of its clients is limited to half', async () => {
    const url = await network.serve(0, { ...PROXY, connectionsMax: 8 })
    const streams = [...(await many(4, () => listen(url, ONE))), ...(await many(3, () => listen(url, OTHER)))]
    expect(streams.map(({ statusCode }) => statusCode)).toEqual(Array(7).fill(200))
    expect((await listen(url, ONE)).statusCode).toBe(429)
  })
})
