import { once } from 'node:events'
import { type AddressInfo, createServer, type Socket } from 'node:net'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { MIB } from '../../../../src/base/units.ts'
import { findStrangers } from '../../../../src/p2p/find-strangers.ts'
import { findKeyOwner } from '../../../../src/p2p/key-owner.ts'
import { generateTransportKey, peerIdOf } from '../../../../src/p2p/keys.ts'
import { createLibp2pTransport, type Libp2pTransportOptions } from '../../../../src/p2p/libp2p-transport.ts'
import { HintQueue } from '../../../../src/p2p/peer-routes.ts'
import { NETWORK_ID, silentLogger, TestNode, until } from '../../../p2p/harness.ts'
import { Relay } from '../../../p2p/relay.ts'
import { shortOrLong } from '../../../support/search.ts'

/** What a replica takes from a handshake or a stream. The transport knows no views, so these tests need no ledger. */

const COMMON = { networkId: NETWORK_ID, security: 'tls', logger: silentLogger } as const
const PATIENT = { backoffMsMax: 200, dialMsMax: 200_000, handshakeMsMax: 200_000, pingMsMax: 200_000 }

async function open(self: number, options: Partial<Libp2pTransportOptions> = {}) {
  const privateKey = await generateTransportKey()
  const listen = ['/ip4/127.0.0.1/tcp/0']
  const transport = createLibp2pTransport({
    ...COMMON,
    privateKey,
    self,
    listen,
    peers: [],
    limits: PATIENT,
    ...options,
  })
  const node = new TestNode(self, peerIdOf(privateKey), transport)
  await node.start()
  onTestFinished(() => transport.stop())
  return { node, transport, info: node.info(), address: transport.addresses()[0]?.replace(/\/p2p\/.*/, '') ?? '' }
}

async function listen(onSocket: (socket: Socket) => void): Promise<string> {
  const server = createServer((socket) => onSocket(socket.on('error', () => undefined).resume()))
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => void server.close())
  return `/ip4/127.0.0.1/tcp/${(server.address() as AddressInfo).port}`
}

/** Two correct replicas, of which only the first dials, and a third party's relay to the second. */
async function pair(options: Partial<Libp2pTransportOptions> = {}) {
  const [a, b] = await Promise.all([open(0), open(1, options)])
  b.transport.setPeers([{ ...a.info, addresses: [] }])
  const relay = await Relay.open(b.address, 0)
  onTestFinished(() => relay.close())
  return { a, b, relay, dead: await listen((socket) => socket.destroy()) }
}

