import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import WebSocket from 'ws'
import { nativeSuite } from '../../../../src/base/crypto/native.ts'
import { Channel } from '../../../../src/client/transport/channel.ts'
import type { WebSocketLike } from '../../../../src/client/transport/dial.ts'
import { EtalonClient, type Submitted } from '../../../../src/entries/client.ts'
import { CHANNEL_PENDING_MAX } from '../../../../src/node/api/channel.ts'
import {
  CHANNEL_MESSAGE_BYTES_MAX,
  CHANNEL_SUBMISSIONS_MAX,
  type ChannelBlock,
  decodeChannelAnswer,
  encodeChannelAnswer,
  encodeChannelRequest,
} from '../../../../src/protocol/codec/channel.ts'
import { InProcessNetwork, TEST_CLIENT, TEST_TOKEN, until } from '../../../support/in-process.ts'

let network: InProcessNetwork
let url: string
let client: EtalonClient

beforeAll(async () => {
  network = await InProcessNetwork.start(4)
  url = await network.serve(0)
  const identity = network.identity(0)
  client = new EtalonClient({ genesis: network.genesis, urls: [url], identity, suite: nativeSuite, timeoutMs: 200_000 })
})

afterAll(() => network.close())

const entry = (payload: string) => ({ category: 'test', subject: 'channel', payload })

/** Opens the channel without the SDK. Resolves with its socket, or rejects with the response of the server. */
function open(path = '/v1/channel', headers: Record<string, string> = {}): Promise<WebSocket> {
  const socket = new WebSocket(`${url.replace('http', 'ws')}${path}`, { headers })
  return new Promise((resolve, reject) => {
    socket.once('open', () => resolve(socket))
    socket.once('error', reject)
  })
}

const closeCode = (socket: WebSocket): Promise<number> => new Promise((resolve) => socket.once('close', resolve))

it('a replica URL may end with a slash', async () => {
  const slashed = new EtalonClient({
    genesis: network.genesis,
    urls: [`${url}/`],
    identity: network.identity(0),
    timeoutMs: 200_000,
  })
  expect((await slashed.submit('logbook', 'append', entry('slash'))).status).toBe('done')
  ;(await slashed.channel()).close()
})

describe('the WebSocket channel', () => {
  it('accepts 1,000 transactions at once and proves that each is final', async () => {
    const channel = await client.channel()
    const encoded = await Promise.all(
      Array.from({ length: 1_000 }, (_, i) => client.encode('logbook', 'append', entry(`${i}`))),
    )
    const began = performance.now()
    const submitted = await Promise.all(encoded.map((transaction) => channel.submit(transaction)))
    const took = performance.now() - began
    const heights = new Set<number>()
    submitted.forEach((outcome, i) => {
      if (outcome.kind !== 'final') expect.fail(JSON.stringify(outcome))
      expect(outcome.proven.receipt).toMatchObject({ transaction: encoded[i]?.id, status: 'done' })
      heights.add(outcome.proven.sealed.header.height)
    })
    expect(channel.pending).toBe(0)
    channel.close()
    process.stderr.write(`channel: 1000 transactions in ${heights.size} blocks, ${took.toFixed(0)} ms\n`)
  })

  it('returns an error code for each refused transaction, and still finalizes a valid one sent with them', async () => {
    const channel = await client.channel()
    const good = await client.encode('logbook', 'append', entry('good'))
    const unknown = await client.encode('nothing', 'append', entry('bad'))
    const malformed = { id: '00'.repeat(32), bytes: Uint8Array.of(1, 2, 3), validUntilMs: 0 }
    const outcomes: Submitted[] = await Promise.all([good, unknown, malformed].map((sent) => channel.submit(sent)))
    expect(outcomes).toMatchObject([
      { kind: 'final' },
      { kind: 'refused', code: 'runtime/unknown-contract', retryAfterMs: 0 },
      { kind: 'refused', code: 'transaction/malformed', retryAfterMs: 0 },
    ])
    channel.close()
  })

  it('accepts vouched transactions from the client whose token opened it', async () => {
    const identity = { organization: 'org0', client: TEST_CLIENT }
    const { genesis } = network
    const vouching = new EtalonClient({
      genesis,
      urls: [url],
      identity,
      token: TEST_TOKEN,
      suite: nativeSuite,
      timeoutMs: 200_000,
    })
    const channel = await vouching.channel()
    const own = await vouching.encode('logbook', 'append', entry('vouched'))
    expect(await channel.submit(own)).toMatchObject({ kind: 'final' })
    const other = await network.encode({ ...identity, client: 'other' }, 'logbook', 'append', entry('vouched'))
    expect(await channel.submit(other)).toMatchObject({ kind: 'refused', code: 'api/unauthorized' })
    channel.close()
  })

  it('refuses a connection with a wrong token or to a wrong path', async () => {
    await expect(open('/v1/channel', { authorization: 'Bearer wrong' })).rejects.toThrow('401')
    await expect(open('/v1/channel', { authorization: 'Basic x' })).rejects.toThrow('401')
    await expect(open('/v1/other')).rejects.toThrow('404')
    const wrong = new EtalonClient({ genesis: network.genesis, urls: [url], token: 'wrong' })
    await expect(wrong.channel()).rejects.toMatchObject({ code: 'client/unreachable' })
  })

  it('closes after an invalid request: text, malformed bytes or a message above the limit', async () => {
    for (const [message, code] of [
      ['text', 1007],
      [Uint8Array.of(255, 255, 255), 1007],
      [new Uint8Array(CHANNEL_MESSAGE_BYTES_MAX + 1), 1009],
    ] as const) {
      const socket = await open()
      const closed = closeCode(socket)
      socket.send(message)
      expect(await closed).toBe(code)
    }
  })

  it('refuses transactions above the pending limit as busy, and still returns a receipt for every pending one', async () => {
    // Without a quorum no transaction becomes final, so all of them remain pending.
    await network.stop(2)
    await network.stop(3)
    const socket = await open('/v1/channel', { authorization: `Bearer ${TEST_TOKEN}` })
    const identity = { organization: 'org0', client: TEST_CLIENT }
    const { bytes } = await network.encode(identity, 'logbook', 'append', entry('many'))
    const counts = { final: 0, busy: 0, other: 0 }
    socket.on('message', (data: Buffer) => {
      const answer = decodeChannelAnswer(nativeSuite.sha256, data)
      for (const block of answer?.blocks ?? []) counts.final += block.receipts.length
      for (const { code } of answer?.refusals ?? []) counts[code === 'replica/busy' ? 'busy' : 'other'] += 1
    })
    const each = CHANNEL_SUBMISSIONS_MAX
    const requests = CHANNEL_PENDING_MAX / each + 1
    for (let request = 0; request < requests; request++) {
      const submissions = Array.from({ length: each }, (_, i) => ({ ref: request * each + i, transaction: bytes }))
      socket.send(encodeChannelRequest(submissions))
    }
    await until(() => counts.busy === each, 'refusals above the limit')
    expect(counts).toEqual({ final: 0, busy: each, other: 0 })
    await network.start(2)
    await network.start(3)
    await until(() => counts.final === CHANNEL_PENDING_MAX, 'a receipt for all others')
    expect(counts.other).toBe(0)
    socket.close()
  })
})

