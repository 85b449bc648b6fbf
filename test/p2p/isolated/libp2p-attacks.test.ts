import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { connect, type Socket } from 'node:net'
import { connect as connectTls } from 'node:tls'
import type { Connection, Libp2p, PrivateKey, Stream } from '@libp2p/interface'
import { tcp } from '@libp2p/tcp'
import { tls } from '@libp2p/tls'
import { multiaddr } from '@multiformats/multiaddr'
import { createLibp2p } from 'libp2p'
import { afterEach, describe, expect, it } from 'vitest'
import { writeFrameHeader } from '../../../src/p2p/framing.ts'
import { generateTransportKey, peerIdOf } from '../../../src/p2p/keys.ts'
import { DEFAULT_LIMITS } from '../../../src/p2p/limits.ts'
import { Muxer, muxer } from '../../../src/p2p/muxer/muxer.ts'
import { protocolIds } from '../../../src/p2p/protocol-ids.ts'
import type { ReplicaInfo } from '../../../src/protocol/types/index.ts'
import { frameOf, mesh, NETWORK_ID, sendAll, type TestNode, until } from '../harness.ts'
import { Libp2pFabric } from '../libp2p-fabric.ts'

// This file needs a process of its own. `@libp2p/tls` and other tests load different major versions of
// `@peculiar/x509`, which register their classes in one shared container.

const PROTOCOLS = protocolIds(NETWORK_ID)
const fabrics: Libp2pFabric[] = []
const hosts: Libp2p[] = []
const sockets: Socket[] = []

afterEach(async () => {
  for (const socket of sockets.splice(0)) socket.destroy()
  await Promise.all(hosts.splice(0).map((host) => host.stop()))
  await Promise.all(fabrics.splice(0).map((fabric) => fabric.close()))
})

function createFabric(limits = {}): Libp2pFabric {
  const fabric = new Libp2pFabric('both', limits)
  fabrics.push(fabric)
  return fabric
}

async function honestPair(fabric = createFabric()): Promise<[TestNode, TestNode]> {
  const pair: [TestNode, TestNode] = [await fabric.open(1), await fabric.open(2)]
  await mesh(...pair)
  return pair
}

/** A bare libp2p node under the control of the test. */
async function hostileHost(privateKey: PrivateKey, protocol: string = Muxer.PROTOCOL): Promise<Libp2p> {
  const factory = muxer({ windowBytes: DEFAULT_LIMITS.streamWindowBytesMax, inboundStreamsMax: 100 })()
  const host = await createLibp2p({
    privateKey,
    addresses: { listen: ['/ip4/127.0.0.1/tcp/0'] },
    transports: [tcp()],
    connectionEncrypters: [tls()],
    streamMuxers: [() => ({ ...factory, protocol })],
  })
  hosts.push(host)
  return host
}

/** A hostile replica 3 that is in the victims' view. */
async function hostilePeer(...victims: readonly TestNode[]): Promise<Libp2p> {
  const privateKey = await generateTransportKey()
  const host = await hostileHost(privateKey)
  const info: ReplicaInfo = {
    id: 3,
    organization: 'org-3',
    consensusKey: '00'.repeat(32),
    peerId: peerIdOf(privateKey),
    addresses: host.getMultiaddrs().map(String),
  }
  const view = [...victims.map((node) => node.info()), info]
  for (const node of victims) node.transport.setPeers(view)
  return host
}

function dial(host: Libp2p, node: TestNode): Promise<Connection> {
  return host.dial(multiaddr(node.transport.addresses()[0]), { force: true })
}

async function openSocket(node: TestNode): Promise<Socket> {
  const { 1: port } = /\/tcp\/(\d+)/.exec(node.transport.addresses()[0] ?? '') ?? []
  const socket = connect(Number(port), '127.0.0.1')
  sockets.push(socket)
  socket.on('error', () => {})
  await new Promise((resolve) => socket.once('connect', resolve))
  return socket
}

