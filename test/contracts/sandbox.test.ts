import { ed25519 } from '@noble/curves/ed25519.js'
import { afterEach, describe, expect, it, vi } from 'vitest'
import { readEngineFile } from '../../src/base/engine-file.ts'
import { StateUnreadable, TestNetwork } from '../../src/contracts/index.ts'
import { provideEngine } from '../../src/contracts/sandbox/engine.ts'
import { Machine } from '../../src/contracts/sandbox/machine.ts'
import { machineOfCalls, Programs } from '../../src/contracts/sandbox/sandbox.ts'
import { built, handWritten } from '../support/built-code.ts'

afterEach(() => vi.restoreAllMocks())

const callOf = (file: string) => {
  const network = new TestNetwork([file])
  return () => network.submit('maker', 'probe', 'call', {})
}
/** Runs the body of a function, and gives its result to the host. */
const returning = (body: string) => callOf(handWritten(`return JSON.stringify(['done', (() => { ${body} })()])`))

describe('sandboxed code', () => {
  it.each([
    ['fuel', 'for (;;) try { for (;;); } catch {}'],
    ['fuel', 'return /(a+)+$/.test("a".repeat(60) + "b")'],
    ['fuel', 'return new Array(1e9) + ""'],
    ['fuel', 'const bytes = new Uint8Array(4e6); for (;;) bytes.copyWithin(1, 0)'],
    ['memory', 'try { return new Uint8Array(12e6).length } catch { return 0 }'],
    ['depth', 'const f = () => { try { return f() } catch { return 0 } }; return f()'],
    ['depth', 'return JSON.parse("[".repeat(40000))'],
    ['depth', 'return eval("(".repeat(40000))'],
    ['depth', 'const p = new Proxy({}, { get: (_, key) => p[key] }); return p.x'],
    ['depth', 'return eval("(function f(n) { return n && f(" + "n - 1,".repeat(3000) + ") + 1 })")(100)'],
  ])('that runs out of %s cannot catch the error, and changes no state: %s', (limit, body) => {
    const call = returning(`if (host('["get","ran"]')) return 'kept'; host('["set","ran",1]'); ${body}`)
    const [first, second] = [call(), call()]
    expect(first).toMatchObject({
      code: 'runtime/contract-fault',
      detail: expect.stringContaining(`ran out of ${limit}`),
    })
    expect([second.detail, second.fuel]).toEqual([first.detail, first.fuel])
  })

  it('can recurse 200 levels deep', () => {
    expect(returning('const f = (n) => (n ? f(n - 1) + 1 : 0); return f(200)')().result).toBe(200)
  })

  it('can contain 20 nested callbacks', () => {
    expect(returning(`return ${'[0].map(() => { return '.repeat(20)}1${'})[0]'.repeat(20)}`)().result).toBe(1)
  })

  it("gets 10,000 fuel per unit of the method's declared cost", () => {
    expect(callOf(handWritten('for (;;);', {}, 3))().fuel).toBe(30_000)
  })
})

describe('sandbox globals', () => {
  it.each(['Date.now()', 'new Date().getTime()', 'Math.random()'])(
    'do not support %s, and the error message suggests ctx.timeMs',
    (read) => {
      expect(returning(`return ${read}`)().detail).toContain('ctx.timeMs')
    },
  )

  it('do not include process, require or fetch, use UTC, and give NaN a fixed bit pattern', () => {
    const nan = 'new Uint32Array(Float32Array.of(Math.sqrt(globalThis.x ?? -1), 0 * Infinity).buffer)'
    const body = `return [typeof process, typeof require, typeof fetch, new Date(0).getHours(), ...${nan}]`
    expect(returning(body)().result).toEqual(['undefined', 'undefined', 'undefined', 0, 0x7fc0_0000, 0x7fc0_0000])
  })

  it('keep no state from an earlier call', () => {
    const call = returning(
      'Array.prototype.n = ([].n ?? 0) + 1; globalThis.m = (globalThis.m ?? 0) + 1; return [[].n, m]',
    )
    expect([call().result, call().result]).toEqual([
      [1, 1],
      [1, 1],
    ])
  })
})