it.each([
  ['a path with each receipt to a client of 0.10.0', false],
  ['paths only at the ends of a run to a client that asks for that', true],
])('a replica sends %s', async (_, takesSharedPaths) => {
  const socket = await open()
  const encoded = await Promise.all(Array.from({ length: 50 }, () => client.encode('logbook', 'append', entry('run'))))
  const blocks = []
  socket.on('message', (data: Buffer) => blocks.push(...decodeChannelAnswer(nativeSuite.sha256, data).blocks))
  const submissions = encoded.map(({ bytes }, ref) => ({ ref, transaction: bytes }))
  socket.send(encodeChannelRequest(submissions, takesSharedPaths))
  await until(() => blocks.flatMap(({ receipts }) => receipts).length === 50, 'all receipts')
  socket.close()
  for (const { receipts } of blocks) {
    const withoutPath = receipts.slice(1, -1).filter(({ path }) => path.length === 0)
    expect(withoutPath).toEqual(takesSharedPaths ? receipts.slice(1, -1) : [])
  }
  expect(Math.max(...blocks.map(({ receipts }) => receipts.length))).toBeGreaterThan(2)
})

describe('a channel client', () => {
  it.each<[string, string, (block: ChannelBlock) => Partial<ChannelBlock>]>([
    ['final', 'nothing', () => ({})],
    [
      'lost',
      'the certificate',
      ({ finality }) => ({ finality: { ...finality, certificate: { ...finality.certificate, regency: 99 } } }),
    ],
    [
      'lost',
      'the path',
      ({ receipts }) => ({ receipts: receipts.map((it) => ({ ...it, path: [...it.path, new Uint8Array(32)] })) }),
    ],
    [
      'lost',
      'the receipt',
      ({ receipts }) => ({ receipts: receipts.map((it) => ({ ...it, receipt: it.receipt.with(-1, 0) })) }),
    ],
  ])('reports the outcome "%s" if the replica changes %s', async (kind, what, change) => {
    const { sha256 } = nativeSuite
    const socket = new WebSocket(`${url.replace('http', 'ws')}/v1/channel`)
    const emit = socket.emit.bind(socket)
    socket.emit = (event, ...args) => {
      if (event !== 'message') return emit(event, ...args)
      const answer = decodeChannelAnswer(sha256, new Uint8Array(args[0])) ?? expect.fail()
      const blocks = answer.blocks.map((block) => ({ ...block, ...change(block) }))
      return emit(event, Uint8Array.from(encodeChannelAnswer({ ...answer, blocks })).buffer, true)
    }
    const channel = await Channel.connect(socket as unknown as WebSocketLike, url, client.light, sha256)
    expect(await channel.submit(await client.encode('logbook', 'append', entry(what)))).toMatchObject({ kind })
    channel.close()
  })
})
