import { execFileSync, spawnSync } from 'node:child_process'
import { existsSync, mkdirSync, readFileSync, symlinkSync } from 'node:fs'
import { basename, join, resolve } from 'node:path'
import { fileURLToPath, pathToFileURL } from 'node:url'
import { compiledFile } from '../../src/base/compiled-file.ts'
import { BenchError } from './bench-error.ts'

/** A built checkout whose benchmarks can be run. */
export interface Checkout {
  /** Short hash of the commit, or name of the folder. */
  readonly name: string
  readonly root: string
  /** The Node executable that runs it, if not this one. */
  readonly node?: string | undefined
}

/** The checkout of this program. */
const HERE = fileURLToPath(compiledFile('..'))

const git = (...args: readonly string[]): string =>
  execFileSync('git', args, { cwd: HERE, encoding: 'utf8', stdio: ['ignore', 'pipe', 'ignore'] }).trim()

/** Returns this checkout. A `+` after the commit shows that files were changed. */
export function ownCheckout(): Checkout {
  try {
    const changed = git('status', '--porcelain', '--untracked-files=no') === '' ? '' : '+'
    return { name: git('rev-parse', '--short', 'HEAD') + changed, root: HERE }
  } catch {
    return { name: 'this version', root: HERE }
  }
}

/** Returns the commit that the newest report in bench/results measured, unless the history of this checkout lacks it. */
export function reportedCommit(): string | undefined {
  try {
    const added = git('log', '-1', '--no-renames', '--diff-filter=A', '--name-only', '--format=', 'bench/results/*.md')
    const commit = /-([0-9a-f]{7,})\.md$/.exec(added)?.[1]
    return commit === undefined ? undefined : git('rev-parse', '--verify', `${commit}^{commit}`)
  } catch {
    return undefined
  }
}

/** Returns the commit of the last release. */
export async function lastRelease(): Promise<string> {
  const { RELEASES } = (await import(pathToFileURL(join(HERE, 'scripts/release/releases.mjs')).href)) as {
    RELEASES: string[]
  }
  return RELEASES.at(-1) as string
}

/**
 * Builds another commit in a new folder. Shares the dependencies of this checkout if the lock files are equal.
 * @param from commit, or the folder of a checkout that is used as it is
 * @param folder an empty folder for the files of the commit
 * @throws BenchError if there is no such commit, or its build fails
 */
export function otherCheckout(from: string, folder: string, say: (text: string) => void): Checkout {
  if (existsSync(join(from, 'package.json'))) return build({ name: basename(resolve(from)), root: resolve(from) }, say)
  const root = join(folder, 'checkout')
  mkdirSync(root)
  let name: string
  try {
    name = git('rev-parse', '--short', `${from}^{commit}`)
  } catch {
    throw new BenchError(`${from} is neither a commit nor the folder of a checkout`)
  }
  const archive = execFileSync('git', ['archive', name], { cwd: HERE, maxBuffer: 2 ** 30 })
  execFileSync('tar', ['-x', '-C', root], { input: archive })
  const lockOf = (path: string): string => readFileSync(join(path, 'package-lock.json'), 'utf8')
  if (lockOf(root) === lockOf(HERE)) symlinkSync(join(HERE, 'node_modules'), join(root, 'node_modules'))
  return build({ name, root }, say)
}

function build(checkout: Checkout, say: (text: string) => void): Checkout {
  say(`building ${checkout.name}`)
  // Checking the types would double the time.
  const setup = "import('./scripts/setup.mjs').then(({ setup }) => setup({ checkTypes: false }))"
  const { status } = spawnSync(process.execPath, ['--eval', setup], { cwd: checkout.root, stdio: ['ignore', 2, 2] })
  if (status !== 0) throw new BenchError(`the build of ${checkout.name} failed`)
  return checkout
}
