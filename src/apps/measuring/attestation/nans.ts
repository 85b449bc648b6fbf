import { isBetween, readInstruction, readLocals, readSignature, SIMD } from './features.ts'
import { eachSection, HEADER_BYTES, type Reader, SECTION } from './wasm-reader.ts'

/**
 * Makes NaNs deterministic. WebAssembly does not specify the sign or payload of a computed NaN, and V8 changes them
 * when it optimizes a function. This file inserts guards after the instructions that can produce a NaN, the same set
 * that wasmtime's `nan-canonicalization` covers, but omits redundant guards (see `resultsIn`). Other instructions, such
 * as `neg`, `copysign` and `pmin`, only move bits.
 */

type Bytes = readonly number[]

/** A type of floating-point result, with the instructions that handle it. */
interface Shape {
  readonly type: number
  readonly pushNaN: Bytes
  readonly equals: Bytes
}

const V128 = 0x7b
const NAN_32 = [0, 0, 0xc0, 0x7f]
const NAN_64 = [0, 0, 0, 0, 0, 0, 0xf8, 0x7f]
const F32: Shape = { type: 0x7d, pushNaN: [0x43, ...NAN_32], equals: [0x5b] }
const F64: Shape = { type: 0x7c, pushNaN: [0x44, ...NAN_64], equals: [0x61] }
const F32X4: Shape = { type: V128, pushNaN: [0xfd, 12, ...NAN_32, ...NAN_32, ...NAN_32, ...NAN_32], equals: [0xfd, 65] }
const F64X2: Shape = { type: V128, pushNaN: [0xfd, 12, ...NAN_64, ...NAN_64], equals: [0xfd, 71] }

const [LOCAL_GET, LOCAL_TEE, DROP, I32_CONST, I32_REMAINDER] = [0x20, 0x22, 0x1a, 0x41, 0x70]
const [SELECT, BITSELECT, ALL_TRUE] = [[0x1b], [0xfd, 82], [0xfd, 0xa3, 1]] as const

/**
 * Returns an instruction's result type if it can produce a NaN: rounding, square root, basic arithmetic, `min`, `max`
 * and precision conversions.
 */
function shapeOf(op: number): Shape | undefined {
  if (isBetween(op, 0x8d, 0x97) || op === 0xb6) return F32
  if (isBetween(op, 0x9b, 0xa5) || op === 0xbb) return F64
  if (op < SIMD) return undefined
  const simd = op - SIMD
  if (simd === 94 || isBetween(simd, 103, 106) || isBetween(simd, 227, 233)) return F32X4
  return [95, 116, 117, 122, 148].includes(simd) || isBetween(simd, 239, 245) ? F64X2 : undefined
}

/**
 * Returns the code to insert after a floating-point result. `isNumber` is code that tests that the result is not a NaN.
 */
type Guard = (shape: Shape, isNumber: Bytes) => Bytes

/** Replaces every computed NaN by the positive quiet NaN without a payload. */
export const withCanonicalNaNs = (file: Uint8Array): Uint8Array =>
  rewrite(file, ({ type, pushNaN }, isNumber) => [...pushNaN, ...isNumber, ...(type === V128 ? BITSELECT : SELECT)])

/** Traps at the first computed NaN, by taking a remainder by zero. */
export const withTrapAtNaN = (file: Uint8Array): Uint8Array =>
  rewrite(file, ({ type }, isNumber) => [
    ...[I32_CONST, 1, ...isNumber, ...(type === V128 ? ALL_TRUE : [])],
    ...[I32_REMAINDER, DROP],
  ])

const unsigned = (value: number): Bytes => (value < 128 ? [value] : [(value & 127) | 128, ...unsigned(value >>> 7)])

/**
 * Concatenates the parts, and returns them with their length prefix. It takes an array, because there may be too many
 * to spread as arguments.
 */
function sized(parts: readonly ArrayLike<number>[]): readonly [Bytes, Uint8Array] {
  const joined = new Uint8Array(parts.reduce((sum, { length }) => sum + length, 0))
  let at = 0
  for (const part of parts) {
    joined.set(part, at)
    at += part.length
  }
  return [unsigned(at), joined]
}

/**
 * Inserts the guards into every function. The module must already be valid, or it could refer to the added locals. All
 * existing indices are preserved, so the name section stays correct.
 */
function rewrite(file: Uint8Array, guard: Guard): Uint8Array {
  const parts: ArrayLike<number>[] = [file.subarray(0, HEADER_BYTES)]
  const parametersOfTypes: number[] = []
  const parameters: number[] = []
  eachSection(file, (id, section) => {
    let content: ArrayLike<number>[] = [section.bytes]
    if (id === SECTION.type) section.each(() => parametersOfTypes.push(readSignature(section)))
    if (id === SECTION.function) section.each(() => parameters.push(parametersOfTypes[section.number()] ?? 0))
    if (id === SECTION.code) {
      content = [unsigned(parameters.length)]
      section.each((_, i) => content.push(...sized(rewriteFunction(section.sized(), parameters[i] ?? 0, guard))))
    }
    parts.push([id], ...sized(content))
  })
  return sized(parts)[1]
}

/**
 * Returns the floating-point results in a function that need a guard, keyed by the code offset just after each. A
 * scalar that feeds directly into more arithmetic needs none, because a NaN propagates to the next result.
 */
function resultsIn(code: Reader): ReadonlyMap<number, Shape> {
  const results = new Map<number, Shape>()
  // Models the top of the operand stack, as far as it is known. Each entry is the code offset just after the
  // instruction that pushed the value.
  const operands: number[] = []
  while (!code.isDone) {
    const op = readInstruction(code)
    const shape = shapeOf(op)
    if (shape !== undefined) results.set(code.at, shape)
    if (shape === F32 || shape === F64) {
      const isBinary = isBetween(op, 0x92, 0x97) || isBetween(op, 0xa0, 0xa5)
      for (const operand of operands.splice(isBinary ? -2 : -1)) results.delete(operand)
    } else if (isBetween(op, 0x28, 0x35)) operands.pop()
    else if (op !== LOCAL_GET && !isBetween(op, I32_CONST, 0x44)) operands.length = 0
    operands.push(code.at)
  }
  return results
}

function rewriteFunction(body: Reader, parameters: number, guard: Guard): readonly ArrayLike<number>[] {
  const groups = body.number()
  const groupsAt = body.at
  let locals = parameters
  for (let i = 0; i < groups; i++) locals += readLocals(body)
  const declared = body.bytes.subarray(groupsAt, body.at)
  // Each result type that the function computes needs one extra local variable.
  const guards = new Map<Shape, Bytes>()
  const code: ArrayLike<number>[] = []
  let copiedTo = body.at
  for (const [at, shape] of resultsIn(body)) {
    if (!guards.has(shape)) {
      const local = unsigned(locals + guards.size)
      const isNumber = [LOCAL_GET, ...local, LOCAL_GET, ...local, ...shape.equals]
      guards.set(shape, [LOCAL_TEE, ...local, ...guard(shape, isNumber)])
    }
    code.push(body.bytes.subarray(copiedTo, at), guards.get(shape) as Bytes)
    copiedTo = at
  }
  const added = [...guards.keys()].flatMap(({ type }) => [1, type])
  return [unsigned(groups + guards.size), declared, added, ...code, body.bytes.subarray(copiedTo)]
}
