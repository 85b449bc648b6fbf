import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { toBase64 } from '../../../src/base/bytes.ts'
import { nativeSuite } from '../../../src/base/crypto/native.ts'
import { readContent } from '../../../src/client/reads/transaction-content.ts'
import { refusals } from '../../../src/contracts/privacy/refusals.ts'
import {
  type ClientSigner,
  EtalonClient,
  ed25519Signer,
  LightClient,
  parseGenesis,
} from '../../../src/entries/client.ts'
import { readProvenBlock } from '../../../src/protocol/codec/proven-block.ts'
import { formatSignedRead, readStatement } from '../../../src/protocol/codec/signed-read.ts'
import { expectProblem, post } from '../../support/http.ts'
import { InProcessNetwork, TEST_CLIENT, TEST_TOKEN } from '../../support/in-process.ts'

let network: InProcessNetwork
let url: string
let client: EtalonClient
let light: LightClient

beforeAll(async () => {
  network = await InProcessNetwork.start(4)
  url = await network.serve(0)
  client = network.client(url)
  light = new LightClient(network.genesis, nativeSuite)
})

afterAll(() => network.close())

const get = (path: string): Promise<Response> => fetch(`${url}${path}`)
const entry = (payload: string) => ({ category: 'test', subject: 'api', payload })
const encode = (payload: string) => client.encode('logbook', 'append', entry(payload))

/** Every route of the API, except the channel, which is not an HTTP route, and the OpenAPI document itself. */
const ROUTES = [
  'GET /metrics',
  'GET /v1/blocks/{height}',
  'GET /v1/blocks/{height}/receipts',
  'GET /v1/chains/{id}',
  'GET /v1/contracts',
  'GET /v1/entries',
  'GET /v1/events',
  'GET /v1/evidence',
  'GET /v1/genesis',
  'GET /v1/health',
  'GET /v1/live',
  'GET /v1/logs/{log}/replies/{id}',
  'GET /v1/ready',
  'GET /v1/snapshots',
  'GET /v1/state/{key}',
  'GET /v1/status',
  'GET /v1/transactions/{id}',
  'GET /v1/transactions/{id}/content',
  'GET /v1/views',
  'POST /v1/attestations/{system}/{version}',
  'POST /v1/calls/{contract}/{method}',
  'POST /v1/logs/{log}/query',
  'POST /v1/query/{contract}/{query}',
  'POST /v1/transactions',
  'POST /v1/transactions/batch',
]

describe('POST /v1/transactions', () => {
  it('returns the receipt file once the transaction is final', async () => {
    const { id, bytes } = await encode('one')
    const response = await post(`${url}/v1/transactions`, bytes)
    expect(response.status).toBe(200)
    expect(response.headers.get('content-type')).toMatch(/^application\/json/)
    const read = light.readReceipt(await response.text())
    expect(read).toMatchObject({ proven: { receipt: { transaction: id, status: 'done' } } })
  })

  it("returns a contract's refusal as a receipt, not as a problem document", async () => {
    const receipt = await client.submit('logbook', 'append', { ...entry('x'), payloadHash: '00'.repeat(32) })
    expect(receipt).toMatchObject({ status: 'refused', code: 'logbook/hash-mismatch' })
    expect(light.readReceipt(receipt.file)).toHaveProperty('proven')
  })

  it("accepts a vouched transaction only with its client's bearer token", async () => {
    const identity = { organization: 'org0', client: TEST_CLIENT }
    const { bytes } = await network.encode(identity, 'logbook', 'append', entry('vouched'))
    const path = `${url}/v1/transactions`
    await expectProblem(await post(path, bytes), 401, 'api/unauthorized')
    await expectProblem(await post(path, bytes, { authorization: 'Bearer wrong' }), 401, 'api/unauthorized')
    await expectProblem(await post(path, bytes, { authorization: TEST_TOKEN }), 401, 'api/unauthorized')
    const response = await post(path, bytes, { authorization: `Bearer ${TEST_TOKEN}` })
    expect(light.readReceipt(await response.text())).toHaveProperty('proven')
  })

  it('refuses a body with the wrong content type', async () => {
    await expectProblem(await post(`${url}/v1/transactions`, '{}'), 400, 'api/invalid-request')
    const text = { 'content-type': 'text/csv' }
    await expectProblem(await post(`${url}/v1/transactions`, 'a;b', text), 400, 'api/invalid-request')
  })
})

