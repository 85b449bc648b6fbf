import { createHash } from 'node:crypto'
import { once } from 'node:events'
import { get as httpGet, type IncomingMessage } from 'node:http'
import { afterAll, afterEach, beforeAll, describe, expect, it, vi } from 'vitest'
import { utf8 } from '../../../src/base/bytes.ts'
import { IDENTITY, organizations } from '../../../src/contracts/identity/records.ts'
import { type ClientSigner, EtalonClient, LightClient, p256Signer, signWith } from '../../../src/entries/client.ts'
import { HEARTBEAT_MS } from '../../../src/node/api/events.ts'
import { SIGNED_READ_MS_MAX } from '../../../src/node/api/readers.ts'
import { checkReads } from '../../../src/node/checkup/open-reads.ts'
import { differenceText } from '../../../src/replica/execution/block-difference.ts'
import { expectProblem, post, signedRead } from '../../support/http.ts'
import { InProcessNetwork, TEST_TOKEN, testSeed, testSigner, until } from '../../support/in-process.ts'

const SECRET = 'meter-of-flat-7'
const ENTRY = { category: 'note', subject: SECRET, payload: SECRET }
const BEARER = { authorization: `Bearer ${TEST_TOKEN}` }
/** Routes that answer without credentials. Any other route of the OpenAPI document must refuse. */
const OPEN = ['contracts', 'genesis', 'health', 'live', 'ready', 'snapshots', 'status', 'views']
  .map((name) => `/v1/${name}`)
  .concat('/metrics')
const SUBMISSIONS = ['/v1/transactions', '/v1/transactions/batch', '/v1/calls/{contract}/{method}']

let network: InProcessNetwork
let url: string
let transaction: string

beforeAll(async () => {
  network = new InProcessNetwork(1, {}, {}, 2)
  await network.start(0)
  url = await network.serve(0, { reads: 'members', origins: ['https://a.example'] })
  ;({ transaction } = await network.client(url).submit('logbook', 'append', ENTRY))
})
afterEach(() => {
  vi.restoreAllMocks()
  vi.useRealTimers()
})
afterAll(() => network.close())

const signerOf = (organization: number) => (network.identity(organization) as { signer: ClientSigner }).signer
const signed = (signer: ClientSigner, path: string, validForMs?: number) =>
  signedRead(network.genesis, signer, path, validForMs)
const get = (path: string, headers: Record<string, string> = {}) => fetch(`${url}${path}`, { headers })
const refused = async (response: Promise<Response>) => expectProblem(await response, 401, 'api/unauthorized')

async function enroll(name: string, { keyType, publicKey }: ClientSigner): Promise<void> {
  await network.call(0, network.identity(1, 'admin'), 'identity', 'enroll', {
    name,
    keyType,
    publicKey,
    kind: 'client',
  })
}

it('a read signature for `/v1/blocks/*/receipts` does not authorize other routes', async () => {
  const headers = await signed(signerOf(0), '/v1/blocks/*/receipts')
  expect((await get('/v1/blocks/1/receipts?minHeight=1', headers)).status).toBe(200)
  for (const path of ['/v1/blocks/1', `/v1/transactions/${transaction}/content`, '/v1/state/v1/blocks/1/receipts'])
    await refused(get(path, headers))
  await refused(get('/v1/blocks/1/receipts', await signed(testSigner('stranger'), '/v1/blocks/*/receipts')))
})

describe('a client with a hardware key', () => {
  function deviceClient(sign: ClientSigner['sign'], options = {}) {
    const signer = { ...signerOf(0), sign: vi.fn(sign) }
    const identity = { organization: 'org0', signer }
    return { client: new EtalonClient({ genesis: network.genesis, urls: [url], identity, ...options }), signer }
  }
  const working = async (statement: Uint8Array) => signerOf(0).sign(statement)
  const readAll = async (client: EtalonClient) => {
    const heights = []
    for await (const { height } of client.blocks({ from: 1, to: 4, wait: true })) heights.push(height)
    return heights
  }
  beforeAll(async () => {
    for (let i = 0; i < 3; i++) await network.client(url).submit('logbook', 'append', ENTRY)
  })

  it('signs only once to read all blocks', async () => {
    const { client, signer } = deviceClient(working)
    expect([await readAll(client), signer.sign.mock.calls.length]).toEqual([[1, 2, 3, 4], 1])
  })

  it('does not ask the device to sign further reads after signing has failed', async () => {
    const { client, signer } = deviceClient(() => {
      throw new Error('wrong PIN')
    })
    await expect(readAll(client)).rejects.toThrow('wrong PIN')
    await expect(client.content(transaction)).rejects.toThrow('wrong PIN')
    expect(signer.sign).toHaveBeenCalledOnce()
  })

  it('requests one signature at a time, and drops queued requests after a failure', async () => {
    const { client, signer } = deviceClient(async () => {
      await new Promise((resolve) => setTimeout(resolve, 20))
      throw new Error('wrong PIN')
    })
    const outcomes = await Promise.allSettled([1, 2, 3].map(() => signWith(signer, new Uint8Array(1))))
    expect([outcomes.map(({ status }) => status), signer.sign.mock.calls.length]).toEqual([
      Array(3).fill('rejected'),
      1,
    ])
    signer.sign.mockImplementation(working)
    expect((await client.submit('logbook', 'append', ENTRY)).status).toBe('done')
  })
})