/** The two still exchange frames. */
async function expectAlive(a: TestNode, b: TestNode): Promise<void> {
  const before = [a.inbox.length, b.inbox.length]
  await sendAll(a, b.id, 'consensus', [frameOf(100)])
  await sendAll(b, a.id, 'batch', [frameOf(100)])
  await until('honest frames arrive', () => a.inbox.length > (before[0] ?? 0) && b.inbox.length > (before[1] ?? 0))
}

describe('an unknown peer', () => {
  it('is refused after the handshake because its key is not in the view, and the refusal is counted', async () => {
    const [a, b] = await honestPair()
    const stranger = await hostileHost(await generateTransportKey())
    const attempt = dial(stranger, a).then((connection) => connection.newStream(PROTOCOLS.consensus))
    await expect(attempt).rejects.toThrow()
    await until('it is counted', () => a.count('refused.unknownPeer') === 1)
    expect(a.count('framesIn.consensus')).toBe(0)
    await expectAlive(a, b)
  })

  it('without a certificate is refused', async () => {
    const [a, b] = await honestPair()
    const socket = await openSocket(a)
    const proposal = '\x13/multistream/1.0.0\n\x0b/tls/1.0.0\n'
    socket.write(proposal)
    while (socket.bytesRead < proposal.length) await once(socket, 'data')
    const secured = connectTls({ socket, rejectUnauthorized: false }).on('error', () => {})
    await once(secured.resume(), 'secureConnect')
    await until('it is closed', () => secured.destroyed)
    await expectAlive(a, b)
  })
})

describe('sockets without a handshake', () => {
  it('do not lock out an honest replica when 50 of them are idle', async () => {
    // The idle sockets stay open, so the honest replica connects beside them.
    const fabric = createFabric({ handshakeMsMax: 3_600_000 })
    const [a, b] = await honestPair(fabric)
    for (let i = 0; i < 50; i++) await openSocket(a)
    const late = await fabric.open(3)
    await mesh(a, b, late)
    expect(a.count('refused.handshake')).toBe(0)
    await expectAlive(a, late)
  })

  it("do not lock out an honest replica when they come from a known peer's host and exceed that host's limit on pending sockets", async () => {
    // Only eviction may free a slot, however long it takes to open the sockets.
    const fabric = createFabric({ handshakeMsMax: 3_600_000 })
    const [a, b] = await honestPair(fabric)
    for (let i = 0; i < DEFAULT_LIMITS.pendingPerPeerHostMax + 50; i++) await openSocket(a)
    await until('the oldest are cut', () => a.count('refused.pendingSocket') >= 50)
    const late = await fabric.open(3)
    await mesh(a, b, late)
    await expectAlive(a, late)
  })

  it('are closed if they do not authenticate in time', async () => {
    const a = await createFabric({ handshakeMsMax: 200 }).open(1)
    const socket = await openSocket(a)
    const closed = new Promise((resolve) => socket.once('close', resolve))
    await closed
    await until('it is counted', () => a.count('refused.handshake') === 1)
  })

  it('are closed if they send garbage, without affecting honest replicas', async () => {
    const [a, b] = await honestPair(createFabric({ handshakeMsMax: 2_000 }))
    const before = { refused: a.count('refused.handshake'), opened: a.count('connectionsOpened') }
    for (let i = 0; i < 20; i++) {
      const socket = await openSocket(a)
      socket.write(randomBytes(1 + i * 5_000))
    }
    await until('they are cut', () => a.count('refused.handshake') === before.refused + 20)
    expect(a.count('connectionsOpened')).toBe(before.opened)
    await expectAlive(a, b)
  })
})