describe('POST /v1/transactions/batch', () => {
  interface BatchAnswer {
    readonly results: readonly { readonly receipt?: string; readonly problem?: { readonly code: string } }[]
  }

  it('returns a receipt or a problem document for each transaction, at the same index', async () => {
    const [a, b] = await Promise.all([encode('a'), encode('b')])
    const transactions = [toBase64(a.bytes), '%', toBase64(Uint8Array.of(1, 2, 3)), toBase64(b.bytes)]
    const response = await post(`${url}/v1/transactions/batch`, JSON.stringify({ transactions }))
    expect(response.status).toBe(200)
    const { results } = (await response.json()) as BatchAnswer
    expect(results).toHaveLength(4)
    expect(results[1]?.problem?.code).toBe('transaction/malformed')
    expect(results[2]?.problem?.code).toBe('transaction/malformed')
    for (const [at, { id }] of [[0, a] as const, [3, b] as const]) {
      const read = light.readReceipt(results[at]?.receipt ?? '')
      expect(read).toMatchObject({ proven: { receipt: { transaction: id } } })
    }
  })

  it('refuses an empty list, more than 500 transactions, and a body that has no list of transactions', async () => {
    const path = `${url}/v1/transactions/batch`
    const many = Array.from({ length: 501 }, () => 'AAAA')
    for (const body of [{ transactions: [] }, { transactions: many }, { transactions: 'AAAA' }, {}, []]) {
      await expectProblem(await post(path, JSON.stringify(body)), 400, 'api/invalid-request')
    }
    await expectProblem(await post(path, '{'), 400, 'api/invalid-request')
    await expectProblem(await post(path, ''), 400, 'api/invalid-request')
  })
})

describe('GET /v1/transactions/:id', () => {
  it('returns the same receipt as the submission did', async () => {
    const submitted = await client.submit('logbook', 'append', entry('again'))
    const { receipt, sealed, index } = (await client.receipt(submitted.transaction)).proven
    expect(receipt).toEqual(submitted.proven.receipt)
    expect([sealed.hash, index]).toEqual([submitted.proven.sealed.hash, submitted.proven.index])
  })

  it('returns 404 for unknown transactions', async () => {
    await expectProblem(await get(`/v1/transactions/${'0'.repeat(64)}`), 404, 'transaction/unknown')
    for (const id of ['0', 'A'.repeat(64), 'g'.repeat(64), '0'.repeat(65)]) {
      await expectProblem(await get(`/v1/transactions/${id}`), 400, 'api/invalid-request')
    }
  })
})

it("the API returns a transaction's content to the organization's clients, which verify it against the transaction id", async () => {
  const { transaction } = await client.submit('logbook', 'append', entry('seal replaced'))
  const reader = new EtalonClient({
    genesis: network.genesis,
    urls: [url],
    token: TEST_TOKEN,
    suite: nativeSuite,
    timeoutMs: 200_000,
  })
  const content = await reader.content(transaction)
  expect(content).toMatchObject({ id: transaction, contract: 'logbook', args: entry('seal replaced') })
  const path = `/v1/transactions/${transaction}/content`
  await expectProblem(await get(path), 401, 'api/unauthorized')
  const { networkId } = network.get(0).replica.context
  const context = { networkId, sha256: nativeSuite.sha256 }
  const answer = (await (
    await fetch(`${url}${path}`, { headers: { authorization: `Bearer ${TEST_TOKEN}` } })
  ).json()) as unknown
  expect(content).toMatchObject({ member: 'client', version: '2.0.0' })
  expect(() => readContent(context, '00'.repeat(32), answer)).toThrow('does not belong to transaction')
  expect(() => readContent(context, transaction, { transaction: 'AAAA' })).toThrow('does not belong to transaction')
})

it("the API serves a transaction's content as soon as it has returned the receipt", async () => {
  for (let i = 0; i < 4; i++) {
    const { transaction } = await client.submit('logbook', 'append', entry(`entry ${i}`))
    const headers = { authorization: `Bearer ${TEST_TOKEN}` }
    expect((await fetch(`${url}/v1/transactions/${transaction}/content`, { headers })).status).toBe(200)
  }
})

