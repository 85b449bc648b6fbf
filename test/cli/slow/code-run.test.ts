import { execFileSync } from 'node:child_process'
import { copyFileSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, relative } from 'node:path'
import { beforeAll, describe, expect, it } from 'vitest'
import { runAlgorithm, TestNetwork } from '../../../src/contracts/index.ts'
import { CLANG_FLAGS, hasClang } from '../../support/clang.ts'
import { wasiProgram } from '../../support/wasi-program.ts'
import { assemble, commandPrinting, commandText } from '../../support/wat.ts'
import { inProcess, lastJson, temporaryFolder } from '../support.ts'

const at = temporaryFolder()

function write(name: string, content: string | Uint8Array): string {
  mkdirSync(dirname(at(name)), { recursive: true })
  writeFileSync(at(name), content)
  return at(name)
}

const ALGORITHM = `import { Count, defineAlgorithm, object } from 'etalon/contracts'
import { netOf } from './parts/index.js'

export default defineAlgorithm({
  name: 'net-mass',
  summary: '',
  parameters: object({ tareGram: Count }),
  compute({ gram }: { gram: number }, { tareGram }) {
    console.log('the tare is', tareGram, '\\u001b[2J')
    return { values: [{ name: 'net', value: String(netOf(gram, tareGram)), unit: '\\\\gram' }], checks: [], amounts: [] }
  },
})`
const PART = `type Gram = number

export function netOf(gross: Gram, tare: Gram): Gram {
  if (gross < tare) throw new RangeError('lighter than its tare')
  return gross - tare
}`

const run = (input: string, ...more: string[]) =>
  inProcess('code', 'run', at('out/net.js'), input, '--parameters', at('tare.json'), ...more)

beforeAll(async () => {
  write('parts/index.ts', PART)
  write('tare.json', '\ufeff{"tareGram": 173}\r\n')
  mkdirSync(at('out'))
  await inProcess('code', 'build', write('net.ts', ALGORITHM), '--out', at('out/net.js'))
  await inProcess('code', 'build', 'examples/own-contract/contract.ts', '--out', at('weights.js'))
})

