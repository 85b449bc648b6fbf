import { afterAll, beforeAll, expect, it } from 'vitest'
import { nativeSuite } from '../../../src/base/crypto/native.ts'
import { LightClient } from '../../../src/entries/client.ts'
import { expectProblem, post } from '../../support/http.ts'
import { InProcessNetwork, TEST_TOKEN } from '../../support/in-process.ts'

let network: InProcessNetwork
let url: string
let light: LightClient

beforeAll(async () => {
  network = await InProcessNetwork.start(4)
  url = await network.serve(0)
  light = new LightClient(network.genesis, nativeSuite)
})

afterAll(() => network.close())

const AUTHORIZATION = { authorization: `Bearer ${TEST_TOKEN}` }
const entry = (payload: string) => JSON.stringify({ category: 'test', subject: 'curl', payload })
const append = (payload: string, query = '', headers: Record<string, string> = {}): Promise<Response> =>
  post(`${url}/v1/calls/logbook/append${query}`, entry(payload), { ...AUTHORIZATION, ...headers })

/** Submits and returns the verified receipt. */
async function receiptOf(response: Promise<Response>) {
  const answer = await response
  const text = await answer.text()
  expect(answer.status, text).toBe(200)
  const read = light.readReceipt(text)
  if (!('proven' in read)) throw new Error(read.problem)
  return read.proven.receipt
}

it('POST /v1/calls executes a call that was sent as JSON, and returns a receipt that can be verified', async () => {
  const receipt = await receiptOf(append('hello'))
  expect(receipt).toMatchObject({ status: 'done' })
  const [event] = receipt.events
  expect(event?.name).toBe('logbook/appended')
})

it('POST /v1/calls executes requests with the same Idempotency-Key once, and requests without a key every time', async () => {
  const { timeMs } = network.get(0).replica.status()
  const query = `?validUntil=${timeMs + 40_000}`
  const again = () => receiptOf(append('once', query, { 'idempotency-key': 'reading 17' }))
  const [first, second] = [await again(), await again()]
  expect(second.transaction).toBe(first.transaction)
  const other = await receiptOf(append('once', query, { 'idempotency-key': 'reading 18' }))
  const [without, anew] = [await receiptOf(append('once')), await receiptOf(append('once'))]
  expect(new Set([first, other, without, anew].map(({ transaction }) => transaction)).size).toBe(4)
})

it('POST /v1/calls?wait=accepted returns 202 with the transaction id, and the receipt can be fetched later', async () => {
  const response = await append('later', '?wait=accepted')
  expect(response.status).toBe(202)
  const { transaction, validUntil } = (await response.json()) as { transaction: string; validUntil: number }
  expect(validUntil).toBeGreaterThan(network.get(0).replica.status().timeMs)
  const read = async () => (await fetch(`${url}/v1/transactions/${transaction}`)).status
  await expect.poll(read, { timeout: 200_000 }).toBe(200)
})

it('POST /v1/calls refuses invalid or expired calls, and refuses a missing token or an unknown contract even with wait=accepted', async () => {
  const call = (path: string, body: string, headers = AUTHORIZATION) => post(`${url}/v1/calls/${path}`, body, headers)
  for (const wait of ['', '?wait=accepted']) {
    await expectProblem(await post(`${url}/v1/calls/logbook/append${wait}`, entry('x')), 401, 'api/unauthorized')
    await expectProblem(await call(`nothing/append${wait}`, '{}'), 422, 'runtime/unknown-contract')
  }
  await expectProblem(await append('x', '', { 'idempotency-key': 'a' }), 400, 'api/invalid-request')
  await expectProblem(await append('x', '?validUntil=1'), 422, 'transaction/expired')
  await expectProblem(await call('logbook/append', '{"category": 1e400}'), 400, 'api/invalid-request')
})

it.each([{}, { 'idempotency-key': 'card' }])(
  'POST /v1/calls publishes a card only if asked to, with the headers %j',
  async (headers) => {
    const record = 'OCMF|{"ID":"04A1A1A1A1"}|{"SD":"00"}'
    const query = `?validUntil=${network.get(0).replica.status().timeMs + 40_000}`
    for (const more of ['', '&wait=accepted', '&publishPersonalData=false']) {
      const response = await append(record, query + more, headers)
      const text = await response.text()
      expect([response.status, JSON.parse(text)]).toMatchObject([
        422,
        { code: 'cli/personal-data', remedy: expect.stringContaining('?publishPersonalData=true') },
      ])
      expect(text).not.toContain('04A1')
    }
    expect(await receiptOf(append(record, `${query}&publishPersonalData=true`, headers))).toMatchObject({
      status: 'done',
    })
  },
)
