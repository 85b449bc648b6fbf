import { format } from 'node:util'
import { afterEach, beforeAll, describe, expect, it, vi } from 'vitest'
import type { BuiltCode } from '../../src/apps/code/build.ts'
import { type CodeRun, runAlgorithm, TestNetwork } from '../../src/contracts/index.ts'
import { runAlgorithm as runUnmodified } from '../../src/contracts/measuring/algorithms/run-code.ts'
import { machineOfQueries } from '../../src/contracts/sandbox/sandbox.ts'
import { builtWithMap, handWritten } from '../support/built-code.ts'

afterEach(() => vi.restoreAllMocks())

const VALUES = `'%s of %d', 'one', 2, { a: [1n, -0, 'x'], b: null }, new Set([1]), new Map([[1, 2]]), Uint8Array.of(7)`
const CONTRACT = `const notes = table('notes')
console.log('loaded')
function gramOf(weight) {
  return weight.gram
}
export default defineContract({
  name: 'probe',
  genesis: () => (console.log('begun'), [{ key: 'notes/a', value: 1 }]),
  methods: {
    add: { handler(ctx) {
      notes.set(ctx.state, 'a', notes.get(ctx.state, 'a') + 1)
      ctx.emit('probe/added', 1)
      console.log('now', notes.get(ctx.state, 'a'), ctx.caller.organization)
    } },
    show: { handler: () => console.log(${VALUES}) },
    fail: { handler: () => gramOf(undefined) },
    half: { handler: (ctx) => notes.set(ctx.state, 'b', 0.5) },
    spin: { cost: 3, args: { n: Count }, handler(_, { n }) { for (let i = 0; i < n; i++) console.log(Array.from({ length: 40 }, Number).length) } },
    flood: { cost: 500, handler() { for (let i = 0; i < 1500; i++) console.log(i) } },
  },
  queries: {
    all: { async handler(ctx) { const all = await notes.list(ctx); console.log(all); return all } },
    sum: { args: { n: Count }, handler(_, { n }) { let sum = 0; while (n > 0) sum += n--; return sum } },
    broken: { async handler(ctx) { await notes.list(ctx); return gramOf(null) } },
  },
})`

