// Rewrites a WebAssembly module so that it has exact limits. The output is part of what contracts compute, so for a
// released engine it must never change: src/contracts/sandbox/engine.ts checks its hash.
//
// - Fuel: one unit for each function entry, loop iteration and 32 bytes of a bulk copy.
// - Depth: the nested calls, weighted by the size of each caller, and the room on the engine's own stack.
// - Marks: a byte above the engine's memory for each page that it writes, so that only these pages need to be restored.
// - Every NaN that arithmetic produces has the same bits.
//
// The module traps at a limit. The exported globals `fuel`, `depth` and `stack` then tell which one it was.

/** @typedef {readonly number[]} Bytes */
/** @typedef {{ memoryBytes: number, pageBits: number, marksAt: number, stackBytes: number }} Layout */

const [I32, I64, F32, F64] = [0x7f, 0x7e, 0x7d, 0x7c]
const [ADD, SUBTRACT, SHIFT_RIGHT, LESS, AT_LEAST_UNSIGNED] = [0x6a, 0x6b, 0x76, 0x48, 0x4f]
const TRAP_IF = [0x04, 0x40, 0x00, 0x0b]
const FILL = [0xfc, 11, 0]
/** The only global of the engine is the pointer of its stack. The other two are added. */
const GLOBALS = { stack: 0, fuel: 1, depth: 2 }
/**
 * Code of a function that takes one unit of depth. The frame on the host's stack grows with the code: that of the interpreter
 * is by far the largest, and the parser needs about 16 small ones for each bracket.
 */
const DEPTH_UNIT_BYTES = 8_192

/** @param {number} value @returns {number[]} */
function unsigned(value) {
  return value < 128 ? [value] : [(value % 128) + 128, ...unsigned(Math.floor(value / 128))]
}

/** @param {number} value not negative @returns {Bytes} */
function constant(value) {
  const bytes = unsigned(value)
  // The highest bit of the last byte is the sign.
  if (bytes.at(-1) >= 64) bytes.push(bytes.pop() + 128, 0)
  return [0x41, ...bytes]
}

const get = (/** @type {number} */ local) => [0x20, ...unsigned(local)]
const set = (/** @type {number} */ local) => [0x21, ...unsigned(local)]
const tee = (/** @type {number} */ local) => [0x22, ...unsigned(local)]

/** @param {number} global @param {Bytes} amount @param {number} operation @returns {Bytes} */
const change = (global, amount, operation) => [0x23, global, ...amount, operation, 0x24, global]
/** @param {number} global @param {number} least @returns {Bytes} */
const trapBelow = (global, least) => [0x23, global, ...constant(least), LESS, ...TRAP_IF]
/** @param {number} global @param {Bytes} amount @returns {Bytes} */
const spend = (global, amount) => [...change(global, amount, SUBTRACT), ...trapBelow(global, 0)]

class Reader {
  /** @param {Uint8Array} bytes */
  constructor(bytes) {
    this.bytes = bytes
    this.at = 0
  }

  get isDone() {
    return this.at >= this.bytes.length
  }

  /** Reads an unsigned LEB128. It also skips a signed one. @returns {number} */
  number() {
    const byte = this.bytes[this.at++]
    return byte < 128 ? byte : byte - 128 + 128 * this.number()
  }

  /** @param {number} [length] by default all that is left @returns {Uint8Array} */
  take(length = this.bytes.length - this.at) {
    this.at += length
    return this.bytes.subarray(this.at - length, this.at)
  }

  /** @template T @param {(index: number) => T} read @returns {T[]} */
  list(read) {
    return Array.from({ length: this.number() }, (_, index) => read(index))
  }
}

const isBetween = (/** @type {number} */ op, /** @type {number} */ low, /** @type {number} */ high) =>
  op >= low && op <= high

