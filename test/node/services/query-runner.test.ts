import { afterEach, describe, expect, it, vi } from 'vitest'
import { BUILT_IN_CONTRACTS, defineLog } from '../../../src/contracts/index.ts'
import { systemClock } from '../../../src/node/machine/system-clock.ts'
import { CounterMap } from '../../../src/node/monitoring/counters.ts'
import { QueryRunner, SERVICE_QUERIES_MAX } from '../../../src/node/services/queries/query-runner.ts'
import { SERVICE_QUERY_MS_MAX } from '../../../src/node/services/queries/run-query.ts'
import { ServiceQueries } from '../../../src/node/services/queries/service-queries.ts'
import { replicate } from '../../../src/node/services/replicate.ts'
import { decodeQueryAnswers, encodeQueryAnswers } from '../../../src/protocol/codec/query-answers.ts'
import { PATIENT, silent, until } from '../../support/in-process.ts'
import { ServiceNetwork } from '../../support/replicated.ts'

const { signal } = new AbortController()
const delay = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms))
const requestOf = (changes = {}) => ({
  ...{ bytes: new Uint8Array(), organization: 'org0', member: 'client', address: '127.0.0.1', windowMs: 0, signal },
  ...{ recipient: crypto.randomUUID(), ...changes },
})

describe('a runner, in virtual time', () => {
  afterEach(() => vi.useRealTimers())

  /** By default, the service answers with its height. */
  function setUp(query?) {
    vi.useFakeTimers()
    const state = { height: 0, version: '1.0.0' }
    const [counters, warn] = [new CounterMap(), vi.fn()]
    const service = { log: 'orders', query: query ?? (() => Uint8Array.of(state.height)), position: () => state }
    const runner = new QueryRunner(service, { clock: systemClock, counters, logger: { ...silent, warn } })
    const apply = (timeMs: number) =>
      runner.exclusive(async () => {
        state.height += 1
        await runner.applied(timeMs)
      })
    const ask = (changes = {}, account = 'org0') =>
      runner.ask(requestOf(changes), account).then(
        ({ answers }) => answers.map(({ kind, bytes }) => (kind === 'bytes' ? bytes[0] : kind)),
        ({ code }) => code,
      )
    return { apply, ask, counters, runner, warn }
  }

  it('gives reads that begin at different blocks the same later answers', async () => {
    const { apply, ask } = setUp()
    const reads = []
    for (let timeMs = 1_000; timeMs < 1_100; timeMs += 5) {
      await apply(timeMs)
      if ([1_005, 1_010, 1_025].includes(timeMs)) reads.push(ask({ windowMs: 20 }))
      await vi.advanceTimersByTimeAsync(5)
    }
    expect(await Promise.all(reads)).toEqual([
      [2, 5, 9],
      [3, 5, 9],
      [6, 9, 13],
    ])
  })

  it('answers from the newest state if the blocks stop before a boundary, and repeats no answer', async () => {
    const { apply, ask } = setUp()
    await apply(1_000)
    const early = ask({ windowMs: 20 })
    await vi.advanceTimersByTimeAsync(1)
    await apply(1_001)
    const late = ask({ windowMs: 20 })
    await vi.advanceTimersByTimeAsync(61)
    expect(await Promise.all([early, late])).toEqual([[1, 2], [2]])
  })

  it("leaves `apply` four fifths of the time, and refuses and delays only a heavy reader's queries", async () => {
    const ran: string[] = []
    const { apply, ask, counters } = setUp(async (_, { organization }) => {
      ran.push(organization)
      await delay(100)
      return Uint8Array.of(0)
    })
    const heavy = Array.from({ length: SERVICE_QUERIES_MAX + 1 }, () => ask({ organization: 'heavy' }, 'heavy'))
    expect(await heavy.at(-1)).toBe('replica/busy')
    await vi.advanceTimersByTimeAsync(50)
    const applied = vi.fn()
    void apply(1).then(applied)
    const light = ask({ organization: 'light' }, 'light')
    await vi.advanceTimersByTimeAsync(49)
    expect(applied).not.toHaveBeenCalled()
    await vi.advanceTimersByTimeAsync(2)
    expect(applied).toHaveBeenCalled()
    await vi.advanceTimersByTimeAsync(9_899)
    expect([await light, ran.indexOf('light'), ran.length]).toEqual([[0], 1, 21])
    expect(counters.get('service-queries.refused')).toBe(1)
  })

  it('charges for the answers after blocks, and for large ones', async () => {
    const { apply, ask, counters } = setUp(() => new Uint8Array(1024 * 1024))
    const reads = Array.from({ length: 5 }, () => ask({ windowMs: 20 }))
    await vi.advanceTimersByTimeAsync(0)
    for (const timeMs of [20, 40]) await apply(timeMs)
    await Promise.all(reads)
    expect(counters.get('service-queries.delayed')).toBe(0)
    void ask()
    expect(counters.get('service-queries.delayed')).toBe(1)
  })

  it('gives up on a query that does not return, tells it so, and logs failures rarely', async () => {
    const signals: AbortSignal[] = []
    const { apply, ask, warn } = setUp((request, caller) => {
      if (request.length > 0) throw new Error('no such row')
      signals.push(caller.signal)
      return new Promise(() => undefined)
    })
    for (const _ of [1, 2]) expect(await ask({ bytes: Uint8Array.of(1) })).toEqual(['failed'])
    const [read, applied] = [ask(), vi.fn()]
    await vi.advanceTimersByTimeAsync(SERVICE_QUERY_MS_MAX - 1)
    void apply(1).then(applied)
    await vi.advanceTimersByTimeAsync(0)
    expect([signals[0].aborted, applied.mock.calls.length]).toEqual([false, 0])
    await vi.advanceTimersByTimeAsync(1)
    expect([await read, signals[0].aborted, applied.mock.calls.length]).toEqual([['failed'], true, 1])
    expect(warn.mock.calls).toEqual([[expect.objectContaining({ problem: 'no such row' }), expect.any(String)]])
  })

  it('runs no query after `apply` has failed, or for a reader that has gone', async () => {
    const query = vi.fn(() => Uint8Array.of(0))
    const { ask, runner } = setUp(query)
    await ask({ signal: AbortSignal.abort() })
    const failed = runner.exclusive(() => Promise.reject(new Error('half done')))
    const read = ask()
    await expect(failed).rejects.toThrow('half done')
    expect([await read, query.mock.calls]).toEqual(['reply/no-service', []])
  })
})