describe("a signed request for a transaction's content", () => {
  const reader = (organization: number, signer?: ClientSigner): EtalonClient => {
    const { genesis } = network
    const identity = signer === undefined ? network.identity(organization) : { organization: 'org0', signer }
    return new EtalonClient({ genesis, urls: [url], identity, suite: nativeSuite, timeoutMs: 200_000 })
  }
  const statement = (path: string, untilMs: number): Uint8Array =>
    readStatement(network.get(0).replica.context.networkId, path, untilMs)

  it('succeeds only for members of the organization that runs the replica', async () => {
    const { transaction } = await client.submit('logbook', 'append', entry('seal replaced'))
    expect(await reader(0).content(transaction)).toMatchObject({ id: transaction, args: entry('seal replaced') })
    await expect(reader(1).content(transaction)).rejects.toMatchObject({ code: 'api/unauthorized' })
    const stranger = ed25519Signer(new Uint8Array(32).fill(9))
    await expect(reader(0, stranger).content(transaction)).rejects.toMatchObject({ code: 'api/unauthorized' })
  })

  it("falls back to a replica of the caller's organization if another replica is asked first", async () => {
    const { transaction } = await client.submit('logbook', 'append', entry('seal replaced'))
    const urls = [url, await network.serve(1)]
    const { genesis } = network
    const member = new EtalonClient({ genesis, urls, identity: network.identity(1), suite: nativeSuite })
    // That replica may still lack the block.
    const read = () => member.content(transaction).catch((error: unknown) => error)
    await expect.poll(read, { timeout: 110_000 }).toMatchObject({ args: entry('seal replaced') })
  })

  it('requires a currently valid signature over the requested path', async () => {
    const { transaction } = await client.submit('logbook', 'append', entry('seal replaced'))
    const path = `/v1/transactions/${transaction}/content`
    const { signer } = network.identity(0) as { readonly signer: ClientSigner }
    const ask = async (signedPath: string, validUntilMs: number): Promise<Response> => {
      const signature = await signer.sign(statement(signedPath, validUntilMs))
      const authorization = formatSignedRead({ ...signer, validUntilMs, signature })
      return fetch(`${url}${path}`, { headers: { authorization } })
    }
    const nowMs = network.get(0).replica.status().timeMs
    expect((await ask(path, nowMs + 60_000)).status).toBe(200)
    await expectProblem(await ask(path, nowMs - 1), 401, 'api/unauthorized')
    await expectProblem(await ask(path, nowMs + 3_600_000), 401, 'api/unauthorized')
    await expectProblem(await ask('/v1/transactions/other/content', nowMs + 60_000), 401, 'api/unauthorized')
  })
})

it('a client follows verified blocks and their events without gaps', async () => {
  const { height } = await client.submit('logbook', 'append', entry('first'))
  const stop = new AbortController()
  const seen: number[] = []
  const names = new Set<string>()
  for await (const block of client.blocks(height, { signal: stop.signal })) {
    seen.push(block.height)
    for (const { name } of block.transactions.flatMap(({ events }) => events)) names.add(name)
    if (seen.length === 3) stop.abort()
    else await client.submit('logbook', 'append', entry(`after ${block.height}`))
  }
  expect(seen).toEqual([height, height + 1, height + 2])
  expect([...names]).toEqual(['logbook/appended'])
})

it('the API lets clients revalidate cached blocks and receipts with an ETag', async () => {
  const receipt = await client.submit('logbook', 'append', entry('kept'))
  for (const path of [`/v1/blocks/${receipt.height}`, `/v1/transactions/${receipt.transaction}`]) {
    const first = await get(path)
    expect(first.headers.get('cache-control')).toBe('no-cache')
    const tag = first.headers.get('etag') ?? ''
    const again = await fetch(`${url}${path}`, { headers: { 'if-none-match': tag } })
    expect([again.status, await again.text()]).toEqual([304, ''])
    const other = await fetch(`${url}${path}`, { headers: { 'if-none-match': 'W/"other"' } })
    expect(other.status).toBe(200)
  }
  expect((await get('/v1/blocks/latest')).headers.get('etag')).toBeNull()
})

