import { eachSection, type Reader, SECTION } from './wasm-reader.ts'

/**
 * Checks that a module uses only profile 1: WebAssembly 2.0 without `table.grow`. Engines accept more features with
 * every release, so this decoder acts as an allowlist. The engine still validates the module.
 */

const EXCEPTIONS = 'exception handling'
const THREADS = 'threads'
const TYPED_REFERENCES = 'garbage collection or typed references'
const MEMORIES = 'multiple memories'

/** Offset that `readInstruction` adds to SIMD opcodes. */
export const SIMD = 0xfd00
const END = 0x0b
const [RETURN_CALL, RETURN_CALL_INDIRECT] = [0x12, 0x13]
/** Unassigned SIMD opcodes. */
const SIMD_GAPS = [154, 162, 165, 166, 175, 176, 178, 179, 180, 187, 194, 197, 198, 207, 208, 210, 211, 212, 226, 238]
/** Opcodes allowed in constant expressions: the `const` instructions, `ref.null` and `ref.func`. */
const CONSTANTS = [0x41, 0x42, 0x43, 0x44, SIMD + 12, 0xd0, 0xd2]

export const isBetween = (value: number, low: number, high: number): boolean => value >= low && value <= high

function refuse(feature: string): never {
  throw new Error(`it uses ${feature}, which profile 1 does not allow`)
}

/** Reads a value type, and rejects any but numbers, vectors, `funcref` and `externref`. */
function readType(reader: Reader): void {
  const type = reader.byte()
  if (!isBetween(type, 0x7b, 0x7f) && type !== 0x70 && type !== 0x6f)
    refuse(type === 0x69 ? EXCEPTIONS : TYPED_REFERENCES)
}

function readMemoryIndex(reader: Reader): void {
  if (reader.byte() !== 0) refuse(MEMORIES)
}

/** Reads the alignment and the offset of a load or a store. */
function readAddress(reader: Reader): void {
  if (reader.number() >= 64) refuse(MEMORIES)
  reader.number()
}

function readLimits(reader: Reader): void {
  const flags = reader.byte()
  if (flags > 1) refuse(flags & 2 ? THREADS : flags & 4 ? '64-bit addresses' : 'custom page sizes')
  for (let bound = 0; bound <= flags; bound++) reader.number()
}

/** Reads an instruction with the prefix 0xfc. Opcodes 0 to 7 are saturating conversions, 8 to 17 bulk operations. */
function readBulk(reader: Reader): void {
  const op = reader.number()
  // `table.grow` is not deterministic: it fails at an engine-specific limit, and the program can observe that and
  // continue.
  if (op === 15) refuse('table.grow')
  if (op > 17) refuse('wide arithmetic')
  if (op === 8 || op === 9 || op >= 12) reader.number()
  if (op === 12 || op === 14) reader.number()
  if (op === 8 || op === 10 || op === 11) readMemoryIndex(reader)
  if (op === 10) readMemoryIndex(reader)
}

function readSimd(reader: Reader): number {
  const op = reader.number()
  if (isBetween(op, 256, 275)) refuse('relaxed SIMD')
  if (op > 255 || SIMD_GAPS.includes(op)) refuse(`the SIMD instruction ${op}`)
  if (op <= 11 || isBetween(op, 84, 93)) readAddress(reader)
  if (op === 12 || op === 13) reader.skip(16)
  const hasLane = isBetween(op, 21, 34) || isBetween(op, 84, 91)
  if (hasLane) reader.skip(1)
  return SIMD + op
}

function featureOf(op: number): string {
  if (isBetween(op, 0x06, 0x0a) || op === 0x18 || op === 0x19 || op === 0x1f) return EXCEPTIONS
  if (op === RETURN_CALL || op === RETURN_CALL_INDIRECT) return 'tail calls'
  if (op === 0x14 || op === 0x15 || isBetween(op, 0xd3, 0xd6) || op === 0xfb) return TYPED_REFERENCES
  return op === 0xfe ? THREADS : `the instruction 0x${op.toString(16)}`
}

/**
 * Reads an instruction with its immediate operands, and returns its opcode.
 * @throws Error if profile 1 does not allow the instruction
 */
