import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest'
import { nativeSuite } from '../../src/base/crypto/native.ts'
import { Count, defineContract, Name, object, Type, table } from '../../src/contracts/index.ts'
import { EtalonClient, encodeCall } from '../../src/entries/client.ts'
import { type Network, startNetwork } from '../../src/index.ts'

const paid = table<number>('paid')
const till = defineContract({
  name: 'till',
  methods: {
    audit: { roles: ['manufacturer'], handler: () => null },
    pay: {
      args: {
        invoice: Name,
        note: Type.Optional(object({ a: Count, b: Type.Array(object({ c: Count, d: Count }), { maxItems: 1 }) })),
      },
      handler(ctx, { invoice }) {
        paid.set(ctx.state, invoice, (paid.get(ctx.state, invoice) ?? 0) + 1)
        return ctx.caller.organization
      },
    },
  },
  queries: { count: { args: { invoice: Name }, handler: (ctx, { invoice }) => paid.get(ctx.state, invoice) ?? 0 } },
})

let network: Network
let client: EtalonClient
let invoices = 0
const nextInvoice = () => `invoice-${++invoices}`
const keyed = (idempotencyKey, validForMs = 55_000) => ({ idempotencyKey, validUntil: Date.now() + validForMs })
const timesPaid = (invoice) => network.nodes[0].contract(till).count({ invoice }, { fresh: true, timeoutMs: 200_000 })
const clientWith = (options = {}) =>
  new EtalonClient({
    genesis: network.genesis,
    urls: [network.nodes[0].url],
    identity: network.adminKey('nmi'),
    timeoutMs: 200_000,
    ...options,
  })
const encode = (identity, invoice, validUntilMs) =>
  encodeCall({ networkId: client.light.networkId, sha256: nativeSuite.sha256 }, identity, {
    contract: 'till',
    method: 'pay',
    args: { invoice },
    validUntilMs,
  })

beforeAll(async () => {
  network = await startNetwork({ replicas: 1, observers: 1, contracts: [till] })
  client = clientWith()
})
afterAll(() => network.stop())

