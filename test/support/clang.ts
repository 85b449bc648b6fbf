import { spawnSync } from 'node:child_process'
import { existsSync } from 'node:fs'

export const CLANG_FLAGS = ['--target=wasm32-wasi', '-std=c23']

const runtime = spawnSync('clang-19', [...CLANG_FLAGS, '-print-libgcc-file-name'], { encoding: 'utf8' })

/** Whether this machine can build examples/heat-meter. */
export const hasClang = runtime.status === 0 && existsSync(runtime.stdout.trim())
if (!hasClang) process.stderr.write('no clang-19 for WebAssembly: tests of the example in C are skipped\n')