describe('when it runs a deployed contract, TestNetwork', () => {
  let code: BuiltCode
  beforeAll(async () => {
    code = await builtWithMap(CONTRACT)
  })

  function start(sourceMaps = [JSON.stringify(code.sourceMap)]) {
    const runs: CodeRun[] = []
    const network = new TestNetwork([code.text], { sourceMaps, onRun: (run) => runs.push(run) })
    return { network, runs, call: (method: string) => network.submit('maker', 'probe', method, {}) }
  }

  it('reports the logs and fuel for loading, genesis, each call and each query', async () => {
    const { network, runs, call } = start()
    const receipts = [call('add'), call('add')]
    expect(await network.query('probe', 'all')).toEqual([3])
    expect(receipts.map(({ events }) => events.length)).toEqual([1, 1])
    expect(runs).toEqual([
      { code: 'probe', kind: 'load', name: '', fuel: code.loadFuel, logs: ['loaded'] },
      { code: 'probe', kind: 'genesis', name: '', fuel: expect.any(Number), logs: ['begun'] },
      { code: 'probe', kind: 'method', name: 'add', fuel: receipts[0].fuel, logs: ['now 2 maker'] },
      { code: 'probe', kind: 'method', name: 'add', fuel: receipts[1].fuel, logs: ['now 3 maker'] },
      { code: 'probe', kind: 'query', name: 'all', fuel: machineOfQueries().fuelUsed, logs: ['[ 3 ]'] },
    ])
  })

  it('reports fuel separately for each of several parallel queries', async () => {
    const { network, runs } = start()
    const sizes = [1_000, 1, 100]
    for (const n of sizes) await network.query('probe', 'sum', { n })
    await Promise.all(sizes.map((n) => network.query('probe', 'sum', { n })))
    const fuel = runs.slice(-6).map((run) => run.fuel)
    expect(fuel.slice(3)).toEqual(fuel.slice(0, 3))
    expect(new Set(fuel).size).toBe(3)
  })

  it('formats logged values as Node does, and prints them by default', () => {
    const log = vi.spyOn(console, 'log').mockImplementation(() => undefined)
    new TestNetwork([code.text]).submit('maker', 'probe', 'show', {})
    expect(log.mock.calls.flat()).toEqual([
      'loaded',
      'begun',
      new Function('format', `return format(${VALUES})`)(format),
    ])
  })

  it("reports an exception's source lines, but keeps them out of the receipt's detail", async () => {
    const { network, call } = start()
    const { fault, detail } = call('fail')
    expect(fault?.stack).toMatch(
      /^the code threw: TypeError.*\n {4}at gramOf \(\S*source.js:5:\d+\)\n {4}at handler \(\S*source.js:17:\d+\)$/,
    )
    expect(detail).not.toContain('source.js')
    const error = await network.query('probe', 'broken').catch((it) => it)
    expect(error.cause.stack).toMatch(/at gramOf \(\S*source.js:5:\d+\)\n {4}at handler \(\S*source.js:25:/)
  })

  it('reports the source line at which the contract tries to store an invalid value', () => {
    expect(start().call('half').fault?.stack).toMatch(/not an integer\n {4}at handler \(\S*source.js:18:\d+\)$/)
  })

  it('reports lines in the code file if the source map is from another build', () => {
    const stale = JSON.stringify({ ...code.sourceMap, x_etalon_code: '0' })
    const [, line] = /at gramOf \(code file:(\d+):/.exec(start([stale]).call('fail').fault?.stack ?? '') ?? []
    expect(code.text.split('\n')[Number(line) - 1]).toContain('return weight.gram')
    expect(() => start(['probe.js.map'])).toThrow('takes the texts')
  })

  it('stops logging when the fuel runs out, or after 1,000 lines', () => {
    const { network, runs, call } = start()
    const spin = (n: number) => network.submit('maker', 'probe', 'spin', { n })
    let affordable = 0
    while (spin(affordable + 1).status === 'done') affordable++
    expect(spin(1_000).detail).toContain('ran out of fuel')
    expect(affordable).toBeGreaterThan(1)
    expect([affordable - 1, affordable, affordable + 1]).toContain(runs.at(-1)?.logs.length)
    expect(call('flood').status).toBe('done')
    expect(runs.at(-1)?.logs.slice(999)).toEqual(['999', expect.stringContaining('the rest is left out')])
  })

  it("keeps a call's effects even if the onRun listener throws", async () => {
    const onRun = ({ kind }: CodeRun): void => {
      if (kind === 'method') throw new Error('from the listener')
    }
    const network = new TestNetwork([code.text], { onRun })
    expect(() => network.submit('maker', 'probe', 'add', {})).toThrow('from the listener')
    expect(await network.query('probe', 'all')).toEqual([2])
  })
})

it("TestNetwork prints a contract's logs, with ESC characters escaped, even if the code replaces the console", () => {
  const log = vi.spyOn(console, 'log').mockImplementation(() => undefined)
  const body = `Object.assign(globalThis, { console: { log() {} } }); console.log('a\\x1b[2J\\nb'); return '["done",1]'`
  new TestNetwork([handWritten(body)]).submit('maker', 'probe', 'call', {})
  expect(log.mock.calls).toEqual([['a\\u001b[2J\nb']])
})

it('running an algorithm reports its logs and stack trace, and the same fuel as a run without debugging', async () => {
  const code = await builtWithMap(`export default { name: 'net', compute({ gram }) {
    console.log('gross', gram)
    if (gram < 0) throw new RangeError('negative')
    return { values: [], checks: [], amounts: [] }
  } }`)
  const runs: CodeRun[] = []
  const options = { sourceMaps: [JSON.stringify(code.sourceMap)], onRun: (run: CodeRun) => runs.push(run) }
  const unmodified = runUnmodified(code.text, { gram: 5 }, {})
  expect(runAlgorithm(code.text, { gram: 5 }, {}, options)).toEqual(unmodified)
  expect(runs.splice(0)).toMatchObject([{ fuel: code.loadFuel }, { fuel: unmodified.fuel, logs: ['gross 5'] }])
  expect(() => runAlgorithm(code.text, { gram: -1 }, {}, options)).toThrow('RangeError: negative')
  expect(runs[1]).toMatchObject({
    logs: ['gross -1'],
    stack: expect.stringMatching(/at compute \(\S*source.js:4:\d+\)$/),
  })
})
