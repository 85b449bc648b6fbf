import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { createServer, request } from 'node:http'
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest'
import { WebSocketServer } from 'ws'
import { NetworkClock } from '../../../src/client/transport/network-clock.ts'
import { logbook } from '../../../src/contracts/logbook/index.ts'
import { EtalonClient, encodeCall } from '../../../src/entries/client.ts'
import { freePorts } from '../../../src/node/cluster/local-ports.ts'
import { FORWARD_WAIT_MS_MAX, VoterForwarder } from '../../../src/node/forwarding/forwarder.ts'
import { FORWARDED_REQUESTS_MAX } from '../../../src/node/forwarding/voter-link.ts'
import { checkVoter } from '../../../src/node/forwarding/voter-reach.ts'
import { decodeChannelRequest, encodeChannelAnswer } from '../../../src/protocol/codec/channel.ts'
import { inProcess, lastJson } from '../../cli/support.ts'
import { admittedObserver, caughtUp, launch } from '../../support/forwarding-observer.ts'
import { silent, until } from '../../support/in-process.ts'
import type { RealNode } from '../../support/real-node.ts'

const entry = { category: 'c', subject: 's', payload: 'p' }
let observer: RealNode
let dead = ''

beforeAll(async () => {
  observer = await admittedObserver()
  dead = `http://127.0.0.1:${(await freePorts(1))[0]}`
})
afterAll(() => observer.network.close())

/** Starts a stand-in for a voter that refuses everything with a code, or never answers. */
async function faultyVoter(given?, onTransaction?) {
  const server = new WebSocketServer({ host: '127.0.0.1', port: 0 })
  const headers = []
  const messages = []
  // Codes that are separated by spaces are used one after another.
  const codes = given?.split(' ') ?? []
  server.on('connection', (socket, request) => {
    headers.push(request.headers)
    socket.on('message', (data) => {
      messages.push(data)
      if (decodeChannelRequest(data).submissions.length > 0) onTransaction?.()
      const code = codes.length > 1 ? codes.shift() : codes[0]
      const refusals = decodeChannelRequest(data).submissions.map(({ ref }) => ({
        ref,
        code,
        detail: 'no',
        retryAfterMs: 10,
      }))
      if (code !== undefined) socket.send(encodeChannelAnswer({ blocks: [], refusals }))
    })
  })
  await once(server, 'listening')
  onTestFinished(() => server.close())
  const received = ({ bytes }) => messages.some((it) => it.includes(bytes))
  return { url: `http://127.0.0.1:${server.address().port}`, headers, received }
}

