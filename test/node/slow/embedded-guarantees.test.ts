import { getEventListeners } from 'node:events'
import { setTimeout } from 'node:timers/promises'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { Count, cell, defineContract } from '../../../src/contracts/index.ts'
import { type ContractHandle, OutcomeUnknownError } from '../../../src/entries/client.ts'
import { type CallOptions, type Network, type QueryOptions, startNetwork } from '../../../src/index.ts'
import { silent } from '../../support/in-process.ts'

const value = cell('value', 0)
const register = defineContract({
  name: 'register',
  methods: {
    swap: {
      args: { next: Count },
      handler(ctx, { next }) {
        const previous = value.get(ctx.state)
        value.set(ctx.state, next)
        return previous
      },
    },
    who: { handler: ({ caller }) => `${caller.member} ${caller.mode}` },
  },
  queries: { get: { handler: (ctx) => value.get(ctx.state) } },
})

/** Long enough for a slow machine. */
const timeoutMs = 200_000
const start = (replicas: number, observers = 0) =>
  startNetwork({ replicas, observers, contracts: [register], logger: silent, parameters: { dedupWindowMs: 600_000 } })

describe('in a network of four with an observer', () => {
  let network: Network
  beforeAll(async () => {
    network = await start(4, 1)
  })
  afterAll(() => network.stop())

  it('F2: a query with `fresh` or `minHeight` sees a write that was made through another node', async () => {
    const readers = [...network.nodes, ...network.observers].map((node) => node.contract(register, { timeoutMs }))
    for (let next = 1; next <= 8; next++) {
      const { height } = await readers[next % 4].swap({ next })
      const options = next % 3 === 0 ? { minHeight: height } : { fresh: true }
      expect(await Promise.all(readers.map((it) => it.get({}, options)))).toEqual(Array(5).fill(next))
    }
  })

  it('concurrent `fresh` queries share one round of requests to the voters, create no block, and leak no abort listener', async () => {
    const [node] = network.nodes
    const { signal } = new AbortController()
    const handle = node.contract(register, { fresh: true, signal, timeoutMs })
    await handle.get()
    const count = () => [node.counters.get('read-rounds'), node.replica.status().finalized]
    const [rounds, height] = count()
    const reads = Array.from({ length: 200 }, () => handle.get())
    expect(getEventListeners(signal, 'abort')).toHaveLength(1)
    await Promise.all(reads)
    await expect.poll(() => getEventListeners(signal, 'abort')).toEqual([])
    expect(count()).toEqual([rounds + 1, height])
  })

  it('L8: calls keep their order even if their signers finish in reverse order or one signer fails', async () => {
    const { organization, signer } = network.adminKey('nmi')
    const calls = [101, 102, 103, 104].map((next) => {
      const sign = async (statement: Uint8Array) => {
        await setTimeout(10 * (105 - next))
        if (next === 102) throw new Error('the device is locked')
        return signer.sign(statement)
      }
      const key = { organization, signer: { keyType: signer.keyType, publicKey: signer.publicKey, sign } }
      return network.nodes[1]
        .contract(register, { key })
        .swap({ next })
        .then(({ result }) => result, String)
    })
    expect(await Promise.all(calls)).toEqual([expect.any(Number), expect.stringContaining('locked'), 101, 103])
  })

  it('an observer forwards calls, which keep their order if each call awaits the previous one', async () => {
    const handle = network.observers[0].contract(register, { key: network.adminKey('nmi') })
    await handle.swap({ next: 201 })
    expect((await handle.swap({ next: 202 })).result).toBe(201)
    const receipts = await Promise.all([203, 204, 205].map((next) => handle.swap({ next })))
    const values = [...receipts.map(({ result }) => result), await handle.get()]
    expect(values.toSorted()).toEqual([202, 203, 204, 205])
  })

  it("a call uses its contract handle's identity unless the call's options specify another", async () => {
    const [node] = network.nodes
    const key = network.adminKey('nmi')
    const [signed, named] = [node.contract(register, { key }), node.contract(register, { client: 'app' })]
    const receipts = await Promise.all([
      signed.who({}, { timeoutMs }),
      signed.who({}, { client: undefined, signal: undefined }),
      signed.who({}, { client: 'other' }),
      named.who({}, { signal: new AbortController().signal }),
      named.who({}, { key }),
    ])
    const expected = ['admin signed', 'admin signed', 'other vouched', 'app vouched', 'admin signed']
    expect(receipts.map(({ result }) => result)).toEqual(expected)
  })

  it.each([
    { fresh: 'yes' },
    { minHeight: -1 },
    { minHeight: '3' },
    { timeoutMs: '5s' },
    { timeoutMs: Number.NaN },
    { signal: {} },
  ])('a query with the invalid option %j is refused', async (options) => {
    const message = expect.stringContaining(Object.keys(options)[0])
    const answer = network.nodes[0].contract(register).get({}, options)
    await expect(answer).rejects.toMatchObject({ code: 'client/bad-arguments', message })
  })

  it('a node that is cut off answers a query only if told to', async () => {
    const [node, ...others] = network.nodes
    await Promise.all(others.map((other) => other.stop()))
    await expect.poll(() => node.replica.status().stale, { timeout: timeoutMs }).toBeDefined()
    const handle = node.contract(register)
    const behind = { code: 'read/behind', remedy: expect.stringContaining('rejectStale: false') }
    await expect(handle.get({}, { timeoutMs: 100 })).rejects.toMatchObject(behind)
    expect(await handle.get({}, { rejectStale: false })).toEqual(expect.any(Number))
  })
})