describe('V5: a connection to a peer', () => {
  it("uses no address hint while the peer's own address works", async () => {
    const { a, b, relay } = await pair()
    a.transport.setPeers([{ ...b.info, hints: [relay.address] }])
    await until('it is connected', () => a.transport.routeTo(1) !== undefined)
    expect([a.transport.routeTo(1), a.node.count('routes.hint')]).toEqual(['own', 0])
  })

  it.each(['own', 'inbound'])(
    'switches from a hinted address to the "%s" route once that route works',
    async (route) => {
      const { a, b, relay, dead } = await pair()
      const hints = [dead, relay.address]
      a.transport.setPeers([{ ...b.info, addresses: [dead], hints }])
      await until('both use the relay', () => a.transport.routeTo(1) === 'hint' && b.transport.routeTo(0) === 'inbound')
      relay.frozen = true
      if (route === 'own') a.transport.setPeers([{ ...b.info, hints }])
      else b.transport.setPeers([a.info])
      await until('it has moved', () => a.transport.routeTo(1) === route)
      await until('frames arrive both ways', () => {
        a.transport.send(1, 'consensus', new Uint8Array(1))
        b.transport.send(0, 'consensus', new Uint8Array(1))
        return a.node.inbox.length > 0 && b.node.inbox.length > 0
      })
      expect(a.node.count('routes.improved')).toBe(1)
    },
  )

  it("leaves a third party's hint for the address that the peer announced, and stays there", async () => {
    const { a, b, relay, dead } = await pair()
    const peer = { ...b.info, addresses: [dead] }
    a.transport.setPeers([{ ...peer, hints: [relay.address] }])
    await until('it uses the relay', () => a.transport.routeTo(1) === 'hint')
    a.transport.setPeers([{ ...peer, hints: [relay.address, b.address], announced: [b.address] }])
    await until('it has moved', () => a.node.count('routes.improved') > 0)
    const failures = a.node.count('dialFailures')
    await until('it has retried the dead address', () => a.node.count('dialFailures') > failures + 2)
    expect([a.transport.connections().map(({ dialled }) => dialled), a.node.count('routes.improved')]).toEqual([
      [b.address],
      1,
    ])
  })

  it('is reported as soon as its route is known, so that needless hints can be dropped', async () => {
    const routes: unknown[] = []
    const [a, b] = await Promise.all([
      open(0, { onRoute: (): void => void routes.push(a.transport.routeTo(1)) }),
      open(1),
    ])
    b.transport.setPeers([{ ...a.info, addresses: [] }])
    a.transport.setPeers([b.info])
    await until('it is connected', () => a.transport.routeTo(1) !== undefined)
    expect(routes).toEqual(['own'])
  })

  it('tries a good address hint on its second attempt, even if a lying peer keeps supplying new hints', () => {
    const queue = new HintQueue()
    expect([1, 2].map((i) => queue.next([`relay ${i}`, `other relay ${i}`, 'good']))).toEqual(['relay 1', 'good'])
  })
})

describe('P4: a request for view links', () => {
  async function asking(views: () => string) {
    const { a, b } = await pair({ views })
    a.transport.setPeers([b.info])
    await until('it is connected', () => a.transport.routeTo(1) !== undefined)
    const ask = async () => await a.transport.connections()[0]?.source.ask(0, new AbortController().signal)
    return { a, b, ask }
  }

  it('receives a 1.5 MiB response in full', async () => {
    const { ask } = await asking(() => 'x'.repeat(1.5 * MIB))
    expect((await ask())?.length).toBe(1.5 * MIB + 1)
  })

  it('is refused, without a ban, once the peer has used up its time budget', async () => {
    let nowMs = 0
    const { b, ask } = await asking(() => {
      nowMs += 100
      return '{}'
    })
    nowMs = performance.now()
    const clock = vi.spyOn(performance, 'now').mockImplementation(() => nowMs)
    onTestFinished(() => clock.mockRestore())
    for (let i = 0; i < 8; i++) await ask().catch(() => undefined)
    expect([b.node.count('refused.viewsRequest'), b.node.count('violations.churn')]).toEqual([3, 0])
  })

  it('is refused if the peer is banned, even over a connection that the replica dialled itself', async () => {
    const views = vi.fn(() => '{}')
    const [a, b] = await Promise.all([open(0), open(1, { views })])
    b.transport.ban(0, 600_000)
    a.transport.setPeers([{ ...b.info, addresses: [] }])
    b.transport.setPeers([a.info])
    await until('it is connected', () => a.transport.connections().length > 0)
    await expect(a.transport.connections()[0]?.source.ask(0, new AbortController().signal)).rejects.toThrow()
    expect(views).not.toHaveBeenCalled()
  })
})

it('a replica does not mistake a lying, stalling or flooding peer for a duplicate process or another network', async () => {
  const [liar, peer] = await Promise.all([open(0, { networkId: 'other' }), open(1)])
  const flood = Buffer.alloc(shortOrLong(MIB, 64 * MIB), 0x7f)
  const addresses = [liar.address, await listen(() => undefined), await listen((socket) => socket.write(flood))]
  const options = { ...COMMON, privateKey: await generateTransportKey() }
  const found = await Promise.all([
    findKeyOwner({ ...options, addresses }),
    ...addresses.map((address) => findStrangers({ ...options, peers: [{ ...peer.info, addresses: [address] }] })),
  ])
  expect(found).toEqual([undefined, [], [], []])
})