/** Starts a reverse proxy for the first voter that passes no WebSocket. `intercept` returns true to take a request. */
async function httpProxy(intercept = (_question, _answer) => false) {
  const paths = []
  const server = createServer((question, answer) => {
    paths.push(question.url)
    if (intercept(question, answer)) return
    const { upgrade, connection, ...headers } = question.headers
    const passed = request(observer.network.node(0).url + question.url, { method: question.method, headers })
    question.pipe(passed.on('response', (it) => it.pipe(answer.writeHead(it.statusCode, it.headers))))
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => void server.close().closeAllConnections())
  return { url: `http://127.0.0.1:${server.address().port}`, paths }
}

const readOnly = ({ method }, answer) => method === 'POST' && Boolean(answer.writeHead(403).end())

/** Returns a forwarder outside a replica, and a function that forwards a new transaction with it. */
function forwarderTo(urls) {
  const modules = { clock: manualClock(), logger: silent, counters: { add: () => undefined } }
  const forwarder = new VoterForwarder(urls, observer.network.node(0).parts.context, modules)
  onTestFinished(() => forwarder.close())
  const client = observer.network.client(observer.network.urls())
  const forward = async () => forwarder.forward(await client.encode('logbook', 'append', entry), false, () => true)
  return { forwarder, forward, clock: modules.clock }
}

/** Returns a clock that stands still until the test advances it. */
function manualClock() {
  let nowMs = 0
  const timers = new Set()
  return {
    nowMs: Date.now,
    monotonicMs: () => nowMs,
    after(afterMs, callback) {
      const timer = { dueMs: nowMs + afterMs, callback }
      timers.add(timer)
      return () => timers.delete(timer)
    },
    advance(ms) {
      nowMs += ms
      for (const timer of timers) if (timer.dueMs <= nowMs && timers.delete(timer)) timer.callback()
    },
  }
}

async function post({ bytes }) {
  const headers = { 'content-type': 'application/octet-stream' }
  const response = await fetch(`${observer.url}/v1/transactions`, { method: 'POST', headers, body: bytes })
  return { ...(await response.json()), status: response.status }
}

const signed = () => observer.client().encode('logbook', 'append', entry)

/** Returns a transaction that voters refuse, because its key belongs to another organization. */
function ofStranger() {
  const identity = { ...observer.network.identity(1), organization: 'nmi' }
  const call = { contract: 'logbook', method: 'append', args: entry, validUntilMs: Date.now() + 60_000 }
  return encodeCall(observer.parts.context, identity, call)
}

it('an observer forwards single, batch, channel and embedded submissions, and has finalized the block itself by the time a client has the receipt', async () => {
  const node = await caughtUp(observer, observer.network.urls())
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

it('a client can get proof through an observer that a transaction has expired, even if the network is idle', async () => {
  const { context, ledger } = await caughtUp(observer, observer.network.urls())
  const validUntilMs = ledger.tip().header.timeMs + 1
  const call = { contract: 'logbook', method: 'append', args: entry, validUntilMs }
  const transaction = await encodeCall(context, observer.network.identity(0), call)
  expect(await observer.client().outcome(transaction)).toBeUndefined()
})

it('an observer skips voters that are down, busy, stopping, lying or hung', async () => {
  const codes = ['replica/busy', 'replica/stopping', 'identity/revoked', undefined]
  const faulty = await Promise.all(codes.map((code) => faultyVoter(code)))
  await caughtUp(observer, [dead, observer.url, ...faulty.map(({ url }) => url), observer.network.node(0).url])
  const transaction = await signed()
  expect(await post(transaction)).toMatchObject({ status: 200 })
  expect(faulty.map((it) => it.received(transaction))).toEqual([true, true, true, true])
})

it('an observer avoids a faulty voter for a minute, unless the voter was only busy', async () => {
  const clock = manualClock()
  const faulty = await Promise.all([
    ...['replica/busy', 'replica/stopping', 'identity/revoked'].map((code) => faultyVoter(code)),
    faultyVoter(undefined, () => clock.advance(FORWARD_WAIT_MS_MAX)),
  ])
  const urls = [...faulty.map(({ url }) => url), observer.network.node(0).url]
  const modules = { clock, logger: silent, counters: { add: () => undefined } }
  const forwarder = new VoterForwarder(urls, observer.network.node(0).parts.context, modules)
  onTestFinished(() => forwarder.close())
  async function faultyVotersAsked() {
    const transaction = await observer.network.client(observer.network.urls()).encode('logbook', 'append', entry)
    expect(await forwarder.forward(transaction, false, () => true)).toBeUndefined()
    return faulty.map((it) => it.received(transaction))
  }
  expect(await faultyVotersAsked()).toEqual([true, true, true, true])
  expect(await faultyVotersAsked()).toEqual([true, false, false, false])
  expect(faulty.map(({ headers }) => headers.length)).toEqual([1, 1, 1, 1])
  clock.advance(59_999)
  expect(await faultyVotersAsked()).toEqual([true, false, false, false])
  clock.advance(1)
  expect(await faultyVotersAsked()).toEqual([true, true, true, true])
})

it.each([
  ['one of two voters refuses', ['identity/revoked', 'dead'], 504, 'transaction/outcome-unknown'],
  [
    'one voter may have accepted the transaction',
    ['replica/stopping', 'identity/revoked', 'identity/revoked'],
    504,
    'transaction/outcome-unknown',
  ],
  ['f + 1 voters refuse', ['dead', 'identity/revoked', 'identity/revoked'], 502, 'identity/revoked'],
  ['its only voter is busy', ['replica/busy'], 429, 'replica/busy'],
  [
    'one of two voters is busy at first',
    ['replica/busy replica/following', 'dead'],
    504,
    'transaction/outcome-unknown',
  ],
  ['f + 1 voters refuse temporarily', ['replica/following', 'replica/disk-full'], 504, 'transaction/outcome-unknown'],
])('an observer reports a definite outcome only when it is certain: %s', async (_, voters, status, code) => {
  await launch(
    observer,
    await Promise.all(voters.map(async (it) => (it === 'dead' ? dead : (await faultyVoter(it)).url))),
  )
  expect(await post(await signed())).toMatchObject({ status, code })
})

it.each([
  ['has no voters', () => [], 'observer.forwardTo is empty', 0],
  ['forwards to itself', () => [observer.url], 'does not forward for observers', 1],
  ['reaches no voter', () => [dead], 'does not answer', 1],
])('an observer explains why it cannot forward if it %s', async (_, forwardTo, why, warnings) => {
  await launch(observer, [])
  observer.log = ''
  observer.configure({ observer: { forwardTo: forwardTo() } }).reload()
  for (const transaction of [await signed(), await signed()])
    expect(await post(transaction)).toMatchObject({ code: 'replica/following', detail: expect.stringContaining(why) })
  expect(observer.log.split('\n').filter((text) => text.startsWith('cannot forward'))).toHaveLength(warnings)
  const health = await (await fetch(`${observer.url}/v1/health`)).json()
  expect('forwardingProblem' in health.observer).toBe(warnings > 0)
})

it('an observer forwards over HTTP if WebSocket fails, and tries WebSocket again later', async () => {
  const agents = []
  const { url, paths } = await httpProxy(({ headers }) => void agents.push(headers['user-agent']))
  const { forward, clock } = forwarderTo([url])
  expect([await forward(), await forward()]).toEqual([undefined, undefined])
  expect(paths).toEqual(['/v1/channel', '/v1/transactions', '/v1/transactions'])
  expect(agents).toEqual([expect.stringMatching(/^etalon\//), expect.any(String), expect.any(String)])
  clock.advance(5_000)
  expect(await forward()).toBeUndefined()
  await until(() => paths.lastIndexOf('/v1/channel') > 0, 'a second dial')
})

it("an observer forwards through fetch's dispatcher, so that Node's proxy settings apply", async () => {
  const { url, paths } = await httpProxy()
  const key = Symbol.for('undici.globalDispatcher.2')
  const direct = globalThis[key]
  const unreachable = await faultyVoter('identity/revoked')
  globalThis[key] = {
    dispatch: (it, handler) => direct.dispatch(it.origin === unreachable.url ? { ...it, origin: url } : it, handler),
  }
  onTestFinished(() => void Reflect.set(globalThis, key, direct))
  expect(await forwarderTo([unreachable.url]).forward()).toBeUndefined()
  expect([paths, unreachable.headers]).toEqual([['/v1/channel', '/v1/transactions'], []])
})

it("an observer does not report a proxy's refusal as a voter's refusal", async () => {
  const { forward, forwarder } = forwarderTo([(await httpProxy(readOnly)).url])
  expect(await forward()).toMatchObject({
    code: 'transaction/outcome-unknown',
    detail: expect.stringContaining('status 403'),
  })
  expect(forwarder.problem).toContain('status 403')
})

it('an observer limits the number of pending requests to an unresponsive voter', async () => {
  const { url, paths } = await httpProxy(({ method }) => method === 'POST')
  const { forward } = forwarderTo([url])
  for (let i = 0; i < FORWARDED_REQUESTS_MAX; i++) void forward()
  await until(() => paths.length === FORWARDED_REQUESTS_MAX + 1, 'the dial and the requests have arrived')
  expect(await forward()).toMatchObject({ code: 'replica/busy' })
})

it('an observer detects if it would forward to another network, another observer or a read-only proxy', async () => {
  await launch(observer, [])
  const { network } = observer.network.node(0).parts.context.genesis
  const problem = async (url, name = network) => (await checkVoter(url, name)).problem
  expect(await problem(`${observer.network.node(0).url}/`)).toBeUndefined()
  expect(await problem(observer.network.node(0).url, 'other')).toContain('another network')
  expect(await problem(observer.url)).toContain('is an observer')
  expect(await problem((await httpProxy(readOnly)).url)).toContain('HTTP status 403')
})

it('an observer reports unreachable voters before any transaction is submitted, and uses new addresses after a config reload', async () => {
  const [voter] = observer.network.urls()
  const node = await caughtUp(observer, [dead, voter])
  await until(() => node.replica.status().observer.forwardTo[0].problem !== undefined, 'the first check')
  const reports = async () => {
    const status = await inProcess('status', '--url', observer.url)
    const { findings } = lastJson(await inProcess('doctor', observer.path('config.json'), '--json'))
    return { status, finding: findings.find(({ what }) => what === 'forwarding') }
  }
  expect(await reports()).toMatchObject({
    status: { stdout: expect.stringContaining(`cannot forward to a voter: ${dead} does not answer`) },
    finding: { isGood: true, isWarning: true, text: expect.stringMatching(`^1 of 2 .*${dead}`) },
  })
  expect(await (await fetch(`${observer.url}/metrics`)).text()).toContain(
    `voter_reachable{url="${dead}"} 0\netalon_observer_voter_reachable{url="${voter}"} 1\n`,
  )

  observer.log = ''
  observer.configure({ observer: { forwardTo: [dead] } }).reload()
  expect(await reports()).toMatchObject({ status: { exit: 1 }, finding: { isGood: false } })
  expect(await post(await signed())).toMatchObject({ code: 'replica/following' })
  observer.configure({ observer: { forwardTo: [voter] } }).reload()
  expect(await post(await signed())).toMatchObject({ status: 200 })
  expect(node.replica.status().observer).not.toHaveProperty('forwardingProblem')
  expect(observer.log).not.toContain('these changed options need a restart')
})

it('an observer serves proofs, blocks, an export and a backup', async () => {
  const node = await caughtUp(observer, observer.network.urls())
  const client = observer.client()
  const { height, transaction } = await client.submit('logbook', 'append', entry)
  expect(await client.state('identity/organizations/nmi', { minHeight: height })).toMatchObject({
    value: { id: 'nmi' },
  })
  expect(await client.receipt(transaction)).toMatchObject({ height })
  for await (const block of node.blocks({ from: height })) {
    expect(block).toMatchObject({ height, calls: [{ method: 'append', args: entry }] })
    break
  }
  const genesis = ['--genesis', observer.network.genesisPath]
  await inProcess('export', '--url', observer.url, ...genesis, '--to', String(height), '--out', observer.path('export'))
  expect(readFileSync(observer.path('export'), 'utf8')).toContain(transaction)
  expect(await inProcess('export', 'verify', observer.path('export'), ...genesis)).toMatchObject({ exit: 0 })
  const backup = await inProcess(
    'backup',
    '--config',
    observer.path('config.json'),
    '--out',
    observer.path('backup'),
    '--json',
  )
  expect(lastJson(backup).height).toBeGreaterThanOrEqual(height)
})

it('a client does not count an observer towards the quorum that confirms a query result, a state value or a refusal', async () => {
  await caughtUp(observer, observer.network.urls().slice(0, 1))
  const [first, second] = observer.network.urls()
  const mixed = observer.network.client([observer.url, first])
  const enough = observer.network.client([observer.url, first, second])
  const query = (client, id) => client.confirmedQuery('identity', 'organization', { id })
  for (const id of ['nmi', 'nobody'])
    await expect(query(mixed, id)).rejects.toMatchObject({
      code: 'client/no-quorum',
      message: expect.stringContaining('observers do not count'),
    })
  expect((await query(enough, 'nmi')).urls).toEqual([first, second])
  await expect(enough.quorumState('identity/organizations/nmi')).rejects.toMatchObject({ code: 'client/no-quorum' })

  // The observer gives this refusal itself.
  const call = { contract: 'logbook', method: 'append', args: entry, validUntilMs: Date.now() + 86_400_000 }
  const tooLong = await encodeCall(observer.parts.context, observer.network.identity(0), call)
  await expect(mixed.submitEncoded(tooLong)).rejects.toMatchObject({ code: 'transaction/outcome-unknown' })
})

it('a client does not count an observer towards confirming that a transaction was not executed', async () => {
  const { context } = await caughtUp(observer, observer.network.urls())
  const call = { contract: 'logbook', method: 'append', args: entry, validUntilMs: Date.now() - 2_000 }
  const expired = await encodeCall(context, observer.network.identity(0), call)
  await observer.client().submit('logbook', 'append', entry)
  const blocksRead = async (urls) => {
    const paths = new Set()
    const spy = (url, init) => {
      if (url.includes('/v1/blocks/')) paths.add(new URL(url).pathname)
      return fetch(url, init)
    }
    expect(await new EtalonClient({ genesis: context.genesis, urls, fetch: spy }).outcome(expired)).toBeUndefined()
    return paths.size
  }
  expect(await blocksRead([observer.url, observer.network.node(0).url])).toBeGreaterThan(
    (await blocksRead(observer.network.urls().slice(0, 2))) + 1,
  )
})

it.each([
  ['does not count when a client confirms the time that a voter reports', ['observer', 'late', 'right', 'right2'], 0],
  ['gives the time to a client that knows no voter', ['observer'], -60_000],
])('an observer %s', async (_, urls, aheadMs) => {
  const answer = async (url) => {
    const isRight = url.startsWith('right')
    if (isRight) await new Promise((resolve) => setTimeout(resolve, 20))
    const mark = url.startsWith('observer') ? { observer: {} } : {}
    return Response.json({ timeMs: Date.now() + (isRight ? 0 : 60_000), ...mark })
  }
  const clock = new NetworkClock(urls, { fetch: answer }, () => Math.min(2, urls.length))
  await clock.nowMs()
  expect(clock.aheadMs).toBeCloseTo(aheadMs, -3)
})

it('a forwarded refusal is marked as unconfirmed unless f + 1 voters gave it', async () => {
  const refusalFrom = async (urls) => forwarderTo(urls).forwarder.forward(await ofStranger(), false, () => true)
  const code = expect.stringMatching(/^identity\//)
  expect(await refusalFrom(observer.network.urls().slice(0, 1))).toMatchObject({ code, unconfirmed: true })
  expect(await refusalFrom(observer.network.urls())).toMatchObject({ code, unconfirmed: false })
})
