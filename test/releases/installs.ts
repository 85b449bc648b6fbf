import { execFile, spawn } from 'node:child_process'
import { once } from 'node:events'
import { cpSync, existsSync, mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { claimPorts, freePorts } from '../../src/node/cluster/local-ports.ts'

/** The ways of docs/how-to/install.md, with the npm that is first in PATH. Each builds the package once. */

/** A user's shell lacks what `npm run` and the tests put into the environment. The registry and its cache remain. */
const INHERITED =
  /^(npm_(package|lifecycle|command|execpath|config_(loglevel|local_prefix))|INIT_CWD$|ETALON_|NODE_ENV$|GIT_)/
const env = Object.fromEntries(Object.entries(process.env).filter(([name]) => !INHERITED.test(name)))
const QUIET = ['--no-audit', '--no-fund', '--prefer-offline']

/** Runs a program, and returns all that it printed. Rejects if it fails. */
export async function run(cwd: string, command: string, ...args: readonly string[]): Promise<string> {
  const { stdout, stderr } = await promisify(execFile)(command, args, { cwd, env, maxBuffer: 2 ** 26 })
  return stdout + stderr
}

export interface Installation {
  /** An empty project, or an empty folder if the package is global. */
  readonly app: string
  /** Folder of the installed package. */
  readonly home: string
  readonly bin: string
  /** What npm printed. */
  readonly output: string
}

/** Commits the files of the checkout, changed ones too, to a new repository. It has no build and no dependencies. */
export async function repositoryAt(folder: string): Promise<void> {
  const listed = await run('.', 'git', 'ls-files', '-z', '--cached', '--others', '--exclude-standard')
  for (const path of listed.split('\0').filter(existsSync)) cpSync(path, join(folder, path))
  const author = ['-c', 'user.name=test', '-c', 'user.email=test@example.org', '-c', 'commit.gpgsign=false']
  await run(folder, 'git', 'init', '--quiet')
  await run(folder, 'git', 'add', '--all')
  await run(folder, 'git', ...author, 'commit', '--quiet', '--message', 'test')
}

/** Packs this checkout without rebuilding it, and returns the path of the tarball. */
export async function packBuilt(folder: string): Promise<string> {
  const name = await run('.', 'npm', 'pack', '--silent', '--ignore-scripts', '--pack-destination', folder)
  return join(folder, name.trim())
}

/** @param source a git URL, or the path of a packed file */
export async function installAsDependency(app: string, source: string): Promise<Installation> {
  mkdirSync(app)
  writeFileSync(join(app, 'package.json'), '{ "type": "module" }')
  const output = await run(app, 'npm', 'install', ...QUIET, source)
  return { app, home: join(app, 'node_modules/etalon'), bin: join(app, 'node_modules/.bin/etalon'), output }
}

export async function installGlobally(app: string, source: string): Promise<Installation> {
  const prefix = `${app}-prefix`
  mkdirSync(app)
  const output = await run(app, 'npm', 'install', '--global', '--prefix', prefix, ...QUIET, source)
  return { app, home: join(prefix, 'lib/node_modules/etalon'), bin: join(prefix, 'bin/etalon'), output }
}

export interface Running {
  /** The first match of the awaited pattern. */
  readonly match: RegExpExecArray
  /** Returns all that the program has printed so far. */
  printed(): string
  /** Ends the program in order, and returns its exit status. */
  stop(signal?: NodeJS.Signals): Promise<number | null>
}

/** Starts a program, and waits until it prints a pattern. */
export function start(cwd: string, pattern: RegExp, command: string, ...args: readonly string[]): Promise<Running> {
  const child = spawn(command, args, { cwd, env, stdio: ['ignore', 'pipe', 'pipe'] })
  const stop = async (signal: NodeJS.Signals = 'SIGTERM') => {
    if (child.exitCode === null && child.kill(signal)) await once(child, 'exit')
    return child.exitCode
  }
  let text = ''
  return new Promise((resolve, reject) => {
    const take = (chunk: Buffer) => {
      text += chunk
      const match = pattern.exec(text)
      if (match !== null) resolve({ match, printed: () => text, stop })
    }
    child.stdout.on('data', take)
    child.stderr.on('data', take)
    child.once('error', reject)
    child.once('close', () => reject(new Error(`${command} ended without ${pattern}: ${text}`)))
  })
}

/** Returns the first of four consecutive ports that are free. */
export async function fourPorts(): Promise<number> {
  for (;;) {
    const [port = 0] = await freePorts(1)
    if (await claimPorts(port + 1, 4)) return port + 1
  }
}
