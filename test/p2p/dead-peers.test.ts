import { once } from 'node:events'
import { type AddressInfo, createServer, type Socket } from 'node:net'
import { expect, it, onTestFinished } from 'vitest'
import { Names } from '../../src/net/names.ts'
import { generateTransportKey, peerIdOf } from '../../src/p2p/keys.ts'
import type { ReplicaInfo } from '../../src/protocol/types/index.ts'
import { until } from './harness.ts'
import { Libp2pFabric } from './libp2p-fabric.ts'

const HOUR_MS = 3_600_000

/** Only `a` knows an address of the other, and no dial of it times out. */
async function pair(names?: Names) {
  const fabric = new Libp2pFabric('tls', { dialMsMax: HOUR_MS, backoffMsMax: 100 }, names)
  onTestFinished(() => fabric.close())
  const [a, b] = [await fabric.open(1), await fabric.open(2)]
  b.transport.setPeers([{ ...a.info(), addresses: [] }])
  const port = b.info().addresses[0]?.split('/')[4]
  const connected = (): Promise<unknown> => until('b is connected', () => a.transport.connected().includes(2))
  return { a, b, port, connected }
}

it("the transport skips a peer's unresponsive DNS names, and falls back to the last known address", async () => {
  const live = new Set(['localhost'])
  let nowMs = 0
  const lookUp = (name: string): Promise<string[]> =>
    live.has(name) ? Promise.resolve(['127.0.0.1']) : new Promise(() => {})
  const { a, b, port, connected } = await pair(new Names(lookUp, () => nowMs))
  const addresses = ['a.invalid', 'b.invalid', 'c.invalid', 'localhost'].map((name) => `/dns/${name}/tcp/${port}`)
  a.transport.setPeers([{ ...b.info(), addresses }])
  await connected()
  live.clear()
  nowMs += HOUR_MS
  a.transport.setPeers([])
  a.transport.setPeers([{ ...b.info(), addresses }])
  await connected()
})

it('the transport falls back to IPv4 if a /dns6 name has no IPv6 address', async () => {
  const { a, b, port, connected } = await pair(new Names(async () => ['127.0.0.1']))
  a.transport.setPeers([{ ...b.info(), addresses: [`/dns6/localhost/tcp/${port}`] }])
  await connected()
  expect(a.count('dialFailures')).toBe(0)
})

it('the transport dials only the requested IP version if a DNS name has both IPv4 and IPv6 addresses', async () => {
  const { a, b, port, connected } = await pair(new Names(async () => ['127.0.0.1', '::1']))
  a.transport.setPeers([{ ...b.info(), addresses: [`/dns6/localhost/tcp/${port}`] }])
  await until('the dial fails', () => a.count('dialFailures') > 0)
  expect(a.transport.connected()).toEqual([])
  a.transport.setPeers([{ ...b.info(), addresses: [`/dns4/localhost/tcp/${port}`] }])
  await connected()
})

it("the transport connects to a peer even while 60 other dials hang, which exceeds libp2p's default limit", async () => {
  const { a, b, connected } = await pair()
  const sockets: Socket[] = []
  const silent = createServer((socket) => sockets.push(socket.on('error', () => {}))).listen(0, '127.0.0.1')
  onTestFinished(() => {
    for (const socket of sockets) socket.destroy()
    silent.close()
  })
  await once(silent, 'listening')
  const addresses = [`/ip4/127.0.0.1/tcp/${(silent.address() as AddressInfo).port}`]
  const silentPeer = async (_: unknown, i: number): Promise<ReplicaInfo> => {
    const peerId = peerIdOf(await generateTransportKey())
    return { ...b.info(), id: 10 + i, peerId, addresses }
  }
  const others = await Promise.all(Array.from({ length: 60 }, silentPeer))
  a.transport.setPeers([...others, b.info()])
  await connected()
})
