/** A WASI program that is assembled here, so that tests need no compiler. The first byte of its input selects a behaviour. */

type Bytes = readonly number[]

function leb(value: number, isSigned = false): Bytes {
  const [low, rest] = [value & 0x7f, value >> 7]
  const isLast = isSigned ? rest === (low & 0x40 ? -1 : 0) : rest === 0
  return isLast ? [low] : [low | 0x80, ...leb(rest, isSigned)]
}

const sized = (bytes: Bytes): Bytes => [...leb(bytes.length), ...bytes]
const vector = (...items: readonly Bytes[]): Bytes => [...leb(items.length), ...items.flat()]
const name = (text: string): Bytes => sized([...Buffer.from(text)])
const section = (id: number, ...items: readonly Bytes[]): Bytes => [id, ...sized(vector(...items))]

const [I32, I64] = [[0x7f], [0x7e]]
const IMPORTS = {
  fd_read: [[I32, I32, I32, I32], [I32]],
  fd_write: [[I32, I32, I32, I32], [I32]],
  proc_exit: [[I32], []],
  clock_time_get: [[I32, I64, I32], [I32]],
  random_get: [[I32, I32], [I32]],
  args_sizes_get: [[I32, I32], [I32]],
  args_get: [[I32, I32], [I32]],
  path_open: [[I32, I32, I32, I32, I32, I64, I64, I32, I32], [I32]],
}

const int = (value: number): Bytes => [0x41, ...leb(value, true)]
const ZERO_64 = [0x42, 0]
const invoke = (call: keyof typeof IMPORTS, ...args: readonly Bytes[]): Bytes => [
  ...args.flat(),
  0x10,
  Object.keys(IMPORTS).indexOf(call),
]
const run = (...call: Parameters<typeof invoke>): Bytes => [...invoke(...call), 0x1a]
const load = (at: Bytes): Bytes => [...at, 0x28, 0, 0]
const loadByte = (at: Bytes): Bytes => [...at, 0x2d, 0, 0]
const store = (at: number, value: Bytes): Bytes => [...int(at), ...value, 0x36, 0, 0]
const operator = (code: number) => (a: Bytes, b: Bytes) => [...a, ...b, code]
const [add, subtract, multiply, modulo, equals, isBelow] = [0x6a, 0x6b, 0x6c, 0x70, 0x46, 0x49].map(operator)
const when = (condition: Bytes, ...body: readonly Bytes[]): Bytes => [...condition, 0x04, 0x40, ...body.flat(), 0x0b]
/** Repeats its body while the condition at its end holds. */
const loop = (condition: Bytes, ...body: readonly Bytes[]): Bytes => [
  0x03,
  0x40,
  ...body.flat(),
  ...condition,
  0x0d,
  0,
  0x0b,
]
const [RETURN, TRAP] = [[0x0f], [0x00]]

const PAGE = 65_536
const AT = {
  vector: 0,
  done: 8,
  length: 12,
  scratch: 16,
  index: 24,
  sum: 28,
  argv: 32,
  output: 1_024,
  args: 4_096,
  input: PAGE,
}
const INPUT_BYTES = 9 * 1024 * 1024

/** The result for a digit from 0 to 9. */
export const resultWith = (digit: number) => ({
  values: [{ name: 'checksum', value: String(digit), unit: '\\one' }],
  checks: [],
  amounts: [],
})
/** What the program computes for any input that selects nothing else. */
export const checksumOf = (rawData: Uint8Array) => resultWith(rawData.reduce((sum, byte) => sum + byte, 0) % 10)

const OUTPUT = JSON.stringify(resultWith(0))

