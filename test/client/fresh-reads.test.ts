import { writeFileSync } from 'node:fs'
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { nativeSuite } from '../../src/base/crypto/native.ts'
import { IDENTITY_VERSIONS } from '../../src/contracts/identity/index.ts'
import { type EtalonClient, readStateFile, type VerifiedReceipt } from '../../src/entries/client.ts'
import { inProcess, temporaryFolder } from '../cli/support.ts'
import { InProcessNetwork, PATIENT, until } from '../support/in-process.ts'
import * as stand from '../support/stand-ins.ts'
import { type Address, down, lagging, liar, memberArgs, mute, problem, type Recording } from '../support/stand-ins.ts'

const [identity] = IDENTITY_VERSIONS

/** Reads with `fresh: true` within one view. quorum-views.test.ts changes the view. */

const at = temporaryFolder()
const network = new InProcessNetwork(4, PATIENT)
const urls: string[] = []
const live = (id: number): Address => stand.live(urls[id] ?? '')
const clientOf = (...addresses: readonly Address[]) => stand.clientOf(network, addresses)
const FRESH = { fresh: true }
const member = (client: EtalonClient, name: string) => client.query('identity', 'member', memberArgs(name), FRESH)
const isQuery = ({ pathname }: URL): boolean => pathname.startsWith('/v1/query/')

/** A replica that proves its height, and has its own answers to queries. */
const answering =
  (id: number, query: Address): Address =>
  (url, init) =>
    (isQuery(url) ? query : live(id))(url, init)

beforeAll(async () => {
  for (const id of [0, 1, 2, 3]) await network.start(id)
  for (const id of [0, 1, 2, 3]) urls.push(await network.serve(id))
})
afterAll(() => network.close())

it('a fresh read works on a network without blocks, and does not create a block', async () => {
  const read = clientOf(...[0, 1, 2, 3].map(live)).confirmedQuery('identity', 'member', memberArgs('admin'), FRESH)
  expect(await read).toMatchObject({ height: 0, value: { name: 'admin' } })
  for (const id of [0, 1, 2, 3]) expect(network.get(id).replica.status()).toMatchObject({ executed: 0, waiting: 0 })
})

describe('fresh reads', () => {
  let before: Recording
  let receipt: VerifiedReceipt
  const unlucky = () => clientOf(liar(before, 0), lagging(before, 1), live(2), live(3))

  beforeAll(async () => {
    await stand.enroll(clientOf(live(0)), 'early')
    before = await stand.record(urls[0] ?? '', 'late')
    receipt = await stand.enroll(clientOf(live(0)), 'late')
    await network.written([0, 1, 2, 3])
  })

  type Read = (client: EtalonClient, options: { readonly fresh: boolean }) => Promise<unknown>
  const key = stand.memberKey('late')
  it.each<[string, Read]>([
    ['query', (client, options) => client.query('identity', 'member', memberArgs('late'), options)],
    ['a contract handle', (client, options) => client.contract(identity).member(memberArgs('late'), options)],
    [
      'confirmedQuery',
      (client, options) => client.confirmedQuery('identity', 'members', { organization: 'org0' }, options),
    ],
    ['state', (client, options) => client.state(key, options)],
    [
      'stateFile',
      async (client, options) => readStateFile(client.light, nativeSuite.sha256, await client.stateFile(key, options)),
    ],
  ])('that use %s see a write that ordinary reads miss because one replica lags and another lies', async (_, read) => {
    const seen = (fresh: boolean) => read(unlucky(), { fresh }).then((it) => JSON.stringify(it), String)
    expect(await seen(false)).not.toContain('"name":"late"')
    expect(await seen(true)).toContain('"name":"late"')
  })

  it('find a receipt on a lagging replica by passing the certified height as minHeight', async () => {
    const catchingUp: Address = (url, init) =>
      (Number(url.searchParams.get('minHeight')) >= receipt.height ? live(2) : liar(before, 2))(url, init)
    const proving: Address = (url, init) => (url.pathname.startsWith('/v1/state/') ? live(3) : down)(url, init)
    const client = clientOf(liar(before, 0), catchingUp, proving)
    await expect(client.receipt(receipt.transaction)).rejects.toMatchObject({ code: 'transaction/unknown' })
    expect(await client.receipt(receipt.transaction, FRESH)).toMatchObject({ height: receipt.height })
  })

  it('do not use the height that a lying replica claims as their minHeight', async () => {
    const demanded = new Set<string | null>()
    const watched = (id: number) =>
      answering(id, (url, init) => {
        demanded.add(url.searchParams.get('minHeight'))
        return live(id)(url, init)
      })
    const client = clientOf(liar(before, 0, { height: 2 ** 40 }), watched(1), watched(2))
    const { height, value } = await client.confirmedQuery('identity', 'members', { organization: 'org0' }, FRESH)
    expect([height, ...demanded]).toEqual([receipt.height, `${receipt.height}`])
    expect(JSON.stringify(value)).toContain('"late"')
  })

  it('ignore responses below the certified height', async () => {
    const old = answering(0, () => Response.json({ height: 0, value: 'same' }))
    const current = (id: number) => answering(id, () => Response.json({ height: receipt.height, value: 'same' }))
    const read = clientOf(old, current(1), current(2)).confirmedQuery('probe', 'ask', {}, FRESH)
    expect(await read).toMatchObject({ height: receipt.height })
  })

  it("ignore one replica's forged refusal, and report the refusal that f + 1 replicas agree on", async () => {
    const forging = answering(0, () => problem('identity/unknown-member', 403, { detail: 'forged' }))
    await expect(member(clientOf(forging, live(1), live(2)), 'nobody')).rejects.toMatchObject({
      code: 'identity/unknown-member',
      message: expect.stringContaining('nobody'),
    })
  })

  it("do not let an observer confirm a lying replica's result or refusal", async () => {
    const results = (more: object) => () => Response.json({ height: receipt.height, value: 'wrong', ...more })
    for (const lie of [results, (more: object) => () => problem('identity/unknown-member', 403, more)]) {
      const client = clientOf(answering(0, lie({})), answering(3, lie({ observer: true })), live(1), live(2))
      expect(await member(client, 'late')).toMatchObject({ name: 'late' })
    }
  })

  it('still honour a minHeight above the certified height', async () => {
    const now = await stand.record(urls[0] ?? '', 'late')
    const client = clientOf(...[0, 1, 2].map((id) => lagging(now, id)))
    const read = (minHeight: number) => client.query('identity', 'member', memberArgs('late'), { ...FRESH, minHeight })
    expect(await read(now.height)).toMatchObject({ name: 'late' })
    await expect(read(now.height + 1)).rejects.toMatchObject({ code: 'client/no-quorum' })
  })

  it('fail while two of four voters are down, and succeed once one of them is back', async () => {
    const addresses = [live(0), live(1), down, down]
    const client = stand.clientOf(network, addresses)
    await expect(member(client, 'late')).rejects.toMatchObject({
      code: 'client/no-quorum',
      message: '2 replicas answered with a proof, but 3 are needed',
      remedy: expect.stringContaining('addresses of all voters'),
    })
    addresses[2] = live(2)
    expect(await member(client, 'late')).toMatchObject({ name: 'late' })
  })

  it('are available in `etalon query`', async () => {
    writeFileSync(at('genesis.json'), JSON.stringify(network.genesis))
    const words = ['query', 'identity', 'member', JSON.stringify(memberArgs('late')), '--genesis', at('genesis.json')]
    const run = (count: number, ...flags: string[]) =>
      inProcess(...words, ...flags, '--url', urls.slice(0, count).join())
    expect(await run(3, '--fresh')).toMatchObject({ exit: 0, stderr: expect.stringContaining('fresh and confirmed') })
    expect(await run(2, '--fresh')).toMatchObject({ exit: 1, stderr: expect.stringContaining('client/no-quorum') })
    expect(await run(1, '--min-height', 'x')).toMatchObject({
      exit: 2,
      stderr: expect.stringContaining('not a height'),
    })
    const asked = vi.spyOn(globalThis, 'fetch')
    for (const flags of [[], ['--confirm']]) {
      asked.mockClear()
      expect(await run(2, '--min-height', '1', ...flags)).toMatchObject({ exit: 0 })
      expect(asked.mock.calls.map(([url]) => `${url}`).find((url) => !url.includes('/v1/views'))).toContain(
        '/member?minHeight=1',
      )
    }
    asked.mockRestore()
  })
})

