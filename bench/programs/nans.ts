import { execFileSync } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { utf8 } from '../../src/base/bytes.js'
import { type LoadedProgram, loadProgram } from '../../src/node/attestation/program.js'
import { median, rounded } from '../figures.js'
import { BenchError } from '../report/bench-error.js'

/** What canonical NaNs cost a Monte Carlo method. */

const SOURCE = fileURLToPath(new URL('../../../bench/programs/monte-carlo.c', import.meta.url))
const TRIALS = 1_000_000
const WARM_UP_ROUNDS = 3

function build(): Uint8Array {
  const folder = mkdtempSync(join(tmpdir(), 'etalon-bench-nans-'))
  try {
    const file = join(folder, 'monte-carlo.wasm')
    execFileSync('clang-19', ['--target=wasm32-wasi', '-O2', '-s', '-Wl,--stack-first', SOURCE, '-o', file])
    return readFileSync(file)
  } finally {
    rmSync(folder, { recursive: true, force: true })
  }
}

export function benchNaNs({ rounds }: { readonly rounds: number }): object {
  const file = build()
  const [plain, canonical] = [loadProgram('wasi', file), loadProgram('wasi', file, 1)]
  const results = new Set<string>()
  const timeMs = (program: LoadedProgram): number => {
    const startMs = performance.now()
    const outcome = program({ rawData: utf8(`${TRIALS}`), parameters: '{}', surroundings: 'usual' })
    if (!('result' in outcome)) throw new BenchError(`the program has no result: ${JSON.stringify(outcome)}`)
    results.add(JSON.stringify(outcome.result))
    return performance.now() - startMs
  }
  const pair = () => ({ plainMs: timeMs(plain), canonicalMs: timeMs(canonical) })
  const pairs = Array.from({ length: WARM_UP_ROUNDS + rounds }, pair).slice(WARM_UP_ROUNDS)
  if (results.size !== 1) throw new BenchError(`the results differ: ${[...results].join(' ')}`)
  return {
    node: process.version,
    trials: TRIALS,
    plainMs: rounded(median(pairs.map((it) => it.plainMs))),
    canonicalMs: rounded(median(pairs.map((it) => it.canonicalMs))),
    ratio: Number(median(pairs.map((it) => it.canonicalMs / it.plainMs)).toFixed(2)),
  }
}
