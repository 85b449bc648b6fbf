// Brings a checkout to where it can run: installs when the lock file changed, and compiles what changed.
// Uses nothing but Node, since nothing else may be there yet.
import { spawnSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import {
  copyFileSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { buildIfChanged } from './build-stamp.mjs'
import unpackFixtures from './unpack-fixtures.mjs'

const root = fileURLToPath(new URL('..', import.meta.url))

const say = (text) => process.stderr.write(`${text}\n`)

/** The bundler refuses other versions, and npm does not enforce `engines`. */
function checkNode() {
  const [major, minor] = process.versions.node.split('.').map(Number)
  if (major > 22 || (major === 22 && minor >= 12) || (major === 20 && minor >= 19)) return
  say(`Node ${process.versions.node} cannot build etalon. Use Node 24, or at least 20.19 or 22.12.`)
  process.exit(2)
}

/** Runs a program with its output on standard error, so that standard output stays the command's own. */
function run(what, command, args, options = {}) {
  const { status } = spawnSync(command, args, { cwd: root, stdio: ['ignore', 2, 2], ...options })
  if (status === 0) return
  process.stderr.write(`${what} failed\n`)
  process.exit(1)
}

/** npm passes its options on to scripts. These undo those of `npm install -g`, `--omit=dev` or `npm pack --dry-run`. */
const IN_THIS_FOLDER = [
  '--global=false',
  '--location=project',
  '--include=dev',
  '--include=optional',
  '--package-lock=true',
  '--package-lock-only=false',
  '--dry-run=false',
]

function install() {
  const lock = createHash('sha256')
    .update(readFileSync(join(root, 'package-lock.json')))
    .digest('hex')
  const stamp = join(root, 'node_modules', '.etalon-lock')
  if (existsSync(stamp) && readFileSync(stamp, 'utf8') === lock) return
  say('installing dependencies')
  // Not `npm ci`: it refuses a lock file that was written where a registry lacks builds for other platforms.
  const args = ['install', '--no-save', '--no-audit', '--no-fund', '--loglevel=error', ...IN_THIS_FOLDER]
  // `npm install` runs prepare.mjs, which must not start the set-up again.
  const env = { ...process.env, ETALON_SETTING_UP: '1' }
  // On Windows, npm is a batch file, which only a shell starts.
  run('npm install', `npm ${args.join(' ')}`, [], { env, shell: true })
  writeFileSync(stamp, lock)
}

/**
 * The compiler needs several seconds just to find that nothing changed.
 * @param {boolean} checkTypes
 */
function compileIfChanged(checkTypes) {
  const inputs = ['src', 'bench', 'tsconfig.json', 'package.json', 'node_modules/.etalon-lock', 'scripts/setup.mjs']
  const paths = {
    stamp: join(root, checkTypes ? 'dist/.checked' : 'dist/.compiled'),
    inputs: inputs.map((path) => join(root, path)),
    outputs: [join(root, 'dist/.tsbuildinfo')],
  }
  buildIfChanged(paths, () => compile(checkTypes))
}

/** @param {boolean} checkTypes */
function compile(checkTypes) {
  if (!existsSync(join(root, 'dist/.tsbuildinfo'))) say('compiling, which takes half a minute the first time')
  run('the compiler', process.execPath, [
    join(root, 'node_modules/typescript/bin/tsc'),
    '-p',
    join(root, 'tsconfig.json'),
    ...(checkTypes ? [] : ['--noCheck']),
  ])
  removeOrphans()
  // The compiler leaves out code that is JavaScript already.
  const [from, to] = ['.', 'dist'].map((folder) => join(root, folder, 'src/protocol/codec/generated/wire.js'))
  // Another command may be loading the copy.
  if (existsSync(to) && readFileSync(to).equals(readFileSync(from))) return
  mkdirSync(dirname(to), { recursive: true })
  copyFileSync(from, to)
}

/** The compiler keeps the output of sources that were moved or deleted, and npm would pack it. */
function removeOrphans() {
  for (const file of readdirSync(join(root, 'dist/src'), { recursive: true, encoding: 'utf8' })) {
    const name = /^(.*)\.(js|js\.map|d\.ts)$/.exec(file)?.[1]
    if (name === undefined || ['ts', 'js'].some((type) => existsSync(join(root, 'src', `${name}.${type}`)))) continue
    rmSync(join(root, 'dist/src', file), { force: true })
  }
}

/** @param {string} path */
const changedMs = (path) => statSync(join(root, path), { throwIfNoEntry: false })?.mtimeMs ?? 0

/** Meters the engine of the sandbox unless it is newer than everything that it is made from. */
function buildEngine() {
  const inputs = ['node_modules/.etalon-lock', 'scripts/meter-wasm.mjs', 'src/contracts/sandbox/engine.ts']
  if (changedMs('dist/sandbox/engine-1.wasm') > Math.max(...inputs.map(changedMs))) return
  run('the build of the sandbox', process.execPath, [join(root, 'scripts/build-engine.mjs')])
}

function buildKernel() {
  const inputs = ['node_modules/.etalon-lock', 'scripts/build-kernel.mjs', 'src/base/crypto/sha256-kernel.wat']
  if (changedMs('dist/kernel/sha256.wasm') > Math.max(...inputs.map(changedMs))) return
  run('the build of the SHA-256 kernel', process.execPath, [join(root, 'scripts/build-kernel.mjs')])
}

/** Bundles the program unless the bundle is newer than everything that it is made from. */
function bundle() {
  // The compiler writes its build info only if something changed. The bundler writes the licenses last.
  const inputs = [
    'dist/.tsbuildinfo',
    'src/protocol/codec/generated/wire.js',
    'node_modules/.etalon-lock',
    'package.json',
    'scripts/bundle.mjs',
    'scripts/licenses.mjs',
    'scripts/unreached.mjs',
  ]
  if (changedMs('dist/bundle/cli/licenses.txt') > Math.max(...inputs.map(changedMs))) return
  say('bundling the program')
  run('the bundler', process.execPath, [join(root, 'scripts/bundle.mjs')])
}

/** Builds the pages of the dashboard if one of their sources changed. */
function buildDashboard() {
  const built = join(root, 'dist/dashboard/index.html')
  const builtMs = statSync(built, { throwIfNoEntry: false })?.mtimeMs ?? 0
  const sources = readdirSync(join(root, 'dashboard'), { recursive: true, withFileTypes: true })
  const sourcesMs = sources.map((entry) => statSync(join(entry.parentPath, entry.name)).mtimeMs)
  const client = statSync(join(root, 'dist/.tsbuildinfo')).mtimeMs
  if (builtMs > Math.max(client, ...sourcesMs)) return
  say('building the dashboard')
  run('the build of the dashboard', process.execPath, [join(root, 'scripts/build-dashboard.mjs')])
}

export function setup({ build = true, checkTypes = true } = {}) {
  checkNode()
  install()
  if (!build) return
  compileIfChanged(checkTypes)
  buildEngine()
  buildKernel()
  bundle()
  buildDashboard()
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  setup()
  unpackFixtures()
}
