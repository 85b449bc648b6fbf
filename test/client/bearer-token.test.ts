import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { describe, expect, it, onTestFinished } from 'vitest'
import { nativeSuite } from '../../src/base/crypto/native.ts'
import { RETRY_MS } from '../../src/client/reads/block-stream.ts'
import { type ClientClock, machineClock } from '../../src/client/transport/environment.ts'
import { type ClientOptions, EtalonClient } from '../../src/entries/client.ts'
import { GENESIS } from '../support/recorded.ts'
import { problem, recordedAnswer } from '../support/recorded-replica.ts'

const URLS = [1, 2, 3, 4].map((port) => `http://replica.invalid:${port}`)
const OWN = 'http://replica.invalid:3'
const ID = 'a'.repeat(64)
const TRANSACTION = { id: ID, bytes: new Uint8Array(1), validUntilMs: 0 }

/** Skips the pauses, and has no timeouts. */
const clock: ClientClock = {
  ...machineClock,
  after: (ms, callback) => (ms === RETRY_MS ? machineClock.after(0, callback) : () => undefined),
}

type Replica = (url: string) => Response | Promise<Response>
const down: Replica = () => Promise.reject(new Error('down', { cause: { code: 'ECONNREFUSED' } }))
const membersOnly: Replica = (url) =>
  /status|views/.test(url) ? recordedAnswer(url, 1, 9) : problem('api/unauthorized', 401)

/** Returns a client with a token, and the addresses that have received that token. */
function networkOf(own: Replica, options: Partial<ClientOptions> = { tokenUrls: [OWN] }, others = membersOnly) {
  const receivers = new Set<string>()
  const note = (url: string, headers: RequestInit['headers']): void => {
    if (new Headers(headers).has('authorization')) receivers.add(`http://${new URL(url).host}`)
  }
  const client = new EtalonClient({
    ...{ genesis: GENESIS, urls: URLS, suite: nativeSuite, clock, token: 'secret', ...options },
    async fetch(url, { headers }) {
      note(url, headers)
      return (url.startsWith(OWN) ? own : others)(url)
    },
    webSocket(url, headers) {
      note(url, headers)
      const addEventListener = (type: string, listener: () => void) => type === 'error' && queueMicrotask(listener)
      return { addEventListener } as never
    },
  })
  return { client, receivers }
}

describe("while the token's replica is down", () => {
  const NOT_SENT = /replica\.invalid:3 does not answer; only members may read at .*:1, .*:2, .*:4, where the token/
  const NO_OTHER = /replica\.invalid:3.*the token is sent to no other replica/

  it.each<[string, (client: EtalonClient) => Promise<unknown>, RegExp]>([
    ['a submission', (it) => it.submitEncoded(TRANSACTION), NO_OTHER],
    ['a channel', (it) => it.channel(), NO_OTHER],
    ['a read of content', (it) => it.content(ID), NO_OTHER],
    ['a read of state', (it) => it.state('a/b'), NOT_SENT],
    ['a query', (it) => it.query('a', 'b', {}), NOT_SENT],
    ['the height', (it) => it.height(), NOT_SENT],
    ['a range of blocks', (it) => it.blocks({ from: 1, to: 1 }).next(), NOT_SENT],
  ])('%s says why it stops, and no other replica receives the token', async (_, call, message) => {
    const { client, receivers } = networkOf(down)
    const error = { code: 'client/unreachable', message: expect.stringMatching(message) }
    await expect(call(client)).rejects.toMatchObject(error)
    expect([...receivers].filter((url) => url !== OWN)).toEqual([])
  })

  it('a block reader reports the refusals, and resumes when the replica returns', async () => {
    const outages: (string | undefined)[] = []
    const { client } = networkOf((url) => (outages.length === 0 ? down(url) : recordedAnswer(url, 1, 9)))
    const blocks = client.blocks({ from: 1, to: 1, wait: true, onOutage: (error) => outages.push(error?.message) })
    expect((await blocks.next()).value).toMatchObject({ height: 1 })
    expect(outages).toEqual([expect.stringMatching(NOT_SENT), undefined])
  })
})

it("reports what the token's replica says, instead of the refusals of the others", async () => {
  const first = (own: Replica) => networkOf(own).client.blocks({ from: 1, wait: true }).next()
  await expect(first((url) => recordedAnswer(url, 5, 9))).rejects.toMatchObject({ code: 'block/pruned' })
  const revoked = { code: 'api/unauthorized', message: expect.stringMatching(/^api\/unauthorized; only members/) }
  await expect(first(membersOnly)).rejects.toMatchObject(revoked)
})

it('says that a confirmed query needs a key if the other replicas serve only members', async () => {
  const { client } = networkOf(() => Response.json({ height: 1, value: 1 }))
  await expect(client.confirmedQuery('a', 'b', {})).rejects.toMatchObject({
    code: 'client/no-quorum',
    message: expect.stringContaining('only members may read at'),
    remedy: expect.stringContaining('--key'),
  })
})

it('follows no redirect with a token, even within the same origin', async () => {
  const paths: string[] = []
  const server = createServer(({ url = '', headers }, response) => {
    if (headers.authorization !== undefined) paths.push(url)
    response.writeHead(url.startsWith('/own') ? 307 : 404, { location: '/other' }).end()
  }).listen(0, '127.0.0.1')
  onTestFinished(() => void server.close())
  await once(server, 'listening')
  const urls = [`http://127.0.0.1:${(server.address() as AddressInfo).port}/own`]
  const client = new EtalonClient({ genesis: GENESIS, urls, token: 'secret' })
  await expect(client.content(ID)).rejects.toMatchObject({ message: expect.stringContaining('/own redirects to') })
  expect(paths).toEqual([`/own/v1/transactions/${ID}/content`])
})

describe('without tokenUrls', () => {
  it('a client with several addresses is refused, and told what to do', () => {
    const error = { code: 'client/bad-arguments', remedy: expect.stringMatching(/Set `tokenUrls`.*replace it/) }
    expect(() => networkOf(down, {})).toThrow(expect.objectContaining(error))
  })

  it('a client with one address sends the token there', async () => {
    const { client, receivers } = networkOf(down, { urls: [OWN, `${OWN}/`] })
    await expect(client.submitEncoded(TRANSACTION)).rejects.toThrow()
    expect([...receivers]).toEqual([OWN])
  })
})
