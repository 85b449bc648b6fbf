import { execFileSync } from 'node:child_process'
import { readFileSync, writeFileSync } from 'node:fs'
import * as fc from 'fast-check'
import { describe, expect, it, onTestFinished } from 'vitest'
import { profileProblem, stackWarning } from '../../../../../src/apps/measuring/attestation/profile.ts'
import { findNaN, loadProgram, type ProgramInput } from '../../../../../src/apps/measuring/attestation/program.ts'
import { ProgramProcess } from '../../../../../src/apps/measuring/attestation/program-process.ts'
import { utf8 } from '../../../../../src/base/bytes.ts'
import { temporaryFolder } from '../../../../cli/support.ts'
import { fileOf } from '../../../../contracts/measuring-bench.ts'
import { CLANG_FLAGS, hasClang } from '../../../../support/clang.ts'
import { ARITHMETIC, digestOf, floatProgram, WASMTIME_DIGESTS } from '../../../../support/float-programs.ts'
import { cases } from '../../../../support/search.ts'
import { wasiProgram } from '../../../../support/wasi-program.ts'
import { assemble, commandPrinting, commandText, valuesIn, wordsAt } from '../../../../support/wat.ts'

const at = temporaryFolder()
const INPUT: ProgramInput = { rawData: new Uint8Array(), parameters: '{}', surroundings: 'usual' }
const withProfile = (file: Uint8Array, more: Partial<ProgramInput> = {}) =>
  loadProgram('wasi', file, 1)({ ...INPUT, ...more })
const withoutProfile = (file: Uint8Array, more: Partial<ProgramInput> = {}) =>
  loadProgram('wasi', file)({ ...INPUT, ...more })

const ZERO = '(i32.const 0)'
const VECTOR = '(v128.const i64x2 0 0)'
const header = (...bytes: readonly number[]) => Uint8Array.of(0, 0x61, 0x73, 0x6d, 1, 0, 0, 0, ...bytes)
const withCode = (...code: readonly number[]) => header(10, code.length + 4, 1, code.length + 2, 0, ...code, 0x0b)

