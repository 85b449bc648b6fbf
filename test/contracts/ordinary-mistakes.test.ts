import { randomUUID } from 'node:crypto'
import { afterEach, describe, expect, it, vi } from 'vitest'
import { nativeSuite } from '../../src/base/crypto/native.ts'
import { EtalonError } from '../../src/base/errors.ts'
import {
  BUILT_IN_CONTRACTS,
  type Contract,
  Count,
  cell,
  createRuntime,
  defineContract,
  type MethodOutline,
  type QueryOutline,
  TestNetwork,
  type TestNetworkOptions,
  Type,
  table,
  type Warning,
} from '../../src/contracts/index.ts'
import { genesisOf } from './support.ts'

/** Common mistakes by contract authors, and how the runtime contains them. */

type Handler = MethodOutline<'probe', { n: typeof Count }>['handler']

const probeOf = (handler: Handler, query: QueryOutline<'probe'>['handler'] = () => null) =>
  defineContract({
    name: 'probe',
    methods: { call: { args: { n: Count }, handler } },
    queries: { ask: { handler: query } },
  })

function networkOf(contract: Contract, options: TestNetworkOptions = {}) {
  const warnings: Warning[] = []
  const network = new TestNetwork([contract], { onWarning: (warning) => warnings.push(warning), ...options })
  const call = (n = 0) => network.submit('maker', 'probe', 'call', { n })
  return { network, warnings, call, ask: () => network.query('probe', 'ask') }
}

afterEach(() => vi.restoreAllMocks())

describe('a contract that mutates an object provided by the engine', () => {
  const bookings = cell<{ names: string[] }>('bookings', { names: [] })
  const objects: Record<string, (ctx: Parameters<Handler>[0]) => object> = {
    'the initial value of a cell': (ctx) => bookings.get(ctx.state).names,
    'the caller': (ctx) => ctx.caller,
    'the roles of the caller': (ctx) => ctx.caller.roles,
    'the parameters of the network': (ctx) => ctx.parameters,
    'the crypto suite': (ctx) => ctx.crypto,
  }

  it.each(Object.entries(objects))('does not affect other calls: %s', async (_, objectOf) => {
    const handler: Handler = (ctx, { n }) => {
      const wasChanged = 9 in objectOf(ctx)
      Object.assign(objectOf(ctx), { 9: 'changed' })
      return n === 1 ? ctx.refuse('probe/no', 'refused') : wasChanged
    }
    const query = (ctx: object) => handler({ caller: { roles: [] }, ...ctx } as never, { n: 0 }) as boolean
    const { call, ask } = networkOf(probeOf(handler, query), { checkContracts: false })
    expect([call(1).code, call().result, await ask(), call().result, await ask()]).toEqual([
      'probe/no',
      false,
      false,
      false,
      false,
    ])
  })

  it("does not affect the replica's genesis", () => {
    const genesis = genesisOf()
    const before = structuredClone(genesis)
    const contract = defineContract({
      name: 'probe',
      genesis(document) {
        Object.assign(document, { network: 'changed' })
        return []
      },
    })
    createRuntime({ contracts: [...BUILT_IN_CONTRACTS, contract], suite: nativeSuite, genesis }).genesisState()
    expect(genesis).toEqual(before)
  })
})

describe('a promise created by a contract', () => {
  const later = async (ctx: { refuse(code: 'probe/no', detail: string): never }) => {
    await new Promise(setImmediate)
    ctx.refuse('probe/no', 'too late')
  }
  const mistakes: Record<string, [(ctx: never) => unknown, string]> = {
    'a promise that the handler returns': [later, 'runtime/contract-fault'],
    'a rejected promise': [() => Promise.reject(new Error('no')), 'runtime/contract-fault'],
    'a promise inside the result': [(ctx) => ({ done: later(ctx) }), 'runtime/contract-fault'],
    'a promise from a forEach callback': [(ctx) => [ctx, ctx].forEach(later), ''],
    'a promise created by another promise': [(ctx) => void Promise.resolve().then(() => void later(ctx)), ''],
  }

  /** Vitest fails the run for an unhandled rejection too, but only at its end. */
  async function unhandledDuring(run: () => unknown): Promise<unknown[]> {
    const seen: unknown[] = []
    const listener = (error: unknown) => seen.push(error)
    process.on('unhandledRejection', listener)
    await run()
    for (let turns = 0; turns < 4; turns++) await new Promise(setImmediate)
    process.off('unhandledRejection', listener)
    return seen
  }

  it.each(Object.entries(mistakes))('cannot crash the process: %s', async (_, [mistake, code]) => {
    const handler = (ctx: unknown) => mistake(ctx as never) as null
    const query = async (ctx: Parameters<QueryOutline['handler']>[0]) => {
      await ctx.list('', 1)
      return handler(ctx)
    }
    const { call, ask } = networkOf(probeOf(handler, query))
    expect(await unhandledDuring(() => expect(call().code).toBe(code))).toEqual([])
    expect(await unhandledDuring(() => ask().catch(() => undefined))).toEqual([])
  })

  it('cannot change the state after the call has ended, and the attempt causes a warning', async () => {
    const write = async (ctx: Parameters<Handler>[0]) => ctx.state.set('late', await 1)
    const { call, ask, warnings } = networkOf(
      probeOf(
        (ctx) => void write(ctx),
        (ctx) => ctx.state.get('late'),
      ),
    )
    expect(call().status).toBe('done')
    await new Promise(setImmediate)
    expect(await ask()).toBe(null)
    expect(warnings).toMatchObject([{ method: 'call', problem: expect.stringContaining('after it had returned') }])
  })

  it('causes a fault that explains the mistake if the handler returns the promise', () => {
    const { call } = networkOf(probeOf((ctx) => later(ctx) as never))
    expect(call().fault?.message).toContain('the handler returned a promise')
  })

  it('is detected at startup if the method is async: a test network throws, and a replica only warns', () => {
    const probe = probeOf(() => null)
    const contract = { ...probe, methods: { call: { ...probe.methods.call, handler: later as never } } }
    expect(() => new TestNetwork([contract])).toThrow('the method call of probe is async')
    const onWarning = vi.fn()
    createRuntime({ contracts: [...BUILT_IN_CONTRACTS, contract], suite: nativeSuite, genesis: genesisOf(), onWarning })
    expect(onWarning.mock.calls).toEqual([
      [{ contract: 'probe', method: 'call', problem: expect.stringContaining('async') }],
    ])
  })
})