it("every route except the public routes and the submission routes needs a token or a member's signature", async () => {
  const { paths } = (await (await get('/openapi.json')).json()) as { paths: Record<string, object> }
  const recorded = await network.client(url).submit('logbook', 'record', ENTRY)
  const queries: Record<string, string> = {
    '/v1/entries': '?prefix=logbook%2F',
    '/v1/chains/{id}': `?event=logbook%2F&field=subject&value=${SECRET}&place=inSubject`,
  }
  const values: Record<string, string> = {
    id: recorded.transaction,
    height: '1',
    key: 'identity%2Forganizations%2Forg0',
    contract: 'pki',
    query: 'instruments',
  }
  const closed = Object.entries(paths).filter(([route]) => ![...OPEN, ...SUBMISSIONS].includes(route))
  expect(closed.length).toBeGreaterThanOrEqual(9)
  for (const [route, methods] of closed) {
    const isReply = route.startsWith('/v1/logs/')
    const digest = createHash('sha256').update('{}').digest('hex')
    const ofReply = isReply ? `?minHeight=1&recipient=${'9'.repeat(64)}&digest=${digest}` : ''
    const query = queries[route] ?? ofReply
    const path =
      route.replace(/\{(\w+)\}/g, (_, name: string) => (name === 'log' ? 'orders' : (values[name] ?? ''))) + query
    const status = async (headers: Record<string, string>) => {
      const sent = isReply ? { ...headers, 'content-type': 'application/octet-stream' } : headers
      const response = await ('post' in methods ? post(`${url}${path}`, '{}', sent) : get(path, headers))
      await response.body?.cancel()
      return response.status
    }
    const senders = [{}, { authorization: 'Bearer wrong' }, await signed(testSigner('stranger'), path)]
    senders.push(BEARER, await signed(signerOf(0), path), await signed(signerOf(1), path))
    // This API has no attester and no service, which only members get to know.
    const admitted = route.startsWith('/v1/attestations/') || isReply ? 503 : 200
    const ofOthers = route.endsWith('/content') ? 401 : admitted
    const ofToken = isReply ? 401 : admitted
    expect(await Promise.all(senders.map(status)), route).toEqual([401, 401, 401, ofToken, admitted, ofOthers])
    if ('get' in methods) expect((await fetch(`${url}${path}`, { method: 'HEAD' })).status, route).toBe(401)
  }
  for (const route of OPEN) {
    const response = await get(route)
    expect(response.status, route).toBe(200)
    expect(await response.text(), route).not.toMatch(new RegExp(`${SECRET}|${transaction}`))
  }
})

it('an unauthorized request gets the same refusal for a known and an unknown transaction, and is also refused if its path is disguised', async () => {
  const known = await refused(get(`/v1/transactions/${transaction}`, { 'if-none-match': `W/"${transaction}"` }))
  expect(await refused(get(`/v1/transactions/${'0'.repeat(64)}`))).toEqual(known)
  for (const path of ['/v1/%62locks/1', '/v1/blocks/1?/v1/health', '/v1/state/..%2Fhealth']) await refused(get(path))
})

it('responses to authenticated reads are not cacheable', async () => {
  expect((await get(`/v1/transactions/${transaction}`, BEARER)).headers.get('cache-control')).toBe('no-store')
})

it('with members-only reads, a client can still submit over HTTP or the WebSocket channel, and gets a verifiable receipt', async () => {
  const client = network.client(url)
  const { bytes } = await client.encode('logbook', 'append', ENTRY)
  const file = await (await post(`${url}/v1/transactions`, bytes)).text()
  expect(new LightClient(network.genesis).readReceipt(file)).toHaveProperty('proven')
  const channel = await client.channel()
  expect(await channel.submit(await client.encode('logbook', 'append', ENTRY))).toMatchObject({ kind: 'final' })
  channel.close()
})