describe('the check for WebAssembly profile 1', () => {
  it.each([
    ['exception handling', '(func try nop catch_all end)'],
    ['exception handling', '(tag)'],
    ['exception handling', withCode(0x1f, 0x40, 0, 0x0b)],
    ['exception handling', header(1, 5, 1, 0x60, 1, 0x69, 0)],
    ['relaxed SIMD', `(func (drop (f32x4.relaxed_madd ${VECTOR} ${VECTOR} ${VECTOR})))`],
    ['threads', '(memory 1 1 shared)'],
    ['threads', '(import "env" "memory" (memory 1 1 shared))'],
    ['threads', `(memory 1) (func (drop (i32.atomic.load ${ZERO})))`],
    ['tail calls', '(func return_call 0)'],
    ['64-bit addresses', '(memory i64 1)'],
    ['multiple memories', '(memory 1) (memory 1)'],
    ['multiple memories', withCode(0x41, 0, 0x28, 0x42, 0, 0, 0x1a)],
    ['extended constant expressions', `(global i32 (i32.add ${ZERO} ${ZERO}))`],
    ['extended constant expressions', `(memory 1) (data (offset (i32.add ${ZERO} ${ZERO})) "")`],
    ['extended constant expressions', `(table 1 funcref) (elem (offset (i32.add ${ZERO} ${ZERO})) func)`],
    ['garbage collection or typed references', header(1, 3, 1, 0x5f, 0)],
    ['garbage collection or typed references', withCode(0x02, 0x6e, 0x00, 0x0b)],
    ['garbage collection or typed references', withCode(0x41, 0, 0xfb, 28, 0x1a)],
    ['wide arithmetic', withCode(0xfc, 19)],
    ['table.grow', `(table 1 funcref) (func (drop (table.grow 0 (ref.null func) ${ZERO})))`],
    ['the SIMD instruction 226', withCode(0xfd, 0xe2, 1)],
    ['the instruction 0xe0', withCode(0xe0, 0)],
  ])('rejects a module that uses %s (%#)', (feature, module) => {
    const file = typeof module === 'string' ? assemble(`(module ${module})`) : module
    const problem = `it uses ${feature}, which profile 1 does not allow`
    expect(profileProblem(file)).toBe(problem)
    expect(withProfile(file)).toEqual({ failed: `it cannot be loaded: ${problem}` })
  })

  it('accepts WebAssembly 2.0 instructions whose operands could be misread as the forbidden `try` instruction', () => {
    // Misread as an instruction, the number 6 would be `try`.
    const six = (field: string) => field.repeat(7)
    const fields = `${six('(table 9 funcref)')} ${six('(data "")')} ${six('(elem func $pair)')}
      (elem (table 6) (i32.const 6) func $pair) (elem (i32.const 6) funcref (ref.null func)) (elem declare func $pair)
      (elem funcref (ref.null func) (ref.func $pair)) (global v128 (v128.const i32x4 6 6 6 6))
      (func $pair (result i32 i32) (block (result i32 i32) (i32.const 6) (i32.const 6)))`
    const body = `(memory.init 6 ${ZERO} ${ZERO} ${ZERO}) (data.drop 6) (memory.copy ${ZERO} ${ZERO} ${ZERO})
      (memory.fill ${ZERO} ${ZERO} ${ZERO}) (table.init 6 6 ${ZERO} ${ZERO} ${ZERO}) (elem.drop 6)
      (table.copy 6 6 ${ZERO} ${ZERO} ${ZERO}) (table.fill 6 (table.size 6) (table.get 6 ${ZERO}) ${ZERO})
      (drop (drop (call_indirect 6 (result i32 i32) (i32.const 6)))) (drop (memory.grow (memory.size)))
      (drop (ref.is_null (select (result externref) (ref.null extern) (ref.null extern) ${ZERO})))
      ${six('(block ')} (br_table 6 6 ${ZERO}) ${six(')')}
      (drop (i32.extend8_s (i32.trunc_sat_f32_s (f32.const 0x1.0c0c0cp-115))))
      (v128.store8_lane offset=6 6 ${ZERO} (v128.load32_zero offset=6 ${ZERO}))
      (drop (i8x16.extract_lane_u 6 (i8x16.shuffle ${'6 '.repeat(16)} (v128.load offset=6 ${ZERO}) ${VECTOR})))`
    expect(valuesIn(withProfile(commandPrinting(['(i64.const 6)'], fields, body)))).toEqual([6n])
  })

  it('does not throw on damaged or truncated modules', async () => {
    const file = floatProgram(1)
    const damage = fc.tuple(fc.nat(file.length - 1), fc.nat(255), fc.nat(file.length))
    const property = fc.property(damage, ([index, byte, length]) => {
      for (const damaged of [file.with(index, byte), file.subarray(0, length)])
        expect(() => [profileProblem(damaged), stackWarning(damaged)]).not.toThrow()
    })
    await fc.assert(property, cases(200))
    expect(profileProblem(header(1, 5, 0xff, 0xff, 0xff, 0xff, 0x0f))).toBe('it is malformed or truncated')
  })

  it('rejects a program that would catch its own exit with an exception handler', () => {
    const file = commandPrinting([], '', 'try (call $exit (i32.const 1)) catch_all end')
    expect(withoutProfile(file)).toHaveProperty('result')
    expect(withProfile(file)).toHaveProperty('failed')
  })
})

/** Signalling NaNs with a sign and a payload, whether they are read as floats or as doubles. */
const NAN = 0xfff00001_ff800001n
const NANS = wordsAt(1_024, [NAN, NAN])
const [CANONICAL_32, CANONICAL_64] = [0x7fc00000n, 0x7ff8n << 48n]
const load = (type: string) => `(${type}.load (i32.const 1024))`
const SHAPES = [
  ['f32', 'f32', 'i64.extend_i32_u (i32.reinterpret_f32', `demote_f64 ${load('f64')}`, CANONICAL_32],
  ['f64', 'f64', 'i64.reinterpret_f64 (block (result f64)', `promote_f32 ${load('f32')}`, CANONICAL_64],
  [
    'f32x4',
    'v128',
    'i64x2.extract_lane 0 (block (result v128)',
    `demote_f64x2_zero ${load('v128')}`,
    CANONICAL_32 * 0x1_00000001n,
  ],
  ['f64x2', 'v128', 'i64x2.extract_lane 1 (block (result v128)', `promote_low_f32x4 ${load('v128')}`, CANONICAL_64],
] as const