describe.each([
  ['a voter', () => network.nodes[0]],
  ['an observer', () => network.observers[0]],
  ['a client', () => client],
])('%s', (_name, caller) => {
  const handle = (defaults = {}) => caller().contract(till, { key: network.adminKey('nmi'), ...defaults })

  it('executes a call with an idempotency key only once, regardless of the order of its JSON properties', async () => {
    const invoice = nextInvoice()
    const options = keyed(invoice)
    const receipts = await Promise.all([
      handle().pay({ invoice, note: { a: 1, b: [{ c: 2, d: 3 }] } }, options),
      handle().pay({ note: { b: [{ d: 3, c: 2 }], a: 1, e: undefined }, invoice }, options),
      client.submit('till', 'pay', { note: { a: 1, b: [{ d: 3, c: 2 }] }, invoice }, options),
    ])
    expect(new Set(receipts.map(({ transaction }) => transaction)).size).toBe(1)
    expect(await timesPaid(invoice)).toBe(1)
  })

  it('executes a call again if its idempotency key is different or absent', async () => {
    const invoice = nextInvoice()
    const options = keyed('a')
    await handle().pay({ invoice }, options)
    await handle().pay({ invoice }, { ...options, idempotencyKey: 'b' })
    const { transaction } = await handle().pay({ note: { a: 1, b: [] }, invoice }, { validUntil: options.validUntil })
    expect(await timesPaid(invoice)).toBe(3)
    const { args, validUntilMs } = await client.content(transaction)
    expect([Object.keys(args), validUntilMs]).toEqual([['note', 'invoice'], options.validUntil])
  })

  it.each([{ idempotencyKey: 'late' }, {}])('proves that an expired call never executed (%j)', async (options) => {
    const invoice = nextInvoice()
    const { timeMs } = await handle().pay({ invoice: nextInvoice() })
    await expect.poll(() => Date.now()).toBeGreaterThan(timeMs + 50)
    // The deadline is later than the newest block, so the idle network must produce another.
    await expect(handle().pay({ invoice }, { ...options, validUntil: timeMs + 1 })).rejects.toMatchObject({
      code: 'transaction/expired',
      message: expect.stringMatching(/^transaction [0-9a-f]{64} never executed/),
    })
    expect(await timesPaid(invoice)).toBe(0)
  })

  it("reports an unknown outcome instead of a replica's refusal if the call has an idempotency key", async () => {
    const { pay } = caller().contract({ ...till, name: 'missing' }, { key: network.adminKey('nmi') })
    await expect(pay({ invoice: 'a' })).rejects.toMatchObject({ code: 'runtime/unknown-contract' })
    await expect(pay({ invoice: 'a' }, keyed('a'))).rejects.toMatchObject({
      code: 'transaction/outcome-unknown',
      reportedCode: 'runtime/unknown-contract',
      transaction: { id: expect.stringMatching(/^[0-9a-f]{64}$/) },
    })
  })

  it.each([
    ['runtime/invalid-arguments', 'till', 'pay', { invoice: '' }],
    ['runtime/unknown-method', 'till', 'steal', {}],
    ['runtime/unknown-contract', 'missing', 'pay', {}],
    ['identity/not-authorized', 'till', 'audit', {}],
  ])('throws %s for a keyed call once the ledger proves that it never executed', async (code, name, method, args) => {
    const { timeMs } = await handle().pay({ invoice: nextInvoice() })
    await expect.poll(() => Date.now()).toBeGreaterThan(timeMs + 50)
    const definition = { ...till, name, methods: { [method]: till.methods.pay } }
    const call = caller().contract(definition, { key: network.adminKey('nmi') })[method]
    await expect(call(args, { idempotencyKey: 'bad', validUntil: timeMs + 1 })).rejects.toMatchObject({ code })
    await expect(call(args, { validUntil: timeMs + 1 })).rejects.toMatchObject({ code: 'transaction/expired' })
  })

  it.each([
    ['an idempotency key but no deadline', { idempotencyKey: 'a' }, 'client/bad-arguments'],
    ['an empty idempotency key', { idempotencyKey: '', validUntil: 1 }, 'client/bad-arguments'],
    ['an overlong idempotency key', { idempotencyKey: 'a'.repeat(256), validUntil: 1 }, 'client/bad-arguments'],
    ['a fractional deadline', { validUntil: 1.5 }, 'client/bad-arguments'],
    ['a distant deadline', { validUntil: Date.now() + 86_400_000 }, 'transaction/valid-too-long'],
    ['an idempotency key and a distant deadline', keyed('a', 86_400_000), 'transaction/outcome-unknown'],
    ['a negative timeout', { timeoutMs: -1 }, 'client/bad-arguments'],
    ['an undefined signing key', { key: undefined }, 'client/no-identity'],
    ['an aborted signal', { signal: AbortSignal.abort() }, 'client/cancelled'],
    ['a timeout of zero', { timeoutMs: 0 }, 'client/cancelled'],
    [
      'an idempotency key and an aborted signal',
      { ...keyed('a'), signal: AbortSignal.abort() },
      'transaction/outcome-unknown',
    ],
  ])('does not execute a call with %s', async (_case, options, code) => {
    const invoice = nextInvoice()
    await expect(handle().pay({ invoice }, options)).rejects.toMatchObject({ code })
    expect(await timesPaid(invoice)).toBe(0)
  })

  it('never sends a call that is cancelled while it is being signed', async () => {
    const invoice = nextInvoice()
    const { organization, signer } = network.adminKey('nmi')
    const controller = new AbortController()
    const sign = async (message) => {
      await Promise.resolve()
      controller.abort()
      return signer.sign(message)
    }
    const options = { key: { organization, signer: { ...signer, sign } }, signal: controller.signal }
    await expect(handle().pay({ invoice }, options)).rejects.toMatchObject({ code: 'client/cancelled' })
    await handle().pay({ invoice })
    expect(await timesPaid(invoice)).toBe(1)
  })

  it('lets a query be cancelled, and fails a query whose minHeight is not reached in time', async () => {
    const args = { invoice: 'a' }
    await expect(handle({ signal: AbortSignal.abort() }).count(args)).rejects.toMatchObject({
      code: 'client/cancelled',
    })
    await expect(handle().count(args, { minHeight: 1e9, timeoutMs: 20 })).rejects.toMatchObject({ code: 'read/behind' })
  })

  it('returns the receipt from outcome() for a vouched or not yet sent transaction, and undefined for an expired one', async () => {
    const invoice = nextInvoice()
    const vouched = await encode({ organization: 'nmi', client: 'embedded' }, invoice, Date.now() + 55_000)
    const { height } = await network.nodes[0].outcome(vouched)
    await handle().count({ invoice }, { minHeight: height, timeoutMs: 200_000 })
    expect(await caller().outcome(vouched)).toMatchObject({ transaction: vouched.id, height })
    const unsent = await encode(network.adminKey('nmi'), invoice, Date.now() + 55_000)
    expect(await caller().outcome(unsent)).toMatchObject({ transaction: unsent.id })
    expect(await caller().outcome(await encode(network.adminKey('nmi'), invoice, 1))).toBeUndefined()
    expect(await timesPaid(invoice)).toBe(2)
  })
})

it('node.outcome returns a stored receipt without submitting the transaction again', async () => {
  const [node] = network.nodes
  const submit = vi.spyOn(node.replica, 'submit')
  onTestFinished(() => submit.mockRestore())
  const call = await encode(network.adminKey('nmi'), nextInvoice(), Date.now() + 55_000)
  const { height } = await node.outcome(call)
  await node.contract(till).count({ invoice: 'any' }, { minHeight: height, timeoutMs: 200_000 })
  expect(await node.outcome(call)).toMatchObject({ transaction: call.id, height })
  expect(submit).toHaveBeenCalledTimes(1)
})

it('a client reports an unknown outcome if a call is cancelled after it was sent', async () => {
  const controller = new AbortController()
  const cancelling = clientWith({
    async fetch(url, init) {
      const response = await fetch(url, init)
      if (init.method === 'POST') controller.abort()
      return response
    },
  })
  const invoice = nextInvoice()
  const error = await cancelling.submit('till', 'pay', { invoice }, { signal: controller.signal }).catch((it) => it)
  expect(error.code).toBe('transaction/outcome-unknown')
  expect(await client.outcome(error.transaction)).toMatchObject({ status: 'done' })
  expect(await timesPaid(invoice)).toBe(1)
})

it('a client with readYourWrites passes the height of its last write as minHeight when it lists keys', async () => {
  const urls = []
  const recording = clientWith({
    readYourWrites: true,
    fetch(url, init) {
      urls.push(new URL(url))
      return fetch(url, init)
    },
  })
  const { height } = await recording.submit('till', 'pay', { invoice: 'listed' })
  expect(await recording.keys('till/paid/l')).toEqual(['till/paid/listed'])
  expect(urls.at(-1).searchParams.get('minHeight')).toBe(`${height}`)
})
