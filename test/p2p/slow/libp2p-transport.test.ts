import { once } from 'node:events'
import { type AddressInfo, createServer } from 'node:net'
import { afterEach, describe, expect, it, onTestFinished } from 'vitest'
import { generateTransportKey, peerIdOf } from '../../../src/p2p/keys.ts'
import type { Security } from '../../../src/p2p/libp2p-host.ts'
import { createLibp2pTransport } from '../../../src/p2p/libp2p-transport.ts'
import type { TransportLimits } from '../../../src/p2p/limits.ts'
import type { Transport } from '../../../src/protocol/ports.ts'
import { transportCompliance } from '../compliance.ts'
import { frameOf, mesh, NETWORK_ID, sameFrames, sendAll, silentLogger, TestNode, until } from '../harness.ts'
import { Libp2pFabric } from '../libp2p-fabric.ts'
import { Relay } from '../relay.ts'

transportCompliance('libp2p with TLS', () => new Libp2pFabric('tls'))
transportCompliance('libp2p with Noise', () => new Libp2pFabric('noise'))

describe('libp2p transport', () => {
  const started: Transport[] = []
  afterEach(async () => {
    await Promise.all(started.splice(0).map((transport) => transport.stop()))
  })

  const create = async (
    id: number,
    listen: string,
    security: Security = 'both',
    limits: Partial<TransportLimits> = {},
  ): Promise<TestNode> => {
    const privateKey = await generateTransportKey()
    const transport = createLibp2pTransport({
      privateKey,
      self: id,
      networkId: NETWORK_ID,
      listen: [listen],
      peers: [],
      security,
      logger: silentLogger,
      limits,
    })
    started.push(transport)
    return new TestNode(id, peerIdOf(privateKey), transport)
  }

  const open = async (id: number, security: Security = 'both'): Promise<TestNode> => {
    const node = await create(id, '/ip4/127.0.0.1/tcp/0', security)
    await node.start()
    return node
  }

  it('connects a replica that supports both TLS and Noise to replicas that support only one of the two', async () => {
    const [tls, noise, both] = [await open(1, 'tls'), await open(2, 'noise'), await open(3, 'both')]
    const view = [tls, noise, both].map((node) => node.info())
    for (const node of [tls, noise, both]) node.transport.setPeers(view)
    await until('all that share one are connected', () => both.transport.connected().length === 2)
    await sendAll(both, 1, 'consensus', [frameOf(10)])
    await sendAll(both, 2, 'consensus', [frameOf(10)])
    await until('the frames arrive', () => tls.inbox.length === 1 && noise.inbox.length === 1)
    expect(tls.transport.connected()).toEqual([3])
  })

  it('takes no frames from a banned peer, even over a connection that it dialled itself', async () => {
    const [a, b] = [await open(1), await open(2)]
    const deliver = () => {
      a.transport.send(2, 'consensus', frameOf(10))
      return b.inbox.length > 0
    }
    b.transport.ban(1, 600_000)
    a.transport.setPeers([{ ...b.info(), addresses: [] }])
    b.transport.setPeers([a.info()])
    await until('it has dialled', () => b.transport.connected().length > 0)
    const untilMs = performance.now() + 500
    await until('the banned peer has had time to send', () => deliver() || performance.now() > untilMs)
    expect(b.inbox).toEqual([])
    b.transport.ban(1, 0)
    await until('a frame arrives after the ban', deliver)
  })

  it('reports the port that the operating system assigned when listening on port 0', async () => {
    const node = await open(1)
    expect(node.transport.addresses()).toHaveLength(1)
    expect(node.transport.addresses()[0]).toMatch(/^\/ip4\/127\.0\.0\.1\/tcp\/[1-9]\d*\/p2p\/12D3KooW/)
  })

  it('names the port in its error if the port is already in use', async () => {
    const first = await open(1)
    const address = first.transport.addresses()[0]?.replace(/\/p2p\/.*/, '') ?? ''
    const second = await create(2, address)
    await expect(second.start()).rejects.toMatchObject({
      name: 'EtalonError',
      code: 'p2p/port-in-use',
      message: expect.stringContaining(address),
    })
    await second.transport.stop()
  })

  it('fails to start with p2p/cannot-listen if the listen address is not local or is malformed', async () => {
    const elsewhere = await create(1, '/ip4/192.0.2.1/tcp/4001')
    await expect(elsewhere.start()).rejects.toMatchObject({ code: 'p2p/cannot-listen' })
    const malformed = await create(1, 'localhost:4001')
    await expect(malformed.start()).rejects.toMatchObject({ code: 'p2p/cannot-listen' })
  })

  it("sends over a peer's inbound connection if it cannot dial that peer", async () => {
    const [a, b] = [await open(1), await open(2)]
    const unreachable = { ...b.info(), addresses: ['/ip4/127.0.0.1/tcp/1', 'nonsense'] }
    a.transport.setPeers([unreachable])
    b.transport.setPeers([a.info()])
    await until('both are connected', () => [a, b].every((node) => node.transport.connected().length === 1))
    await sendAll(a, 2, 'consensus', [frameOf(10)])
    await sendAll(b, 1, 'consensus', [frameOf(10)])
    await until('the frames arrive', () => a.inbox.length === 1 && b.inbox.length === 1)
    expect(a.count('dialFailures')).toBeGreaterThan(0)
  })

  it('keeps its connection to a peer while dialling a replaced replica that is still listed at the same address', async () => {
    const [a, b] = [await open(1), await open(2)]
    await mesh(a, b)
    // Only a connection that is in use survives a newer one.
    await sendAll(a, 2, 'consensus', [frameOf(10)])
    await until('the frame arrives', () => b.inbox.length === 1)
    // The view still lists the replica that was replaced, so its address is dialled for both.
    const replaced = { ...b.info(), id: 3, peerId: peerIdOf(await generateTransportKey()) }
    const opened = a.count('connectionsOpened')
    a.transport.setPeers([b.info(), replaced])
    await until('the address is dialled in vain', () => a.count('dialFailures') >= 3)
    expect(a.count('connectionsOpened')).toBe(opened)
    expect(a.transport.connected()).toEqual([2])
  })

  it('dials a peer by its DNS name', async () => {
    const [a, b] = [await open(1), await open(2)]
    const named = (node: TestNode) => ({
      ...node.info(),
      addresses: node.info().addresses.map((address) => address.replace('/ip4/127.0.0.1', '/dns4/localhost')),
    })
    for (const node of [a, b]) node.transport.setPeers([a, b].map(named))
    await until('both are connected', () => [a, b].every((node) => node.transport.connected().length === 1))
    expect([a.count('dialFailures'), b.count('dialFailures')]).toEqual([0, 0])
  })

  it('connects to a peer that was down at startup once it comes up', async () => {
    const [a, placeholder] = [await open(1), await open(2)]
    const address = placeholder.transport.addresses()[0]?.replace(/\/p2p\/.*/, '') ?? ''
    await placeholder.transport.stop()
    const b = await create(2, address)
    a.transport.setPeers([{ ...b.info(), addresses: [address] }])
    await until('it is not there', () => a.count('dialFailures') >= 2)
    await b.start()
    await mesh(a, b)
  })

  it('stops without waiting for a pending dial', async () => {
    const [a, b] = [await create(1, '/ip4/127.0.0.1/tcp/0', 'both', { dialMsMax: 3_600_000 }), await open(2)]
    await a.start()
    await mesh(a, b)
    // It never answers, so the dial stays pending.
    const mute = createServer((socket) => socket.on('error', () => undefined).resume()).listen(0, '127.0.0.1')
    onTestFinished(() => void mute.close())
    await once(mute, 'listening')
    const addresses = [`/ip4/127.0.0.1/tcp/${(mute.address() as AddressInfo).port}`]
    const dialled = once(mute, 'connection')
    a.transport.setPeers([b.info(), { ...b.info(), id: 3, peerId: peerIdOf(await generateTransportKey()), addresses }])
    await dialled
    await a.transport.stop()
  })

  describe('over a slow or failing link', () => {
    const relays: Relay[] = []
    afterEach(() => {
      for (const relay of relays.splice(0)) relay.close()
    })

    /** Two replicas that can reach each other only through relays. */
    const relayedPair = async (delayMs: number, limits: Partial<TransportLimits> = {}) => {
      const fabric = new Libp2pFabric('both', limits)
      const [a, b] = [await fabric.open(1), await fabric.open(2)]
      started.push(a.transport, b.transport)
      for (const node of [a, b]) relays.push(await Relay.open(node.transport.addresses()[0] ?? '', delayMs))
      const view = [a, b].map((node, i) => ({ ...node.info(), addresses: [relays[i]?.address ?? ''] }))
      for (const node of [a, b]) node.transport.setPeers(view)
      await until('both connect', () => [a, b].every((node) => node.transport.connected().length === 1))
      return { a, b }
    }

    it('loses no frames and keeps other traffic flowing if a reader stalls after the flow-control windows have grown', async () => {
      const { a, b } = await relayedPair(15, { pingMsMax: 3_600_000 })
      const flood = Array.from({ length: 150 }, () => frameOf(200_000))
      await sendAll(a, b.id, 'transfer', flood)
      await until('the windows have grown', () => b.inbox.length === flood.length)
      b.stall('transfer')
      const held = Array.from({ length: 60 }, () => frameOf(200_000))
      await sendAll(a, b.id, 'transfer', held)
      await sendAll(a, b.id, 'consensus', [frameOf(100)])
      await until('the other class arrives', () => b.frames('consensus').length === 1)
      b.release('transfer')
      await until('the held frames arrive', () => b.frames('transfer').length === flood.length + held.length)
      expect(sameFrames(b.frames('transfer').slice(flood.length), held)).toBe(true)
      expect(a.count('connectionsClosed')).toBe(0)
    })

    it('drops a connection that goes silent, and reconnects once the link recovers', async () => {
      const { a, b } = await relayedPair(0, {
        pingIntervalMs: 100,
        pingMsMax: 1_000,
      })
      for (const relay of relays) relay.frozen = true
      await until('the silence is noticed', () => [a, b].every((node) => node.transport.connected().length === 0))
      for (const relay of relays) relay.frozen = false
      await until('both connect again', () => [a, b].every((node) => node.transport.connected().length === 1))
      // A slow machine may lose a connection once more, and the frames with it.
      await until('frames arrive again', () => {
        a.transport.send(b.id, 'consensus', frameOf(10))
        return b.inbox.length > 0
      })
    })
  })
})
