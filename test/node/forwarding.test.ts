import { once } from 'node:events'
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest'
import { WebSocketServer } from 'ws'
import { encodeCall } from '../../src/client/index.js'
import { logbook } from '../../src/contracts/index.js'
import { freePorts } from '../../src/node/local-cluster.js'
import { decodeChannelRequest, encodeChannelAnswer } from '../../src/protocol/codec/channel.js'
import { RealObserver } from '../support/real-observer.js'

const entry = { category: 'c', subject: 's', payload: 'p' }
let observer: RealObserver
let dead = ''

beforeAll(async () => {
  observer = await RealObserver.create()
  dead = `http://127.0.0.1:${(await freePorts(1))[0]}`
})
afterAll(() => observer.close())

/** Starts a stand-in for a voter that refuses everything with a code, or never answers. */
async function faultyVoter(code?) {
  const server = new WebSocketServer({ host: '127.0.0.1', port: 0 })
  const headers = []
  server.on('connection', (socket, request) => {
    headers.push(request.headers)
    socket.on('message', (data) => {
      const refusals = decodeChannelRequest(data).map(({ ref }) => ({ ref, code, detail: 'no', retryAfterMs: 10 }))
      if (code !== undefined) socket.send(encodeChannelAnswer({ blocks: [], refusals }))
    })
  })
  await once(server, 'listening')
  onTestFinished(() => server.close())
  return { url: `http://127.0.0.1:${server.address().port}`, headers }
}

async function post({ bytes }, query = '') {
  const headers = { 'content-type': 'application/octet-stream' }
  const response = await fetch(`${observer.url}/v1/transactions${query}`, { method: 'POST', headers, body: bytes })
  return { ...(await response.json()), status: response.status }
}

const signed = () => observer.client().encode('logbook', 'append', entry)

/** Returns a transaction that voters refuse, because its key belongs to another organization. */
function ofStranger() {
  const identity = { ...observer.network.identity(1), organization: 'nmi' }
  const call = { contract: 'logbook', method: 'append', args: entry, validUntilMs: Date.now() + 60_000 }
  return encodeCall(observer.node.context, identity, call)
}

it('forwards on every path over one channel, and answers from its own ledger', async () => {
  const node = await observer.start(observer.voters)
  const client = observer.client()
  const { height } = await client.submit('logbook', 'append', entry)
  expect(node.replica.status().finalized).toBeGreaterThanOrEqual(height)
  const channel = await client.channel()
  const many = await Promise.all(Array.from({ length: 50 }, async () => channel.submit(await signed())))
  channel.close()
  expect(many.map(({ kind }) => kind)).toEqual(Array(50).fill('final'))
  expect(await node.contract(logbook, { key: observer.network.identity(0) }).append(entry)).toMatchObject({ code: '' })
  await expect(node.contract(logbook).append(entry)).rejects.toMatchObject({
    code: 'replica/following',
    message: expect.stringContaining('only transactions signed with a member key'),
  })

  const transactions = [await signed(), await ofStranger()].map(({ bytes }) => Buffer.from(bytes).toString('base64'))
  const request = { method: 'POST', headers: { 'content-type': 'application/json' } }
  const batch = await fetch(`${node.url}/v1/transactions/batch`, { ...request, body: JSON.stringify({ transactions }) })
  expect((await batch.json()).results).toMatchObject([
    { receipt: expect.any(String) },
    { problem: { status: 502, code: expect.stringMatching(/^identity\//) } },
  ])
  expect(await (await fetch(`${node.url}/metrics`)).text()).toMatch(
    /forwarded_total\S* 54\n.*forwarding_failed_total\{kind="refused"\S* 1\n/s,
  )
})

it('makes an idle network prove that a transaction has expired', async () => {
  const { context, ledger } = await observer.start(observer.voters)
  const validUntilMs = ledger.tip().header.timeMs + 1
  const call = { contract: 'logbook', method: 'append', args: entry, validUntilMs }
  const transaction = await encodeCall(context, observer.network.identity(0), call)
  expect(await observer.client().outcome(transaction)).toBeUndefined()
})

it('gets past voters that are down, busy, stopping, lying or hung, and then avoids them', async () => {
  const faulty = await Promise.all(['replica/busy', 'replica/stopping', 'identity/revoked', undefined].map(faultyVoter))
  await observer.start([dead, observer.url, ...faulty.map(({ url }) => url), observer.voters[0]])
  expect(await post(await signed())).toMatchObject({ status: 200 })
  const startMs = performance.now()
  expect(await post(await signed())).toMatchObject({ status: 200 })
  expect(performance.now() - startMs).toBeLessThan(2_500)
  expect(faulty.map(({ headers }) => headers.length)).toEqual([1, 1, 1, 1])
})

it.each([
  ['one of two voters refuses', ['identity/revoked', 'dead'], 504, 'transaction/outcome-unknown'],
  [
    'one voter may have it',
    ['replica/stopping', 'identity/revoked', 'identity/revoked'],
    504,
    'transaction/outcome-unknown',
  ],
  ['f + 1 voters refuse', ['dead', 'identity/revoked', 'identity/revoked'], 502, 'identity/revoked'],
  ['the voters are busy', ['replica/busy', 'dead'], 429, 'replica/busy'],
])('says no more than it knows if %s', async (_, voters, status, code) => {
  await observer.start(
    await Promise.all(voters.map(async (it) => (it === 'dead' ? dead : (await faultyVoter(it)).url))),
  )
  expect(await post(await signed())).toMatchObject({ status, code })
})

it.each([
  ['has no voters', () => [], 'observer.forwardTo is empty', 0],
  ['forwards to itself', () => [observer.url], 'does not forward for observers', 1],
  ['reaches no voter', () => [dead], 'does not answer', 1],
])('explains that it %s', async (_, forwardTo, why, warnings) => {
  await observer.start(forwardTo())
  observer.warnings.length = 0
  for (const transaction of [await signed(), await signed()])
    expect(await post(transaction)).toMatchObject({ code: 'replica/following', detail: expect.stringContaining(why) })
  expect(observer.warnings.filter((text) => text.startsWith('cannot forward'))).toHaveLength(warnings)
})