export function readInstruction(reader: Reader): number {
  const op = reader.byte()
  if (isBetween(op, 0x45, 0xc4)) return op
  if (isBetween(op, 0x20, 0x26) || [0x0c, 0x0d, 0x10, 0x41, 0x42, 0xd2].includes(op)) reader.number()
  else if (isBetween(op, 0x28, 0x3e)) readAddress(reader)
  else if (isBetween(op, 0x02, 0x04)) {
    // A block has a value type, no type (0x40), or the index of a function type.
    if (isBetween(reader.bytes[reader.at] ?? 0, 0x41, 0x7f)) readType(reader)
    else reader.number()
  } else if (op === 0x0e || op === 0x11) {
    // Skip the operands: the labels and a default label for `br_table`, or a type index and a table index for
    // `call_indirect`.
    if (op === 0x0e) reader.each(() => reader.number())
    else reader.number()
    reader.number()
  } else if (op === 0x1c) reader.each(readType)
  else if (op === 0x3f || op === 0x40) readMemoryIndex(reader)
  else if (op === 0x43 || op === 0x44) reader.skip(op === 0x43 ? 4 : 8)
  else if (op === 0xd0) readType(reader)
  else if (op === 0xfc) readBulk(reader)
  else if (op === 0xfd) return readSimd(reader)
  else if (![0x00, 0x01, 0x05, END, 0x0f, 0x1a, 0x1b, 0xd1].includes(op)) refuse(featureOf(op))
  return op
}

/** Reads a function type, and returns the number of its parameters. */
export function readSignature(reader: Reader): number {
  if (reader.byte() !== 0x60) refuse(TYPED_REFERENCES)
  const parameters = reader.number()
  for (let i = 0; i < parameters; i++) readType(reader)
  reader.each(readType)
  return parameters
}

/** Reads a group of locals with the same type, and returns how many it declares. */
export function readLocals(reader: Reader): number {
  const count = reader.number()
  readType(reader)
  return count
}

function readConstant(reader: Reader): void {
  if (!CONSTANTS.includes(readInstruction(reader)) || reader.byte() !== END) refuse('extended constant expressions')
}

function readElements(reader: Reader): void {
  const flags = reader.number()
  const [mode, hasExpressions] = [flags & 3, flags > 3]
  if (mode === 2) reader.number()
  if (mode === 0 || mode === 2) readConstant(reader)
  if (mode !== 0 && hasExpressions) readType(reader)
  else if (mode !== 0) reader.byte()
  reader.each(hasExpressions ? readConstant : () => reader.number())
}

/** Reads the next instruction if it is a tail call, and returns whether it was. */
function skipTailCall(reader: Reader): boolean {
  const op = reader.bytes[reader.at]
  if (op !== RETURN_CALL && op !== RETURN_CALL_INDIRECT) return false
  reader.byte()
  reader.number()
  if (op === RETURN_CALL_INDIRECT) reader.number()
  return true
}

export interface FeatureOptions {
  /** Skips tail calls instead of rejecting them. A module that uses them still cannot run under the profile. */
  readonly ignoreTailCalls?: boolean
}

/** For each section in which a disallowed feature can appear, a function that checks one entry. */
const ENTRY_READERS: Readonly<Record<number, (reader: Reader, index: number, options: FeatureOptions) => unknown>> = {
  [SECTION.type]: readSignature,
  [SECTION.import](reader) {
    reader.sized()
    reader.sized()
    const kind = reader.byte()
    if (kind === 2) readLimits(reader)
    if (kind !== 0) refuse(kind === 4 ? EXCEPTIONS : 'an import that is not a function')
    reader.number()
  },
  [SECTION.table](reader) {
    readType(reader)
    readLimits(reader)
  },
  [SECTION.memory]: (reader, index) => (index > 0 ? refuse(MEMORIES) : readLimits(reader)),
  [SECTION.global](reader) {
    readType(reader)
    if (reader.byte() > 1) refuse(THREADS)
    readConstant(reader)
  },
  [SECTION.element]: readElements,
  [SECTION.code](reader, _, { ignoreTailCalls = false }) {
    const body = reader.sized()
    body.each(readLocals)
    while (!body.isDone) {
      const isSkipped = ignoreTailCalls && skipTailCall(body)
      if (!isSkipped) readInstruction(body)
    }
  },
  [SECTION.data](reader) {
    const mode = reader.number()
    if (mode === 2) readMemoryIndex(reader)
    if (mode !== 1) readConstant(reader)
    reader.sized()
  },
}

/** @throws Error that names the first feature outside the profile */
export function checkFeatures(file: Uint8Array, options: FeatureOptions = {}): void {
  eachSection(file, (id, section) => {
    if (id >= SECTION.tag) refuse(id === SECTION.tag ? EXCEPTIONS : `the section ${id}`)
    const read = ENTRY_READERS[id]
    if (read !== undefined) section.each((reader, index) => read(reader, index, options))
  })
}