const transfer = (call: 'fd_read' | 'fd_write', fd: number, at: Bytes, length: Bytes, doneAt: number): Bytes => [
  ...store(AT.vector, at),
  ...store(AT.vector + 4, length),
  ...run(call, int(fd), int(AT.vector), int(1), int(doneAt)),
]
const write = (fd: number, at: Bytes, length: Bytes): Bytes => transfer('fd_write', fd, at, length, AT.done)
const valueAt = (at: number): Bytes => load(int(at))
const echoTo = (fd: number): Bytes => write(fd, int(AT.input + 1), subtract(valueAt(AT.length), int(1)))
const printDigit = (value: Bytes): Bytes => [
  ...[...int(AT.output + OUTPUT.indexOf('0')), ...add(modulo(value, int(10)), int(0x30)), 0x3a, 0, 0],
  ...write(1, int(AT.output), int(OUTPUT.length)),
]
const GROWN_PAGES = 256
const growAndFill = [
  ...multiply([...int(GROWN_PAGES), 0x40, 0], int(PAGE)),
  ...int(1),
  ...int(GROWN_PAGES * PAGE),
  0xfc,
  0x0b,
  0,
]

/** An f32 with a payload, computed at run time so that no compiler folds it. */
const NAN = [...add(int(0x7fc00001), valueAt(AT.index)), 0xbe]

const BEHAVIOURS = {
  /** Rejects the input, and quotes it on standard error. */
  '!': [echoTo(2), invoke('proc_exit', int(1))],
  /** Traps, after quoting the input. */
  T: [echoTo(2), TRAP],
  /** Loops forever. */
  L: [loop(int(1))],
  /** Fills memory without end. */
  M: [loop(int(1), growAndFill)],
  /** Prints the rest of the input. */
  E: [echoTo(1)],
  /** Prints its parameters. They follow the 8 bytes of its name. */
  P: [
    run('args_sizes_get', int(AT.scratch), int(AT.scratch + 4)),
    run('args_get', int(AT.argv), int(AT.args)),
    write(1, valueAt(AT.argv + 4), subtract(valueAt(AT.scratch + 4), int(9))),
  ],
  /** Its result depends on the clock. */
  C: [run('clock_time_get', int(0), ZERO_64, int(AT.scratch)), printDigit(valueAt(AT.scratch))],
  /** Its result depends on random bytes. */
  R: [run('random_get', int(AT.scratch), int(4)), printDigit(valueAt(AT.scratch))],
  /** Its result is the payload of a NaN that is added to itself: 5, or 4 if the sum is canonical. */
  '~': [printDigit([...NAN, ...NAN, 0x92, 0xbc])],
  /** Its result is the error number from opening a file. */
  F: [
    printDigit(
      invoke('path_open', int(3), int(0), int(AT.input), int(1), int(0), ZERO_64, ZERO_64, int(0), int(AT.scratch)),
    ),
  ],
}

const MAIN = [
  transfer('fd_read', 0, int(AT.input), int(INPUT_BYTES), AT.length),
  ...Object.entries(BEHAVIOURS).map(([key, body]) =>
    when(equals(loadByte(int(AT.input)), int(key.charCodeAt(0))), ...body, RETURN),
  ),
  loop(
    isBelow(valueAt(AT.index), valueAt(AT.length)),
    store(AT.sum, add(valueAt(AT.sum), loadByte(add(int(AT.input), valueAt(AT.index))))),
    store(AT.index, add(valueAt(AT.index), int(1))),
  ),
  printDigit(valueAt(AT.sum)),
].flat()

/** @param options `padding` adds so many bytes, which also changes the hash */
export function wasiProgram({ padding = 0, module = 'wasi_snapshot_preview1', start = '_start' } = {}): Uint8Array {
  const imports = Object.entries(IMPORTS)
  const types = [...imports.map(([, type]) => type), [[], []]]
  const head = [
    ...[0, 0x61, 0x73, 0x6d, 1, 0, 0, 0],
    ...section(1, ...types.map(([params, results]) => [0x60, ...vector(...params), ...vector(...results)])),
    ...section(2, ...imports.map(([call], type) => [...name(module), ...name(call), 0, type])),
    ...section(3, [imports.length]),
    ...section(5, [0, ...leb(1 + INPUT_BYTES / PAGE)]),
    ...section(7, [...name('memory'), 2, 0], [...name(start), 0, imports.length]),
    ...section(10, sized([0, ...MAIN, 0x0b])),
    ...section(11, [0, ...int(AT.output), 0x0b, ...name(OUTPUT)]),
    // A custom section without a name.
    ...[0, ...leb(1 + padding), 0],
  ]
  return Buffer.concat([Buffer.from(head), Buffer.alloc(padding, 7)])
}
