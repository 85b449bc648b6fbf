import { spawn } from 'node:child_process'
import {
  cpSync,
  existsSync,
  mkdtempDisposableSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { stripTypeScriptTypes } from 'node:module'
import { tmpdir } from 'node:os'
import { join, sep } from 'node:path'
import { fileURLToPath } from 'node:url'
import { compiledFile } from '../../base/compiled-file.ts'
import { EtalonError } from '../../base/errors.ts'
import type { BatchResult } from '../search/batch.ts'
import { variantsOf } from './anchor.ts'
import type { Mutant } from './mutant.ts'
import { MUTANTS } from './mutants.ts'

type Plans = NonNullable<Mutant['plans']>

/** Maximum number of seeds tried per bug. The first failure ends the search. */
const SEEDS_MAX = 24
const HOURS = 0.25
const RUN_MS_MAX = 1_800_000
/** The parts of the project that the simulator and the tests need. */
const COPIED = ['scripts', 'spec', 'src', 'test', 'package.json', 'tsconfig.json', 'vitest.config.ts']

export interface MutantResult {
  readonly name: string
  readonly found: boolean
  /**
   * Kind of the first violation, which `seed` reproduces. It is `test` if a test failed, and `no-result` if no check
   * ran.
   */
  readonly kind?: string
  readonly seed?: number
  /** The assertion in production code that failed before any check noticed the bug. */
  readonly assertion?: string
  readonly seconds: number
}

export interface PlantedResult {
  readonly planted: number
  readonly found: number
  /** Number of bugs that an assertion in production code caught first. */
  readonly asserted: number
  /** Whether the unmodified program passes the seeds and tests that found a bug. */
  readonly control: boolean
  readonly mutants: readonly MutantResult[]
}

const ROOT = fileURLToPath(compiledFile('..'))

/**
 * Plants each bug into a copy of the sources and runs the simulator or the named test on the copy.
 * @param names of the bugs to try; all if empty
 * @throws EtalonError `sim/no-mutant`
 */
export async function runPlanted(
  names: readonly string[],
  onDone: (result: MutantResult) => void,
): Promise<PlantedResult> {
  const unknown = names.find((name) => !MUTANTS.some((mutant) => mutant.name === name))
  if (unknown !== undefined) {
    const known = MUTANTS.map(({ name }) => name).join(', ')
    throw new EtalonError('sim/no-mutant', `there is no planted bug ${unknown}`, { remedy: `name one of: ${known}` })
  }
  const chosen = MUTANTS.filter(({ name }) => names.length === 0 || names.includes(name))
  const copy = mkdtempSync(join(tmpdir(), 'etalon-planted-'))
  try {
    for (const path of COPIED) cpSync(join(ROOT, path), join(copy, path), { recursive: true })
    symlinkSync(join(ROOT, 'node_modules'), join(copy, 'node_modules'), 'dir')
    const results = new Map<Mutant, MutantResult>()
    for (const mutant of chosen) {
      const result = await tryMutant(copy, mutant)
      results.set(mutant, result)
      onDone(result)
    }
    const mutants = [...results.values()]
    const control = await holds(copy, results)
    const found = mutants.filter((mutant) => mutant.found).length
    const asserted = mutants.filter(({ assertion }) => assertion !== undefined).length
    return { planted: chosen.length, found, asserted, control, mutants }
  } finally {
    rmSync(copy, { recursive: true, force: true })
  }
}

/** Returns whether the unmodified program passes the histories and tests that found bugs. */
async function holds(root: string, results: ReadonlyMap<Mutant, MutantResult>): Promise<boolean> {
  const passed = new Set<string>()
  for (const [{ plans }, { seed }] of results) {
    const history = JSON.stringify([seed, plans])
    if (seed === undefined || passed.has(history)) continue
    if ((await simulate(root, seed, 1, plans))?.failures.length !== 0) return false
    passed.add(history)
  }
  const tests = [...results.keys()].flatMap(({ test }) => test ?? [])
  return tests.length === 0 || (await runTests(root, tests))?.success === true
}

async function tryMutant(root: string, mutant: Mutant): Promise<MutantResult> {
  const startMs = performance.now()
  const restore = plant(root, mutant)
  const verdict = await search(root, mutant).finally(restore)
  return { name: mutant.name, ...verdict, seconds: Math.round((performance.now() - startMs) / 100) / 10 }
}

type Verdict = Pick<MutantResult, 'found' | 'kind' | 'seed' | 'assertion'>

/** The verdict if no check ran, for example because the program failed to load. */
const NO_RESULT: Verdict = { found: false, kind: 'no-result' }

async function search(root: string, { test, firstSeed = 1, plans }: Mutant): Promise<Verdict> {
  if (test !== undefined) {
    const report = await runTests(root, [test])
    if (report === undefined || report.numTotalTests === 0) return NO_RESULT
    const [failure] = report.testResults.flatMap((file) => file.assertionResults).flatMap((one) => one.failureMessages)
    return failure === undefined ? { found: false } : { found: true, kind: 'test', ...assertionIn(failure) }
  }
  const result = await simulate(root, firstSeed, SEEDS_MAX, plans)
  if (result === undefined) return NO_RESULT
  const [failure] = result.failures
  if (failure === undefined) return { found: false }
  return { found: true, kind: failure.kind, seed: failure.seed, ...assertionIn(failure.detail) }
}

function assertionIn(failure: string): Pick<Verdict, 'assertion'> {
  const [, assertion] = /AssertionFailed: (.*)/.exec(failure) ?? []
  return assertion === undefined ? {} : { assertion }
}

/**
 * Plants the bug, and returns a function that removes it.
 * @throws EtalonError `sim/stale-mutant`
 */
function plant(root: string, mutant: Mutant): () => void {
  const { path, code, planted } = placeOf(readProgram(root), mutant)
  writeFileSync(path, planted)
  return () => writeFileSync(path, code)
}

/** Returns the sources outside the simulator, keyed by path. */
export function readProgram(root: string): ReadonlyMap<string, string> {
  const folder = join(root, 'src')
  const isProduct = (file: string): boolean => /(?<!\.d)\.ts$/.test(file) && !file.startsWith(`sim${sep}`)
  const files = readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter(isProduct)
  return new Map(files.map((file) => [join(folder, file), readFileSync(join(folder, file), 'utf8')]))
}

/**
 * Finds the module that a bug belongs in, and returns its path and its code with and without the bug.
 * @throws EtalonError `sim/stale-mutant`
 */
export function placeOf(
  program: ReadonlyMap<string, string>,
  mutant: Mutant,
): { readonly path: string; readonly code: string; readonly planted: string } {
  const [name = ''] = mutant.in.split('.')
  const candidates = [...program].filter(([, code]) => code.includes(name))
  // A pattern describes behaviour, so it is matched without the types.
  const places = candidates.flatMap(([path, code]) =>
    variantsOf(stripTypeScriptTypes(code), mutant).map((planted) => ({ path, code, planted })),
  )
  const [place] = places
  if (place !== undefined && places.length === 1) return place
  throw new EtalonError(
    'sim/stale-mutant',
    `${mutant.name}: it matches ${places.length} places in ${mutant.in}, not one`,
  )
}

function simulate(root: string, firstSeed: number, seeds: number, { grows = false, strategy, scenario }: Plans = {}) {
  const args = ['--seeds', seeds, '--first-seed', firstSeed, '--hours', HOURS, '--dense', '--brief', '--json']
  if (grows) args.push('--grows')
  if (strategy !== undefined) args.push('--strategy', strategy)
  if (scenario !== undefined) args.push('--scenario', scenario)
  return resultOf<BatchResult>(root, ['--import', './scripts/from-source.mjs', 'src/sim/main.ts', ...args.map(String)])
}

/** The part of vitest's JSON report that is needed here. */
interface TestReport {
  readonly success: boolean
  readonly numTotalTests: number
  readonly testResults: readonly { readonly assertionResults: readonly { readonly failureMessages: string[] }[] }[]
}

async function runTests(root: string, files: readonly string[]): Promise<TestReport | undefined> {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'etalon-report-'))
  const report = join(folder.path, 'report.json')
  const options = ['--reporter=json', `--outputFile=${report}`, '--bail=1']
  await resultOf(root, ['node_modules/vitest/vitest.mjs', 'run', ...options, ...files.map((file) => `test/${file}`)])
  return existsSync(report) ? (JSON.parse(readFileSync(report, 'utf8')) as TestReport) : undefined
}

/** Runs a program that prints a JSON object as its last line. Returns `undefined` if it prints none. */
function resultOf<T>(cwd: string, args: readonly string[]): Promise<T | undefined> {
  // Let tests of any tier run (see vitest.config.ts).
  const env = { ...process.env, ETALON_TEST_TIER: '' }
  const child = spawn(process.execPath, args, { cwd, env, stdio: ['ignore', 'pipe', 'ignore'], timeout: RUN_MS_MAX })
  let output = ''
  child.stdout.on('data', (data: Buffer) => {
    output += data.toString()
  })
  return new Promise((resolve) => {
    child.on('close', () => {
      const last = output.trimEnd().split('\n').at(-1) ?? ''
      resolve(last.startsWith('{') ? (JSON.parse(last) as T) : undefined)
    })
  })
}
