import { createHash } from 'node:crypto'
import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { nativeSuite } from '../../../src/base/crypto/native.ts'
import { EtalonClient, encodeCall, LightClient } from '../../../src/entries/client.ts'
import { encodeVouched } from '../../../src/node/api/retries/keyed-calls.ts'
import { post } from '../../support/http.ts'
import { InProcessNetwork, PATIENT, TEST_CLIENT, TEST_TOKEN, until } from '../../support/in-process.ts'
import { sleepMachine } from '../../support/machine-sleep.ts'

const WINDOW_MS = 600_000
const FIRST = '{"subject":"scale","payload":"80 EUR","category":"fee"}'
const REORDERED = '{ "payload": "80 EUR", "category": "fee", "subject": "scale" }'

let network: InProcessNetwork
let url: string
let validUntil: number

beforeEach(async () => {
  network = await InProcessNetwork.start(4, PATIENT)
  url = await network.serve(0)
  validUntil = Date.now() + WINDOW_MS / 2
})
afterEach(async () => {
  await network.close()
  vi.restoreAllMocks()
})

async function pay(body: string, { key = 'fee-9', wait = 'final' } = {}) {
  const headers = { authorization: `Bearer ${TEST_TOKEN}`, 'idempotency-key': key }
  const response = await post(`${url}/v1/calls/logbook/append?validUntil=${validUntil}&wait=${wait}`, body, headers)
  if (response.status !== 200) return await response.json()
  return new LightClient(network.genesis, nativeSuite).readReceipt(await response.text()).proven.receipt
}

/** Encodes the call as the SDKs do. */
const sdkCall = () =>
  encodeCall(
    network.get(0).replica.context,
    { organization: 'org0', client: TEST_CLIENT },
    {
      contract: 'logbook',
      method: 'append',
      args: JSON.parse(FIRST),
      validUntilMs: validUntil,
      idempotencyKey: 'fee-9',
    },
  )

const submit = ({ bytes }) =>
  new Promise((resolve) => network.get(0).replica.submit(bytes, { client: TEST_CLIENT }, resolve))

async function restart() {
  await network.stop(0)
  await network.start(0)
  url = await network.serve(0)
}

async function executed() {
  const height = await network.written([0, 1, 2, 3])
  return Array.from({ length: height }, (_, i) => network.get(1).ledger.receipts(i + 1)).flat().length
}

const setLinks = (change: 'disconnect' | 'reconnect', id: number, others: number[]) => {
  for (const other of others) network.network[change](id, other)
}

/** Executes the call as releases up to 0.9.0 encoded it, with its keys in the order of the request. */
async function payAsBefore() {
  const call = encodeVouched(network.get(0).replica.context, {
    organization: 'org0',
    authentication: { mode: 'vouched', client: TEST_CLIENT },
    contract: 'logbook',
    method: 'append',
    args: Buffer.from(FIRST),
    validUntilMs: validUntil,
    nonce: createHash('sha256').update('["etalon idempotency key","meter-reader","fee-9"]').digest().subarray(0, 12),
  })
  expect(await submit(call)).toMatchObject({ kind: 'final' })
  expect(call.id).not.toBe((await sdkCall()).id)
  return { transaction: call.id }
}

it('the API encodes a keyed call as the SDKs do, in whatever order its JSON keys are', async () => {
  const { id: transaction } = await sdkCall()
  expect(await pay(FIRST, { wait: 'accepted' })).toMatchObject({ transaction })
  expect(await pay(REORDERED)).toMatchObject({ transaction, status: 'done' })
  expect(await executed()).toBe(1)
  // Other arguments make another call.
  await pay(FIRST.replace('80', '90'))
  expect(await executed()).toBe(2)
})

it('the API recognizes a call from before an upgrade, at once and long after the deadline', async () => {
  const { transaction } = await payAsBefore()
  await restart()
  expect(await pay(REORDERED)).toMatchObject({ transaction, status: 'done' })
  sleepMachine(3 * WINDOW_MS)
  await restart()
  for (const body of [REORDERED, FIRST]) expect(await pay(body)).toMatchObject({ transaction, status: 'done' })
  expect(await pay(FIRST, { key: 'fee-10' })).toMatchObject({ code: 'transaction/expired' })
  expect(await executed()).toBe(1)
})

it('a call from before an upgrade executes only once, even at a replica that is still catching up', async () => {
  const { transaction } = await payAsBefore()
  await network.stop(0)
  network.loseDisk(0)
  setLinks('disconnect', 0, [1, 2, 3])
  await restart()
  const retry = pay(REORDERED)
  await until(() => network.get(0).replica.status().heldBatches > 0, 'the replica packs a batch')
  setLinks('reconnect', 0, [1, 2, 3])
  expect(await retry).toMatchObject({ transaction, status: 'done' })
  expect(await executed()).toBe(1)
})

