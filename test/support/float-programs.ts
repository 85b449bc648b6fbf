import { commandPrinting, wordsAt } from './wat.ts'

/** Generates programs that apply random floating-point expressions to awkward operands, and print hashes of the bits. */

type Type = 'f32' | 'f64' | 'v128'
/** An instruction, with the types of its operands. */
type Operation = readonly [string, ...Type[]]

/** Instructions that compute a NaN when they are given one. */
export const ARITHMETIC = {
  unary: ['ceil', 'floor', 'trunc', 'nearest', 'sqrt'],
  binary: ['add', 'sub', 'mul', 'div', 'min', 'max'],
} as const

const operationsOf = (shape: string, type: Type, ...binary: readonly string[]): readonly Operation[] => [
  ...[...ARITHMETIC.unary, 'abs', 'neg'].map((name): Operation => [`${shape}.${name}`, type]),
  ...[...ARITHMETIC.binary, ...binary].map((name): Operation => [`${shape}.${name}`, type, type]),
]

const OPERATIONS: Readonly<Record<Type, readonly Operation[]>> = {
  f32: [...operationsOf('f32', 'f32', 'copysign'), ['f32.demote_f64', 'f64'], ['f32x4.extract_lane 1', 'v128']],
  f64: [...operationsOf('f64', 'f64', 'copysign'), ['f64.promote_f32', 'f32'], ['f64x2.extract_lane 1', 'v128']],
  v128: [
    ...operationsOf('f32x4', 'v128', 'pmin', 'pmax', 'lt'),
    ...operationsOf('f64x2', 'v128', 'pmin', 'pmax', 'ne'),
    ['f32x4.demote_f64x2_zero', 'v128'],
    ['f64x2.promote_low_f32x4', 'v128'],
    ['i32x4.trunc_sat_f32x4_s', 'v128'],
    ['f32x4.convert_i32x4_u', 'v128'],
    ['f32x4.splat', 'f32'],
    ['f64x2.replace_lane 0', 'v128', 'f64'],
  ],
}

/** Compilers fold operations on these. */
const CONSTANTS = ['0', '-0', '1', '-1', '2', '0.5', 'inf', '-inf', 'nan', '-nan', 'nan:0x1234', '-nan:0x200001']
/** Zeros, infinities, subnormals, and quiet and signalling NaNs: first as doubles, and then as pairs of floats. */
const OPERANDS = [
  ...[0n, 1n << 63n, 0x7ffn << 52n, 0xfffn << 52n, 1n, 0x3ff8n << 48n, 0xc004n << 48n, 0x7fefffffffffffffn],
  ...[0x7ff8n << 48n, 0xfff8n << 48n, 0x7ff0000000000001n, 0xfffc0000deadbeefn],
  ...[0x7f800000ff800000n, 0x7fc00000ffc00000n, 0x7f800001ffa12345n, 0x3fc00000c0200000n, 0xffc1234500000001n],
]
const OPERANDS_AT = 1_024
/** Every operand starts at a multiple of four bytes, and a vector must end inside the list. */
const POSITIONS = 2 * OPERANDS.length - 3
const EXPRESSIONS = 24
const DEPTH_MAX = 4

/** The program evaluates each of its expressions for all pairs of operands. */
export function floatProgram(seed: number): Uint8Array {
  let state = seed
  const pick = <T>(items: readonly T[]): T => {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0
    return items[Math.floor((state / 2 ** 32) * items.length)] as T
  }
  const constant = (type: Type): string =>
    type === 'v128' ? `(v128.const f64x2 ${pick(CONSTANTS)} ${pick(CONSTANTS)})` : `(${type}.const ${pick(CONSTANTS)})`
  const leaf = (type: Type): string =>
    pick([true, false, false]) ? constant(type) : `(${type}.load offset=${OPERANDS_AT} (local.get ${pick([0, 1])}))`
  const expression = (type: Type, depth: number): string => {
    if (depth <= 0) return leaf(type)
    const [name, ...operands] = pick(OPERATIONS[type])
    return `(${name} ${operands.map((it) => expression(it, depth - pick([1, 1, 2]))).join(' ')})`
  }
  const hashed = (_: unknown, i: number): string => {
    const type = pick(['f32', 'f64', 'v128'] as const)
    const word = (at: number): string => `(local.set $hash (i64.rotl (i64.mul (i64.const 0x100000001b3)
      (i64.xor (local.get $hash) (i64.load (i32.const ${at})))) (i64.const 29)))`
    const position = (index: string): string => `(i32.shl (i32.rem_u ${index} (i32.const ${POSITIONS})) (i32.const 2))`
    return `(func $f${i} (param i32 i32) (${type}.store (i32.const 64) ${expression(type, 1 + (i % DEPTH_MAX))}))
      (func $hash${i} (result i64) (local $n i32) (local $hash i64)
        (loop
          (call $f${i} ${position('(local.get $n)')} ${position(`(i32.div_u (local.get $n) (i32.const ${POSITIONS}))`)})
          ${word(64)} ${word(72)}
          (br_if 0 (i32.lt_u (local.tee $n (i32.add (local.get $n) (i32.const 1))) (i32.const ${POSITIONS ** 2}))))
        (local.get $hash))`
  }
  const functions = Array.from({ length: EXPRESSIONS }, hashed)
  const calls = functions.map((_, i) => `(call $hash${i})`)
  return commandPrinting(calls, [wordsAt(OPERANDS_AT, OPERANDS), ...functions].join('\n'))
}

/** Combines the hashes of one program. */
export const digestOf = (hashes: readonly bigint[]): string =>
  hashes.reduce((sum, hash) => BigInt.asUintN(64, sum * 31n + hash), 0n).toString(16)

/** What wasmtime 51 computes with `nan-canonicalization` for the seeds from 1. The campaign checks them. */
export const WASMTIME_DIGESTS = [
  'bce8f5be5b1bc811',
  '83b630cca67681d5',
  '2d43be18216aa57a',
  '38141529c1168e0a',
  '882a0ae0e8bd4173',
  'a9141912cf17c376',
]