describe('NaNs', () => {
  describe.each(SHAPES)('of type %s', (shape, type, toBits, conversion, canonical) => {
    const bitsOf = (operation: string) => `(${toBits} (${shape}.${operation})))`
    const operations = [
      conversion,
      ...ARITHMETIC.unary.map((name) => `${name} ${load(type)}`),
      ...ARITHMETIC.binary.map((name) => `${name} ${load(type)} ${load(type)}`),
    ]

    it('are canonicalized after arithmetic only if the program has a WebAssembly profile', () => {
      const file = commandPrinting(operations.map(bitsOf), NANS)
      expect(valuesIn(withProfile(file))).toEqual(operations.map(() => canonical))
      expect(valuesIn(withoutProfile(file))).not.toEqual(valuesIn(withProfile(file)))
    })

    it('are neither canonicalized nor reported after `neg` or `abs`', () => {
      const file = commandPrinting([bitsOf(`neg ${load(type)}`), bitsOf(`abs ${load(type)}`)], NANS)
      expect(withProfile(file)).toEqual(withoutProfile(file))
      expect(findNaN(file, INPUT, withoutProfile(file))).toEqual({ sawNaN: false })
    })

    it('are detected in a program that has no WebAssembly profile', () => {
      const file = commandPrinting([bitsOf(`sqrt ${load(type)}`)], NANS)
      expect(findNaN(file, INPUT, withoutProfile(file))).toEqual({ sawNaN: true })
    })
  })

  it('are canonicalized before the program can observe their bits through `copysign` or a global variable', () => {
    const nan = `(f64.sqrt ${load('f64')})`
    const one = '(f64.const 1)'
    const expressions = [
      `(f64.copysign ${nan} (f64.sqrt ${one}))`,
      `(f64.copysign ${nan} (f64.promote_f32 (f32.const 1)))`,
      `(f64.copysign ${nan} (f64.add ${one} ${one}))`,
      `(f64.copysign ${nan} (f64.add (f64.load (i32.const 64)) ${one}))`,
      `(f64.copysign ${nan} (f64.add (global.get $kept) ${one}))`,
      `(block (result f64) (global.set $kept ${nan}) (drop (f64.sqrt ${one})) (global.get $kept))`,
    ].map((it) => `(i64.reinterpret_f64 ${it})`)
    const file = commandPrinting(expressions, `${NANS} (global $kept (mut f64) ${one})`)
    expect(valuesIn(withProfile(file))).toEqual(expressions.map(() => CANONICAL_64))
  })

  it('are not reported for a program that traps for an unrelated reason', () => {
    const file = assemble(commandText(`(drop (f64.sqrt (f64.const 2))) (drop (i32.rem_u ${ZERO} ${ZERO}))`))
    expect(findNaN(file, INPUT, withoutProfile(file))).toEqual({ sawNaN: false })
  })

  it('give the same results as in wasmtime, before and after JIT optimization', () => {
    for (const [i, digest] of WASMTIME_DIGESTS.entries()) {
      const run = loadProgram('wasi', floatProgram(i + 1), 1)
      // V8 optimizes a function after some thousand calls.
      for (let round = 0; round < 20; round++) expect(digestOf(valuesIn(run(INPUT)))).toBe(digest)
    }
  })

  it('are canonicalized without adding a local variable that the program can access', () => {
    const file = commandPrinting(['(i64.reinterpret_f64 (local.get 0))'], '', '(drop (f64.sqrt (f64.const 2)))')
    expect(withProfile(file)).toEqual({ failed: expect.stringMatching(/cannot be loaded.*local/) })
  })
})

