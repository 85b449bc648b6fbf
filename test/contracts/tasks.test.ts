import { describe, expect, it } from 'vitest'
import { nativeSuite } from '../../src/base/crypto/native.ts'
import { runJob } from '../../src/contracts/engine/task.ts'
import { type Ahead, BUILT_IN_CONTRACTS, defineMethod, object, type Task, Type } from '../../src/contracts/index.ts'
import { tasksOf } from '../../src/contracts/tasks.ts'
import { recordStatement } from '../../src/metrology/rules/pki/statements.ts'
import { MeterChain, testKey } from './pki-support.ts'
import { Chain, transaction } from './support.ts'

/** Executes one call with and without the first stage. The handler returns the output for the input 1. */
function bothWays(task: Task<{ list: number[] }, number>, hints: Partial<Ahead> = {}) {
  let runs = 0
  const counted: typeof task = (...given) => {
    runs += 1
    return task(...given)
  }
  const call = defineMethod({
    summary: 'Runs a task.',
    args: object({ list: Type.Array(Type.Integer({ minimum: 0, maximum: 9 }), { maxItems: 4 }) }),
    roles: 'any',
    ahead: { task: counted, input: () => 1, ...hints } as never,
    events: [],
    refusals: [],
    handler: (ctx) => ctx.run(counted, 1) as never,
  })
  const contract = { name: 'own', version: '1.0.0', summary: '', reads: [], events: {}, refusals: {}, queries: {} }
  const [without, here, ahead] = ['in the handler', 'on this thread', 'as in a worker'].map((way) => {
    const chain = new Chain([...BUILT_IN_CONTRACTS, { ...contract, methods: { call } }])
    const sent = transaction('own.call', { from: 'maker', args: { list: [2, 1] } })
    for (const first of way === 'in the handler' ? [] : chain.runtime.ahead([sent], chain.state, 1)) {
      const job = first.job(chain.state)
      const output = job && (way === 'on this thread' ? first.run(job) : runJob(job, nativeSuite))
      if (job && output !== undefined) first.done(job, output)
    }
    runs = 0
    const [result] = chain.block(sent)
    return { outcome: result?.code || result?.value, runs }
  })
  expect(ahead?.outcome).toEqual(without?.outcome)
  expect(here).toEqual(ahead)
  return ahead
}

const fail = (): never => {
  throw new Error('a bug')
}

describe('a task', () => {
  const sum: Task<{ list: number[] }, number> = ({ list }, input) => ({ sum: list.reduce((a, b) => a + b, input) })

  it('that has run ahead of time gives the same result, and does not run again during execution', () =>
    expect(bothWays(sum)).toEqual({ outcome: { sum: 4 }, runs: 0 }))

  it.each<[string, Partial<Ahead>]>([
    ['names another input', { input: () => 2 }],
    ['names no input', { input: () => undefined }],
    ['names another task', { task: () => ({ sum: 0 }) }],
    ['throws', { input: fail, keys: fail }],
  ])("runs during block execution, with the same result, if the method's `ahead` hint %s", (_, hints) =>
    expect(bothWays(sum, hints)).toEqual({ outcome: { sum: 4 }, runs: 1 }),
  )

  it('whose output contains undefined, NaN or -0 gives the same result whether or not it runs ahead of time', () => {
    const outcome = { list: [null], nan: null, zero: 0 }
    expect(bothWays(() => ({ absent: undefined, list: [undefined], nan: Number.NaN, zero: -0 }))).toEqual({
      outcome,
      runs: 0,
    })
  })

  it.each<[string, Task<{ list: number[] }, number>]>([
    ['throws', fail],
    ['changes its arguments', ({ list }) => list.sort()],
  ])('that %s causes a fault whether or not it runs ahead of time', (_, task) =>
    expect(bothWays(task)?.outcome).toBe('runtime/contract-fault'),
  )
})

describe('a state value that was read ahead', () => {
  function runAhead(chain: Chain, sent) {
    const [first] = chain.runtime.ahead([sent], chain.state, chain.height + 1)
    const job = first.job(chain.state)
    first.done(job, first.run(job))
  }

  it('does not hide a revocation that comes before the call', () => {
    const [chain, key] = [new MeterChain(), testKey('p256', 1)]
    chain.enliven('meter', key)
    const signature = key.sign(recordStatement('meter', 1, '42'))
    const args = { instrument: 'meter', format: 'etalon-1', message: '42', counter: 1, signature }
    const reading = transaction('pki.anchor', { from: 'grid', client: 'collector', args })
    runAhead(chain, reading)
    const revoked = { instrument: 'meter', reason: 'key stolen', invalidSinceMs: chain.timeMs }
    const results = chain.block(transaction('pki.revoke', { from: 'inmetro', args: revoked }), reading)
    expect(results.map(({ code }) => code)).toEqual(['', 'pki/revoked'])
  })

  it("reaches a module's handler as it is stored, even if `input` has changed it", () => {
    const task = () => null
    const call = defineMethod({
      summary: 'Returns the list.',
      args: object({}),
      roles: 'any',
      ahead: { task, input: ({ state }) => state.get<number[]>('list').push(3) },
      events: [],
      refusals: [],
      handler: (ctx) => ctx.state.get('list'),
    })
    const own = { name: 'own', version: '1.0.0', summary: '', reads: [], events: {}, refusals: {}, queries: {} }
    const chain = new Chain([...BUILT_IN_CONTRACTS, { ...own, methods: { call } }])
    chain.state.apply([{ key: 'own/list', value: Buffer.from('[1,2]') }])
    const sent = transaction('own.call', { from: 'maker' })
    runAhead(chain, sent)
    expect(chain.block(sent)[0].value).toEqual([1, 2])
  })
})

it('the built-in task list, which workers use, contains every task that the built-in contracts declare', () => {
  expect(tasksOf(BUILT_IN_CONTRACTS)).toEqual(tasksOf([]))
})
