import initWabt from 'wabt'

const wabt = await initWabt()
const PROPOSALS = ['exceptions', 'threads', 'tail_call', 'memory64', 'multi_memory', 'extended_const', 'relaxed_simd']
const FEATURES = Object.fromEntries([...PROPOSALS, 'function_references', 'gc'].map((name) => [name, true]))

/** Assembles a module from WebAssembly's text format, without validating it. */
export function assemble(text: string, { hasNames = false } = {}): Uint8Array {
  const module = wabt.parseWat('test.wat', text, FEATURES)
  try {
    module.resolveNames()
    return module.toBinary({ write_debug_names: hasNames }).buffer
  } finally {
    module.destroy()
  }
}

/** The text of a command. It can call `$print (fd, at, length)`, `$read`, `$poll`, `$close` and `$exit`. */
export const commandText = (start: string, fields = ''): string => `(module
  (import "wasi_snapshot_preview1" "fd_write" (func $write (param i32 i32 i32 i32) (result i32)))
  (import "wasi_snapshot_preview1" "fd_read" (func $read (param i32 i32 i32 i32) (result i32)))
  (import "wasi_snapshot_preview1" "poll_oneoff" (func $poll (param i32 i32 i32 i32) (result i32)))
  (import "wasi_snapshot_preview1" "fd_close" (func $close (param i32) (result i32)))
  (import "wasi_snapshot_preview1" "proc_exit" (func $exit (param i32)))
  (memory (export "memory") 1)
  ${fields}
  (func $print (param $fd i32) (param $at i32) (param $length i32)
    (i32.store (i32.const 0) (local.get $at))
    (i32.store (i32.const 4) (local.get $length))
    (drop (call $write (local.get $fd) (i32.const 0) (i32.const 1) (i32.const 8))))
  (func $start (export "_start") ${start}))`

const RESULT_AT = 32_768
const DIGITS = 20
const PLACEHOLDER = '1'.repeat(DIGITS + 1)

/** Returns a command whose result has one value for each `i64` expression. `valuesIn` reads them. */
export function commandPrinting(expressions: readonly string[], fields = '', before = ''): Uint8Array {
  const values = expressions.map((_, i) => ({ name: `v${i}`, value: PLACEHOLDER, unit: '1' }))
  const json = JSON.stringify({ values, checks: [], amounts: [] })
  const ends = Array.from(json.matchAll(new RegExp(PLACEHOLDER, 'g')), ({ index }) => RESULT_AT + index + DIGITS)
  const digits = `(func $digits (param $value i64) (param $at i32) (local $done i32)
    (loop
      (i64.store8 (i32.sub (local.get $at) (local.get $done))
        (i64.add (i64.const 48) (i64.rem_u (local.get $value) (i64.const 10))))
      (local.set $value (i64.div_u (local.get $value) (i64.const 10)))
      (br_if 0 (i32.lt_u (local.tee $done (i32.add (local.get $done) (i32.const 1))) (i32.const ${DIGITS})))))`
  const calls = expressions.map((it, i) => `(call $digits ${it} (i32.const ${ends[i]}))`)
  const print = `(call $print (i32.const 1) (i32.const ${RESULT_AT}) (i32.const ${json.length}))`
  const data = `(data (i32.const ${RESULT_AT}) ${JSON.stringify(json)})`
  return assemble(commandText([before, ...calls, print].join('\n'), [fields, digits, data].join('\n')))
}

export function valuesIn(outcome: object): readonly bigint[] {
  if (!('result' in outcome)) throw new Error(`no result: ${JSON.stringify(outcome)}`)
  const { values } = outcome.result as { readonly values: readonly { readonly value: string }[] }
  return values.map(({ value }) => BigInt(value.slice(1)))
}

/** Returns a data segment of 64-bit words. */
export function wordsAt(at: number, words: readonly bigint[]): string {
  const hex = Buffer.from(BigUint64Array.from(words).buffer).toString('hex')
  return `(data (i32.const ${at}) "${hex.replace(/../g, '\\$&')}")`
}
