import { subscribe, unsubscribe } from 'node:diagnostics_channel'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { FastifyInstance } from 'fastify'
import Schema from 'typebox/schema'
import { afterAll, afterEach, beforeAll, describe, expect, it, vi } from 'vitest'
import { toBase64, utf8 } from '../../../../src/base/bytes.ts'
import { defineLog } from '../../../../src/contracts/index.ts'
import { EtalonClient } from '../../../../src/entries/client.ts'
import { type Network, type Node, startNetwork } from '../../../../src/index.ts'
import { Replica } from '../../../../src/replica/index.ts'
import { inProcess } from '../../../cli/support.ts'
import { blockEvents, signedRead } from '../../../support/http.ts'
import { silent } from '../../../support/in-process.ts'
import { wasiProgram } from '../../../support/wasi-program.ts'

/**
 * Validates real responses against the served OpenAPI document. The tests build on each other. Attestations start the
 * bundled program host, so run this file with `npm test -- FILE`.
 */

interface Operation {
  readonly responses: Record<
    string,
    { readonly description: string; readonly content?: Record<string, { schema: object }> }
  >
}
interface Document {
  readonly paths: Record<string, Record<string, Operation>>
  readonly components: { readonly schemas: Record<string, object> }
}

const orders = defineLog({ name: 'orders' })
const PATIENT = { timeout: 60_000 }
const ENTRY = { category: 'test', subject: 'api', payload: 'hello' }
const JSON_TYPE = { 'content-type': 'application/json' }
const BINARY = { 'content-type': 'application/octet-stream' }

/** The routes of the server, such as `GET /v1/blocks/{height}`, apart from the dashboard's files. */
const served = new Set<string>()
/** The routes and statuses of the responses that were validated. */
const seen = new Set<string>()
let network: Network
let voter: Node
let observer: Node
let document: Document

/** The document allows later additions, but this release must send no field or value that it does not describe. */
const strict = (schema: object): object =>
  JSON.parse(
    JSON.stringify(schema)
      .replaceAll('"additionalProperties":true', '"additionalProperties":false')
      .replaceAll('"x-extensible-enum"', '"enum"'),
  )
const errorsOf = (schema: object, value: unknown) =>
  Schema.Errors(strict({ ...schema, components: document.components }), value)[1]

function routeOf(method: string, pathname: string): readonly [string, Operation] {
  const matches = (path: string) =>
    new RegExp(`^${path.replace('{key}', '.+').replace(/{\w+}/g, '[^/]+')}$`).test(pathname)
  for (const [path, methods] of Object.entries(document.paths)) {
    const operation = methods[method.toLowerCase()]
    if (operation !== undefined && matches(path)) return [`${method} ${path}`, operation]
  }
  throw new Error(`${method} ${pathname} is not documented`)
}

/** Fetches like `fetch`, and validates the response. */
async function validated(url: string, init: RequestInit = {}): Promise<Response> {
  const [route, { responses }] = routeOf(init.method ?? 'GET', new URL(url).pathname)
  const response = await fetch(url, init)
  const text = await response.clone().text()
  const name = `${route} ${response.status}`
  const described = responses[response.status]
  expect(described, `${name} is documented: ${text}`).toBeDefined()
  const type = response.headers.get('content-type')?.split(';')[0] ?? ''
  if (text !== '') {
    const body = type.endsWith('json') ? JSON.parse(text) : text
    expect(errorsOf(described?.content?.[type]?.schema ?? { not: {} }, body), name).toEqual([])
    if (type === 'application/problem+json' && response.status !== 502)
      expect(described?.description, name).toContain(body.code)
  }
  seen.add(name)
  return response
}

async function call(node: Node, path: string, status = 200, init: RequestInit = {}) {
  const response = await validated(`${node.url}${path}`, init)
  const text = await response.text()
  expect(response.status, `${path}: ${text}`).toBe(status)
  return text.startsWith('{') ? JSON.parse(text) : text
}
const post = (node: Node, path: string, status: number, body: object, headers = {}) =>
  call(node, path, status, {
    method: 'POST',
    headers: { ...(body instanceof Uint8Array ? BINARY : JSON_TYPE), ...headers },
    body: body instanceof Uint8Array ? Buffer.from(body) : JSON.stringify(body),
  })

const clientOf = (organization: string, send: typeof validated = fetch) =>
  new EtalonClient({
    genesis: network.genesis,
    urls: [voter.url],
    identity: network.adminKey(organization),
    fetch: send as typeof fetch,
    timeoutMs: 200_000,
  })

async function command(organization: string, ...args: readonly string[]): Promise<void> {
  const { folder } = network
  const access = ['--url', voter.url, '--genesis', join(folder, 'genesis.json')]
  const { exit, stderr } = await inProcess(...args, ...access, '--key', join(folder, organization, 'admin.key.json'))
  expect(exit, stderr).toBe(0)
}