describe('etalon code run with an algorithm', () => {
  it('prints the result, the logs and the fuel', async () => {
    const { fuel } = runAlgorithm(
      readFileSync(at('out/net.js'), 'utf8'),
      { gram: 1200 },
      { tareGram: 173 },
      { onRun() {} },
    )
    const { stdout, stderr, exit } = await run(write('raw.json', '{"gram":1200}'))
    expect([exit, stderr]).toEqual([0, 'the tare is 173 \\u001b[2J\n'])
    expect(stdout).toMatch(new RegExp(`^net-mass\n  net +1027 g\n  fuel used +${fuel}, including \\d+ for loading\n$`))
    for (const input of [at('raw.json'), `@${at('raw.json')}`, '{"gram":1200}']) {
      const values = [{ name: 'net', value: '1027' }]
      expect(lastJson(await run(input, '--json'))).toMatchObject({ values, checks: [], amounts: [], fuel })
    }
  })

  it('prints a stack trace with the source files and lines', async () => {
    const outcome = await run('{"gram":1}', '--json')
    const [part, main] = ['parts/index.ts', 'net.ts'].map((name) => relative('.', at(name)))
    expect(outcome.stderr).toContain(`\n    at netOf (${part}:4:`)
    expect(outcome.stderr).toContain(`\n    at compute (${main}:10:`)
    expect([outcome.exit, lastJson(outcome).error.code]).toEqual([1, 'runtime/contract-fault'])
    expect(JSON.parse(readFileSync(at('out/net.js.map'), 'utf8')).sources).toContain('../parts/index.ts')
  })

  it('warns if the source map is from another build', async () => {
    copyFileSync(at('out/net.js'), at('copy.js'))
    copyFileSync(at('weights.js.map'), at('copy.js.map'))
    const { stderr } = await inProcess('code', 'run', at('copy.js'), '{"gram":1}', '--parameters', at('tare.json'))
    expect(stderr).toMatch(/at netOf \(code file:\d+.*copy.js.map is missing or from another build/s)
  })

  it('refuses missing parameters, and input that is unreadable, too large or contains a fractional number', async () => {
    const codeOf = async (...args: string[]) =>
      lastJson(await inProcess('code', 'run', at('out/net.js'), ...args, '--json')).error
    expect(await codeOf('{"gram":1}')).toMatchObject({
      code: 'measuring/bad-input',
      message: expect.stringContaining('tareGram'),
    })
    expect(await codeOf('{"gram":1.5}')).toMatchObject({ code: 'cli/bad-arguments' })
    expect(await codeOf(at('absent.json'))).toMatchObject({ code: 'cli/unreadable' })
    expect((await run(JSON.stringify({ gram: 200, note: 'x'.repeat(40_000) }))).stderr).toContain('at most 40000')
  })
})

describe('etalon code run with a program', () => {
  const runModule = (file: Uint8Array, rawData: string, ...flags: readonly string[]) =>
    inProcess('code', 'run', write('program.wasm', file), write('raw', rawData), '--json', ...flags)

  it('shows the logs and a source-mapped stack trace if a JavaScript program fails', async () => {
    const ran = await run('{"gram":1}', '--attested', '--json')
    expect(ran.stderr).toMatch(/the tare is 173.*at netOf \(.*parts\/index\.ts:4:/s)
    expect(ran.stderr).not.toContain('\u001b')
    expect(lastJson(ran)).toMatchObject({
      error: { code: 'measure/program-failed' },
      logs: ['the tare is 173 \u001b[2J'],
      stack: expect.stringContaining('at netOf'),
    })
  })

  it('shows a backtrace after a trap, and suggests --stack-first if the stack lies above the data', async () => {
    const layout = '(global (mut i32) (i32.const 4096)) (data (i32.const 1024) "a")'
    const { stderr } = await runModule(assemble(commandText('unreachable', layout), { hasNames: true }), '1')
    expect(stderr).toMatch(/warning: .*--stack-first.*at start \(function 6\).*measure\/program-failed/s)
  })

  it("shows the program's output if it is not a valid result", async () => {
    const ran = await runModule(wasiProgram(), 'E{"value": nan}')
    expect([ran.stderr, lastJson(ran)]).toMatchObject([expect.stringContaining(': nan}'), { stdout: '{"value": nan}' }])
  })

  it('enforces execution profile 1 on a WebAssembly program unless --no-profile is given', async () => {
    const handler = commandPrinting([], '', 'try nop catch_all end')
    expect(lastJson(await runModule(handler, '1'))).toMatchObject({ error: { code: 'code/invalid' } })
    const nan = commandPrinting([], '', '(drop (f64.sqrt (f64.const -1)))')
    expect((await runModule(nan, '1', '--no-profile')).stderr).toContain('computed a NaN')
    expect(lastJson(await run('{}', '--no-profile', '--json'))).toMatchObject({ error: { code: 'cli/usage' } })
  })

  const FALLBACK = 'uses tail calls, so it runs without a profile'
  const refusalOf = (feature: string): object => ({
    error: {
      code: 'code/invalid',
      message: expect.stringContaining(`it uses ${feature}`),
      remedy: expect.stringMatching(/--no-profile.*wrong results/),
    },
  })

  it('runs a module that uses tail calls by dropping the execution profile, but requires --no-profile if the module also uses exception handling', async () => {
    // Misread as an instruction, the number 6 would be `try`.
    const calls = `${'(table 1 funcref)'.repeat(7)} (func return_call 6) (func) (func (return_call_indirect 6 (i32.const 0)))`
    expect(await runModule(commandPrinting([], calls), '1')).toMatchObject({
      exit: 0,
      stderr: expect.stringContaining(FALLBACK),
    })
    expect((await runModule(commandPrinting([]), '1', '--no-profile')).stderr).not.toContain(FALLBACK)
    const both = commandPrinting([], calls, 'try nop catch_all end')
    expect(lastJson(await runModule(both, '1'))).toMatchObject(refusalOf('exception handling'))
    expect((await runModule(both, '1', '--no-profile')).exit).toBe(0)
  })

  it.skipIf(!hasClang)('accepts the output of clang -mtail-call, unless it also uses relaxed SIMD', async () => {
    // Ordinary calls would overflow the stack at this depth.
    const source = String.raw`#include <stdio.h>
      #include <wasm_simd128.h>
      int (*volatile next)(int, int);
      int step(int left, int sum) {
        if (left == 0) return sum;
        [[clang::musttail]] return next(left - 1, sum + 2);
      }
      int main() {
      #ifdef __wasm_relaxed_simd__
        volatile v128_t x = wasm_f32x4_splat(2);
        x = wasm_f32x4_relaxed_madd(x, x, x);
      #endif
        next = step;
        printf("{\"values\":[{\"name\":\"sum\",\"value\":\"%d\",\"unit\":\"1\"}],\"checks\":[],\"amounts\":[]}", step(1000000, 0));
      }`
    const runBuilt = (...flags: readonly string[]) => {
      execFileSync('clang-19', [...CLANG_FLAGS, '-O2', ...flags, write('sum.c', source), '-o', at('sum.wasm')])
      return runModule(readFileSync(at('sum.wasm')), '1')
    }
    const ran = await runBuilt('-mtail-call')
    expect(ran.stderr).toContain(FALLBACK)
    expect(lastJson(ran)).toMatchObject({ values: [{ value: '2000000' }] })
    expect(lastJson(await runBuilt('-mtail-call', '-mrelaxed-simd'))).toMatchObject(refusalOf('relaxed SIMD'))
  })
})

describe('etalon code run with a contract', () => {
  const args = { id: 'kg-7', nominalGram: 1000, accuracyClass: 'F1' }
  const register = { caller: 'maker', method: 'register', args }
  const runCalls = (...calls: unknown[]) =>
    inProcess('code', 'run', at('weights.js'), JSON.stringify({ calls }), '--json')

  it('makes the calls in order, and reports the fuel used by each', async () => {
    const { fuel } = new TestNetwork([readFileSync(at('weights.js'), 'utf8')]).submit(
      'maker',
      'weights',
      'register',
      args,
    )
    const outcome = await runCalls(register, { query: 'weights' })
    expect(outcome.exit).toBe(0)
    expect(lastJson(outcome)).toMatchObject({
      loadFuel: expect.any(Number),
      calls: [
        { kind: 'method', name: 'register', fuel },
        { kind: 'query', name: 'weights', fuel: expect.any(Number), result: [{ id: 'kg-7', owner: 'maker' }] },
      ],
    })
  })

  it('continues after a refusal, and exits with an error', async () => {
    const outcome = await runCalls(register, register, { method: 'absent' }, { query: 'weights' })
    const codes = lastJson(outcome).calls.map(({ error }) => error?.code)
    expect([outcome.exit, ...codes]).toEqual([1, undefined, 'weights/exists', 'runtime/unknown-method', undefined])
    expect(lastJson(outcome).calls[2].fuel).toBeUndefined()
  })

  it.each([null, { args }, { ...register, caler: 'maker' }, { ...register, caller: 7 }])(
    'reports a malformed call: %j',
    async (call) => {
      expect(lastJson(await runCalls(register, call)).error.message).toContain('call 2 must be')
    },
  )
})