describe('the sandbox host', () => {
  it.each([
    ['return "nonsense"', 'not a list in JSON'],
    ['return \'["done"]\'', 'has the type undefined'],
    ['return \'["done",0.5]\'', 'not an integer'],
    ['return \'["done",{"__proto__":1}]\'', '__proto__'],
    ['return \'["refused","replica/busy",""]\'', 'must have the form probe/'],
    ['return \'["list","",1]\'', 'must be a well-formed text'],
    ['return JSON.stringify(["done", "x".repeat(70000)])', 'longer than 65536'],
    ['host(\'["emit","governance/view",1]\')', 'must have the form probe/'],
    ['host(\'["get","keys/a","identity"]\')', 'must list identity in reads'],
    ['host(\'["get","\\\\ud800"]\')', 'well-formed'],
    ['host(JSON.stringify(["get", "k".repeat(600)]))', 'at most 512'],
    ['host(\'["writable","identity"]\')', 'something unknown'],
    ['host(\'["fact","constructor"]\')', 'unknown fact'],
    ['host(\'["sha256",[256]]\')', 'takes bytes'],
    ['host(\'["verifyEcdsa",[],[],[],{"curve":"toString"}]\')', 'must be one of'],
    ['for (let n = 0; ; n++) host(JSON.stringify(["set", "k" + n, n]))', 'at most 256 keys'],
    ['host()', 'crashed'],
    ['throw { toString() { throw 1 } }', 'cannot be shown'],
  ])('turns invalid output from the sandbox into a fault: %s', (body, detail) => {
    const receipt = callOf(handWritten(body))()
    expect(receipt).toMatchObject({
      code: 'runtime/contract-fault',
      detail: expect.stringContaining(detail),
      events: [],
    })
  })

  it('does not let a query write state or read the caller', async () => {
    for (const request of ['["set","a",1]', '["fact","caller"]']) {
      const network = new TestNetwork([handWritten(`host('${request}')`)])
      await expect(network.query('probe', 'ask')).rejects.toThrow('only a method')
    }
  })

  it('throws on its own stack overflow, instead of recording it as a contract fault in a receipt', async () => {
    const network = new TestNetwork([handWritten('return \'["done",1]\'')])
    vi.spyOn(Machine.prototype, 'send').mockImplementation(() => {
      throw new RangeError('Maximum call stack size exceeded')
    })
    expect(() => network.submit('maker', 'probe', 'call', {})).toThrow(StateUnreadable)
    await expect(network.query('probe', 'ask')).rejects.toThrow(StateUnreadable)
  })

  it("does not report a valid signature as invalid if the host's stack overflows during verification", () => {
    const secret = new Uint8Array(32)
    const signed = [ed25519.getPublicKey(secret), secret, ed25519.sign(secret, secret)].map((bytes) => [...bytes])
    const request = JSON.stringify(['verifyEd25519', ...signed])
    const call = returning(`const f = (n) => (n ? f(n - 1) + '' : host('${request}')); return f(20)`)
    expect(call().result).toBe('true')
    let verdict: unknown = null
    // Calls from the deepest frame, and then from each one above it, until the stack suffices.
    const descend = () => {
      try {
        descend()
      } catch {}
      verdict ??= call().result
    }
    descend()
    expect(verdict).toBe('true')
  })

  it('rejects an engine file with the wrong hash', () => {
    const bytes = Uint8Array.from(readEngineFile())
    bytes[bytes.length - 1] ^= 1
    expect(() => provideEngine(bytes)).toThrow('the engine has the hash')
  })
})

it('the program cache evicts the least recently used program when it is full, and affects neither results nor fuel use', () => {
  const loaded: string[] = []
  const codeOf = (n: number) => ({
    hash: `${n}`,
    text() {
      loaded.push(`${n}`)
      return `var big = new Int32Array(100000).fill(${n}); var etalon = () => String(big[n = 99999]++)`
    },
  })
  const run = (programs: Programs, n: number) => {
    const { image } = programs.get(codeOf(n))
    const machine = machineOfCalls()
    machine.begin(image, 100_000, () => '')
    return [machine.send(''), machine.fuelUsed]
  }
  const order = [1, 2, 1, 3, 1, 2]
  const small = new Programs(1_000_000)
  const cached = order.map((n) => run(small, n))
  expect(loaded.join('')).toBe('1232')
  expect(cached.map(([result]) => result).join('')).toBe('121312')
  expect(order.map((n) => run(new Programs(0), n))).toEqual(cached)
})

it('a contract that uses an npm library gives the same receipts and query results whether deployed or trusted', async () => {
  const source = `import Decimal from 'decimal.js'
    const prices = table('prices')
    export default defineContract({
      name: 'probe', reads: ['identity'],
      genesis: ({ network }) => [{ key: 'prices/first', value: network }],
      methods: { call: { args: { id: Name, net: Count }, cost: 30, handler(ctx, { id, net }) {
        prices.needFree(ctx, id, 'probe/exists')
        const gross = new Decimal(net).times('1.19').toFixed(2)
        prices.set(ctx.state, id, gross)
        ctx.emit('probe/priced', { by: ctx.caller.organization, at: ctx.timeMs })
        const hash = ctx.crypto.sha256(new TextEncoder().encode('grün'))
        const isSigned = ctx.crypto.verifyEd25519(hash, hash, hash)
        return [gross, hash[0], isSigned, ctx.other('identity').get('organizations/nmi').roles, ctx.parameters.window]
      } } },
      queries: { ask: { handler: async (ctx) => Promise.all([prices.list(ctx), prices.list(ctx, { after: 'a', limit: 1 })]) } },
    })`
  const library = await import('../../src/contracts/index.ts')
  const { default: Decimal } = await import('decimal.js')
  const names = { ...library, Decimal }
  const body = source.replace(/^import.*/, '').replace('export default', 'return')
  const trusted = new Function(...Object.keys(names), body)(...Object.values(names))
  const outcomes = async (network: TestNetwork) => {
    const calls = ['a', 'b', 'a'].map((id) => network.submit('maker', 'probe', 'call', { id, net: 999 }))
    const receipts = calls.map(({ status, code, detail, result, events }) => ({ status, code, detail, result, events }))
    return [receipts, await network.query('probe', 'ask')] as const
  }
  const deployed = await outcomes(new TestNetwork([await built(source)]))
  expect(deployed).toEqual(await outcomes(new TestNetwork([trusted])))
  expect(deployed[1]).toEqual([['1188.81', '1188.81', 'test'], ['1188.81']])
})

it("a contract's argument patterns are matched inside the sandbox, so catastrophic backtracking runs out of fuel", async () => {
  const file = await built(`const args = { text: Type.String({ maxLength: 99, pattern: '^(a+)+$' }) }
    export default defineContract({ name: 'probe', methods: { call: { args, handler: () => 0 / 0 } } })`)
  const network = new TestNetwork([file])
  const call = (text: unknown) => network.submit('maker', 'probe', 'call', { text })
  expect(call(`${'a'.repeat(90)}b`).detail).toContain('ran out of fuel')
  expect(call('b')).toMatchObject({
    code: 'runtime/invalid-arguments',
    detail: expect.stringContaining('matches ^(a+)+$'),
  })
  expect(() => call(7)).toThrow('text: expected a string')
  expect(call('a').detail).toContain('NaN cannot be stored')
})
