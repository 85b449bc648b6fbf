import { execFileSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { compiledFile } from '../../src/base/compiled-file.ts'

/** The WebAssembly modules that the benchmark runs. */

const BUILD_SCRIPT = fileURLToPath(compiledFile('../examples/heat-meter/build.sh'))

export function buildHeatMeter(folder: string): Uint8Array {
  execFileSync('sh', [BUILD_SCRIPT], { cwd: folder })
  return readFileSync(join(folder, 'heat.wasm'))
}

type Bytes = readonly number[]

const leb128 = (value: number): Bytes => (value < 0x80 ? [value] : [(value & 0x7f) | 0x80, ...leb128(value >> 7)])
const sized = (bytes: Bytes): Bytes => [...leb128(bytes.length), ...bytes]
const repeated = (count: number, bytes: Bytes): Bytes => Array.from({ length: count }, () => bytes).flat()

const [LOOP, END, BRANCH_BACK] = [[0x03, 0x40], [0x0b], [0x0c, 0]]
const I32 = 0x7f
/** `memory.fill(memory.grow(32) << 16, 1, 32 << 16)` */
const GROW_AND_FILL = [0x41, 32, 0x40, 0, 0x41, 16, 0x74, 0x41, 1, 0x41, 32, 0x41, 16, 0x74, 0xfc, 0x0b, 0]

/** Returns a WASI command with one function. */
function commandWith(locals: number, code: Bytes): Uint8Array {
  const header = [0, 0x61, 0x73, 0x6d, 1, 0, 0, 0]
  const [types, functions, memories] = [
    [1, ...sized([1, 0x60, 0, 0])],
    [3, ...sized([1, 0])],
    [5, ...sized([1, 0, 1])],
  ]
  const name = (text: string): Bytes => sized([...Buffer.from(text)])
  const exports = [7, ...sized([2, ...name('memory'), 2, 0, ...name('_start'), 0, 0])]
  const body = sized([1, ...leb128(locals), I32, ...code, ...END])
  return Uint8Array.from([header, types, functions, memories, exports, [10], sized([1, ...body])].flat())
}

export const HOSTILE: Readonly<Record<string, Uint8Array>> = {
  loop: commandWith(1, [...LOOP, ...BRANCH_BACK, ...END]),
  memory: commandWith(1, [...LOOP, ...GROW_AND_FILL, ...BRANCH_BACK, ...END]),
  // The compiler keeps a copy of all locals for each open loop.
  compiler: commandWith(50_000, [...repeated(20_000, LOOP), ...repeated(20_000, END)]),
}