describe('poll_oneoff', () => {
  const clock = (id: bigint, timeoutNs: bigint, flags = 0n) => [id, 0n, 1n, timeoutNs, 0n, flags]
  const stream = (id: bigint, type: bigint, fd: bigint) => [id, type, fd, 0n, 0n, 0n]
  /** Prints the error number, the number of events, and the ids of the first two. */
  const polling = (...subscriptions: readonly (readonly bigint[])[]) => {
    const call = `(call $poll (i32.const 1024) (i32.const 2048) (i32.const ${subscriptions.length}) (i32.const 64))`
    const words = [64, 2_048, 2_080].map((address) => `(i64.load (i32.const ${address}))`)
    return commandPrinting([`(i64.extend_i32_u ${call})`, ...words], wordsAt(1_024, subscriptions.flat()))
  }

  it.each([
    ['a ready stream before a timeout', [clock(1n, 9n), stream(2n, 1n, 0n)], [0n, 1n, 2n, 0n]],
    ['only the earliest timeouts', [clock(1n, 9n), clock(2n, 5n), clock(3n, 5n)], [0n, 2n, 2n, 3n]],
    ['both an expired deadline and a ready stream', [clock(1n, 9n, 1n), stream(2n, 2n, 1n)], [0n, 2n, 1n, 2n]],
    ['an unknown descriptor', [stream(1n, 1n, 3n)], [8n, 0n, 0n, 0n]],
    ['an unknown type', [stream(1n, 3n, 0n)], [28n, 0n, 0n, 0n]],
  ])('reports %s', (_, subscriptions, expected) => {
    expect(valuesIn(withProfile(polling(...subscriptions)))).toEqual(expected)
  })

  it('reports an event for every subscription if the program has no WebAssembly profile', () => {
    expect(valuesIn(withoutProfile(polling(clock(1n, 9n), stream(2n, 1n, 3n))))).toEqual([0n, 2n, 1n, 2n])
  })
})

describe('the standard streams', () => {
  it('can be closed only by a program that has a WebAssembly profile', () => {
    const file = commandPrinting([], '', '(drop (call $close (i32.const 1)))')
    expect(withoutProfile(file)).toHaveProperty('result')
    expect(withProfile(file)).toHaveProperty('failed')
  })

  it('deliver all raw data when short reads are simulated, even if a read uses several buffers', () => {
    const read = `(block (result i64) (drop (call $read ${ZERO} (i32.const 1024) (i32.const 2) (i32.const 64))) (i64.load (i32.const 64)))`
    const file = commandPrinting(Array(4).fill(read), wordsAt(1_024, [(1n << 32n) + 2_048n, (99n << 32n) + 2_049n]))
    const rawData = utf8('12345')
    expect(valuesIn(withProfile(file, { rawData }))).toEqual([5n, 0n, 0n, 0n])
    expect(valuesIn(withProfile(file, { rawData, surroundings: 'short-reads' }))).toEqual([1n, 2n, 2n, 0n])
  })
})

describe("a program's result", () => {
  const resultOf = (count: number, unit = '1') => ({
    values: Array.from({ length: count }, (_, i) => ({ name: `h${i}`, value: '1', unit })),
    checks: [],
    amounts: [],
  })
  const outcomes = (result: object, profile?: 1) => [
    loadProgram('wasi', wasiProgram(), profile)({ ...INPUT, rawData: utf8(`E${JSON.stringify(result)}`) }),
    loadProgram(
      'js',
      utf8(fileOf(`return '["done",${JSON.stringify(result)}]'`)),
      profile,
    )({ ...INPUT, rawData: utf8('{}') }),
  ]

  it('can have up to 256 values if the program has a WebAssembly profile, but is malformed with 33 values otherwise', () => {
    for (const it of outcomes(resultOf(256), 1)) expect(it).toMatchObject({ result: resultOf(256) })
    for (const it of [...outcomes(resultOf(257), 1), ...outcomes(resultOf(33))])
      expect(it).toMatchObject({ failed: expect.stringContaining('malformed') })
  })

  it('must not exceed 32768 bytes', () => {
    for (const it of outcomes(resultOf(256, 'x'.repeat(100)), 1))
      expect(it).toMatchObject({ failed: 'its result has more than 32768 bytes' })
  })
})