/** Says what goes before and behind each instruction of one function. */
class Instrumenter {
  /** @param {Layout & { stackEnd: number }} layout @param {number} first index of the first added local @param {number} depth of its frame */
  constructor(layout, first, depth) {
    this.layout = layout
    this.depth = constant(depth)
    const [address, page, length, i32, i64, f32, f64] = [0, 1, 2, 3, 4, 5, 6].map((n) => first + n)
    this.locals = { address, page, length, i32, i64, f32, f64 }
  }

  /** Reads the operands of an instruction. An unknown one could escape the limits, so it is an error. @param {number} op @param {Reader} reader @returns {{ before?: Bytes, after?: Bytes }} */
  around(op, reader) {
    if (isBetween(op, 0x36, 0x3e)) return { before: this.#store(op, reader) }
    if (op === 0xfc) return { before: this.#bulk(reader) }
    if (isBetween(op, 0x8d, 0x97) || op === 0xb6) return { after: this.#canonicalF32() }
    if (isBetween(op, 0x9b, 0xa5) || op === 0xbb) return { after: this.#canonicalF64() }
    if (op <= 1 || [0x05, 0x0b, 0x0f, 0x1a, 0x1b].includes(op) || isBetween(op, 0x45, 0xc4)) return {}
    if (op === 0x43 || op === 0x44) {
      reader.take(op === 0x43 ? 4 : 8)
      return {}
    }
    const operand = reader.number()
    if (op === 0x11 || isBetween(op, 0x28, 0x35)) reader.number()
    if (op === 0x0e) for (let label = 0; label <= operand; label++) reader.number()
    if (op === 0x03) return { after: spend(GLOBALS.fuel, constant(1)) }
    if (op === 0x10 || op === 0x11)
      return { before: spend(GLOBALS.depth, this.depth), after: change(GLOBALS.depth, this.depth, ADD) }
    if (op === 0x24) return { after: trapBelow(GLOBALS.stack, this.layout.stackEnd) }
    // `memory.size` must not count the marks.
    if (op === 0x3f) return { after: [0x1a, ...constant(this.layout.memoryBytes / 65_536)] }
    const isPlain = [0x02, 0x04, 0x0c, 0x0d, 0x0e, 0x41, 0x42].includes(op)
    if (isPlain || isBetween(op, 0x20, 0x23) || isBetween(op, 0x28, 0x35)) return {}
    throw new Error(`unknown instruction 0x${op.toString(16)}`)
  }

  /** Turns an address into the number of its page, and traps if that is not the engine's. @returns {Bytes} */
  #pageOf() {
    const { memoryBytes, pageBits } = this.layout
    const { page } = this.locals
    const isOutside = [...constant(memoryBytes >> pageBits), AT_LEAST_UNSIGNED]
    return [...constant(pageBits), SHIFT_RIGHT, ...tee(page), ...isOutside, ...TRAP_IF]
  }

  /** @param {number} op @param {Reader} reader @returns {Bytes} */
  #store(op, reader) {
    const { address, page, i32, i64, f32, f64 } = this.locals
    const value = [i32, i64, f32, f64, i32, i32, i64, i64, i64][op - 0x36]
    reader.number()
    const target = [...tee(address), ...constant(reader.number()), ADD]
    const mark = [...get(page), ...constant(1), 0x3a, 0, ...unsigned(this.layout.marksAt)]
    return [...set(value), ...target, ...this.#pageOf(), ...mark, ...get(address), ...get(value)]
  }

  /** @param {Reader} reader @returns {Bytes} */
  #bulk(reader) {
    const op = reader.number()
    const isConversion = op <= 7
    if (isConversion) return []
    if (op !== 10 && op !== 11) throw new Error(`unknown instruction 0xfc ${op}`)
    reader.take(op === 10 ? 2 : 1)
    const { address, page, length, i32 } = this.locals
    const operands = [...set(length), ...set(i32), ...set(address)]
    const payment = spend(GLOBALS.fuel, [...get(length), ...constant(5), SHIFT_RIGHT])
    const lastPage = [...get(address), ...get(length), ADD, ...this.#pageOf()]
    const firstPage = [...get(address), ...constant(this.layout.pageBits), SHIFT_RIGHT]
    const pages = [...get(page), ...firstPage, SUBTRACT, ...constant(1), ADD]
    const mark = [...firstPage, ...constant(this.layout.marksAt), ADD, ...constant(1), ...pages, ...FILL]
    return [...operands, ...payment, ...lastPage, ...mark, ...get(address), ...get(i32), ...get(length)]
  }

  /** Selects the value if it equals itself, and otherwise the one NaN. @returns {Bytes} */
  #canonicalF32() {
    const { f32 } = this.locals
    return [...tee(f32), 0x43, 0, 0, 0xc0, 0x7f, ...get(f32), ...get(f32), 0x5b, 0x1b]
  }

  /** @returns {Bytes} */
  #canonicalF64() {
    const { f64 } = this.locals
    return [...tee(f64), 0x44, 0, 0, 0, 0, 0, 0, 0xf8, 0x7f, ...get(f64), ...get(f64), 0x61, 0x1b]
  }
}

/** @param {Uint8Array} body @param {number} parameters @param {Layout & { stackEnd: number }} layout @returns {Buffer} */
function meterFunction(body, parameters, layout) {
  const reader = new Reader(body)
  const groups = reader.list(() => ({ count: reader.number(), type: reader.number() }))
  const added = [I32, I64, F32, F64].map((type) => ({ count: type === I32 ? 4 : 1, type }))
  const locals = [...groups, ...added].flatMap(({ count, type }) => [...unsigned(count), type])
  const out = [...unsigned(groups.length + added.length), ...locals, ...spend(GLOBALS.fuel, constant(1))]
  const first = parameters + groups.reduce((sum, { count }) => sum + count, 0)
  const instrumenter = new Instrumenter(layout, first, Math.ceil(body.length / DEPTH_UNIT_BYTES))
  while (!reader.isDone) {
    const from = reader.at
    const { before = [], after = [] } = instrumenter.around(reader.take(1)[0], reader)
    out.push(...before, ...body.subarray(from, reader.at), ...after)
  }
  return Buffer.concat([Buffer.from(unsigned(out.length)), Buffer.from(out)])
}

/** Appends entries to a section that is a list. @param {Reader} section @param {readonly Bytes[]} entries @returns {Buffer} */
const extended = (section, entries) =>
  Buffer.from([...unsigned(section.number() + entries.length), ...section.take(), ...entries.flat()])

/** @param {Uint8Array} wasm @param {Layout} layout @returns {Buffer} */
export function meter(wasm, layout) {
  const reader = new Reader(wasm)
  const parts = [reader.take(8)]
  let parametersOfTypes = []
  let types = []
  let stackEnd = 0
  while (!reader.isDone) {
    const id = reader.number()
    let content = reader.take(reader.number())
    const section = new Reader(content)
    if (id === 1) {
      parametersOfTypes = section.list(() => {
        section.take(1)
        const parameters = section.take(section.number()).length
        section.take(section.number())
        return parameters
      })
    } else if (id === 3) types = section.list(() => section.number())
    else if (id === 6) {
      if (content[0] !== 1) throw new Error('expected the stack pointer as the only global')
      stackEnd = new Reader(content.subarray(4)).number() - layout.stackBytes
      // Enough for the function that runs when the module is instantiated.
      const counter = [I32, 1, ...constant(1_000_000), 0x0b]
      content = extended(section, [counter, counter])
    } else if (id === 7) {
      const exports = Object.entries(GLOBALS).map(([name, index]) => [name.length, ...Buffer.from(name), 3, index])
      content = extended(section, exports)
    } else if (id === 10) {
      const bodies = section.list((index) =>
        meterFunction(section.take(section.number()), parametersOfTypes[types[index]], { ...layout, stackEnd }),
      )
      content = Buffer.concat([Buffer.from(unsigned(bodies.length)), ...bodies])
    }
    parts.push(Buffer.from([id, ...unsigned(content.length)]), content)
  }
  return Buffer.concat(parts)
}
