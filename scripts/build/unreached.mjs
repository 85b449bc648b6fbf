// Keeps compiled modules out of the package if no program can load them. The command line and the library have bundles.
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { basename, dirname, join, resolve } from 'node:path'
import { portablePath } from '../../dist/src/platform/files.js'

/** What the bundles load by its path. It may import no package, because npm installs almost none. */
const LOADED_BY_PATH = [
  'sealed/',
  'contracts/sandbox/guest/',
  'contracts/authoring/',
  'apps/benchmark/ordering-contract.js',
]
/** A relative path in an import, an export or the URL of a worker. Declarations keep the source's suffix. */
const RELATIVE_PATH = /(?:from |import |import\(|new URL\()['"](\.\.?\/[^'"]+)\.[jt]s['"]/g

/**
 * Returns the files that some files load, with themselves. Declarations refer to declarations, and code to code.
 * @param {string[]} entries
 * @returns {Set<string>}
 */
function reachedFrom(entries) {
  const reached = new Set(entries)
  for (const file of reached) {
    const suffix = file.endsWith('.d.ts') ? '.d.ts' : '.js'
    for (const [, path] of readFileSync(file, 'utf8').matchAll(RELATIVE_PATH)) {
      const next = resolve(dirname(file), path + suffix)
      // The examples in comments name files that do not exist.
      if (existsSync(next)) reached.add(next)
    }
  }
  return reached
}

/**
 * @param {string} root of the package
 * @returns {{ files: string[], reached: Set<string> }} the modules and declarations in dist/src, and those in use
 */
function compiledFiles(root) {
  const compiled = join(root, 'dist/src')
  const { exports, imports } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'))
  const targets = [...Object.values(exports), imports['#web-socket']].flatMap(Object.values)
  const named = targets.filter((path) => path.startsWith('./dist/src/')).map((path) => join(root, path))
  const files = readdirSync(compiled, { recursive: true, encoding: 'utf8' })
    .filter((name) => /\.(js|d\.ts)$/.test(name))
    .map((name) => join(compiled, name))
  const nameOf = (file) => portablePath(compiled, file)
  const loaded = files.filter(
    (file) => file.endsWith('.js') && LOADED_BY_PATH.some((it) => nameOf(file).startsWith(it)),
  )
  return { files, reached: reachedFrom([...named, ...loaded]) }
}

/**
 * Returns the modules of dist/src that the package contains.
 * @param {string} root of the package
 * @returns {string[]} relative to it
 */
export function shippedModules(root) {
  const { files, reached } = compiledFiles(root)
  return files.filter((file) => file.endsWith('.js') && reached.has(file)).map((file) => portablePath(root, file))
}

/**
 * Lists the other files of dist/src in one .npmignore per folder. npm matches each file against every rule above it, so
 * a single list would make packing three times slower.
 * @param {string} root of the package
 * @returns {void}
 */
export function leaveOutUnreached(root) {
  const { files, reached } = compiledFiles(root)
  const ignored = new Map(files.map((file) => [dirname(file), []]))
  for (const file of files) if (!reached.has(file)) ignored.get(dirname(file)).push(`/${basename(file)}\n`)
  for (const [folder, lines] of ignored) writeFileSync(join(folder, '.npmignore'), lines.join(''))
}