describe('in an embedded network without a quorum', () => {
  let network: Network
  let handle: ContractHandle<typeof register, CallOptions, QueryOptions>
  beforeAll(async () => {
    network = await start(2)
    handle = network.nodes[0].contract(register)
    await handle.swap({ next: 1 })
    await network.nodes[1].stop()
  })
  afterAll(() => network.stop())

  it('a `fresh` query fails with an error that lists the missing voter, while a plain query still succeeds', async () => {
    const message = expect.stringMatching(/1 of 2 voters .*replica 1 has not answered/)
    await expect(handle.get({}, { fresh: true, timeoutMs: 50 })).rejects.toMatchObject({
      code: 'client/no-quorum',
      message,
    })
    await expect(handle.get({}, { minHeight: 99, timeoutMs: 50 })).rejects.toMatchObject({ code: 'read/behind' })
    await expect(handle.get({}, { fresh: true, signal: AbortSignal.timeout(50) })).rejects.toMatchObject({
      code: 'client/cancelled',
    })
    expect(await handle.get()).toBe(1)
  })

  it('a call that is already cancelled or timed out is not sent', async () => {
    const reason = new Error('shutting down')
    await expect(handle.who({}, { signal: AbortSignal.abort(reason) })).rejects.toMatchObject({
      code: 'client/cancelled',
      cause: reason,
    })
    await expect(handle.who({}, { timeoutMs: 0 })).rejects.toMatchObject({ code: 'client/cancelled' })
    expect(network.nodes[0].replica.status().waiting).toBe(0)
  })

  it('a call that times out or is cancelled reports an unknown outcome only if it was already sent', async () => {
    const timedOut = await handle.who({}, { timeoutMs: 50 }).catch((error) => error)
    expect(timedOut).toBeInstanceOf(OutcomeUnknownError)
    const abort = new AbortController()
    const calls = Array.from({ length: 1_100 }, () =>
      handle.who({}, { signal: abort.signal }).catch(({ code }) => code),
    )
    abort.abort()
    const sent = Array(1_023).fill('transaction/outcome-unknown')
    expect(await Promise.all(calls)).toEqual([...sent, ...Array(77).fill('client/cancelled')])
    expect(network.nodes[0].replica.status()).toMatchObject({ waiting: 1_024 })
    expect(network.nodes[0].replica.status().queued).toBeUndefined()
  })

  it('waiting queries and queued calls fail when their node stops', async () => {
    const waiting = [
      handle.get({}, { fresh: true, timeoutMs }),
      handle.get({}, { minHeight: 99, timeoutMs }),
      handle.who(),
    ]
    const codes = Promise.all(waiting.map((it) => it.catch(({ code }) => code)))
    await network.nodes[0].stop()
    expect(await codes).toEqual(Array(3).fill('replica/stopping'))
  })
})