beforeAll(async () => {
  const watch = (message: unknown): void =>
    void (message as { fastify: FastifyInstance }).fastify.addHook('onRoute', ({ method, url, schema }) => {
      const isPage = schema?.hide === true && !url.startsWith('/v1/')
      if (method !== 'HEAD' && !isPage)
        served.add(`${method} ${url.replace(/:(\w+)/g, '{$1}').replace('/*', '/{key}')}`)
    })
  subscribe('fastify.initialization', watch)
  const config = { attestation: { timeMsMax: 300_000 }, snapshotEveryBlocks: 4 }
  network = await startNetwork({ replicas: 1, observers: 1, contracts: [orders], config, logger: silent }).finally(() =>
    unsubscribe('fastify.initialization', watch),
  )
  voter = network.nodes[0]
  observer = network.observers[0] as Node
  document = await (await fetch(`${voter.url}/openapi.json`)).json()
})
afterEach(() => void vi.restoreAllMocks())
afterAll(() => network?.stop())

describe('the OpenAPI document', () => {
  it('describes submissions and their errors', async () => {
    const encode = async (payload: string) =>
      (await clientOf('nmi').encode('logbook', 'append', { ...ENTRY, payload })).bytes
    for (const node of [voter, observer]) {
      expect((await post(node, '/v1/transactions', 200, await encode(node.url))).events).not.toEqual([])
      await post(node, '/v1/transactions', 400, Uint8Array.of(255))
      const transactions = [toBase64(await encode('batch')), toBase64(Uint8Array.of(255)), '?']
      await post(node, '/v1/transactions/batch', 200, { transactions })
      await post(node, '/v1/transactions/batch', 400, {})
    }
    await post(voter, '/v1/transactions', 413, new Uint8Array(100_000))
    const refused = await clientOf('nmi').encode('logbook', 'append', {})
    await post(voter, '/v1/transactions', 422, refused.bytes)
    await post(observer, '/v1/transactions', 502, refused.bytes)

    const token = { authorization: `Bearer ${readFileSync(join(network.folder, 'nmi/client.token'), 'utf8').trim()}` }
    await post(voter, '/v1/calls/logbook/append', 200, ENTRY, token)
    await post(voter, '/v1/calls/logbook/append?wait=accepted', 202, ENTRY, token)
    await post(voter, '/v1/calls/logbook/append', 401, ENTRY)
    await post(voter, '/v1/calls/logbook/append', 422, {}, token)
    await post(voter, '/v1/calls/logbook/nothing', 422, {}, token)
    await post(voter, '/v1/calls/governance/vote', 422, { proposal: 0, approve: true }, token)
  })

  it('describes the replies of services', async () => {
    const log = clientOf('utility', validated).log(orders)
    await expect(log.invoke(utf8('early'))).rejects.toMatchObject({ reportedCodes: ['reply/no-service'] })
    const service = voter.replicate(orders, {
      apply: ({ commands }) => commands.map(({ bytes }) => (bytes.length > 0 ? bytes : null)),
      query: (request) => request,
    })
    expect(await log.query(Uint8Array.of(2))).toEqual(Uint8Array.of(2))
    expect(await log.invoke(Uint8Array.of(1))).toEqual(Uint8Array.of(1))
    await expect(log.invoke(new Uint8Array())).rejects.toMatchObject({ reportedCodes: ['reply/unusable'] })
    await service.stop()
  })

  it('describes attestations', async () => {
    const fileWith = (name: string, content: string | Uint8Array): string => {
      writeFileSync(join(network.folder, name), content)
      return join(network.folder, name)
    }
    const code = ['--code', fileWith('volume.wasm', wasiProgram())]
    const terms = [
      '--certificate',
      'X',
      '--source',
      fileWith('source.tar', 'sources'),
      '--vector',
      fileWith('v', '123'),
    ]
    await command('maker', 'measure', 'propose', 'volume', '1.0.0', '{}', ...code, ...terms)
    await command('notified', 'measure', 'approve', 'volume', '1.0.0', ...code)
    await command('utility', 'measure', 'register', 'tank', 'volume')
    await clientOf('utility', validated).measure({ system: 'tank', version: '1.0.0', rawData: utf8('123') })
    await post(voter, `/v1/attestations/tank/1.0.0?replica=0&inputHash=${'0'.repeat(64)}`, 401, new Uint8Array(32))
  })

  it('describes reads on a voter and on an observer, after a view change', async () => {
    await command('nmi', 'org', 'propose', 'parameters', 'governance', '{"dailyBytesMax":100000000}')
    await command('nmi', 'org', 'vote', '1', '--approve')
    await command('nmi', 'org', 'propose', 'bounds', '--transactions-max', '600')
    await command('nmi', 'org', 'vote', '2', '--approve')
    const append = () => clientOf('nmi').submit('logbook', 'append', ENTRY)
    await vi.waitFor(async () => expect((await append()).proven.views).toHaveLength(1), PATIENT)
    const recorded = await clientOf('nmi').submit('logbook', 'record', ENTRY)
    const chain = `?event=logbook%2F&field=subject&value=${ENTRY.subject}&place=inSubject`
    const { transaction, height } = await append()
    for (const node of [voter, observer]) {
      for (const path of [`/v1/transactions/${transaction}`, `/v1/blocks/${height}/receipts`, `/v1/blocks/${height}`]) {
        const { headers } = await validated(`${node.url}${path}?minHeight=${height}`)
        await call(node, path, 304, { headers: { 'if-none-match': headers.get('etag') ?? '' } })
      }
      await call(node, `/v1/chains/${recorded.transaction}${chain}`)
      await call(node, `/v1/blocks/1/receipts?following=3`)
      await call(node, '/v1/blocks/latest')
      await call(node, '/v1/blocks/99999', 404)
      await call(node, '/v1/blocks/x/receipts', 400)
      await call(node, `/v1/transactions/${'0'.repeat(64)}`, 404)
      const { entries } = await call(node, '/v1/entries?prefix=identity/')
      await call(node, `/v1/state/${entries[0].key}`)
      for (let n = 0; n < 8; n++) await call(node, `/v1/state/identity/absent-${n}`)
      await post(node, '/v1/query/governance/view', 200, { id: 0 })
      await post(node, '/v1/query/governance/view', 422, { id: 'x' })
      await post(node, '/v1/query/nothing/view', 422, {})
      expect((await call(node, '/v1/views')).links).toHaveLength(1)
      for (const path of ['/v1/contracts', '/v1/genesis', '/metrics']) await call(node, path)
      const [event] = await blockEvents(`${node.url}/v1/events?from=${height}`, ({ length }) => length > 0)
      expect(errorsOf({ $ref: '#/components/schemas/BlockEvent' }, event?.data)).toEqual([])
      seen.add('GET /v1/events 200')
      await call(node, '/v1/events?from=x', 400)
    }
    const content = `/v1/transactions/${transaction}/content`
    await call(voter, content, 200, {
      headers: await signedRead(network.genesis, network.adminKey('nmi').signer, content),
    })
    await call(voter, content, 401)
  })

  it('describes the status and health responses of a healthy network', async () => {
    for (const node of [voter, observer]) {
      await vi.waitFor(async () => expect((await fetch(`${node.url}/v1/ready`)).ok).toBe(true), PATIENT)
      for (const path of ['/v1/health', '/v1/live', '/v1/ready']) await validated(`${node.url}${path}`)
      expect(await call(node, '/v1/status')).toMatchObject({ budget: {}, added: {} })
    }
    await vi.waitFor(async () => expect((await call(voter, '/v1/snapshots')).snapshots).not.toEqual([]), PATIENT)
  })

  it('describes the responses that report evidence or a halted replica', async () => {
    const messages = [utf8('yes'), utf8('no')]
    vi.spyOn(Replica.prototype, 'evidence').mockReturnValue([{ replica: 0, reason: 'equivocation', messages }])
    expect((await call(voter, '/v1/evidence')).evidence).toHaveLength(1)
    const { status } = Replica.prototype
    vi.spyOn(Replica.prototype, 'status').mockImplementation(function (this: Replica) {
      return { ...status.call(this), health: 'halted', problem: 'the disk failed' }
    })
    for (const path of ['/v1/health', '/v1/live', '/v1/ready']) await call(voter, path, 503)
  })

  it('describes the responses of an observer whose voter has stopped', async () => {
    await voter.stop()
    await vi.waitFor(() => expect(observer.replica.status().quorum).toBe('forming'), PATIENT)
    expect(await call(observer, '/v1/status')).toMatchObject({ stale: expect.any(String), silentMembers: [{}] })
    for (const path of ['/v1/health', '/v1/ready']) await call(observer, path, 503)
  })

  it('is covered by the preceding tests, which validate a 200 response from every route', () => {
    expect(served.size).toBeGreaterThan(20)
    expect([...served].filter((route) => !seen.has(`${route} 200`))).toEqual([])
  })

  it('describes the body of every POST route, and uses a $ref for the schema of every JSON response', () => {
    for (const [path, methods] of Object.entries(document.paths)) {
      if (methods.post !== undefined) expect(methods.post, path).toHaveProperty('requestBody.content')
      const responses = Object.values(methods).flatMap((it) => Object.values(it.responses))
      for (const { schema } of responses.flatMap(({ content }) => content?.['application/json'] ?? []))
        expect(Object.keys(schema), path).toEqual(['$ref'])
    }
  })

  it('permits unknown fields, so that later releases can add some', async () => {
    const schema = document.components.schemas.NodeStatus ?? {}
    const status = await call(observer, '/v1/status')
    for (const addition of [{ later: 1 }, { scrub: { ...status.scrub, later: 1 } }, { quorum: 'later' }]) {
      expect(Schema.Check(schema, { ...status, ...addition })).toBe(true)
      expect(errorsOf(schema, { ...status, ...addition })).not.toEqual([])
    }
    expect(JSON.stringify(document)).not.toContain('"additionalProperties":false')
  })
})