describe('a hostile peer', () => {
  const header = (length: number): Uint8Array => {
    const bytes = new Uint8Array(4)
    writeFrameHeader(bytes, 0, length)
    return bytes
  }

  it('cannot connect with a different stream multiplexer (yamux)', async () => {
    const [a, b] = await honestPair()
    const hostile = await hostileHost(await generateTransportKey(), '/yamux/1.0.0')
    a.transport.setPeers([b.info(), { ...b.info(), id: 3, peerId: hostile.peerId.toString(), addresses: [] }])
    await expect(dial(hostile, a)).rejects.toThrow()
    await expectAlive(a, b)
  })

  const open = Buffer.from('000003e900000000', 'hex')
  const reset = Buffer.from('040003e900000000', 'hex')
  const greeting = Buffer.concat([Buffer.from('010003e90000001413', 'hex'), Buffer.from('/multistream/1.0.0\n')])
  const unknownProtocol = Buffer.from('010003e90000000302780a', 'hex')
  const often = (...messages: Buffer[]): Buffer[] => Array<Buffer>(10_000).fill(Buffer.concat(messages))

  it.each([
    ['opens and resets streams', often(open, reset)],
    ['asks for unknown protocols', [open, greeting, ...often(unknownProtocol)]],
  ])('that endlessly %s is banned', async (_, messages) => {
    const [a, b] = await honestPair(createFabric({ banMs: 3_600_000, handshakeMsMax: 3_600_000 }))
    const hostile = await hostilePeer(a, b)
    const connection = await dial(hostile, a)
    await connection.newStream(PROTOCOLS.consensus)
    const { muxer: own } = connection as unknown as { readonly muxer: Muxer }
    own.send(Buffer.concat(messages))
    await until('it is counted', () => a.count('violations.negotiation') === 1)
    await expect(dial(hostile, a).then((again) => again.newStream(PROTOCOLS.consensus))).rejects.toThrow()
    await expectAlive(a, b)
  })

  it('is charged with a violation if it keeps sending on a new connection while the receiver has paused reading (P4)', async () => {
    const [a, b] = await honestPair()
    const host = await hostilePeer(a, b)
    a.stall('transfer')
    const first = await (await dial(host, a)).newStream(PROTOCOLS.transfer)
    first.send(header(0))
    await until('the frame is read', () => a.count('framesIn.transfer') === 1)
    const second = await (await dial(host, a)).newStream(PROTOCOLS.transfer)
    await until('it is counted', () => {
      if (second.status === 'open' && second.writeBufferLength === 0) second.send(new Uint8Array(512 * 1_024))
      return a.count('violations.churn') === 1
    })
    await expectAlive(a, b)
  })

  it('cannot escape back-pressure by opening new streams', async () => {
    const [a, b] = await honestPair()
    const host = await hostilePeer(a, b)
    a.stall('transfer')
    for (let sent = 1; sent <= 3; sent++) {
      const stream = await (await dial(host, a)).newStream(PROTOCOLS.transfer)
      stream.send(Uint8Array.of(...header(1), sent))
      await until('the frame is read', () => a.count('framesIn.transfer') === sent)
    }
    expect(a.frames('transfer')).toHaveLength(1)
    await expectAlive(a, b)
  })

  it.each([DEFAULT_LIMITS.frameBytesMax.consensus + 1, 2 ** 32 - 1])(
    'is disconnected and banned if it announces a frame of %i bytes, and honest peers are unaffected',
    async (length) => {
      // Long, so that the ban lasts until a slow machine connects again. Every transport must also end a ban (compliance.ts).
      const [a, b] = await honestPair(createFabric({ banMs: 3_600_000 }))
      const hostile = await hostilePeer(a, b)
      const connection = await dial(hostile, a)
      const stream = await connection.newStream(PROTOCOLS.consensus)
      stream.send(header(3))
      stream.send(Uint8Array.of(1, 2, 3))
      stream.send(header(length))
      await until('it is counted', () => a.count('violations.oversize') === 1)
      await until('it is cut', () => connection.status !== 'open')
      expect(a.frames('consensus').filter((frame) => frame.length === 3)).toHaveLength(1)
      await expect(dial(hostile, a).then((again) => again.newStream(PROTOCOLS.consensus))).rejects.toThrow()
      await until('it is refused', () => a.count('refused.barred') > 0)
      await expectAlive(a, b)
    },
  )

  it('that sends garbage with an oversized length prefix is charged with a violation, and honest peers are unaffected', async () => {
    const [a, b] = await honestPair()
    const hostile = await hostilePeer(a, b)
    const stream = await (await dial(hostile, a)).newStream(PROTOCOLS.batch)
    stream.send(Uint8Array.of(0xff, ...randomBytes(1000)))
    await until('it is counted', () => a.count('violations.oversize') === 1)
    await expectAlive(a, b)
  })

  it('cannot open a second stream for the same traffic class, or a stream for an unsupported protocol', async () => {
    const [a, b] = await honestPair()
    const hostile = await hostilePeer(a, b)
    const connection = await dial(hostile, a)
    await connection.newStream(PROTOCOLS.consensus)
    const second: Stream = await connection.newStream(PROTOCOLS.consensus)
    await until('it is reset', () => second.status !== 'open')
    const others = [
      protocolIds('other').consensus,
      '/ipfs/id/1.0.0',
      '/ipfs/ping/1.0.0',
      '/libp2p/circuit/relay/0.2.0/hop',
    ]
    for (const protocol of others) await expect(connection.newStream(protocol)).rejects.toThrow()
    await expectAlive(a, b)
  })

  it('can have only one connection to the victim at a time, because each new dial replaces the previous one', async () => {
    const [a, b] = await honestPair()
    const hostile = await hostilePeer(a, b)
    const connections: Connection[] = []
    for (let i = 0; i < 5; i++) connections.push(await dial(hostile, a))
    await until('the older ones are cut', () => connections.filter(({ status }) => status === 'open').length === 1)
    expect(connections.at(-1)?.status).toBe('open')
    expect(a.count('connectionsSuperseded')).toBe(4)
    await expectAlive(a, b)
  })

  it('is charged with a violation if it writes to a stream that the victim opened', async () => {
    const [a, b] = await honestPair()
    const hostile = await hostileHost(await generateTransportKey())
    for (const protocol of Object.values(PROTOCOLS)) {
      await hostile.handle(protocol, (stream) => void stream.send(Uint8Array.of(1)))
    }
    const info = {
      ...b.info(),
      id: 3,
      peerId: hostile.peerId.toString(),
      addresses: hostile.getMultiaddrs().map(String),
    }
    a.transport.setPeers([b.info(), info])
    await until('it is counted', () => a.count('violations.unexpectedData') > 0)
    await expectAlive(a, b)
  })

  it('that never reads cannot make the sender queue more than its outbox limit allows', async () => {
    const [a, b] = await honestPair()
    const hostile = await hostileHost(await generateTransportKey())
    const held: Stream[] = []
    for (const protocol of Object.values(PROTOCOLS)) {
      await hostile.handle(protocol, (stream) => {
        stream.pause()
        held.push(stream)
      })
    }
    const info = {
      ...b.info(),
      id: 3,
      peerId: hostile.peerId.toString(),
      addresses: hostile.getMultiaddrs().map(String),
    }
    a.transport.setPeers([b.info(), info])
    await until('it is connected', () => a.transport.connected().includes(3))
    const frame = frameOf(100_000)
    let accepted = 0
    await until('its outbox is full', () => {
      while (a.transport.send(3, 'batch', frame)) accepted += frame.length
      return a.count('sendRefused.full.batch') > 100
    })
    expect(accepted).toBeLessThan(DEFAULT_LIMITS.outboxBytesMax.batch + 4 * DEFAULT_LIMITS.streamWindowBytesMax)
    await expectAlive(a, b)
  })
})
