import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'

/** Pure folders compute the same result from the same input. test/contracts/purity.test.ts is stricter for code that all replicas execute. */
const FOLDERS = ['consensus', 'protocol/chain', 'metrology/rules', 'protocol/types', 'base']
const EXCEPTIONS = [
  // It patches the runtime for libp2p, and only entry points import it.
  // It speeds up hexadecimal.
  'base/node-buffer.ts',
  // It finds the modules of Node for the files around it.
  'base/node-process.ts',
  // It reads the engine of the sandbox, whose hash is then checked.
  'base/engine-file.ts',
  // It reads source maps with Node's module, for stack traces in tests.
  'base/source-map.ts',
  // It formats times, and reads no clock.
  'base/time-text.ts',
  // It needs the promise hooks of Node, so that no promise of a contract ends the process.
  'base/foreign-code.ts',
  // They replace clocks, random numbers and the environment, to find the contracts that depend on them.
  ...['locale', 'machine', 'run', 'source', 'time'].map((name) => `base/surroundings/${name}.ts`),
]

const FORBIDDEN: Readonly<Record<string, RegExp>> = {
  'a clock': /\bDate\b|\bperformance\./,
  randomness: /\bMath\.random\b|\bgetRandomValues\b|\brandomUUID\b|\brandomBytes\b/,
  timers: /\bset(Timeout|Interval|Immediate)\(|\bqueueMicrotask\b|\bnextTick\b/,
  'the process': /\bprocess\.|\bglobalThis\b|\brequire\(/,
  'input or output': /\bfetch\(|\bconsole\.|\bWebSocket\b/,
  'a Node module': /from 'node:|import\('node:/,
  'native crypto': /crypto\/native/,
}

/** Comments and string literals are no code. */
const codeOf = (source: string): string =>
  source
    .replace(/\/\*[\s\S]*?\*\/|\/\/[^\n]*/g, '')
    .replace(/^(?!import).*$/gm, (line) => line.replace(/'[^']*'|`[^`$]*`/g, "''"))

const violations = (source: string): string[] =>
  Object.entries(FORBIDDEN).flatMap(([what, pattern]) => (pattern.test(codeOf(source)) ? [what] : []))

const files = FOLDERS.flatMap((folder) =>
  readdirSync(join('src', folder), { recursive: true, encoding: 'utf8' })
    .map((file) => `${folder}/${file}`)
    .filter((file) => file.endsWith('.ts') && !file.startsWith('base/crypto/') && !EXCEPTIONS.includes(file)),
)

describe('source folders that must be deterministic', () => {
  it('use no clock, randomness, timers, I/O or platform API, apart from base/crypto and the listed exceptions', () => {
    expect(files.length).toBeGreaterThan(50)
    const found = files.flatMap((file) =>
      violations(readFileSync(join('src', file), 'utf8')).map((what) => `${file}: ${what}`),
    )
    expect(found).toEqual([])
  })

  it.each([
    ['a clock', 'const now = Date.now()'],
    ['randomness', 'const x = Math.random()'],
    ['timers', 'setTimeout(() => {}, 1)'],
    ['the process', 'const home = process.env.HOME'],
    ['input or output', 'console.log(1)'],
    ['a Node module', "import { readFileSync } from 'node:fs'"],
  ])('would fail the check if they used %s', (what, code) => {
    expect(violations(code)).toEqual([what])
  })
})