describe('GET /v1/blocks/:height/receipts', () => {
  it('returns the receipts of a block with a proof, and waits for a block that is not final yet', async () => {
    const { finalized } = (await (await get('/v1/status')).json()) as { readonly finalized: number }
    /** Repeats the request if the replica gave up waiting, as it does on a slow machine. */
    const next = async (): Promise<Response> => {
      const response = await get(`/v1/blocks/${finalized + 1}/receipts?minHeight=${finalized + 1}`)
      return response.status === 503 ? await next() : response
    }
    const waiting = next()
    const { transaction, height } = await client.submit('logbook', 'append', entry('waited for'))
    expect((await waiting).status).toBe(200)
    const document = (await (await get(`/v1/blocks/${height}/receipts`)).json()) as Record<string, unknown>
    expect(document).toMatchObject({ height, transactions: [{ id: transaction, status: 'done' }] })
    expect(readProvenBlock(nativeSuite.sha256, light.networkId, document)?.receipts).toHaveLength(1)
    expect(readProvenBlock(nativeSuite.sha256, light.networkId, { ...document, height: 0 })).toBeUndefined()
    await expectProblem(await get('/v1/blocks/99999/receipts'), 404, 'block/unknown')
    await expectProblem(await get('/v1/blocks/latest/receipts'), 400, 'api/invalid-request')
  })
})

describe('GET /v1/blocks/:height', () => {
  it('returns the header, the certificate and the receipts of a final block', async () => {
    const { transaction, height } = await client.submit('logbook', 'append', entry('block'))
    const response = await get(`/v1/blocks/${height}`)
    expect(response.status).toBe(200)
    const block = (await response.json()) as Record<string, unknown>
    expect(block).toMatchObject({
      height,
      receipts: expect.arrayContaining([{ transaction, status: 'done', code: '' }]),
    })
    expect(block.hash).toMatch(/^[0-9a-f]{64}$/)
    expect(block.proof).toMatchObject({ certificate: { view: 0, signatures: expect.any(Array) } })
    const latest = (await (await get('/v1/blocks/latest')).json()) as { readonly height: number }
    expect(latest.height).toBeGreaterThanOrEqual(height)
  })

  it('returns 404 for height 0 and for a block that does not exist yet, and 400 for an invalid height', async () => {
    for (const height of ['999999999', '999999999999999']) {
      await expectProblem(await get(`/v1/blocks/${height}`), 404, 'block/unknown')
    }
    await expectProblem(await get('/v1/blocks/0'), 404, 'block/unknown')
    for (const height of ['first', '-1', '1.5', '1'.repeat(16), '0x1', '%20']) {
      await expectProblem(await get(`/v1/blocks/${height}`), 400, 'api/invalid-request')
    }
  })
})

describe('GET /v1/entries', () => {
  interface Entries {
    readonly height: number
    readonly entries: readonly { readonly key: string; readonly value: unknown }[]
  }
  const PREFIX = 'identity/organizations/'
  const list = async (query: string) => (await (await get(`/v1/entries?${query}`)).json()) as Entries

  it('lists keys with a prefix and their values, page by page', async () => {
    const { height, entries } = await list(`prefix=${PREFIX}`)
    expect(height).toEqual(expect.any(Number))
    expect(entries.map(({ key }) => key)).toEqual(['org0', 'org1', 'org2', 'org3'].map((id) => PREFIX + id))
    expect(entries[1]?.value).toMatchObject({ id: 'org1' })
    const second = await list(`prefix=${PREFIX}&limit=2&after=${PREFIX}org0`)
    expect(second.entries).toEqual(entries.slice(1, 3))
  })

  it('refuses a prefix that does not start with a contract name and a slash, and a limit above 100', async () => {
    for (const query of ['prefix=identity', 'prefix=/', '', `prefix=${PREFIX}&limit=101`]) {
      await expectProblem(await get(`/v1/entries?${query}`), 400, 'api/invalid-request')
    }
  })
})