describe('the determinism check', () => {
  const ONE_DAY_MS = 86_400_000
  let counter = 0
  const seen = new Set<number>()
  const mistakes: Record<string, [Handler, string]> = {
    'Date.now': [() => Date.now(), 'the clock'],
    'new Date, stored': [(ctx) => ctx.state.set('year', new Date().getUTCFullYear()), 'the clock'],
    'a deadline that has passed': [(ctx) => (Date.now() > 1e12 ? ctx.refuse('probe/late', 'late') : null), 'the clock'],
    'a check whether a period is still running': [() => Math.abs(Date.now() - startMs) < ONE_DAY_MS, 'the clock'],
    'performance.now in an event': [(ctx) => ctx.emit('probe/at', Math.trunc(performance.now() / 1e9)), 'the clock'],
    'process.hrtime': [() => Number(process.hrtime.bigint() / 10n ** 15n), 'the clock'],
    'process.uptime': [() => Math.trunc(process.uptime() / 1e6), 'the clock'],
    'a rarely true test of Math.random': [() => Math.random() < 1e-9, 'random numbers'],
    'a random id': [() => randomUUID(), 'random bytes'],
    'local time': [(ctx) => new Date(ctx.timeMs + ONE_DAY_MS / 2).getDate(), 'the time zone'],
    'local midnight': [(ctx) => new Date(ctx.timeMs).setHours(0, 0, 0, 0), 'the time zone'],
    'a local date': [() => new Date(2026, 0, 1).getTime(), 'the time zone'],
    'the time zone offset': [(ctx) => new Date(ctx.timeMs).getTimezoneOffset() > 0, 'the time zone'],
    'the environment': [() => process.env.PROBE_RATE ?? 'default', 'a variable of the environment'],
    'a module-level counter': [() => ++counter, 'a variable of its module'],
    'a module-level set': [
      (ctx, { n }) => (seen.has(n) ? ctx.refuse('probe/seen', 'seen') : void seen.add(n)),
      'a variable',
    ],
  }
  const startMs = Date.now()

  it.each(Object.entries(mistakes))(
    'fails a nondeterministic call with an error that names the method and the cause: %s',
    (_, [handler, cause]) => {
      const globals = () => [
        Date,
        Date.now,
        Date.prototype.getDate,
        Date.prototype.setHours,
        Math.random,
        process.hrtime.bigint,
        performance.now,
        process.env,
        console.log,
      ]
      const before = globals()
      const { code, fault } = networkOf(probeOf(handler)).call()
      expect(code).toBe('runtime/contract-fault')
      expect(fault?.message).toContain('the outcome of probe/call depends on')
      expect(fault?.message).toContain(cause)
      for (const [i, value] of globals().entries()) expect(value).toBe(before[i])
    },
  )

  it('fails a call that reads a module variable set by another call', () => {
    let last = 0
    const handler: Handler = (_, { n }) => {
      if (n === 0) return last
      last = n
      return null
    }
    const { call } = networkOf(probeOf(handler))
    expect([call(1).code, call(2).code, call(0).code]).toEqual(['', '', 'runtime/contract-fault'])
  })

  it('only warns about a nondeterministic query', async () => {
    const total = { sum: 0 }
    const { call, ask, warnings } = networkOf(
      probeOf(
        (_, { n }) => {
          total.sum += n
        },
        () => total,
      ),
    )
    call(5)
    await ask()
    expect(warnings).toMatchObject([{ method: 'ask', problem: expect.stringContaining('outside the ledger') }])
  })

  it('accepts a method that only logs the time, keeps a cache or uses an explicit time zone', () => {
    const log = vi.spyOn(console, 'log').mockImplementation(() => undefined)
    const squares = new Map<number, number>()
    const handler: Handler = (ctx, { n }) => {
      console.log(new Date(), Math.random())
      squares.set(n, squares.get(n) ?? n * n)
      const date = new Date(ctx.timeMs)
      return [squares.get(n) ?? 0, date.toISOString(), date.toLocaleString('sv', { timeZone: 'UTC' })]
    }
    const { call, warnings } = networkOf(probeOf(handler))
    expect(call(3).result).toEqual([9, '2026-01-01T00:00:00.000Z', '2026-01-01 00:00:00'])
    expect(call(3).status).toBe('done')
    expect(log).toHaveBeenCalledTimes(2)
    expect(warnings).toEqual([])
  })

  it('does not rerun a method if checkContracts is off', () => {
    let runs = 0
    expect(
      networkOf(
        probeOf(() => ++runs),
        { checkContracts: false },
      ).call().result,
    ).toBe(1)
  })
})