describe('a fresh read of changing state', () => {
  /** Three replicas that each give another result, until they have been asked so often. A fourth never answers. */
  function changing(differences: number, timeoutMs: number): EtalonClient {
    let asked = 0
    const query: Address = () => Response.json({ height: 1_000, value: Math.min(asked++, differences) })
    // Pauses pass at once, and requests have no timeout.
    let nowMs = 0
    const after = (ms: number, callback: () => void) => {
      if (ms > 50) return () => undefined
      nowMs += ms
      queueMicrotask(callback)
      return () => undefined
    }
    const clock = { nowMs: Date.now, monotonicMs: () => nowMs, after }
    return stand.clientOf(network, [mute, ...[1, 2, 3].map((id) => answering(id, query))], { clock, timeoutMs })
  }

  it('retries until f + 1 replicas agree', async () => {
    expect(await changing(9, 500).query('probe', 'ask', {}, FRESH)).toBe(9)
  })

  it('gives up at the timeout', async () => {
    await expect(changing(Infinity, 500).query('probe', 'ask', {}, FRESH)).rejects.toMatchObject({
      code: 'client/no-quorum',
      message: expect.stringContaining('same answer'),
    })
  })
})

it('a fresh read gives a slow replica a short grace period before aborting its requests', async () => {
  const timers = new Map<() => void, number>()
  const after = (ms: number, callback: () => void) => {
    timers.set(callback, ms)
    return () => void timers.delete(callback)
  }
  const signals: (AbortSignal | null | undefined)[] = []
  const slow: Address = (url, init) => {
    signals.push(init.signal)
    return mute(url, init)
  }
  const clock = { nowMs: Date.now, monotonicMs: () => 0, after }
  await member(stand.clientOf(network, [slow, live(1), live(2), live(3)], { clock }), 'admin')
  expect(signals.map((it) => it?.aborted)).toEqual([false, false, false])
  for (const [callback, ms] of timers) if (ms < 1_000) callback()
  expect(signals.map((it) => it?.aborted)).toEqual([true, true, true])
})

it('concurrent fresh reads share one round of height requests, but a read that starts during a round waits for the next one', async () => {
  await network.written([0, 1, 2, 3])
  const held = Promise.withResolvers<void>()
  let answered = 0
  const slow =
    (id: number): Address =>
    async (url, init) => {
      const response = await live(id)(url, init)
      if (!isQuery(url)) answered += 1
      await held.promise
      return response
    }
  const client = clientOf(...[0, 1, 2].map(slow))
  const first = Array.from({ length: 10 }, () => member(client, 'admin'))
  await until(() => answered === 6, 'the first round has its heights and views')
  await stand.enroll(clientOf(live(0)), 'meanwhile')
  const second = Array.from({ length: 10 }, () => member(client, 'meanwhile'))
  held.resolve()
  await Promise.all([...first, ...second])
  expect(answered).toBe(12)
})