describe('POST /v1/query/:contract/:query', () => {
  it('returns the query result and the block height at which it was read', async () => {
    const response = await post(`${url}/v1/query/identity/organization`, JSON.stringify({ id: 'org1' }))
    expect(response.status).toBe(200)
    expect(await response.json()).toMatchObject({ height: expect.any(Number), value: { id: 'org1' } })
  })

  it('explains a refusal with the title and remedy that the contract defines', async () => {
    const response = await post(`${url}/v1/query/privacy/key`, JSON.stringify({ key: 'nothing' }))
    expect(await response.json()).toMatchObject({ code: 'privacy/unknown-key', ...refusals['privacy/unknown-key'] })
  })

  it('returns the matching status and code for an unknown query, invalid arguments or a refusal', async () => {
    const query = (path: string, args: unknown) => post(`${url}/v1/query/${path}`, JSON.stringify(args))
    await expectProblem(await query('nothing/organization', {}), 422, 'runtime/unknown-contract')
    await expectProblem(await query('identity/nothing', {}), 422, 'runtime/unknown-query')
    await expectProblem(await query('identity/organization', { id: 1 }), 422, 'runtime/invalid-arguments')
    await expectProblem(await query('identity/organization', { id: 'nobody' }), 403, 'identity/unknown-organization')
    await expectProblem(await query(`${'x'.repeat(65)}/y`, {}), 400, 'api/invalid-request')
    for (const text of ['{"a":', '{"limit":1.00000000000000000001}', '{"limit":1,"limit":2}']) {
      await expectProblem(await post(`${url}/v1/query/identity/organizations`, text), 400, 'api/invalid-request')
    }
    const evil = '{"__proto__":{"limit":1}}'
    await expectProblem(await post(`${url}/v1/query/identity/organizations`, evil), 422, 'runtime/invalid-arguments')
  })
})

describe('the route', () => {
  it('GET /v1/genesis returns the document that receipts are verified with', async () => {
    const genesis = parseGenesis(await (await get('/v1/genesis')).text())
    expect(genesis).toEqual(network.genesis)
  })

  it('GET /v1/contracts lists the contracts, their methods and their refusal codes', async () => {
    const description = JSON.stringify(await (await get('/v1/contracts')).json())
    for (const word of ['logbook', 'append', 'logbook/hash-mismatch', 'identity', 'pki'])
      expect(description).toContain(word)
  })

  it('GET /v1/evidence returns an empty list when no replica misbehaved', async () => {
    expect(await (await get('/v1/evidence')).json()).toEqual({ evidence: [] })
  })

  it('GET /v1/status returns the state of the replica', async () => {
    expect(await (await get('/v1/status')).json()).toMatchObject({
      replica: 0,
      organization: 'org0',
      network: 'test',
      health: 'running',
      regency: expect.any(Number),
      finalized: expect.any(Number),
    })
  })

  it('GET /v1/status returns the round-trip times that the peers report', async () => {
    const claims = async () => {
      const { peers } = (await (await get('/v1/status')).json()) as {
        readonly peers: readonly { readonly replica: number; readonly roundTrips?: readonly object[] }[]
      }
      return peers.find(({ replica }) => replica === 1)?.roundTrips
    }
    const measured = [0, 2, 3].map((replica) => ({ replica, ms: expect.any(Number) }))
    await expect.poll(claims, { timeout: 110_000 }).toEqual(expect.arrayContaining(measured))
  })

  it('GET /v1/health returns 200 while a quorum is connected, and 503 otherwise', async () => {
    const other = await InProcessNetwork.start(4)
    try {
      const health = `${await other.serve(0)}/v1/health`
      const answer = async () => {
        const response = await fetch(health)
        return [response.status, await response.json()]
      }
      // The peers are connected before their first status has arrived.
      await expect.poll(answer, { timeout: 110_000 }).toMatchObject([200, { healthy: true, needed: 2 }])
      await other.stop(2)
      await expect.poll(answer, { timeout: 110_000 }).toMatchObject([200, { healthy: true, connected: 2 }])
      const clientOfOther = new EtalonClient({
        genesis: other.genesis,
        urls: [await other.serve(0)],
        identity: other.identity(0),
        suite: nativeSuite,
      })
      const { height } = await clientOfOther.submit('logbook', 'append', entry('without replica 2'))
      // The vote of a peer may arrive after the certificate.
      const accepts = () =>
        other
          .get(0)
          .replica.peers()
          .map((peer) => peer.accepted >= height)
      await expect.poll(accepts, { timeout: 110_000 }).toEqual([true, false, true])
      await other.stop(3)
      await expect.poll(answer, { timeout: 110_000 }).toMatchObject([503, { healthy: false, connected: 1 }])
    } finally {
      await other.close()
    }
  })

  it('GET /metrics returns valid Prometheus text that counts the submitted transactions', async () => {
    await client.submit('logbook', 'append', entry('counted'))
    await post(`${url}/v1/transactions`, Uint8Array.of(255))
    const response = await get('/metrics')
    expect(response.headers.get('content-type')).toMatch(/^text\/plain/)
    const values = parseMetrics(await response.text())
    expect(values.get('etalon_finalized_height')).toBeGreaterThan(0)
    expect(values.get('etalon_running')).toBe(1)
    expect(values.get('etalon_connected_peers')).toBe(3)
    expect(values.get('etalon_transactions_total')).toBeGreaterThan(0)
    expect(values.get('etalon_refused_total{kind="transaction/malformed"}')).toBeGreaterThan(0)
    expect(values.get('etalon_submission_seconds_count{outcome="final"}')).toBeGreaterThan(0)
    expect(values.get('etalon_consensus_key_since_seconds')).toBe(network.genesis.createdMs / 1_000)
    expect(values.get('etalon_peer_accepted_height{replica="1",organization="org1"}')).toBeGreaterThanOrEqual(0)
    expect(values.get('etalon_peer_connected{replica="1",organization="org1"}')).toBe(1)
  })
})