describe('a query', () => {
  const reports = table<string>('reports')
  const file: Handler = (ctx, { n }) => reports.set(ctx.state, `r${n}`, 'x'.repeat(n))

  it('reads from a single height on a test network, even if a block is added meanwhile', async () => {
    const count = async (ctx: Parameters<QueryOutline['handler']>[0]) => (await reports.list(ctx)).length
    const { call, ask } = networkOf(probeOf(file, async (ctx) => [await count(ctx), await count(ctx)]))
    call(1)
    const answer = ask()
    call(2)
    expect([await answer, await ask()]).toEqual([
      [1, 1],
      [2, 2],
    ])
  })

  it('returns a page of ordinary records, but fails with a hint to lower `limit` if the records are very large', async () => {
    const { call, ask } = networkOf(probeOf(file, (ctx) => reports.list(ctx)))
    for (let n = 0; n < 80; n++) call(1_000 + n)
    expect(await ask()).toHaveLength(80)
    for (let n = 0; n < 20; n++) call(60_000 + n)
    await expect(ask()).rejects.toMatchObject({
      code: 'runtime/answer-too-large',
      remedy: expect.stringContaining('`limit`'),
    })
  })

  it('has the lower response size limit, and fails as a contract fault, if it is defined without defineContract', async () => {
    const probe = probeOf(file, (ctx) => reports.list(ctx))
    const { unlisted: _, ...asIn040 } = probe.queries.ask
    const { call, ask } = networkOf({ ...probe, queries: { ask: asIn040 } })
    for (let n = 0; n < 80; n++) call(1_000 + n)
    const remedy = expect.stringMatching(/smaller page.*has 83401 characters, and the limit is 65536/)
    await expect(ask()).rejects.toMatchObject({ code: 'runtime/contract-fault', remedy })
  })

  it('cannot return a result after its state became unreadable, even if it catches the error', async () => {
    const contract = probeOf(file, (ctx) =>
      ctx.list('', 1).then(
        () => 'listed',
        () => 'caught',
      ),
    )
    const runtime = createRuntime({
      contracts: [...BUILT_IN_CONTRACTS, contract],
      suite: nativeSuite,
      genesis: genesisOf(),
    })
    const list = () => Promise.reject(new EtalonError('read/overtaken', 'too slow'))
    const pinned = { get: () => undefined, list, release: vi.fn() }
    const answer = await runtime.query('probe', 'ask', {}, { ...pinned, pin: () => pinned }, 0)
    expect(answer).toMatchObject({ ok: false, code: 'read/overtaken' })
    expect(pinned.release).toHaveBeenCalledOnce()
  })
})

it('two table ids that map to the same state key share one record, and the collision causes one warning', () => {
  const files = table<number, [string, string]>('files')
  const Part = Type.String({ maxLength: 8 })
  const contract = defineContract({
    name: 'probe',
    methods: {
      put: {
        args: { folder: Part, name: Part },
        handler(ctx, { folder, name }) {
          files.set(ctx.state, [folder, name], (files.get(ctx.state, [folder, name]) ?? 0) + 1)
          return ctx.state.get('files/a/b/c')
        },
      },
    },
  })
  const { network, warnings } = networkOf(contract)
  expect(network.submit('nmi', 'probe', 'put', { folder: 'a', name: 'b/c' }).result).toBe(1)
  expect(warnings).toEqual([])
  expect(network.submit('nmi', 'probe', 'put', { folder: 'a/b', name: 'c' }).result).toBe(2)
  expect(warnings).toMatchObject([{ method: 'put', problem: expect.stringContaining('table files has a slash') }])
})

it('a fault message shows the content of a thrown value that is not an Error', () => {
  const thrown = (value: unknown) =>
    networkOf(
      probeOf(() => {
        throw value
      }),
    ).call().fault?.message
  expect(thrown({ code: 7 })).toBe('{"code":7}')
  expect(thrown({ size: 1n })).toBe('the handler threw a value that cannot be shown')
})
