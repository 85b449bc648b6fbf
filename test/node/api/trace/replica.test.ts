import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest'
import { WebSocket } from 'ws'
import { toBase64 } from '../../../../src/base/bytes.ts'
import type { ClientSigner } from '../../../../src/entries/client.ts'
import { type ApiOptions, createApi } from '../../../../src/node/api/index.ts'
import { encodeChannelRequest } from '../../../../src/protocol/codec/channel.ts'
import { temporaryFolder } from '../../../cli/support.ts'
import { post, signedRead } from '../../../support/http.ts'
import { InProcessNetwork, testSigner } from '../../../support/in-process.ts'
import { jsonLines, recordingLogger } from './support.ts'

const at = temporaryFolder()
const ENTRY = { category: 'note', subject: 'flat-7', payload: 'flat-7' }
const bearer = (token: string) => ({ authorization: `Bearer ${token}` })
let network: InProcessNetwork

beforeAll(async () => {
  network = await InProcessNetwork.start(1)
  await network.append(0, 'first')
})
afterAll(() => network.close())

async function serve(options: Partial<ApiOptions> = {}) {
  const { replica, ledger, runtime } = network.get(0)
  const { logger, log } = recordingLogger()
  const tokens = new Map([['secret', { client: 'monitor', allow: [] }]])
  const modules = { replica, context: replica.context, ledger, runtime, logger, counters: () => [] }
  const api = await createApi(
    { host: '127.0.0.1', port: 0, ...options },
    { ...modules, authenticate: (token) => tokens.get(token) },
  )
  onTestFinished(() => api.close())
  const get = async (path: string, headers: Record<string, string> = {}) =>
    (await fetch(api.url + path, { headers })).text()
  const counts = async () => {
    const samples = (await get('/metrics')).matchAll(
      /^etalon_credentials_(?:refused_total\{code="(.*)"\}|missing_total) (\d+)/gm,
    )
    return Object.fromEntries([...samples].map(([, code = 'missing', count]) => [code, Number(count)]))
  }
  const channel = (headers: Record<string, string>) => new WebSocket(`${api.url}/v1/channel`, { headers })
  return { ...api, log, tokens, get, counts, channel }
}

const signerOf = (): ClientSigner => (network.identity(0) as { signer: ClientSigner }).signer
const ofStranger = async () =>
  (await network.encode({ organization: 'org0', signer: testSigner('stranger') }, 'logbook', 'append', ENTRY)).bytes

it('a replica counts each refused credential once, by its code, on every way in', async () => {
  const { url, get, counts, channel, tokens } = await serve()
  const before = await counts()
  expect(before).toMatchObject({ 'api/unauthorized': 0, 'transaction/bad-signature': 0, 'identity/unknown-key': 0 })

  await get('/v1/blocks/1')
  await get('/v1/blocks/1', bearer('wrong'))
  await get('/v1/blocks/1', await signedRead(network.genesis, signerOf(), '/v1/blocks/2'))
  await get('/v1/blocks/999', bearer('secret'))
  await post(`${url}/v1/calls/logbook/append`, JSON.stringify(ENTRY), bearer('secret'))
  const transaction = await ofStranger()
  await post(`${url}/v1/transactions`, transaction)
  const genuine = await network.encode(network.identity(0), 'logbook', 'append', ENTRY)
  const altered = Buffer.from(Buffer.from(genuine.bytes).toString('latin1').replace('flat-7', 'flat-8'), 'latin1')
  await post(`${url}/v1/transactions/batch`, JSON.stringify({ transactions: [transaction, altered].map(toBase64) }))

  await once(channel(bearer('wrong')), 'error')
  const socket = channel(bearer('secret'))
  await once(socket, 'open')
  const request = encodeChannelRequest([{ ref: 1, transaction }])
  socket.send(request)
  await once(socket, 'message')
  tokens.clear()
  socket.send(request)
  await once(socket, 'close')

  const after = await counts()
  expect(after).toMatchObject({ 'api/unauthorized': 5, missing: 1, 'transaction/bad-signature': 1 })
  expect(after).toMatchObject({ 'identity/unknown-key': 3, 'identity/not-authorized': 1 })
})

it("a replica logs refusals by the client's address behind a trusted proxy, and never other text", async () => {
  const { get, log, close } = await serve({ trustedProxies: ['127.0.0.1'] })
  for (const address of ['192.0.2.7', '192.0.2.7', '192.0.2.7', 'any text'])
    await get('/v1/blocks/1', { ...bearer('wrong'), 'x-forwarded-for': address })
  await close()
  expect(log).toMatchObject([
    { level: 'warn', address: '192.0.2.7', count: 1 },
    { level: 'warn', address: 'unknown', count: 1 },
    { level: 'warn', address: '192.0.2.7', count: 3, codes: 'api/unauthorized=3' },
  ])
})

it('a replica logs who exports records', async () => {
  const { get, log } = await serve()
  const path = '/v1/blocks/1/receipts'
  await get(path, { ...bearer('secret'), 'x-forwarded-for': '192.0.2.7' })
  await get(path, await signedRead(network.genesis, signerOf(), path))
  await get('/v1/blocks/1', bearer('secret'))
  const line = { message: 'exported records', address: '127.0.0.1', routes: '/v1/blocks/:height/receipts=1' }
  expect(log).toMatchObject([
    { ...line, caller: 'token:monitor' },
    { ...line, caller: 'org0/client' },
  ])
})

it('the access log has one line per request, with a verified caller, and without tokens, paths or bodies', async () => {
  const { url, get, channel, close } = await serve({ accessLog: at('access.log') })
  await get('/v1/state/flat-7?access_token=secret', bearer('secret'))
  await get('/v1/blocks/1', await signedRead(network.genesis, signerOf(), '/v1/blocks/1'))
  await get('/v1/blocks/1', await signedRead(network.genesis, signerOf(), '/v1/blocks/2'))
  await get('/secret/flat-7', bearer('secret'))
  await get('/v1/state/flat-7%zz')
  await post(`${url}/v1/transactions`, (await network.encode(network.identity(0), 'logbook', 'append', ENTRY)).bytes)
  await once(channel(bearer('secret')), 'open')
  await close()

  const lines = jsonLines(at('access.log'))
  expect(lines.map(({ caller, method, route, status }) => [caller, method, route, status])).toEqual([
    ['token:monitor', 'GET', '/v1/state/*', 200],
    ['org0/client', 'GET', '/v1/blocks/:height', 200],
    [null, 'GET', '/v1/blocks/:height', 401],
    ['token:monitor', 'GET', null, 404],
    [null, 'GET', null, 400],
    ['org0/client', 'POST', '/v1/transactions', 200],
    ['token:monitor', 'GET', '/v1/channel', 101],
  ])
  for (const line of lines)
    expect(line).toMatchObject({
      time: expect.stringMatching(/Z$/),
      address: '127.0.0.1',
      durationMs: expect.any(Number),
    })
  expect(readFileSync(at('access.log'), 'utf8')).not.toMatch(/secret|flat-7/)
})