/** Parses the text format of Prometheus strictly: each line is a comment or a sample. */
function parseMetrics(text: string): Map<string, number> {
  const values = new Map<string, number>()
  for (const line of text.split('\n')) {
    if (line === '' || /^# (HELP|TYPE) /.test(line)) continue
    const match = /^([a-zA-Z_:][a-zA-Z0-9_:]*(?:\{[^}]*\})?) (\S+)$/.exec(line)
    if (match === null) expect.fail(`not a sample: ${line}`)
    const value = Number(match[2]?.replace('Inf', 'Infinity'))
    expect(value, line).not.toBeNaN()
    values.set(match[1] ?? '', value)
  }
  return values
}

describe('the API', () => {
  it('lists its other HTTP routes in GET /openapi.json, each with a summary', async () => {
    const document = (await (await get('/openapi.json')).json()) as {
      readonly openapi: string
      readonly paths: Record<string, Record<string, { readonly summary?: string }>>
    }
    expect(document.openapi).toMatch(/^3\.1/)
    const listed = Object.entries(document.paths).flatMap(([path, methods]) =>
      Object.entries(methods).map(([method, { summary }]) => {
        expect(summary, path).toMatch(/\S/)
        return `${method.toUpperCase()} ${path}`
      }),
    )
    expect(listed.sort()).toEqual(ROUTES)
  })

  it('answers invalid requests with statuses and error codes that its OpenAPI document lists', async () => {
    const { paths } = (await (await get('/openapi.json')).json()) as {
      readonly paths: Record<
        string,
        Record<string, { readonly responses: Record<string, { readonly description: string }> }>
      >
    }
    const documented = (method: string, path: string, status: number) =>
      paths[path]?.[method]?.responses[status]?.description ?? ''
    const answers: readonly (readonly [string, string, Promise<Response>])[] = [
      ['get', '/v1/blocks/{height}', get('/v1/blocks/999')],
      ['get', '/v1/blocks/{height}', get('/v1/blocks/x')],
      ['get', '/v1/transactions/{id}', get(`/v1/transactions/${'0'.repeat(64)}`)],
      ['post', '/v1/transactions', post(`${url}/v1/transactions`, Uint8Array.of(255))],
      ['post', '/v1/transactions', post(`${url}/v1/transactions`, new Uint8Array(100_000))],
      ['post', '/v1/transactions', post(`${url}/v1/transactions`, '{}', { authorization: 'Bearer x' })],
    ]
    for (const [method, path, answer] of answers) {
      const { status, code } = (await (await answer).json()) as { readonly status: number; readonly code: string }
      expect(documented(method, path, status)).toContain(code)
    }
  })

  it('answers unknown paths, malformed paths and wrong methods with a problem document', async () => {
    for (const path of ['/nothing', '/v1', '/v1/nothing', '/v2/status', '/v1/channel']) {
      await expectProblem(await get(path), 404, 'api/not-found')
    }
    const deleted = await fetch(`${url}/v1/transactions`, { method: 'DELETE' })
    expect(deleted.headers.get('allow')).toBe('POST')
    await expectProblem(deleted, 405, 'api/wrong-method')
    // The path also matches `/v1/transactions/:id`.
    const batch = await get('/v1/transactions/batch')
    expect(batch.headers.get('allow')).toBe('POST')
    await expectProblem(batch, 405, 'api/wrong-method')
    await expectProblem(await fetch(`${url}/v1/status`, { method: 'QUERY' }), 405, 'api/wrong-method')
    await expectProblem(await get('/v1/blocks/%zz'), 400, 'api/invalid-request')
    await expectProblem(await get('/v1/%'), 400, 'api/invalid-request')
  })
})