it.each([
  ['has pruned', (ledger) => ledger.prune(ledger.tip().header.height)],
  [
    'has damage in',
    (ledger) => {
      vi.spyOn(ledger, 'damaged').mockReturnValue([{ from: 2, to: 2 }])
      vi.spyOn(ledger, 'locate').mockReturnValue(undefined)
    },
  ],
])(
  "a retry gets an unknown outcome if the replica %s the blocks from the transaction's validity period",
  async (_case, lose) => {
    const { transaction } = await pay(FIRST)
    sleepMachine(3 * WINDOW_MS)
    await network.append(0, 'later')
    await network.written([0])
    await lose(network.get(0).ledger)
    expect(await pay(FIRST)).toMatchObject({
      code: 'transaction/outcome-unknown',
      transaction,
      remedy: expect.stringContaining('same Idempotency-Key'),
    })
  },
)

it('the API reports an unknown outcome if a transaction has expired but the replica has no block later than the deadline', async () => {
  const encoded = await network.encode(network.identity(0), 'logbook', 'append', JSON.parse(FIRST))
  setLinks('disconnect', 0, [1, 2, 3])
  sleepMachine(WINDOW_MS)
  const raw = await post(`${url}/v1/transactions`, encoded.bytes, { 'content-type': 'application/octet-stream' })
  expect(await raw.json()).toMatchObject({ transaction: encoded.id, remedy: expect.stringMatching(/^It may have/) })
  expect(await pay(FIRST)).toMatchObject({ code: 'transaction/outcome-unknown', transaction: expect.any(String) })
})

it.each(['final', 'pending', 'from before a restart'])(
  'an SDK call that is %s gives an HTTP retry its receipt',
  async (state) => {
    await pay(FIRST, { key: 'fee-8' })
    const call = await sdkCall()
    if (state === 'pending') setLinks('disconnect', 0, [1, 2, 3])
    const first = submit(call)
    if (state === 'pending') {
      expect(await pay(FIRST, { wait: 'accepted' })).toMatchObject({ transaction: call.id })
      setLinks('reconnect', 0, [1, 2, 3])
    }
    await first
    if (state === 'from before a restart') await restart()
    expect(await pay(FIRST)).toMatchObject({ transaction: call.id, status: 'done' })
    expect(await executed()).toBe(2)
  },
)

it('an HTTP call gives a retry in an SDK its receipt, also after a restart and after the deadline', async () => {
  const { transaction } = await pay(FIRST)
  const retry = () => {
    const identity = { organization: 'org0', client: TEST_CLIENT }
    const client = new EtalonClient({ genesis: network.genesis, urls: [url], identity, token: TEST_TOKEN })
    return client.submit('logbook', 'append', JSON.parse(FIRST), { idempotencyKey: 'fee-9', validUntil })
  }
  expect(await retry()).toMatchObject({ transaction })
  await restart()
  expect(await retry()).toMatchObject({ transaction })
  sleepMachine(WINDOW_MS)
  expect(await retry()).toMatchObject({ transaction })
  expect(await executed()).toBe(1)
})

it('the API stops naming the transaction of an invalid call once the ledger proves that it never executed', async () => {
  const code = 'runtime/invalid-arguments'
  expect(await pay('{}')).toMatchObject({ code, transaction: expect.any(String) })
  sleepMachine(WINDOW_MS)
  const proven = await pay('{}')
  expect([proven.code, proven.transaction]).toEqual([code, undefined])
})

it('the API does not explain an expired transaction to a caller that it cannot authenticate', async () => {
  const call = { contract: 'logbook', method: 'append', args: {}, validUntilMs: 1 }
  const encode = (identity) => encodeCall(network.get(0).replica.context, identity, call)
  const settle = async ({ bytes }) => {
    const headers = { 'content-type': 'application/octet-stream' }
    return (await (await post(`${url}/v1/transactions?settle=true`, bytes, headers)).json()).code
  }
  const { bytes } = await encode(network.identity(0))
  expect(await settle({ bytes })).toBe('runtime/invalid-arguments')
  expect(await settle({ bytes: bytes.with(-1, bytes.at(-1) ^ 1) })).toBe('transaction/expired')
  expect(await settle(await encode({ organization: 'org0', client: TEST_CLIENT }))).toBe('transaction/expired')
  expect(await settle(await encode({ ...network.identity(0), organization: 'org1' }))).toBe('transaction/expired')
})

it.each([
  [1, 'transaction/expired'],
  [2, 'runtime/invalid-arguments'],
])('if %d of 4 replicas call an expired keyed call invalid, a client throws %s', async (count, code) => {
  await pay(FIRST)
  const urls = [url, await network.serve(1), await network.serve(2), await network.serve(3)]
  // The others are unreachable for submissions, so no second opinion outvotes the liars.
  const lying = (target, init) => {
    if (!target.endsWith('?settle=true')) return fetch(target, init)
    if (!urls.slice(-count).some((it) => target.startsWith(`${it}/`))) return Promise.reject(new Error('offline'))
    return Promise.resolve(Response.json({ code: 'runtime/invalid-arguments', detail: 'a lie' }, { status: 422 }))
  }
  await network.written([0, 1, 2, 3])
  const client = new EtalonClient({ genesis: network.genesis, urls, identity: network.identity(0), fetch: lying })
  const options = { idempotencyKey: 'late', validUntil: 1 }
  await expect(client.submit('logbook', 'append', JSON.parse(FIRST), options)).rejects.toMatchObject({ code })
})