it('web pages from allowed origins may send an Authorization header', async () => {
  const headers = {
    origin: 'https://a.example',
    'access-control-request-method': 'GET',
    'access-control-request-headers': 'authorization',
  }
  const response = await fetch(`${url}/v1/blocks/1`, { method: 'OPTIONS', headers })
  expect([response.status, response.headers.get('access-control-allow-headers')]).toEqual([204, 'authorization'])
})

it('public status and health responses do not reveal which state key caused a divergence', async () => {
  const { replica } = network.get(0)
  const problem = differenceText({ field: 'stateRoot', stateKey: `pki/"${SECRET}"` })
  vi.spyOn(replica, 'status').mockReturnValue({ ...replica.status(), health: 'halted', problem })
  for (const name of ['status', 'health', 'live', 'ready']) {
    const text = await (await get(`/v1/${name}`)).text()
    expect(text).toContain('header field stateRoot')
    expect(text).not.toContain(SECRET)
  }
})

describe('a read signature', () => {
  const PATH = '/v1/entries?prefix=logbook%2F'

  it('is valid only for the signed path and query string, and only for a short time', async () => {
    const headers = await signed(signerOf(1), PATH)
    expect((await get(PATH, headers)).status).toBe(200)
    for (const other of ['/v1/entries?prefix=pki%2F', `${PATH}&limit=1`, '/v1/blocks/1'])
      await refused(get(other, headers))
    await refused(get(PATH, await signed(signerOf(1), '/v1/entries')))
    await refused(get(PATH, await signed(signerOf(1), PATH, -1_000)))
    await refused(get(PATH, await signed(signerOf(1), PATH, 10 * SIGNED_READ_MS_MAX)))
    await refused(get(PATH, await signed({ ...testSigner('stranger'), publicKey: signerOf(1).publicKey }, PATH)))
  })

  it('stays valid if a proxy decodes the path', async () => {
    const headers = await signed(signerOf(1), '/v1/state/pki%2Fa%3Ab?minHeight=1')
    expect((await get('/v1/state/pki/a:b?minHeight=1', headers)).status).toBe(200)
    await refused(get('/v1/state/pki/a:c?minHeight=1', headers))
  })

  it("by a retired key is refused, and the key's event stream ends", async () => {
    const signer = p256Signer(testSeed('reader'))
    await enroll('reader', signer)
    vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] })
    const listen = async (headers: Record<string, string>) => {
      const [response] = await once(httpGet(`${url}/v1/events`, { headers }), 'response')
      expect(response.statusCode).toBe(200)
      return (response as IncomingMessage).resume()
    }
    const [ofKey, ofToken] = [await listen(await signed(signer, '/v1/events')), await listen(BEARER)]
    await network.call(0, network.identity(1, 'admin'), 'identity', 'retire', { name: 'reader' })
    expect(await refused(get(PATH, await signed(signer, PATH)))).toMatchObject({ detail: 'the key is retired' })
    vi.advanceTimersByTime(HEARTBEAT_MS)
    await until(() => ofKey.destroyed, 'the end of the stream')
    expect(ofToken.destroyed).toBe(false)
  })

  it('by an expelled organization is refused', async () => {
    const { ledger } = network.get(0)
    const read = ledger.get.bind(ledger)
    const record = utf8(JSON.stringify({ ended: { height: 1, timeMs: 1 } }))
    vi.spyOn(ledger, 'get').mockImplementation((key) =>
      key === `${IDENTITY}/${organizations.key('org1')}` ? record : read(key),
    )
    await refused(get(PATH, await signed(signerOf(1), PATH)))
    expect((await get(PATH, await signed(signerOf(0), PATH))).status).toBe(200)
  })
})

it.each([
  [{ host: '0.0.0.0', reads: 'open' }, true],
  [{ host: '::', reads: 'open' }, true],
  [{ host: 'replica.example', reads: 'open' }, true],
  [{ host: '127.0.0.1', trustedProxies: ['127.0.0.1'], reads: 'open' }, true],
  [{ host: '0.0.0.0', reads: 'members' }, false],
  [{ host: '0.0.0.0' }, false],
  [{ host: '127.0.0.2', reads: 'open' }, false],
  [{ host: '::1', reads: 'open' }, false],
  [{ host: 'localhost', reads: 'open' }, false],
] as const)('doctor checks whether the API options %j leave reads open to anyone (warns: %s)', (api, isWarned) => {
  const expected = isWarned ? [{ what: 'reads', isGood: true, isWarning: true }] : []
  expect(checkReads({ api: { port: 1, ...api } })).toMatchObject(expected)
})