describe('a program failure', () => {
  const exiting = (status: number, text: string) =>
    assemble(
      commandText(
        `(call $print (i32.const 2) (i32.const 8192) (i32.const 5000))
        (call $print (i32.const 2) (i32.const 1024) (i32.const ${text.length})) (call $exit (i32.const ${status}))`,
        `(data (i32.const 1024) "${text}")`,
      ),
    )

  it.each(['panic: ', 'fatal error: '])('is reported as a panic if Go prints "%s", even after a long log', (text) => {
    expect(withProfile(exiting(2, text))).toMatchObject({ failed: expect.stringContaining('it panicked') })
    for (const it of [withProfile(exiting(1, text)), withProfile(exiting(2, 'cold')), withoutProfile(exiting(2, text))])
      expect(it).toHaveProperty('rejected')
  })

  it('includes a backtrace or the malformed output only on request', () => {
    const text = commandText('(call $inner)', '(func $inner unreachable)')
    const [named, stripped] = [assemble(text, { hasNames: true }), assemble(text)]
    const diagnose = true
    expect(withProfile(named, { diagnose }).backtrace).toBe('    at inner (function 5)\n    at start (function 7)')
    expect(withProfile(stripped, { diagnose }).backtrace).toBe('    at function 5\n    at function 7')
    const rawData = utf8('E{"value": nan}')
    expect(withProfile(wasiProgram(), { rawData, diagnose }).stdout).toBe('{"value": nan}')
    for (const it of [withProfile(named), withProfile(wasiProgram(), { rawData })])
      expect(Object.keys(it)).toEqual(['failed', 'stderr'])
  })
})

describe('the program runner process', () => {
  it('compiles a file separately for each WebAssembly profile, and detects NaNs only on request', async () => {
    const process = new ProgramProcess({ timeMsMax: 300_000, memoryBytesMax: 2 ** 30 })
    onTestFinished(() => process.stop())
    const file = commandPrinting([`(i64.reinterpret_f64 (f64.sqrt ${load('f64')}))`], NANS)
    const run = (profile: 1 | undefined, diagnose: boolean) =>
      process.run({ hash: 'a', kind: 'wasi', profile, file: () => file }, { ...INPUT, diagnose })
    const runs = [await run(undefined, false), await run(1, true), await run(undefined, true)]
    expect(runs.map((it) => [valuesIn(it)[0] === CANONICAL_64, it.sawNaN])).toEqual([
      [false, undefined],
      [true, undefined],
      [false, true],
    ])
  })
})

describe("a program's stack", () => {
  const layout = (stackTop: number, dataAt: number) =>
    assemble(`(module (memory 32) (global (mut i32) (i32.const ${stackTop})) (data (i32.const ${dataAt}) "abc"))`)

  it("triggers a warning only if it lies above the program's data in memory", () => {
    expect(stackWarning(layout(66_576, 1_024))).toContain('--stack-first')
    // The layouts of Rust and Go, and a module without a stack.
    for (const it of [layout(1_048_576, 1_048_576), layout(0, 4_096), wasiProgram()])
      expect(stackWarning(it)).toBeUndefined()
  })

  it.skipIf(!hasClang)(
    'triggers a warning in stripped clang output, unless the program is linked with --stack-first',
    () => {
      writeFileSync(at('main.c'), '#include <stdio.h>\nint main() { return printf("%f", 1.5); }')
      const built = (...flags: readonly string[]) => {
        execFileSync('clang-19', [...CLANG_FLAGS, '-s', ...flags, at('main.c'), '-o', at('main.wasm')])
        return readFileSync(at('main.wasm'))
      }
      const [usual, safe] = [built(), built('-Wl,--stack-first')]
      expect([profileProblem(usual), stackWarning(safe)]).toEqual([undefined, undefined])
      expect(stackWarning(usual)).toBeDefined()
    },
  )
})