describe('a service with `query`', () => {
  const counted = defineLog({ name: 'counted', checkpointEvery: 3 })
  let network: ServiceNetwork
  afterEach(() => network.close())

  async function start() {
    network = new ServiceNetwork(1, PATIENT)
    network.contracts = [...BUILT_IN_CONTRACTS, counted]
    await network.embed(0)
    const queries = new ServiceQueries({ ...network.modules[0], counters: new CounterMap() })
    const open = (options) => replicate({ ...network.modules[0], queries }, counted, options)
    return { open, queries }
  }

  it('never runs it beside `apply` or `save`, and `stop` waits for it', async () => {
    const { open, queries } = await start()
    const [calls, overlaps] = [[], []]
    let running: string | undefined
    const slowly = (name: string, result) => async (argument) => {
      if (running !== undefined) overlaps.push(`${name} during ${running}`)
      running = name
      calls.push(name)
      await delay(2)
      running = undefined
      return result(argument)
    }
    const service = open({
      apply: slowly('apply', ({ commands }) => commands.map(() => 0)),
      save: slowly('save', () => new Uint8Array()),
      load: () => undefined,
      query: slowly('query', () => new Uint8Array()),
    })
    const ask = await vi.waitUntil(() => queries.current('counted', signal).catch(() => undefined), 200_000)
    const reading = (async () => {
      for (;;) await ask(requestOf())
    })().catch(({ code }) => code)
    for (let i = 0; i < 12; i++) await service.submit(new Uint8Array())
    await until(() => running === 'query', 'a query runs')
    await service.stop()
    expect([running, overlaps, await reading]).toEqual([undefined, [], 'reply/no-service'])
    expect(new Set(calls)).toEqual(new Set(['apply', 'save', 'query']))
    expect(await queries.current('counted', signal)).toBeUndefined()
  })

  it('charges replayed requests to the address that replays them, and not to their signer', async () => {
    const { open, queries } = await start()
    const answer = Promise.withResolvers<Uint8Array>()
    const service = open({ apply: () => [], save: () => new Uint8Array(), load() {}, query: () => answer.promise })
    const ask = await vi.waitUntil(() => queries.current('counted', signal).catch(() => undefined), 200_000)
    const codeOf = (request) =>
      ask(request).then(
        () => 'answered',
        ({ code }) => code,
      )
    const replayed = requestOf()
    const replays = Array.from({ length: SERVICE_QUERIES_MAX + 2 }, () => codeOf(replayed))
    const own = codeOf(requestOf())
    answer.resolve(new Uint8Array())
    expect([await replays.at(-1), await own]).toEqual(['replica/busy', 'answered'])
    await service.stop()
  })
})

it('answers decode as they were encoded, and nothing else does', () => {
  const answers = [
    { kind: 'bytes', bytes: Uint8Array.of(7, 8) },
    { kind: 'failed', bytes: new Uint8Array() },
    { kind: 'unusable', bytes: new Uint8Array() },
  ] as const
  const encoded = encodeQueryAnswers(answers)
  expect(Buffer.from(encoded).toString('hex')).toBe('0000000002070801000000000200000000')
  expect(decodeQueryAnswers(encoded)).toEqual(answers)
  const malformed = [[], encoded.subarray(0, 6), encoded.subarray(0, 8), [3, 0, 0, 0, 0], [...encoded, 0, 0, 0, 0, 0]]
  for (const bytes of malformed) expect(decodeQueryAnswers(Uint8Array.from(bytes))).toBeUndefined()
})
