import { afterAll, afterEach, beforeAll, expect, it, onTestFinished, vi } from 'vitest'
import { EtalonClient } from '../../../src/entries/client.ts'
import { expectProblem, post } from '../../support/http.ts'
import { RealNetwork } from '../../support/real-network.ts'
import { seemingIdle } from '../../support/seeming-idle.ts'

const PUBLIC = 'pki/instruments/nmi::public'

let network: RealNetwork
let url: string

async function enter(name: string, isPublic: boolean, at = network): Promise<void> {
  const args = { instrument: `nmi::${name}`, type: 'scale', public: isPublic }
  const { code, height } = await at.client(0, 0).submit('pki', 'enter', args)
  expect(code).toBe('')
  await at.client(0, 0).state(PUBLIC, { minHeight: height })
}

const get = (path: string, init?: RequestInit) => fetch(`${url}/v1/${path}`, init)
const refused = async (response: Promise<Response>) => expectProblem(await response, 401, 'api/unauthorized')

const idle = () => seemingIdle(network.node(0))

beforeAll(async () => {
  network = await RealNetwork.start(1, { api: { reads: 'members', publicInstruments: true } })
  url = network.node(0).url
  await enter('public', true)
  await enter('private', false)
})
afterEach(() => vi.restoreAllMocks())
afterAll(() => network.close())

it('a client without credentials verifies a public instrument, which is never cached', async () => {
  const { value } = await new EtalonClient({ genesis: network.genesis, urls: [url] }).state(PUBLIC)
  expect(value).toMatchObject({ instrument: 'nmi::public' })
  expect((await get(`state/${PUBLIC}`)).headers.get('cache-control')).toBe('no-store')
})

it('public instruments stay closed unless the replica opts in', async () => {
  const closed = await RealNetwork.start(1, { api: { reads: 'members' } })
  onTestFinished(() => closed.close())
  await enter('public', true, closed)
  await refused(fetch(`${closed.node(0).url}/v1/state/${PUBLIC}`))
})

it('a private and a missing instrument get the same response, and cause no block', async () => {
  const { requestBlock } = idle()
  const answerTo = async (name: string) => {
    const response = await get(`state/pki/instruments/nmi::${name}?recent=true`)
    return [response.status, [...response.headers].filter(([it]) => !/date|ratelimit/.test(it)), await response.text()]
  }
  const missing = await answerTo('missing')
  expect(missing[0]).toBe(401)
  expect(await answerTo('private')).toEqual(missing)
  expect(requestBlock).not.toHaveBeenCalled()
})

it('nothing else opens', async () => {
  const paths = [
    ...['state/identity/organizations/nmi', 'state/pki/instruments/', 'state/pki/records/nmi::public'],
    ...[`state/${PUBLIC}/`, `state/${PUBLIC}%2F..%2Fnmi::private`, `state/${PUBLIC}%00`],
    ...[
      `state/pki/instruments/nmi::private?*=${PUBLIC}`,
      `state/${PUBLIC}?minHeight=99`,
      `state/${PUBLIC}?settled=true`,
    ],
    ...[`entries?prefix=${PUBLIC}`, 'blocks/latest', 'blocks/1/receipts', 'events', 'evidence'],
  ]
  for (const path of paths) await refused(get(path))
  await refused(get(`state/${PUBLIC}`, { headers: { authorization: 'Bearer wrong' } }))
  await refused(post(`${url}/v1/query/pki/legalStatus`, JSON.stringify({ instrument: 'nmi::public', timeMs: 1 })))
})

it('readers of an idle network share one new block, and get no other while that is recent', async () => {
  const { height, requestBlock } = idle()
  const read = async () => ((await (await get(`state/${PUBLIC}?recent=true`)).json()) as { height: number }).height
  expect(await Promise.all([read(), read(), read()])).toEqual(Array(3).fill(height + 1))
  expect(await read()).toBe(height + 1)
  expect(requestBlock).toHaveBeenCalledOnce()
})

it('an instrument that becomes private while a read waits is not served', async () => {
  await enter('changing', true)
  const { bytes } = await network.client(0, 0).encode('pki', 'enter', { instrument: 'nmi::changing', type: 'scale' })
  const { requestBlock } = idle()
  requestBlock.mockImplementation(() => void post(`${url}/v1/transactions`, bytes))
  await refused(get('state/pki/instruments/nmi::changing?recent=true'))
  expect(requestBlock).toHaveBeenCalledOnce()
})

it('anyone may allow old state, as the dashboard does, but nobody may wait for a height', async () => {
  expect((await get(`state/${PUBLIC}?allowStale=true`)).status).toBe(200)
  await refused(get(`state/${PUBLIC}?allowStale=true&minHeight=1`))
})
